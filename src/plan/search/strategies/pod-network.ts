import { findNodeLink, type Host, type HostId, isReservedBy, isSameValue, ownedPart } from "#model/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
import type { HostChange, Phase, Strategy } from "../phases/plan.js";

/** Hosts that have the pod bridge on only one side of the change: a different CNI takes over. */
export function findOtherCni(changes: readonly HostChange[]): readonly HostId[] {
  return changes
    .filter(({ stages }) => hasPodBridge(stages[0]) !== hasPodBridge(stages.at(-1)))
    .map(({ host }) => host);
}

function hasPodBridge(host: Host | undefined): boolean {
  return host?.owners !== undefined && host.links.some(({ name }) => isReservedBy(name, "CNI bridge"));
}

/** Describes a step that moves or resizes a node while the nodes have different backends; null if there is none. */
export function findMixedBackend({
  changes,
  phases,
}: {
  readonly changes: readonly HostChange[];
  readonly phases: readonly Phase[];
}): string | null {
  const known = new Map(changes.map(({ host, stages }) => [host, stages]));
  const steps = phases.flatMap(({ steps }, index) =>
    steps.flatMap(({ host, fromStage, toStage }) => {
      const [first, last] = [known.get(host)?.[fromStage], known.get(host)?.[toStage]];
      return first?.owners?.settings?.kind === "backend" ? { host, first, last, phase: index + 1 } : [];
    }),
  );
  const ofBackend = steps.filter(
    ({ first, last }) =>
      backendOf(first) !== backendOf(last) || first.overlay?.table.backend !== last?.overlay?.table.backend,
  );
  const [from = 0, to = 0] = [ofBackend[0]?.phase, ofBackend.at(-1)?.phase];
  const mixed = steps.find(
    ({ first, last, phase }) => from <= phase && phase <= to && !keepsPlace(first, last),
  );
  return mixed === undefined
    ? null
    : `\`${mixed.host}\` gets another address, interface or MTU in phase ${mixed.phase}, while the flannel backend changes`;
}

/** Explains why nodes cannot change how they reach each other's pods one node at a time; null if they need not, or have steps for it. */
export function checkBackend(strategy: Strategy, changes: readonly HostChange[]): string | null {
  if (strategy === "full-stop") return null;
  const ends = changes.map(({ stages }) => [stages[0], stages.at(-1)] as const);
  const moved = ends.filter(([first, last]) => backendOf(first) !== backendOf(last));
  const hasSteps = moved.every(
    ([first, last]) => first?.owners?.settings !== undefined && keepsPlace(first, last),
  );
  if (moved.length < 2 || hasSteps) return null;
  const [why = "only some of the servers run etcd"] = moved.flatMap(([first, last]) =>
    first && last ? (findObstacle(first, last) ?? []) : [],
  );
  return `the flannel backend changes on ${moved.length} nodes. That cannot be done node by node, because ${why}`;
}

/** What keeps one node from changing its backend while the others run. */
function findObstacle(first: Host, last: Host): string | null {
  const name = `\`${first.id}\``;
  if ((findNodeLink(last)?.mtu ?? 0) < (findNodeLink(first)?.mtu ?? 0)) return `the MTU of ${name} shrinks`;
  if (first.owners?.settings !== undefined)
    return keepsPlace(first, last) ? null : `${name} also gets another address, interface or MTU`;
  const [from, to] = [first, last].map((host) => host.overlay ?? host.ipv6?.overlay);
  if (from === undefined || to === undefined || from.apart.length + to.apart.length > 0)
    return `${name} ${from === undefined || from.apart.length > 0 ? "lacks" : "would lack"} flannel's routes to other nodes`;
  const [had, has] = [from, to].map(({ table }) => table.nodes.map(({ host, subnet }) => [host, subnet]));
  return isSameValue(had, has) ? null : "the nodes or their pod subnets change too";
}

/**
 * Whether a node keeps its address, interface and MTU. A node does not receive the announcements of those with the
 * other backend. While the backends are mixed, it reaches them by its old entries, and those hold only for nodes that
 * stay in place.
 */
function keepsPlace(first: Host, last: Host | undefined): boolean {
  const placeOf = (host: Host): unknown => [
    host.etcdPeer,
    ...nodeViewsOf(host).map((view) => [view.owners?.announced, findNodeLink(view)?.mtu]),
  ];
  return last !== undefined && isSameValue(placeOf(first), placeOf(last));
}

/** Without a setting, only the tunnels show the backend. */
function backendOf(host: Host | undefined): string {
  if (host?.owners?.settings?.kind === "backend") return host.owners.settings.backend;
  if (host?.owners === undefined || !hasPodBridge(host)) return "";
  const tunnels = ownedPart(host).links.filter(({ type }) => type.kind === "vxlan");
  return tunnels.map(({ name }) => name).join(" ");
}
