import {
  type Address,
  type Host,
  isDevice,
  type Link,
  type LinkName,
  linkOf,
  linkOfSysctl,
  linksBelow,
  networkOf,
  type Operation,
  portsOfLink,
  tryOperation,
} from "#model/index.js";
import { overlaps } from "#model/ip/index.js";
import { isVlanAware } from "#model/stack/index.js";
import type { HostChange } from "#plan/search/index.js";
import { usersOf } from "./uplinks.js";

/** A host's state before and after its change. */
export interface HostEnds {
  readonly start: Host;
  readonly target: Host;
}

/**
 * The indices of the operations that build these interfaces without touching anything that carries traffic. They are harmless even if the
 * switch drops every frame of the new interfaces.
 */
export function findEarlyOperations(
  { operations, helpers = [] }: HostChange,
  ends: HostEnds,
  tops: readonly LinkName[],
): readonly number[] {
  const { start, target } = ends;
  const stack = withLower(
    target,
    tops.flatMap((name) => linkOf(target, name) ?? []),
  );
  const idle = findIdle(ends, operations, stack);
  const isEarly = (operation: Operation, state: Host): boolean => {
    if (operation.kind === "address-add")
      return idle.has(operation.address.link) && drawsNothing(start, operation.address);
    const name = builtBy(operation);
    return name !== null && (idle.has(name) || (stack.has(name) && onlyAddsTags(state, operation)));
  };
  let state = start;
  return operations.flatMap((operation, index) => {
    const helper = helpers.find(({ made }) => made.from <= index && index < made.to);
    // Frames may arrive on the new interface as soon as it is up.
    if (helper === undefined ? !isEarly(operation, state) : helper.kind !== "loose-filter") return [];
    state = tryOperation(state, operation);
    return index;
  });
}

function withLower({ links }: Host, tops: readonly Link[]): ReadonlySet<LinkName> {
  return new Set(tops.flatMap((top) => [top, ...linksBelow(links, top)]).map(({ name }) => name));
}

/** The links of the stack that can get their final form now. A bridge or bond and its ports can only do so together. */
function findIdle(
  { start, target }: HostEnds,
  operations: readonly Operation[],
  stack: ReadonlySet<LinkName>,
): ReadonlySet<LinkName> {
  const busy = withLower(start, [...usersOf(start), ...start.links.filter(({ master }) => master !== null)]);
  const deleted = new Set(operations.flatMap((each) => (each.kind === "link-delete" ? each.link : [])));
  const idle = new Set([...stack].filter((name) => !busy.has(name) && !deleted.has(name)));
  const carries = (name: LinkName, mtu: number): boolean => {
    const lower = linkOf(start, name);
    if (idle.has(name) || lower === null) return idle.has(name);
    // A VLAN on a port takes its tag away from the bridge, so it waits if the port is to leave.
    return !deleted.has(name) && lower.mtu >= mtu && lower.master === linkOf(target, name)?.master;
  };
  const isFree = ({ name, type, master, mtu }: Link): boolean =>
    (master === null || idle.has(master)) &&
    portsOfLink(target, name).every((port) => idle.has(port.name)) &&
    (type.kind !== "vlan" || carries(type.lower, mtu));
  for (;;) {
    const bound = target.links.filter((link) => idle.has(link.name) && !isFree(link));
    if (bound.length === 0) return idle;
    for (const { name } of bound) idle.delete(name);
  }
}

/**
 * The route of an address that the host already has goes behind the existing one; net/ipv4/fib_frontend.c, fib_magic. A device gets no
 * temporary address, which would be two more manual steps, so it may also add a network that is new to it.
 */
function drawsNothing(start: Host, address: Address): boolean {
  const twin = start.addresses.find(({ ip, length }) => ip === address.ip && length === address.length);
  if (twin !== undefined) return address.hasNoPrefixRoute || !twin.hasNoPrefixRoute;
  return (
    isDevice(start) &&
    !start.routes.some(
      ({ destination }) => destination.length > 0 && overlaps(destination, networkOf(address)),
    )
  );
}

function builtBy(operation: Operation): LinkName | null {
  switch (operation.kind) {
    case "link-add":
      return operation.link.name;
    case "link-up":
    case "link-down":
    case "link-mtu":
    case "link-mac":
    case "link-master":
    case "link-set":
    case "bridge-vlan-add":
    case "bridge-vlan-delete":
      return operation.link;
    case "ipv6":
      return operation.operation.kind === "sysctl" ? linkOfSysctl(operation.operation.key) : null;
    default:
      return null;
  }
}

function onlyAddsTags(state: Host, operation: Operation): boolean {
  if (operation.kind !== "bridge-vlan-add" || operation.isPvid || operation.isUntagged) return false;
  const link = linkOf(state, operation.link);
  const bridge = operation.isSelf || !link?.master ? link : linkOf(state, link.master);
  const { pvid = null, untagged = [] } = link?.bridgeVlans ?? {};
  const isNamed = (vlan: number): boolean => vlan >= operation.vlan && vlan <= operation.lastVlan;
  return isVlanAware(bridge) && ![pvid ?? 0, ...untagged].some(isNamed);
}
