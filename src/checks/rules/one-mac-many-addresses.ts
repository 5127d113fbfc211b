import { grouped, type Host, type Neighbour } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import { compileHost, type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { isInUse } from "../facts/neighbour-state.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Neighbour caches in which addresses of several hosts have one MAC address. */
export const oneMacManyAddresses = defineRule({
  name: "one-mac-many-addresses",
  title: "One MAC address stands for addresses of several hosts",
  explanation:
    "Somebody answers ARP for others: a kernel with proxy ARP under a wide prefix, or a program that announces addresses (MetalLB, kube-vip, keepalived). All traffic for these hosts goes to that one machine. Encapsulation alone cannot cause it, because the outer frames of VXLAN carry the sender's own MAC address.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return [...input.snapshot.hosts.values()].flatMap((host) =>
    grouped(host.neighbours.filter(isInUse), (entry) => `${entry.link} ${entry.mac}`).flatMap((entries) =>
      checkMac(input, host, entries),
    ),
  );
}

function checkMac(input: CheckInput, host: Host, entries: readonly Neighbour[]): readonly Found[] {
  const { ownersOf, neighboursOf } = topologyOf(input.snapshot);
  const owned = entries.filter((entry) => ownersOf(entry.ip).length > 0);
  const [first] = owned;
  if (first === undefined) return [];
  const isOneHost = ownersOf(first.ip).some((one) =>
    owned.every((entry) => ownersOf(entry.ip).includes(one)),
  );
  if (isOneHost) return [];
  const holder = neighboursOf(host, first.link).find((member) => member.link.mac === first.mac);
  const who = holder === undefined ? "no known host" : `\`${holder.link.name}\` of \`${holder.host.id}\``;
  const answerer = holder === undefined ? null : answererAt(holder, owned);
  const line = ({ ip }: Neighbour): string =>
    `\`${formatIPv4(ip)}\` is an address of ${quoted(ownersOf(ip).map(({ id }) => id))}`;
  const evidence = [...fewLines(owned.map(line))];
  if (holder !== undefined && answerer === "program")
    evidence.push(
      `the kernel of \`${holder.host.id}\` is not a proxy on \`${holder.link.name}\`: a program there answers`,
    );
  return [
    {
      severity: "error",
      message: `In the neighbour cache of \`${host.id}\` ${owned.length} addresses of several hosts have the MAC address ${first.mac}, which belongs to ${who}.`,
      host: host.id,
      source: null,
      evidence,
      wayOut:
        holder === undefined || answerer === null
          ? `Find the port of ${first.mac} in the switch, stop the host there from answering, then flush the neighbour caches.`
          : wayOut(holder, answerer),
    },
  ];
}

/** Who may answer for addresses that are not the host's: its kernel, as sysctls or proxy entries say, or else a program. */
type Answerer = "kernel" | "program" | "either";

function answererAt({ host, link }: DomainMember, entries: readonly Neighbour[]): Answerer {
  const compiled = compileHost(host).linkByName.get(link.name);
  const isProxy = compiled?.isArpProxy === true || compiled?.isPvlanProxy === true;
  const isAsked = entries.some(({ ip }) =>
    host.neighbours.some((entry) => entry.isProxy && entry.ip === ip && entry.link === link.name),
  );
  if (isProxy || isAsked) return "kernel";
  return host.sysctls.size === 0 ? "either" : "program";
}

function wayOut({ host, link }: DomainMember, answerer: Answerer): string {
  const kernel = `Look at \`sysctl net.ipv4.conf.all.proxy_arp\` and \`net.ipv4.conf.${link.name}.proxy_arp\` on \`${host.id}\`, turn it off, then flush the neighbour caches; flushing alone helps until the next answer.`;
  const program = `Find the program on \`${host.id}\` that answers: MetalLB in layer 2 mode, kube-vip or keepalived. Check whether its pool of addresses for Services covers the hosts' own (\`kubectl get ipaddresspools -A\`), and whether the servicelb of k3s writes node addresses into Services beside it (\`kubectl get services -A\`). Take the hosts' addresses out of the pool, then flush the neighbour caches.`;
  switch (answerer) {
    case "kernel":
      return kernel;
    case "program":
      return program;
    case "either":
      return `${kernel} Where it is off already: ${program.charAt(0).toLowerCase()}${program.slice(1)}`;
  }
}
