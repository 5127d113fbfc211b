import {
  addressesOfLink,
  cached,
  type Host,
  type HostId,
  hasRole,
  isDefaultRoute,
  linkOf,
  mapHosts,
  portsOfLink,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { type Family, familyOf, formatIp, formatPrefix, type Ip } from "#model/ip/index.js";
import { clusterPortsOn, isClusterLink } from "#model/nodes/index.js";
import { buildWorldIn, stageIn } from "#plan/planner/index.js";
import type { FlowUse } from "#plan/uses/index.js";
import {
  buildChooser,
  type FlowKey,
  startWalk,
  topologyOf,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { isFreed, type Judge, type JudgedChange } from "./judge.js";
import { stateIn } from "./send.js";

/** DNS, DHCP and NTP fit into any MTU. */
const SMALL_PORTS: readonly number[] = [53, 67, 68, 123];

/**
 * Whether a smaller MTU drops the large packets of a connection or mount between two hosts, silently and for good. TCP agrees on its
 * segment size once, and UDP not at all, so a sender learns only from its own interface and from a router's ICMP error.
 *
 * @accept `lowered-mtu:HOST`: A lower MTU makes connections, mounts or containers hang.
 */
export function judgeSizes(change: JudgedChange): Judge<"flow"> {
  const { before, after, intent } = change;
  const shrunk = findShrunk(before.snapshot, after.snapshot);
  const worlds = new Map<Family, readonly [World, World]>();
  const hangs = new Map<string, HostId | null>();
  return (use) => {
    const { host, from, to, port } = use;
    if (shrunk.size === 0 || host === null || to.kind !== "address" || !sendsLargePackets(use)) return null;
    const [old, next] = cached(
      worlds,
      familyOf(to.ip),
      (family) => [openWorld(before.snapshot, family), openWorld(after.snapshot, family)] as const,
    );
    const sender = from.kind === "address" ? old.owners.get(from.ip)?.[0] : old.indexOf.get(host);
    const receiver = old.owners.get(to.ip)?.[0];
    if (sender === undefined || receiver === undefined) return null;
    const [client, server] = [stateIn(old, sender).host, stateIn(old, receiver).host];
    // The cluster's programs restart with their nodes' interfaces, and the gates test them.
    const isOfCluster =
      intent.clusters.some((cluster) => roleOf(cluster, server.id) !== null) &&
      clusterPortsOn(server).some(({ number }) => number === port?.number);
    if (isOfCluster || isFreed(intent, client.id, to.ip)) return null;
    const narrow = cached(
      hangs,
      `${client.id} ${to.ip}`,
      () => listPathOfHang([old, next], client.id, to.ip).find((id) => shrunk.has(id)) ?? null,
    );
    if (narrow === null) return null;
    return {
      name: `lowered-mtu:${narrow}`,
      effect: "cuts-off",
      what: `the large packets between \`${client.id}\` and \`${server.id}\``,
      why: `\`${narrow}\` lowers its MTU to ${shrunk.get(narrow)}, but the traffic of \`${client.id}\` to \`${formatIp(to.ip)}\`, port ${port?.number}, keeps its size. Large packets are dropped without notice, so it hangs. Lower the MTU of both ends in one change, or stop that traffic first.`,
    };
  };
}

/**
 * Whether a host lowers the MTU of its way out below that of its containers or guests. They go on announcing their own size, so their
 * peers send frames that the interface drops without a word, also on new connections. Only a neighbour that is as narrow tells them.
 */
export function judgeBridgeSizes({ before, after, loadRules }: JudgedChange): Judge<"network"> {
  return ({ host: id, evidence, network }) => {
    const [old, next] = [before, after].map(({ snapshot }) => snapshot.hosts.get(id));
    if (evidence.kind !== "bridge" || !old || !next || hasRole(evidence.link, "pod-bridge")) return null;
    // The other end of a port keeps its MTU, whatever becomes of the bridge.
    const ports = portsOfLink(old, evidence.link);
    const size = Math.max(
      ...(ports.length > 0 ? ports : [linkOf(old, evidence.link)]).map((each) => each?.mtu ?? 0),
    );
    const narrow = next.links.find((link) => {
      const isRouted = link.name !== evidence.link && addressesOfLink(next, link.name).length > 0;
      if (!isRouted || link.mtu >= size || (linkOf(old, link.name)?.mtu ?? 0) <= link.mtu) return false;
      const others = topologyOf(after.snapshot)
        .neighboursOf(next, link.name)
        .filter(({ host }) => host !== next);
      const isWay = next.routes.some((route) => route.link === link.name && isDefaultRoute(route));
      return isWay && (others.length === 0 || others.some((each) => each.link.mtu > link.mtu));
    });
    if (narrow === undefined) return null;
    const rules = (loadRules?.()?.hosts.get(id) ?? old).firewall?.files.values() ?? [];
    const mayClamp = [...rules].some((text) => /TCPMSS|maxseg/.test(text));
    return {
      name: `lowered-mtu:${id}`,
      effect: mayClamp ? "may-cut-off" : "cuts-off",
      what: `the large packets of the containers or guests in \`${formatPrefix(network)}\``,
      why: `\`${id}:${narrow.name}\` gets MTU ${narrow.mtu}, but the containers or guests behind \`${evidence.link}\` keep ${size}. Large packets for them are dropped without notice, so their transfers hang. Lower their MTU first.`,
    };
  };
}

/** The hosts that lower the MTU of an interface, with the smallest new value. */
function findShrunk(before: Snapshot, after: Snapshot): ReadonlyMap<HostId, number> {
  return new Map(
    [...after.hosts.values()].flatMap((host) => {
      const old = before.hosts.get(host.id) ?? host;
      const lowered = (old.links === host.links ? [] : host.links).flatMap((link) =>
        !isClusterLink(link) && link.mtu < (linkOf(old, link.name)?.mtu ?? 0) ? link.mtu : [],
      );
      return lowered.length === 0 ? [] : [[host.id, Math.min(...lowered)] as const];
    }),
  );
}

/** Pointsman's own login is made again. */
function sendsLargePackets({ evidence, port, wayIn }: FlowUse): boolean {
  if (port === undefined || SMALL_PORTS.includes(port.number) || wayIn === "login") return false;
  return evidence.kind === "connection" || (evidence.kind === "file" && evidence.purpose === "storage");
}

/** The traffic passes the firewalls now, although the ping that measures its way may not. */
function openWorld(snapshot: Snapshot, family: Family): World {
  const bare = ({ firewall: _, filter: __, ...host }: Host): Host => host;
  return buildWorldIn(
    { ...mapHosts(snapshot, (host) => bare(stageIn(host, family))), bondPorts: undefined },
    family,
  );
}

/** The hosts on the way, if packets of the size that arrives now are always lost afterwards; otherwise empty. */
function listPathOfHang([old, next]: readonly [World, World], sender: HostId, to: Ip): readonly HostId[] {
  const walkAll = (world: World, key: Partial<FlowKey>) => {
    const [host, chooser] = [world.indexOf.get(sender), buildChooser()];
    const outcomes = [];
    if (host === undefined) return [];
    do outcomes.push(walkFlow(startWalk(world, chooser, false), { host, to, size: "full", ...key }));
    while (chooser.advance());
    return outcomes;
  };
  const working = walkAll(old, {}).find(({ verdict }) => verdict === "delivered");
  if (working?.bytes === undefined) return [];
  const later = walkAll(next, { keptMtus: { from: working.bytes, to: working.bytes } });
  // A size is tried only if the small packet has arrived.
  const isLost = later.every(
    ({ verdict, bytes }) => bytes !== undefined && (verdict === "lost" || verdict === "lost-reply"),
  );
  const path = [sender, ...[...working.path, ...working.back].map((at) => stateIn(old, at).host.id)];
  return isLost && later.length > 0 ? path : [];
}
