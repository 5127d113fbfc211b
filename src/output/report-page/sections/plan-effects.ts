import { type Address, groupBy, type Host, hostId, type Route } from "#model/index.js";
import { formatIPv4, formatPrefix, prefix } from "#model/ip/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { someOf, value } from "../document/words.js";

/** One thing that a plan changes, in words that fit all of its hosts. */
export interface PlanEffect {
  readonly text: string;
  readonly hosts: readonly string[];
}

/** What the two ends of a plan do not show by addresses, routes and links, by the start of an operation's kind. */
const OF_KIND: readonly (readonly [string, string])[] = [
  ["sysctl", "other kernel settings"],
  ["rule-", "other policy rules"],
  ["neighbour-flush", "a flush of the neighbour cache"],
  ["neighbour-", "other neighbour entries"],
  ["fdb-", "other FDB entries"],
  ["bridge-vlan", "other VLANs on a bridge"],
  ["link-mac", "another Ethernet address"],
  ["link-set", "another option of an interface"],
  ["link-master", "another master of a link"],
  ["link-up", "a link up"],
  ["link-down", "a link down"],
  ["restart", "a restart of the node's service"],
  ["etcd-", "other addresses or certificates of the etcd member"],
  ["owner-acts", "other links or routes of flannel, or of another program"],
];

/** In a plan of more hosts than these, addresses are told by their networks, so that one sentence fits many. */
const MAX_NAMED = 2;

/** What a plan changes for good, without its helper stages. */
export function listEffects({ plan, before, after }: ReadPlan): readonly PlanEffect[] {
  const steps = groupBy(
    plan.phases.flatMap((phase) => phase.steps),
    ({ host }) => host,
  );
  const each = [...steps].flatMap(([host, own]) => {
    const [old, next] = [before.hosts.get(hostId(host)), after.hosts.get(hostId(host))];
    if (old === undefined || next === undefined) return [{ host, text: "other wiring, by hand" }];
    const kinds = own.flatMap(({ operations }) =>
      operations.flatMap(({ operation, helper }) => (helper === undefined ? [kindOf(operation)] : [])),
    );
    const backends = compareBackends(old, next);
    const others = kinds
      .filter((kind) => backends.length === 0 || kind !== "owner-acts")
      .flatMap((kind) => OF_KIND.find(([start]) => kind.startsWith(start))?.[1] ?? []);
    const texts = [
      ...backends,
      ...compareAddresses(old, next, steps.size <= MAX_NAMED),
      ...compareLinks(old, next),
      ...compareRoutes(old, next),
      ...others,
    ];
    return [...new Set(texts)].map((text) => ({ host, text }));
  });
  const ipv6 = (plan.ipv6 ?? []).flatMap(({ host, commands }) =>
    commands.length > 0 ? [{ host, text: "other IPv6 configuration" }] : [],
  );
  return [...groupBy([...each, ...ipv6], ({ text }) => text)]
    .map(([text, same]) => ({ text, hosts: same.map(({ host }) => host) }))
    .sort((a, b) => b.hosts.length - a.hosts.length);
}

/** The kind of an operation, with `restart` as one of its own. */
export function kindOf(operation: { readonly kind: string; readonly isRestart?: boolean }): string {
  return operation.isRestart === true ? "restart" : operation.kind;
}

function onlyIn<T>(some: readonly T[], others: readonly T[], keyOf: (thing: T) => string): readonly T[] {
  const known = new Set(others.map(keyOf));
  return some.filter((thing) => !known.has(keyOf(thing)));
}

function compareBackends(old: Host, next: Host): readonly string[] {
  const [was, is] = [old, next].map(({ overlay }) => overlay?.table.backend);
  if (was === undefined || is === undefined || was === is) return [];
  return [`flannel's back end ${value(is)} instead of ${value(was)}`];
}

function compareAddresses(old: Host, next: Host, isNamed: boolean): readonly string[] {
  const nameOf = ({ ip, length }: Address): string => `${formatIPv4(ip)}/${length}`;
  const [gone, come] = [
    onlyIn(old.addresses, next.addresses, nameOf),
    onlyIn(next.addresses, old.addresses, nameOf),
  ];
  const networkOf = ({ ip, length }: Address): string => value(formatPrefix(prefix(ip, length)));
  const added = come.map((address) => {
    const same = gone.find(({ ip }) => ip === address.ip);
    if (same !== undefined)
      return `prefix length ${value(`/${address.length}`)} instead of ${value(`/${same.length}`)}`;
    const replaced = gone.find(({ link }) => link === address.link);
    if (replaced !== undefined && isNamed)
      return `address ${value(nameOf(address))} instead of ${value(nameOf(replaced))}`;
    if (replaced !== undefined && networkOf(replaced) === networkOf(address))
      return `another address in ${networkOf(address)}`;
    return `a new address in ${networkOf(address)}${replaced === undefined ? "" : ` instead of the one in ${networkOf(replaced)}`}`;
  });
  const removed = gone.filter(
    ({ ip, link }) => !come.some((address) => address.ip === ip || address.link === link),
  );
  return [...added, ...removed.map((address) => `an address less in ${networkOf(address)}`)];
}

function compareLinks(old: Host, next: Host): readonly string[] {
  const mtus = new Map(old.links.map(({ name, mtu }) => [name, mtu]));
  return [
    ...next.links.flatMap(({ name, mtu }) => {
      const was = mtus.get(name);
      if (was === undefined) return [`a new link ${value(name)}`];
      return was === mtu ? [] : [`MTU ${mtu} instead of ${was}`];
    }),
    ...onlyIn(old.links, next.links, ({ name }) => name).map(({ name }) => `no link ${value(name)} any more`),
  ];
}

function compareRoutes(old: Host, next: Host): readonly string[] {
  const via = ({ gateway }: Route): string => (gateway === null ? "" : formatIPv4(gateway));
  const keyOf = (route: Route): string => `${route.table} ${formatPrefix(route.destination)} ${via(route)}`;
  // Routes of the kernel follow the addresses, and one to a gateway itself only serves the routes through it.
  const own = ({ routes }: Host): readonly Route[] => {
    const gateways = new Set(routes.map(({ gateway }) => gateway));
    return routes.filter(
      ({ protocol, destination }) =>
        protocol !== "kernel" && !(destination.length === 32 && gateways.has(destination.address)),
    );
  };
  const [gone, come] = [onlyIn(own(old), own(next), keyOf), onlyIn(own(next), own(old), keyOf)];
  const isDefault = ({ destination, gateway }: Route): boolean =>
    destination.length === 0 && gateway !== null;
  const [was, is] = [gone.find(isDefault), come.find(isDefault)];
  const isSwap = was !== undefined && is !== undefined;
  const name = (routes: readonly Route[], what: string): readonly string[] => {
    const targets = routes
      .filter((route) => !isSwap || (route !== was && route !== is))
      .map(({ destination }) => formatPrefix(destination));
    return targets.length === 0 ? [] : [`${what} to ${someOf(targets, 3)}`];
  };
  return [
    ...(isSwap ? [`default gateway ${value(via(is))} instead of ${value(via(was))}`] : []),
    ...name(come, "new routes"),
    ...name(
      onlyIn(gone, come, ({ destination }) => formatPrefix(destination)),
      "no more routes",
    ),
  ];
}
