import {
  type Cluster,
  DISTRIBUTIONS,
  detectPodNetworks,
  type Fleet,
  familiesOfCluster,
  findFlannels,
  findNodeLink,
  flannelTunnelOf,
  type Host,
  isSameValue,
  isUnread,
  linksInUse,
  type NodeFlannel,
  OWN_NODE_ADDRESS,
  type Snapshot,
  tellOwners,
} from "#model/index.js";
import { IPV4, IPV6, isIPv6, parseIp } from "#model/ip/index.js";
import { flannelFlagsOn, startFlannel } from "#simulate/dataplane/index.js";
import type { NetworkEnds, OpenedChange } from "./change.js";
import { FLANNEL_PORT } from "./overlay-vxlan.js";

/**
 * Notes on both ends of a change the clusters whose flannel runs in pods, and runs as the model would start it. Its settings are in the
 * cluster, so no files tell them. The target keeps the running backend, unless its fleet file or the change file asks for another.
 */
export function noteFlannelPods(ends: OpenedChange, live: Snapshot): OpenedChange {
  const [old, next] = [ends.before.fleet, ends.after.fleet];
  if (old === null || next === null) return ends;
  const running = old.clusters.flatMap((each) => findRunning(each, live) ?? []);
  if (running.length === 0) return ends;
  const note = (fleet: Fleet): Fleet => ({
    ...fleet,
    clusters: fleet.clusters.map((cluster) => {
      const { backend, flannelPods } = running.find(({ name }) => name === cluster.name) ?? {};
      if (backend === undefined || flannelPods === undefined) return cluster;
      const asked = askedBackend(old, cluster);
      return { ...cluster, flannelPods, backend: asked === "vxlan" || asked === "host-gw" ? asked : backend };
    }),
  });
  return {
    ...ends,
    before: { ...ends.before, fleet: note(old) },
    after: { ...ends.after, fleet: note(next) },
  };
}

/**
 * Whether a plan can follow flannel's pods through a change that they were noted for. It cannot if one fails to start, which
 * `flannel-next-start` reports. And it resizes the pods only if no address, interface or backend changes too.
 */
export function followsFlannelPods({ before, after }: NetworkEnds): boolean {
  if (after.issues.some(({ code }) => NO_START.includes(code))) return false;
  return (after.fleet?.clusters ?? []).every((cluster) => {
    if (cluster.flannelPods === undefined) return true;
    const old = before.fleet?.clusters.find(({ name }) => name === cluster.name);
    const [was, is] = [before, after].map(({ snapshot }) => {
      const { hosts } = tellOwners(snapshot, [cluster]);
      const nodes = [...cluster.servers, ...cluster.agents].flatMap(({ host }) => hosts.get(host) ?? []);
      return {
        mtus: nodes.map((node) => findNodeLink(node)?.mtu),
        // A kubelet chooses its address like a flannel without flags.
        ends: nodes.map((node) => [node.owners?.announced, startFlannel(node, {})]),
      };
    });
    const changesMore =
      !isSameValue(was?.ends, is?.ends) || old?.backend !== cluster.backend || old.vip !== cluster.vip;
    return isSameValue(was?.mtus, is?.mtus) || !changesMore;
  });
}

const NO_START = ["overlay/no-node-link", "overlay/no-node-address"];

/** The backend that the target of a change asks for; null if it is that of the start's fleet file. */
function askedBackend(start: Fleet, { name, backend, newBackend }: Cluster): Cluster["backend"] | null {
  const was = start.clusters.find((each) => each.name === name)?.backend;
  return newBackend ?? (was === backend ? null : backend);
}

function findRunning(cluster: Cluster, live: Snapshot): Cluster | null {
  const { hasFlannel, units } = DISTRIBUTIONS[cluster.distribution];
  if (hasFlannel || units === null || familiesOfCluster(cluster).includes(IPV6)) return null;
  const { hosts } = tellOwners(live, [cluster]);
  const ids = [...cluster.servers, ...cluster.agents].map(({ host }) => host);
  const nodes = ids.flatMap((id) => hosts.get(id) ?? []).filter((host) => !isUnread(host));
  const { namespace, configMap, backend, mtu } = nodes.find((host) => host.flannel)?.flannel?.daemonSet ?? {};
  if (configMap === undefined || (backend !== "vxlan" && backend !== "host-gw")) return null;
  const flannels = findFlannels(
    cluster,
    nodes.map((host) => ({ host, backend, k3s: null })),
  );
  const followed = nodes.flatMap((host) => {
    const flannel = flannels.get(host.id);
    if (flannel === undefined || !isPlain(host, flannel, backend) || !runsAsStarted(host, flannel)) return [];
    const nodeIp =
      flannel.node.addresses.map((text) => parseIp(text)).find((ip) => ip && !isIPv6(ip)) ?? null;
    return [[host.id, { flags: flannelFlagsOn(host, host, flannel), nodeIp }] as const];
  });
  if (followed.length < ids.length) return null;
  const settings = { configMap: `${namespace}/${configMap}`, ...(mtu && { mtu }) };
  return { ...cluster, backend, flannelPods: { ...settings, nodes: new Map(followed) } };
}

/** It alone carries the pods' packets, in IPv4 and with its default tunnel. */
function isPlain(host: Host, flannel: NodeFlannel, backend: "vxlan" | "host-gw"): boolean {
  const links = linksInUse(host);
  if (flannel.enablesIpv6 || detectPodNetworks(links).some(({ name }) => name !== "flannel")) return false;
  const tunnel = links.find(({ name }) => name === flannelTunnelOf(IPV4))?.type;
  if (backend === "host-gw") return tunnel === undefined;
  return !flannel.routesDirectly && tunnel?.kind === "vxlan" && tunnel.port === FLANNEL_PORT;
}

/**
 * Behind NAT it announces another address. A flag with the node's own address follows a move only once the Node shows that, which a host
 * cannot tell.
 */
function runsAsStarted(host: Host, flannel: NodeFlannel): boolean {
  if (flannel.flags === null || Object.values(flannel.flags).flat().includes(OWN_NODE_ADDRESS)) return false;
  const flags = flannelFlagsOn(host, host, flannel);
  const [start, running] = [startFlannel(host, flags), host.owners?.announced];
  const told = [flannel.node.annotations["public-ip-overwrite"], flags["public-ip"]?.at(-1)];
  return (
    start !== null &&
    start.link === running?.link &&
    start.address === running.ip &&
    told.every((text) => text === undefined || parseIp(text) === running.ip)
  );
}
