import {
  type ConfigurationEditor,
  countingEntry,
  findEntry,
  formatRoute,
  type MtuEdit,
  networkEditor,
  type Proposal,
  type Proposed,
  type Section,
  setKeys,
} from "#formats/editing/index.js";
import { newDraft } from "#formats/reading/index.js";
import { memoized } from "#model/index.js";
import { readDevices } from "./devices.js";
import { ADDRESS_WAYS } from "./edit-address.js";
import { proposeDhcp, writeUciDns } from "./edit-dns-dhcp.js";
import { ROUTE_WAYS } from "./edit-route.js";
import { addConfig, interfacesOf, openSections, type Sections } from "./edit-section.js";
import { readUci } from "./read.js";

/**
 * Edits /etc/config/network: `ipaddr` and `netmask`, `gateway`, `route` sections, `mtu`. Edits name links of the kernel; the
 * sections are found as netifd finds them.
 */
export const editUci: ConfigurationEditor = networkEditor({
  read: readUci,
  open: openSections,
  find: ({ sections }, place) => findEntry(sections, place),
  address: ADDRESS_WAYS,
  route: ROUTE_WAYS,
  mtu: proposeMtu,
  dhcp: proposeDhcp,
  dns: writeUciDns,
  hints: {
    setAddress: (address, link) =>
      `Add \`list ipaddr '${address}'\` to the \`interface\` section for \`${link}\` manually.`,
    dropAddress: (address, link) =>
      `Remove \`${address}\` from the \`interface\` section for \`${link}\` manually.`,
    setRoute: (route) => `Add a \`route\` section for \`${formatRoute(route)}\` manually.`,
    dropRoute: (route) => `Remove the \`route\` section for \`${formatRoute(route)}\` manually.`,
    setMtu: ({ link, to: mtu }) =>
      `Set \`option mtu '${mtu}'\` in the \`device\` section for \`${link}\` manually.`,
  },
});

const devicesOf = memoized(({ document }: Sections) => readDevices(document, newDraft([])));

/**
 * Sets the MTU where it is already set, else in the section that creates the device (a `device`, or the interface of a bridge), else in
 * a new one.
 */
function proposeMtu(files: Sections, { link, to: mtu }: MtuEdit): Proposed {
  const set = (section: Section): Proposal => setKeys(section, { mtu });
  const interfaces = interfacesOf(files, link);
  const place = devicesOf(files).get(link)?.source;
  const devices = files.sections.filter(({ source }) => source === place);
  const written = [...interfaces, ...devices].filter((section) => countingEntry(section, "mtu") !== null);
  if (written.length + devices.length > 0) return [...written, ...devices].map(set);
  // If a device has its own section, netifd ignores the device settings on its interface, such as `macaddr`.
  return [addConfig(files, "device", { name: link, mtu }), ...interfaces.map(set)];
}
