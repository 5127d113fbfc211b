import {
  findWayBetween,
  keepSecondaries,
  listLinksMovingBack,
  rebindingOf,
  withCutover,
  withRetreat,
} from "#model/difference/index.js";
import {
  applyOperation,
  factsOfService,
  flannelTunnelOf,
  type Host,
  isDevice,
  isOfCutover,
  isRestart,
  isSameAddress,
  isSameValue,
  type LinkName,
  linkName,
  linkOf,
  memoized,
  type Operation,
  VXLAN_BYTES,
} from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
import { findRetaggedLinks } from "#model/stack/index.js";
import { renderSteps, withoutComment } from "#plan/steps/index.js";

/** The rollback commands of a step; empty if the kernel model finds none. */
export function revertCommands(stages: readonly Host[]): readonly string[] {
  const last = stages.at(-1);
  return last === undefined ? [] : renderSteps(last, revertOperations(stages));
}

/** Whether these commands are the rollback of a step, ignoring comments. */
export function isRollback(commands: readonly string[], stages: readonly Host[]): boolean {
  return isSameValue(commands.map(withoutComment), revertCommands(stages).map(withoutComment));
}

/**
 * The rollback of a step. It visits the stages in reverse, so that the host is always in a state that the phase's proof covered.
 * Unreachable stages are skipped.
 */
export function revertOperations(stages: readonly Host[]): readonly Operation[] {
  const span = stages.some(({ isInCutover }) => isInCutover) ? null : rebindingOf(stages);
  const way = revertThrough(
    span === null ? stages : stages.toSpliced(span.from + 1, span.to - span.from - 1),
  );
  const isPlain = way.every((each) => !isOfCutover(each) && each.kind !== "owner-acts");
  return isPlain ? withRetreat(stages.toReversed(), way, (from) => asCutover(from)(way)) : way;
}

type Way = (from: Host, to: Host) => readonly Operation[] | null;

/** The rollback proof, the plan file and the runbook need the same steps. */
function remembered(way: Way): Way {
  const find = memoized((from: Host) => memoized((to: Host) => way(from, to)));
  return (from, to) => find(from)(to);
}

const findStep = remembered((from, to) => {
  const found = findWayBetween(from, to);
  return found.kind === "found" ? found.operations : null;
});

/** The first that leads to an earlier stage is taken. */
const WAYS: readonly Way[] = [
  unlessForMtu(findStep),
  unlessForMtu(findStepByPrimaries),
  remembered(findStepByLinkBelow),
];

function unlessForMtu(way: Way): Way {
  return (from, to) => (findStartMtu(from, to) !== null ? null : way(from, to));
}

function revertThrough(stages: readonly Host[]): readonly Operation[] {
  const [first, last] = [stages[0], stages.at(-1)];
  // The operator restores a device's old settings regardless of which address was first on its link: that order exists only in the
  // kernel.
  if (first !== undefined && last !== undefined && isDevice(first)) return findStep(last, first) ?? [];
  const operations: Operation[] = [];
  for (let place = stages.length - 1; place > 0;) {
    const step = leave(stages, place);
    if (step === null) return [];
    operations.push(...step.operations);
    place = step.to;
  }
  return operations;
}

interface Leaving {
  readonly operations: readonly Operation[];
  readonly to: number;
}

/**
 * Goes to the nearest reachable earlier stage. Some are unreachable: flannel takes its MTU from the underlying link, so that link
 * changes first in both directions; and the first address added in a network is the primary, so a restored address is not.
 */
function leave(stages: readonly Host[], place: number): Leaving | null {
  const from = stages[place];
  for (const find of WAYS)
    for (let to = place - 1; to >= 0; to -= 1) {
      const earlier = stages[to];
      const operations = from && earlier && !earlier.isInCutover && find(from, earlier);
      if (!operations) continue;
      const hasGap = stages.slice(to, place).some(({ isInCutover }) => isInCutover);
      return { operations: hasGap ? asCutover(from)(operations) : operations, to };
    }
  return null;
}

/** A cutover is rolled back by another one, straight to the stage before it. */
const asCutover = memoized((from: Host) =>
  memoized((operations: readonly Operation[]): readonly Operation[] => {
    const stages = [from];
    for (const operation of operations) {
      const next = applyOperation(stages.at(-1) ?? from, operation);
      if (!next.ok) return operations;
      stages.push(next.value);
    }
    const own = withCutover({ operations, stages }, listLinksMovingBack(stages));
    if (own.operations !== operations) return own.operations;
    // A switch port may change together with a tag, which the host's own stages do not show.
    return withCutover(own, findRetaggedLinks(stages)).operations;
  }),
);

/**
 * The first address added in a network is the primary. If another has replaced it, the missing addresses are added first, and then the
 * wrong primary is removed and added again after them. Meanwhile the link keeps its secondary addresses and routes.
 */
function findStepByPrimaries(from: Host, to: Host): readonly Operation[] | null {
  if (findMisplaced(from, to) === null) return null;
  const missing = to.addresses.filter(
    (address) => !from.addresses.some((other) => isSameAddress(other, address)),
  );
  const operations: Operation[] = [];
  let state = from;
  const go = (operation: Operation): boolean => {
    const next = applyOperation(state, operation);
    if (next.ok) {
      operations.push(operation);
      state = next.value;
    }
    return next.ok;
  };
  for (const address of missing) go({ kind: "address-add", address });
  for (let wrong = findMisplaced(state, to); wrong !== null; wrong = findMisplaced(state, to)) {
    keepSecondaries(state, wrong.link).forEach(go);
    if (!go(wrong)) return null;
  }
  const rest = findStep(state, to);
  return rest === null ? null : [...operations, ...rest];
}

/**
 * If flannel's link got its MTU in an earlier step, the old MTU is restored just for the restart. Setting the tunnel's MTU is not
 * enough: new pods would still get the new one.
 */
function findStepByLinkBelow(from: Host, to: Host): readonly Operation[] | null {
  const aside = findStartMtu(from, to);
  if (aside === null || linkOf(from, aside.link)?.mtu !== linkOf(to, aside.link)?.mtu) return null;
  const [start, end] = [applyOperation(from, aside), applyOperation(to, aside)];
  if (!start.ok || !end.ok) return null;
  const [way, again] = [findStep(start.value, end.value), findStep(end.value, to)];
  if (way === null || again === null) return null;
  return way.flatMap((operation) => (isRestart(operation) ? [aside, operation, ...again] : [operation]));
}

/** A different address may have been promoted when the previous primary was removed. */
function findMisplaced(
  { addresses }: Host,
  to: Host,
): Extract<Operation, { readonly kind: "address-delete" }> | null {
  const found = addresses.find(
    (address) =>
      !address.isSecondary &&
      to.addresses.some((other) => other.isSecondary && isSameAddress(other, address)),
  );
  if (found === undefined) return null;
  const { link, ip, length, peer } = found;
  return { kind: "address-delete", link, ip, length, peer };
}

const BRIDGE = linkName("cni0");

/**
 * The MTU that flannel's link needs while k3s restarts, so that the pod network of `from` gets the MTU of `to`. Null if the link has it
 * in `to`, or if the pod network keeps its MTU. flannel reads the link only at startup, and passes the MTU to new pods in
 * /run/flannel/subnet.env.
 */
function findStartMtu(from: Host, to: Host): Extract<Operation, { readonly kind: "link-mtu" }> | null {
  const link = nodeViewsOf(to)[0].owners?.announced?.link;
  if (link === undefined || !factsOfService(to.owners?.service).hasFlannel) return null;
  const mtu = findDesired(from, to);
  return mtu === null || linkOf(to, link)?.mtu === mtu ? null : { kind: "link-mtu", link, mtu };
}

/** Under `host-gw` only the bridge of the pods shows what flannel has read. */
function findDesired(from: Host, to: Host): number | null {
  const changed = (name: LinkName): number | null => {
    const [held, desired] = [linkOf(from, name)?.mtu, linkOf(to, name)?.mtu];
    return held === undefined || desired === undefined || held === desired ? null : desired;
  };
  const tunnel =
    changed(flannelTunnelOf(IPV4)) ??
    (from.ipv6?.overlay?.link === flannelTunnelOf(IPV6) ? changed(BRIDGE) : null);
  if (tunnel !== null) return tunnel + VXLAN_BYTES;
  return [from, to].some(usesTunnel) ? null : changed(BRIDGE);
}

/** A node keeps the link until it reboots, even if its cluster no longer uses VXLAN. A live host lists flannel's routes explicitly. */
function usesTunnel({ overlay, routes }: Host): boolean {
  const tunnel = flannelTunnelOf(IPV4);
  return overlay?.link === tunnel || routes.some(({ link }) => link === tunnel);
}
