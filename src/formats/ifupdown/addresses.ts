import { onlyIn, parseIpOf, parseLength, readIn } from "#formats/reading/index.js";
import type { Scope, Source } from "#model/index.js";
import { linkName, operation } from "#model/index.js";
import {
  broadcastOf,
  type Cidr,
  classfulLength,
  defaultPrefix,
  type Family,
  IPV4,
  IPV6,
  type Ip,
  isLoopbackIp,
  parseIpCidr,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { type AddressDetails, addressDetails } from "./address-details.js";
import type { IfaceStanza, InterfaceOption } from "./document.js";
import { addStep, type IfupdownDraft } from "./draft.js";
import { linesOf } from "./interfaces.js";
import { say } from "./messages.js";

/** Where the addresses of a stanza go. */
interface Place {
  readonly link: string;
  readonly unit: string;
  readonly family: Family;
}

/** Stanzas that a tool takes as one. */
interface Group extends Omit<Place, "family"> {
  readonly stanzas: readonly IfaceStanza[];
  readonly hasNoAddresses?: boolean;
}

/** Adds the addresses of some stanzas, then their default routes. */
export function addAddresses({ stanzas, hasNoAddresses, ...place }: Group, draft: IfupdownDraft): void {
  const all = addressDetails(hasNoAddresses === true ? [] : stanzas, draft.flavour);
  const inFamily = (option: InterfaceOption, add: (line: InterfaceOption, family: Family) => void): void => {
    if (isIpv6(option, draft)) readIn(IPV6, draft.issues, () => add(withoutRemark(option), IPV6));
    else add(option, IPV4);
  };
  for (const [option, details] of all)
    inFamily(option, (line, family) => addAddress({ ...place, family, details }, line, draft));
  const [metric = null] = stanzas.flatMap((stanza) => linesOf(stanza, "metric"));
  for (const option of stanzas.flatMap((stanza) => linesOf(stanza, "gateway")))
    inFamily(option, (line, family) => addGateway({ ...place, family, metric }, line, draft));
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

/** Reads a line that is an address, or reports it. */
export function readIpLine(option: InterfaceOption | null, draft: IfupdownDraft, family = IPV4): Ip | null {
  const address = option === null ? null : parseIpOf(family, option.value.text);
  if (option !== null && address === null)
    draft.issues.push(say.badValue(option, `an ${family.name} address`));
  return address;
}

function addAddress(
  place: Place & { readonly details: AddressDetails },
  option: InterfaceOption,
  draft: IfupdownDraft,
): void {
  const { family, details } = place;
  const { netmask, broadcast, scope } = details;
  // ifupdown has no `pointopoint` for IPv6 (inet6.defn).
  const pointopoint = family === IPV6 && draft.flavour === "ifupdown" ? null : details.pointopoint;
  const cidr = readAddress(netmask, option, draft, family);
  // The kernel takes 0.0.0.0 and adds nothing.
  if (cidr === null || cidr.address === UNSPECIFIED) return;
  const ip = cidr.address;
  // With a peer the length is the peer's.
  const peer =
    pointopoint === null || draft.flavour === "ifupdown"
      ? null
      : onlyIn(family, parseIpCidr)(pointopoint.value.text);
  const length = pointopoint === null ? cidr.length : (peer?.length ?? family.bits);
  const { source } = option.value;
  const added = operation.address({
    link: linkName(place.link),
    ip,
    length,
    peer: peer?.address ?? readIpLine(pointopoint, draft, family),
    ...(family === IPV6
      ? readLifetime(details, draft)
      : { broadcast: readBroadcast(broadcast, cidr, draft) }),
    scope: readScope(scope, ip, draft),
    source,
  });
  addStep(draft, { kind: "address-add", address: added }, { unit: place.unit, source });
}

function readLifetime({ lifetime }: AddressDetails, draft: IfupdownDraft): { readonly isDeprecated?: true } {
  if (lifetime?.value.text === "0") return { isDeprecated: true };
  if (lifetime !== null && lifetime.value.text !== "forever") draft.issues.push(say.unknownOption(lifetime));
  return {};
}

function readAddress(
  netmask: InterfaceOption | null,
  option: InterfaceOption,
  draft: IfupdownDraft,
  family: Family,
): Cidr | null {
  // ifupdown splits the line at the slash, so a trailing comment stays with the length.
  const cidr = onlyIn(
    family,
    parseIpCidr,
  )((draft.flavour === "ifupdown" ? withoutRemark(option) : option).value.text);
  // If both a length and a netmask are given, ifupdown uses the netmask (inet.defn, compute_v4_mask) and ifupdown2 the length.
  if (cidr !== null && (netmask === null || draft.flavour === "ifupdown2")) return cidr;
  const ip = cidr?.address ?? readIpLine(option, draft, family);
  if (ip === null) return null;
  if (netmask !== null) {
    const length = parseLength(netmask.value.text, family);
    if (length === null)
      draft.issues.push(say.badValue(netmask, `a netmask or a prefix length from 0 to ${family.bits}`));
    return length === null ? null : { address: ip, length };
  }
  return {
    address: ip,
    length: draft.flavour === "ifupdown2" || family === IPV6 ? family.bits : classfulLength(ip),
  };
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
  const written = readIpLine(option, draft);
  // Hosters write the address itself for a /32.
  const isUsual = written === computed || (length === 32 && written === address);
  if (option !== null && written !== null && !isUsual) draft.issues.push(say.broadcast(option));
  return written;
}

function readScope(option: InterfaceOption | null, ip: Ip, draft: IfupdownDraft): Scope {
  if (option === null && isLoopbackIp(ip) && draft.flavour === "ifupdown") return "host";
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
  const bare = withoutRemark(option);
  if (bare !== option && draft.flavour === "ifupdown2") {
    draft.issues.push(say.commentedGateway(option.value.source));
    return;
  }
  const gateway = readIpLine(bare, draft, place.family);
  const metric = readNumber(place.metric, "a number", draft) ?? 0;
  if (gateway === null) return;
  const source: Source = option.value.source;
  const route = operation.route({
    destination: defaultPrefix(place.family),
    gateway,
    ...(bare === option ? { link: linkName(place.link), metric, isOnlink: true } : {}),
    protocol: draft.flavour === "ifupdown2" ? "kernel" : "boot",
    source,
  });
  const kind = place.family === IPV6 && draft.flavour === "ifupdown" ? "route-replace" : "route-add";
  addStep(draft, { kind, route }, { unit: place.unit, source });
}
