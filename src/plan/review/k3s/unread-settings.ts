import {
  type Cluster,
  cached,
  familiesOfCluster,
  type HostId,
  type K3sUnread,
  nodeIpIn,
  valuesOfFlag,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { about, type NetworkEnds, type UnknownOutcome, unproved } from "#plan/planner/index.js";
import type { HostChange } from "#plan/search/index.js";
import { findRestarted } from "../caveats/restarts.js";
import { findRemoved, type K3sMember, membersOf } from "./members.js";
import { doubt } from "./messages.js";

/**
 * The settings that a change depends on but the files do not provide, one sentence each. It depends on the settings of any node that
 * restarts or loses an address or interface, and on every member's `server` if a server loses an address.
 */
export function findUnreadSettings(ends: NetworkEnds, changes: readonly HostChange[]): readonly string[] {
  const restarted = findRestarted(changes);
  const certified = new Set(changes.filter(getsNames).map(({ host }) => host));
  const moving = new Map<Cluster, readonly HostId[]>();
  const { placeOf } = ends.after;
  return membersOf(ends.after).flatMap((member) => {
    const { host, cluster, k3s } = member;
    const isTouched = restarted.has(host) || losesSomething(ends, host);
    const servers = cached(moving, cluster, () => findMovingServers(ends, cluster));
    const isServerMoved = servers.some((server) => server !== host);
    const matters = (unread: K3sUnread): boolean => isTouched || (isServerMoved && hidesServer(unread));
    const unread = [
      ...(k3s.unread ?? []).filter(matters),
      ...(isServerMoved ? findHiddenServer(member) : []),
    ];
    return [
      ...unread.map((each) => doubt.unread(host, { ...each, source: placeOf(each.source) })),
      ...(k3s.lateSans !== undefined && certified.has(host)
        ? [doubt.lateSans(host, placeOf(k3s.lateSans))]
        : []),
    ];
  });
}

function hidesServer({ flag }: K3sUnread): boolean {
  return flag === null || flag === "config" || flag === "server";
}

/** Whether the run adds names to the certificates of a server, by its drop-in. */
function getsNames({ operations, stages }: HostChange): boolean {
  return (
    operations.some(({ kind }) => kind === "etcd-certificates") ||
    stages.some(({ owners }) => owners?.settings?.kind === "endpoint" && owners.settings.earlySans.length > 0)
  );
}

function losesSomething(ends: NetworkEnds, host: HostId): boolean {
  const links = new Set(ends.after.snapshot.hosts.get(host)?.links.map(({ name }) => name));
  const old = ends.before.snapshot.hosts.get(host)?.links ?? [];
  return findRemoved(ends, host).length > 0 || old.some(({ name }) => !links.has(name));
}

function findMovingServers(ends: NetworkEnds, { servers }: Cluster): readonly HostId[] {
  return servers.map(({ host }) => host).filter((host) => findRemoved(ends, host).length > 0);
}

/** A joining member that names no server gets it from `K3S_URL`. A file that is optional for the unit counts only for an agent. */
function findHiddenServer({ k3s, isServer }: K3sMember): readonly K3sUnread[] {
  const isAlone = k3s.isClusterInit || valuesOfFlag(k3s, "datastore-endpoint").length > 0;
  if (k3s.server !== null || k3s.unread?.some(hidesServer) || isAlone) return [];
  const file = k3s.start?.missingEnvironment.findLast(({ isOptional }) => !(isOptional && isServer));
  return file === undefined
    ? []
    : [{ flag: "server", why: doubt.environment(file.path), source: file.source }];
}

/** Nodes that chose their IPv6 address themselves, and lose one without a restart. */
export function findUnstatedIpv6(
  ends: NetworkEnds,
  restarted: ReadonlySet<HostId>,
): readonly UnknownOutcome[] {
  return membersOf(ends.before)
    .filter(
      ({ host, cluster, k3s }) =>
        familiesOfCluster(cluster).includes(IPV6) && nodeIpIn(k3s, IPV6) === null && !restarted.has(host),
    )
    .flatMap(({ host }) => {
      const address = findRemoved(ends, host).find((each) => each.includes(":"));
      return address === undefined
        ? []
        : about([`${host}:node-ip`], unproved(doubt.unstatedIpv6(host, address)));
    });
}
