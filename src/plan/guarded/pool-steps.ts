import { type Cluster, configuredAddresses, DISTRIBUTIONS, err, groupBy, ok, roleOf } from "#model/index.js";
import { formatRanges, isMetalLbPeer, namePool, rangeOfNetwork, shareAddresses } from "#model/pools/index.js";
import { fewQuoted } from "#model/text/index.js";
import { changeObjects, listReplaced, type ObjectChange } from "#plan/activation/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findBgpRisks, refuseUntestedPeer } from "./announcements.js";
import { findObjectChanges } from "./object-changes.js";
import { findServiceAddresses } from "./service-addresses.js";
import { balancersAt, findServiceGaps, findServiceMoves, rangesAt } from "./service-moves.js";
import { commandStep, type FoundWork, joinWork } from "./work.js";

/** One step for each cluster whose pools change, on one of its servers. */
export function buildPoolWork(ends: OpenedChange): FoundWork {
  const changes = findObjectChanges(ends);
  if (!changes.ok) return changes;
  const byCluster = groupBy(changes.value, (change) => findCluster(change, ends.after));
  return joinWork([...byCluster].map(([cluster, own]) => buildStep(cluster, own, ends)));
}

/** Among several clusters, a manifest belongs to the only one whose servers are in its pool's subnet. */
function findCluster(change: ObjectChange, { fleet, snapshot }: Network): Cluster | undefined {
  const [clusters, { server }] = [fleet?.clusters ?? [], change.object];
  if (server !== null) return clusters.find((cluster) => roleOf(cluster, server) !== null);
  const ranges = rangesAt(change.to === null ? "from" : "to", [change]);
  const near = clusters.filter(({ servers }) => {
    const addresses = servers
      .flatMap(({ host }) => snapshot.hosts.get(host) ?? [])
      .flatMap(configuredAddresses);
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
  ends: OpenedChange,
): FoundWork {
  const { before } = ends;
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
  const untested = refuseUntestedPeer(changes, ends);
  if (untested !== null) return err(untested);
  const services = before.balancers?.isCollected ? before.balancers.services : null;
  const { kubectl, ownKubectl } = DISTRIBUTIONS[cluster.distribution];
  const ordered = changes.toSorted((a, b) => rank(a) - rank(b));
  const step = commandStep(
    host,
    "pools",
    changeObjects(ownKubectl ?? kubectl, ordered, findServiceMoves(changes)),
  );
  const replaces = listReplaced(ordered);
  return ok({
    steps: [
      { ...step, ...findServiceAddresses(changes, services ?? []), ...(replaces.length > 0 && { replaces }) },
    ],
    caveats: describeChanges(ordered).map((message) => ({ kind: "request", message })),
    gaps: findServiceGaps(host, changes, services, findBgpRisks(changes, ends)),
  });
}

/**
 * A Service finds its new pool before it loses the old one. What other objects name comes first and goes last: MetalLB loads no config
 * that lacks it (internal/config/config.go), and its webhook refuses to delete a BFD profile in use.
 */
function rank({ object, from, to }: ObjectChange): number {
  const isNamed = object.kind === "BFDProfile" || object.kind === "Community";
  if (from === null) return isNamed ? 0 : 1;
  if (to === null) return isNamed ? 5 : 4;
  return object.role === "service" ? 3 : 2;
}

function describeChanges(changes: readonly ObjectChange[]): readonly string[] {
  const [old, young] = [balancersAt("from", changes).pools, balancersAt("to", changes).pools];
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
    ...changes.flatMap(({ object, from }) =>
      from === null && isMetalLbPeer(object)
        ? `No gate tests the session of the new BGPPeer \`${object.name}\`. Check it on the router before Services depend on it.`
        : [],
    ),
    `The plan changes ${names} with kubectl. If Flux, Argo CD, Helm or another tool deploys that, update its source too, or it will undo the change.`,
  ];
}
