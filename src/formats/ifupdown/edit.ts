import {
  addEntries,
  addSection,
  type ConfigurationEditor,
  entriesOf,
  findEntry,
  formatRoute,
  type MtuEdit,
  networkEditor,
  type Proposal,
  type Proposed,
  setEntry,
} from "#formats/editing/index.js";
import { ADDRESS_WAYS } from "./edit-address.js";
import { proposeDhcp, writeInterfacesDns } from "./edit-dns-dhcp.js";
import { levelOf, placeStanza, writeStanza } from "./edit-layout.js";
import { ROUTE_WAYS } from "./edit-route.js";
import {
  type EditedStanza,
  isIPv4Stanza,
  openStanzas,
  type StanzaLine,
  type Stanzas,
  setByCommand,
} from "./edit-stanza.js";
import { readIfupdown } from "./read.js";

/**
 * Edits an interfaces file and the files it sources: `address` and `netmask`, `gateway`, `up ip route` and `up ip address` lines with
 * their `down` lines, `mtu`. Edits to values set by a script or DHCP are refused.
 */
export const editIfupdown: ConfigurationEditor = networkEditor({
  read: readIfupdown,
  open: openStanzas,
  find: ({ stanzas }, place) => findEntry(stanzas, place),
  address: ADDRESS_WAYS,
  route: ROUTE_WAYS,
  mtu: proposeMtu,
  dhcp: proposeDhcp,
  dns: writeInterfacesDns,
  hints: {
    setAddress: (address, link) => `Add \`address ${address}\` to a static stanza for \`${link}\` manually.`,
    dropAddress: (address, link) => `Remove \`${address}\` from the configuration of \`${link}\` manually.`,
    setRoute: (route) =>
      `Add \`up ip route add ${formatRoute(route)}\` to the stanza for \`${route.link}\` manually.`,
    dropRoute: (route) => `Remove \`${formatRoute(route)}\` from the interface's configuration manually.`,
    setMtu: ({ link, to: mtu }) => `Set \`mtu ${mtu}\` in the stanza for \`${link}\` manually.`,
  },
});

/** Changes the line that sets the MTU, or adds one to the link's first stanza, preferring an IPv4 stanza. */
function proposeMtu(files: Stanzas, { link, to: mtu }: MtuEdit, line: StanzaLine | null): Proposed {
  if (line !== null) {
    const { key, value } = line.entry;
    if (key !== "mtu" && !(line.section.parsed.method === "dhcp" && MTU_COMMAND.test(value)))
      return setByCommand(line);
    const way = setEntry(line.entry, key === "mtu" ? String(mtu) : value.replace(/\d+$/, String(mtu)));
    return way.length === 0 ? [] : [way];
  }
  const own = files.stanzas.filter(({ name }) => name === link);
  const stanza = own.find(isIPv4Stanza) ?? own[0];
  if (stanza !== undefined) return [addEntries(stanza, { mtu }), ...addMtuCommand(stanza, mtu)];
  // Debian's bridge sets the MTU of its ports itself, and ifupdown2 runs a port's stanza without `auto`.
  const idle = addSection(placeStanza(files, { level: 2 }), `iface ${link} inet manual`, { mtu });
  return [files.flavour === "ifupdown2" ? idle : [], writeStanza(files, link, { mtu })];
}

const MTU_COMMAND = /^\S*ip link set (?:dev )?\S+ mtu \d+$/;

/** Debian's ifupdown ignores `mtu` in a `dhcp` stanza. A NIC may reset for a new MTU, so it gets it first; other interfaces do not exist by then. */
function addMtuCommand(stanza: EditedStanza, mtu: number): readonly Proposal[] {
  if (stanza.parsed.method !== "dhcp") return [];
  const hook = levelOf(stanza) === 0 ? "pre-up" : "up";
  const ignored = entriesOf(stanza, "mtu").flatMap((entry) => setEntry(entry, String(mtu)));
  return [[...ignored, ...addEntries(stanza, { [hook]: `ip link set dev ${stanza.name} mtu ${mtu}` })]];
}
