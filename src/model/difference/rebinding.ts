import { type Host, isDefaultRoute, type LinkName, MAIN_TABLE, type Operation } from "#model/index.js";
import type { CutoverSpan } from "./cutover.js";

/**
 * The stages from a node's old default route to its restart on the interface of the new one, or null. Unless told otherwise, flannel and
 * the kubelet take the interface of the default route when they start. So both belong in one step, and the route comes first in its
 * rollback too: a tunnel that stays on a VLAN is deleted with it.
 */
export function rebindingOf(stages: readonly Host[]): CutoverSpan | null {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined || !rebinds(first, last)) return null;
  const to = stages.findIndex((stage) => nodeLinkOf(stage) === nodeLinkOf(last));
  const from = stages.slice(0, to).findLastIndex((stage) => defaultLinkOf(stage) === nodeLinkOf(first));
  return from < 0 ? null : { from, to };
}

/** Whether a removal must precede the node's restart: an old default route with a lower metric would still choose its interface. */
export function precedesRebinding(removal: Operation, state: Host, after: Host): boolean {
  if (removal.kind !== "route-delete") return false;
  return (
    removal.route.table === MAIN_TABLE && removal.route.destination.length === 0 && rebinds(state, after)
  );
}

function rebinds(start: Host, end: Host): boolean {
  const [old, next] = [nodeLinkOf(start), nodeLinkOf(end)];
  return old !== null && next !== null && old !== next && next === defaultLinkOf(end);
}

function nodeLinkOf({ owners, addresses }: Host): LinkName | null {
  return owners?.announced?.link ?? addresses.find(({ ip }) => ip === owners?.nodeIp)?.link ?? null;
}

function defaultLinkOf({ routes }: Host): LinkName | null {
  return routes.filter(isDefaultRoute).sort((a, b) => a.metric - b.metric)[0]?.link ?? null;
}
