import {
  addEntries,
  type ConfigurationEditor,
  findEntry,
  formatRoute,
  type MtuEdit,
  networkEditor,
  type Proposed,
  setEntry,
} from "#formats/editing/index.js";
import { ADDRESS_WAYS } from "./edit-address.js";
import { ROUTE_WAYS } from "./edit-route.js";
import { isIPv4Stanza, openStanzas, type StanzaLine, type Stanzas, setByCommand } from "./edit-stanza.js";
import { readIfupdown } from "./read.js";

/**
 * Edits an interfaces file and what it sources: `address` and `netmask`, `gateway`, `up ip route` lines with their `down` lines, `mtu`.
 * What a script or DHCP gives is refused.
 */
export const editIfupdown: ConfigurationEditor = networkEditor({
  read: readIfupdown,
  open: openStanzas,
  find: ({ stanzas }, place) => findEntry(stanzas, place),
  address: ADDRESS_WAYS,
  route: ROUTE_WAYS,
  mtu: proposeMtu,
  hints: {
    setAddress: (address, link) =>
      `Write \`address ${address}\` into a static stanza of \`${link}\` by hand.`,
    dropAddress: (address, link) => `Take \`${address}\` out of what sets up \`${link}\` by hand.`,
    setRoute: (route) =>
      `Write \`up ip route add ${formatRoute(route)}\` into the stanza of \`${route.link}\` by hand.`,
    dropRoute: (route) => `Take \`${formatRoute(route)}\` out of what sets up the link by hand.`,
    setMtu: ({ link, to: mtu }) => `Write \`mtu ${mtu}\` into the stanza of \`${link}\` by hand.`,
  },
});

/** Puts another MTU into the line that sets it, or writes one into the first stanza of the link, one for IPv4 where there is one. */
function proposeMtu(files: Stanzas, { link, to: mtu }: MtuEdit, line: StanzaLine | null): Proposed {
  if (line !== null) {
    if (line.entry.key !== "mtu") return setByCommand(line);
    const way = setEntry(line.entry, String(mtu));
    return way.length === 0 ? [] : [way];
  }
  const own = files.stanzas.filter(({ name }) => name === link);
  const stanza = own.find(isIPv4Stanza) ?? own[0];
  if (stanza === undefined) return { found: `no stanza of \`${link}\``, source: null };
  return [addEntries(stanza, { mtu })];
}
