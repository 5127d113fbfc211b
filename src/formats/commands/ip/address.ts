import { err, linkName, ok, operation, type Result, type Scope } from "#model/index.js";
import { broadcastOf, type Ip, isIPv6, isLoopbackIp } from "#model/ip/index.js";
import {
  type KeywordValues,
  keywordTable,
  optional,
  type ParsedCommand,
  parseAction,
  readKeywords,
  SHOWING,
} from "./keywords.js";
import { parseAddressWord, parseGatewayWord, parseScopeWord } from "./network.js";

const KEYWORDS = keywordTable(
  [
    "value local",
    "value peer remote",
    "value dev",
    "value broadcast brd",
    "value scope",
    "value label",
    "flag noprefixroute",
    "flag nodad",
    "value valid_lft",
    "value preferred_lft",
  ],
  ["local"],
);

/** Reads the arguments of `ip address`; ip-address(8). `replace` is treated as `add`: at boot there is nothing to replace. */
export function parseAddressCommand(words: readonly string[]): ParsedCommand {
  const actions = {
    add: readAddress,
    replace: readAddress,
    delete: readDelete,
    ...SHOWING,
    save: SHOWING.show,
  };
  return parseAction("address", words, actions);
}

function readAddress(words: readonly string[]): ParsedCommand {
  const read = readPlace(words);
  if (!read.ok) return read;
  const { values, dev, ip, length } = read.value;
  const isDeprecated = isIPv6(ip) && values.get("preferred_lft") === "0";
  if (
    [values.get("valid_lft"), isDeprecated ? undefined : values.get("preferred_lft")].some(
      (life) => life !== undefined && life !== "forever",
    )
  )
    return err("an address that expires is not modelled");
  const peer = readPeer(values.get("peer"), length);
  if (!peer.ok) return peer;
  const broadcast = readBroadcast(values.get("broadcast"), peer.value.address ?? ip, peer.value.length);
  if (!broadcast.ok) return broadcast;
  const scope = optional(values.get("scope"), parseScopeWord);
  if (!scope.ok) return scope;
  const address = operation.address({
    link: linkName(dev),
    ip,
    length: peer.value.length,
    peer: peer.value.address,
    broadcast: broadcast.value,
    scope: scope.value ?? defaultScope(ip),
    hasNoPrefixRoute: values.has("noprefixroute"),
    ...(isDeprecated && { isDeprecated }),
  });
  return ok([{ kind: "address-add", address }]);
}

function readDelete(words: readonly string[]): ParsedCommand {
  const read = readPlace(words);
  if (!read.ok) return read;
  const { dev, ip, length } = read.value;
  return ok([{ kind: "address-delete", link: linkName(dev), ip, length }]);
}

interface Place {
  readonly values: KeywordValues;
  readonly dev: string;
  readonly ip: Ip;
  readonly length: number;
}

function readPlace(words: readonly string[]): Result<Place, string> {
  const read = readKeywords(words, KEYWORDS);
  if (!read.ok) return read;
  const dev = read.value.get("dev");
  const local = read.value.get("local");
  if (dev === undefined) return err("the address has no `dev`");
  if (local === undefined) return err("the address is missing");
  const parsed = parseAddressWord(local);
  if (!parsed.ok) return parsed;
  return ok({ values: read.value, dev, ip: parsed.value.address, length: parsed.value.length });
}

/** The length of a point-to-point address is that of its peer; iproute2's ip/ipaddress.c, ipaddr_modify. */
function readPeer(
  text: string | undefined,
  length: number,
): Result<{ readonly address: Ip | null; readonly length: number }, string> {
  if (text === undefined) return ok({ address: null, length });
  const parsed = parseAddressWord(text);
  if (!parsed.ok) return parsed;
  return ok({ address: parsed.value.address, length: text.includes("/") ? parsed.value.length : length });
}

function readBroadcast(text: string | undefined, base: Ip, length: number): Result<Ip | null, string> {
  if (text === undefined || text === "-") return ok(null);
  if (isIPv6(base)) return err("an IPv6 address has no broadcast address");
  if (text === "+") return ok(length <= 30 ? broadcastOf(base, length) : null);
  return parseGatewayWord(text);
}

/** iproute2's ip/ipaddress.c, default_scope: 127.0.0.0/8 is of scope host. */
function defaultScope(ip: Ip): Scope {
  return isLoopbackIp(ip) ? "host" : "global";
}
