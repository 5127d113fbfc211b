import type { Mac } from "#model/ip/index.js";
import type { LinkName } from "../identifiers.js";
import { type Link, vxlanBytesOf } from "../link.js";
import { VRF_MTU } from "../vrf.js";
import { asCreated } from "./attributes.js";
import { adjustBridgeMtu, releasePort, setMaster } from "./bridge.js";
import { forgetVlans, giveVlans } from "./bridge-vlans.js";
import { disableIp } from "./disable-ip.js";
import {
  addressesOn,
  appendLink,
  changeLink,
  type Draft,
  findLink,
  forgetSysctls,
  portsOf,
} from "./draft.js";
import { removeAddressRoutes } from "./fib-address.js";
import { setLinkDown, vlansOn } from "./link-state.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { keepRows, placeBy, removeRow } from "./rows.js";
import { prepareVrf } from "./vrfs.js";

/** `ip link add`: the link is created down; a VLAN takes its lower link's MAC address if none is given. */
export function addLink(draft: Draft, given: Link): Refusal | null {
  if (findLink(draft, given.name) !== null) return refuse.linkExists();
  const lower = given.type.kind === "vlan" || given.type.kind === "vxlan" ? given.type.lower : null;
  const lowerLink = findLink(draft, lower);
  if (lower !== null && lowerLink === null) return refuse.noSuchLink(lower);
  const vlan = vlanKey(given);
  if (vlan !== null && placeBy(draft.links, vlanKey, vlan) >= 0) return refuse.linkExists();
  const unfit = given.type.kind === "vrf" ? prepareVrf(draft, given.type.table) : null;
  if (unfit !== null) return unfit;
  return makeLink(draft, given, lowerLink);
}

function makeLink(draft: Draft, given: Link, lowerLink: Link | null): Refusal | null {
  const mac = given.type.kind === "vlan" ? (given.mac ?? lowerLink?.mac ?? null) : given.mac;
  const { master } = given;
  const mtu = given.type.kind === "vxlan" ? Math.min(given.mtu, mostVxlanMtu(draft, given)) : given.mtu;
  appendLink(draft, { ...asCreated(given), mac, mtu, isUp: false, hasCarrier: false, master: null });
  if (given.bridgeVlans !== undefined) startVlans(draft, given);
  const refusal = master === null ? null : setMaster(draft, given.name, master);
  if (refusal !== null) keepRows(draft.links, ({ name }) => name !== given.name);
  return refusal;
}

/** Whatever VLANs the new link is to have, the kernel gives a bridge the default ones and a plain link none. */
function startVlans(draft: Draft, link: Link): void {
  if (link.type.kind === "bridge") giveVlans(draft, link.name, link);
  else forgetVlans(draft, link.name);
}

function vlanKey({ type }: Link): string | null {
  return type.kind === "vlan" ? `${type.id} ${type.lower}` : null;
}

/** `ip link del`: with it go its addresses, routes, neighbours, forwarding entries, sysctls and the VLAN and VXLAN links on it. */
export function deleteLink(draft: Draft, name: LinkName): Refusal | null {
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  if (link.type.kind === "loopback") return refuse.linkNotDeletable();
  for (const upper of uppersOn(draft, name)) deleteLink(draft, upper.name);
  setLinkDown(draft, name);
  if (link.master !== null) releasePort(draft, { ...link, isUp: false });
  for (const port of portsOf(draft, name)) releasePort(draft, port);
  for (const address of addressesOn(draft, name)) {
    removeRow(draft.addresses, address);
    removeAddressRoutes(draft, link, { address, replaced: null, isLinkGoing: true });
  }
  disableIp(draft, name, "forced");
  keepRows(draft.fdb, (entry) => entry.link !== name && entry.master !== name);
  forgetSysctls(draft, name);
  if (draft.ipv6 !== null) draft.linkEvents.push({ old: link, now: null });
  keepRows(draft.links, (other) => other.name !== name);
  return null;
}

function uppersOn(draft: Draft, lower: LinkName): readonly Link[] {
  const tunnels = draft.links.list.filter(({ type }) => type.kind === "vxlan" && type.lower === lower);
  return [...vlansOn(draft, lower), ...tunnels];
}

/** IPv4's minimum MTU (RFC 791) and the maximum of a header's length field. */
const LEAST_MTU = 68;
const MOST_MTU = 65535;
/** That of IPv6; drivers/net/vrf.c, vrf_setup. */
const LEAST_VRF_MTU = 1280;

/** What the lower link leaves for the payload (drivers/net/vxlan/vxlan_core.c, vxlan_change_mtu). */
function mostVxlanMtu(draft: Draft, { type }: Link): number {
  const lower = type.kind === "vxlan" ? findLink(draft, type.lower) : null;
  return lower === null ? MOST_MTU : lower.mtu - vxlanBytesOf(type);
}

/** `ip link set LINK mtu N` (net/core/dev.c, dev_validate_mtu). VLANs on the link shrink with it; a bridge follows its ports, and those of a bond follow it. */
export function setMtu(draft: Draft, name: LinkName, mtu: number): Refusal | null {
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  const refusal = mtuRefusal(draft, link, mtu);
  if (refusal !== null) return refusal;
  if (mtu === link.mtu) return null;
  const portsBefore = portsOf(draft, link.master);
  changeLink(draft, name, { mtu });
  if (link.type.kind === "bond") for (const port of portsOf(draft, name)) setMtu(draft, port.name, mtu);
  for (const vlan of vlansOn(draft, name)) if (vlan.mtu > mtu) setMtu(draft, vlan.name, mtu);
  if (link.master !== null) adjustBridgeMtu(draft, link.master, portsBefore);
  return null;
}

function mtuRefusal(draft: Draft, link: Link, mtu: number): Refusal | null {
  const { type } = link;
  if (type.kind === "loopback") return null;
  const [least, most] = type.kind === "vrf" ? [LEAST_VRF_MTU, VRF_MTU] : [LEAST_MTU, MOST_MTU];
  if (mtu < least) return refuse.mtuTooSmall();
  if (mtu > most) return refuse.mtuTooLarge();
  if (type.kind === "vlan" && mtu > (findLink(draft, type.lower)?.mtu ?? mtu)) return refuse.mtuAboveLower();
  if (type.kind === "vxlan" && mtu > mostVxlanMtu(draft, link)) return refuse.mtuAboveVxlanLower();
  return null;
}

/** `ip link set LINK address MAC`: neighbours learnt on the link are forgotten (net/core/neighbour.c, neigh_changeaddr). */
export function setMac(draft: Draft, name: LinkName, mac: Mac): Refusal | null {
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  if ((Number.parseInt(mac.slice(0, 2), 16) & 1) === 1 || mac === "00:00:00:00:00:00")
    return refuse.macNotUnicast();
  if (mac === link.mac) return null;
  changeLink(draft, name, { mac });
  keepRows(draft.neighbours, (neighbour) => neighbour.link !== name || neighbour.isProxy);
  for (const vlan of vlansOn(draft, name)) if (vlan.mac === link.mac) setMac(draft, vlan.name, mac);
  return null;
}
