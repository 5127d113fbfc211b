import {
  type Address,
  describeHostDifference,
  diffLists,
  type HostConfiguration,
  type HostDifference,
  isDefaultRoute,
  type LinkName,
  type Route,
  routeText,
} from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import {
  addressText,
  type ConfigurationFacts,
  configurationFacts,
  isUsualBroadcast,
} from "./configuration-facts.js";
import type { ConfigurationEdit, EditedRoute } from "./edit.js";
import { isAddress, isRouteToGateway, matchesRoute } from "./facts.js";
import { FLAGS, type Flags, flagsOf, withFlag } from "./flags.js";
import { formatRoute } from "./pairs.js";

/** How a configuration after an edit is not what was asked. */
export interface FactDifference {
  /** `missing`: asked for, or there before, and not there now; `unasked`: there now without having been asked for. */
  readonly kind: "missing" | "unasked";
  readonly text: string;
}

/** What is left to be accounted for: facts that have to stay on the left, what was found on the right. */
interface Comparison {
  addresses: readonly Address[];
  routes: readonly Route[];
  mtus: Map<LinkName, number>;
  flags: Flags;
  foundAddresses: readonly Address[];
  foundRoutes: readonly Route[];
  readonly differences: FactDifference[];
}

/**
 * Compares a configuration with what the edits should have made of another one. Every fact that no edit names has to be the
 * same, in the same order; the place of what is new is free, and so is what a file may leave to the kernel (the metric of a route
 * that has none, the link of a route with a gateway, the MTU of a link on top of another). Empty where the two mean the same.
 */
export function compareEdited(
  before: HostConfiguration,
  edits: readonly ConfigurationEdit[],
  after: HostConfiguration,
): readonly FactDifference[] {
  const old = configurationFacts(before);
  const found = configurationFacts(after);
  const comparison: Comparison = {
    addresses: old.addresses,
    routes: old.routes,
    mtus: new Map(old.mtus),
    flags: flagsOf(before.k3s),
    foundAddresses: found.addresses,
    foundRoutes: found.routes,
    differences: [],
  };
  for (const edit of edits) takeOut(comparison, edit);
  for (const edit of edits) account(comparison, edit);
  for (const edit of edits) if (edit.kind === "mtu") followMtu(comparison, edit, { after, found });
  const flags = flagsOf(after.k3s);
  return [
    ...comparison.differences,
    ...compareLists(comparison),
    ...differ(mtuTexts(comparison.mtus), mtuTexts(found.mtus)),
    ...FLAGS.flatMap((flag) => differ(flagText(comparison.flags, flag), flagText(flags, flag))),
    ...differ(old.others, found.others),
  ];
}

/** A tool gives an address the usual broadcast address or none, and the kernel decides which one is secondary. */
function compareLists({
  addresses,
  routes,
  foundAddresses,
  foundRoutes,
}: Comparison): readonly FactDifference[] {
  const plain = (address: Address): Address =>
    isUsualBroadcast(address) ? { ...address, broadcast: null } : address;
  return diffLists(
    { addresses: addresses.map(plain), routes },
    { addresses: foundAddresses.map(plain), routes: foundRoutes },
    { kinds: ["route-order"], fields: { address: ["isSecondary"] } },
  )
    .flatMap(toFactDifferences)
    .toSorted((a, b) => Number(a.kind === "unasked") - Number(b.kind === "unasked"));
}

function toFactDifferences(difference: HostDifference): readonly FactDifference[] {
  const both = <T>(
    sides: { before: T | null; after: T | null },
    textOf: (item: T) => string,
  ): readonly FactDifference[] => [
    ...(sides.before === null ? [] : [{ kind: "missing", text: textOf(sides.before) } as const]),
    ...(sides.after === null ? [] : [{ kind: "unasked", text: textOf(sides.after) } as const]),
  ];
  if (difference.kind === "address") return both(difference, addressText);
  if (difference.kind === "route") return both(difference, routeText);
  return [{ kind: "unasked", text: describeHostDifference(difference) }];
}

/** What the edits remove no longer has to stay. */
function takeOut(comparison: Comparison, edit: ConfigurationEdit): void {
  switch (edit.kind) {
    case "address-remove":
      comparison.addresses = comparison.addresses.filter((each) => !isAddress(each, edit));
      return;
    case "address-length":
      comparison.addresses = comparison.addresses.map((each) =>
        isAddress(each, { ...edit, length: edit.from }) ? withLength(each, edit.to) : each,
      );
      return;
    case "route-remove":
      comparison.routes = comparison.routes.filter((each) => !matchesRoute(each, edit.route));
      return;
    case "gateway":
      comparison.routes = withoutGateway(comparison.routes, edit.link);
      return;
    default:
      return;
  }
}

/** What the edits bring has to be found; it is then accounted for. */
function account(comparison: Comparison, edit: ConfigurationEdit): void {
  switch (edit.kind) {
    case "address-add":
      accountAddress(comparison, edit);
      return;
    case "route-add":
      accountRoute(comparison, edit.route);
      return;
    case "gateway":
      accountGateway(comparison, edit);
      return;
    case "mtu":
      comparison.mtus.set(edit.link, edit.mtu);
      return;
    case "flannel-backend":
    case "node-ip":
    case "k3s-server":
    case "k3s-address":
    case "tls-san":
      comparison.flags = withFlag(comparison.flags, edit);
      return;
    case "address-length":
    case "address-remove":
    case "route-remove":
      return;
  }
}

/** A link on top of another takes the new MTU over where it has none of its own. */
function followMtu(
  comparison: Comparison,
  edit: ConfigurationEdit & { kind: "mtu" },
  given: { readonly after: HostConfiguration; readonly found: ConfigurationFacts },
): void {
  const followers = new Set([edit.link]);
  for (const { operation } of given.after.steps) {
    if (operation.kind !== "link-add") continue;
    const { name, type } = operation.link;
    const lower = type.kind === "vlan" || type.kind === "vxlan" ? type.lower : null;
    if (lower === null || !followers.has(lower) || given.found.mtus.get(name) !== edit.mtu) continue;
    followers.add(name);
    comparison.mtus.set(name, edit.mtu);
  }
}

function withLength(address: Address, length: number): Address {
  return { ...address, length, broadcast: null };
}

function accountAddress(comparison: Comparison, edit: ConfigurationEdit & { kind: "address-add" }): void {
  if (comparison.addresses.some((each) => isAddress(each, edit))) return;
  const found = comparison.foundAddresses.find((each) => isAddress(each, edit));
  if (found === undefined) {
    const text = `${formatIPv4(edit.ip)}/${edit.length} dev ${edit.link}`;
    comparison.differences.push({ kind: "missing", text });
  } else comparison.foundAddresses = comparison.foundAddresses.filter((each) => each !== found);
}

function accountRoute(comparison: Comparison, wanted: EditedRoute): void {
  if (comparison.routes.some((each) => matchesRoute(each, wanted))) return;
  const found = comparison.foundRoutes.find((each) => matchesRoute(each, wanted));
  if (found === undefined) comparison.differences.push({ kind: "missing", text: formatRoute(wanted) });
  else comparison.foundRoutes = comparison.foundRoutes.filter((each) => each !== found);
}

/** Without the default route that an edit replaces, and without the host route that makes its gateway on-link. */
function withoutGateway(routes: readonly Route[], link: string): readonly Route[] {
  const replaced = replacedDefaults(routes, link);
  return routes.filter(
    (route) => !replaced.includes(route) && !replaced.some((one) => isRouteToGateway(route, one)),
  );
}

/** The default routes that an edit of the gateway on a link replaces: the only one, else those of the link. */
function replacedDefaults(routes: readonly Route[], link: string): readonly Route[] {
  const defaults = routes.filter(isDefaultRoute);
  return defaults.length === 1 ? defaults : defaults.filter((each) => each.link === link);
}

function accountGateway(comparison: Comparison, edit: ConfigurationEdit & { kind: "gateway" }): void {
  const { gateway, link } = edit;
  if (gateway === null) return;
  const helper = comparison.foundRoutes.find((route) => isRouteToGateway(route, edit));
  const found = comparison.foundRoutes.find(
    (route) =>
      isDefaultRoute(route) &&
      route.gateway === gateway &&
      (route.link === null || route.link === link) &&
      (edit.isOnlink ? route.isOnlink || helper !== undefined : !route.isOnlink),
  );
  if (found === undefined) {
    const text = `default via ${formatIPv4(gateway)} dev ${link}${edit.isOnlink ? " onlink" : ""}`;
    comparison.differences.push({ kind: "missing", text });
    return;
  }
  const isStaying = comparison.routes.some((route) => isRouteToGateway(route, edit));
  comparison.foundRoutes = comparison.foundRoutes.filter(
    (each) => each !== found && (isStaying || each !== helper),
  );
}

function mtuTexts(mtus: ReadonlyMap<LinkName, number>): readonly string[] {
  return [...mtus].map(([link, mtu]) => `mtu ${mtu} dev ${link}`).sort();
}

function flagText(flags: Flags, flag: keyof Flags): readonly string[] {
  return flags[flag] === null ? [] : [`${flag} ${flags[flag]}`];
}

function differ(wanted: readonly string[], found: readonly string[]): readonly FactDifference[] {
  const lost = without(wanted, found).map((text) => ({ kind: "missing", text }) as const);
  const added = without(found, wanted).map((text) => ({ kind: "unasked", text }) as const);
  if (lost.length + added.length > 0) return [...lost, ...added];
  const at = wanted.findIndex((text, index) => text !== found[index]);
  return at < 0 ? [] : [{ kind: "unasked", text: `another place in the order for ${wanted[at] ?? ""}` }];
}

/** The texts of the first list that the second does not have, counted. */
export function without(texts: readonly string[], taken: readonly string[]): readonly string[] {
  const left = new Map<string, number>();
  for (const text of taken) left.set(text, (left.get(text) ?? 0) + 1);
  return texts.filter((text) => {
    const count = left.get(text) ?? 0;
    left.set(text, count - 1);
    return count <= 0;
  });
}
