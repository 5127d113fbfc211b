import { familyOfText, parseScope, readIn } from "#formats/reading/index.js";
import { type DeclaredAddress, type Placed, readBoolean } from "#formats/systemd/index.js";
import type { Scope } from "#model/index.js";
import {
  classfulLength,
  type Ip,
  isIPv6,
  isZeroIp,
  parseIPv4,
  parseIp,
  parseIpCidr,
} from "#model/ip/index.js";
import type { NetworkAddress } from "./document.js";
import { ADDRESS_KEYS } from "./known-keys.js";
import { listSections } from "./list-sections.js";
import { say } from "./messages.js";
import { hasRelease, RELEASE } from "./platform.js";
import {
  closeSettings,
  type OpenFile,
  type Settings,
  takeBoolean,
  takeNumber,
  takeParsed,
  takeText,
} from "./settings.js";

/** The static addresses of a file. */
export interface Addresses {
  readonly fixed: NetworkAddress[];
  /** `0.0.0.0/24` or `::/64`, which ask networkd to choose a network. */
  readonly chosen: NetworkAddress[];
}

/** Reads `Address=` in `[Network]` and the `[Address]` sections; a section with an invalid value is dropped entirely. */
export function parseAddresses(file: OpenFile): Addresses {
  const found: Addresses = { fixed: [], chosen: [] };
  for (const settings of listSections(file, "Address", "Address")) {
    const text = takeText(settings, "Address");
    if (mixesFamilies(settings)) settings.issues.push(say.addressFamilies(settings.source));
    else if (text === null) settings.issues.push(say.missingKey(settings.source, "Address", "Address"));
    else
      addAddress(
        found,
        readIn(familyOfText(text.value), file.issues, () => parseAddress(settings)),
      );
  }
  return { ...found, fixed: withoutDuplicates(found.fixed) };
}

/** The first `Address=` or `Peer=` of a section sets its family (networkd-address.c, config_parse_address). */
function mixesFamilies({ entries }: Settings): boolean {
  const ends = entries.filter(({ key }) => key === "Address" || key === "Peer");
  return new Set(ends.map(({ value }) => value.includes(":"))).size > 1;
}

/** Of two equal addresses the later counts (networkd-address.c, network_drop_invalid_addresses). */
function withoutDuplicates(addresses: readonly NetworkAddress[]): NetworkAddress[] {
  const keyOf = ({ ip, length, peer }: NetworkAddress): string => `${ip}/${length} ${peer}`;
  const last = new Map(addresses.map((address) => [keyOf(address), address]));
  return addresses.filter((address) => last.get(keyOf(address)) === address);
}

function addAddress({ fixed, chosen }: Addresses, address: NetworkAddress | null): void {
  if (address !== null) (isZeroIp(address.ip) ? chosen : fixed).push(address);
}

/** IPv4 treats a deprecated address like any other. */
function takeLifetime(settings: Settings, ip: Ip): Pick<NetworkAddress, "isDeprecated"> {
  return isIPv6(ip) && takeText(settings, "PreferredLifetime")?.value === "0" ? { isDeprecated: true } : {};
}

function parseAddress(settings: Settings): NetworkAddress | null {
  const own = takeParsed(settings, "Address", "an address with a prefix length", readEnd);
  const peer = takeParsed(settings, "Peer", "an address", readEnd);
  const broadcast = takeParsed(settings, "Broadcast", "`yes`, `no` or an IPv4 address", readBroadcast);
  const scope = takeParsed(settings, "Scope", "a scope such as `global` or `link`", readScope);
  // The older key means the opposite of its name.
  const hasNoPrefixRoute =
    takeBoolean(settings, "PrefixRoute")?.value ?? takeBoolean(settings, "AddPrefixRoute")?.value === false;
  const metric = takeNumber(settings, "RouteMetric")?.value ?? 0;
  takeParsed(settings, "Label", "at most 15 characters", (text) => (text.length < 16 ? text : null));
  closeSettings(settings, ADDRESS_KEYS);
  if (own === null || settings.refused.size > 0) return null;
  // Both keys set the same prefix length.
  const isPeerLast =
    settings.entries.findLast(({ key }) => key === "Address" || key === "Peer")?.key === "Peer";
  return {
    ip: own.value.ip,
    length: lengthOf(isPeerLast ? (peer ?? own) : own, settings),
    source: own.source,
    peer: peer?.value.ip ?? null,
    broadcast: broadcast?.value ?? "default",
    scope: scope?.value ?? null,
    hasNoPrefixRoute,
    ...takeLifetime(settings, own.value.ip),
    ...(metric === 0 ? {} : { metric }),
  };
}

interface End {
  readonly ip: Ip;
  readonly length: number | null;
  readonly text: string;
}

function readEnd(text: string): End | null {
  const bare = parseIp(text);
  if (bare !== null) return { ip: bare, length: null, text };
  const cidr = parseIpCidr(text);
  return cidr === null ? null : { ip: cidr.address, length: cidr.length, text };
}

function lengthOf({ value: { ip, length, text }, source }: Placed<End>, { host, issues }: Settings): number {
  if (length !== null) return length;
  const isHostLength =
    hasRelease(host, RELEASE.hostLength) ?? (host === undefined || host.os === "nixos" ? true : null);
  if (isIPv6(ip)) {
    // Only systemd 253 and later are known to take it as /128.
    if (isHostLength !== true) issues.push(say.unmodelledKey(source, "Address", `Address=${text}`));
    return 128;
  }
  const ofClass = classfulLength(ip);
  if (isHostLength === null) issues.push(say.lengthByRelease(source, text, ofClass));
  else issues.push(say.noPrefixLength(source, text, isHostLength ? 32 : ofClass));
  return isHostLength === false ? ofClass : 32;
}

/** Reads a scope; networkd does not have the name `universe`. */
export function readScope(text: string): Scope | null {
  return text === "universe" ? null : parseScope(text);
}

function readBroadcast(text: string): DeclaredAddress["broadcast"] | null {
  const isSet = readBoolean(text);
  if (isSet !== null) return isSet ? "default" : "none";
  return parseIPv4(text);
}
