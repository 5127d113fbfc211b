import { formatPrefix, linkLocalOf, parseIPv6, parseMac, prefix } from "#model/ip/index.js";
import type { FleetSpecification, HostSpecification } from "./fleet-specification.js";
import { addressableLinks, macOf, segmentOf } from "./host-links.js";
import { type RandomSource, randomSource } from "./random-source.js";

interface Draft {
  readonly random: RandomSource;
  /** The fleet's hosts, with their lines in IPv6. */
  readonly hosts: readonly HostSpecification[];
  /** The first group of a second prefix, as during a renumbering; null if the fleet has one only. */
  readonly second: string | null;
}

/** Two with the label of unique local addresses, and two global ones. */
const FIRST_GROUPS = ["fd00", "fd80", "3fff", "3f00"];

/**
 * Gives a fleet IPv6: each of its lines once more with the same structure, then what only IPv6 has. That is link-local and anycast
 * gateways, several routers, source-specific routes, a second prefix, and deprecated, temporary and tentative addresses.
 */
export function withRandomIpv6(seed: number, fleet: FleetSpecification): FleetSpecification {
  const random = randomSource(seed * 11 + 6);
  const [first = "", second = ""] = random.shuffled(FIRST_GROUPS);
  const twins = fleet.hosts.map((host) => translateHost(host, first));
  const draft = { random, hosts: twins, second: random.chance(0.5) ? second : null };
  return {
    ...fleet,
    origin: `dual-stack ${fleet.origin}`,
    isDualStack: true,
    hosts: fleet.hosts.map((host, index) => join(host, vary(draft, twins[index] ?? host))),
    strangers: [...fleet.strangers.map((address) => translate(address, first)), `${first}::`],
  };
}

function translateHost(host: HostSpecification, first: string): HostSpecification {
  const all = (lines: readonly string[]): readonly string[] => lines.map((line) => translate(line, first));
  const isOfTunnel = (line: string): boolean => line.includes("flannel");
  return {
    ...host,
    vxlans: host.vxlans.map((vxlan) => ({
      ...vxlan,
      link: translate(vxlan.link, first),
      local: translate(vxlan.local, first),
    })),
    mtus: all((host.mtus ?? []).filter(isOfTunnel)),
    sysctls: host.sysctls
      .map((line) => line.replace("ip_forward", "conf.all.forwarding").replace("proxy_arp=", "proxy_ndp="))
      .filter((line) => /\.(?:forwarding|proxy_ndp|accept_redirects)=/.test(line)),
    addresses: all(host.addresses),
    routes: all(host.routes),
    rules: all(host.rules),
    neighbours: all(host.neighbours),
    fdb: all(host.fdb.filter(isOfTunnel)),
  };
}

/** 10.1.2.3/24 becomes FIRST:1:2::3/64, so that networks hold the same addresses as before. */
function translate(line: string, first: string): string {
  return line
    .replace("default", "::/0")
    .replace("flannel.1", "flannel-v6.1")
    .replaceAll(/(\d+\.\d+\.\d+\.\d+)(?:\/(\d+))?/g, (_, quad: string, length: string | undefined) => {
      const [a, b, c, d] = quad.split(".").map((octet) => Number(octet).toString(16));
      const address = parseIPv6(`${a === "a" ? first : "3e00"}:${b}:${c}::${d}`);
      return length === undefined ? `${address}` : `${address}/${widen(Number(length))}`;
    });
}

function widen(length: number): number {
  if (length >= 24) return length === 24 ? 64 : length + 96;
  return length + 8 * Math.ceil(length / 8);
}

function join(host: HostSpecification, twin: HostSpecification): HostSpecification {
  const lists = (["addresses", "routes", "rules", "neighbours", "fdb", "mtus"] as const).map((key) => [
    key,
    [...(host[key] ?? []), ...(twin[key] ?? [])],
  ]);
  const sysctls = [...host.sysctls, ...twin.sysctls.map((line) => `ipv6.${line}`)];
  return { ...host, ...Object.fromEntries(lists), sysctls, vxlans: [...host.vxlans, ...twin.vxlans] };
}

function vary(draft: Draft, host: HostSpecification): HostSpecification {
  const { random } = draft;
  const links = addressableLinks(host);
  const some = (chance: number, line: (link: string) => string): readonly string[] =>
    links.filter(() => random.chance(chance)).map(line);
  const routes = host.routes
    .flatMap((line) => varyRoute(draft, host, line))
    .flatMap((line) => varySources(draft, host, line))
    .map(withoutHidden);
  const failed = routes
    .flatMap((line) => /via (\S+ dev e\d)/.exec(line)?.[1] ?? [])
    .filter(() => random.chance(0.05));
  const proxied = host.sysctls.some((line) => line.endsWith("proxy_ndp=1"))
    ? draft.hosts.flatMap(({ addresses }) => addresses)
    : [];
  return {
    ...host,
    sysctls: [
      ...host.sysctls,
      ...some(0.4, (link) => `conf.${link}.use_tempaddr=${random.between(1, 2)}`),
      ...some(0.05, (link) => `conf.${link}.use_oif_addrs_only=1`),
      ...some(0.02, (link) => `conf.${link}.disable_ipv6=1`),
      ...some(0.04, (link) => `conf.${link}.addr_gen_mode=1`),
      ...some(0.01, () => "icmp.echo_ignore_all=1"),
      ...some(0.3, () => "conf.all.ignore_routes_with_linkdown=1"),
    ],
    addresses: [
      ...host.addresses.flatMap((line) => varyAddress(draft, line)),
      ...some(0.2, (link) => `fe80::1/64 dev ${link}`),
    ],
    routes: [...routes, ...some(0.05, () => `::/0 dev unplugged metric ${random.pick([1, 1024])}`)],
    rules: [
      ...host.rules,
      ...some(host.rules.length > 0 ? 0.2 : 0, (link) => `to ::/0 oif ${link} pref 2500 lookup 100`),
    ],
    neighbours: [
      ...host.neighbours,
      // Without the flag, the kernel may collect the entry before the snapshot is taken; neigh_periodic_work.
      ...failed.map((router) => `${router} nud failed extern_learn`),
      ...proxied
        .filter(() => random.chance(0.3))
        .map((line) => `proxy ${line.split("/")[0]} dev ${random.pick(links)}`),
    ],
  };
}

/** Each next hop of a route has its own `src` and `pref`, but the kernel prints only the first's. So all get those. */
function withoutHidden(line: string, _: number, all: readonly string[]): string {
  const hidden = / (?:src|pref) \S+/g;
  const first = all.find((other) => slotOf(other) === slotOf(line)) ?? line;
  return line.includes(" via ") ? line.replace(hidden, "") + (first.match(hidden) ?? []).join("") : line;
}

function slotOf(line: string): string {
  const [from, table, metric] = [/ from (\S+)/, / table (\S+)/, / metric (\d+)/].map(
    (word) => word.exec(line)?.[1],
  );
  return [line.split(" ")[0], line.includes(" via "), from, table ?? "main", Number(metric) || 1024].join();
}

/** A route for some sources only, in place of the line or beside it. */
function varySources(draft: Draft, host: HostSpecification, line: string): readonly string[] {
  const { random, hosts } = draft;
  if (line.includes("flannel") || !random.chance(0.25)) return [line];
  const specific = (): readonly string[] => {
    const [ip = ""] = random.pick([...random.pick([host, ...hosts]).addresses, "fd00::/64"]).split(/[/ ]/);
    const from = parseIPv6(ip);
    return from === null
      ? []
      : varyRoute(
          draft,
          host,
          `${line} from ${formatPrefix(prefix(from, random.pick([16, 16, 32, 64, 64, 128])))}`,
        );
  };
  return [...(random.chance(0.5) ? [line] : []), ...specific(), ...(random.chance(0.5) ? specific() : [])];
}

function varyAddress({ random, second }: Draft, line: string): readonly string[] {
  if (line.includes("flannel")) return [line];
  const lines = second !== null && random.chance(0.7) ? [line, line.replace(/^\w+/, second)] : [line];
  return random.shuffled(lines).map((each) => {
    if (each.includes("/64") && random.chance(0.3)) return `${each} mngtmpaddr`;
    return random.chance(0.15)
      ? `${each} ${random.pick(["preferred_lft 0", "preferred_lft 0", "preferred_lft 0", "noprefixroute", "tentative"])}`
      : each;
  });
}

function varyRoute(draft: Draft, host: HostSpecification, line: string): readonly string[] {
  const { random } = draft;
  if (!line.includes(" via ") || line.includes("flannel")) return [line];
  const other = (): string =>
    line.replace(/via \S+(?: dev \S+)?(?: onlink)?/, `via ${randomRouter(draft, host)}`);
  const first = random.chance(0.5) ? other() : line;
  return random.chance(0.25)
    ? [
        first,
        `${other().replace(/ metric \d+/, "")} ${random.pick(["", "metric 2000", "metric 2000 pref high"])}`,
      ]
    : [first];
}

function randomRouter({ random, hosts }: Draft, host: HostSpecification): string {
  const link = random.pick(addressableLinks(host));
  const near = hosts
    .filter((other) => other !== host)
    .flatMap((other) =>
      addressableLinks(other)
        .filter((own) => segmentOf(other, own) === segmentOf(host, link))
        .flatMap((own) => parseMac(macOf(other, own)) ?? []),
    );
  if (near.length > 0 && random.chance(0.75)) return `${linkLocalOf(random.pick(near))} dev ${link}`;
  const anycast = host.addresses.find((line) => line.endsWith(link))?.replace(/::.*/, "::") ?? "fe80::";
  return `${random.pick(["fe80::1", "fe80::1", anycast])} dev ${link}`;
}
