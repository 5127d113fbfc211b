import type { Cluster, Flow, HostId, Invariant, Snapshot, StagedHost } from "#model/index.js";
import { contains, type Ip, type Prefix } from "#model/ip/index.js";
import type { QuorumFlows } from "./quorum-flows.js";
import { serviceInvariants } from "./service-routes.js";
import { findSpareAddresses } from "./spare-addresses.js";

/** The owner of each address in any stage; the first if there are several. */
export function indexOwners(staged: readonly StagedHost[]): ReadonlyMap<Ip, HostId> {
  const owners = new Map<Ip, HostId>();
  for (const { id, stages } of staged) {
    for (const { ip } of stages.flatMap(({ addresses, ipv6 }) => addresses.concat(ipv6?.addresses ?? []))) {
      if (!owners.has(ip)) owners.set(ip, id);
    }
  }
  return owners;
}

/** The first invariant that matches the flow, or null. */
export function findInvariant(
  invariants: readonly Invariant[],
  flow: Flow,
  ownerOf: ReadonlyMap<Ip, HostId>,
): Invariant | null {
  return (
    invariants.find(({ from, to }) => isFrom(from, flow.from) && isTo(to, flow.to, ownerOf.get(flow.to))) ??
    null
  );
}

/** A key for the invariants that name a host. Hosts with different keys are not equivalent. */
export function namedBy(invariants: readonly Invariant[], host: StagedHost | undefined): string {
  if (host === undefined || invariants.length === 0) return "";
  const addresses = [...new Set(host.stages.flatMap((stage) => stage.addresses.map(({ ip }) => ip)))];
  return invariants
    .map(({ from, to }) => {
      const isNamed =
        to.kind === "prefix" ? addresses.map((ip) => isTo(to, ip, host.id)).join() : isFrom(to, host.id);
      return `${isFrom(from, host.id)},${isNamed}`;
    })
    .join(";");
}

function isFrom(from: Invariant["from"], host: HostId): boolean {
  return from.kind === "any" || (from.kind === "host" && from.host === host);
}

function isTo(to: Invariant["to"], address: Ip, owner: HostId | undefined): boolean {
  if (to.kind === "prefix") return contains(to.prefix, address);
  return to.kind === "any" || to.host === owner;
}

/**
 * Finds the invariant that applies to each flow of a change. None exempts a flow that a quorum needs, and none that requires a host
 * requires its spare addresses.
 */
export function buildInvariantOf(
  {
    clusters,
    invariants,
    before,
  }: {
    readonly clusters: readonly Cluster[];
    readonly invariants: readonly Invariant[];
    readonly before: Pick<Snapshot, "segments">;
  },
  staged: readonly StagedHost[],
  quorums: QuorumFlows,
): (flow: Flow) => Invariant | null {
  const ownerOf = indexOwners(staged);
  const isSpare = findSpareAddresses(staged, before.segments);
  return (flow) => {
    const found = findInvariant(
      flow.isService ? serviceInvariants(clusters, invariants) : invariants,
      flow,
      ownerOf,
    );
    if (found?.expect === "delivered" && found.to.kind !== "prefix" && isSpare(flow, ownerOf.get(flow.to)))
      return null;
    return found === null || found.expect === "delivered" || quorums.neededBy(flow) === null ? found : null;
  };
}

/** The networks and addresses that invariants name as destinations. */
export function prefixesOf(invariants: readonly Invariant[]): readonly Prefix[] {
  return invariants.flatMap(({ to }) => (to.kind === "prefix" ? [to.prefix] : []));
}
