import { looksLikeIpv6, plainValue, showKeys, showValue } from "#formats/document/index.js";
import { entryOf, type YamlEntry, type YamlMap, type YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { explainKey, findUnsupported } from "./explain-keys.js";
import { explainNested, isNested } from "./explain-layout.js";
import {
  addressesIn,
  hintForList,
  isSubnet,
  namesInterface,
  networkHint,
  plainEntries,
  renumberHint,
  replacing,
  type SpeltEntry,
  showAdded,
  showRoute,
  subnetHint,
  wordsIn,
} from "./hints.js";
import { EXAMPLES, EXPECTED, say } from "./messages.js";
import { ENTRY_KEYS } from "./schema.js";
import { fold, itemsOf, textOf } from "./spellings.js";

/** Explains the keys and values of a normalised entry that cannot be accepted, with the user's own values. The schema reports the rest. */
export function explainEntry(normalised: YamlMap, written: YamlMap): readonly Issue[] {
  const unsupported = normalised.entries.flatMap((each) => findUnsupported(each) ?? []);
  if (unsupported.length > 0) return unsupported;
  const keys = new Map(written.entries.map(({ source, key }) => [source, key]));
  const spell: SpeltEntry["spell"] = (...wanted) =>
    normalised.entries
      .filter(({ key }) => wanted.includes(key))
      .map(({ source, key }) => keys.get(source) ?? key);
  const entry = { ...normalised, spell };
  return entry.entries.flatMap((each) => {
    const key = keys.get(each.source) ?? each.key;
    if (isNested(each)) return explainNested(each, key);
    return (
      (ENTRY_KEYS.some((name) => name === each.key)
        ? (explainValue(each, key, entry) ?? explainSpelling(each, key, entry))
        : explainKey(each, entry)) ?? []
    );
  });
}

function explainValue({ key, value, source }: YamlEntry, written: string, entry: SpeltEntry): Issue | null {
  if (/^(?:dns|sysctls|files|activate|undo|check)$/.test(key)) return null;
  const [, address, zone] = /([\da-f]*:[\da-f:]+)%([\w.-]+)/i.exec(wordsIn(value).join(" ")) ?? [];
  if (address !== undefined && zone !== undefined) return say.zone(value.source, address, zone);
  switch (key) {
    case "gateway":
      return explainGateway(value);
    case "network":
      return explainNetwork(value, entry);
    case "remove":
      return addressesIn(value).length === 0
        ? null
        : say.foreignKey(source, key, hintForList(key, value, entry));
    case "prefix":
      return explainPrefix(value, entry);
    case "vlan":
    case "bond":
    case "bridge":
      return explainInnerKeys(key, value);
    case "addresses":
      return explainAddresses({ key: written, value, source }, entry);
    case "renumber":
      return explainRenumber(value, entry);
    default:
      return null;
  }
}

/** Another tool's word can mean less than the canonical key: `netmask` next to a route is probably the route's. */
function explainSpelling(
  { key, value, source }: YamlEntry,
  written: string,
  entry: SpeltEntry,
): Issue | null {
  if (key === "hosts" && fold(written).startsWith("node") && wordsIn(value).includes("all"))
    return say.allNodes(source, written);
  if (key === written) return null;
  const routes = entryOf(entry, "routes")?.value;
  const line = showKeys({ [key]: plainValue(value) });
  if (key === "prefix" && entryOf(entry, "addresses") !== null)
    return say.lengthNextTo(source, written, "addresses", line);
  if (routes === undefined) return null;
  const words = wordsIn(routes);
  if (key === "prefix" && !words.some((word) => word === "default" || word.includes("/")))
    return say.lengthNextTo(source, written, "routes", line);
  const lacksHop = fold(written) === "gw" && words.every((word) => parseIp(word) === null);
  if (key !== "gateway" || !(lacksHop || /^(?:via|nexthop)/.test(fold(written)))) return null;
  return say.nextToRoute(
    source,
    written,
    line,
    replacing(entry.spell("routes", "gateway"), showRoute(routes, entry)),
  );
}

function explainGateway(value: YamlTree): Issue | null {
  if (textOf(value) === "none" || parseIp(textOf(value)) !== null) return null;
  const to = value.kind === "map" ? (entryOf(value, "to") ?? entryOf(value, "new"))?.value : undefined;
  const lines = addressesIn(to !== undefined && addressesIn(to).length > 0 ? to : value)
    .slice(0, 3)
    .map((text) =>
      showKeys({
        gateway: text.split("/")[0],
        ...(wordsIn(value).includes("onlink") ? { onlink: true } : {}),
      }),
    );
  const example = looksLikeIpv6(plainValue(value)) ? EXAMPLES.gateway6 : EXAMPLES.gateway;
  const hint = lines.length === 0 ? `Write it like \`gateway: ${example}\`.` : `Write ${lines.join(" or ")}.`;
  return say.wrongValue(value.source, EXPECTED.gateway, plainValue(value), hint);
}

function explainPrefix(value: YamlTree, entry: YamlMap): Issue | null {
  const length = plainValue(value);
  if (typeof length === "number" && length > 128)
    return say.wrongValue(
      value.source,
      "at most 128",
      length,
      "Write it like `prefix: 16`, or `prefix: 64` for IPv6.",
    );
  if (typeof length === "number") return null;
  const example = looksLikeIpv6(textOf(value)) ? "`prefix: 64`" : "`prefix: 16` or `netmask: 255.255.0.0`";
  const hint = networkHint(textOf(value), entry) ?? `Write it like ${example}.`;
  return say.wrongValue(value.source, "a prefix length or netmask", plainValue(value), hint);
}

/** The addresses of a new interface are keys of the entry, where netplan has them inside the interface. */
function explainInnerKeys(kind: string, value: YamlTree): Issue | null {
  const entries = value.kind === "map" ? value.entries : [];
  const outer = entries.filter(({ key }) => /^(?:link|network|gateway6?|routes|mtu|dns)$/.test(key));
  const [first] = outer;
  if (first === undefined) return null;
  const inner = plainEntries(entries.filter((each) => !outer.includes(each)));
  return say.foreignKey(
    first.source,
    first.key,
    `Write ${showKeys({ [kind]: inner, ...plainEntries(outer) })}.`,
  );
}

function explainNetwork(value: YamlTree, entry: YamlMap): Issue | null {
  if (textOf(value).includes(":") || namesInterface(entry)) return null;
  const hint = networkHint(textOf(value), entry) ?? "To add a network, say where with `link` or `vlan`.";
  return say.ambiguous(value.source, "`network` without an interface", hint);
}

function explainAddresses({ key, value, source }: YamlEntry, entry: SpeltEntry): Issue | null {
  const lists = value.kind === "map" ? value.entries.filter((each) => /^(?:add|remove)$/.test(each.key)) : [];
  const found = addressesIn(value);
  const length = [...wordsIn(value), textOf(entryOf(entry, "prefix")?.value)].find((word) =>
    /^\d\d?$/.test(word),
  );
  const withLength = (text: string): string => (text.includes("/") ? text : `${text}/${length ?? "LENGTH"}`);
  if (lists.length > 0) {
    const added = lists.flatMap((each) => (each.key === "add" ? itemsOf(each.value) : []));
    const bare = added.find((item) => !textOf(item).includes("/") && addressesIn(item).length > 0);
    return bare === undefined
      ? null
      : say.wrongValue(
          bare.source,
          "an address with a prefix length",
          plainValue(bare),
          `Write \`${withLength(addressesIn(bare)[0] ?? "")}\`.`,
        );
  }
  const last = found.at(-1);
  if (last === undefined) return null;
  const what = `${showValue(key)} without \`add\` or \`remove\``;
  if (isSubnet(last)) return say.ambiguous(source, what, subnetHint(last, entry));
  const keys = entry.spell("addresses", ...(last.includes("/") ? [] : ["prefix"]));
  const add = replacing(keys, showAdded(found.map(withLength), entry));
  const replace = renumberHint(length === undefined ? last : withLength(last), entry);
  return say.ambiguous(source, what, `To keep the current address too, ${add}. To replace it, ${replace}.`);
}

function explainRenumber(value: YamlTree, entry: YamlMap): Issue | null {
  const found = addressesIn(value);
  const [first, second] = found;
  if (first === undefined) return null;
  // With `hosts`, these keys cannot be host names.
  const keys = value.kind === "map" ? value.entries.map(({ key }) => key).join() : null;
  if (keys !== null && !(/^(?:from|to|old,new)$/.test(keys) && entryOf(entry, "hosts") !== null)) return null;
  const isPair = second !== undefined || keys === "from";
  const hint = isPair
    ? `write ${showKeys({ renumber: { from: first, to: second ?? "NEW" } })}`
    : renumberHint(first, entry);
  return say.incompleteRenumber(value.source, hint);
}
