import type { IPv4 } from "#ip/index.js";
import type { OverlayNode } from "#model/index.js";
import { type Hear, takesGateway } from "../routing/peer-route.js";
import { chooseOnce, stageIndex, stateOf, type Walk } from "../walk/walk.js";

/** The address that a host holds for a peer of its overlay: any that the peer has announced in this phase, and one for the whole flow. */
export function hearAddress(walk: Walk, host: number, peer: OverlayNode): IPv4 {
  const other = walk.world.indexOf.get(peer.host);
  if (other === undefined) return peer.address;
  const { always, byStage } = walk.world.announced(other);
  if (always !== null) return always;
  if (byStage.every((told) => told.length === 0)) return peer.address;
  const told = byStage[stageIndex(walk, other, byStage.length)] ?? [];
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
      (address === peer.address && !isMoving(walk, peer)) ||
      takesGateway(state, overlay.link, address) ||
      chooseOnce(walk, `${host} routes to ${peer.host}`, 2) === 1;
    return isThere ? address : null;
  };
}

function isMoving({ world }: Walk, { host }: OverlayNode): boolean {
  const index = world.indexOf.get(host);
  if (index === undefined) return false;
  const { always, byStage } = world.announced(index);
  return always === null && byStage.some((told) => told.length > 0);
}
