import type { LinkName, WireguardLink, WireguardPeer } from "#model/index.js";
import { contains, formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { HOP_RULE } from "../routing/stop.js";
import { firstTo } from "../walk/header.js";
import type { Packet } from "../walk/packet.js";
import { note, stateOf, type Walk } from "../walk/walk.js";
import type { Egress } from "./egress.js";
import { aside } from "./mtu.js";
import { type Carried, type SendUnderlay, sendOuter } from "./tunnel.js";

/** IP, UDP, and WireGuard's header and tag. */
const WIREGUARD_BYTES = 60;

/** The destination alone selects the peer, regardless of the route's gateway; drivers/net/wireguard/device.c, wg_xmit. */
export function carryWireguard(
  walk: Walk,
  { host, link }: Egress,
  send: SendUnderlay,
  packet: Packet,
): Carried {
  if (isIPv6(packet.destination)) return { kind: "unknown", why: "IPv6 through WireGuard is not modelled" };
  const own = stateOf(walk, host).host.wireguard?.find(({ name }) => name === link.name);
  if (own === undefined)
    return {
      kind: "unknown",
      why: `the peers of \`${link.name}\` are known only from live state: run \`pointsman collect\`, which needs root and \`wg\` on the host`,
    };
  const destination = formatIp(packet.destination);
  const peer = peerFor(own, packet.destination);
  if (peer === null) return drop(walk, host, own.name, `no peer has \`${destination}\` in its AllowedIPs`);
  const heard =
    walk.heardPeers.findLast((each) => each.peer === peer && each.host === host)?.outer ??
    receiveKeepalive(walk, send, { host, own, peer });
  const endpoint =
    heard === undefined ? peer.endpoint : { address: heard.source, port: heard.header?.sourcePort ?? 0 };
  if (endpoint === null)
    return drop(
      walk,
      host,
      own.name,
      `the peer for \`${destination}\` has no endpoint, so it must connect first`,
    );
  if (endpoint === "ipv6")
    return { kind: "unknown", why: `the peer of \`${destination}\` is reached over IPv6` };
  const at = `\`${formatIp(endpoint.address)}:${endpoint.port}\``;
  note(walk, host, {
    link: own.name,
    decision: "send",
    rule: HOP_RULE.wireguard,
    why: `\`${destination}\` is in the AllowedIPs of the peer at ${at}: encapsulated and sent there`,
  });
  const header = firstTo({ protocol: "udp", number: endpoint.port }, own.port);
  const outer = sendOuter(
    walk,
    send,
    {
      host,
      source: heard?.destination ?? null,
      destination: endpoint.address,
      header,
      tunnel: link,
      mark: own.mark,
    },
    WIREGUARD_BYTES,
  );
  const received = outer.kind === "arrived" ? receive(walk, outer, { own, peer, packet }) : outer;
  if (received.kind !== "lost" || heard !== undefined || !isBehindNat(walk, peer, endpoint.address))
    return received;
  return {
    kind: "unknown",
    why: `the endpoint ${at} is not an address of the peer, and the path between them is unknown`,
  };
}

/** A peer's keepalive preceded the flow, and left entries in every conntrack table on the path. @returns the keepalive as it arrived */
function receiveKeepalive(
  walk: Walk,
  send: SendUnderlay,
  { host, own, peer }: Omit<Sent, "packet"> & { readonly host: number },
): Packet | undefined {
  const holder = holderOf(walk, peer);
  const other = walk.world.hosts[holder]?.stages[0]?.host.wireguard?.find(({ key }) => key === peer.key);
  const endpoint =
    other?.peers.find(({ key, isKeptAlive }) => key === own.key && isKeptAlive)?.endpoint ?? null;
  if (other === undefined || endpoint === null || endpoint === "ipv6" || walk.tunnels.length > 0)
    return undefined;
  const header = firstTo({ protocol: "udp", number: endpoint.port }, other.port);
  const sending = { host: holder, source: null, destination: endpoint.address, header, mark: other.mark };
  const carried = aside(walk, () => sendOuter(walk, send, sending, WIREGUARD_BYTES));
  return carried.kind === "arrived" && carried.host === host ? carried.outer : undefined;
}

function holderOf({ world }: Walk, { key }: WireguardPeer): number {
  return world.hosts.findIndex(({ stages }) => stages[0]?.host.wireguard?.some((link) => link.key === key));
}

interface Sent {
  readonly own: WireguardLink;
  readonly peer: WireguardPeer;
  readonly packet: Packet;
}

/** The source must be among the sending peer's allowed addresses; drivers/net/wireguard/receive.c, wg_packet_consume_data_done. */
function receive(
  walk: Walk,
  { host, link, outer }: Extract<Carried, { readonly kind: "arrived" }>,
  { own, peer, packet }: Sent,
): Carried {
  const {
    host: { wireguard, links },
    linkByName,
  } = stateOf(walk, host);
  if (wireguard === undefined && links.some(({ type }) => type.kind === "other")) {
    return { kind: "unknown", why: `\`wireguard.txt\` of \`${walk.world.hosts[host]?.id}\` is missing` };
  }
  const other = wireguard?.find(
    ({ name, key, port }) =>
      key === peer.key && port === outer?.header?.destinationPort && linkByName.get(name)?.link.isUp,
  );
  if (other === undefined || outer === undefined)
    return drop(walk, host, link, "no WireGuard interface has this key and port");
  const sender = peerFor(other, packet.source);
  if (sender?.key !== own.key)
    return drop(
      walk,
      host,
      other.name,
      `\`${formatIp(packet.source)}\` is not in the AllowedIPs of the sending peer`,
    );
  if (sender.hasPresharedKey !== peer.hasPresharedKey)
    return drop(walk, host, other.name, "the handshake fails: only one of the two peers has a preshared key");
  walk.heardPeers.push({ host, peer: sender, outer });
  return { kind: "arrived", host, link: other.name, mark: 0 };
}

/** A fleet peer that is known by a different address is reached through a NAT mapping that its own packets keep alive. */
function isBehindNat(walk: Walk, peer: WireguardPeer, address: Ip): boolean {
  const holder = holderOf(walk, peer);
  return holder >= 0 && walk.world.owners.get(address)?.includes(holder) !== true;
}

function peerFor({ peers }: WireguardLink, address: Ip): WireguardPeer | null {
  const matches = peers.flatMap((peer) =>
    peer.allowed.flatMap((network) => (contains(network, address) ? [{ peer, length: network.length }] : [])),
  );
  return matches.sort((a, b) => b.length - a.length)[0]?.peer ?? null;
}

function drop(walk: Walk, host: number, link: LinkName, why: string): Carried {
  note(walk, host, { link, decision: "drop", rule: "wireguard", why });
  return { kind: "lost" };
}
