import type { PinKind } from "#formats/pins/index.js";
import { distinctBy, grouped, type HostId, isDevice, roleOf } from "#model/index.js";
import { contains, familyOf, formatIp, type Ip, isIPv6, isLinkLocalIp } from "#model/ip/index.js";
import { clusterPortsOn } from "#model/nodes/index.js";
import type { FlowEnd, FlowUse, Use } from "#plan/uses/index.js";
import { nodeAddressOf } from "#simulate/boot/index.js";
import { podAt } from "#simulate/dataplane/index.js";
import type { AddressSpace } from "./address-classes.js";
import { classOf, findPods, fromHost, fromOutside, fromPod, type Origin, sendTo } from "./list-classes.js";
import type { AddressClass, PacketClass } from "./packet-class.js";
import { listClusterNetworks } from "./prefix-mentions.js";
import { asDialled } from "./published-ports.js";
import { sendAll, stateIn } from "./send.js";
import { type ComparedSides, type HostPair, pairOf } from "./sides.js";

/** The packets that must keep working: the connections of all hosts, and what `senders` need of DNS servers, tunnels and their cluster. */
export function listNeededPackets(
  sides: ComparedSides,
  senders: readonly HostPair[],
): readonly PacketClass[] {
  const sending = new Set<HostId | null>(senders.map(({ id }) => id));
  const packets = sides.uses
    .filter((use) => isOfOneHost(use) || (use.evidence.kind !== "file" && sending.has(use.host)))
    // Both ends may report a connection, and only its server knows that it is a login.
    .sort((a, b) => Number(!a.wayIn) - Number(!b.wayIn))
    .flatMap((use) => {
      const host = pairOf(sides, use.host);
      return packetsOf(sides, asDialled(sides, use, host), host);
    });
  return distinctBy(packets, ({ exchanges: { before }, use }) =>
    [before.host, before.source, before.pod, before.to, use?.port?.protocol, use?.port?.number].join(),
  );
}

/** Whether a use is a connection or a probe, for which no like host can stand. */
export function isOfOneHost({ evidence: { kind } }: Use): boolean {
  return kind === "connection" || kind === "probe";
}

/** Of the machines that files name and that fare alike, so many are tried. The first one stands for the rest. */
const LISTED_MACHINES = 32;
/** Their loss costs data or a quorum, so they come first. */
const VITAL: readonly (PinKind | null)[] = ["storage", "ceph", "corosync"];
/** A network of clients of this size, such as `192.168.0.0/16`, is the site's whole range, and mostly empty. */
const WHOLE_SITE = { ipv4: 16, ipv6: 48 };

/**
 * The packets to and from the machines that files name. A file may name thousands, so one stands for those of its class of addresses and
 * its group of hosts. The others follow only if it adds to `countLosses`.
 */
export function* listNamedPackets(
  sides: ComparedSides,
  groups: readonly (readonly HostPair[])[],
  space: AddressSpace,
  countLosses: () => number,
): Generator<PacketClass, void> {
  const groupOf = new Map(groups.flatMap((group, index) => group.map(({ id }) => [id, index] as const)));
  const rankOf = (use: FlowUse): number => (VITAL.includes(purposeOf(use)) ? 0 : 1);
  const named = sides.uses
    .flatMap((use) => (use.evidence.kind === "file" ? splitClients(sides, space, use) : []))
    .filter((use) => isOfMachine(sides, use))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const keyOf = (use: FlowUse): string => {
    const peer = namedAddressOf(use);
    const where =
      peer && (use.port ? `${formatIp(peer)} ${use.port.protocol} ${use.port.number}` : space.keyOf(peer));
    const mayBeEmpty = use.from.kind === "address" && use.from.among?.mayBeEmpty;
    const client = use.isTold && use.from.kind === "address" ? use.from.ip : use.from.kind;
    // A new source address harms only storage.
    return `${use.host && groupOf.get(use.host)} ${client} ${where} ${purposeOf(use) === "storage"} ${mayBeEmpty}`;
  };
  const anyHost = groups.flatMap(([first]) => (first && !isDevice(first.before) ? first : []));
  for (const alike of grouped(named, keyOf)) {
    const same = distinctBy(alike, (use) => `${use.host} ${namedAddressOf(use)}`);
    for (const sender of alike[0].host === null ? anyHost : [undefined])
      yield* listAlike(same, (use) => packetsOf(sides, use, sender ?? pairOf(sides, use.host)), countLosses);
  }
}

function* listAlike(
  same: readonly FlowUse[],
  send: (use: FlowUse) => readonly PacketClass[],
  countLosses: () => number,
): Generator<PacketClass, void> {
  const [known, unlisted] = [countLosses(), same.slice(LISTED_MACHINES)];
  for (const [index, use] of same.slice(0, LISTED_MACHINES).entries()) {
    yield* send(use).map((each) => (index === 0 && unlisted.length > 0 ? { ...each, unlisted } : each));
    if (countLosses() === known) return;
  }
}

function purposeOf({ evidence }: FlowUse): PinKind | null {
  return evidence.kind === "file" ? evidence.purpose : null;
}

/** One use for each part of a network of clients that may fare differently. */
function splitClients(
  { family, before }: ComparedSides,
  space: AddressSpace,
  use: FlowUse,
): readonly FlowUse[] {
  const whole = use.from.kind === "address" ? use.from.among?.network : undefined;
  if (whole === undefined) return [use];
  if (familyOf(whole.address) !== family) return [];
  const isWide = whole.length <= WHOLE_SITE[isIPv6(whole.address) ? "ipv6" : "ipv4"];
  // A list that admits the whole site, such as chrony's `allow 10.0.0.0/8`, says nothing of who connects.
  if (
    isWide &&
    purposeOf(use) === "access" &&
    [...before.world.owners.keys()].some((ip) => contains(whole, ip))
  )
    return [];
  return space.split(whole).map(({ prefix: network, sample: ip }) => {
    const among = { network, ...(isWide && network.length > whole.length && { mayBeEmpty: true as const }) };
    return { ...use, from: { kind: "address", ip, among } };
  });
}

/** The end that a file names. */
function namedAddressOf({ from, to }: FlowUse): Ip | null {
  if (to.kind === "address") return to.ip;
  return from.kind === "address" ? from.ip : null;
}

/** The planner protects pings between hosts. A named address that a host takes or gives up is reported as that. */
function isOfMachine(sides: ComparedSides, use: FlowUse): boolean {
  const ip = namedAddressOf(use);
  if (ip === null || familyOf(ip) !== sides.family) return false;
  const { kind } = classify(sides, ip);
  return sides.after.world.owners.has(ip) ? kind === "host" && use.port !== undefined : kind === "others";
}

function packetsOf(sides: ComparedSides, use: FlowUse, host: HostPair | undefined): readonly PacketClass[] {
  const to = host && findAddress(sides, use.to, host, use.from);
  if (host === undefined || to == null || familyOf(to) !== sides.family || isLinkLocalIp(to)) return [];
  // The planner protects the tunnels between hosts.
  if (use.evidence.kind === "tunnel" && sides.before.world.owners.has(to)) return [];
  const origin = findOrigin(sides, use.from, host, to);
  if (origin === null) return [];
  const packets = sendTo(
    sides,
    origin,
    [classify(sides, to)],
    mayLoseServer(sides, use, to) ? to : undefined,
  );
  const among = use.from.kind === "address" ? use.from.among : undefined;
  const from = origin.from && among ? { ...origin.from, networks: [among.network] } : origin.from;
  return packets.map((each) => ({ ...each, from, use }));
}

/** Clients of an address that is removed have nothing to reconnect to. Those of the cluster follow their nodes. */
function mayLoseServer(sides: ComparedSides, { evidence, port }: FlowUse, server: Ip): boolean {
  return (
    evidence.kind === "dns" || (evidence.kind === "connection" && !isClusterPort(sides, server, port?.number))
  );
}

/** Whether a node serves its cluster at this address and port. */
export function isClusterPort({ before, intent }: ComparedSides, address: Ip, port?: number): boolean {
  return (before.world.owners.get(address) ?? [])
    .map((owner) => stateIn(before.world, owner).host)
    .filter(({ id }) => intent.clusters.some((cluster) => roleOf(cluster, id) !== null))
    .flatMap(clusterPortsOn)
    .some(({ number }) => number === port);
}

/** A client is taken to dial the address from which the host would answer it. */
function findAddress(sides: ComparedSides, end: FlowEnd, host: HostPair, client: FlowEnd): Ip | null {
  switch (end.kind) {
    case "address":
      return end.ip;
    case "node":
      return nodeAddressOf(sides.networks.before, end.host, sides.family);
    case "pods": {
      const node = pairOf(sides, end.host);
      return (node && findPods(sides, node)?.sample) ?? null;
    }
    case "self": {
      if (client.kind !== "address") return null;
      const [reply] = sendAll(sides.before.routing, { host: host.index, to: client.ip });
      return reply?.source ?? null;
    }
  }
}

function findOrigin(sides: ComparedSides, end: FlowEnd, host: HostPair, server: Ip): Origin | null {
  if (end.kind === "address") return isLinkLocalIp(end.ip) ? null : findClient(sides, host, end.ip, server);
  if (end.kind !== "pods") return fromHost(host);
  const pods = findPods(sides, host);
  return pods && fromPod(host, pods);
}

function classify(sides: ComparedSides, address: Ip): AddressClass {
  if (sides.before.world.owners.has(address)) return classOf("host", address);
  return classOf(
    listClusterNetworks(sides).some((network) => contains(network, address)) ? "pods" : "others",
    address,
  );
}

/** `seenBy` has reported the connection. */
function findClient(sides: ComparedSides, seenBy: HostPair, client: Ip, server: Ip): Origin | null {
  const { world, routing } = sides.before;
  const owners = world.owners.get(client) ?? [];
  const owner = owners.includes(seenBy.index) ? seenBy : sides.hosts[owners[0] ?? -1];
  if (owner !== undefined) {
    const [unbound] = sendAll(routing, { host: owner.index, to: server });
    const isBound =
      unbound?.source !== client && stateIn(sides.after.world, owner.index).ownAddresses.has(client);
    return fromHost(owner, isBound ? client : undefined);
  }
  const state = stateIn(world, seenBy.index);
  const from = classify(sides, client);
  if (from.kind === "others")
    return fromOutside(sides, seenBy, from, state.ownAddresses.has(server) ? server : undefined);
  if (podAt(world, state, client) !== null) return findPods(sides, seenBy) && fromPod(seenBy, from);
  // A CNI that is not modelled masquerades its pods to machines outside, so they take the node's routes.
  return classify(sides, server).kind === "others" ? fromHost(seenBy) : null;
}
