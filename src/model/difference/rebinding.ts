import {
  familyOfHost,
  type Host,
  isDefaultRoute,
  type LinkName,
  MAIN_TABLE,
  type Operation,
  operationIn,
} from "#model/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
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
export function precedesRebinding(operation: Operation, state: Host, after: Host): boolean {
  const removal = operationIn(operation, familyOfHost(chooserOf(state)));
  if (removal?.kind !== "route-delete") return false;
  return (
    removal.route.table === MAIN_TABLE && removal.route.destination.length === 0 && rebinds(state, after)
  );
}

function rebinds(start: Host, end: Host): boolean {
  const [old, next] = [nodeLinkOf(start), nodeLinkOf(end)];
  return old !== null && next !== null && old !== next && next === defaultLinkOf(end);
}

/** With both families, the default route of IPv4 chooses the interface. */
function chooserOf(host: Host): Host {
  const views = nodeViewsOf(host);
  return views.includes(host) ? host : views[0];
}

function nodeLinkOf(host: Host): LinkName | null {
  const { owners, addresses } = chooserOf(host);
  return owners?.announced?.link ?? addresses.find(({ ip }) => ip === owners?.nodeIp)?.link ?? null;
}

function defaultLinkOf(host: Host): LinkName | null {
  return (
    chooserOf(host)
      .routes.filter(isDefaultRoute)
      .sort((a, b) => a.metric - b.metric)[0]?.link ?? null
  );
}
