import { newRuleCache, readFirewall } from "#formats/netfilter/index.js";
import {
  type Host,
  hostId,
  iptablesOf,
  mapHosts,
  type Snapshot,
  snapshotIn,
  viewOf,
  withView,
} from "#model/index.js";
import { type Family, familyOf, IPV4, IPV6 } from "#model/ip/index.js";
import { buildSnapshotWorld, evaluateFlow, type FlowResult } from "#simulate/dataplane/index.js";
import { buildSnapshot, type HostSketch, ip, type SnapshotSketch } from "./fleet-builder.js";
import { withIpv6 } from "./ipv6-builder.js";

/** iptables-nft commands such as `-t nat -A OUTPUT -j ...`, or files in a host's directory; null marks a missing file. */
export type RulesSketch = readonly string[] | Readonly<Record<string, string | null>>;

/** The output of `iptables-save` after these commands. `-P` sets a policy, and chains are created on first use. */
export function saved(commands: readonly string[]): string {
  const tables = new Map<string, string[]>();
  for (const command of commands) {
    const [, table = "filter", rest = ""] = /^(?:-t (\w+) )?(.*)$/.exec(command) ?? [];
    const lines = tables.get(table) ?? [];
    tables.set(table, lines);
    if (rest.startsWith("-P ")) lines.unshift(`:${rest.slice(3)} [0:0]`);
    else lines.push(rest);
  }
  return [...tables].map(([table, lines]) => `*${table}\n${lines.join("\n")}\nCOMMIT\n`).join("");
}

const READ_AND_EMPTY = {
  "iptables-nft.txt": "",
  "iptables-legacy.txt": "",
  "ip6tables-nft.txt": "",
  "ip6tables-legacy.txt": "",
  "ipset.txt": "",
  "nft.json": "",
  "bridge.txt": "net.bridge.bridge-nf-call-iptables = 1\nnet.bridge.bridge-nf-call-ip6tables = 1\n",
};

function isCommands(rules: RulesSketch): rules is readonly string[] {
  return Array.isArray(rules);
}

/** The filters that these rules give a host. */
export function filtersOf(
  { id, links }: Pick<Host, "id" | "links">,
  rules: RulesSketch,
  family: Family = IPV4,
): Pick<Host, "firewall" | "filter"> {
  const files = new Map<string, string | null>(
    Object.entries({
      ...READ_AND_EMPTY,
      ...(isCommands(rules) ? { [`${iptablesOf(family)}-nft.txt`]: saved(rules) } : rules),
    }),
  );
  const read = (name: string): string | null => files.get(name) ?? null;
  return readFirewall(
    {
      folder: id,
      read,
      links: links.map(({ name }) => name),
      filteredBridges: [],
      hairpinPorts: [],
      cache: newRuleCache(),
    },
    family,
  );
}

/** A snapshot in which some hosts have rules. */
export function withRules(sketch: SnapshotSketch, rules: Readonly<Record<string, RulesSketch>>): Snapshot {
  const { hosts, segments } = buildSnapshot(sketch);
  return {
    segments,
    hosts: new Map([...hosts].map(([id, host]) => [id, { ...host, ...filtersOf(host, rules[id] ?? []) }])),
  };
}

/** Evaluates `a 10.0.0.2`, `a 10.0.0.2 tcp 80`, or `10.42.0.5@a ...` for a pod. */
export function ask(snapshot: Snapshot, flow: string): FlowResult {
  const [sender = "", to = "", protocol, number] = flow.split(" ");
  const [from = "", pod] = sender.split("@").reverse();
  const world = buildSnapshotWorld(snapshotIn(snapshot, familyOf(ip(to))));
  const port =
    protocol === "tcp" || protocol === "udp" ? ({ port: { protocol, number: Number(number) } } as const) : {};
  return evaluateFlow(
    world,
    {
      host: world.indexOf.get(hostId(from)) ?? -1,
      to: ip(to),
      ...port,
      ...(pod === undefined ? {} : { pod: ip(pod) }),
    },
    true,
  );
}

/** `a` at 10.0.1.2 and `b` at 10.0.2.2, joined by the routers `r` (.1) and `s` (.3). Each end uses the given router. */
export function twoRouters(
  there: "r" | "s" = "r",
  back = there,
  more: HostSketch["links"] = {},
): SnapshotSketch {
  const last = { r: 1, s: 3 };
  const router = (own: number): HostSketch => ({
    links: {
      e0: { on: "left", addresses: [`10.0.1.${own}/24`] },
      e1: { on: "right", addresses: [`10.0.2.${own}/24`] },
    },
    sysctls: { ip_forward: 1 },
  });
  return {
    a: {
      links: { e0: { on: "left", addresses: ["10.0.1.2/24"] }, ...more },
      routes: [`10.0.0.0/8 via 10.0.1.${last[there]}`],
    },
    b: {
      links: { e0: { on: "right", addresses: ["10.0.2.2/24"] }, ...more },
      routes: [`10.0.0.0/8 via 10.0.2.${last[back]}`],
    },
    r: router(last.r),
    s: router(last.s),
  };
}

/** `n1` and `n2` at 10.0.0.N with pods in 10.42.N.0/24, routed to each other. */
export function twoNodes(more: (node: number) => HostSketch["links"] = () => ({})): SnapshotSketch {
  const node = (own: number): HostSketch => ({
    links: {
      e0: { on: "lan", addresses: [`10.0.0.${own}/24`] },
      cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: [`10.42.${own}.1/24`] },
      veth0: { master: "cni0" },
      ...more(own),
    },
    routes: [`10.42.${3 - own}.0/24 via 10.0.0.${3 - own}`, "default via 10.0.0.254"],
    sysctls: { ip_forward: 1 },
  });
  return { n1: node(1), n2: node(2) };
}

/** `a` at fd00:1::2 and `b` at fd00:2::2, joined by the router `r` (::1), with these rules for IPv6. */
export function routedIpv6(rules: Readonly<Record<string, RulesSketch>>): Snapshot {
  const snapshot = withIpv6(buildSnapshot(twoRouters()), {
    a: ["addr fd00:1::2/64 dev e0", "route default via fd00:1::1"],
    b: ["addr fd00:2::2/64 dev e0", "route default via fd00:2::1"],
    r: ["addr fd00:1::1/64 dev e0", "addr fd00:2::1/64 dev e1", "sysctl conf.all.forwarding 1"],
  });
  return mapHosts(snapshot, (host) =>
    withView(host, { ...viewOf(host, IPV6), ...filtersOf(host, rules[host.id] ?? [], IPV6) }),
  );
}
