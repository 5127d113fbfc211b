import {
  findPeer,
  type Host,
  type LinkName,
  type OverlayNode,
  type Route,
  routeToPeer,
} from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";

/** The address that a host currently has for an overlay peer; null if it has no route to the peer's pods. */
export type Receive = (peer: OverlayNode) => Ip | null;

/** A host's route to a destination from the overlay table, or null. Without `hear`, the table's addresses are used. */
export function findPeerRoute({ id, overlay }: Host, destination: Ip, receive?: Receive): Route | null {
  const peer = overlay === undefined ? null : findPeer(id, overlay, destination);
  if (overlay === undefined || peer === null) return null;
  if (overlay.table.backend === "vxlan" || receive === undefined) return routeToPeer(overlay, peer);
  const address = receive(peer);
  return address === null ? null : routeToPeer(overlay, { ...peer, address });
}

/** Whether the kernel would accept a new route via this gateway; net/ipv4/fib_semantics.c, fib_check_nh_v4_gw. */
export function takesGateway({ routes }: Host, link: LinkName, gateway: Ip): boolean {
  return routes.some(
    (route) =>
      route.link === link &&
      route.type === "unicast" &&
      route.scope === "link" &&
      contains(route.destination, gateway),
  );
}
