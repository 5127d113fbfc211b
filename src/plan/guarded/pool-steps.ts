import { findBalancers, valueAt } from "#formats/pins/index.js";
import { type Cluster, DISTRIBUTIONS, err, groupBy, ok, roleOf } from "#model/index.js";
import { formatIPv4, ipDistance } from "#model/ip/index.js";
import {
  type AddressPool,
  type AddressRange,
  type BalancedService,
  formatRanges,
  isInRange,
  isSameObject,
  nameObject,
  namePool,
  rangeOfNetwork,
  shareAddresses,
  subtractRanges,
} from "#model/pools/index.js";
import { fewQuoted, plural } from "#model/text/index.js";
import { changeObjects, type ObjectChange } from "#plan/activation/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import { findObjectChanges } from "./object-changes.js";
import { commandStep, type FoundWork, joinWork, type PlannedWork } from "./work.js";

/** One step for each cluster whose pools change, on one of its servers. */
export function buildPoolWork(ends: NetworkEnds): FoundWork {
  const changes = findObjectChanges(ends);
  if (!changes.ok) return changes;
  const byCluster = groupBy(changes.value, (change) => findCluster(change, ends.after));
  return joinWork([...byCluster].map(([cluster, own]) => buildStep(cluster, own, ends)));
}

/** Why the new pools would leave a Service without an address, or null. */
export function findStrandedService(ends: NetworkEnds): string | null {
  const changes = findObjectChanges(ends);
  if (!changes.ok) return null;
  const lost = findLost(changes.value);
  const [first] = (ends.after.balancers?.services ?? []).flatMap(({ object, requested }) =>
    requested.flatMap((ip) => (lost.some((range) => isInRange(range, ip)) ? { object, ip } : [])),
  );
  if (first === undefined) return findShortage(changes.value, ends.after);
  return `Service \`${nameObject(first.object)}\` requests \`${formatIPv4(first.ip)}\`, which the change takes out of its pool. Change the Service's manifest too. Or add the new range, move the Service, and then remove the old range.`;
}

function findShortage(changes: readonly ObjectChange[], { balancers }: Network): string | null {
  const lost = findLost(changes);
  const { pools = [], services = [] } = balancers ?? {};
  const used = [...new Set(services.flatMap(({ assigned }) => assigned))].map((ip) => ({
    first: ip,
    last: ip,
  }));
  const needed = used.filter((address) => shareAddresses([address], lost)).length;
  if (needed === 0) return null;
  // A pool without `autoAssign` serves only Services that name it, as those in a changed pool may do.
  const isOpen = ({ object }: AddressPool): boolean =>
    valueAt(object.content, "spec", "disabled") !== true &&
    (valueAt(object.content, "spec", "autoAssign") !== false ||
      changes.some((each) => isSameObject(each.object, object)));
  const ranges: AddressRange[] = [];
  for (const pool of pools.filter(isOpen)) ranges.push(...subtractRanges(pool.ranges, ranges));
  const free = subtractRanges(ranges, used).reduce(
    (sum, { first, last }) => sum + ipDistance(first, last) + 1,
    0,
  );
  return free >= needed
    ? null
    : `The change takes ${plural(needed, "address", "addresses")} from Services, but the pools would have only ${free} free. Make the new pool larger.`;
}

function poolsAt(end: "from" | "to", changes: readonly ObjectChange[]): readonly AddressPool[] {
  const objects = changes.flatMap(({ object, [end]: content }) =>
    content === null ? [] : { ...object, content },
  );
  return findBalancers({ objects, unread: [] }).pools;
}

function rangesAt(end: "from" | "to", changes: readonly ObjectChange[]): readonly AddressRange[] {
  return poolsAt(end, changes).flatMap(({ ranges }) => ranges);
}

/** The addresses that Services lose. kube-vip writes an address into its Service, and never looks at the pool again. */
function findLost(changes: readonly ObjectChange[]): readonly AddressRange[] {
  const enforced = changes.filter(({ object }) => object.program !== "kube-vip");
  return subtractRanges(rangesAt("from", enforced), rangesAt("to", enforced));
}

/** Among several clusters, a manifest belongs to the only one whose servers are in its pool's subnet. */
function findCluster(change: ObjectChange, { fleet, snapshot }: Network): Cluster | undefined {
  const [clusters, { server }] = [fleet?.clusters ?? [], change.object];
  if (server !== null) return clusters.find((cluster) => roleOf(cluster, server) !== null);
  const ranges = rangesAt(change.to === null ? "from" : "to", [change]);
  const near = clusters.filter(({ servers }) => {
    const addresses = servers.flatMap(({ host }) => snapshot.hosts.get(host)?.addresses ?? []);
    return (
      clusters.length === 1 ||
      shareAddresses(
        ranges,
        addresses.map(({ ip, length }) => rangeOfNetwork(ip, length)),
      )
    );
  });
  return near.length === 1 ? near[0] : undefined;
}

function buildStep(
  cluster: Cluster | undefined,
  changes: readonly ObjectChange[],
  { before, after }: NetworkEnds,
): FoundWork {
  const host = changes[0]?.object.server ?? cluster?.servers[0]?.host;
  if (cluster === undefined || host === undefined)
    return err({
      message: `It is unknown which cluster \`${changes[0]?.object.source.file}\` belongs to.`,
      hint: "List the cluster in the fleet file, and run `pointsman collect`.",
    });
  const pools = changes.filter(({ object }) => object.role !== "service");
  const taker = pools.find((one) =>
    shareAddresses(
      rangesAt("to", [one]),
      rangesAt(
        "from",
        pools.filter((other) => other !== one),
      ),
    ),
  );
  if (taker !== undefined)
    return err({
      message: `\`${taker.object.name}\` takes addresses from another pool. Pools must never overlap, so their Services would lose them in between.`,
      hint: "Remove the addresses in one change, and add them in the next.",
    });
  // A Service finds its new pool before it loses the old one.
  const rank = ({ object, from, to }: ObjectChange): number =>
    [from === null, to !== null && object.role !== "service", to !== null, true].indexOf(true);
  const { kubectl, ownKubectl } = DISTRIBUTIONS[cluster.distribution];
  const ordered = changes.toSorted((a, b) => rank(a) - rank(b));
  return ok({
    steps: [commandStep(host, "pools", changeObjects(ownKubectl ?? kubectl, ordered, findLost(changes)))],
    caveats: [...describeChanges(ordered), ...(after.renumbered ? [POOLS_FOLLOW] : [])].map((message) => ({
      kind: "request",
      message,
    })),
    gaps: findGaps(host, changes, before.balancers?.services ?? []),
  });
}

const POOLS_FOLLOW =
  "The pools move after the nodes. If the router leaves the old subnet first, their Services are unreachable in between.";

function describeChanges(changes: readonly ObjectChange[]): readonly string[] {
  const [old, young] = [poolsAt("from", changes), poolsAt("to", changes)];
  const moves = [...groupBy([...young, ...old], namePool)].flatMap(([name, [{ object }]]) => {
    const [from, to] = [old, young].map(
      (pools) => formatRanges(pools.find((pool) => namePool(pool) === name)?.ranges ?? []) || "none",
    );
    const kept =
      object.program === "kube-vip"
        ? " Its Services keep their addresses, unless they request new ones."
        : "";
    return from === to ? [] : `The ${name} changes: ${from} -> ${to}.${kept}`;
  });
  const names = fewQuoted(changes.map(({ object }) => `${object.kind}/${object.name}`));
  return [
    ...moves,
    `The plan changes ${names} with kubectl. If Flux, Argo CD, Helm or k3s deploys that, update its source too, or it will undo the change.`,
  ];
}

function findGaps(
  host: string,
  changes: readonly ObjectChange[],
  services: readonly BalancedService[],
): PlannedWork["gaps"] {
  const lost = findLost(changes);
  const edited = new Set(
    changes.flatMap(({ object }) => (object.role === "service" ? nameObject(object) : [])),
  );
  const moved = services.filter(
    ({ object, assigned }) =>
      edited.has(nameObject(object)) || assigned.some((ip) => lost.some((range) => isInRange(range, ip))),
  );
  const isRead = changes.every(({ object }) => object.server !== null);
  if ((isRead ? moved.length : lost.length + edited.size) === 0) return [];
  const names = [...new Set([...edited, ...moved.map(({ object }) => nameObject(object))])];
  const which = isRead || lost.length === 0 ? `(${fewQuoted(names)})` : `in ${formatRanges(lost)}`;
  const message = `Services ${which} get new addresses, and the old ones stop answering. Update their DNS records and port forwards. To move them one by one instead, add a pool, move the Services, and then remove the old pool.`;
  const addresses = [...new Set(moved.flatMap(({ assigned }) => assigned.map(formatIPv4)))];
  return [
    {
      kind: "interruption",
      cause: "pool-changes",
      pass: "pools",
      hosts: [host],
      addresses,
      seconds: null,
      message,
    },
  ];
}
