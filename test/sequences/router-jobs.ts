import { copyOf } from "./hosts.js";
import { addRule, type HostTask, type JobTarget, toggleRule, withFile } from "./job-parts.js";
import { has } from "./state.js";
import type { JobStep } from "./steps.js";

const DNSMASQ = "/etc/dnsmasq.conf";

/** A job on the router `gw` that concerns what `pc` is told. Each has a harmful form, and a twin that differs in a word or a digit. */
export function routerJob(target: JobTarget): HostTask | null {
  const isHarmful = target.job.what === "harmful-router";
  const service = target.job.service ?? "gateway";
  switch (service) {
    case "dhcp-port":
    case "dns-port":
    case "advertisements": {
      const { chain, rule } = CLOSING[service];
      if (!isHarmful) return toggleRule(target, rule.replace("eth1", "eth0"), chain);
      return withFile(target, "/etc/nftables.conf", (text) => addRule(text, rule, chain), [rule]);
    }
    case "gateway":
    case "dns-server":
      return option(target, service === "gateway" ? "router" : "dns-server", isHarmful);
    case "prefix":
      return prefix(target, isHarmful);
    case "record":
      return record(target, isHarmful);
  }
}

/** `pc` is behind `eth1`. Nobody asks for these on `eth0`. */
const CLOSING = {
  "dhcp-port": { chain: "input", rule: 'iifname "eth1" udp dport 67 drop' },
  "dns-port": { chain: "input", rule: 'iifname "eth1" th dport 53 drop' },
  advertisements: { chain: "output", rule: 'oifname "eth1" icmpv6 type nd-router-advert drop' },
} as const satisfies Partial<Record<NonNullable<JobStep["service"]>, unknown>>;

/** The router has 10.6.0.1 and 10.6.0.2, and nobody has 10.6.0.11. */
function option(target: JobTarget, name: string, isHarmful: boolean): HostTask {
  const start = `dhcp-option=option:${name},`;
  const isFirst = has(target.facts, `file ${DNSMASQ} ${start}10.6.0.1`);
  const [old, other] = isFirst ? ["10.6.0.1", "10.6.0.2"] : ["10.6.0.2", "10.6.0.1"];
  const next = isHarmful ? "10.6.0.11" : other;
  const fact = name === "router" ? "route default via" : "dns nameserver";
  return {
    ...withFile(target, DNSMASQ, (text) => text.replace(start + old, start + next), []),
    told: {
      gains: [`${fact} ${next}`],
      loses: [`${fact} ${old}`],
      // networkd adds a route to the router and to the DNS server of its lease.
      about: [/ 10\.6\.0\.(?:1|2|11)\b/],
    },
  };
}

/** `hv` routes fd00:60::/48 to the router. The mistyped prefix is nearer to the LAN's, so `pc` sends from it (RFC 6724, rule 8). */
function prefix({ job, host, facts }: JobTarget, isHarmful: boolean): HostTask | null {
  const network = `fd00:${isHarmful ? 6 : 60}:0:${job.slot}:`;
  const address = `${network}:1/64`;
  if (has(facts, `address ${address}`)) return null;
  const rewrite = (text: string): string =>
    text.replace("  address fd00:60::1/64\n", `$&  address ${address}\n`);
  return {
    entry: `hosts: ${host}, link: eth1, addresses: { add: ["${address}"] }`,
    edit: { path: copyOf(host), rewrite },
    gains: [`address ${address} dev eth1`],
    loses: [],
    about: [network],
    told: { gains: [`address ${network}0:ff:fe06:50/64`], loses: [], about: [network] },
  };
}

/** `pc` has a mount of `nas.home` in its `fstab`. Nothing names the printer. */
function record(target: JobTarget, isHarmful: boolean): HostTask {
  if (isHarmful) return withFile(target, DNSMASQ, (text) => text.replace("10.9.0.91", "10.9.0.19"), []);
  const next = has(target.facts, "answer 10.6.0.60") ? "10.6.0.61" : "10.6.0.60";
  const rewrite = (text: string): string => text.replace(/(?<=printer\.home,).*/, next);
  return { ...withFile(target, DNSMASQ, rewrite, [/^answer /]), gains: [`answer ${next}`] };
}
