import { looksLikeIpv6, parseNetwork, plainValue, showKeys, showValue } from "#formats/document/index.js";
import { entryOf, type YamlEntry, type YamlMap, type YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import { parseIp, parseIpCidr } from "#model/ip/index.js";
import { capitalize, quotedAnd } from "#model/text/index.js";
import { EXAMPLES, EXPECTED, say } from "./messages.js";
import { ENTRY_KEYS } from "./schema.js";
import { fold, itemsOf, parseLength, single, textOf } from "./spellings.js";

const INTERFACE = /^(?:eth|en[ops])\d[\w.]*$/;

const UNSUPPORTED: readonly (readonly [key: RegExp, what: string])[] = [
  [/^mac(?:address)?$/, "MAC addresses"],
  [/^(?:routingpolicy|routerules|rules)$/, "routing rules"],
  [/^(?:dhcpv?6|acceptra|slaac|ipv6method|method6)$/, "switching DHCPv6 or router advertisements"],
];

/** Explains a file that lacks `changes` because it is a bare entry, a list of them, or another tool's config. */
export function explainLayout(
  tree: YamlTree,
  entryKey: (key: string) => string | undefined,
): readonly Issue[] {
  if (tree.kind === "scalar" || (tree.kind === "map" && entryOf(tree, "changes") !== null)) return [];
  const entries =
    tree.kind === "map" ? tree.entries.filter(({ key }) => !/^(?:version|routers|\$schema)$/.test(key)) : [];
  const nested = entries.find(isNested);
  if (tree.kind === "map" && nested === undefined && !entries.some(({ key }) => entryKey(key))) return [];
  const own = nested === undefined ? plainEntries(entries) : flatten(nested.value);
  const changes =
    tree.kind === "list"
      ? plainValue(tree)
      : [{ ...(Object.keys(own).some((key) => entryKey(key) === "hosts") ? {} : { hosts: "HOST" }), ...own }];
  return [say.noChanges(tree.source, showKeys({ version: 1, changes }))];
}

/** A normalised entry that remembers how the user spelt its keys. */
interface SpeltEntry extends YamlMap {
  /** The user's spellings of those of these keys that the entry has. */
  readonly spell: (...keys: readonly string[]) => readonly string[];
}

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
    if (isNested(each))
      return say.nested(
        each.source,
        key,
        showKeys({ ...(INTERFACE.test(key) ? { link: key } : {}), ...flatten(each.value) }),
      );
    return (
      (ENTRY_KEYS.some((name) => name === each.key)
        ? (explainValue(each, key, entry) ?? explainSpelling(each, key, entry))
        : explainKey(each, entry)) ?? []
    );
  });
}

/** Whether settings are nested by interface or address family, as in netplan and nmstate. */
function isNested({ key, value }: YamlEntry): boolean {
  const isKnown = /^(?:network|ethernets|interfaces|link|ipv[46]|set)$/.test(key) || INTERFACE.test(key);
  return isKnown && itemsOf(value).some((item) => item.kind === "map" && item.entries.length > 0);
}

/** The settings of the first interface in a netplan or nmstate block, as keys of an entry. */
function flatten(node: YamlTree): Readonly<Record<string, unknown>> {
  const [first] = itemsOf(node);
  if (first?.kind !== "map") return {};
  const entries = first.entries.filter(({ key }) => !/^(?:version|renderer|type|state|enabled)$/.test(key));
  const [inner] = entries;
  if (inner?.value.kind === "map" && !/^(?:routes|addresses|nameservers|ipv[46])$/.test(inner.key))
    return { ...(inner.key === "ethernets" ? {} : { link: inner.key }), ...flatten(inner.value) };
  return plainEntries(entries.map((each) => (each.key === "name" ? { ...each, key: "link" } : each)));
}

function plainEntries(entries: readonly YamlEntry[]): Readonly<Record<string, unknown>> {
  return Object.fromEntries(entries.map(({ key, value }) => [key, plainValue(value)]));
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

function namesInterface({ entries }: YamlMap): boolean {
  return entries.some(({ key }) => /^(?:link|segment|vlan|bond|bridge|moveTo)$/.test(key));
}

/** What a network or a prefix length may mean under a key that takes neither. */
function networkHint(text: string, entry: YamlMap): string | null {
  const prefix = parseIpCidr(text)?.length ?? parseLength(text);
  if (prefix === null) return null;
  const resize = `To change the prefix length, write ${showKeys({ prefix })}.`;
  if (!isSubnet(text)) return resize;
  return entryOf(entry, "vlan") === null ? `${resize} ${subnetHint(text, entry)}` : subnetHint(text, entry);
}

/** A VLAN that an entry names is usually new, and has no addresses to move. */
function subnetHint(network: string, entry: YamlMap): string {
  const place = network.includes(":") || namesInterface(entry) ? {} : { link: "INTERFACE" };
  const add = `To give each host an address in that network, write ${showKeys({ ...place, network })}.`;
  return entryOf(entry, "vlan") === null
    ? `To move to that network, ${renumberHint(network, entry)}. ${add}`
    : add;
}

/** In a network of one or two addresses, the first is a host's (RFC 3021, RFC 6164). */
function isSubnet(text: string): boolean {
  const length = parseNetwork(text)?.length;
  return length !== undefined && length < (text.includes(":") ? 127 : 31);
}

/** Keys that stayed next to the new ones would change more than was meant. */
function replacing(keys: readonly string[], lines: string): string {
  return keys.length > 1 ? `replace ${quotedAnd(keys)} with ${lines}` : `write ${lines}`;
}

/** An address is for one host. */
function showAdded(addresses: readonly unknown[], entry: YamlMap): string {
  return showKeys({ ...(findOnlyHost(entry) === null && { hosts: "HOST" }), addresses: { add: addresses } });
}

function findOnlyHost(entry: YamlMap): string | null {
  const name = textOf(single(entryOf(entry, "hosts")?.value ?? entry));
  return /^(?:all)?$|=/.test(name) ? null : name;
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

function renumberHint(to: string, entry: YamlMap): string {
  if (isSubnet(to)) return `write ${showKeys({ renumber: { from: "OLD_NETWORK", to } })}`;
  return `write an entry with only ${showKeys({ renumber: { [findOnlyHost(entry) ?? "HOST"]: to } })}`;
}

function findUnsupported({ key, source }: YamlEntry): Issue | null {
  const [, what] = UNSUPPORTED.find(([pattern]) => pattern.test(fold(key))) ?? [];
  if (what !== undefined && !INTERFACE.test(key)) return say.unsupported(source, key, what);
  return null;
}

/** An entry without `cluster` is never offered the keys of a cluster, however similar they look. */
function explainKey({ key, value, source }: YamlEntry, entry: SpeltEntry): Issue {
  const known =
    entryOf(entry, "cluster") === null
      ? ENTRY_KEYS.filter((name) => !/^vip|^flannel/.test(name))
      : ENTRY_KEYS;
  const hint = hintForKey(fold(key), value, entry);
  return hint === null ? say.unknownKey(source, key, known) : say.foreignKey(source, key, hint);
}

function hintForKey(key: string, value: YamlTree, entry: SpeltEntry): string | null {
  const [text, [address]] = [textOf(value), addressesIn(value)];
  const from = entryOf(entry, "from")?.value;
  if (/^(?:from|to)$/.test(key) && from !== undefined) {
    const renumber = { from: textOf(from), to: textOf(entryOf(entry, "to")?.value) || "NEW" };
    return `${capitalize(replacing(entry.spell("from", "to"), showKeys({ renumber })))}.`;
  }
  if (/^(?:to|dest|destination|dst)$/.test(key)) {
    const lines = text === "default" ? showKeys({ gateway: gatewayOf(entry) }) : showRoute(value, entry);
    const keys = entry.entries
      .map((each) => each.key)
      .filter((each) => [key, "gateway"].includes(fold(each)));
    return `${capitalize(replacing(entry.spell(...keys), lines))}.`;
  }
  if (/^(?:old|current|remove|del).*(?:gateway|gw)/.test(key))
    return "Remove it. `gateway: ADDRESS` replaces the current gateway.";
  if (/gate|gw|hop|^via|^vai$|^router$|^uplink$|^default/.test(key))
    return `Write ${showKeys({ gateway: address ?? "ADDRESS" })}.`;
  if (/^(?:net(?!ipv)|subnet)|mask/.test(key)) return networkHint(text, entry);
  if (key === "role") return `Write ${showKeys({ hosts: `role=${text}` })}.`;
  if (/^(?:add(?!r[de])|remove|del)/.test(key) && value.kind !== "map") return hintForList(key, value, entry);
  return KEY_HINTS.find(([pattern]) => pattern.test(key))?.[1] ?? null;
}

const KEY_HINTS: readonly (readonly [key: RegExp, hint: string])[] = [
  [
    /^(?:name|connname|description|comment)$/,
    "Use a `#` comment for a description, or `link:` for an interface.",
  ],
  [
    /^state$/,
    "Remove it. To delete a route or an address, list it under `remove` in `routes` or `addresses`.",
  ],
  [/^(?:become|gatherfacts|serial|type)$/, "Remove it."],
  [/^netipv|forward|^rpfilter/, `Write it like \`sysctls: ${EXAMPLES.sysctls}\`.`],
  [/^bridge|^vlanaware$|^stp$/, `Write it like \`bridge: ${EXAMPLES.bridge}\`.`],
  [/^bond|^(?:ports|slaves)$/, `Write it like \`bond: ${EXAMPLES.bond}\`.`],
  [/^vlan/, `Write it like \`vlan: ${EXAMPLES.vlan}\`.`],
  [/^move$/, "Write it like `vlan: { id: 20, move: true }`."],
  [/^metric$/, "Put it in a route, like `routes: { add: [10.20.0.0/16 via 10.0.0.1 metric 100] }`."],
  [/^routers$/, "Move it to the top level, next to `changes`."],
];

function hintForList(key: string, value: YamlTree, entry: YamlMap): string {
  const isRoute =
    key.includes("route") || wordsIn(value).some((word) => word === "via" || parseNetwork(word) !== null);
  const action = key.startsWith("add") ? "add" : "remove";
  const items = itemsOf(value).map((item) => plainValue(item));
  if (action === "add" && !isRoute) return `Write ${showAdded(items, entry)}.`;
  return `Write ${showKeys({ [isRoute ? "routes" : "addresses"]: { [action]: items } })}.`;
}

function showRoute(destination: YamlTree, entry: YamlMap): string {
  return showKeys({
    routes: { add: [`${addressesIn(destination)[0] ?? "NETWORK"} via ${gatewayOf(entry)}`] },
  });
}

function gatewayOf(entry: YamlMap): string {
  const text = textOf(entryOf(entry, "gateway")?.value);
  return parseIp(text) === null ? "ADDRESS" : text;
}

function addressesIn(node: YamlTree): readonly string[] {
  return wordsIn(node).filter(
    (word) => (parseIpCidr(word) ?? parseIp(word)) !== null && !word.startsWith("255."),
  );
}

function wordsIn(node: YamlTree): readonly string[] {
  if (node.kind === "scalar") return node.text.split(/[\s,]+/);
  return (node.kind === "list" ? node.items : node.entries.map(({ value }) => value)).flatMap(wordsIn);
}
