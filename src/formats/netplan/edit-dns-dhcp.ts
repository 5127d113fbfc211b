import { isMap, isScalar, isSeq, type YAMLMap, type YAMLSeq } from "yaml";
import {
  addItem,
  addLines,
  addPair,
  type DhcpEdit,
  type DnsWriter,
  dropItem,
  flowText,
  joinRewrites,
  type LinkDns,
  openYaml,
  type Proposal,
  pairOf,
  setScalar,
  type YamlFile,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import type { NetplanDevice } from "./document.js";
import { deviceOf } from "./edit-definition.js";
import { type DevicePart, homeOf, type NetplanDevices, openDevices, partsOf } from "./edit-device.js";
import { booleanOf, fieldsOf } from "./fields.js";
import { passthroughOf } from "./profile-files.js";

/** A value below a definition. An empty list removes it. */
type Setting = readonly [keys: readonly string[], value: string | readonly string[]];

/**
 * Writes `nameservers`. Each setting is made on the result of the previous one, because two may share a mapping. `patchYaml` would
 * indent new keys differently, and stored plans hold the digests of these texts.
 */
export const writeNetplanDns: DnsWriter = (tree, path, dns) => {
  const opened = openDevices(tree, path);
  const device = deviceOf(opened, dns.link);
  if (device === undefined) return [];
  const passed = [...(dns.servers === null ? [] : ["dns"]), ...(dns.search === null ? [] : ["dns-search"])];
  const hiding = passed.flatMap((key) => [`ipv4.${key}`, `ipv6.${key}`]);
  return writeSettings(opened, dns.link, [...withoutPassed(device, hiding), ...settingsOf(device, dns)]);
};

/** Switches `dhcp4`. */
export function proposeDhcp(opened: NetplanDevices, { link, to }: DhcpEdit): readonly Proposal[] {
  const device = deviceOf(opened, link);
  const hiding = device === undefined ? [] : withoutPassed(device, ["ipv4.method"]);
  const written = writeSettings(opened, link, [[["dhcp4"], String(to)], ...hiding]);
  return "found" in written ? [] : [written];
}

function writeSettings(
  opened: NetplanDevices,
  link: LinkName,
  settings: readonly Setting[],
): ReturnType<typeof joinRewrites> {
  return joinRewrites(opened.tree, function* (now) {
    for (const setting of settings) {
      // Only the YAML is read again: netplan refuses the files while one family has its override and the other does not.
      const files = opened.files.flatMap((file) => openYaml(file.path, now().read(file.path) ?? "") ?? []);
      yield setInParts(partsOf({ ...opened, files }, link), setting);
    }
  });
}

/** Removes keys from `passthrough`, where they would hide netplan's own. */
function withoutPassed(device: NetplanDevice, keys: readonly string[]): readonly Setting[] {
  return keys
    .filter((key) => passthroughOf(device).has(key))
    .flatMap((key) => [[], ...pointsOf(device)].map((holder): Setting => [[...holder, ...PASSED, key], []]));
}

const PASSED = ["networkmanager", "passthrough"];

function pointsOf({ fields }: NetplanDevice): readonly (readonly string[])[] {
  return [...fieldsOf(fields, "access-points").keys()].map((ssid) => ["access-points", ssid]);
}

/** `use-dns` has no effect under NetworkManager, and networkd needs the same overrides for both families; netplan(5). */
function settingsOf(device: NetplanDevice, { servers, search, usesLease }: LinkDns): readonly Setting[] {
  const { renderer, dynamic } = device;
  const families = dynamic.flatMap(({ protocol }) =>
    /^dhcp/.test(protocol) ? (/6/.test(protocol) ? 6 : 4) : [],
  );
  const ofLease = (family: number): readonly Setting[] => {
    if (renderer === "networkd") return [[[`dhcp${family}-overrides`, "use-dns"], usesLease ? [] : "false"]];
    const key = `ipv${family}.ignore-auto-dns`;
    if (booleanOf(passthroughOf(device), key) === !usesLease) return [];
    return [...withoutPassed(device, [key]), [[...PASSED, key], usesLease ? [] : "true"]];
  };
  const list = (key: string, items: readonly string[] | null): readonly Setting[] =>
    items === null
      ? []
      : [[["nameservers", key], items.map((item) => (/[:~]/.test(item) ? `"${item}"` : item))]];
  return [
    ...list("addresses", servers),
    ...list("search", search),
    ...(usesLease === null ? [] : families.flatMap(ofLease)),
  ];
}

/** netplan joins the lists of several files, so only one keeps the setting. */
function setInParts(parts: readonly DevicePart[], [keys, value]: Setting): Proposal {
  const home = value.length === 0 ? null : homeOf(parts, keys[0] ?? "");
  return parts.flatMap((part) => {
    if (part === home) return setBelow(part.file, part.map, [keys, value]);
    return typeof value === "string" ? [] : dropBelow(part.file, part.map, keys);
  });
}

function setBelow(file: YamlFile, map: YAMLMap, [[key = "", ...rest], value]: Setting): Proposal {
  const pair = pairOf(map, key);
  const node = pair?.value;
  if (isMap(node) && rest.length > 0) return setBelow(file, node, [rest, value]);
  if (isSeq(node) && typeof value !== "string") return setItems(file, node, value);
  if (pair !== null) return isScalar(node) && typeof value === "string" ? setScalar(file, node, value) : [];
  if (map.flow === true)
    return addPair(
      file,
      map,
      key,
      rest.reduceRight((inner, name) => `{${name}: ${inner}}`, flowText(value)),
    );
  return addLines(file, map, (indent) =>
    [key, ...rest].map(
      (name, depth) =>
        `${indent}${"  ".repeat(depth)}${name}:${depth === rest.length ? ` ${flowText(value)}` : ""}`,
    ),
  );
}

function setItems(file: YamlFile, list: YAMLSeq, items: readonly string[]): Proposal {
  const isKept = (index: number): boolean =>
    list.items
      .slice(0, index + 1)
      .every((old, at) => isScalar(old) && old.value === items[at]?.replaceAll('"', "")) &&
    index < list.items.length;
  const dropped = list.items.filter((_, index) => !isKept(index));
  const added = items.filter((_, index) => !isKept(index));
  const [start = 0, end = 0] = list.range ?? [];
  if (list.flow === true && dropped.length + added.length > 0)
    return [{ path: file.path, start, end, text: flowText(items) }];
  return [
    ...dropped.flatMap((item) => dropItem(file, list, item)),
    ...added.flatMap((item) => addItem(file, list, item)),
  ];
}

/** Also removes the mappings that hold nothing else. A definition itself has to stay a mapping. */
function dropBelow(file: YamlFile, map: YAMLMap, [key = "", ...rest]: readonly string[]): Proposal {
  const pair = pairOf(map, key);
  if (pair === null) return [];
  if (!holdsOnly(pair.value, rest)) return isMap(pair.value) ? dropBelow(file, pair.value, rest) : [];
  const isEmptied = map.items.length === 1 && map.flow !== true;
  return [
    ...dropItem(file, map, pair),
    ...(isEmptied ? addLines(file, map, (indent) => [`${indent}{}`]) : []),
  ];
}

function holdsOnly(node: unknown, [key, ...rest]: readonly string[]): boolean {
  if (key === undefined) return true;
  const pair = isMap(node) && node.items.length === 1 ? pairOf(node, key) : null;
  return pair !== null && holdsOnly(pair.value, rest);
}
