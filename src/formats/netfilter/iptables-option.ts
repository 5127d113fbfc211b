import {
  CONNECTION_STATE,
  CONNECTION_STATUS,
  type FilterExpression,
  type FilterPattern,
  PACKET_TYPE,
  type PacketField,
  TCP_FLAG,
  type Test,
} from "#model/filter/index.js";
import { type Family, IPV4, parseMac } from "#model/ip/index.js";
import {
  ALWAYS,
  all,
  among,
  any,
  bits,
  equals,
  field,
  hasBits,
  NEVER,
  negate,
  unknownTest,
} from "./build.js";
import { type Option, renderOption } from "./iptables-words.js";
import { unclear } from "./messages.js";
import {
  named,
  parseAddressRange,
  parseBits,
  parseIcmp,
  parseMasked,
  parseNumber,
  parsePorts,
  parseProtocol,
} from "./values.js";

/** The test for an option whose meaning does not depend on other options. */
export function parseOption(option: Option): Test {
  return named(OPTIONS, option.name)?.(option) ?? unknownTest(unclear.word(renderOption(option)));
}

/** `--mark V/M` of the packet or of its connection. */
export function parseMark(key: FilterExpression, { values: [text = ""], isNegated }: Option): Test | null {
  const mark = parseMasked(text);
  return mark && equals(bits(key, "&", mark.mask), mark.value, isNegated);
}

type Reader = (option: Option) => Test | null;

const OPTIONS: Readonly<Record<string, Reader>> = {
  "-s": listOf("source", parseAddressRange),
  "-d": listOf("destination", parseAddressRange),
  "-i": listOf("incoming", parseLink),
  "-o": listOf("outgoing", parseLink),
  "-p": protocol,
  "-f": ({ isNegated }) => negate(NEVER, isNegated),
  "-c": () => ALWAYS,
  "--src-range": listOf("source", parseAddressRange),
  "--dst-range": listOf("destination", parseAddressRange),
  "--sport": listOf("source-port", parsePorts),
  "--dport": listOf("destination-port", parsePorts),
  "--sports": listOf("source-port", parsePorts),
  "--dports": listOf("destination-port", parsePorts),
  "--ports": eitherPort,
  "--length": listOf("length", parsePorts),
  "--tcp-flags": tcpFlags,
  "--syn": (option) => tcpFlags({ ...option, values: ["FIN,SYN,RST,ACK", "SYN"] }),
  "--icmp-type": icmpType,
  "--icmpv6-type": icmpType,
  "--hl-eq": hopLimit((limit) => ({ from: limit, to: limit })),
  "--hl-lt": hopLimit((limit) => ({ from: 0, to: limit - 1 })),
  "--hl-gt": hopLimit((limit) => ({ from: limit + 1, to: 255 })),
  "--mark": (option) => parseMark(field("mark"), option),
  "--mac-source": sourceMac,
  "--pkt-type": ({ values: [type = ""], isNegated }) =>
    equals(field("packet-type"), named(PACKET_TYPE, type) ?? PACKET_TYPE.other, isNegated),
  "--match-set": ipset,
  "--ctstate": state,
  "--ctstatus": status,
  "--ctproto": protocol,
  "--ctdir": ({ values: [direction] }) => equals(field("direction"), direction === "REPLY" ? 1 : 0),
  "--ctorigsrc": listOf("original-source", parseAddressRange),
  "--ctorigdst": listOf("original-destination", parseAddressRange),
  "--ctreplsrc": listOf("reply-source", parseAddressRange),
  "--ctrepldst": listOf("reply-destination", parseAddressRange),
  "--ctorigsrcport": listOf("original-source-port", parsePorts),
  "--ctorigdstport": listOf("original-destination-port", parsePorts),
  "--ctreplsrcport": listOf("reply-source-port", parsePorts),
  "--ctrepldstport": listOf("reply-destination-port", parsePorts),
  "--physdev-in": listOf("incoming-port", parseLink),
  "--physdev-out": outgoingPort,
  "--physdev-is-in": ({ isNegated }) => equals(field("incoming-port"), "", !isNegated),
  "--physdev-is-out": ({ isNegated }) => equals(field("outgoing-port"), "", !isNegated),
  "--physdev-is-bridged": ({ isNegated }) => equals(field("outgoing-port"), "", !isNegated),
};

function listOf(name: PacketField, parse: (text: string, family: Family) => FilterPattern | null): Reader {
  return ({ values, isNegated, family }) =>
    among(
      field(name),
      values
        .join(" ")
        .split(",")
        .map((text) => parse(text, family)),
      isNegated,
    );
}

function hopLimit(toPattern: (limit: number) => FilterPattern): Reader {
  return listOf("hop-limit", (text) => (parseNumber(text) === null ? null : toPattern(Number(text))));
}

function parseLink(text: string): FilterPattern | null {
  if (/[$\s]/.test(text)) return null;
  return text.endsWith("+") ? { name: text.slice(0, -1), isPrefix: true } : { name: text, isPrefix: false };
}

function protocol({ values: [text = ""], isNegated }: Option): Test | null {
  const number = parseProtocol(text);
  if (number === 0) return ALWAYS;
  if (number !== null) return equals(field("protocol"), number, isNegated);
  // Any other name in /etc/protocols is a protocol that is not simulated.
  return /^[\w.+-]+$/.test(text) ? negate(NEVER, isNegated) : null;
}

function eitherPort({ isNegated, ...option }: Option): Test {
  return negate(
    any(...["--sports", "--dports"].map((name) => parseOption({ ...option, name, isNegated: false }))),
    isNegated,
  );
}

function tcpFlags({ values, isNegated }: Option): Test | null {
  const [mask = null, set = null] = values.map((names) =>
    parseBits({ ...TCP_FLAG, all: 63, none: 0 }, names.split(",")),
  );
  return mask === null || set === null ? null : equals(bits(field("tcp-flags"), "&", mask), set, isNegated);
}

function icmpType({ values: [text = ""], isNegated, family }: Option): Test | null {
  if (text === "any" || (text === "255" && family === IPV4)) return negate(ALWAYS, isNegated);
  const icmp = parseIcmp(text, family);
  if (icmp === null) return null;
  const code = icmp.code === null ? ALWAYS : equals(field("icmp-code"), icmp.code);
  return negate(all(equals(field("icmp-type"), icmp.type), code), isNegated);
}

function sourceMac({ values: [text = ""], isNegated }: Option): Test | null {
  const mac = parseMac(text);
  return mac && equals(field("source-mac"), mac, isNegated);
}

function ipset({ values: [name = "", flags = ""], isNegated }: Option): Test {
  const sides = flags.split(",").map((side) => (side === "src" ? "source" : "destination"));
  return negate({ kind: "ipset", name, sides }, isNegated);
}

/** `SNAT` and `DNAT` are status bits, not states. */
function state({ values: [text = ""], isNegated }: Option): Test | null {
  const names = text.split(",");
  const isNat = (name: string): boolean => /^[sd]nat$/i.test(name);
  const states = parseBits(
    CONNECTION_STATE,
    names.filter((name) => !isNat(name)),
  );
  const nat = parseBits(CONNECTION_STATUS, names.filter(isNat)) ?? 0;
  if (states === null) return null;
  if (nat === 0) return hasBits(field("state"), states, isNegated);
  return negate(any(hasBits(field("state"), states), hasBits(field("status"), nat)), isNegated);
}

function status({ values: [text = ""], isNegated }: Option): Test | null {
  const mask = parseBits({ ...CONNECTION_STATUS, none: 0 }, text.replaceAll("_", "-").split(","));
  return mask === null ? null : hasBits(field("status"), mask, isNegated);
}

/** False without such a port, negated or not; net/netfilter/xt_physdev.c. */
function outgoingPort(option: Option): Test | null {
  const test = listOf("outgoing-port", parseLink)(option);
  return test && all(equals(field("outgoing-port"), "", true), test);
}
