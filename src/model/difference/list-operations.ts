import {
  diffLists,
  grouped,
  type Host,
  type HostDifference,
  type Ignored,
  inFamily,
  isSameAddress,
  networkOf,
  type Operation,
  ownedPart,
  routeSlot,
  viewOf,
  withOwnedPart,
} from "#model/index.js";
import { IPV6, samePrefix } from "#model/ip/index.js";
import { changeMtus } from "./link-mtus.js";
import { changeLinks, removeLinks } from "./link-operations.js";
import { areOwnersTold } from "./owner-operations.js";
import { plannedIpv6 } from "./planned-ipv6.js";
import { addPortVlans, removePortVlans } from "./port-vlans.js";
import { addRoutes, deleteRoute, removeRoutes } from "./route-operations.js";
import { NOT_PLANNED, sharesItems } from "./sameness.js";
import { changeSysctls } from "./sysctl-operations.js";

/** The commands between two states of a host, make before break. The kernel may need another order, or further commands. */
export function listOperations(
  state: Host,
  after: Host,
): Record<"making" | "breaking", readonly Operation[]> {
  const [four, six] = [listOfFamily(state, after, COMPARED_APART), listOfIpv6(state, after)];
  const { etcdPeer } = after;
  return {
    making: [
      ...four("loosen"),
      ...six("loosen"),
      ...changeLinks(state, after),
      ...changeMtus(state, after),
      ...addPortVlans(state, after),
      ...four("addAddresses"),
      ...six("addAddresses"),
      // A node's new IPv4 default route and its restart may have to share a step.
      ...six("addRoutes"),
      ...four("addRoutes"),
      ...(etcdPeer === undefined || etcdPeer === state.etcdPeer
        ? []
        : [{ kind: "etcd-peer", ip: etcdPeer } as const]),
    ],
    breaking: [
      ...four("removeRoutes"),
      ...six("removeRoutes"),
      ...four("removeAddresses"),
      ...six("removeAddresses"),
      ...removePortVlans(state, after),
      ...removeLinks(state, after),
      ...four("tighten"),
      ...six("tighten"),
    ],
  };
}

/** Links and routes are compared apart, since the kernel derives parts of them. */
const COMPARED_APART = {
  ...NOT_PLANNED,
  kinds: [...NOT_PLANNED.kinds, "link", "route"],
} as const satisfies Ignored;

/** The commands of one family. Neighbours go with addresses, and rules with routes. */
type Commands = (
  part: "loosen" | "addAddresses" | "addRoutes" | "removeRoutes" | "removeAddresses" | "tighten",
) => readonly Operation[];

function listOfFamily(state: Host, after: Host, ignored: Ignored): Commands {
  // Two stages of a host mostly differ in one family.
  if (state.sysctls === after.sysctls && sharesItems(state, after)) return () => [];
  const differences = diffLists(state, after, ignored);
  const of = (...kinds: readonly HostDifference["kind"][]): readonly HostDifference[] =>
    kinds.flatMap((kind) => differences.filter((each) => each.kind === kind));
  const routes = addRoutes(state, after);
  const parts = {
    loosen: changeSysctls(state, after, "loosen"),
    addAddresses: [
      ...oldestFirst(state, of("address").flatMap(addItem)),
      ...of("fdb", "neighbour").flatMap(addItem),
    ],
    addRoutes: [...routes, ...of("rule").flatMap(addItem)],
    removeRoutes: [...of("rule").flatMap(removeItem), ...removeRoutes(state, after, routes)],
    removeAddresses: of("address", "neighbour", "fdb").flatMap(removeItem),
    tighten: changeSysctls(state, after, "tighten"),
  };
  return (part) => parts[part];
}

/** IPv6 lists a link's newest address first, and prefers it as the source. A plan must leave the order that a boot gives. */
function oldestFirst({ isIpv6View }: Host, additions: readonly Operation[]): readonly Operation[] {
  if (!isIpv6View) return additions;
  return grouped(additions, (each) => ("address" in each ? each.address.link : null)).flatMap((own) =>
    own.toReversed(),
  );
}

function listOfIpv6(host: Host, target: Host): Commands {
  const views = plannedIpv6(host, target);
  if (views === null) return () => [];
  const state = views[0];
  const after = areOwnersTold(...views) ? withOwnedPart(views[1], ownedPart(state)) : views[1];
  const commands = listOfFamily(state, after, { ...COMPARED_APART, kinds: [...COMPARED_APART.kinds, "fdb"] });
  return (part) =>
    [...commands(part), ...(part === "removeRoutes" ? leaveSubnets(state, after) : [])].map((operation) =>
      inFamily(besideLeases(viewOf(host, IPV6), operation), IPV6),
    );
}

/**
 * A host answers for an IPv6 address only on the interface that has it. So if a subnet moves to another interface, all hosts must stop
 * sending on the old one before any gives up its address there: the connected route goes in a command of its own.
 */
function leaveSubnets(state: Host, after: Host): readonly Operation[] {
  return state.routes.flatMap((route) => {
    if (route.protocol !== "kernel" || route.gateway !== null) return [];
    const [old = [], next = []] = [state, after].map(({ addresses }) =>
      addresses.filter((address) => samePrefix(networkOf(address), route.destination)),
    );
    const isLeft = next.every(({ link }) => link !== route.link);
    const isMoved = next.some(({ link }) => old.every((address) => address.link !== link));
    return isLeft && isMoved && !old.some(({ hasNoPrefixRoute }) => hasNoPrefixRoute)
      ? deleteRoute(route)
      : [];
  });
}

/** `add` fails where a router has already given the host that address, or a route of that prefix and metric. */
function besideLeases({ addresses, routes }: Host, operation: Operation): Operation {
  if (operation.kind === "address-add") {
    const isLeased = addresses.some(
      (own) => own.origin !== undefined && isSameAddress(own, operation.address),
    );
    return isLeased ? { ...operation, kind: "address-change" } : operation;
  }
  if (operation.kind !== "route-add") return operation;
  const isLeased = routes.some(
    (own) => own.protocol === "ra" && routeSlot(own) === routeSlot(operation.route),
  );
  return isLeased ? { ...operation, kind: "route-append" } : operation;
}

function isChangedInPlace({ fields }: { readonly fields: readonly string[] }): boolean {
  return fields.includes("isDeprecated");
}

function addItem(difference: HostDifference): readonly Operation[] {
  if (!("fields" in difference) || difference.after === null) return [];
  switch (difference.kind) {
    case "address":
      return [
        { kind: isChangedInPlace(difference) ? "address-change" : "address-add", address: difference.after },
      ];
    case "fdb":
      return [{ kind: "fdb-append", entry: difference.after }];
    case "neighbour":
      return [{ kind: "neighbour-replace", neighbour: difference.after }];
    case "rule":
      return [{ kind: "rule-add", rule: difference.after }];
    default:
      return [];
  }
}

function removeItem(difference: HostDifference): readonly Operation[] {
  if (!("fields" in difference) || difference.before === null) return [];
  switch (difference.kind) {
    case "address": {
      const { link, ip, length, peer } = difference.before;
      return isChangedInPlace(difference) ? [] : [{ kind: "address-delete", link, ip, length, peer }];
    }
    case "fdb":
      return [{ kind: "fdb-delete", entry: difference.before }];
    case "neighbour": {
      const { link, ip, isProxy } = difference.before;
      return difference.after === null ? [{ kind: "neighbour-delete", link, ip, isProxy }] : [];
    }
    case "rule":
      return [{ kind: "rule-delete", rule: difference.before }];
    default:
      return [];
  }
}
