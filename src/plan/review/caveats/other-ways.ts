import {
  type Host,
  holdsIp,
  isSameValue,
  LOCAL_TABLE,
  MAIN_TABLE,
  type Route,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { covers, familyOf, hostPrefix, type Prefix } from "#model/ip/index.js";

/**
 * Whether a host sends any packet that has a route now another way, or from another address. `changed` are the routes that only one of
 * its two states has, and `start` is the network before the change.
 */
export function takesOtherWay(old: Host, young: Host, changed: readonly Route[], start: Snapshot): boolean {
  return changed.some(({ table, destination }) => {
    if (table === LOCAL_TABLE) return false;
    // What another table takes depends on the rules, and on what the tables before it leave.
    if (table !== MAIN_TABLE) return true;
    const [was = [], is = []] = [old, young].map((host) => findBest(host, destination));
    if (was.length === 0 || isSameValue(was.map(wayOf), is.map(wayOf))) return false;
    const [from, to] = [was[0], is[0]];
    const isSingle = was.length === 1 && is.length === 1;
    return !(isSingle && from && to && isShortcut({ from, to, destination }, old, start));
  });
}

/** The routes of the main table that decide for the addresses of a network which no narrower route takes. */
function findBest(host: Host, network: Prefix): readonly Route[] {
  const covering = listMain(host, network)
    .filter(({ destination }) => covers(destination, network))
    .toSorted((a, b) => b.destination.length - a.destination.length || a.metric - b.metric);
  const [best] = covering;
  return covering.filter(
    (each) => each.destination.length === best?.destination.length && each.metric === best.metric,
  );
}

function listMain(host: Host, { address }: Prefix): readonly Route[] {
  return viewOf(host, familyOf(address)).routes.filter(({ table }) => table === MAIN_TABLE);
}

function wayOf({ type, gateway, link, preferredSource, nextHops }: Route): unknown {
  return [type, gateway, link, preferredSource, nextHops];
}

/** The gateway only hands these packets back into the same wire, so they reach the same machines without it. */
function isShortcut(
  { from, to, destination }: { readonly from: Route; readonly to: Route; readonly destination: Prefix },
  host: Host,
  { hosts }: Snapshot,
): boolean {
  const { gateway } = from;
  if (gateway === null || to.type !== "unicast" || to.gateway !== null || to.link !== from.link) return false;
  const source = from.preferredSource ?? findBest(host, hostPrefix(gateway))[0]?.preferredSource;
  const router = [...hosts.values()].find((each) => holdsIp(each, gateway));
  if (router === undefined || source !== to.preferredSource) return false;
  const wire = viewOf(router, familyOf(gateway)).addresses.find(({ ip }) => ip === gateway)?.link;
  const onward = findBest(router, destination);
  const inside = listMain(router, destination).filter((route) => covers(destination, route.destination));
  return (
    onward.length > 0 &&
    [...onward, ...inside].every((route) => route.gateway === null && route.link === wire)
  );
}
