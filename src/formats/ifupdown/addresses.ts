import { parseLength } from "#formats/reading/index.js";
import type { Scope, Source } from "#model/index.js";
import { linkName, operation } from "#model/index.js";
import {
  broadcastOf,
  type Cidr,
  classfulLength,
  DEFAULT_PREFIX,
  type Ip,
  isLoopbackIp,
  parseCidr,
  parseIPv4,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { type AddressDetails, addressDetails } from "./address-details.js";
import type { IfaceStanza, InterfaceOption } from "./document.js";
import { addStep, type IfupdownDraft } from "./draft.js";
import { linesOf } from "./interfaces.js";
import { addIpv6Address, addIpv6Gateway } from "./ipv6.js";
import { say } from "./messages.js";

/** Where the addresses of a stanza go. */
interface Place {
  readonly link: string;
  readonly unit: string;
}

/** Stanzas that a tool takes as one. */
interface Group extends Place {
  readonly stanzas: readonly IfaceStanza[];
  readonly hasNoAddresses?: boolean;
}

/** Adds the IPv4 addresses of some stanzas, then their default routes; IPv6 ones are recorded separately. */
export function addAddresses({ stanzas, hasNoAddresses, ...place }: Group, draft: IfupdownDraft): void {
  const all = addressDetails(hasNoAddresses === true ? [] : stanzas, draft.flavour);
  const lines = stanzas.flatMap((stanza) => stanza.options.map((option) => ({ ...place, stanza, option })));
  for (const { option, ...line } of lines) {
    const details = all.get(option);
    if (details === undefined) continue;
    if (isIpv6(option, draft)) addIpv6Address({ ...line, option: withoutRemark(option) }, details, draft);
    else addAddress({ ...place, details }, option, draft);
  }
  const [metric = null] = stanzas.flatMap((stanza) => linesOf(stanza, "metric"));
  for (const { option, ...line } of lines.filter((each) => each.option.name.text === "gateway")) {
    if (isIpv6(option, draft)) addIpv6Gateway({ ...line, option: withoutRemark(option) }, metric, draft);
    else addGateway({ ...place, metric }, option, draft);
  }
}

/** ifupdown2 gives a link no address at all if it cannot read one of them, so an IPv6 one must be well formed there. */
function isIpv6(option: InterfaceOption, { flavour }: IfupdownDraft): boolean {
  const { text } =
    flavour === "ifupdown2" && option.name.text === "address" ? option.value : withoutRemark(option).value;
  if (flavour === "ifupdown") return text.includes(":");
  return text.includes(":") && (option.name.text !== "address" || /^[\da-f:.]+(?:\/\d+)?$/i.test(text));
}

function withoutRemark(option: InterfaceOption): InterfaceOption {
  const at = option.value.text.search(/[ \t]#/);
  return at === -1
    ? option
    : { ...option, value: { ...option.value, text: option.value.text.slice(0, at).trimEnd() } };
}

/** Reads a line with an integer value, or reports it; null if it is missing or invalid. */
export function readNumber(
  option: InterfaceOption | null,
  expected: string,
  draft: IfupdownDraft,
): number | null {
  if (option === null) return null;
  const { text } = option.value;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  draft.issues.push(say.badValue(option, expected));
  return null;
}

/** Reads a line that is an IPv4 address, or reports it. */
export function readIPv4(option: InterfaceOption | null, draft: IfupdownDraft): Ip | null {
  const address = option === null ? null : parseIPv4(option.value.text);
  if (option !== null && address === null) draft.issues.push(say.badValue(option, "an IPv4 address"));
  return address;
}

function addAddress(
  place: Place & { readonly details: AddressDetails },
  option: InterfaceOption,
  draft: IfupdownDraft,
): void {
  const { netmask, broadcast, scope, pointopoint } = place.details;
  const cidr = readAddress(netmask, option, draft);
  // The kernel takes 0.0.0.0 and adds nothing.
  if (cidr === null || cidr.address === UNSPECIFIED) return;
  const ip = cidr.address;
  // With a peer the length is the peer's.
  const peer =
    pointopoint === null || draft.flavour === "ifupdown" ? null : parseCidr(pointopoint.value.text);
  const length = pointopoint === null ? cidr.length : (peer?.length ?? 32);
  const { source } = option.value;
  const added = operation.address({
    link: linkName(place.link),
    ip,
    length,
    peer: peer?.address ?? readIPv4(pointopoint, draft),
    broadcast: readBroadcast(broadcast, cidr, draft),
    scope:
      scope === null && isLoopbackIp(ip) && draft.flavour === "ifupdown" ? "host" : readScope(scope, draft),
    source,
  });
  addStep(draft, { kind: "address-add", address: added }, { unit: place.unit, source });
}

function readAddress(
  netmask: InterfaceOption | null,
  option: InterfaceOption,
  draft: IfupdownDraft,
): Cidr | null {
  // ifupdown splits the line at the slash, so a trailing comment stays with the length.
  const cidr = parseCidr((draft.flavour === "ifupdown" ? withoutRemark(option) : option).value.text);
  // If both a length and a netmask are given, ifupdown uses the netmask (inet.defn, compute_v4_mask) and ifupdown2 the length.
  if (cidr !== null && (netmask === null || draft.flavour === "ifupdown2")) return cidr;
  const ip = cidr?.address ?? readIPv4(option, draft);
  if (ip === null) return null;
  if (netmask !== null) {
    const length = parseLength(netmask.value.text);
    if (length === null)
      draft.issues.push(say.badValue(netmask, "a netmask or a prefix length from 0 to 32"));
    return length === null ? null : { address: ip, length };
  }
  return { address: ip, length: draft.flavour === "ifupdown2" ? 32 : classfulLength(ip) };
}

/**
 * ifupdown computes a broadcast address for every length (255.255.255.255 for a /31); iproute2 computes `+` up to a /30; ifupdown2 sets
 * none.
 */
function readBroadcast(
  option: InterfaceOption | null,
  { address, length }: Cidr,
  draft: IfupdownDraft,
): Ip | null {
  if (option === null && draft.flavour === "ifupdown")
    return broadcastOf(address, length === 31 ? 0 : length);
  const text = option?.value.text ?? "-";
  const computed = length <= 30 ? broadcastOf(address, length) : null;
  if (text === "-") return null;
  if (text === "+") return computed;
  const written = readIPv4(option, draft);
  // Hosters write the address itself for a /32.
  const isUsual = written === computed || (length === 32 && written === address);
  if (option !== null && written !== null && !isUsual) draft.issues.push(say.broadcast(option));
  return written;
}

function readScope(option: InterfaceOption | null, draft: IfupdownDraft): Scope {
  const text = option?.value.text ?? "global";
  const scope = (["global", "site", "link", "host", "nowhere"] as const).find((name) => name === text);
  if (scope === undefined && option !== null)
    draft.issues.push(say.badValue(option, "`global`, `site`, `link` or `host`"));
  return scope ?? "global";
}

/** Both tools add the default route `onlink`: ifupdown's inet.defn, ifupdown2's lib/iproute2.py, which also says `proto kernel`. */
function addGateway(
  place: Place & { readonly metric: InterfaceOption | null },
  option: InterfaceOption,
  draft: IfupdownDraft,
): void {
  // ifupdown passes the line to a shell, where a comment hides the rest of the command.
  const bare = draft.flavour === "ifupdown" ? withoutRemark(option) : option;
  const gateway = readIPv4(bare, draft);
  const metric = readNumber(place.metric, "a number", draft) ?? 0;
  if (gateway === null) return;
  const source: Source = option.value.source;
  const route = operation.route({
    destination: DEFAULT_PREFIX,
    gateway,
    ...(bare === option ? { link: linkName(place.link), metric, isOnlink: true } : {}),
    protocol: draft.flavour === "ifupdown2" ? "kernel" : "boot",
    source,
  });
  addStep(draft, { kind: "route-add", route }, { unit: place.unit, source });
}
