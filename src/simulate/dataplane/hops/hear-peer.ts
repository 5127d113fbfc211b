import type { OverlayNode } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import { type Hear, takesGateway } from "../routing/peer-route.js";
import { chooseOnce, stateOf, type Walk } from "../walk/walk.js";

/** The address that a host holds for a peer of its overlay: any that the peer has announced in this phase, and one for the whole flow. */
export function hearAddress(walk: Walk, host: number, peer: OverlayNode): IPv4 {
  const other = walk.world.indexOf.get(peer.host);
  if (other === undefined) return peer.address;
  const { isMoving, byStage } = walk.world.announced(other);
  // The stage of a peer that stays where it is is not asked for: it would multiply the walks.
  const [told = []] = isMoving ? [byStage.get(stateOf(walk, other).host)] : byStage.values();
  return told[chooseOnce(walk, `${host} hears ${other}`, told.length)] ?? peer.address;
}

/**
 * The gateways of a host's routes under `host-gw`; missing for other hosts. The kernel refuses a new route whose gateway is not on-link, and
 * keeps an old one: where a peer moves, either may be so.
 */
export function hearGateways(walk: Walk, host: number): Hear | undefined {
  const { host: state } = stateOf(walk, host);
  const { overlay } = state;
  if (overlay?.table.backend !== "host-gw") return undefined;
  return (peer) => {
    const address = hearAddress(walk, host, peer);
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
