import { findWayBetween, keepSecondaries } from "#model/difference/index.js";
import {
  applyOperation,
  cached,
  distributionOfService,
  type Host,
  isDevice,
  isRestart,
  isSameAddress,
  isSameValue,
  type LinkName,
  linkName,
  linkOf,
  type Operation,
  type Snapshot,
} from "#model/index.js";
import { renderSteps, withoutComment } from "#plan/steps/index.js";
import { VXLAN_BYTES } from "#simulate/dataplane/index.js";

/** The way back of a step as commands; empty where the model of the kernel finds none. */
export function revertCommands(stages: readonly Host[]): readonly string[] {
  const last = stages.at(-1);
  return last === undefined ? [] : renderSteps(last, revertOperations(stages));
}

/**
 * Whether these commands are the way back of a step, whatever their comments say.
 * Older versions wrote none where a host could not go back stage by stage: that is no untrue
 * claim. Under `host-gw` they took a restart for enough to bring an MTU back; `apply` goes the way of today. So it does with
 * the ports of a bond, which they took to be like those of a bridge, and with an empty bridge, which they gave the zero address. `ends`: the networks of the plan.
 */
export function isWayBack(
  commands: readonly string[],
  stages: readonly Host[],
  ends: readonly Snapshot[] = [],
): boolean {
  if (commands.length === 0 && wasUnknown(findStageByStage(stages))) return true;
  const last = stages.at(-1);
  if (last === undefined) return false;
  const stated = commands.map((command) =>
    withoutComment(command).replace(/^(ip link add .*) address 00:00:00:00:00:00/, "$1"),
  );
  const older = olderBonds(last, ends);
  const counts = (command: string): boolean =>
    !older.has(/^ip link set dev (\S+) (?:up|down|mtu \d+|address \S+)$/.exec(command)?.[1] ?? "");
  return [WAYS, PLAIN_WAYS].some((ways) => {
    const wanted = renderSteps(last, revertBy(ways, stages)).map(withoutComment);
    return isSameValue(stated.filter(counts), wanted.filter(counts));
  });
}

/** The bonds of a host in a plan file that does not have their options yet, with their ports. */
function olderBonds({ id }: Host, ends: readonly Snapshot[]): ReadonlySet<string> {
  const links = ends.flatMap(({ hosts }) => hosts.get(id)?.links ?? []);
  const bonds = new Set(
    links.flatMap((link) => (link.type.kind === "bond" && link.hasUnreadAttributes ? link.name : [])),
  );
  return new Set([
    ...bonds,
    ...links.flatMap(({ name, master }) => (master && bonds.has(master) ? name : [])),
  ]);
}

/** Older versions could not move several addresses of one network behind another. */
function wasUnknown(way: readonly Operation[] | null): boolean {
  return way === null || way.filter(({ kind }) => kind === "address-last").length > 1;
}

function findStageByStage(stages: readonly Host[]): readonly Operation[] | null {
  const steps = stages.slice(1).map((stage, index) => findStep(stage, stages[index] ?? stage));
  return steps.some((step) => step === null) ? null : steps.flatMap((step) => step ?? []);
}

/**
 * The way back of a step: through its stages in reverse, one after the other, so that a host on its way back is in a state that the proof of the
 * phase has seen; over several at once where one cannot be reached.
 */
export function revertOperations(stages: readonly Host[]): readonly Operation[] {
  return revertBy(WAYS, stages);
}

type Way = (from: Host, to: Host) => readonly Operation[] | null;

const PLAIN_WAYS: readonly Way[] = [findStep, findStepByPrimaries];

/** The first that leads to an earlier stage is taken. */
const WAYS: readonly Way[] = [...PLAIN_WAYS.map(unlessForMtu), findStepByLinkBelow];

function unlessForMtu(way: Way): Way {
  return (from, to) => (findStartMtu(from, to) !== null ? null : way(from, to));
}

function revertBy(ways: readonly Way[], stages: readonly Host[]): readonly Operation[] {
  const [first, last] = [stages[0], stages.at(-1)];
  // A person gives a device its old settings again, whichever address was the first of its link: that order is the kernel's alone.
  if (first !== undefined && last !== undefined && isDevice(first)) return findStep(last, first) ?? [];
  const operations: Operation[] = [];
  for (let place = stages.length - 1; place > 0; ) {
    const step = leave(ways, stages, place);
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
 * To the nearest earlier stage that can be reached. Some cannot: flannel takes its MTU from the link below, so that this link is first on both ways;
 * and of two addresses of one network the first to come is the primary one, which an address that comes back is not.
 */
function leave(ways: readonly Way[], stages: readonly Host[], place: number): Leaving | null {
  const from = stages[place];
  for (const find of ways)
    for (let to = place - 1; to >= 0; to -= 1) {
      const earlier = stages[to];
      const operations = from && earlier && find(from, earlier);
      if (operations) return { operations, to };
    }
  return null;
}

/** The proof of the way back and the plan file ask for the same steps. */
const STEPS = new WeakMap<Host, WeakMap<Host, readonly Operation[] | null>>();

function findStep(from: Host, to: Host): readonly Operation[] | null {
  const known = cached(STEPS, from, () => new WeakMap());
  return cached(known, to, () => {
    const found = findWayBetween(from, to);
    return found.kind === "found" ? found.operations : null;
  });
}

/**
 * Of several addresses of one network the first to come is the primary one. Where another one has taken its place, those that are missing come
 * first, and what is primary and should not be goes and comes back behind them. Meanwhile the link keeps its secondary addresses, and routes.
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
 * Where flannel's link got its MTU in an earlier step, it has the old one again for the restart alone. To set the MTU of the tunnel would not do:
 * new pods would go on getting the new one.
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

/** Another address may have become the primary one when the one before it went. */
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

const TUNNEL = linkName("flannel.1");
const BRIDGE = linkName("cni0");

/**
 * The MTU that flannel's link needs while k3s restarts, for the pod network of `from` to get the MTU of `to`. Null where the link has it in `to`,
 * and where the pod network keeps its MTU. flannel reads the link at its start alone, and tells it to new pods in /run/flannel/subnet.env.
 */
function findStartMtu(from: Host, to: Host): Extract<Operation, { readonly kind: "link-mtu" }> | null {
  const link = to.owners?.announced?.link;
  if (link === undefined || distributionOfService(to.owners?.service) !== "k3s") return null;
  const mtu = findWanted(from, to);
  return mtu === null || linkOf(to, link)?.mtu === mtu ? null : { kind: "link-mtu", link, mtu };
}

/** Under `host-gw` only the bridge of the pods shows what flannel has read. */
function findWanted(from: Host, to: Host): number | null {
  const changed = (name: LinkName): number | null => {
    const [held, wanted] = [linkOf(from, name)?.mtu, linkOf(to, name)?.mtu];
    return held === undefined || wanted === undefined || held === wanted ? null : wanted;
  };
  const tunnel = changed(TUNNEL);
  if (tunnel !== null) return tunnel + VXLAN_BYTES;
  return [from, to].some(usesTunnel) ? null : changed(BRIDGE);
}

/** A node keeps the link until it boots, also where its cluster has left VXLAN. A live host has flannel's routes written out. */
function usesTunnel({ overlay, routes }: Host): boolean {
  return overlay?.link === TUNNEL || routes.some(({ link }) => link === TUNNEL);
}
