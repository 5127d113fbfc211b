import {
  addPair,
  type ConfigurationEditor,
  formatRoute,
  type MtuEdit,
  networkEditor,
  type Proposal,
  setScalar,
} from "#formats/editing/index.js";
import { readOnce } from "#formats/reading/index.js";
import type { ConfigurationTree, HostConfiguration } from "#model/index.js";
import { ADDRESS_WAYS } from "./edit-address.js";
import { type NetplanDevices, nodeAtPlace, openDevices, partsOf } from "./edit-device.js";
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
  address: ADDRESS_WAYS,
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

function proposeMtu(devices: NetplanDevices, { link, to: mtu }: MtuEdit): readonly Proposal[] {
  const [written] = devices.devices.flatMap((device) =>
    devices.names.get(device.id)?.includes(link) ? (device.mtu ?? []) : [],
  );
  const placed = written === undefined ? null : nodeAtPlace(devices, written.source);
  if (placed?.kind === "value") return [setScalar(placed.part.file, placed.scalar, String(mtu))];
  const part = partsOf(devices, link).at(-1);
  return part === undefined ? [] : [addPair(part.file, part.map, "mtu", String(mtu))];
}
