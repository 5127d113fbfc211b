import {
  EMPTY_PART,
  type Flow,
  type Host,
  type HostId,
  isOwnDoubt,
  leasesOf,
  readSysctl,
  roleOf,
  withOwnedPart,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type ChangeToRate, stageHosts } from "./rate-flows.js";
import { changesOnlyRoutes, findOtherTreatment } from "./same-treatment.js";

/**
 * Finds the flows that a change leaves alone, although one of their ends is a host that was read only in part; null if there are none.
 * That host must not change, and the others may change only the routes of their own traffic. Flows through it stay unknown.
 */
export function findBystanderFlows(change: ChangeToRate): ((flow: Flow) => boolean) | null {
  const { before, after, changes, clusters, operator } = change;
  const unsure = new Set(
    [...before.hosts.values()].flatMap(({ id, unmodelled }) => (unmodelled.some(isOwnDoubt) ? id : [])),
  );
  if (unsure.size === 0) return null;
  const changed = new Set(changes.map(({ host }) => host));
  const isNeeded = (id: HostId): boolean =>
    changed.has(id) || id === operator || clusters.some((cluster) => roleOf(cluster, id) !== null);
  if ([...unsure].some(isNeeded)) return null;
  const staged = stageHosts(before, changes).map(({ id, stages }) => ({
    id,
    stages: [...stages, after.hosts.get(id) ?? []].flat(),
  }));
  const all = staged.flatMap(({ stages }) => stages);
  const own = all.map((host) => withOwnedPart(host, EMPTY_PART));
  const nextHops = new Set(own.flatMap(({ routes }) => routes.flatMap(({ gateway }) => gateway ?? [])));
  if (
    !staged.every(changesOnlyRoutes) ||
    own.some((host) => changed.has(host.id) && isRouter(host, nextHops))
  )
    return null;
  const endsAt = (hosts: ReadonlySet<HostId>): ((flow: Flow) => boolean) => {
    const held = new Set(
      all.flatMap(({ id, addresses }) => (hosts.has(id) ? addresses.map(({ ip }) => ip) : [])),
    );
    return ({ from, to }) => hosts.has(from) || held.has(to);
  };
  const [isOfUnsure, isOfChanged, findOther] = [endsAt(unsure), endsAt(changed), findOtherTreatment(staged)];
  return (flow) => isOfUnsure(flow) && (!isOfChanged(flow) || findOther(flow) === null);
}

function isRouter(host: Host, nextHops: ReadonlySet<Ip>): boolean {
  const addresses = host.addresses.filter(({ scope }) => scope === "global");
  const links = new Set([...addresses, ...leasesOf(host)].map(({ link }) => link));
  return (
    addresses.some(({ ip }) => nextHops.has(ip)) ||
    (links.size > 1 && readSysctl(host.sysctls, "ip_forward") !== 0)
  );
}
