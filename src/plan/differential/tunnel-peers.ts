import { cached, type Host, isCniLink, isDevice, type Link, linkOf, type Snapshot } from "#model/index.js";
import { type Family, familyOf, formatIp, type Ip } from "#model/ip/index.js";
import {
  buildWorldIn,
  keepFilters,
  type NetworkEnds,
  type UnknownOutcome,
  unproved,
} from "#plan/planner/index.js";
import type { World } from "#simulate/dataplane/index.js";
import { listOutcomes } from "./send.js";

/** Objects to a change after which a VXLAN tunnel that stays no longer reaches one of its peers; otherwise null. */
export function findLostTunnelPeer(ends: NetworkEnds): UnknownOutcome | null {
  const before = ends.before.snapshot;
  const tunnels = [...before.hosts.values()].flatMap((host) =>
    listTunnels(host).map((link) => ({ host, link })),
  );
  if (tunnels.length === 0) return null;
  const after = keepFilters(before, ends.after.snapshot);
  const peersBefore = buildFindPeers(before);
  const peersAfter = buildFindPeers(after);
  for (const { host, link } of tunnels) {
    const target = after.hosts.get(host.id) ?? host;
    const top = link.master ?? link.name;
    const successors = listTunnels(target).filter(({ name, master }) => name === link.name || master === top);
    const kept = successors.flatMap((each) => peersAfter(target, each));
    const lost =
      linkOf(target, top) === null ? undefined : peersBefore(host, link).find((peer) => !kept.includes(peer));
    if (lost !== undefined)
      return unproved(
        `The VXLAN tunnel \`${link.name}\` of \`${host.id}\` loses its peer \`${lost}\`. Guests and machines behind the two ends would no longer reach each other.`,
      );
  }
  return null;
}

function listTunnels({ links }: Host): readonly Link[] {
  return links.filter((link) => link.type.kind === "vxlan" && link.isUp && !isCniLink(link.name));
}

/** The peers that a tunnel's packets may reach: hosts with a matching tunnel by name, and other machines by VNI, address and port. */
function buildFindPeers(snapshot: Snapshot): (host: Host, tunnel: Link) => readonly string[] {
  const worlds = new Map<Family, World>();
  const findPeer = (host: Host, { type }: Link, remote: Ip): string | null => {
    if (type.kind !== "vxlan") return null;
    const world = cached(worlds, familyOf(remote), (family) => buildWorldIn(snapshot, family));
    const port = { protocol: "udp", number: type.port } as const;
    const exchange = {
      host: world.indexOf.get(host.id) ?? 0,
      to: remote,
      source: type.local ?? undefined,
      port,
    };
    if (
      listOutcomes(world, exchange)?.every(
        ({ request, verdict }) => request === null && verdict !== "unknown",
      )
    )
      return null;
    const owner = world.hosts[world.owners.get(remote)?.[0] ?? -1]?.stages[0]?.host;
    if (owner === undefined || isDevice(owner))
      return `${formatIp(remote)}, VNI ${type.id}, port ${type.port}`;
    const isMatch = ({ type: other }: Link): boolean =>
      other.kind === "vxlan" && other.id === type.id && other.port === type.port;
    return owner.id !== host.id && listTunnels(owner).some(isMatch) ? owner.id : null;
  };
  return (host, tunnel) =>
    host.fdb.flatMap(({ link, remote, isPermanent }) =>
      link === tunnel.name && isPermanent && remote !== null ? (findPeer(host, tunnel, remote) ?? []) : [],
    );
}
