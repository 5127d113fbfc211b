import { err, type LinkName, linkName, ok, type Result } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import {
  type KeywordValues,
  keywordTable,
  optional,
  type ParsedCommand,
  parseAction,
  readKeywords,
  SHOWING,
} from "./keywords.js";
import { parseGatewayWord, parseMacWord } from "./network.js";

const KEYWORDS = keywordTable(
  ["value to", "value lladdr", "value dev", "value nud", "value proxy", "flag router", "flag extern_learn"],
  ["to"],
);

const STATES = ["permanent", "noarp", "reachable", "stale", "delay", "probe", "failed", "incomplete"];

/** Reads the arguments of `ip neighbour`; ip-neighbour(8). */
export function parseNeighbourCommand(words: readonly string[]): ParsedCommand {
  const changing = { add: readReplace, replace: readReplace, delete: readDelete, flush: readFlush };
  return parseAction("neighbour", words, { ...changing, ...SHOWING, get: SHOWING.show });
}

function readFlush(words: readonly string[]): ParsedCommand {
  const rest = words.filter((word) => word !== "all");
  const [dev, link, more] = rest;
  if (rest.length === 0) return ok([{ kind: "neighbour-flush", link: null }]);
  if (dev !== "dev" || link === undefined || more !== undefined)
    return err("`ip neighbour flush` is only supported with `dev` and no other arguments");
  return ok([{ kind: "neighbour-flush", link: linkName(link) }]);
}

function readDelete(words: readonly string[]): ParsedCommand {
  const place = readPlace(words);
  if (!place.ok) return place;
  const { link, ip, values } = place.value;
  return ok([{ kind: "neighbour-delete", link, ip, ...(values.has("proxy") && { isProxy: true }) }]);
}

function readReplace(words: readonly string[]): ParsedCommand {
  const place = readPlace(words);
  if (!place.ok) return place;
  const { link, ip, values } = place.value;
  const mac = optional(values.get("lladdr"), parseMacWord);
  if (!mac.ok) return mac;
  const state = values.get("nud") ?? "permanent";
  if (!STATES.includes(state)) return err(`the neighbour state \`${state}\` is unknown`);
  const isProxy = values.has("proxy");
  if (!isProxy && mac.value === null && state === "permanent")
    return err("a permanent ARP entry needs `lladdr`");
  return ok([{ kind: "neighbour-replace", neighbour: { link, ip, mac: mac.value, state, isProxy } }]);
}

function readPlace(
  words: readonly string[],
): Result<{ readonly link: LinkName; readonly ip: Ip; readonly values: KeywordValues }, string> {
  const read = readKeywords(words, KEYWORDS);
  if (!read.ok) return read;
  const values = read.value;
  const dev = values.get("dev");
  const address = values.get("to") ?? values.get("proxy");
  if (dev === undefined || address === undefined) return err("an ARP entry needs an address and `dev`");
  const ip = parseGatewayWord(address);
  return ip.ok ? ok({ link: linkName(dev), ip: ip.value, values }) : ip;
}
