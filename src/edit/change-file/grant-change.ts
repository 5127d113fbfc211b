import type { ChangeEntry, ChangeScope, HostSelector, RequestedChange } from "#formats/change/index.js";
import { namesOfFlag, overlayOf } from "#formats/editing/index.js";
import {
  type Cluster,
  type ConfigurationTree,
  DISTRIBUTIONS,
  type Fleet,
  type Host,
  type HostId,
  type Issue,
  type Snapshot,
  type Source,
  viewOf,
} from "#model/index.js";
import { contains, covers, findIps, formatIp, IPV6, type Prefix } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { applyLinks } from "./apply-links.js";
import { applyRequest, keepInScope } from "./apply-requests.js";
import { type ChangeContext, type Granting, settle } from "./granting.js";
import {
  type AimedAddress,
  aimedRoutes,
  type HostAim,
  isInSubnet,
  leasesOfAim,
  startAim,
} from "./host-aim.js";
import { withoutLeased } from "./leased.js";
import { mistake, note } from "./messages.js";
import { applyNodeNetwork } from "./node-network.js";
import { renameNics } from "./rename-nics.js";
import { givenUp, renumberHosts } from "./renumber.js";
import { applyWork } from "./request-work.js";
import { checkScope, noteUnknownAddresses } from "./scope.js";
import { selectHosts } from "./select-hosts.js";
import { applyVip } from "./virtual-address.js";

/** What a change means for each host of a fleet. */
export interface GrantedChange
  extends Pick<
    ChangeContext,
    "fleet" | "work" | "issues" | "notes" | "caveats" | "refusals" | "renumbered" | "changedClusters"
  > {
  readonly aims: readonly HostAim[];
}

/** Applies the entries of a change in order; each sees the result of the earlier ones. */
export function grantChange(
  change: RequestedChange,
  fleet: Fleet,
  before: Network,
  {
    sources,
    read,
    live,
    tree,
    leftOut = [],
  }: Pick<ChangeContext, "sources" | "read"> & {
    readonly leftOut?: readonly HostId[];
    readonly live: Snapshot | undefined;
    readonly tree: ConfigurationTree;
  },
): GrantedChange {
  const byHost = new Map(
    fleet.hosts.flatMap((host) => {
      const booted = before.snapshot.hosts.get(host.id);
      const configuration = before.configurations.get(host.id);
      const state = { live: live?.hosts.get(host.id) ?? null, tree: overlayOf(tree, []) };
      const isKnown = booted !== undefined && configuration !== undefined;
      return isKnown
        ? [[host.id, startAim(host, withBothFamilies(booted), configuration, state)] as const]
        : [];
    }),
  );
  const context: ChangeContext = {
    ...{ fleet, byHost, sources, read, leftOut, coming: [], renumbered: [], changedClusters: new Map() },
    ...{ issues: [], notes: [], caveats: [], refusals: [], settled: new Map(), work: new Map() },
  };
  // A host also follows entries that do not select it, such as one that moves its server.
  const untouched = leftOut.flatMap((id) => byHost.get(id) ?? []).map(copyAim);
  for (const [index, entry] of change.entries.entries()) {
    const coming = change.entries.slice(index).flatMap((each) => (each.kind === "hosts" ? each.wishes : []));
    applyEntry({ ...context, coming }, entry);
  }
  for (const aim of untouched) {
    byHost.set(aim.host.id, aim);
    context.work.delete(aim.host.id);
  }
  const aims = [...byHost.values()];
  context.notes.push(...leftBehind(aims));
  return { ...context, aims };
}

function copyAim({ host, booted, configuration, live, tree }: HostAim): HostAim {
  return startAim(host, booted, configuration, { live, tree });
}

function withBothFamilies(host: Host): Host {
  const { addresses, routes } = viewOf(host, IPV6);
  const global = addresses.filter(({ scope }) => scope === "global");
  return { ...host, addresses: [...host.addresses, ...global], routes: [...host.routes, ...routes] };
}

function applyEntry(context: ChangeContext, entry: ChangeEntry): void {
  switch (entry.kind) {
    case "hosts":
      applyToHosts(context, entry);
      return;
    case "renumber-hosts": {
      const selectors = entry.hosts.map(
        ({ host, source }) => ({ kind: "host", name: host, source }) as const,
      );
      const [first] = entry.hosts;
      const granting = first === undefined ? null : grantingOf(context, selectors, entry.scope, first.source);
      if (granting !== null) renumberHosts(granting, entry.hosts);
      return;
    }
    case "work":
      applyWork(context, entry);
      return;
    case "backend":
      applyBackend(context, entry);
      return;
    case "node-network": {
      const cluster = findCluster(context, entry);
      if (cluster !== null) applyNodeNetwork(context, cluster, entry);
      return;
    }
    case "rename": {
      const granting = grantingOf(
        context,
        entry.hosts,
        { links: null, segment: null, within: null },
        entry.source,
      );
      if (granting !== null) renameNics(granting, entry);
      return;
    }
    case "vip": {
      const cluster = findCluster(context, entry);
      if (cluster !== null) applyVip(context, cluster, entry);
      return;
    }
  }
}

function applyToHosts(context: ChangeContext, entry: Extract<ChangeEntry, { kind: "hosts" }>): void {
  const granting = grantingOf(context, entry.hosts, entry.scope, entry.source);
  if (granting === null) return;
  const issues: Issue[] = [];
  const isExcused = hasLeftNetwork(granting);
  applyWishes({ ...granting, issues }, entry);
  context.issues.push(...issues.filter(({ code }) => !(isExcused && code === "change/no-address")));
}

/** Whether the network of `within` is empty because the hosts have this very change, which takes them out of it. */
function hasLeftNetwork({ scope: { within }, aims, coming }: Granting): boolean {
  const isUsed = (network: Prefix): boolean =>
    aims.some(({ addresses }) => addresses.some(({ ip }) => contains(network, ip)));
  if (within === null || isUsed(within)) return false;
  return coming.some((wish) => {
    if (wish.kind === "address-remove") return contains(within, wish.ip);
    if (wish.kind === "dhcp") return wish.isOn && aims.some((aim) => leasesOfAim(aim).length > 0);
    if (wish.kind === "network") return wish.replaces && isUsed(wish.network);
    return (
      wish.kind === "renumber" && (covers(wish.from, within) || covers(within, wish.from)) && isUsed(wish.to)
    );
  });
}

function applyWishes(selected: Granting, entry: Extract<ChangeEntry, { kind: "hosts" }>): void {
  let granting = selected;
  const within = entry.scope.within ?? entry.wishes.find((wish) => wish.kind === "renumber")?.from;
  if (within !== undefined) noteUnknownAddresses(granting, within);
  for (const request of entry.links ?? []) {
    granting = applyLinks(granting, request, entry.hosts);
    if (granting.aims.length === 0) return;
  }
  const { wishes } = entry;
  for (const request of wishes)
    applyRequest(withoutLeased(keepInScope({ ...granting, wishes }, request), request), request);
}

/** Reports an issue and returns null if the entry's hosts or scope are invalid. */
function grantingOf(
  context: ChangeContext,
  selectors: readonly HostSelector[],
  scope: ChangeScope,
  source: Source,
): Granting | null {
  const { issues, byHost } = context;
  const before = issues.length;
  const hosts = selectHosts(context, selectors).filter(({ id }) => !context.leftOut.includes(id));
  if (issues.length > before || hosts.length === 0) return null;
  // `hosts: all` may include hosts about which nothing is known; a request that names a host needs its files.
  const read = hosts.filter(({ configuration, device }) => configuration.length > 0 || device !== undefined);
  const unread = hosts.filter((host) => !read.includes(host)).map(({ id }) => id);
  const isNamed = (id: HostId): boolean => selectors.some((one) => one.kind === "host" && one.name === id);
  const needed = read.length === 0 ? unread[0] : unread.find(isNamed);
  if (needed !== undefined) issues.push(mistake.unread(source, needed));
  const skipped = note.withoutFiles(unread);
  if (unread.length > 0 && !context.notes.includes(skipped)) context.notes.push(skipped);
  const granting = {
    ...context,
    scope,
    named: new Set(read.map(({ id }) => id).filter(isNamed)),
    aims: read.flatMap(({ id }) => byHost.get(id) ?? []),
  };
  if (issues.length === before) checkScope(granting);
  return issues.length === before ? granting : null;
}

function applyBackend(context: ChangeContext, entry: Extract<ChangeEntry, { kind: "backend" }>): void {
  const { issues, notes, changedClusters } = context;
  const { backend, source } = entry;
  const cluster = findCluster(context, entry);
  if (cluster === null) return;
  const aims = backendAims(context, cluster);
  const silent = aims.filter(({ configuration }) => configuration.k3s === null).map(({ host }) => host.id);
  const { title, units, hasFlannel } = DISTRIBUTIONS[cluster.distribution];
  const isInPods = units !== null && !hasFlannel;
  if (isInPods && aims.every(({ live }) => live?.flannel?.daemonSet?.configMap === undefined))
    issues.push(mistake.noFlannel(source, cluster.name, title));
  else if (isInPods)
    changedClusters.set(cluster.name, {
      ...cluster,
      ...changedClusters.get(cluster.name),
      newBackend: backend,
    });
  else if (silent.length > 0) issues.push(mistake.noK3s(source, cluster.name, "servers", silent));
  for (const aim of aims) {
    settle(context, aim, { what: "the flannel backend", value: backend, source });
    if (!isInPods) aim.backend = backend;
  }
  if (cluster.backend !== backend) notes.push(note.fleetBackend(cluster.name, cluster.backend));
}

function findCluster(
  { fleet, issues }: ChangeContext,
  entry: Extract<ChangeEntry, { cluster: string }>,
): Cluster | null {
  const cluster = fleet.clusters.find(({ name }) => name === entry.cluster);
  if (cluster !== undefined) return cluster;
  const known = fleet.clusters.map(({ name }) => name);
  issues.push(mistake.unknownCluster(entry.clusterSource, entry.cluster, known));
  return null;
}

/** The servers of a cluster, plus agents whose files also set a backend: agents use the servers' backend. */
function backendAims({ byHost }: ChangeContext, cluster: Cluster): readonly HostAim[] {
  const of = (members: Cluster["servers"]): readonly HostAim[] =>
    members.flatMap(({ host }) => byHost.get(host) ?? []);
  return [
    ...of(cluster.servers),
    ...of(cluster.agents).filter((aim) => aim.configuration.k3s?.flannelBackend),
  ];
}

/** Remaining references to an address that no host has any more; the operator must choose the new value. */
function leftBehind(aims: readonly HostAim[]): readonly string[] {
  const gone = givenUp(aims);
  if (gone.size === 0) return [];
  return aims.flatMap((aim) => {
    const { id } = aim.host;
    const { server, nodeIps } = aim;
    const [joined = null] = findIps(server ?? "").map(({ ip }) => formatIp(ip));
    const followed = new Set([...aim.moved.keys()].map(formatIp));
    const names = namesOfFlag(aim.configuration.k3s, "tls-san").filter(
      (name) => gone.has(name) && !followed.has(name),
    );
    const gateways = aimedRoutes(aim).flatMap(({ gateway }) =>
      gateway !== null && gone.has(formatIp(gateway)) ? [formatIp(gateway)] : [],
    );
    return [
      ...(server !== null && joined !== null && gone.has(joined) ? [note.oldServer(id, server, joined)] : []),
      ...nodeIps.map(formatIp).flatMap((node) => (gone.has(node) ? note.oldNodeIp(id, node) : [])),
      ...(names.length > 0 ? [note.oldNames(id, names)] : []),
      ...[...new Set(gateways)].map((gateway) => note.oldGateway(id, gateway)),
      ...findLeftGateways(aim).flatMap((gateway) => (gone.has(gateway) ? [] : note.leftGateway(id, gateway))),
    ];
  });
}

/** Default gateways that stay in a network which the host leaves. They keep working on-link until the router drops that address. */
function findLeftGateways({ defaults, addresses, facts }: HostAim): readonly string[] {
  return defaults.flatMap(({ gateway }) => {
    const isNear = (own: Pick<AimedAddress, "ip" | "length">): boolean => isInSubnet(own, gateway);
    return gateway !== null && facts.addresses.some(isNear) && !addresses.some(isNear)
      ? formatIp(gateway)
      : [];
  });
}
