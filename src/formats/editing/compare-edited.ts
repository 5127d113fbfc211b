import {
  type Address,
  type BootStep,
  configurationIn,
  describeHostDifference,
  diffLists,
  groupBy,
  type HostConfiguration,
  type HostLists,
  isDefaultRoute,
  isSameButSource,
  isSameValue,
  type LinkName,
  routeText,
} from "#model/index.js";
import {
  defaultPrefix,
  FAMILIES,
  type Family,
  familyOf,
  formatPrefix,
  hostPrefix,
  IPV4,
  IPV6,
  isIPv6,
  prefix,
  samePrefix,
} from "#model/ip/index.js";
import { companionSteps } from "./address-companions.js";
import { compareSettings, withoutSysctls } from "./compare-settings.js";
import {
  addressOfStep,
  addressText,
  type Fact,
  type FactDifference,
  isUsualBroadcast,
  mtusOf,
  otherFacts,
  routeOfStep,
  writtenSteps,
} from "./configuration-facts.js";
import { matchDhcp, withoutDhcpEffects, withoutSwitched } from "./dhcp.js";
import {
  type AddressEdit,
  type Edit,
  type GatewayEdit,
  isFlagEdit,
  isItemEdit,
  isSettingEdit,
  type RouteEdit,
} from "./edit.js";
import { isRouteToGateway, linkOfOperation, mtuSteps, stepsOf, stepsOfLink } from "./facts.js";
import { familiesIn, familyOfEdit } from "./family.js";
import { type Flags, flagsOf, withFlag } from "./flags.js";
import { formatRoute } from "./keys.js";
import { newMtus } from "./new-mtus.js";

/** The steps of both sides that the edits explain. All others have to be the same. */
interface Matching {
  readonly before: HostConfiguration;
  readonly after: HostConfiguration;
  readonly removed: ReadonlySet<BootStep>;
  readonly added: Set<BootStep>;
  /** Maps a removed step to the added step that must take its position. */
  readonly replaced: Map<BootStep, BootStep>;
}

/**
 * Compares a configuration with the expected result of applying the edits to another. Every unedited fact must be unchanged and in the
 * same order, and a replaced address keeps its position. New facts may be anywhere. Values that a file may leave to the kernel are
 * unconstrained (an unspecified route metric, the link of a route with a gateway, the MTU of a stacked link). Empty if the two are
 * equivalent.
 *
 * @param comparesSettings whether DNS and stated sysctls count. Other edits may take them along, as when one variable names both an
 * address that is renumbered and the DNS server.
 */
export function compareEdited(
  before: HostConfiguration,
  edits: readonly Edit[],
  after: HostConfiguration,
  { comparesSettings = edits.some(isSettingEdit) } = {},
): readonly FactDifference[] {
  // One stated sysctl may add, remove or reorder the steps of others, so only the stated values are compared.
  const setsSysctl = edits.some(({ subject }) => subject === "sysctl");
  const old = setsSysctl ? withoutSysctls(before) : before;
  const next = setsSysctl ? withoutSysctls(after) : after;
  const families = edits.some((edit) => familyOfEdit(edit) === IPV6) ? FAMILIES : familiesIn(before, after);
  const differences = families.flatMap((family) =>
    compareViews(configurationIn(old, family), edits, configurationIn(next, family), family),
  );
  if (comparesSettings) differences.push(...compareSettings(before, edits, after));
  return [...new Map(differences.map((each) => [`${each.kind} ${each.text}`, each])).values()];
}

function compareViews(
  before: HostConfiguration,
  all: readonly Edit[],
  after: HostConfiguration,
  family: Family,
): readonly FactDifference[] {
  const edits = all.filter(
    (edit) => (familyOfEdit(edit) ?? (/^(?:dhcp|gateway)$/.test(edit.subject) ? IPV4 : family)) === family,
  );
  const removed = new Set(edits.flatMap((edit) => oldSteps(before, edit)));
  const matching: Matching = { before, after, removed, added: new Set(), replaced: new Map() };
  const absent = edits.flatMap((edit) => matchEdit(matching, edit) ?? []);
  const { added, replaced } = matching;
  const plain = (steps: readonly BootStep[]) => withoutDhcpEffects(steps, all, [before, after]);
  const expected = plain(restOf(before, removed, replaced));
  const read = plain(restOf(after, added, new Map([...replaced.values()].map((step) => [step, step]))));
  const resized = newMtus(after, edits);
  // Facts are put into words only to name a difference.
  const isSame = resized.size === 0 && areStepsSame(expected, read);
  const [written, wanted, found] = isSame ? [[], [], []] : [writtenSteps(before), expected, read];
  const flags = edits.filter(isFlagEdit);
  const options = { hasFlagEdits: flags.length > 0 };
  const differences: readonly FactDifference[] = [
    ...absent.map((text) => ({ kind: "missing", text, about: "edit" }) as const),
    ...compareLists(wanted, found),
    ...differ(mtuFacts(before, new Map([...mtusOf(written), ...resized])), mtuFacts(after, mtusOf(found))),
    ...differ(flagFacts(flags.reduce(withFlag, flagsOf(before.k3s))), flagFacts(flagsOf(after.k3s))),
    ...differ(
      otherFacts({ ...withoutSwitched(before, edits), steps: wanted }, options),
      otherFacts({ ...withoutSwitched(after, edits), steps: found }, options),
    ),
  ];
  return differences.length > 0 ? differences : differ(bootOrder(wanted, resized), bootOrder(found, resized));
}

function areStepsSame(wanted: readonly BootStep[], found: readonly BootStep[]): boolean {
  const isSame = ({ operation, unit, onRefusal }: BootStep, other?: BootStep): boolean =>
    onRefusal === other?.onRefusal &&
    (onRefusal === "continue" || unit === other.unit) &&
    isSameButSource(operation, other.operation);
  return wanted.length === found.length && wanted.every((step, at) => isSame(step, found[at]));
}

/** A gateway replaces the only default route, else those of its link, and the host routes that make their gateways on-link. */
function oldSteps(before: HostConfiguration, edit: Edit): readonly BootStep[] {
  if (isItemEdit(edit)) return stepsOf(before, edit, "from");
  if (edit.subject !== "gateway") return [];
  const steps = writtenSteps(before);
  const defaults = steps.flatMap(routeOfStep).filter(isDefaultRoute);
  const isOnly = new Set(defaults.map(routeText)).size === 1;
  const old = defaults.filter(({ link }) => isOnly || link === edit.link);
  return steps.filter((step) =>
    routeOfStep(step).some((route) => old.some((one) => route === one || isRouteToGateway(route, one))),
  );
}

/** Finds the new value of an edit among the steps. Returns its text if it is not there, else null. */
function matchEdit(matching: Matching, edit: Edit): string | null {
  if (edit.subject === "gateway") return matchGateway(matching, edit);
  if (edit.subject === "dhcp") return matchDhcp(matching.after, edit);
  if (!isItemEdit(edit) || edit.to === null || matchItem(matching, edit)) return null;
  return edit.subject === "route" ? formatRoute(edit.to) : `${formatPrefix(edit.to)} dev ${edit.link}`;
}

/** A gateway is on-link by its flag or by a host route. */
function matchGateway(matching: Matching, { link, to }: GatewayEdit): string | null {
  if (to === null) return null;
  const route = { ...to, destination: defaultPrefix(familyOf(to.gateway)), link, metric: null };
  const matches = (wanted: RouteEdit["to"]): boolean =>
    matchItem(matching, { subject: "route", link, from: null, to: wanted });
  const hostRoute = { ...route, destination: hostPrefix(to.gateway), gateway: null, isOnlink: false };
  // The files may state it although the platform adds it too.
  const hasHostRoute = [hostRoute, hostRoute].map(matches).includes(true);
  return matches(route) || (hasHostRoute && matches({ ...route, isOnlink: false }))
    ? null
    : formatRoute(route);
}

/** A replacement has the attributes of the old value. An addition has none, or those of a removed value whose line it took. */
function matchItem(
  { before, after, removed, added, replaced }: Matching,
  edit: AddressEdit | RouteEdit,
): boolean {
  if (stepsOf(before, edit, "to").some((step) => !removed.has(step) && step.habitOf === undefined))
    return true;
  const old = stepsOf(before, edit, "from");
  const candidates = stepsOf(after, edit, "to");
  const next = candidates.find((step) => !added.has(step) && step.habitOf === undefined);
  if (next === undefined) return false;
  const isHeir = (step: BootStep): boolean => keepsAttributes(step, next);
  if (!(old.length > 0 ? old.some(isHeir) : isPlain(next, after) || [...removed].some(isHeir))) return false;
  // A file that two others include has its steps twice.
  const copies = candidates.filter((step) => isSameValue(step, next));
  for (const [index, step] of copies.entries()) {
    added.add(step);
    if (edit.subject === "address" && old[index] !== undefined) replaced.set(old[index], step);
  }
  return true;
}

function keepsAttributes(old: BootStep, step: BootStep): boolean {
  const [[previous], [next]] = [addressOfStep(old), addressOfStep(step)];
  if (previous === undefined || next === undefined)
    return routeOfStep(old)[0]?.preferredSource === routeOfStep(step)[0]?.preferredSource;
  // From /31 on, the config formats set no broadcast address, or 255.255.255.255.
  const losesBroadcast =
    previous.broadcast !== null && next.broadcast === null && Math.max(previous.length, next.length) < 31;
  const isSame = (["peer", "scope", "hasNoPrefixRoute"] as const).every((key) => previous[key] === next[key]);
  return isSame && isUsualBroadcast(next) && !losesBroadcast;
}

function isPlain(step: BootStep, after: HostConfiguration): boolean {
  return (
    routeOfStep(step).every(({ preferredSource }) => preferredSource === null) &&
    addressOfStep(step).every((one) => one.peer === null && isUsualBroadcast(one) && hasNetwork(one, after))
  );
}

/** An address comes with a route to its network, added by the kernel or the platform's tool. */
function hasNetwork({ link, ip, length, hasNoPrefixRoute }: Address, after: HostConfiguration): boolean {
  if (!hasNoPrefixRoute || length === familyOf(ip).bits) return true;
  const implicitDefaults = stepsOfLink(after, link).filter(({ habitOf }) => habitOf !== undefined);
  return implicitDefaults
    .flatMap(routeOfStep)
    .some(({ preferredSource, destination }) =>
      isIPv6(ip) ? samePrefix(destination, prefix(ip, length)) : preferredSource === ip,
    );
}

/** The explicit steps, minus the edited ones and their companions, plus their replacements. */
function restOf(
  configuration: HostConfiguration,
  edited: ReadonlySet<BootStep>,
  inPlace: ReadonlyMap<BootStep, BootStep>,
): readonly BootStep[] {
  const companions = companionSteps(configuration.steps, [...edited]);
  return writtenSteps(configuration)
    .filter((step) => inPlace.has(step) || !(edited.has(step) || companions.has(step)))
    .map((step) => inPlace.get(step) ?? step);
}

/** The kernel decides which address is secondary. */
function compareLists(wanted: readonly BootStep[], found: readonly BootStep[]): readonly FactDifference[] {
  const listsOf = (steps: readonly BootStep[]): HostLists => ({
    addresses: steps.flatMap(addressOfStep),
    routes: steps.flatMap(routeOfStep),
  });
  const ignored = { kinds: ["route-order"], fields: { address: ["isSecondary"] } } as const;
  const differences = diffLists(listsOf(wanted), listsOf(found), ignored);
  const items = new Set<unknown>(
    differences.flatMap((each) => ("fields" in each ? [each.before, each.after] : [])),
  );
  const side = (kind: FactDifference["kind"], steps: readonly BootStep[]): readonly FactDifference[] =>
    steps.flatMap((about) =>
      [...addressOfStep(about), ...routeOfStep(about)]
        .filter((item) => items.has(item))
        .map((item) => ({ kind, about, text: "ip" in item ? addressText(item) : routeText(item) })),
    );
  if (items.size > 0) return [...side("missing", wanted), ...side("unasked", found)];
  return differences.map((each) => ({ kind: "unasked", about: "order", text: describeHostDifference(each) }));
}

function mtuFacts(configuration: HostConfiguration, mtus: ReadonlyMap<LinkName, number>): readonly Fact[] {
  return [...mtus.keys()].sort().map((link) => ({
    text: `mtu ${mtus.get(link)} dev ${link}`,
    about: mtuSteps(configuration, link)[0] ?? stepsOfLink(configuration, link)[0] ?? "edit",
  }));
}

function flagFacts(flags: Flags): readonly Fact[] {
  return Object.entries(flags).flatMap(([flag, value]) =>
    value === null ? [] : { text: `${flag} ${value}`, about: "k3s" },
  );
}

/** A route needs its address first, and a step that fails may end its script. */
function bootOrder(steps: readonly BootStep[], resized: ReadonlyMap<LinkName, number>): readonly Fact[] {
  return steps.flatMap((about) => {
    const { operation, unit, onRefusal } = about;
    const text = `${operation.kind} ${linkOfOperation(operation) ?? ""}`.trimEnd();
    return operation.kind === "link-mtu" && resized.size > 0
      ? []
      : { about, text, key: onRefusal === "continue" ? text : `${text} ${unit}` };
  });
}

function differ(wanted: readonly Fact[], found: readonly Fact[]): readonly FactDifference[] {
  const moved = wanted.find((fact, index) => keyOf(fact) !== keyOf(found[index]));
  if (moved === undefined && wanted.length === found.length) return [];
  const lost = without(wanted, found).map((fact) => ({ ...fact, kind: "missing" }) as const);
  const added = without(found, wanted).map((fact) => ({ ...fact, kind: "unasked" }) as const);
  if (moved === undefined || lost.length + added.length > 0) return [...lost, ...added];
  return [{ ...moved, kind: "unasked", text: `a different position for ${moved.text}` }];
}

/** The facts in the first list but not in the second, counting duplicates. */
function without(facts: readonly Fact[], taken: readonly Fact[]): readonly Fact[] {
  const left = new Map([...groupBy(taken, keyOf)].map(([key, same]) => [key, same.values()]));
  return facts.filter((fact) => left.get(keyOf(fact))?.next().done ?? true);
}

function keyOf(fact: Fact | undefined): string | undefined {
  return fact?.key ?? fact?.text;
}
