import type { RandomSource } from "../lab/random-source.js";
import { type Host, linkOn, type Site, serversOf, withoutLength } from "./case.js";
import { linksOn } from "./change-kind.js";

/** Pings, SSH and the cluster always pass, so only other packets show what a change does to the remaining rules. */
const ALWAYS = [
  "ct state established,related accept",
  'iifname "lo" accept',
  "meta l4proto { icmp, ipv6-icmp } accept",
  "tcp dport { 22, 2379, 2380, 6443, 10250 } accept",
  "udp dport { 4789, 8472 } accept",
];
const SERVICES = [
  "tcp dport 2049",
  "tcp dport { 443, 5432 }",
  "tcp dport 9000-9200",
  "udp dport 53",
  "udp dport 514",
];

/** An nftables.conf with rules by port, source and interface. */
export function randomFirewall(host: Host, site: Site, random: RandomSource): string {
  const peers = linksOn(serversOf(site), "lan").map(({ addresses }) => withoutLength(addresses[0] ?? ""));
  const links = host.links.filter(({ network }) => network !== undefined);
  const match = (): string =>
    random.pick([
      "",
      `iifname "${random.pick(links).name}" `,
      `iifname "${linkOn(host, "lan")?.name}" `,
      `ip saddr ${random.pick(peers)} `,
      `ip saddr ${random.pick(["10.10.0.0/24", "10.10.0.0/28", "10.50.0.0/16", "10.0.0.0/8"])} `,
    ]);
  const input = SERVICES.map((service) => `${match()}${service} accept`);
  const forward = random
    .shuffled(SERVICES)
    .slice(0, host.role === "router" || host.forwards ? 2 : 0)
    .flatMap((service) => [`${match()}${service} accept`, `${service} ${random.pick(["drop", "reject"])}`]);
  const masquerade = `ip saddr 10.77.0.0/24 oifname "vmbr0" masquerade`;
  return [
    "flush ruleset",
    "table inet site {",
    ...chain("input", "filter hook input priority 0; policy drop", [...ALWAYS, ...input]),
    ...chain("forward", "filter hook forward priority 0; policy accept", forward),
    ...chain(
      "outward",
      "nat hook postrouting priority 100",
      host.forwards && random.chance(0.5) ? [masquerade] : [],
    ),
    "}\n",
  ].join("\n");
}

function chain(name: string, type: string, rules: readonly string[]): readonly string[] {
  if (rules.length === 0) return [];
  return [`  chain ${name} {`, `    type ${type};`, ...rules.map((rule) => `    ${rule}`), "  }"];
}
