import { findScannedInstances, parseVrrpInstances } from "#formats/pins/index.js";
import { findSavedError, openInput } from "#formats/reading/index.js";
import { type Cluster, etcOf, type FleetHost, type HostId, type Issue } from "#model/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import type { VrrpInstance } from "#model/pools/index.js";
import type { Network } from "#simulate/boot/index.js";
import { noteIssues } from "./note-issues.js";
import { readScans } from "./open-scans.js";

/**
 * A network with the VRRP instances of its hosts; the same one if there are none. For each host the best source counts: its
 * keepalived.conf in the config directory, else the scan in its snapshot, else its network files.
 */
export function withVrrp(network: Network): Network {
  const { directory, snapshot, fleet } = network;
  const hosts = [...snapshot.hosts.keys()];
  const scans = directory === undefined ? null : readScans(directory, hosts).scans;
  const stated = new Map(fleet?.hosts.map((host) => [host.id, readOwnFiles(network, host)]));
  const running = hosts.flatMap((host) => {
    const scan = scans?.get(host);
    const scanned = scan === undefined ? [] : findScannedInstances(scan, host);
    return stated.get(host)?.instances ?? (scanned.length > 0 ? scanned : findDeclared(network, host));
  });
  const vrrp = [...running, ...(fleet?.clusters ?? []).flatMap((cluster) => findComing(network, cluster))];
  const issues = [...stated.values()].flatMap((own) => own.issues);
  return noteIssues(vrrp.length === 0 ? network : { ...network, vrrp }, issues);
}

/** `instances` is null if no such file could be opened. Nothing but addresses and an interface is taken from the text. */
function readOwnFiles(
  { tree }: Network,
  host: FleetHost,
): { readonly instances: readonly VrrpInstance[] | null; readonly issues: readonly Issue[] } {
  const etc = etcOf(host);
  if (tree === null || etc === null) return { instances: null, issues: [] };
  const folder = `${etc}/keepalived`;
  const files = openInput({ input: "vrrp", hosts: [host.id] }, folder, () =>
    tree
      .list(folder)
      .filter((path) => path.endsWith(".conf"))
      .map((path) => ({ path, text: tree.readOriginal(path) ?? "" })),
  );
  if (!files.ok) return { instances: null, issues: [files.error] };
  const read = files.value.map(({ path, text }) => {
    const error = findSavedError(text, path);
    return error === null ? parseVrrpInstances(text, host.id, path) : { instances: [], issues: [error] };
  });
  return {
    instances: read.length === 0 ? null : read.flatMap(({ instances }) => instances),
    issues: read.flatMap(({ issues }) => issues),
  };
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
