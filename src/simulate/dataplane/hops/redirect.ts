import { IPV6, type Ip, UNSPECIFIED } from "#model/ip/index.js";
import { routeOutput } from "../routing/output-route.js";
import { acceptsRedirect } from "../routing/redirect-rules.js";
import { nextHopGateway } from "../routing/source-address.js";
import { errorAbout } from "../walk/header.js";
import { type Send, stateOf, type Walk } from "../walk/walk.js";
import { receiveGateways } from "./receive-peer.js";
import { resolveNeighbour } from "./resolve-neighbour.js";

interface Redirection {
  readonly host: number;
  readonly packet: { readonly source: Ip; readonly destination: Ip };
  readonly gateway: Ip;
}

/**
 * Sends a redirect to the packet's source and applies it there. It changes no packet of this flow, but updates neighbour caches, both
 * along its path and because the source resolves its new next hop at once; net/ipv4/route.c, ip_rt_send_redirect and __ip_do_redirect.
 */
export function redirect(walk: Walk, { host, packet, gateway }: Redirection, send: Send): void {
  const way = send(walk, {
    host,
    source: null,
    destination: packet.source,
    isError: true,
    header: errorAbout("redirect", packet),
  });
  // In IPv6 the source waits for its next packet before it resolves.
  if (walk.world.family === IPV6) return;
  if (way.end !== "accepted" || way.at === null || way.isLocal || way.pod !== undefined) return;
  const state = stateOf(walk, way.at.host);
  const incoming = state.linkByName.get(way.at.link);
  const route = routeOutput(state, packet.source, packet.destination, {
    vrf: incoming?.vrf,
    hear: receiveGateways(walk, way.at.host),
  });
  if (incoming === undefined || route.kind !== "out") return;
  if (nextHopGateway(state, route.route) !== way.source || gateway === way.source) return;
  if (!acceptsRedirect(state, incoming, gateway, way.source)) return;
  resolveNeighbour(walk, {
    host: way.at.host,
    link: route.out,
    nextHop: gateway,
    packetSource: UNSPECIFIED,
  });
}
