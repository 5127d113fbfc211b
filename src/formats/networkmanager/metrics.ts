import {
  type BootStep,
  bareOperation,
  groupBy,
  grouped,
  type Issue,
  installedRoute,
  MAIN_TABLE,
  type Route,
  type Source,
} from "#model/index.js";
import { formatPrefix, IPV4 } from "#model/ip/index.js";
import type { Ranked } from "./convert-ip.js";
import { say } from "./messages.js";
import type { ActiveProfile } from "./select.js";

/** nm-device.c, nm_device_get_route_metric_default. */
const METRICS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    loopback: 30,
    wireguard: 50,
    ethernet: 100,
    bond: 300,
    vlan: 400,
    bridge: 425,
    pppoe: 460,
    dummy: 550,
    wifi: 600,
    gsm: 700,
    cdma: 700,
  }),
);
const GENERIC_METRIC = 950;

/**
 * Assigns each link its metric: the profile's, else the first free one starting at its type's default. NetworkManager allocates them in
 * the order in which links come up (nm_manager_device_route_metric_reserve); name order is used here.
 */
export function rankLinks(activations: readonly ActiveProfile[], family = IPV4): readonly Ranked[] {
  const taken = new Set<number>();
  const lastFree = new Map<number, number>();
  const competitors = groupBy(activations.filter(mayCount), ({ profile }) => profile.type);
  return activations.map((activation) => {
    const { type, ipv6Metric } = activation.profile;
    const least = METRICS.get(type) ?? GENERIC_METRIC;
    let metric = lastFree.get(least) ?? least;
    while (taken.has(metric)) metric += 1;
    lastFree.set(least, metric);
    if (isCounted(activation) || ipv6Metric === "counted") taken.add(metric);
    const most = Math.max(metric, least + (competitors.get(type)?.length ?? 0) - 1);
    return inOwnFamily({ ...activation, family, metric, metrics: { least, most } });
  });
}

/** A family takes the link's automatic metric unless it has one of its own. */
function inOwnFamily(ranked: Omit<Ranked, "setting">): Ranked {
  const { family, profile, metrics } = ranked;
  const setting = family === IPV4 ? profile.ipv4 : profile.ipv6;
  if (family === IPV4 ? isCounted(ranked) : profile.ipv6Metric !== "none") return { ...ranked, setting };
  const metric = (setting.metric ?? metrics.least) || family.defaultMetric;
  return { ...ranked, setting, metric, metrics: only(metric) };
}

function isCounted({ profile: { ipv4 } }: ActiveProfile): boolean {
  return ipv4.metric === null && ipv4.method.value !== "disabled";
}

/** A link has one metric for both families. */
function mayCount(activation: ActiveProfile): boolean {
  return isCounted(activation) || activation.profile.ipv6Metric !== "none";
}

function only(metric: number): Ranked["metrics"] {
  return { least: metric, most: metric };
}

function overlap(a: Ranked["metrics"], b: Ranked["metrics"]): boolean {
  return a.least <= b.most && b.least <= a.most;
}

/** A link with what a boot does on it. */
export interface Routed {
  readonly ranked: Ranked;
  readonly steps: readonly BootStep[];
}

/** Links of one type with automatic metrics, which another boot may swap. */
export function findChances(activations: readonly ActiveProfile[]): readonly Issue[] {
  return grouped(activations.filter(mayCount), ({ profile }) => profile.type).flatMap((competitors) => {
    const first = competitors.find((one) => isCounted(one) && one.profile.ipv4.addresses.length > 0);
    const other = competitors.find((one) => one !== first);
    if (first === undefined || other === undefined) return [];
    return [say.metricByChance(first.profile.source, first.link, other.link)];
  });
}

/**
 * If the link order decides between two configured routes, the files do not determine the winner. With equal metrics the earlier route
 * wins.
 */
export function findRaces(links: readonly Routed[]): readonly Issue[] {
  const rivalries = groupBy(
    links.flatMap(claimsOf),
    ({ route }) => `${formatPrefix(route.destination)} ${route.table}`,
  );
  return [...rivalries.values()].flatMap((claims) => {
    for (const first of claims) {
      const other = claims.find((one) => isRace(first, one));
      if (other !== undefined)
        return say.metricOrder(other.source, formatPrefix(first.route.destination), first.link, other.link);
    }
    return [];
  });
}

function isRace(a: Claim, b: Claim): boolean {
  return a.link !== b.link && a.route.link !== b.route.link && overlap(a.metrics, b.metrics);
}

/** If the link order decides between a lease and a configured default route, the lease gets that route's metric: either may win. */
export function metricOfLease(ranked: Ranked, links: readonly Routed[]): number {
  const table = ranked.setting.table ?? MAIN_TABLE;
  const isCompetitor = ({ link, route, metrics }: Claim): boolean =>
    link !== ranked.link &&
    route.destination.length === 0 &&
    route.table === table &&
    overlap(metrics, ranked.metrics);
  return links.flatMap(claimsOf).find(isCompetitor)?.route.metric ?? ranked.metric;
}

/** A route of a link's profile, with the metrics that boots may give it. */
interface Claim extends Pick<Ranked, "link" | "metrics"> {
  readonly route: Route;
  readonly source: Source;
}

function claimsOf({ ranked: { link, metric, metrics }, steps }: Routed): readonly Claim[] {
  return steps.flatMap(({ operation, source }) => {
    const route = installedRoute(bareOperation(operation));
    if (route === null) return [];
    return [{ link, route, source, metrics: route.metric === metric ? metrics : only(route.metric) }];
  });
}
