import { isMap, isScalar, isSeq } from "yaml";
import {
  addPair,
  type ConfigurationEditor,
  formatRoute,
  type MtuEdit,
  networkEditor,
  type Old,
  type Proposal,
  type Proposed,
  pairOf,
  setScalar,
} from "#formats/editing/index.js";
import { readOnce } from "#formats/reading/index.js";
import type { ConfigurationTree, HostConfiguration, LinkName } from "#model/index.js";
import { type Cidr, canonicalIps, formatPrefix, isIPv6 } from "#model/ip/index.js";
import { setUnaddressed } from "./edit-definition.js";
import {
  addListItem,
  dropNode,
  homeOf,
  type NetplanDevices,
  nodeAtPlace,
  openDevices,
  type PlacedNode,
  partsOf,
  setPassed,
} from "./edit-device.js";
import { proposeDhcp, writeNetplanDns } from "./edit-dns-dhcp.js";
import { ROUTE_WAYS } from "./edit-route.js";
import { readNetplan } from "./read.js";

/**
 * Edits netplan files: `addresses`, `gateway4`, `gateway6`, `routes` and `mtu`, in whichever file has the effective value. Refuses to edit a value
 * that a pattern or anchor applies to several links.
 */
export const editNetplan: ConfigurationEditor = networkEditor({
  read: readWritten,
  open: openDevices,
  find: nodeAtPlace,
  address: { add: addAddress, drop: dropNode, replace: setAddress },
  route: ROUTE_WAYS,
  mtu: proposeMtu,
  dhcp: proposeDhcp,
  dns: writeNetplanDns,
  mixesDhcp: true,
  hints: {
    setAddress: (address, link) => `Add \`${address}\` to the \`addresses\` of \`${link}\` manually.`,
    dropAddress: (address, link) => `Remove \`${address}\` from the \`addresses\` of \`${link}\` manually.`,
    setRoute: (route) => `Add \`${formatRoute(route)}\` to the \`routes\` of \`${route.link}\` manually.`,
    dropRoute: (route) => `Remove \`${formatRoute(route)}\` from \`routes\` manually.`,
    setMtu: ({ link, to: mtu }) => `Set \`mtu: ${mtu}\` on \`${link}\` manually.`,
  },
});

/**
 * The MTU that a bridge inherits from its ports changes back and forth while they are edited, and netplan has no setting to prevent
 * that.
 */
function readWritten(tree: ConfigurationTree, path: string): HostConfiguration {
  const booted = readOnce(readNetplan, tree, path);
  return {
    ...booted,
    steps: booted.steps.filter(
      ({ habitOf, operation }) => habitOf === undefined || operation.kind !== "link-mtu",
    ),
  };
}

function addAddress(devices: NetplanDevices, link: LinkName, address: Cidr): Proposed {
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

/** NetworkManager writes an address with its gateway into `passthrough`, and once more into `addresses`. */
function setAddress(placed: Old<PlacedNode, Cidr>, to: Cidr): Proposed {
  if (placed.kind === "passed") {
    const [before, after] = [formatPrefix(placed.from), formatPrefix(to)];
    const list = pairOf(placed.part.map, "addresses")?.value;
    const duplicates = (isSeq(list) ? list.items : [])
      .filter(isScalar)
      .filter(({ value }) => canonicalIps(String(value)) === before);
    return [
      [
        ...setPassed(placed, before, after),
        ...duplicates.flatMap((duplicate) => setScalar(placed.part.file, duplicate, after)),
      ],
    ];
  }
  if (placed.kind !== "item") return [];
  const scalar = isMap(placed.item) ? placed.item.items[0]?.key : placed.item;
  return isScalar(scalar) ? [setScalar(placed.part.file, scalar, formatPrefix(to))] : [];
}

function proposeMtu(devices: NetplanDevices, { link, to: mtu }: MtuEdit): readonly Proposal[] {
  const [written] = devices.devices.flatMap((device) =>
    devices.names.get(device.id)?.includes(link) ? (device.mtu ?? []) : [],
  );
  const placed = written === undefined ? null : nodeAtPlace(devices, written.source);
  if (placed?.kind === "value") return [setScalar(placed.part.file, placed.scalar, String(mtu))];
  const part = partsOf(devices, link).at(-1);
  return part === undefined ? [] : [addPair(part.file, part.map, "mtu", String(mtu))];
}
