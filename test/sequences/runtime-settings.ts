import { randomSource } from "../lab/random-source.js";
import { HOSTS, type HostName } from "./hosts.js";
import type { Facts } from "./state.js";

/** The programs with which someone sets what no file states. */
export const RUNTIME_TOOLS = ["sysctl", "resolvectl", "networkctl", "nmcli", "ip"] as const;

export type RuntimeTool = (typeof RUNTIME_TOOLS)[number];

/** Keys that are left alone, for the reason above them. */
const SPARED = new RegExp(
  [
    // Another value breaks the site by itself.
    "forward(?:ing)?$|disable_ipv6|echo_ignore_all|ratemask|no_pmtu_disc|bindv6only|app_solicit|_pvlan|bridge-nf-call",
    // They belong to the whole machine, and not to one host of the lab.
    "^vsock/|nf_hooks_lwtunnel|nf_conntrack_(?:max|buckets|expect_max)|child_e?hash",
    // Jobs set these.
    "tcp_keepalive_time|all/arp_announce",
  ].join("|"),
);

/** On a host that lives on advertisements, these change its addresses. */
const OF_ADVERTISEMENTS = /accept_ra|autoconf|use_tempaddr|addr_gen_mode/;

const SYSCTLS_AT_ONCE = 12;

const RESOLVECTL = [
  "dns LINK 10.7.0.20 10.7.0.21",
  "domain LINK lan corp.example",
  "domain LINK lan '~vpn.example'",
  "default-route LINK yes",
  "llmnr LINK no",
  "mdns LINK resolve",
  "dnsovertls LINK opportunistic",
  "dnssec LINK allow-downgrade",
  "nta LINK corp.example",
];

const NMCLI = [
  "+ipv4.dns 10.7.0.21",
  "+ipv4.dns-search corp.example",
  "+ipv4.routes '10.94.0.0/24 10.7.0.2'",
  "+ipv4.addresses 10.94.1.13/24",
  "+ipv4.routing-rules 'priority 900 from 10.94.2.0/24 table 94'",
  "+ipv6.routes 'fd00:94::/64 fd00:7::2'",
  "+ipv6.dns-search lab.example",
  "connection.llmnr no",
  "connection.mdns resolve",
];

const IP = [
  "ip link set LINK txqueuelen 2000",
  "ip link set LINK alias uplink",
  "ip link set LINK group 7",
  "ip link set LINK allmulticast on",
  "ip neigh replace 10.7.0.77 lladdr 02:00:00:07:00:77 dev LINK nud permanent",
  "ip addrlabel add prefix fd00:94::/32 label 94",
  "ip rule add priority 901 from 10.94.3.0/24 lookup 94",
  "tc qdisc replace dev LINK root pfifo limit 500",
];

/** The commands that a draw stands for on a host with these facts. The kernel or the daemon may refuse some. */
export function runtimeCommands(tool: RuntimeTool, host: HostName, draw: number, facts: Facts): Facts {
  const { shuffled } = randomSource(draw);
  const { link } = HOSTS[host];
  const some = (lines: Facts, count: number): Facts =>
    shuffled(lines.map((line) => line.replace("LINK", link))).slice(0, count);
  switch (tool) {
    case "sysctl": {
      const all = sysctlCommands(host, facts);
      // Daemons write the keys of the links that they manage, so these get half of the draws.
      const own = all.filter((command) => command.includes(`/conf/${link}/`));
      return [...new Set([...some(own, SYSCTLS_AT_ONCE), ...some(all, SYSCTLS_AT_ONCE)])];
    }
    case "resolvectl":
      return some(RESOLVECTL, 3).map((words) => `resolvectl ${words}`);
    case "nmcli":
      return some(NMCLI, 2).map((words) => `nmcli device modify ${link} ${words}`);
    // It has no settings of its own, but makes networkd set up the link again.
    case "networkctl":
      return [`networkctl reconfigure ${link}`, "sleep 1", `${WAIT_ONLINE} --timeout 30 -i ${link}`];
    case "ip":
      return some(IP, 3);
  }
}

const WAIT_ONLINE = "/lib/systemd/systemd-networkd-wait-online";

/** For each key with one number: switches it between 0 and 1, or adds 1. */
function sysctlCommands(host: HostName, facts: Facts): Facts {
  return facts.toSorted().flatMap((fact) => {
    const [, key = "", value = ""] = /^sysctl (\S+) (\d{1,9})$/.exec(fact) ?? [];
    if (key === "" || SPARED.test(key)) return [];
    if (host === "pc" && OF_ADVERTISEMENTS.test(key)) return [];
    return [`echo ${value === "1" ? 0 : Number(value) + 1} >/proc/sys/net/${key}`];
  });
}
