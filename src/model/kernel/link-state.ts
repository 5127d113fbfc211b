import { LOCALHOST } from "#model/ip/index.js";
import type { Address } from "../host.js";
import type { LinkName } from "../identifiers.js";
import type { Link } from "../link.js";
import { addAddress, addAddressRoutes } from "./addresses.js";
import { disableIp } from "./disable-ip.js";
import { addressesOn, changeLink, type Draft, findLink, portsOf, replaceLink } from "./draft.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { keepRows, rowsBy } from "./rows.js";

/**
 * `ip link set LINK up`. Connected routes come back, static ones do not (net/ipv4/fib_frontend.c, fib_netdev_event). A cable is taken
 * to be plugged in at both ends: the model of one host cannot know otherwise.
 */
export function setLinkUp(draft: Draft, name: LinkName): Refusal | null {
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  if (link.isUp) return null;
  if (link.type.kind === "vlan" && !(findLink(draft, link.type.lower)?.isUp ?? false))
    return refuse.lowerLinkIsDown();
  changeLink(draft, name, { isUp: true, hasCarrier: hasOwnCarrier(draft, link) });
  if (link.type.kind === "loopback" && addressesOn(draft, name).length === 0)
    addAddress(draft, loopbackAddress(link));
  for (const address of addressesOn(draft, name)) addAddressRoutes(draft, { ...link, isUp: true }, address);
  for (const vlan of vlansOn(draft, name)) setLinkUp(draft, vlan.name);
  forgetBondStates(draft, link);
  refreshCarrier(draft, link.master);
  return null;
}

/** inetdev_event (net/ipv4/devinet.c) gives it to a loopback that comes up without any. */
function loopbackAddress(link: Link): Address {
  return {
    link: link.name,
    ip: LOCALHOST,
    length: 8,
    peer: null,
    broadcast: null,
    scope: "host",
    isSecondary: false,
    hasNoPrefixRoute: false,
    source: null,
  };
}

/** `ip link set LINK down`: its routes go, its addresses stay, VLANs on it go down with it. */
export function setLinkDown(draft: Draft, name: LinkName): Refusal | null {
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  if (!link.isUp) return null;
  for (const vlan of vlansOn(draft, name)) setLinkDown(draft, vlan.name);
  changeLink(draft, name, { isUp: false, hasCarrier: false });
  disableIp(draft, name, "link-down");
  keepRows(draft.fdb, (entry) => entry.isPermanent || entry.link !== name);
  forgetBondStates(draft, link);
  refreshCarrier(draft, link.master);
  return null;
}

/** After an event on a bond or on one of its ports, the bond may use other ports than the snapshot shows. */
export function forgetBondStates(draft: Draft, link: Link): void {
  const bond = link.type.kind === "bond" ? link : findLink(draft, link.master);
  if (bond?.type.kind !== "bond") return;
  for (const { bondState, ...port } of portsOf(draft, bond.name)) if (bondState) replaceLink(draft, port);
}

/** The VLAN links whose lower link this is. */
export function vlansOn(draft: Draft, lower: LinkName): readonly Link[] {
  return rowsBy(draft.links, lowerOfVlan, lower);
}

function lowerOfVlan({ type }: Link): LinkName | null {
  return type.kind === "vlan" ? type.lower : null;
}

function hasOwnCarrier(draft: Draft, link: Link): boolean {
  switch (link.type.kind) {
    case "bridge":
      return hasLivePort(draft, link) || isFreshBridge(draft, link);
    case "bond":
      return hasLivePort(draft, link);
    case "vlan":
      return findLink(draft, link.type.lower)?.hasCarrier ?? false;
    case "loopback":
    case "ethernet":
    case "dummy":
    case "vxlan":
    case "vrf":
    case "other":
      return true;
  }
}

function hasLivePort(draft: Draft, { name }: Link): boolean {
  return portsOf(draft, name).some((port) => port.isUp && port.hasCarrier);
}

/** A bridge that never had a port has carrier; one that lost its last port has none, and the zero address tells the two apart. */
function isFreshBridge(draft: Draft, { name, mac }: Link): boolean {
  return mac !== "00:00:00:00:00:00" && portsOf(draft, name).length === 0;
}

/**
 * A bridge or bond has carrier as long as one of its ports does (net/bridge/br_stp.c, br_port_state_selection), and its upper links
 * follow.
 */
export function refreshCarrier(draft: Draft, master: LinkName | null): void {
  const link = findLink(draft, master);
  if (link === null || !link.isUp) return;
  const hasCarrier = hasOwnCarrier(draft, link);
  if (hasCarrier === link.hasCarrier) return;
  changeLink(draft, link.name, { hasCarrier });
  for (const vlan of vlansOn(draft, link.name)) refreshCarrier(draft, vlan.name);
  refreshCarrier(draft, link.master);
}
