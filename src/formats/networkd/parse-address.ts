import { ipv6SettingOf, parseScope } from "#formats/reading/index.js";
import { type DeclaredAddress, type DeclaredIpv6, type Placed, readBoolean } from "#formats/systemd/index.js";
import { isZeroIPv4, parseCidr, parseIPv4 } from "#ip/index.js";
import { readIpv6Address, type Scope } from "#model/index.js";
import { ADDRESS_KEYS } from "./known-keys.js";
import { networkdIssue } from "./messages.js";
import { closeSettings, type Settings, takeAll, takeBoolean, takeParsed, takeText } from "./settings.js";

/** Where facts other than IPv4 addresses go. */
interface Beside {
  readonly ipv6: DeclaredIpv6[];
  readonly dynamic: Placed<string>[];
}

/** Reads the `Address=` lines of `[Network]`. */
export function parseNetworkAddresses(network: Settings | null, beside: Beside): readonly DeclaredAddress[] {
  return takeAll(network, "Address").flatMap(
    (entry) => readAddress({ value: entry.value, source: entry.source }, network, beside) ?? [],
  );
}

function readAddress(
  text: Placed<string>,
  settings: Settings | null,
  beside: Beside,
): DeclaredAddress | null {
  const { value, source } = text;
  const isBare = parseIPv4(value) !== null;
  if (isBare) settings?.issues.push(networkdIssue("no-prefix-length", source, value));
  const cidr = parseCidr(isBare ? `${value}/32` : value);
  if (cidr !== null && isZeroIPv4(cidr.address)) beside.dynamic.push({ value: "address-pool", source });
  else if (cidr !== null) return { ip: cidr.address, length: cidr.length, source };
  else if (value.includes(":")) beside.ipv6.push(ipv6Address(text, settings));
  else
    settings?.issues.push(
      networkdIssue("wrong-value", source, "an address with its prefix length", "Address", value),
    );
  return null;
}

/** What an `[Address]` section of IPv6 may say without changing what `ip` sees of the address. */
const PLAIN_IPV6: ReadonlySet<string> = new Set(["Address", "DuplicateAddressDetection", "Label"]);

function ipv6Address({ value, source }: Placed<string>, settings: Settings | null): DeclaredIpv6 {
  const isPlain = settings?.section !== "Address" || settings.entries.every(({ key }) => PLAIN_IPV6.has(key));
  const address = isPlain ? readIpv6Address(value) : null;
  return { kind: "address", text: value, source, ...ipv6SettingOf(address) };
}

/** Reads a scope; networkd does not have the name `universe`. */
export function readScope(text: string): Scope | null {
  return text === "universe" ? null : parseScope(text);
}

/** Reads one `[Address]` section. */
export function parseAddressSection(settings: Settings, beside: Beside): DeclaredAddress | null {
  const text = takeText(settings, "Address");
  const address = text === null ? null : readAddress(text, settings, beside);
  if (text?.value.includes(":") === true) return null;
  const peer = takeParsed(settings, "Peer", "an IPv4 address", readPeer);
  const broadcast = takeParsed(settings, "Broadcast", "`yes`, `no` or an IPv4 address", readBroadcast);
  const scope = takeParsed(settings, "Scope", "a scope such as `global` or `link`", readScope);
  const addsPrefixRoute = takeBoolean(settings, "AddPrefixRoute");
  closeSettings(settings, ADDRESS_KEYS);
  if (text === null)
    settings.issues.push(networkdIssue("missing-key", settings.source, "Address", "Address"));
  if (address === null) return null;
  return {
    ...address,
    length: peer?.value.length ?? address.length,
    peer: peer?.value.ip ?? null,
    broadcast: broadcast?.value ?? "default",
    scope: scope?.value ?? null,
    hasNoPrefixRoute: addsPrefixRoute?.value === false,
  };
}

function readPeer(
  text: string,
): { readonly ip: DeclaredAddress["ip"]; readonly length: number | null } | null {
  const bare = parseIPv4(text);
  if (bare !== null) return { ip: bare, length: null };
  const cidr = parseCidr(text);
  return cidr === null ? null : { ip: cidr.address, length: cidr.length };
}

function readBroadcast(text: string): DeclaredAddress["broadcast"] | null {
  const isSet = readBoolean(text);
  if (isSet !== null && text !== "0" && text !== "1") return isSet ? "default" : "none";
  return parseIPv4(text);
}
