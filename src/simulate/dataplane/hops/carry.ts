import { findPeer, type Host, isUnstatedWay, type OverlayNode, peersOf, VXLAN_BYTES } from "#model/index.js";
import { BROADCAST_MAC, familyOf, formatIp, type Ip, isIPv6, type Mac } from "#model/ip/index.js";
import type { Domain } from "../layer2/layer2.js";
import { type CompiledLink, neighbourKey } from "../routing/compiled-host.js";
import { isWayOut } from "../routing/leased-route.js";
import { isLocalAddress } from "../routing/route-lookup.js";
import { HOP_RULE } from "../routing/stop.js";
import { firstTo } from "../walk/header.js";
import type { Packet } from "../walk/packet.js";
import { domainOf, note, stateOf, type Walk } from "../walk/walk.js";
import { carryOnCables } from "./carry-on-cables.js";
import type { Egress } from "./egress.js";
import { doubtFrame, doubtSpread, dropsIsolated, dropsSpread, sendUnicast } from "./frame.js";
import { carryIpip, isOpenIpip } from "./ipip.js";
import { dropsTooLong } from "./mtu.js";
import { receiveAddress } from "./receive-peer.js";
import { ownLeg, resolveNeighbour, sayDeaf } from "./resolve-neighbour.js";
import { type Carried, type SendUnderlay, sendOuter } from "./tunnel.js";
import { sayUnstatedWay } from "./unstated-way.js";
import { doubtTunnel } from "./vrf-doubts.js";
import { carryWireguard } from "./wireguard.js";

/** Brings a packet to the next hop: neighbour resolution, then the segment or the tunnel. */
export function carry(walk: Walk, egress: Egress, packet: Packet, sendUnderlay: SendUnderlay): Carried {
  const kind = egress.link.link.type.kind;
  if (leavesFleet(walk, egress)) return { kind: "lost" };
  if (kind === "other" && isWireguard(walk, egress))
    return carryWireguard(walk, egress, sendUnderlay, packet);
  if (isOpenIpip(egress.link.link) && !isIPv6(egress.nextHop)) return carryIpip(walk, egress, sendUnderlay);
  if (kind === "other" || kind === "vrf") return { kind: "unknown", why: sayUnmodelled(walk, egress) };
  if (!egress.link.link.isUp || kind === "dummy" || kind === "loopback") {
    return dropped(walk, egress, "no carrier", `\`${egress.link.name}\` cannot send packets`);
  }
  const unsure = unsureOfSize(walk, egress.link);
  if (unsure !== null) return unsure;
  if (kind === "vxlan")
    return doubtTunnel(stateOf(walk, egress.host), egress.link) ?? carryVxlan(walk, egress, sendUnderlay);
  return walk.world.cabling ? carryOnCables(walk, egress, walk.world.cabling) : carryInDomain(walk, egress);
}

function carryInDomain(walk: Walk, egress: Egress): Carried {
  const resolution = resolveNeighbour(walk, egress);
  if (resolution.kind === "failed") return { kind: "lost" };
  const carried = resolution.kind === "unknown" ? resolution : deliverFrame(walk, egress, resolution.mac);
  if (
    carried.kind === "unknown" &&
    walk.world.bondPorts &&
    domainOf(walk, egress.host, egress.link.name)?.mayHide
  )
    walk.bondDoubt = carried.why;
  return carried;
}

function sayUnmodelled(walk: Walk, egress: Egress): string {
  const { name, link } = egress.link;
  if (isUnstatedWay(link)) return sayUnstatedWay(walk, egress);
  return `${link.type.kind === "vrf" ? "a route into the VRF" : "interface"} \`${name}\` is not modelled`;
}

/** User-space WireGuard is a `tun` that wg(8) lists. */
function isWireguard(walk: Walk, { host, link: { name, link } }: Egress): boolean {
  return (
    (link.type.kind === "other" && link.type.name === "wireguard") ||
    stateOf(walk, host).host.wireguard?.some((each) => each.name === name) === true
  );
}

function deliverFrame(walk: Walk, egress: Egress, mac: Mac): Carried {
  const domain = domainOf(walk, egress.host, egress.link.name);
  if (domain === null)
    return dropped(walk, egress, "no carrier", `\`${egress.link.name}\` is down or has no carrier`);
  if (domain.unknown !== null) return { kind: "unknown", why: domain.unknown };
  if (mac === BROADCAST_MAC)
    return {
      kind: "unknown",
      why: "a unicast packet in a broadcast frame is not modelled",
    };
  const own = ownLeg(domain, egress.host, egress.link);
  if (own === null) return sendFromPort(walk, egress, domain);
  const takers = sendUnicast(walk, domain, own, mac);
  const receiver = takers[walk.chooser.choose(takers.length)];
  if (receiver === undefined) {
    if (domain.fog !== null) return { kind: "unknown", why: domain.fog };
    return dropped(walk, egress, "no such MAC", whyNobody(domain, mac));
  }
  const frame = { kind: "packet", from: own, to: receiver } as const;
  if (dropsIsolated(walk, domain, own, receiver) || dropsSpread(walk, domain, frame)) return { kind: "lost" };
  const link = stateOf(walk, receiver.host).linkByName.get(receiver.link);
  const unsure = (link && unsureOfSize(walk, link)) ?? doubtFrame(walk, domain, own, receiver);
  if (unsure !== null) return unsure;
  if (dropsTooLong(walk, domain, own, receiver)) return { kind: "lost" };
  return doubtSpread(walk, domain, frame) ?? { kind: "arrived", host: receiver.host, link: receiver.link };
}

/** A port still sends. Its neighbour entries expire, since its master takes the ARP replies, but a permanent one lasts. */
function sendFromPort(walk: Walk, egress: Egress, { fog }: Domain): Carried {
  const { host, link, nextHop } = egress;
  if (stateOf(walk, host).neighbours.get(neighbourKey(link.name, nextHop))?.isPermanent)
    return { kind: "unknown", why: `sending directly from the port \`${link.name}\` is not modelled` };
  return fog === null ? dropped(walk, egress, "no such MAC", sayDeaf(link)) : { kind: "unknown", why: fog };
}

function whyNobody(domain: Domain, mac: Mac): string {
  if (!domain.byMac.has(mac)) return `no interface on the segment has ${mac}`;
  return `frames for ${mac} are misdirected by a bridge FDB entry or a duplicate MAC address`;
}

/** Sizes are tracked only for flows that check them. Any other flow's small packet either fits or has an unknown outcome. */
function unsureOfSize(
  walk: Walk,
  { name, link }: CompiledLink,
): Extract<Carried, { readonly kind: "unknown" }> | null {
  if (link.mtu >= walk.packetBytes) return null;
  if (walk.measured !== null) {
    return link.mtu === 0 ? { kind: "unknown", why: `the MTU of \`${name}\` is not known` } : null;
  }
  const why = `a packet of ${walk.packetBytes} bytes does not fit the MTU of ${link.mtu} on \`${name}\`: fragments are not modelled`;
  return { kind: "unknown", why };
}

/** The inner frame's address names the tunnel end (FDB), and the outer packet takes its own walk; drivers/net/vxlan/vxlan_core.c, vxlan_xmit. */
function carryVxlan(walk: Walk, egress: Egress, sendUnderlay: SendUnderlay): Carried {
  const { host, link, nextHop } = egress;
  const type = link.link.type;
  const peer = peerAt(stateOf(walk, host).host, link, nextHop);
  const mac = stateOf(walk, host).neighbours.get(`${nextHop} ${link.name}`)?.mac ?? peer?.mac ?? null;
  if (type.kind !== "vxlan") return { kind: "lost" };
  if (mac === null) {
    const { words } = walk.world.traits;
    if (type.isLearning) return { kind: "unknown", why: `peer learning on \`${link.name}\` is not modelled` };
    return dropped(
      walk,
      egress,
      HOP_RULE.noNeighbour,
      `there is no ${words.cache} entry for \`${formatIp(nextHop)}\`, and ${words.request}s on \`${link.name}\` reach no host`,
    );
  }
  const remote = remoteOf(walk, egress, mac, peer);
  if (remote === null)
    return dropped(walk, egress, HOP_RULE.vxlan, `\`${link.name}\` has no FDB entry for ${mac}`);
  if (type.local === null)
    return {
      kind: "unknown",
      why: `\`${link.name}\` has no fixed local address`,
    };
  if (walk.hops !== null)
    note(walk, host, {
      link: link.name,
      decision: "send",
      rule: HOP_RULE.vxlan,
      why: `${mac} is at tunnel endpoint \`${formatIp(remote)}\`: encapsulated with source \`${formatIp(type.local)}\``,
    });
  // encap_bypass_if_local: a packet to a local address never leaves the host, and the inner MAC address is not checked.
  if (isLocalAddress(stateOf(walk, host), remote)) return { kind: "arrived", host, link: link.name };
  const header = firstTo({ protocol: "udp", number: type.port });
  const outer = sendOuter(
    walk,
    sendUnderlay,
    {
      host,
      source: type.local,
      destination: remote,
      header,
      tunnel: link,
      answering: type.lower ?? undefined,
      mark: egress.held?.mark ?? 0,
    },
    VXLAN_BYTES,
  );
  if (outer.kind !== "arrived") return outer;
  const port = outer.outer?.header?.destinationPort ?? type.port;
  const inner = decapsulate(walk, egress, { host: outer.host, mac, sender: link, port });
  return inner.kind === "arrived" && outer.mark ? { ...inner, mark: outer.mark } : inner;
}

/** The node of the overlay whose VXLAN link has this address, or null. */
function peerAt({ id, overlay }: Host, link: CompiledLink, address: Ip): OverlayNode | null {
  const peer = overlay?.link === link.name ? findPeer(id, overlay, address) : null;
  return peer?.subnet.address === address ? peer : null;
}

/** The host's own entries take precedence over its overlay table, which also resolves the peer that a wrong neighbour entry points to. */
function remoteOf(walk: Walk, { host, link }: Egress, mac: Mac, usual: OverlayNode | null): Ip | null {
  const { id, fdb, overlay } = stateOf(walk, host).host;
  const own = fdb.find((entry) => entry.link === link.name && entry.mac === mac && entry.remote !== null);
  if (own !== undefined || overlay?.link !== link.name) return own?.remote ?? null;
  const peer = usual?.mac === mac ? usual : peersOf(id, overlay).find((each) => each.mac === mac);
  return peer === undefined ? null : receiveAddress(walk, host, peer);
}

interface Inner {
  readonly host: number;
  readonly mac: Mac;
  readonly sender: CompiledLink;
  readonly port: number;
}

/** drivers/net/vxlan/vxlan_core.c, vxlan_rcv: the receiver needs a link of this family, port and network identifier. */
function decapsulate(walk: Walk, egress: Egress, inner: Inner): Carried {
  const sent = inner.sender.link.type;
  const receiver = stateOf(walk, inner.host).links.find(
    ({ link }) =>
      link.type.kind === "vxlan" &&
      sent.kind === "vxlan" &&
      link.isUp &&
      (link.type.local === null || familyOf(link.type.local) === walk.world.family) &&
      link.type.id === sent.id &&
      link.type.port === inner.port,
  );
  if (receiver === undefined) {
    const { links } = stateOf(walk, inner.host);
    const other = links.find(({ link: { type } }) => type.kind === "other" && type.name === "vxlan");
    if (other !== undefined) return { kind: "unknown", why: `interface \`${other.name}\` is not modelled` };
    return dropped(
      walk,
      { ...egress, host: inner.host },
      "vxlan",
      "no VXLAN interface has this VNI and port",
    );
  }
  if (receiver.link.mac === inner.sender.link.mac) {
    return dropped(
      walk,
      { ...egress, host: inner.host, link: receiver },
      "vxlan",
      "the frame has the receiver's own address as its source",
    );
  }
  if (receiver.link.mac === inner.mac) return { kind: "arrived", host: inner.host, link: receiver.name };
  return dropped(
    walk,
    { ...egress, host: inner.host, link: receiver },
    "other host",
    `the frame is addressed to ${inner.mac}, but the interface has ${receiver.link.mac}`,
  );
}

function dropped(walk: Walk, egress: Egress, rule: string, why: string): Carried {
  note(walk, egress.host, {
    link: egress.link.name,
    decision: "drop",
    rule,
    why,
  });
  return { kind: "lost" };
}

/**
 * Whether a packet leaves the fleet at a device: its route there is unstated, and no fleet host owns its destination in any stage. If
 * the destination is in the fleet, only the device knows. Any packet that takes a plan's uplink also leaves the fleet.
 */
function leavesFleet(walk: Walk, { host, link, nextHop }: Egress): boolean {
  const isUplink = isWayOut(link);
  if (!isUplink && (!isUnstatedWay(link.link) || walk.world.owners.has(nextHop))) return false;
  note(walk, host, {
    link: link.name,
    decision: "drop",
    rule: "out of the fleet",
    why: isUplink
      ? `the packet leaves through the uplink \`${link.name}\``
      : `no known host has \`${formatIp(nextHop)}\``,
  });
  return true;
}
