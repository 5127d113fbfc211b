import type { Activation, Snapshot } from "#model/index.js";
import {
  hostsOfQuorum,
  movesOfQuorum,
  type Quorum,
  type QuorumLink,
  type QuorumMove,
  ringsOf,
} from "#model/quorum/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { carriersOf, type HostChange, touchesLink } from "#plan/search/index.js";
import { holdsEnd } from "./aim-quorum.js";

/** All that a plan does. */
export interface QuorumWork {
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly changes: readonly HostChange[];
  readonly guarded: readonly GuardedStep[];
}

/** These act on names or on Kubernetes. Any other tool may cut any link. */
const HARMLESS: readonly Activation["tool"][] = ["resolved", "kubectl", "k3s", "flannel"];

/** The links that a plan may disturb. */
export function findTouchedLinks(
  quorum: Quorum,
  { before, changes, guarded }: QuorumWork,
): readonly QuorumLink[] {
  const members = new Set<string>(hostsOfQuorum(quorum));
  const isGuarded = guarded.some(
    ({ host, activations }) => members.has(host) && activations.some(({ tool }) => !HARMLESS.includes(tool)),
  );
  return quorum.links.filter(
    (link) => isGuarded || changes.some((change) => touchesLink(change, link, before.hosts)),
  );
}

/** The corosync links that a plan leaves alone, and that share no NIC, bond or bridge with one that it touches. */
export function findSpareRings(quorum: Quorum, work: QuorumWork): readonly QuorumLink[] {
  const touched = ringsOf(findTouchedLinks(quorum, work));
  const hosts = hostsOfQuorum(quorum).flatMap((id) => work.before.hosts.get(id) ?? []);
  const isShared = (ring: QuorumLink, other: QuorumLink): boolean =>
    hosts.some((host) => carriersOf(host, ring).some((link) => carriersOf(host, other).includes(link)));
  return ringsOf(quorum.links).filter(
    (ring) => !touched.some((other) => other === ring || isShared(ring, other)),
  );
}

/** The addresses of its links that a plan takes away from their hosts. */
export function findRemovedEnds(
  quorum: Quorum,
  { before, after }: Pick<QuorumWork, "before" | "after">,
): readonly QuorumMove[] {
  return movesOfQuorum(quorum).filter((move) => holdsEnd(before, move) && !holdsEnd(after, move));
}
