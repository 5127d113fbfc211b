import { detectAddress, splitDetection } from "#checks/index.js";
import type { PinKind } from "#formats/pins/index.js";
import { type Host, holdsIp, hostId } from "#model/index.js";
import { factsOfSetup } from "#model/nodes/index.js";
import { type ChangedFile, type Pin, restartsDnsmasq } from "#plan/file/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import { movesNode } from "#plan/steps/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import type { Searched } from "./find-pins.js";
import { isOfNodeStatus, isOpenSocket, listSiblings } from "./judge-pins.js";
import type { WritingChange } from "./written-files.js";

/** A change, and the result of planning it. */
export interface PinnedChange extends WritingChange {
  readonly outcome: PlanOutcome;
  readonly files: readonly ChangedFile[];
}

/** Whether a reference follows the change by itself, or by the plan's steps. The operator then has nothing to do about it. */
export function isFollowing(
  pin: Pin,
  kind: PinKind,
  change: PinnedChange,
  searched: readonly Searched[],
): boolean {
  return (
    hasSteps(pin, change) ||
    isDetected(pin, change.before) ||
    stillDetects(pin, kind, change) ||
    isReplaced(pin, kind, change) ||
    listensElsewhere(pin, searched, change) ||
    isRestarted(pin, kind, change) ||
    (isOfNodeStatus(pin, kind, change) && listMovingNodes(change).length > 0)
  );
}

/** The nodes that the proved steps move. `apply` replaces the pods that have their addresses. */
export function listMovingNodes({ outcome }: PinnedChange): readonly string[] {
  const proved = outcome.kind === "guarded" ? outcome.proved : outcome;
  return proved.kind === "proved" ? proved.change.changes.filter(movesNode).map(({ host }) => host) : [];
}

/** The files and sockets of corosync and Ceph need no general advice if the plan has steps for them, which move only IPv4. */
function hasSteps({ place, key = "", names }: Pin, { quorums }: OpenedChange): boolean {
  if (names.some(({ old }) => old.includes(":"))) return false;
  return quorums.some(
    ({ kind, target }) =>
      target &&
      (place.endsWith(`${kind}.conf`) ||
        /^(corosync|ceph)(?:-(?:mon|osd|mgr|mds))?$/.exec(key)?.[1] === kind),
  );
}

/** A pod network that detects its address also rewrites the Node's annotation that shows it. */
function isDetected({ key }: Pin, { snapshot }: Network): boolean {
  const setups = [...snapshot.hosts.values()].flatMap(({ podNetwork }) => podNetwork ?? []);
  const annotation = setups[0] && factsOfSetup(setups[0]).following?.annotation;
  return key !== undefined && key === annotation && setups.every(({ detection }) => detection !== undefined);
}

/** An old subnet among the choices of Calico's address detection does no harm if it finds each node's new address by another. */
function stillDetects({ key, names }: Pin, kind: PinKind, { before, after }: OpenedChange): boolean {
  if (kind !== "calico" || (key !== "IP_AUTODETECTION_METHOD" && key !== "cidrs")) return false;
  const nodes = [...before.snapshot.hosts.values()].filter(({ podNetwork }) => podNetwork !== undefined);
  const finds = (node: Host): boolean => {
    const { values } = splitDetection(node.podNetwork);
    const later = after.snapshot.hosts.get(node.id) ?? node;
    if (!names.every(({ old }) => values.includes(old))) return false;
    const found = detectAddress(later, node);
    const moves = node.addresses.some(({ ip }) => !holdsIp(later, ip));
    return found !== undefined && found !== null && !(moves && holdsIp(node, found.ip));
  };
  return nodes.length > 0 && nodes.every(finds);
}

/** MetalLB's speaker binds to its pod's address, which is the node's (config/controllers/speaker.yaml). `apply` replaces that pod. */
function isReplaced({ hosts, key }: Pin, kind: PinKind, change: PinnedChange): boolean {
  const moving = listMovingNodes(change);
  return kind === "socket" && key === "speaker" && hosts.every((host) => moving.includes(host));
}

/** Servers such as dnsmasq, BIND and ntpd open a socket for each address, so one does not show that anyone uses that address. */
function listensElsewhere(pin: Pin, searched: readonly Searched[], { after }: OpenedChange): boolean {
  if (!isOpenSocket(pin) || pin.names.some((name) => name.new !== undefined)) return false;
  return pin.hosts.every((id) => {
    const host = after.snapshot.hosts.get(hostId(id));
    return listSiblings(pin, id, searched).some((ip) => host !== undefined && holdsIp(host, ip));
  });
}

/** dnsmasq opens its sockets again when a guarded step restarts it. */
function isRestarted({ hosts, key = "" }: Pin, kind: PinKind, { guardedSteps = [] }: PinnedChange): boolean {
  const restarted = guardedSteps.filter(restartsDnsmasq).map(({ host }) => host);
  return (
    kind === "socket" &&
    /^(?:dnsmasq|pihole-FTL)$/.test(key) &&
    hosts.length > 0 &&
    hosts.every((host) => restarted.includes(host))
  );
}
