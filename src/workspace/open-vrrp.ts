import { findScannedInstances, parseVrrpInstances } from "#formats/pins/index.js";
import { attempt, type Cluster, etcOf, type FleetHost, type HostId, ok } from "#model/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import type { VrrpInstance } from "#model/pools/index.js";
import type { Network } from "#simulate/boot/index.js";
import { readScans } from "./open-scans.js";

/**
 * A network with the VRRP instances of its hosts; the same one if there are none. For each host the best source counts: its
 * keepalived.conf in the config directory, else the scan in its snapshot, else its network files.
 */
export function withVrrp(network: Network): Network {
  const { directory, snapshot, fleet } = network;
  const hosts = [...snapshot.hosts.keys()];
  const scans = directory === undefined ? null : readScans(directory, hosts);
  const stated = new Map(fleet?.hosts.map((host) => [host.id, readOwnFiles(network, host)]));
  const running = hosts.flatMap((host) => {
    const scan = scans?.get(host);
    const scanned = scan === undefined ? [] : findScannedInstances(scan, host);
    return stated.get(host) ?? (scanned.length > 0 ? scanned : findDeclared(network, host));
  });
  const vrrp = [...running, ...(fleet?.clusters ?? []).flatMap((cluster) => findComing(network, cluster))];
  return vrrp.length === 0 ? network : { ...network, vrrp };
}

/** null if there is no such file, or it cannot be opened: that must not stop a command. */
function readOwnFiles({ tree }: Network, host: FleetHost): readonly VrrpInstance[] | null {
  const etc = etcOf(host);
  if (tree === null || etc === null) return null;
  const texts = attempt(() => {
    const paths = tree.list(`${etc}/keepalived`).filter((path) => path.endsWith(".conf"));
    return ok(paths.flatMap((path) => tree.read(path) ?? []));
  });
  return texts.ok && texts.value.length > 0 ? parseVrrpInstances(texts.value.join("\n"), host.id) : null;
}

function findDeclared({ configurations }: Network, host: HostId): readonly VrrpInstance[] {
  return (configurations.get(host)?.dynamicLinks ?? [])
    .filter(({ protocol }) => protocol === "vrrp")
    .map(({ link }) => ({ host, link, addresses: [], peers: null, sender: null }));
}

/** A plan that brings up a first virtual address with keepalived lists the other servers as unicast peers. */
function findComing(
  { snapshot }: Network,
  { vip, oldVip, newHolder, servers }: Cluster,
): readonly VrrpInstance[] {
  if (vip === null || oldVip !== undefined || newHolder !== "keepalived") return [];
  const members = servers.flatMap(({ host }) => {
    const state = snapshot.hosts.get(host);
    const sender = state === undefined ? null : nodeAddressOf(state);
    return sender === null ? [] : [{ host, sender }];
  });
  return members.map(({ host, sender }) => ({
    host,
    link: null,
    addresses: [vip],
    peers: members.flatMap((other) => (other.host === host ? [] : other.sender)),
    sender,
  }));
}
