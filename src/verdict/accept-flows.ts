import type { Fleet, Host, HostId, Invariant } from "#model/index.js";
import { contains, type Prefix } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { invariantOfName } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";

/** Two snapshots have no fleet file, but their plan needs a place for its invariants too. */
const NO_FLEET: Fleet = {
  ...{ name: "", hosts: [], segments: [], clusters: [], zones: [] },
  ...{ operator: null, invariants: [], assumptions: [] },
};

/**
 * Makes an invariant of each name of a flow, so that the proof and the gates follow it. The first invariant that matches a flow
 * decides, so these come after all that demand something.
 */
export function acceptFlows(ends: OpenedChange, names: readonly string[]): OpenedChange {
  const accepted = listFlowNames(ends, names).flatMap((name) => invariantOfName(name) ?? []);
  if (accepted.length === 0) return ends;
  const fleet = ends.after.fleet ?? ends.before.fleet ?? NO_FLEET;
  const place = fleet.invariants.findLastIndex(({ expect }) => expect !== "free") + 1;
  const invariants = fleet.invariants.toSpliced(place, 0, ...accepted);
  return { ...ends, after: { ...ends.after, fleet: { ...fleet, invariants } } };
}

/** Those of the names that stand for a flow of these hosts, in an order that does not depend on the command line. */
export function listFlowNames({ before }: NetworkEnds, names: readonly string[]): readonly string[] {
  const isOfFleet = (invariant: Invariant | null): boolean =>
    invariant !== null && (invariant.from.kind !== "host" || before.snapshot.hosts.has(invariant.from.host));
  return [...new Set(names)].filter((name) => isOfFleet(invariantOfName(name))).sort();
}

/** Whether a name stands for a flow to an address of a host. */
export function leadsToHost(
  { before }: NetworkEnds,
  name: string,
  isMeant = (_host: HostId): boolean => true,
): boolean {
  const to = invariantOfName(name)?.to;
  return to?.kind === "prefix" && listHostsIn(before, to.prefix).some(({ id }) => isMeant(id));
}

/** The hosts that have an address in a network. */
export function listHostsIn({ snapshot }: NetworkEnds["before"], network: Prefix): readonly Host[] {
  return [...snapshot.hosts.values()].filter(({ addresses, ipv6 }) =>
    [...addresses, ...(ipv6?.addresses ?? [])].some(({ ip }) => contains(network, ip)),
  );
}
