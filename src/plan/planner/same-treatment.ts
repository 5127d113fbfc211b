import type { Flow, Host, HostId, StagedHost } from "#model/index.js";
import { familyOf, type Ip } from "#model/ip/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { compileHost, lookupRoute } from "#simulate/dataplane/index.js";
import { holdsTheSame } from "./same-host.js";

/**
 * Finds a host that would treat a flow differently in some stage, whichever path the flow takes; null if there is none. Used for
 * working flows with no path in the model: these keep working if no host treats them differently. A host behaves the same as long as it
 * keeps its links, addresses, rules and settings, and routes to both endpoints by the same link and next hop. Prefix lengths do not
 * matter. A route may also change if it always leads where that to one of the `proved` addresses does.
 */
export function findOtherTreatment(
  staged: readonly StagedHost[],
  proved: readonly Ip[] = [],
): (flow: Flow) => HostId | null {
  const moving = staged.flatMap(({ id, stages }) => followHost(id, stages) ?? []);
  const addresses = new Map(staged.map(({ id, stages }) => [id, stages[0]?.addresses ?? []]));
  const isKept = (stages: MovingHost["stages"], source: Ip, to: Ip): boolean =>
    stages.slice(1).every((stage) => leadsAlike(stages[0], stage, source, to)) ||
    proved.some((other) => stages.every((stage) => isSameWay(source, [stage, to], [stage, other])));
  return ({ from, to }) => {
    const senders = (addresses.get(from) ?? []).filter(({ scope }) => scope !== "host").map(({ ip }) => ip);
    const isOther = ({ stages, isOfAll }: MovingHost): boolean =>
      isOfAll || senders.some((own) => !isKept(stages, own, to) || !isKept(stages, to, own));
    return moving.find(isOther)?.id ?? null;
  };
}

/** Whether a host keeps everything but its routes and prefix lengths. */
export function changesOnlyRoutes({ id, stages }: StagedHost): boolean {
  return followHost(id, stages)?.isOfAll !== true;
}

interface MovingHost {
  readonly id: HostId;
  readonly stages: readonly [Host, ...Host[]];
  /** The host may treat any packet differently: more than its routes changes, or route selection depends on more than addresses. */
  readonly isOfAll: boolean;
}

/** null if the host does not change. */
function followHost(id: HostId, [now, ...others]: readonly Host[]): MovingHost | null {
  const later = others.filter((stage) => !holdsTheSame(now, stage));
  if (now === undefined || later.length === 0) return null;
  const isOfAll =
    isWiringHost(id) ||
    !hasPlainRules(now) ||
    later.some(
      (stage) =>
        placesOf(now) !== placesOf(stage) || !holdsTheSame(withoutNetworks(now), withoutNetworks(stage)),
    );
  return { id, stages: [now, ...later], isOfAll };
}

function withoutNetworks(host: Host): Host {
  return { ...host, addresses: [], routes: [] };
}

/** Its addresses by link, in the kernel's source selection order. */
function placesOf({ addresses }: Host): string {
  return [...new Set(addresses.map(({ link, ip }) => `${link} ${ip}`))].join();
}

/** Whether all rules match on addresses only. */
function hasPlainRules({ rules }: Host): boolean {
  return rules.every(
    ({ incoming, outgoing, mark, action }) =>
      incoming === null && outgoing === null && mark === null && action.kind !== "unmodelled",
  );
}

/** Whether two stages of a host route a packet alike, also while it has no source yet. */
export function leadsAlike(now: Host, then: Host, source: Ip, destination: Ip): boolean {
  return isSameWay(source, [now, destination], [then, destination]);
}

type Lookup = readonly [Host, destination: Ip];

function isSameWay(source: Ip, one: Lookup, other: Lookup): boolean {
  return [familyOf(source).unspecified, source].every((from) => {
    const way = wayOf(from, one);
    return way !== null && way === wayOf(from, other);
  });
}

function wayOf(source: Ip, [host, destination]: Lookup): string | null {
  const found = lookupRoute(compileHost(host), { source, destination, incoming: null, outgoing: null });
  switch (found.kind) {
    case "unknown":
      return null;
    case "found":
      return [found.route, ...found.rivals]
        .map(({ type, link, gateway, preferredSource }) => `${type} ${link} ${gateway} ${preferredSource}`)
        .join();
    case "refused":
      return found.type;
    case "none":
      return "none";
  }
}
