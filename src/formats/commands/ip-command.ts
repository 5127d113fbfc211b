import { bootOperation } from "#formats/reading/index.js";
import { err, type Operation, ok, type Result } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { parseAddressCommand } from "./ip/address.js";
import { abbreviated, type ParsedCommand } from "./ip/keywords.js";
import { parseLinkCommand } from "./ip/link.js";
import { parseNeighbourCommand } from "./ip/neighbour.js";
import type { CommandError } from "./ip/network.js";
import { parseRouteCommand } from "./ip/route.js";
import { parseRuleCommand } from "./ip/rule.js";

/** Objects in the order in which iproute2 resolves an abbreviation; ip/ip.c. */
const OBJECTS = [
  "address",
  "addrlabel",
  "maddress",
  "route",
  "rule",
  "neighbor",
  "neighbour",
  "ntable",
  "link",
  "tunnel",
];

/** Global options that change only the output or the family. */
const OUTPUT_OPTIONS: ReadonlySet<string> = new Set([
  "-4",
  "-6",
  "-d",
  "-details",
  "-o",
  "-oneline",
  "-s",
  "-stats",
  "-force",
  "-j",
  "-json",
]);

/**
 * Converts one iproute2 command line into kernel operations, in the kernel's order; a read-only command yields none.
 *
 * The caller splits and unquotes the words; a leading `ip`, with or without a path, is optional. The records have null sources.
 * IPv6 operations are wrapped. Anything that is not modelled yields an error text, a lower-case sentence fragment.
 *
 * @param freePriority the priority that the kernel would give a rule without `priority` (net/core/fib_rules.c, fib_default_rule_pref:
 * one less than the second rule in the list, initially 32765); without it such a rule is an error.
 * @example parseIpCommand(["ip", "route", "add", "10.0.0.0/8", "via", "10.10.0.1"])
 */
export function parseIpCommand(
  words: readonly string[],
  freePriority: number | null = null,
): Result<readonly Operation[], CommandError> {
  const short = words
    .join("\0")
    .replace(/(?<=^|\0)-f(?:amily)?\0inet6/, "-6")
    .split("\0");
  const afterName = /(?:^|\/)ip$/.test(short[0] ?? "") ? short.slice(1) : short;
  const objectAt = afterName.findIndex((word) => !OUTPUT_OPTIONS.has(word));
  const object = afterName[objectAt] ?? "";
  const rest = afterName.slice(objectAt + 1);
  const kind = abbreviated(object, OBJECTS);
  if (kind === "link" || !short.some(isIpv6Word)) return parseObject(object, rest, freePriority);
  if (familyOfCommand(short) === IPV4) return err("a command that mixes IPv4 and IPv6 is not modelled");
  if (kind === "rule" && !short.includes("-6")) return err("an IPv6 rule needs `ip -6`");
  const isAll = (word: string, at: number): boolean =>
    kind === "route" && /^(?:default|any|all|0\/0)$/.test(word) && !/^(?:tab|dev)/.test(rest[at - 1] ?? "");
  const read = parseObject(
    object,
    rest.map((word, at) => (isAll(word, at) ? "::/0" : word)),
    freePriority,
  );
  return read.ok ? ok(read.value.map((operation) => bootOperation(operation, IPV6))) : read;
}

/** IPv6 if a command of `ip`, `route` or `ifconfig` has an option or an address of IPv6, and none of IPv4. */
export function familyOfCommand(words: readonly string[]): Family {
  const isIpv4 = (word: string, at: number): boolean =>
    /^(?:-4$|\d+\.\d|[1-9]\d*\/)/.test(word) && words[at - 1] !== "fwmark";
  return words.some(isIpv6Word) && !words.some(isIpv4) ? IPV6 : IPV4;
}

function isIpv6Word(word: string): boolean {
  return /^(?:-6|inet6)$|^[\da-f:]*::|^(?:[\da-f]+:){6}/i.test(word);
}

function parseObject(object: string, rest: readonly string[], freePriority: number | null): ParsedCommand {
  switch (abbreviated(object, OBJECTS)) {
    case "address":
      return parseAddressCommand(rest);
    case "route":
      return parseRouteCommand(rest);
    case "rule":
      return parseRuleCommand(rest, freePriority);
    case "neighbor":
    case "neighbour":
      return parseNeighbourCommand(rest);
    case "link":
      return parseLinkCommand(rest);
    default:
      return err(object === "" ? "the command is empty" : `\`ip ${object}\` is not modelled`);
  }
}
