import { wordSet } from "#formats/reading/index.js";
import {
  type FilterExpression,
  type FilterRange,
  type Statement,
  type Translate,
  WRITTEN_IPSETS,
} from "#model/filter/index.js";
import { IPV4 } from "#model/ip/index.js";
import { bits, constant, field, writesSets } from "./build.js";
import { type Option, renderOption, wordOf } from "./iptables-words.js";
import { unclear } from "./messages.js";
import { named, parseAddressRange, parseMasked, parseNumber, parsePorts } from "./values.js";

/** The effect of `-j` or `-g` with its options; empty if the packet continues unchanged. Any other bare name is treated as a chain. */
export function parseTarget(words: readonly Option[]): readonly Statement[] {
  const [jump, ...options] = words;
  const name = jump?.values[0];
  if (jump === undefined || name === undefined || WITHOUT_EFFECT.has(name)) return [];
  const read = named(TARGETS, name);
  if (read === null && options.length === 0)
    return [{ kind: jump.name === "-g" ? "goto" : "jump", chain: name }];
  return [read?.(options) ?? { kind: "unknown", what: unclear.word(words.map(renderOption).join(" ")) }];
}

/** One address, or any of a range. */
export function anyAddressOf({ from, to }: FilterRange): FilterExpression {
  return from === to ? constant(from) : { kind: "choice", from, to };
}

/** With a lower TTL a packet may expire on the path, which is not modelled. */
export const AMPLE_TTL = 32;

/** Neighbour discovery is ignored unless its hop limit is 255; RFC 4861, 7.1. */
export const NEW_HOP_LIMIT: Statement = { kind: "unknown", what: unclear.hopLimit(), isOfDiscovery: true };

const WITHOUT_EFFECT = wordSet(
  "LOG NFLOG ULOG TRACE AUDIT TCPMSS TCPOPTSTRIP TOS DSCP ECN CHECKSUM CLASSIFY SECMARK CONNSECMARK IDLETIMER RATEEST FLOWOFFLOAD",
);

const TARGETS: Readonly<Record<string, (options: readonly Option[]) => Statement | null>> = {
  ACCEPT: () => ({ kind: "accept" }),
  DROP: () => ({ kind: "drop" }),
  REJECT: () => ({ kind: "reject" }),
  RETURN: () => ({ kind: "return" }),
  NOTRACK: () => ({ kind: "notrack" }),
  SET: (options) => (wordOf(options, "--map-set") === null ? writesSets(WRITTEN_IPSETS) : null),
  TTL: (options) => (isAmple(options, "--ttl") ? { kind: "continue" } : null),
  HL: (options) => {
    if (wordOf(options, "--hl-set") === "255") return { kind: "continue" };
    return isAmple(options, "--hl") ? NEW_HOP_LIMIT : null;
  },
  CT: connectionTemplate,
  MARK: (options) => setMark("mark", options),
  CONNMARK: (options) => copyMark(options) ?? setMark("connection-mark", options),
  DNAT: (options) => translateTo("destination", options),
  SNAT: (options) => translateTo("source", options),
  MASQUERADE: (options) => translate("source", "own", wordOf(options, "--to-ports")),
  REDIRECT: (options) =>
    translate("destination", "own", wordOf(options, "--to-ports") ?? wordOf(options, "--to")),
};

function isAmple(options: readonly Option[], name: string): boolean {
  return Number(wordOf(options, `${name}-set`) ?? 64 - Number(wordOf(options, `${name}-dec`))) >= AMPLE_TTL;
}

/** Helpers and timeouts do not affect the first packets; zones are not modelled. */
function connectionTemplate(options: readonly Option[]): Statement | null {
  if (options.some(({ name }) => name.startsWith("--zone"))) return null;
  return { kind: wordOf(options, "--notrack") === null ? "continue" : "notrack" };
}

/** Each form is `(mark & ~cleared) ^ flipped`; iptables-extensions(8), MARK. */
function setMark(name: "mark" | "connection-mark", [option, ...more]: readonly Option[]): Statement | null {
  const given = parseMasked(option?.values[0] ?? "");
  if (option === undefined || given === null || more.length > 0) return null;
  const { value, mask } = given;
  const forms = {
    "--set-xmark": [mask, value],
    "--set-mark": [mask | value, value],
    "--or-mark": [value, value],
    "--and-mark": [~value, 0],
    "--xor-mark": [0, value],
  } as const;
  const form = named<readonly [number, number]>(forms, option.name);
  return form && { kind: "set", field: name, value: bits(bits(field(name), "&", ~form[0]), "^", form[1]) };
}

function copyMark(options: readonly Option[]): Statement | null {
  if (options.some(({ name }) => name.includes("shift"))) return null;
  const maskOf = (name: string): number =>
    parseNumber(wordOf(options, name) ?? wordOf(options, "--mask") ?? "") ?? 0xffffffff;
  const masks = { mark: maskOf("--nfmask"), "connection-mark": maskOf("--ctmask") };
  const copy = (from: keyof typeof masks, to: keyof typeof masks): Statement => ({
    kind: "set",
    field: to,
    value: bits(bits(field(to), "&", ~masks[to]), "^", bits(field(from), "&", masks[from])),
  });
  if (wordOf(options, "--save-mark") !== null) return copy("mark", "connection-mark");
  return wordOf(options, "--restore-mark") === null ? null : copy("connection-mark", "mark");
}

function translateTo(side: Translate["side"], options: readonly Option[]): Statement | null {
  const [to, family = IPV4] = [wordOf(options, "--to") ?? "", options[0]?.family];
  // An IPv6 address is in brackets if a port follows.
  const [, address = to, ports = null] =
    /^\[(.*)\](?::(.*))?$/.exec(to) ?? /^([^:]*):([^:]*)$/.exec(to) ?? [];
  if (address === "") return ports === null ? null : translate(side, null, ports);
  const range = parseAddressRange(address.replace("]-[", "-"), family);
  return range && translate(side, anyAddressOf(range), ports);
}

function translate(
  side: Translate["side"],
  address: Translate["address"],
  text: string | null,
): Statement | null {
  const ports = text === null ? null : parsePorts(text);
  return text !== null && ports === null ? null : { kind: "translate", side, address, ports };
}
