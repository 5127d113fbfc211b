import type { HostId } from "#model/index.js";
import { countWell, type KubernetesView } from "./kubernetes.js";
import type { MemberHealth } from "./member.js";
import type { MembersBefore, QuorumMembers } from "./quorum.js";
import type { HostUnits } from "./units.js";

/** How clusters were before anything changed; plain JSON without a secret, so that a journal can keep it. */
export interface HealthBaseline extends MembersBefore {
  /** By host: seconds since 1970 by its own clock. */
  readonly clocks: Readonly<Record<string, number>>;
  /** By host: the units of k3s that were active. */
  readonly units: Readonly<Record<string, readonly string[]>>;
  /** What was unhealthy, for each cluster whose kubectl answered. */
  readonly kubernetes: Readonly<Record<string, Unready>>;
}

/** Unhealthy nodes and pods. */
export interface Unready {
  /** All nodes that there were; missing in notes of older versions. */
  readonly known?: readonly string[];
  readonly nodes: readonly string[];
  readonly pods: readonly string[];
  /** The number of healthy pods by controller; missing in notes of older versions. */
  readonly well?: Readonly<Record<string, number>>;
  /** By node: the internal addresses that it had, and those that the plan gives it. Missing: they are not checked. */
  readonly addresses?: Readonly<Record<string, readonly string[]>>;
}

/** For each host, all addresses that a plan makes those of its Node, before, during and after the run. */
export type PlannedAddresses = readonly (readonly string[])[];

/** Converts the initial observations to their stored form. */
export function noteBaseline(seen: {
  readonly members: QuorumMembers;
  readonly units: ReadonlyMap<HostId, HostUnits>;
  readonly views: ReadonlyMap<string, KubernetesView>;
  readonly planned?: PlannedAddresses | undefined;
}): HealthBaseline {
  const units = [...seen.units].flatMap(([host, state]) =>
    state.kind === "seen" ? [[host, state] as const] : [],
  );
  return {
    members: hostsThat(seen.members, ["healthy", "unhealthy", "learner"]),
    others: hostsThat(seen.members, ["absent"]),
    clocks: Object.fromEntries(units.map(([host, { clock }]) => [host, clock])),
    units: Object.fromEntries(units.map(([host, { states }]) => [host, activeOf(states)])),
    kubernetes: Object.fromEntries(
      [...seen.views].flatMap(([cluster, view]) =>
        view.kind === "seen"
          ? [[cluster, { ...unreadyIn(view), ...allowedIn(view, seen.planned) }] as const]
          : [],
      ),
    ),
  };
}

type SeenView = Extract<KubernetesView, { kind: "seen" }>;

function unreadyIn({ nodes, unreadyNodes, pods }: SeenView): Unready {
  const unready = pods.flatMap(({ name, isWell }) => (isWell ? [] : name));
  return { known: nodes, nodes: unreadyNodes, pods: unready, well: countWell(pods) };
}

/** The plan says nothing about a Node whose address it does not know. */
function allowedIn({ addresses }: SeenView, planned?: PlannedAddresses): Pick<Unready, "addresses"> {
  if (addresses === undefined || planned === undefined) return {};
  const allowed = Object.entries(addresses).flatMap(([node, own]) => {
    const ofHost = planned.filter((each) => each.some((address) => own.includes(address))).flat();
    return ofHost.length === 0 ? [] : [[node, [...new Set([...own, ...ofHost])]] as const];
  });
  return { addresses: Object.fromEntries(allowed) };
}

function hostsThat(members: QuorumMembers, kinds: readonly MemberHealth["kind"][]): readonly HostId[] {
  return [...members].flatMap(([host, { kind }]) => (kinds.includes(kind) ? [host] : []));
}

function activeOf(states: ReadonlyMap<string, string>): readonly string[] {
  return [...states].flatMap(([unit, state]) => (state === "active" ? [unit] : []));
}
