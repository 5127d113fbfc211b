import { type Host, type LinkName, memoized, type Route } from "#model/index.js";
import { contains, familyOf, type Ip } from "#model/ip/index.js";
import { compileHost, lookupRoute, routeOutput } from "#simulate/dataplane/index.js";

/** The packets of one route lookup. `source` is the unspecified address while the kernel has not chosen one. */
export interface WayKey {
  readonly source: Ip;
  readonly destination: Ip;
  readonly incoming: LinkName | null;
  readonly mark: number;
}

/** Where one state of a host sends them. */
export interface Way {
  /** Equal for two lookups that no packet can tell apart. Prefix lengths do not matter. */
  readonly name: string;
  /** The interfaces that they may leave by. Empty if there is no route. */
  readonly links: readonly LinkName[];
}

/** The lookups of a destination that the policy rules of a host can tell apart, in any of its stages. */
export function listKeys(
  stages: readonly Host[],
  sources: readonly Ip[],
  destination: Ip,
): readonly WayKey[] {
  return [familyOf(destination).unspecified, ...sources].flatMap((source) =>
    listSelectors(stages).map((selector) => ({ ...selector, source, destination })),
  );
}

const listSelectors = memoized((stages: readonly Host[]): readonly Pick<WayKey, "incoming" | "mark">[] => {
  const rules = [...new Set(stages.map((stage) => stage.rules))].flat();
  const marks = new Set([0, ...rules.flatMap(({ mark }) => mark?.value ?? [])]);
  const readsLinks = rules.some(({ incoming }) => incoming !== null);
  const links = stages[0] === undefined ? [] : compileHost(stages[0]).links;
  const incomings = [null, ...links.flatMap(({ name, vrf }) => (readsLinks || vrf !== null ? name : []))];
  return [...marks].flatMap((mark) => incomings.map((incoming) => ({ incoming, mark })));
});

/** Looks a packet up. If the lookup is not modelled, every route and rule that could decide it is part of the way. */
export function findWay(host: Host, key: WayKey): Way {
  const compiled = compileHost(host);
  const incoming = key.incoming === null ? null : (compiled.linkByName.get(key.incoming) ?? null);
  const found = lookupRoute(compiled, { ...key, incoming, outgoing: null });
  if (found.kind === "none") return { name: "none", links: [] };
  if (found.kind === "refused") return { name: found.type, links: [] };
  const isKnown = found.kind === "found";
  const routes = isKnown
    ? [found.route, ...found.rivals]
    : host.routes.filter(({ destination }) => contains(destination, key.destination));
  const links = [
    ...routes.flatMap(({ link, nextHops = [] }) => [link, ...nextHops.map((hop) => hop.link)]),
    ...(isKnown ? [] : compiled.leases.map(({ link }) => link)),
  ];
  const open = isKnown
    ? ""
    : JSON.stringify([host.rules, routes.map(({ table, metric }) => [table, metric])]);
  return {
    name: `${routes.map(describeRoute)} ${describeSource(host, key)} ${open}`,
    links: links.filter((link) => link !== null),
  };
}

function describeRoute({ type, link, gateway, preferredSource, nextHops, options }: Route): string {
  return `${type} ${link} ${gateway} ${preferredSource} ${JSON.stringify([nextHops, options])}`;
}

function describeSource(host: Host, { source, destination, incoming, mark }: WayKey): string {
  if (source !== familyOf(source).unspecified || incoming !== null) return "";
  const route = routeOutput(compileHost(host), null, destination, { mark, pick: ([first]) => first });
  return "source" in route ? `${route.source}` : "";
}
