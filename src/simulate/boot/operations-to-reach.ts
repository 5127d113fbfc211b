import { findDifference } from "#model/difference/index.js";
import {
  type Address,
  attributeOf,
  attributesWhere,
  bootHost,
  canSet,
  emptyConfiguration,
  err,
  type Host,
  type Ipv6Stack,
  inFamily,
  type Link,
  type Operation,
  ok,
  type Result,
  type Route,
  routeSlot,
  startIpv6,
  withAttributes,
  writeOut,
} from "#model/index.js";
import { familyOf, IPV6 } from "#model/ip/index.js";
import { withoutUnstatedWay } from "./without-unstated-way.js";

/**
 * The operations that take a new namespace, wired and with IPv6 off and its hardware links down, to the last state of a history.
 *
 * @returns the operations in order, or why there are none.
 */
export function operationsToReach(told: readonly Host[]): Result<readonly Operation[], string> {
  const hasIpv6 = told.some(({ ipv6 }) => ipv6?.addresses.some(({ origin }) => origin !== "kernel"));
  const history = told
    .map((host) => withoutOwners(withoutUnstatedWay(writeOut(withPlainLinks(host)))))
    .map(({ ipv6, ...host }) => (hasIpv6 && ipv6 ? { ...host, ipv6: asStatic(ipv6) } : host));
  const first = history[0];
  const last = history.at(-1);
  if (first === undefined || last === undefined) return ok([]);
  const strange = last.links.find(({ type }) => ["other", "vrf"].includes(type.kind));
  if (strange !== undefined)
    return err(`\`${strange.name}\` on \`${last.id}\` is a type of interface that a script cannot create`);
  const direct = difference(bareHost(last), last);
  const way = direct.ok ? direct : replay(history);
  return way.ok
    ? ok([
        ...(hasIpv6 ? [ENABLE_IPV6] : []),
        ...way.value,
        ...startStp(told.at(-1) ?? last),
        ...rememberedNeighbours(last),
      ])
    : way;
}

const ENABLE_IPV6 = inFamily({ kind: "sysctl", key: "conf.all.disable_ipv6", value: 0 }, IPV6);

/** No router advertises anything to a namespace. The newest address comes first, so they are added in reverse. */
function asStatic(stack: Ipv6Stack): Ipv6Stack {
  const addresses = stack.addresses
    .toReversed()
    .flatMap(({ origin, dad, ...address }): readonly Address[] =>
      origin === "kernel" || origin === "temporary" || dad === "failed" ? [] : [address],
    );
  const routes = stack.routes.map((route) =>
    route.protocol === "ra" ? { ...route, protocol: "boot" } : route,
  );
  return { ...stack, addresses, routes };
}

const STP = "bridge.stp_state";

/** Removes attributes that no command sets, and STP, which starts last so that no port has to wait for it. */
function withPlainLinks(host: Host): Host {
  const isPlain = (name: string, value: string): boolean => name !== STP && canSet(name, value);
  return { ...host, links: host.links.map((link) => withAttributes(link, attributesWhere(link, isPlain))) };
}

function startStp({ links }: Host): readonly Operation[] {
  return links
    .filter((link) => attributeOf(link, STP) === "1")
    .map(({ name }) => ({ kind: "link-set", link: name, attribute: STP, value: "1" }));
}

/** No software manages anything in a namespace, so the commands have to create everything. */
function withoutOwners({ owners: _, etcdMove: _move, ...host }: Host): Host {
  return host;
}

/** A state that depends on history (a route whose gateway is no longer on-link) is reached by replaying the change. */
function replay(history: readonly Host[]): Result<readonly Operation[], string> {
  const operations: Operation[] = [];
  for (const [index, state] of history.entries()) {
    const step = difference(history[index - 1] ?? bareHost(state), state);
    if (!step.ok) return step;
    operations.push(...step.value);
  }
  return ok(operations);
}

function difference(from: Host, to: Host): Result<readonly Operation[], string> {
  const found = findDifference(from, withoutBorrowedProtocol(to));
  // The addresses at which etcd connects to its members affect no packet's path.
  if (found.kind === "found")
    return ok(
      found.operations
        .filter(({ kind }) => kind !== "etcd-peer")
        .map((operation) => withBorrowedProtocol(operation, to)),
    );
  return err(`cannot recreate the state of \`${to.id}\`: ${found.remaining.slice(0, 3).join("; ")}`);
}

/** The kernel creates no route with a gateway. A tool that labels one as the kernel's (ifupdown2 does) still has to create it. */
function isBorrowing({ gateway, protocol }: Route): boolean {
  return gateway !== null && protocol === "kernel";
}

function withoutBorrowedProtocol(host: Host): Host {
  const routes = host.routes.map((route) => (isBorrowing(route) ? { ...route, protocol: "boot" } : route));
  return { ...host, routes };
}

function withBorrowedProtocol(operation: Operation, to: Host): Operation {
  if (!("route" in operation) || operation.kind === "route-delete") return operation;
  const { route } = operation;
  const isBorrowed = to.routes.some(
    (other) => isBorrowing(other) && other.gateway === route.gateway && routeSlot(other) === routeSlot(route),
  );
  return isBorrowed ? { ...operation, route: { ...route, protocol: "kernel" } } : operation;
}

/** A namespace before its first command: loopback up, cabled links down. */
function bareHost(host: Host): Host {
  const hardware = host.links
    .filter(isHardware)
    .map((link): Link => ({ ...link, isUp: false, master: null }));
  const bare = bootHost({
    id: host.id,
    configuration: emptyConfiguration(),
    hardware,
    sysctls: new Map(),
  }).host;
  return host.ipv6 === undefined ? bare : startIpv6(bare);
}

/** Whether a link exists before any command, because the script creates it as a cable. */
export function isHardware({ type }: Link): boolean {
  return type.kind === "ethernet";
}

/** The host's cached neighbours in this state. The difference between two configurations does not include them. */
function rememberedNeighbours(host: Host): readonly Operation[] {
  // Entries in these states are used until the kernel checks them again.
  const usable = new Set(["reachable", "stale", "delay", "probe"]);
  return [...host.neighbours, ...(host.ipv6?.neighbours ?? [])]
    .filter(({ mac, state, isProxy }) => mac !== null && !isProxy && usable.has(state))
    .map((neighbour) =>
      inFamily(
        { kind: "neighbour-replace", neighbour: { ...neighbour, state: "stale" } },
        familyOf(neighbour.ip),
      ),
    );
}
