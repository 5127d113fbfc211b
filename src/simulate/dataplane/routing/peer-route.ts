import {
  findPeer,
  type Host,
  type LinkName,
  type OverlayNode,
  type Route,
  routeToPeer,
} from "#model/index.js";
import { contains, type IPv4 } from "#model/ip/index.js";

/** The address by which a host knows a peer of its overlay now; null: it has no route to its pods. */
export type Hear = (peer: OverlayNode) => IPv4 | null;

/** The route that the table of the overlay gives a host for a destination, or null. Without `hear` the addresses are those of the table. */
export function findPeerRoute({ id, overlay }: Host, destination: IPv4, hear?: Hear): Route | null {
  const peer = overlay === undefined ? null : findPeer(id, overlay, destination);
  if (overlay === undefined || peer === null) return null;
  if (overlay.table.backend === "vxlan" || hear === undefined) return routeToPeer(overlay, peer);
  const address = hear(peer);
  return address === null ? null : routeToPeer(overlay, { ...peer, address });
}

/** Whether the kernel would take a new route by this gateway; net/ipv4/fib_semantics.c, fib_check_nh_v4_gw. */
export function takesGateway({ routes }: Host, link: LinkName, gateway: IPv4): boolean {
  return routes.some(
    (route) =>
      route.link === link &&
      route.type === "unicast" &&
      route.scope === "link" &&
      contains(route.destination, gateway),
  );
}
