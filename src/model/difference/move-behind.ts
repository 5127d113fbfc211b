import {
  type Address,
  applyOperation,
  type Host,
  type Operation,
  type Route,
  routeKey,
} from "#model/index.js";
import { keepSecondaries } from "./sysctl-operations.js";

/**
 * Moves addresses of one interface after its others; empty if the kernel refuses. If secondary addresses would be deleted with one of
 * them, `promote_secondaries` is set first; it gets the target's value again at the end.
 */
export function moveBehind(host: Host, addresses: readonly Address[]): readonly Operation[] {
  const [first] = addresses;
  if (first === undefined) return [];
  return (
    moveAfter([], host, addresses) ?? moveAfter(keepSecondaries(host, first.link), host, addresses) ?? []
  );
}

function moveAfter(
  preparations: readonly Operation[],
  host: Host,
  addresses: readonly Address[],
): readonly Operation[] | null {
  const operations: Operation[] = [];
  let state = host;
  const go = (operation: Operation): boolean => {
    const next = applyOperation(state, operation);
    operations.push(operation);
    if (next.ok) state = next.value;
    return next.ok;
  };
  const isMoved =
    preparations.every(go) &&
    addresses.every((address) =>
      go({ kind: "address-last", address, routes: routesLostWith(state, address) }),
    );
  return isMoved ? operations : null;
}

/** The routes that are deleted with an address and do not return with it. The kernel recreates its own, except the connected one with `noprefixroute`. */
function routesLostWith(host: Host, address: Address): readonly Route[] {
  const bare = applyOperation(host, { kind: "address-last", address, routes: [] });
  if (!bare.ok) return [];
  if (host.isIpv6View) return host.routes.filter(({ preferredSource }) => preferredSource === address.ip);
  const left = new Set(bare.value.routes.map(routeKey));
  return host.routes.filter(
    (route) =>
      !left.has(routeKey(route)) &&
      (route.protocol !== "kernel" ||
        route.gateway !== null ||
        (address.hasNoPrefixRoute && route.type === "unicast")),
  );
}
