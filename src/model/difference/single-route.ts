import {
  type Host,
  inFamily,
  type Operation,
  ownedPart,
  type Route,
  routesBeside,
  soleRouteChange,
  viewOf,
} from "#model/index.js";
import { addRoutes, removeRoutes } from "./route-operations.js";
import { familyOfOtherRoutes } from "./sameness.js";

/**
 * The command between two stages that differ in one static route of a long table; otherwise null. The rollback of 1,000 routes asks for
 * 1,000 of these, so nothing else of the host is compared.
 */
export function findRouteCommand(host: Host, target: Host): Operation | null {
  const family = familyOfOtherRoutes(host, target);
  if (family === null) return null;
  const [state, after] = [viewOf(host, family), viewOf(target, family)];
  const change = soleRouteChange(state.routes, after.routes);
  if (change === null) return null;
  const routes = [...change.removed, ...change.added];
  if (!routes.every(isStatic) || ownedPart({ ...state, routes }).routes.length > 0) return null;
  const near = (view: Host): Host => ({ ...view, routes: routesBeside(view.routes, change.route) });
  const [held, desired] = [near(state), near(after)];
  const making = addRoutes(held, desired);
  const [only, more] = [...making, ...removeRoutes(held, desired, making)];
  return only === undefined || more !== undefined ? null : inFamily(only, family);
}

function isStatic({ protocol }: Route): boolean {
  return protocol === "boot" || protocol === "static";
}
