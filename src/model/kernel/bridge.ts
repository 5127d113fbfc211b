import { type Mac, mac } from "#model/ip/index.js";
import type { LinkName } from "../identifiers.js";
import { DEFAULT_MTU, type Link } from "../link.js";
import { attributeOf, attributesWhere, isOfPort, withAttributes } from "../link-attributes.js";
import { forgetVlans, giveVlans } from "./bridge-vlans.js";
import { changeLink, type Draft, findLink, portsOf, replaceLink } from "./draft.js";
import { forgetBondStates, refreshCarrier, setLinkDown, setLinkUp, vlansOn } from "./link-state.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { keepRows } from "./rows.js";
import { cycleLink, whyNotInVrf } from "./vrfs.js";

/** `ip link set LINK master BRIDGE` or `nomaster` (net/bridge/br_if.c, br_add_if and br_del_if). */
export function setMaster(draft: Draft, name: LinkName, master: LinkName | null): Refusal | null {
  // `ip` resolves the master while parsing its arguments, and the link only afterwards.
  if (master !== null && findLink(draft, master) === null) return refuse.noSuchMaster(master);
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  if (master === null) {
    if (link.master !== null) releasePort(draft, link);
    return null;
  }
  const bridge = findLink(draft, master);
  if (bridge === null) return refuse.noSuchMaster(master);
  if (bridge.name === link.master) return null;
  const refusal = whyNotAPort(draft, link, bridge);
  if (refusal !== null) return refusal;
  if (link.master !== null) releasePort(draft, link);
  join(draft, link, bridge);
  return null;
}

function whyNotAPort(draft: Draft, link: Link, bridge: Link): Refusal | null {
  const { kind } = bridge.type;
  if (kind === "vrf") return whyNotInVrf(link);
  if (kind !== "bridge" && kind !== "bond" && kind !== "other") return refuse.notAMaster();
  // A port that comes from another bond goes down as it leaves that one.
  if (kind === "bond" && link.isUp && !isInBond(draft, link)) return refuse.portIsUp();
  if (kind === "bridge" && link.type.kind === "loopback") return refuse.loopbackInBridge();
  return kind === "bridge" && link.type.kind === "bridge" ? refuse.bridgeInBridge() : null;
}

function isInBond(draft: Draft, { master }: Link): boolean {
  return findLink(draft, master)?.type.kind === "bond";
}

function join(draft: Draft, link: Link, bridge: Link): void {
  const before = portsOf(draft, bridge.name);
  changeLink(draft, link.name, { master: bridge.name });
  if (bridge.type.kind === "bond") joinBond(draft, link.name, bridge);
  if (bridge.type.kind === "vrf") cycleLink(draft, link);
  giveVlans(draft, link.name, bridge);
  adjustBridgeMac(draft, bridge.name, before);
  adjustBridgeMtu(draft, bridge.name, before);
  refreshCarrier(draft, bridge.name);
}

/**
 * The port comes up with the MTU of the bond, and the first one gives its MAC address to a bond that has none (drivers/net/bonding/bond_main.c,
 * bond_enslave). The port shows that of the bond from then on; where its own is not known apart, it keeps that as its name.
 */
function joinBond(draft: Draft, name: LinkName, bond: Link): void {
  const port = findLink(draft, name);
  const isBlank = bond.mac === null || bond.mac === NO_MAC;
  if (isBlank && port?.mac) takeMac(draft, bond, port.mac);
  const isShared = !isBlank && port?.permanentMac !== undefined && sharesMac(bond);
  changeLink(draft, name, { mtu: bond.mtu, ...(isShared && { mac: bond.mac }) });
  setLinkUp(draft, name);
}

function sharesMac(bond: Link): boolean {
  return attributeOf(bond, "bond.fail_over_mac") === "none";
}

/**
 * The port goes down with its own MAC address, and a bond that loses its last port gets a random one (__bond_release_one). The port also gets
 * the MTU that it once joined with, which no state shows: a plan sets it.
 */
function leaveBond(draft: Draft, { name, permanentMac }: Link, bond: Link): void {
  setLinkDown(draft, name);
  if (permanentMac !== undefined) changeLink(draft, name, { mac: permanentMac });
  if (portsOf(draft, bond.name).length === 0) takeMac(draft, bond, NO_MAC);
}

/** Takes a port out of its bridge, bond or VRF; what was learnt on it, and its options as a port, are forgotten. */
export function releasePort(draft: Draft, link: Link): void {
  if (isInBond(draft, link)) forgetBondStates(draft, link);
  const before = portsOf(draft, link.master);
  const port = findLink(draft, link.name) ?? link;
  const own = attributesWhere(port, (name) => !isOfPort(name));
  replaceLink(draft, withAttributes({ ...port, master: null }, own));
  forgetVlans(draft, link.name);
  keepRows(draft.fdb, (entry) => entry.link !== link.name || entry.master === null);
  if (link.master === null) return;
  const master = findLink(draft, link.master);
  if (master?.type.kind === "vrf") cycleLink(draft, link);
  if (master?.type.kind === "bond") leaveBond(draft, link, master);
  adjustBridgeMac(draft, link.master, before);
  adjustBridgeMtu(draft, link.master, before);
  refreshCarrier(draft, link.master);
}

/**
 * A bridge without its own MAC address takes the lowest of its ports' (net/bridge/br_stp_if.c, br_stp_recalculate_bridge_id). Its
 * address counts as its own if none of its ports had it before.
 */
function adjustBridgeMac(draft: Draft, name: LinkName, portsBefore: readonly Link[]): void {
  const bridge = findLink(draft, name);
  if (bridge?.type.kind !== "bridge") return;
  const isOwn = bridge.mac !== null && bridge.mac !== NO_MAC && !macsOf(portsBefore).includes(bridge.mac);
  if (isOwn) return;
  const lowest = macsOf(portsOf(draft, name)).reduce<Mac | undefined>(lower, undefined);
  takeMac(draft, bridge, lowest ?? NO_MAC);
}

/** VLANs that have their address from a link follow it (net/8021q/vlan.c, vlan_sync_address), and so does its bridge. */
function takeMac(draft: Draft, link: Link, next: Mac): void {
  if (link.mac === next) return;
  const before = portsOf(draft, link.master);
  changeLink(draft, link.name, { mac: next });
  for (const vlan of vlansOn(draft, link.name)) if (vlan.mac === link.mac) takeMac(draft, vlan, next);
  if (link.master !== null) adjustBridgeMac(draft, link.master, before);
}

function lower(a: Mac | undefined, b: Mac): Mac {
  return a !== undefined && a < b ? a : b;
}

/** The address of a bridge that lost its last port; for such a bond it represents a random address. */
const NO_MAC: Mac = mac([0, 0, 0, 0, 0, 0]);

function macsOf(ports: readonly Link[]): readonly Mac[] {
  return ports.map((port) => port.mac).filter((own): own is Mac => own !== null && own !== NO_MAC);
}

/** A bridge whose MTU was never set keeps the smallest of its ports' (net/bridge/br_if.c, br_mtu_auto_adjust). */
export function adjustBridgeMtu(draft: Draft, name: LinkName, portsBefore: readonly Link[]): void {
  const bridge = findLink(draft, name);
  if (bridge === null || bridge.type.kind !== "bridge") return;
  if (bridge.mtu !== leastMtu(portsBefore)) return;
  const mtu = leastMtu(portsOf(draft, name));
  if (mtu !== bridge.mtu) changeLink(draft, name, { mtu });
}

function leastMtu(ports: readonly Link[]): number {
  const mtus = ports.map((port) => port.mtu);
  return mtus.length === 0 ? DEFAULT_MTU : Math.min(...mtus);
}
