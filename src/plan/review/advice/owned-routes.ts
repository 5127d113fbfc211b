import {
  type BootStep,
  bareOperation,
  type Host,
  installedRoute,
  ownedPart,
  type Route,
  routeText,
  viewOf,
} from "#model/index.js";
import { FAMILIES, formatPrefix } from "#model/ip/index.js";
import { type PlanOutcome, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/**
 * Refuses a plan that would leave a changed route in a node's own files to the cluster. By protocol, interface or destination, such a
 * route appears to belong to other software, so no command touches it, yet the node's service does not know about it.
 */
export function refuseOwnedRoutes(
  outcome: PlanOutcome,
  before: Network,
  after: Network,
): RefusedOutcome | null {
  if (outcome.kind !== "proved") return null;
  for (const { host, operations, stages } of outcome.change.changes) {
    if (!operations.some((each) => each.kind === "owner-acts" && each.service !== null)) continue;
    const [was, is] = [before, after].map(({ configurations }) =>
      statedRoutes(configurations.get(host)?.steps),
    );
    const [had, has] = [ownedRoutes(stages[0]), ownedRoutes(stages.at(-1))];
    const found = findOnlyIn(is, has, had) ?? findOnlyIn(was, had, has);
    if (found === undefined) continue;
    const why = `Cannot change the route \`${routeText(found)}\` on \`${host}\`: it seems to belong to the CNI, a VPN or a routing daemon. Change it manually, and leave it out of this change.`;
    return refused(why);
  }
  return null;
}

type Routes = ReadonlyMap<string, Route>;

function findOnlyIn(stated: Routes | undefined, own: Routes, other: Routes): Route | undefined {
  return [...(stated ?? [])].find(([name]) => own.has(name) && !other.has(name))?.[1];
}

function statedRoutes(steps: readonly BootStep[] = []): Routes {
  const stated = steps.filter(({ habitOf }) => habitOf === undefined);
  return byName(stated.flatMap(({ operation }) => installedRoute(bareOperation(operation)) ?? []));
}

function ownedRoutes(host: Host | undefined): Routes {
  return byName(
    host === undefined ? [] : FAMILIES.flatMap((family) => ownedPart(viewOf(host, family)).routes),
  );
}

/** A file may leave the interface and the scope to the kernel. */
function byName(routes: readonly Route[]): Routes {
  return new Map(
    routes.map((route) => [
      `${route.table} ${formatPrefix(route.destination)} ${route.gateway} ${route.metric}`,
      route,
    ]),
  );
}
