import { compareRoutes, type Host, type HostId, type OverlayNode, operation } from "#model/index.js";
import { contains, type Ip, prefix } from "#model/ip/index.js";

/** Which address a host holds for a peer that announces this one. */
export type Heard = (holder: HostId, peer: HostId, announced: Ip) => Ip;

/**
 * The hosts of one state with a route, a neighbour and a forwarding entry for each pair of nodes, as flanneld writes them. Shares no
 * code with the product's table, which it checks.
 */
export function withEntries(state: readonly Host[], heard: Heard = (_, __, now) => now): readonly Host[] {
  const announced = new Map(state.map(({ id, owners }) => [id, owners?.announced?.ip]));
  return state.map(({ overlay, ...host }) => {
    if (overlay === undefined) return host;
    const peers = overlay.table.nodes.filter((node) => ![host.id, ...overlay.apart].includes(node.host));
    return peers.reduce((held: Host, peer) => {
      const address = heard(host.id, peer.host, announced.get(peer.host) ?? peer.address);
      return withPeer(held, overlay.link, peer, address);
    }, host);
  });
}

function withPeer(host: Host, link: Host["links"][number]["name"], peer: OverlayNode, remote: Ip): Host {
  const { subnet: destination, mac } = peer;
  if (mac === null) {
    const isOnLink = host.addresses.some(
      (own) => own.link === link && contains(prefix(own.ip, own.length), remote),
    );
    if (!isOnLink && remote !== peer.address) return host;
    const route = operation.route({ destination, gateway: remote, link });
    return { ...host, routes: [...host.routes, route].sort(compareRoutes) };
  }
  const ip = destination.address;
  const route = operation.route({ destination, gateway: ip, link, isOnlink: true });
  return {
    ...host,
    routes: [...host.routes, route].sort(compareRoutes),
    neighbours: [...host.neighbours, { link, ip, mac, state: "permanent", isProxy: false }],
    fdb: [...host.fdb, { mac, link, master: null, vlan: null, remote, isPermanent: true }],
  };
}
