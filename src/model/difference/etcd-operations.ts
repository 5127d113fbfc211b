import {
  applyOperation,
  distributionOfService,
  type EtcdMove,
  type Host,
  holdsIp,
  type Operation,
  tryOperation,
  viewOf,
} from "#model/index.js";
import { familyOf, type Ip } from "#model/ip/index.js";
import { type Difference, findDifference } from "./difference.js";
import { putNodeFirst } from "./owner-operations.js";
import { findOrderedDifference } from "./primary-order.js";

type Found = Extract<Difference, { readonly kind: "found" }>;
type Ends = Pick<EtcdMove, "oldIp" | "newIp">;

/**
 * The difference between two hosts as used in a plan. A server's etcd member gets a new address in four steps: both addresses in its
 * certificates, both as its peer URLs, a restart at the new one, and only that one as its peer URL. Members of unknown distributions
 * keep the single `etcd-peer`.
 */
export function findWay(before: Host, after: Host): Difference {
  const [oldIp, newIp] = [before.etcdPeer, after.etcdPeer];
  const isMoved = oldIp !== undefined && newIp !== undefined && oldIp !== newIp;
  return isMoved && distributionOfService(before.owners?.service) !== "other"
    ? findAlong({ oldIp, newIp }, before, after)
    : findOrderedDifference(before, after);
}

/** The same between any two stages of such a change, in either direction. */
export function findWayBetween(stage: Host, other: Host): Difference {
  const move = stage.etcdMove ?? other.etcdMove;
  return move === undefined ? findDifference(stage, other) : findAlong(move, stage, other);
}

function findAlong({ oldIp, newIp }: Ends, start: Host, end: Host): Difference {
  // An elected address in the member's subnet must not become the primary one when the old address goes.
  const find = start.elected === undefined ? findDifference : findOrderedDifference;
  const plain = find(withoutMove(start), withoutMove(end));
  if (plain.kind === "not-found") return plain;
  const steps = stepsBetween({ oldIp, newIp }, start, end);
  const certificates = (names: "both" | "old"): readonly Operation[] =>
    steps.filter((step) => step.kind === "etcd-certificates" && step.names === names);
  const member = steps.filter(({ kind }) => kind !== "etcd-certificates");
  // The restart for the certificates sees the unchanged network, so flannel recreates the same part.
  return carryOut(start, [...certificates("both"), ...weave(plain, member), ...certificates("old")]);
}

function withoutMove({ etcdMove: _, ...host }: Host): Host {
  return host;
}

function stepsBetween(ends: Ends, start: Host, end: Host): readonly Operation[] {
  const there: readonly Operation[] = [
    { kind: "etcd-certificates", ...ends, names: "both" },
    { kind: "etcd-urls", ...ends, names: "both" },
    { kind: "etcd-restart", ip: ends.newIp },
    { kind: "etcd-urls", ...ends, names: "new" },
  ];
  const back: readonly Operation[] = [
    { kind: "etcd-certificates", ...ends, names: "old" },
    { kind: "etcd-urls", ...ends, names: "old" },
    { kind: "etcd-restart", ip: ends.oldIp },
    { kind: "etcd-urls", ...ends, names: "both" },
  ];
  const [done, desired] = [countDone(start, ends), countDone(end, ends)];
  return done <= desired ? there.slice(done, desired) : back.slice(desired, done).reverse();
}

/** How many of the four steps a host has completed. */
function countDone({ etcdPeer, etcdMove }: Host, { newIp }: Ends): number {
  if (etcdMove === undefined) return etcdPeer === newIp ? 4 : 0;
  if (!etcdMove.isListed) return 1;
  return etcdPeer === newIp ? 3 : 2;
}

/** If k3s restarts for its pod network anyway, its member takes the new address in that restart. */
function weave({ operations, stages }: Found, member: readonly Operation[]): readonly Operation[] {
  const place = member.findIndex(({ kind }) => kind === "etcd-restart");
  const restart = member[place];
  if (restart?.kind !== "etcd-restart") return [...member, ...operations];
  const canBind = (index: number): boolean => holds(stages[index], restart.ip);
  const shared = operations.findIndex(
    (each, index) => each.kind === "owner-acts" && each.isRestart && canBind(index),
  );
  const owner = operations[shared];
  const others = (start: number, end?: number): readonly Operation[] =>
    operations.slice(start, end).filter(({ kind }) => kind !== "etcd-peer");
  if (owner?.kind !== "owner-acts") {
    const peer = operations.findIndex(({ kind }) => kind === "etcd-peer");
    const alone = stages.findIndex((_, index) => index >= peer && canBind(index));
    const at = Math.max(peer, alone);
    const first = orderFor(stages[at], stages[0]?.etcdPeer, restart.ip);
    const rest = findRest(stages.slice(at), first)?.filter(({ kind }) => kind !== "etcd-peer") ?? others(at);
    return [...others(0, at), ...member.toSpliced(place, 0, ...first), ...rest];
  }
  const first = operations.slice(0, shared).findLastIndex(({ kind }) => kind !== "address-last") + 1;
  return [
    ...others(0, first),
    ...member.slice(0, place),
    ...others(first, shared),
    { ...owner, etcdPeer: restart.ip },
    ...member.slice(place + 1),
    ...others(shared + 1),
  ];
}

function orderFor(host: Host | undefined, oldIp: Ip | undefined, newIp: Ip): readonly Operation[] {
  if (host === undefined || oldIp === undefined) return [];
  const view = viewOf(host, familyOf(newIp));
  return putNodeFirst(view, { oldIp, newIp }, view.owners?.announced ?? null);
}

/** The way to the last stage after the first one's addresses were reordered. It differs: the new address now outlives the old one. */
function findRest(stages: readonly Host[], reordering: readonly Operation[]): readonly Operation[] | null {
  const [start, end] = [stages[0], stages.at(-1)];
  if (start === undefined || end === undefined || reordering.length === 0) return null;
  const rest = findDifference(reordering.reduce(tryOperation, start), end);
  return rest.kind === "found" ? rest.operations : null;
}

function holds(host: Host | undefined, ip: Ip): boolean {
  return host !== undefined && holdsIp(host, ip);
}

function carryOut(start: Host, operations: readonly Operation[]): Difference {
  const stages = [start];
  for (const operation of operations) {
    const next = applyOperation(stages.at(-1) ?? start, operation);
    if (!next.ok) return { kind: "not-found", remaining: [next.error.kernelMessage], refusal: null };
    stages.push(next.value);
  }
  return { kind: "found", operations, stages };
}
