import { fingerprint } from "#formats/editing/index.js";
import { matchesGlob, matchPorts } from "#formats/reading/index.js";
import {
  groupBy,
  type HostFacts,
  type Issue,
  type KnownPort,
  type LinkName,
  linkName,
} from "#model/index.js";
import { say } from "./messages.js";
import type { Profile } from "./profile.js";

/** A profile that a boot activates, with its link and the links that it names. */
export interface ActiveProfile {
  readonly link: LinkName;
  readonly profile: Profile;
  readonly controller: LinkName | null;
  /** The lower link of a VLAN. */
  readonly lower: LinkName | null;
}

/** The context for choosing profiles. */
export interface Choosing {
  readonly host: HostFacts | undefined;
  /** All profiles of the host are there. */
  readonly isFolder: boolean;
  readonly issues: Issue[];
}

type Chosen = Map<LinkName, Profile>;

/** Chooses a profile for each link, as a boot does: the matching autoconnect profile with the highest priority. */
export function chooseProfiles(all: readonly Profile[], choosing: Choosing): readonly ActiveProfile[] {
  const { issues } = choosing;
  const wanted = atBoot(all, issues).toSorted((a, b) => b.priority - a.priority);
  const chosen: Chosen = new Map();
  const cards = nicsOf(all, choosing.host);
  const forNics = wanted.filter(needsNic);
  // A profile that matches any NIC gets what the others of its priority leave.
  forNics.sort((a, b) => b.priority - a.priority || Number(isLoose(a)) - Number(isLoose(b)));
  for (const profile of forNics) takeNic(profile, cards, chosen, choosing);
  const lowerOf = (profile: Profile): LinkName | null => findLower(profile, { all, chosen, cards });
  const active = wanted.filter((one) => !needsNic(one) || [...chosen.values()].includes(one));
  for (const profile of active.filter((one) => !needsNic(one) && isCalled(one, active))) {
    const link = madeLink(profile, lowerOf(profile));
    if (link === null) issues.push(unknownLink(profile, "it sets no interface name"));
    else take(profile, link, chosen, issues);
  }
  return [...chosen]
    .sort(([a], [b]) => compareNames(a, b))
    .flatMap(([link, profile]) => {
      const controller = findController(profile, chosen, choosing);
      if (profile.controller !== null && controller === null) return [];
      return [{ link, profile, controller, lower: lowerOf(profile) }];
    });
}

/** With the MAC address that would settle it, or `*` if any NIC would. `init` adds such a NIC. */
function unknownLink(profile: Profile, found: string): Issue {
  const label = profile.match.mac ?? (needsNic(profile) && isLoose(profile) ? "*" : null);
  return say.unknownLinkName(profile.source, profile.id, found, label);
}

let collator: Intl.Collator | undefined;

/** `localeCompare` with options builds a collator for each call. */
function compareNames(a: string, b: string): number {
  collator ??= new Intl.Collator("en", { numeric: true });
  return collator.compare(a, b);
}

/** A port brings up its controller, and a controller brings up its ports if configured to. */
function atBoot(all: readonly Profile[], issues: Issue[]): readonly Profile[] {
  for (const [first, second] of groupBy(all, ({ uuid }) => uuid?.value.toLowerCase()).values()) {
    if (first?.uuid && second?.uuid) issues.push(say.sameUuid(second.uuid.source, first.source.file));
  }
  const wanted = new Set(all.filter(({ whyNotAtBoot, type }) => whyNotAtBoot === null && type !== "vpn"));
  for (const profile of wanted) {
    const controllers = controllersOf(profile, all);
    if (controllers[0] !== undefined && !controllers.some((one) => wanted.has(one)))
      wanted.add(controllers[0]);
    if (profile.takesPorts) for (const port of all.filter((one) => isPortOf(one, profile))) wanted.add(port);
  }
  for (const { source, id, name, whyNotAtBoot } of all.filter((profile) => !wanted.has(profile)))
    issues.push(say.notAtBoot(source, id, whyNotAtBoot ?? "VPNs do not start automatically", name));
  return [...wanted];
}

function controllersOf(port: Profile, all: readonly Profile[]): readonly Profile[] {
  return port.controller === null ? [] : all.filter((one) => isPortOf(port, one));
}

/** A port that has lost its NIC does not bring up its controller. */
function isCalled(profile: Profile, active: readonly Profile[]): boolean {
  return (
    profile.whyNotAtBoot === null || active.some((one) => isPortOf(one, profile) || isPortOf(profile, one))
  );
}

function isPortOf({ controller }: Profile, { name, uuid }: Profile): boolean {
  return controller !== null && (controller.value === name || controller.value === uuid?.value);
}

function needsNic({ device }: Profile): boolean {
  return device.kind === "ethernet" || device.kind === "wifi";
}

function isLoose({ name, match }: Profile): boolean {
  return name === null && match.mac === null;
}

/** The fleet's ports that no profile creates, and the NICs that profiles name. */
function nicsOf(all: readonly Profile[], host: HostFacts | undefined): readonly KnownPort[] {
  const made = new Set(all.flatMap((profile) => (needsNic(profile) ? [] : madeLink(profile, null))));
  const named = all.flatMap(({ name, device }) =>
    name !== null && (device.kind === "ethernet" || (device.kind === "wifi" && host === undefined))
      ? [{ name: linkName(name), mac: null, driver: null }]
      : [],
  );
  const known = (host?.ports ?? []).filter(({ name }) => !made.has(name) && !/\.\d+$/.test(name));
  return [...new Map([...named, ...known].map((nic) => [nic.name, nic])).values()];
}

function takeNic(profile: Profile, nics: readonly KnownPort[], chosen: Chosen, choosing: Choosing): void {
  const { host, issues } = choosing;
  const isRadio = profile.device.kind === "wifi";
  // The prefix of kernel and udev names for Wi-Fi NICs.
  const ofKind = nics.filter(({ name }) => name === profile.name || name.startsWith("wl") === isRadio);
  const isLeft = ({ name }: KnownPort): boolean => (chosen.get(name)?.priority ?? -1000) <= profile.priority;
  const fitting = (answer: boolean | null): readonly KnownPort[] =>
    ofKind.filter((nic) => fitsNic(profile, nic, host) === answer);
  const [sure, open] = [fitting(true).filter(isLeft), fitting(null).filter(isLeft)];
  const free = sure.filter(({ name }) => !chosen.has(name));
  const links = (free.length > 0 ? free : sure).map(({ name }) => name);
  const unknown = (found: string): unknown => issues.push(unknownLink(profile, found));
  if (open.length > 0) unknown(`\`${open[0]?.name}\` may or may not match`);
  else if (free.length > 1 && !profile.isForSeveral)
    unknown(`both \`${links[0]}\` and \`${links[1]}\` match`);
  else if (links.length > 0) for (const link of links) take(profile, link, chosen, issues);
  else if (fitting(true).length + fitting(null).length > 0)
    issues.push(say.notAtBoot(profile.source, profile.id, "another profile has a higher priority"));
  else if (ofKind.length === 0 && !isRadio) unknown("no interface of this type is known");
  else issues.push(say.noDevice(profile.source, profile.id, isRadio ? radioOf(profile) : []));
}

/** The likeliest name of a Wi-Fi profile's NIC, and the profile's IPv4 method. `init` decides by these whether to add the NIC. */
function radioOf({ name, id, ipv4 }: Profile): readonly string[] {
  return [name ?? (/^wl\w{1,13}$/.test(id) ? id : "wlan0"), ipv4.method.value];
}

/** Which of two profiles was used last is recorded in /var/lib/NetworkManager/timestamps, not in a keyfile. */
function take(profile: Profile, link: LinkName, chosen: Chosen, issues: Issue[]): void {
  const other = chosen.get(link);
  const meaningOf = ({ ipv4, mtu, controller, device }: Profile): string =>
    fingerprint([ipv4, mtu, controller, device]);
  if (other === undefined) chosen.set(link, profile);
  else if (other.priority === profile.priority && meaningOf(other) !== meaningOf(profile))
    issues.push(say.samePriority(profile.source, link, other.id, profile.id));
}

function madeLink({ name, device }: Profile, lower: LinkName | null): LinkName | null {
  if (device.kind === "loopback") return linkName("lo");
  if (device.kind === "dialled" && (device.parent === null || name === null))
    return linkName(device.protocol === "pppoe" ? "ppp0" : "wwan0");
  if (device.kind !== "vlan") return name === null ? null : linkName(name);
  if (name !== null) return linkName(name);
  const parent = lower ?? device.parent?.value;
  // The parent's name is cut to make room; nm_utils_new_vlan_name.
  return parent === undefined
    ? null
    : linkName(`${parent.slice(0, 14 - String(device.id).length)}.${device.id}`);
}

const UUID = /^[\da-f]{8}-[\da-f-]{27}$/i;

function findLower(
  { device, match }: Profile,
  known: { readonly all: readonly Profile[]; readonly chosen: Chosen; readonly cards: readonly KnownPort[] },
): LinkName | null {
  if (device.kind !== "vlan") return null;
  if (device.parent === null) return known.cards.find(({ mac }) => mac === match.mac)?.name ?? null;
  const { value } = device.parent;
  if (!UUID.test(value)) return linkName(value);
  const parent = known.all.find(({ uuid }) => uuid?.value === value);
  const name = [...known.chosen].find(([, profile]) => profile === parent)?.[0] ?? parent?.name ?? null;
  return name === null ? null : linkName(name);
}

function findController(profile: Profile, chosen: Chosen, { isFolder, issues }: Choosing): LinkName | null {
  if (profile.controller === null) return null;
  const { value, source } = profile.controller;
  const found = [...chosen].find(([link, other]) => link === value || isPortOf(profile, other))?.[0];
  if (found !== undefined) return found;
  if (isFolder) issues.push(say.unknownController(source, value, profile.id));
  else if (!UUID.test(value)) return linkName(value);
  else issues.push(say.notModelled(source, "a controller whose profile is in another file"));
  return null;
}

/** Whether a profile matches a NIC; null if too little is known about the NIC. */
function fitsNic({ name, match }: Profile, nic: KnownPort, host: HostFacts | undefined): boolean | null {
  const answers = [
    name === null || name === nic.name,
    fitsPatterns(match.names, nic.name),
    fitsPatterns(match.drivers, nic.driver),
    match.isOpen && name === null ? null : true,
    // A profile that has both was written for one NIC.
    name !== null && nic.mac === null ? true : fitsMac(match, nic, host),
  ];
  if (answers.includes(false)) return false;
  return answers.includes(null) ? null : true;
}

function fitsMac({ mac, excludedMacs }: Profile["match"], nic: KnownPort, host: HostFacts | undefined) {
  if (nic.mac !== null) return (mac === null || mac === nic.mac) && !excludedMacs.includes(nic.mac);
  if (mac === null) return excludedMacs.length === 0 ? true : null;
  return matchPorts(host, { macs: [mac] }).sure.length > 0 ? false : null;
}

/**
 * All patterns with `&` must match, and one of the others; `!` inverts a pattern, and on its own means `&!`. nm-core-utils.c,
 * nm_wildcard_match_check.
 */
function fitsPatterns(patterns: readonly string[], value: string | null): boolean | null {
  if (patterns.length === 0) return true;
  if (value === null) return null;
  const evaluated = patterns.map((pattern) => {
    const [signs = "", kind, not] = /^([&|]?)(!?)\\*/.exec(pattern) ?? [];
    const isNeeded = kind === "&" || (kind === "" && not === "!");
    return { isNeeded, fits: matchesGlob(pattern.slice(signs.length), value) !== (not === "!") };
  });
  const optional = evaluated.filter(({ isNeeded }) => !isNeeded);
  const hasOptional = optional.length === 0 || optional.some(({ fits }) => fits);
  return hasOptional && evaluated.every(({ isNeeded, fits }) => fits || !isNeeded);
}
