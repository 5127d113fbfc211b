import { isMap, isScalar, isSeq } from "yaml";
import {
  type AddressWays,
  dropItem,
  type Old,
  type Proposal,
  type Proposed,
  pairOf,
  setScalar,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import { type Cidr, canonicalIps, formatPrefix, isIPv6 } from "#model/ip/index.js";
import { setUnaddressed } from "./edit-definition.js";
import {
  addListItem,
  dropNode,
  homeOf,
  type NetplanDevices,
  type PlacedNode,
  partsOf,
  partsOfDevice,
  setPassed,
} from "./edit-device.js";

/**
 * An address is an item of `addresses`. NetworkManager stores the one with the gateway a second time in `passthrough`, where it
 * replaces the item at its position (parse-nm.c, parse_addresses). Both copies are edited together.
 */
export const ADDRESS_WAYS: AddressWays<NetplanDevices, PlacedNode> = { add, drop, replace };

type Passed = Old<PlacedNode & { kind: "passed" }, Cidr>;

function add(devices: NetplanDevices, link: LinkName, address: Cidr): Proposed {
  const part = homeOf(partsOf(devices, link), "addresses");
  return part === null
    ? []
    : [
        [
          ...(isIPv6(address.address) ? [] : setUnaddressed(devices, link, false)),
          ...addListItem(part, "addresses", formatPrefix(address)),
        ],
      ];
}

/** The next address moves up to the position of a passed one, and takes over its gateway. */
function drop(old: Old<PlacedNode, Cidr>, devices: NetplanDevices): Proposed {
  if (old.kind !== "passed") return dropNode(old);
  const before = formatPrefix(old.from);
  const copies = listedWith(old, devices).filter(({ text }) => text === before);
  const next = listedWith(old, devices).find(({ text }) => text !== before);
  return [
    [
      ...(next === undefined
        ? dropItem(old.part.file, old.map, old.pair)
        : setPassed(old, before, next.text)),
      ...copies.flatMap(({ placed }) => dropNode(placed)[0] ?? []),
    ],
  ];
}

function replace(old: Old<PlacedNode, Cidr>, to: Cidr, devices: NetplanDevices): Proposed {
  const [before, after] = [formatPrefix(old.from), formatPrefix(to)];
  if (old.kind !== "passed") return old.kind === "item" ? [setItem(old, after)] : [];
  const copies = listedWith(old, devices).filter(({ text }) => text === before);
  return [[...setPassed(old, before, after), ...copies.flatMap(({ placed }) => setItem(placed, after))]];
}

type Item = PlacedNode & { kind: "item" };

function setItem({ part, item }: Item, text: string): Proposal {
  const scalar = isMap(item) ? item.items[0]?.key : item;
  return isScalar(scalar) ? setScalar(part.file, scalar, text) : [];
}

/** The items of `addresses` that have the definition and the family of a passed address, from all files. */
function listedWith(
  { device, from }: Passed,
  devices: NetplanDevices,
): readonly { readonly text: string; readonly placed: Item }[] {
  return partsOfDevice(devices, device).flatMap((part) => {
    const pair = pairOf(part.map, "addresses");
    const list = pair?.value;
    if (pair === null || !isSeq(list)) return [];
    return list.items
      .filter(isScalar)
      .map((item) => ({
        text: canonicalIps(String(item.value)),
        placed: { kind: "item", part, pair, list, item } as const,
      }))
      .filter(({ text }) => text.includes(":") === isIPv6(from.address));
  });
}
