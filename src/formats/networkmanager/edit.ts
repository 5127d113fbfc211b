import {
  type ConfigurationEditor,
  countingEntry,
  findEntry,
  formatRoute,
  type MtuEdit,
  networkEditor,
  type Proposal,
  setEntry,
} from "#formats/editing/index.js";
import { ADDRESS_WAYS } from "./edit-address.js";
import { proposeDhcp, writeKeyfileDns } from "./edit-dns-dhcp.js";
import { addKeys, groupOf, profileOf } from "./edit-profile.js";
import { ROUTE_WAYS } from "./edit-route.js";
import { openProfiles, type Profiles, readNetworkManager } from "./read.js";

/** Edits the keyfile that a boot activates on a link: its addresses, gateway, routes and MTU. A profile for several links is refused. */
export const editNetworkManager: ConfigurationEditor = networkEditor({
  read: readNetworkManager,
  open: openProfiles,
  find: ({ files }, place) => findEntry(files.find(({ path }) => path === place.file)?.groups ?? [], place),
  address: ADDRESS_WAYS,
  route: ROUTE_WAYS,
  mtu: proposeMtu,
  dhcp: proposeDhcp,
  dns: writeKeyfileDns,
  mixesDhcp: true,
  hints: {
    setAddress: (address, link) => `Add \`${address}\` to the profile for \`${link}\` manually.`,
    dropAddress: (address, link) =>
      `Remove \`${address}\` from the profile for \`${link}\` manually. If no address remains, also change \`method\`.`,
    setRoute: (route) => `Add \`${formatRoute(route)}\` to that interface's profile manually.`,
    dropRoute: (route) => `Remove \`${formatRoute(route)}\` from that interface's profile manually.`,
    setMtu: ({ link, to: mtu }) =>
      `Set \`mtu=${mtu}\` under \`[ethernet]\` in the profile for \`${link}\` manually.`,
  },
});

/** Bridges, bonds and VLANs have their MTU in `[ethernet]` too. */
function proposeMtu(profiles: Profiles, { link, to: mtu }: MtuEdit): readonly Proposal[] {
  const type = profileOf(profiles, link)?.type ?? "";
  const name = ["wifi", "wireguard", "loopback"].includes(type) ? type : "ethernet";
  const group = groupOf(profiles, link, name);
  const entry = group === null ? null : countingEntry(group, "mtu");
  return [entry === null ? addKeys(profiles, { link, name }, { mtu }) : setEntry(entry, String(mtu))];
}
