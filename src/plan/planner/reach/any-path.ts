import type { Flow, HostId, StagedHost } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { changesOnlyRoutes, listChangedHosts, type ReachOfHost } from "./host-reach.js";
import { findWay, listKeys, type WayKey } from "./ways.js";

/**
 * Finds a host that would treat a flow differently in some stage; null if there is none. Unlike `findReach`, it lets the flow pass any
 * host, as one must that works although the model loses it. A host behaves the same as long as it keeps its links, addresses and
 * settings, and routes to both ends alike. A route may also change if it always leads where that to one of the `proved` addresses does.
 */
export function findOtherTreatment(
  staged: readonly StagedHost[],
  proved: readonly Ip[] = [],
): (flow: Flow) => HostId | null {
  const changed = listChangedHosts(staged);
  const addresses = new Map(staged.map(({ id, stages }) => [id, stages[0]?.addresses ?? []]));
  const isKept = ({ stages }: ReachOfHost, key: WayKey): boolean => {
    const namesOf = (destination: Ip): readonly string[] =>
      stages.map((stage) => findWay(stage, { ...key, destination }).name);
    const own = namesOf(key.destination);
    return new Set(own).size === 1 || proved.some((other) => String(namesOf(other)) === String(own));
  };
  return ({ from, to }) => {
    const senders = (addresses.get(from) ?? []).filter(({ scope }) => scope !== "host").map(({ ip }) => ip);
    const isOther = (reach: ReachOfHost): boolean => {
      const replies = senders.flatMap((sender) => listKeys(reach.stages, [to], sender));
      const keys = [...listKeys(reach.stages, senders, to), ...replies];
      return !changesOnlyRoutes(reach) || !keys.every((key) => isKept(reach, key));
    };
    return changed.find(isOther)?.id ?? null;
  };
}
