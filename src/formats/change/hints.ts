import { parseNetwork, plainValue, showKeys } from "#formats/document/index.js";
import { entryOf, type YamlEntry, type YamlMap, type YamlTree } from "#formats/yaml/index.js";
import { parseIp, parseIpCidr } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { itemsOf, parseLength, single, textOf } from "./spellings.js";

/** The usual names of NICs. */
export const INTERFACE = /^(?:eth|en[ops])\d[\w.]*$/;

/** A normalised entry that remembers how the user spelt its keys. */
export interface SpeltEntry extends YamlMap {
  /** The user's spellings of those of these keys that the entry has. */
  readonly spell: (...keys: readonly string[]) => readonly string[];
}

/** Whether an entry says which interface it is about. */
export function namesInterface({ entries }: YamlMap): boolean {
  return entries.some(({ key }) => /^(?:link|segment|vlan|bond|bridge|moveTo)$/.test(key));
}

/** What a network or a prefix length may mean under a key that takes neither. */
export function networkHint(text: string, entry: YamlMap): string | null {
  const prefix = parseIpCidr(text)?.length ?? parseLength(text);
  if (prefix === null) return null;
  const resize = `To change the prefix length, write ${showKeys({ prefix })}.`;
  if (!isSubnet(text)) return resize;
  return entryOf(entry, "vlan") === null ? `${resize} ${subnetHint(text, entry)}` : subnetHint(text, entry);
}

/** A VLAN that an entry names is usually new, and has no addresses to move. */
export function subnetHint(network: string, entry: YamlMap): string {
  const place = network.includes(":") || namesInterface(entry) ? {} : { link: "INTERFACE" };
  const add = `To give each host an address in that network, write ${showKeys({ ...place, network })}.`;
  return entryOf(entry, "vlan") === null
    ? `To move to that network, ${renumberHint(network, entry)}. ${add}`
    : add;
}

/** In a network of one or two addresses, the first is a host's (RFC 3021, RFC 6164). */
export function isSubnet(text: string): boolean {
  const length = parseNetwork(text)?.length;
  return length !== undefined && length < (text.includes(":") ? 127 : 31);
}

/** Keys that stayed next to the new ones would change more than was meant. */
export function replacing(keys: readonly string[], lines: string): string {
  return keys.length > 1 ? `replace ${quotedAnd(keys)} with ${lines}` : `write ${lines}`;
}

/** An address is for one host. */
export function showAdded(addresses: readonly unknown[], entry: YamlMap): string {
  return showKeys({ ...(findOnlyHost(entry) === null && { hosts: "HOST" }), addresses: { add: addresses } });
}

function findOnlyHost(entry: YamlMap): string | null {
  const name = textOf(single(entryOf(entry, "hosts")?.value ?? entry));
  return /^(?:all)?$|=/.test(name) ? null : name;
}

/** How to move to a network or an address, as the end of a sentence. */
export function renumberHint(to: string, entry: YamlMap): string {
  if (isSubnet(to)) return `write ${showKeys({ renumber: { from: "OLD_NETWORK", to } })}`;
  return `write an entry with only ${showKeys({ renumber: { [findOnlyHost(entry) ?? "HOST"]: to } })}`;
}

/** How to write a bare `add` or `remove`. */
export function hintForList(key: string, value: YamlTree, entry: YamlMap): string {
  const isRoute =
    key.includes("route") || wordsIn(value).some((word) => word === "via" || parseNetwork(word) !== null);
  const action = key.startsWith("add") ? "add" : "remove";
  const items = itemsOf(value).map((item) => plainValue(item));
  if (action === "add" && !isRoute) return `Write ${showAdded(items, entry)}.`;
  return `Write ${showKeys({ [isRoute ? "routes" : "addresses"]: { [action]: items } })}.`;
}

/** The keys that add a route via the entry's gateway. */
export function showRoute(destination: YamlTree, entry: YamlMap): string {
  return showKeys({
    routes: { add: [`${addressesIn(destination)[0] ?? "NETWORK"} via ${gatewayOf(entry)}`] },
  });
}

/** The entry's gateway, or a placeholder. */
export function gatewayOf(entry: YamlMap): string {
  const text = textOf(entryOf(entry, "gateway")?.value);
  return parseIp(text) === null ? "ADDRESS" : text;
}

/** The addresses and networks in a value, without netmasks. */
export function addressesIn(node: YamlTree): readonly string[] {
  return wordsIn(node).filter(
    (word) => (parseIpCidr(word) ?? parseIp(word)) !== null && !word.startsWith("255."),
  );
}

/** The words of a value, at any depth. */
export function wordsIn(node: YamlTree): readonly string[] {
  if (node.kind === "scalar") return node.text.split(/[\s,]+/);
  return (node.kind === "list" ? node.items : node.entries.map(({ value }) => value)).flatMap(wordsIn);
}

/** Entries as an object, for `showKeys`. */
export function plainEntries(entries: readonly YamlEntry[]): Readonly<Record<string, unknown>> {
  return Object.fromEntries(entries.map(({ key, value }) => [key, plainValue(value)]));
}
