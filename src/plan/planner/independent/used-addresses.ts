import { type FilterExpression, type FilterValue, ipOfValue, type Statement } from "#model/filter/index.js";
import { distinctRoutes, type Firewall, type Host, hasRole, mayHaveRole, type Route } from "#model/index.js";
import {
  FAMILIES,
  hostPrefix,
  type Ip,
  overlaps,
  type Prefix,
  parseIpPrefix,
  prefix,
} from "#model/ip/index.js";
import { inAnyStage } from "./tie-links.js";

/** Link-local, multicast and broadcast addresses, which packets have without any host naming them. */
const SPECIAL = ["fe80::/10", "ff00::/8", "224.0.0.0/4", "255.255.255.255"]
  .flatMap((text) => parseIpPrefix(text) ?? [])
  .concat(FAMILIES.flatMap(({ unspecified, loopback }) => [unspecified, loopback].map(hostPrefix)));

/**
 * What the walk of any flow may look up in a routing table, apart from the addresses and next hops of the links that it takes: pods,
 * tunnel ends and the results of NAT. Null if a rule computes an address, so that it may be any.
 */
export function findUsedAddresses(stages: readonly Host[]): readonly Prefix[] | null {
  const distinct = <T>(partOf: (host: Host) => T | undefined): readonly T[] =>
    [...new Set(stages.map(partOf))].filter((part) => part !== undefined);
  const translated = distinct(({ firewall }) => firewall).flatMap(translatedBy);
  if (translated.includes(null)) return null;
  const routes = [...distinctRoutes(stages)];
  const nodes = distinct(({ overlay }) => overlay?.table.nodes).flat();
  const ips = new Set([
    ...translated,
    ...nodes.map(({ address }) => address),
    ...distinct(({ owners }) => owners?.announced?.ip),
    ...inAnyStage(stages, ({ fdb }) => fdb).map(({ remote }) => remote),
    ...inAnyStage(stages, ({ links }) => links).map(({ type }) =>
      type.kind === "vxlan" ? type.local : null,
    ),
    ...distinct(({ wireguard }) => wireguard)
      .flatMap((all) => all.flatMap(({ peers }) => peers))
      .map(({ endpoint }) => (endpoint === null || endpoint === "ipv6" ? null : endpoint.address)),
  ]);
  return [
    ...SPECIAL,
    ...[...ips].filter((ip) => ip !== null).map(hostPrefix),
    ...nodes.map(({ subnet }) => subnet),
    // Pods send from these.
    ...routes
      .filter(({ link }) => hasRole(link, "pod", "veth", "pod-gateway"))
      .map(({ destination }) => destination),
    ...stages
      .filter(({ addresses }, at) => addresses !== stages[at - 1]?.addresses)
      .flatMap(podBridgeNetworks),
  ];
}

/** The addresses that its NAT rules and IPVS may give a packet; null for a computed one. */
function translatedBy({ tables, virtualServers }: Firewall): readonly (Ip | null)[] {
  const values = tables.flatMap(({ bases, chain }) => {
    const names = new Set(bases.filter(({ type }) => type === "nat").map(({ name }) => name));
    const found: FilterExpression[] = [];
    const visit = (statement: Statement): void => {
      if ("chain" in statement) names.add(statement.chain);
      else if (statement.kind === "verdict-map") for (const { value } of statement.elements) visit(value);
      else if (statement.kind === "translate" && statement.address !== null && statement.address !== "own")
        found.push(statement.address);
    };
    for (const name of names)
      for (const { statements } of chain(name)?.rules ?? []) statements.forEach(visit);
    return found.flatMap(firstValuesOf);
  });
  return [
    ...values.map((value) => (value === null ? null : ipOfValue(value))),
    ...(virtualServers ?? []).flatMap(({ servers }) => servers.map(({ address }) => address)),
  ];
}

function firstValuesOf(expression: FilterExpression): readonly (FilterValue | null)[] {
  switch (expression.kind) {
    case "constant":
      return [expression.value];
    case "concat":
      return expression.parts.slice(0, 1).flatMap(firstValuesOf);
    case "map":
      return expression.elements.flatMap(({ value }) => value.slice(0, 1));
    default:
      return [null];
  }
}

/** The addresses that a route gives to packets, or to its host. */
export function namedByRoute({
  type,
  destination,
  gateway,
  preferredSource,
  nextHops = [],
}: Route): readonly (Ip | null)[] {
  const own = type === "local" ? destination.address : null;
  return [own, gateway, preferredSource, ...nextHops.map((hop) => hop.gateway)];
}

function podBridgeNetworks(host: Host): readonly Prefix[] {
  return host.addresses
    .map(({ link, ip, length }) => ({ link, network: prefix(ip, length) }))
    .filter(
      ({ link, network }) =>
        mayHaveRole(link, "pod-bridge") || host.owners?.podNetworks.some((pods) => overlaps(pods, network)),
    )
    .map(({ network }) => network);
}
