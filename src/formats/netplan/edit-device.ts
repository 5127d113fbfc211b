import { isMap, isScalar, isSeq, type Pair, type Scalar, type YAMLMap, type YAMLSeq } from "yaml";
import {
  addItem,
  addPair,
  dropItem,
  offsetOf,
  openYaml,
  type Proposal,
  pairOf,
  setEmptyList,
  setScalar,
  startOf,
  type YamlFile,
  type YamlValue,
} from "#formats/editing/index.js";
import {
  type ConfigurationTree,
  groupBy,
  type HostConfiguration,
  type LinkName,
  memoized,
  type Source,
} from "#model/index.js";
import { canonicalIps } from "#model/ip/index.js";
import { convertManaged } from "./convert-managed.js";
import type { NetplanDevice, NetplanDocument } from "./document.js";
import { type NetplanNames, nameDevices } from "./names.js";
import { parseNetplan } from "./parse.js";
import { filesAt } from "./read.js";

/** A host's files and their merged content. */
export interface NetplanDevices extends Pick<NetplanDocument, "devices" | "renderer"> {
  readonly tree: ConfigurationTree;
  readonly path: string;
  readonly files: readonly YamlFile[];
  readonly names: NetplanNames;
  /** What the definitions for NetworkManager do. */
  readonly managed: HostConfiguration;
}

/** Reads the files again, to edit them. */
export function openDevices(tree: ConfigurationTree, path: string): NetplanDevices {
  const files = filesAt(tree, path);
  const { devices, renderer } = parseNetplan(tree, files);
  const { names, configuration: managed } = convertManaged(
    devices,
    nameDevices(devices, tree.host, []),
    tree.host,
  );
  return {
    tree,
    path,
    files: files.flatMap((file) => openYaml(file, tree.read(file) ?? "") ?? []),
    devices,
    renderer,
    names,
    managed,
  };
}

/** A definition as one file has it. */
export interface DevicePart {
  readonly file: YamlFile;
  readonly map: YAMLMap;
}

/** A link's definition and the files that contribute to it, in merge order. */
export function partsOf(opened: NetplanDevices, link: LinkName): readonly DevicePart[] {
  return opened.devices
    .filter((device) => opened.names.get(device.id)?.includes(link))
    .flatMap((device) => partsOfDevice(opened, device));
}

/** A definition in each of the files that contribute to it. */
export function partsOfDevice({ files }: NetplanDevices, device: NetplanDevice): readonly DevicePart[] {
  return files.flatMap((file) => partsIn(file, device));
}

/** A file has several parts if a key is repeated. */
function partsIn(file: YamlFile, { kind, id }: NetplanDevice): readonly DevicePart[] {
  const maps = ["network", kind, id].reduce(valuesOf, [file.root]);
  return maps.filter(isMap).map((map) => ({ file, map }));
}

const pairsByKey = memoized((map: YAMLMap) =>
  groupBy(map.items, (pair) => (isScalar(pair.key) ? pair.key.value : null)),
);

function valuesOf(nodes: readonly unknown[], key: string): readonly unknown[] {
  return nodes.filter(isMap).flatMap((map) => (pairsByKey(map).get(key) ?? []).map(({ value }) => value));
}

/** The last part that has the key, else the last one that can take it. */
export function homeOf(parts: readonly DevicePart[], key: string): DevicePart | null {
  return parts.findLast(({ map }) => pairOf(map, key) !== null) ?? parts.at(-1) ?? null;
}

/** An item of a list of a definition, or the scalar value of one of its keys. */
export type PlacedNode =
  | {
      readonly kind: "item";
      readonly part: DevicePart;
      readonly pair: Pair;
      readonly list: YAMLSeq;
      readonly item: unknown;
    }
  | { readonly kind: "value"; readonly part: DevicePart; readonly pair: Pair; readonly scalar: Scalar }
  /** A value of `networkmanager.passthrough`, which NetworkManager gets in place of what the definition says. */
  | {
      readonly kind: "passed";
      readonly device: NetplanDevice;
      readonly part: DevicePart;
      readonly map: YAMLMap;
      readonly pair: Pair;
      readonly scalar: Scalar;
    };

/** The node at a location in any of the files; aliases lead to the definition that contains their anchor. */
export function nodeAtPlace({ files, devices }: NetplanDevices, place: Source): PlacedNode | null {
  for (const file of files.filter(({ path }) => path === place.file)) {
    const offset = offsetOf(file.text, place);
    for (const device of devices)
      for (const part of partsIn(file, device)) {
        const found = offset === null ? null : nodeInPart(device, part, offset);
        if (found !== null) return found;
      }
  }
  return null;
}

function nodeInPart(device: NetplanDevice, part: DevicePart, offset: number): PlacedNode | null {
  for (const pair of part.map.items) {
    const { value } = pair;
    if (isScalar(value) && startOf(value) === offset) return { kind: "value", part, pair, scalar: value };
    const item = isSeq(value) ? indexItems(value).get(offset) : undefined;
    if (isSeq(value) && item !== undefined) return { kind: "item", part, pair, list: value, item };
  }
  for (const map of passthroughsIn(part)) {
    const pair = map.items.find(({ value }) => startOf(value) === offset);
    if (isScalar(pair?.value)) return { kind: "passed", device, part, map, pair, scalar: pair.value };
  }
  return null;
}

/** The `passthrough` of a definition, and those of its access points. */
export function passthroughsIn({ map }: DevicePart): readonly YAMLMap[] {
  const points = valuesOf([map], "access-points")
    .filter(isMap)
    .flatMap(({ items }) => items.map(({ value }) => value));
  return ["networkmanager", "passthrough"].reduce(valuesOf, [map, ...points]).filter(isMap);
}

/** An address with options is the key of a mapping. */
const indexItems = memoized(({ items }: YAMLSeq): ReadonlyMap<number, unknown> => {
  const index = new Map<number, unknown>();
  for (const item of items)
    index.set(startOf(item), item).set(startOf(isMap(item) ? item.items[0]?.key : item), item);
  return index;
});

/** Ways to remove a value or item; a sole item is removed with its key, or else leaves an empty list. */
export function dropNode(placed: PlacedNode): readonly Proposal[] {
  if (placed.kind === "passed") return [];
  const { part, pair } = placed;
  const withKey = dropItem(part.file, part.map, pair);
  if (placed.kind === "value") return [withKey];
  if (placed.list.items.length > 1) return [dropItem(part.file, placed.list, placed.item)];
  return [withKey, setEmptyList(part.file, pair)];
}

/** Replaces one comma-separated field of a passthrough value; null removes it. */
export function setPassed(
  { part, scalar }: PlacedNode & { kind: "passed" },
  from: string,
  to: string | null,
): Proposal {
  const fields = String(scalar.value).split(",");
  return setScalar(
    part.file,
    scalar,
    fields.flatMap((field) => (canonicalIps(field) === from ? (to ?? []) : field)).join(","),
  );
}

/** Adds an item to a list in a definition, creating the list if needed. */
export function addListItem({ file, map }: DevicePart, key: string, item: YamlValue): Proposal {
  const list = pairOf(map, key)?.value;
  return isSeq(list) ? addItem(file, list, item) : addPair(file, map, key, [item]);
}
