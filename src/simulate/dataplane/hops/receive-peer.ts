import type { OverlayNode } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type Receive, takesGateway } from "../routing/peer-route.js";
import { chooseOnce, stateOf, type Walk } from "../walk/walk.js";

/** The address that a host has for an overlay peer: any that the peer has announced in this phase, fixed for the entire flow. */
export function receiveAddress(walk: Walk, host: number, peer: OverlayNode): Ip {
  const other = walk.world.indexOf.get(peer.host);
  if (other === undefined) return peer.address;
  const { isMoving, byStage } = walk.world.announced(other);
  // The stage of a peer that does not move is not queried, because that would multiply the walks.
  const [told = []] = isMoving ? [byStage.get(stateOf(walk, other).host)] : byStage.values();
  return told[chooseOnce(walk, `${host} hears ${other}`, told.length)] ?? peer.address;
}

/**
 * The gateways of a host's `host-gw` routes; missing for other hosts. The kernel refuses a new route whose gateway is not on-link, but
 * keeps an old one. If a peer moves, either may apply.
 */
export function receiveGateways(walk: Walk, host: number): Receive | undefined {
  const { host: state } = stateOf(walk, host);
  const { overlay } = state;
  if (overlay?.table.backend !== "host-gw") return undefined;
  return (peer) => {
    const address = receiveAddress(walk, host, peer);
    const isThere =
      (address === peer.address && !isPeerMoving(walk, peer)) ||
      takesGateway(state, overlay.link, address) ||
      chooseOnce(walk, `${host} routes to ${peer.host}`, 2) === 1;
    return isThere ? address : null;
  };
}

function isPeerMoving({ world }: Walk, { host }: OverlayNode): boolean {
  const index = world.indexOf.get(host);
  return index !== undefined && world.announced(index).isMoving;
}
