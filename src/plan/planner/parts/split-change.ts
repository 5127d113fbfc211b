import { holdsTarget } from "#model/difference/index.js";
import { type Host, mapHosts, type Snapshot } from "#model/index.js";
import type { HostChange, Phase } from "#plan/search/index.js";
import { takeBackend } from "./take-backend.js";
import { takeLayer, takeLinks } from "./take-links.js";
import { takeMtus } from "./take-mtus.js";

/** The network at the start and at the end of a change, or of a part. */
interface Ends {
  readonly before: Snapshot;
  readonly after: Snapshot;
}

/** The commands of all hosts, divided into phases. */
export interface PartOrder {
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
  /** How many orders the search proposed. */
  readonly attempts: number;
}

/** One part of a change, with an order that keeps the cluster running. */
export type OrderedPart = Ends & PartOrder;

/** Finds the order of one part; null if there is none. `isLast`: the part ends at the target of the whole change. */
export type FindPartOrder = (ends: Ends, isLast: boolean) => PartOrder | null;

/** Gives the network after a first part of a change. */
type TakePart = (ends: Ends) => Snapshot;

const MTUS = onEachHost(takeMtus);
const LINKS = onEachHost(takeLinks);

/**
 * What can be done before the rest of a change, in the order in which it is tried. Addresses and routes have no part of their own: they
 * are the rest. A node's address must change last, because its last restart is the one that takes up its new files.
 */
const FIRST_PARTS: readonly TakePart[] = [
  MTUS,
  LINKS,
  onEachHost(takeLayer("vlans")),
  onEachHost(takeLayer("below-vlans")),
  afterLinks(onEachHost(takeBackend)),
  // All but the backend, which then comes last: `host-gw` may need the new prefixes or routes. The ends are swapped on
  // purpose, which gives the target with the old backend.
  afterLinks(({ before, after }) => onEachHost(takeBackend)({ before: after, after: before })),
];

/**
 * The ways to make a change in two or more parts, each of which has an order. They are found one at a time, since the caller needs only
 * the first whose parts can also be proved together.
 */
export function* splitChange(
  { before, after }: Ends,
  findOrder: FindPartOrder,
  firstParts = FIRST_PARTS,
): Generator<readonly OrderedPart[], void> {
  // A part must do something, must leave something, and must differ from the parts that were tried.
  const known = [before, after];
  for (const take of firstParts) {
    const first = { before, after: take({ before, after }) };
    if (known.some((other) => holdsAll(first.after, other))) continue;
    known.push(first.after);
    const order = findOrder(first, false);
    if (order === null) continue;
    const reached = new Map(order.changes.map(({ host, stages }) => [host, stages.at(-1)]));
    const rest = { before: mapHosts(before, (host) => reached.get(host.id) ?? host), after };
    const last = findOrder(rest, true);
    const others = firstParts.filter((other) => other !== take);
    for (const later of last === null ? splitChange(rest, findOrder, others) : [[{ ...rest, ...last }]])
      yield [{ ...first, ...order }, ...later];
  }
}

function onEachHost(take: (host: Host, target: Host) => Host): TakePart {
  return ({ before, after }) => mapHosts(before, (host) => take(host, after.hosts.get(host.id) ?? host));
}

/**
 * Offers a part only once the MTUs and interfaces are as in the target. The target's flannel tunnel is the one that
 * results if those change first, so a backend that changed before them would not end at the target.
 */
function afterLinks(take: TakePart): TakePart {
  return (ends) =>
    [MTUS, LINKS].every((each) => holdsAll(ends.before, each(ends))) ? take(ends) : ends.before;
}

function holdsAll({ hosts }: Snapshot, target: Snapshot): boolean {
  return [...hosts.values()].every((host) => {
    const other = target.hosts.get(host.id) ?? host;
    return other === host || (holdsTarget(host, other) && host.etcdPeer === other.etcdPeer);
  });
}
