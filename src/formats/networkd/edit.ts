import {
  addEntries,
  addSection,
  type ConfigurationEditor,
  formatRoute,
  type MtuEdit,
  networkEditor,
  type Proposal,
  setEntry,
} from "#formats/editing/index.js";
import { ADDRESS_WAYS } from "./edit-address.js";
import { proposeDhcp, writeNetworkdDns } from "./edit-dns-dhcp.js";
import { isShared, ownNetwork } from "./edit-own-unit.js";
import { ROUTE_WAYS } from "./edit-route.js";
import { anchorIn, type EditedUnits, findInUnits, openUnits, unitsOf } from "./edit-unit.js";
import { readNetworkd } from "./read.js";

/**
 * Edits `.network` files, or the drop-in that contains a value: `Address`, `Gateway`, `[Address]`, `[Route]` and `MTUBytes`. Refuses to
 * edit a file that matches several links if they would all change.
 */
export const editNetworkd: ConfigurationEditor = networkEditor({
  read: readNetworkd,
  open: openUnits,
  find: findInUnits,
  address: ADDRESS_WAYS,
  route: ROUTE_WAYS,
  mtu: proposeMtu,
  dhcp: proposeDhcp,
  dns: writeNetworkdDns,
  mixesDhcp: true,
  hints: {
    setAddress: (address, link) =>
      `Manually add \`Address=${address}\` to a file that matches only \`${link}\`.`,
    dropAddress: (address, link) => `Remove \`${address}\` from the files for \`${link}\` manually.`,
    setRoute: (route) =>
      `Manually add a \`[Route]\` section for \`${formatRoute(route)}\` to a file that matches only that interface.`,
    dropRoute: (route) => `Remove \`${formatRoute(route)}\` from the files manually.`,
    setMtu: ({ link, to: mtu }) =>
      `Set \`MTUBytes=${mtu}\` in the \`[Link]\` section for \`${link}\` manually.`,
  },
});

/** The `.network` file wins if both it and the `.netdev` file set an MTU; a bridge keeps only an MTU from the `.network` file. */
function proposeMtu(units: EditedUnits, { link, to: mtu }: MtuEdit): readonly Proposal[] {
  const copy = isShared(units, link) && ownNetwork(units, link, ["", "[Link]", `MTUBytes=${mtu}`]);
  if (copy && !("found" in copy)) return [copy];
  const netdev = units.netdevs.find(({ name }) => name === link);
  const written = units.networks.get(link)?.mtu ?? netdev?.mtu ?? null;
  const placed = written === null ? null : findInUnits(units, written.source);
  const inPlace = placed === null ? [] : [setEntry(placed.entry, String(mtu))];
  const [home] = unitsOf(units, link);
  if (home === undefined || placed?.section.name === "Link") return inPlace;
  const section = home.sections.find(({ name }) => name === "Link");
  const keys = { MTUBytes: mtu };
  return [
    ...inPlace,
    section === undefined ? addSection(anchorIn(home, "Match"), "[Link]", keys) : addEntries(section, keys),
  ];
}
