import { familyOf } from "#model/ip/index.js";
import { changeViews, viewOf } from "../family-view.js";
import type { Host, OwnedPart } from "../host.js";
import type { HostId } from "../identifiers.js";
import type { OverlayNode } from "../overlay.js";
import { compareRoutes } from "../route-order.js";
import { mapHosts, type Snapshot } from "../snapshot.js";
import { fdbEntryOfPeer, neighbourOfPeer, peersOf, routeToPeer } from "./entries.js";

/** A snapshot as `ip` would print it, with entries for each pair of nodes: it grows with the square of their number. */
export function writeOutSnapshot(snapshot: Snapshot): Snapshot {
  return mapHosts(snapshot, (host) => writeOut(host, snapshot.hosts));
}

/**
 * A host with the entries of its table in its own lists; the host itself where it has none. They name the addresses that its peers announce
 * in `others`, else those of the table.
 */
export function writeOut(host: Host, others?: ReadonlyMap<HostId, Host>): Host {
  return changeViews(host, (view) => {
    if (view.overlay === undefined) return view;
    const { overlay: _, ...rest } = view;
    return { ...rest, ...writeOutPart(view.id, view, others) };
  });
}

/** The same of the lists alone. */
export function writeOutPart(self: HostId, part: OwnedPart, others?: ReadonlyMap<HostId, Host>): OwnedPart {
  const { overlay, links, addresses, rules } = part;
  if (overlay === undefined) return part;
  const peers = peersOf(self, overlay).map((peer) => asAnnounced(peer, others?.get(peer.host)));
  return {
    links,
    addresses,
    routes: [...part.routes, ...peers.map((peer) => routeToPeer(overlay, peer))].sort(compareRoutes),
    rules,
    neighbours: [...part.neighbours, ...peers.flatMap((peer) => neighbourOfPeer(overlay.link, peer) ?? [])],
    fdb: [...part.fdb, ...peers.flatMap((peer) => fdbEntryOfPeer(overlay.link, peer) ?? [])],
  };
}

function asAnnounced(peer: OverlayNode, state: Host | undefined): OverlayNode {
  const address = (state && viewOf(state, familyOf(peer.address)).owners?.announced?.ip) ?? peer.address;
  return address === peer.address ? peer : { ...peer, address };
}
