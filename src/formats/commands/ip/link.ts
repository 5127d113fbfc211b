import { parseUnsigned } from "#formats/reading/index.js";
import {
  attributeOfWord,
  DEFAULT_MTU,
  err,
  type Link,
  type LinkAttributes,
  type LinkType,
  linkName,
  type Operation,
  ok,
  operation,
  type Result,
  readAttributes,
  VRF_MTU,
} from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import {
  type KeywordValues,
  keywordTable,
  optional,
  type ParsedCommand,
  parseAction,
  readKeywords,
  SHOWING,
} from "./keywords.js";
import { parseMacWord, parseNumberWord } from "./network.js";

const SET_KEYWORDS = keywordTable(
  [
    "value dev",
    "flag up",
    "flag down",
    "value mtu",
    "value address",
    "value master vrf",
    "flag nomaster",
    "value alias",
    "value group",
    "value promisc",
    "value multicast",
    "value allmulticast",
    "value txqueuelen txqlen qlen",
  ],
  ["dev"],
);

const ADD_KEYWORDS = keywordTable(
  [
    "value name",
    "value link",
    "value mtu",
    "value address",
    "value txqueuelen txqlen qlen",
    "value numtxqueues",
    "value numrxqueues",
  ],
  ["name"],
);

/** Reads the arguments of `ip link`; ip-link(8). */
export function parseLinkCommand(words: readonly string[]): ParsedCommand {
  return parseAction("link", words, { add: readAdd, set: readSet, delete: readDelete, ...SHOWING });
}

/** One `ip link set` is applied in the kernel's order: MAC address, MTU, master, flags (net/core/rtnetlink.c, do_setlink). */
function readSet(words: readonly string[]): ParsedCommand {
  const [, port, value] = /^(?:dev )?(\S+) type bridge_slave isolated (on|off)$/.exec(words.join(" ")) ?? [];
  if (port !== undefined && value !== undefined)
    return ok([{ kind: "link-set", link: linkName(port), attribute: "bridge_slave.isolated", value }]);
  const read = readKeywords(words, SET_KEYWORDS);
  if (!read.ok) return read;
  const values = read.value;
  const name = values.get("dev");
  if (name === undefined) return err("`ip link set` has no interface name");
  const link = linkName(name);
  const numbers = readNumbers(values);
  if (!numbers.ok) return numbers;
  const { mac, mtu } = numbers.value;
  const master = values.get("master");
  const operations: Operation[] = [];
  if (mac !== null) operations.push({ kind: "link-mac", link, mac });
  if (mtu !== null) operations.push({ kind: "link-mtu", link, mtu });
  if (master !== undefined) operations.push({ kind: "link-master", link, master: linkName(master) });
  if (values.has("nomaster")) operations.push({ kind: "link-master", link, master: null });
  if (values.has("up")) operations.push({ kind: "link-up", link });
  if (values.has("down")) operations.push({ kind: "link-down", link });
  return ok(operations);
}

function readAdd(words: readonly string[]): ParsedCommand {
  const typeAt = words.indexOf("type");
  if (typeAt === -1) return err("`ip link add` has no `type`");
  const read = readKeywords(words.slice(0, typeAt), ADD_KEYWORDS);
  if (!read.ok) return read;
  const name = read.value.get("name");
  if (name === undefined) return err("`ip link add` has no interface name");
  const numbers = readNumbers(read.value);
  if (!numbers.ok) return numbers;
  const type = readType(words[typeAt + 1] ?? "", words.slice(typeAt + 2), read.value.get("link") ?? null);
  if (!type.ok) return type;
  const { mac, mtu } = numbers.value;
  const usual = type.value.kind === "vrf" ? VRF_MTU : DEFAULT_MTU;
  const attributes = readOptions(type.value.kind, words.slice(typeAt + 2));
  const link = operation.link({ name: linkName(name), type: type.value, mac, mtu: mtu ?? usual, attributes });
  return ok([{ kind: "link-add", link }]);
}

/** The options of a bridge, bond or VLAN come in pairs. */
function readOptions(kind: LinkType["kind"], words: readonly string[]): LinkAttributes {
  if (kind !== "bridge" && kind !== "bond" && kind !== "vlan") return {};
  return readAttributes(
    words.flatMap((word, at): readonly (readonly [string, string])[] => {
      const value = words[at + 1] ?? "";
      if (at % 2 === 1 || ["mode", "vlan_filtering", "id"].includes(word) || /^802\.1q$/i.test(value))
        return [];
      return [[attributeOfWord(kind, word), value]];
    }),
  );
}

function readDelete(words: readonly string[]): ParsedCommand {
  const read = readKeywords(words, keywordTable(["value dev", "value type"], ["dev"]));
  if (!read.ok) return read;
  const name = read.value.get("dev");
  return name === undefined
    ? err("`ip link delete` has no interface name")
    : ok([{ kind: "link-delete", link: linkName(name) }]);
}

type Numbers = { readonly mac: Link["mac"]; readonly mtu: number | null };

function readNumbers(values: KeywordValues): Result<Numbers, string> {
  const mac = optional(values.get("address"), parseMacWord);
  if (!mac.ok) return mac;
  const mtu = parseNumberWord("MTU", values.get("mtu"));
  return mtu.ok ? ok({ mac: mac.value, mtu: mtu.value }) : mtu;
}

function readType(kind: string, words: readonly string[], lower: string | null): Result<LinkType, string> {
  switch (kind) {
    case "dummy":
      return ok({ kind: "dummy" });
    case "bridge":
      return ok({ kind: "bridge", isVlanAware: wordAfter(words, "vlan_filtering") === "1" });
    case "bond":
      return ok({ kind: "bond", mode: wordAfter(words, "mode") ?? "balance-rr" });
    case "vlan":
      return readVlan(words, lower);
    case "vrf":
      return readVrf(words);
    case "vxlan":
      return readVxlan(words);
    case "":
    case "veth":
      return err(`\`ip link add ... type ${kind}\` is not modelled`);
    default:
      return ok({ kind: "other", name: kind });
  }
}

function readVrf(words: readonly string[]): Result<LinkType, string> {
  const table = parseUnsigned(wordAfter(words, "table") ?? "");
  return table === null ? err("a VRF needs a numeric `table`") : ok({ kind: "vrf", table });
}

function readVlan(words: readonly string[], lower: string | null): Result<LinkType, string> {
  const id = parseUnsigned(wordAfter(words, "id") ?? "");
  if (lower === null || id === null || id > 4095)
    return err("a VLAN needs `link` and an `id` from 0 to 4095");
  return ok({ kind: "vlan", id, lower: linkName(lower) });
}

function readVxlan(words: readonly string[]): Result<LinkType, string> {
  const id = parseUnsigned(wordAfter(words, "id") ?? wordAfter(words, "vni") ?? "");
  const port = parseUnsigned(wordAfter(words, "dstport") ?? "8472");
  const dev = wordAfter(words, "dev");
  if (id === null || port === null) return err("a VXLAN needs a numeric `id` and `dstport`");
  if (words.includes("remote") || words.includes("group")) return ok({ kind: "other", name: "vxlan" });
  return ok({
    kind: "vxlan",
    id,
    local: parseIPv4(wordAfter(words, "local") ?? ""),
    lower: dev === null ? null : linkName(dev),
    port,
    isLearning: !words.includes("nolearning"),
  });
}

function wordAfter(words: readonly string[], keyword: string): string | null {
  const at = words.indexOf(keyword);
  return at === -1 ? null : (words[at + 1] ?? null);
}
