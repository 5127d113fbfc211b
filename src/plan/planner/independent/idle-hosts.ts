import { cached, type HostId, isDefaultRoute, type StagedHost } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { PhaseQuestion } from "#plan/search/index.js";
import type { FleetPart } from "./find-parts.js";
import { listChanged, openParts } from "./join-stages.js";
import { findTouched } from "./touched.js";

const NOBODY: ReadonlySet<HostId> = new Set();

/**
 * Finds, for a destination, the hosts whose commands in this phase its flows cannot meet. One stage of such a host stands for all. The
 * result is the same value for all destinations that no command concerns. The question must be about one family.
 *
 * @param listTogether Gives the groups of addresses that one flow tries in turn.
 */
export function findIdleHosts(
  question: Pick<PhaseQuestion, "hosts" | "whole" | "segments">,
  listTogether: () => readonly (readonly Ip[])[] = () => [],
): (to: Ip) => ReadonlySet<HostId> {
  const candidates = question.hosts.filter(mayBeIdle);
  const parts = candidates.length === 0 ? null : openParts(question, listTogether);
  if (parts === null) return () => NOBODY;
  const own = candidates
    .map((host) => ({
      id: host.id,
      changed: new Set(listChanged(host, parts).slice(1 - host.stages.length)),
    }))
    .filter(({ changed }) => !changed.has(null));
  const concerned = new Set(own.flatMap(({ changed }) => [...changed]));
  const known = new Map<FleetPart, ReadonlySet<HostId>>();
  return (to) => {
    const part = parts.ofAddress(to);
    return cached(
      known,
      concerned.has(part) ? part : null,
      () => new Set(own.flatMap(({ id, changed }) => (changed.has(part) ? [] : id))),
    );
  };
}

/** Saves the search for the fleet's parts if a command clearly concerns every flow. */
function mayBeIdle({ stages }: StagedHost): boolean {
  const isNarrow = stages.slice(1).map((stage, at) => {
    const touched = findTouched(stages[at] ?? stage, stage);
    return touched !== null && !touched.routes.some(isDefaultRoute);
  });
  return isNarrow.length > 0 && !isNarrow.includes(false);
}
