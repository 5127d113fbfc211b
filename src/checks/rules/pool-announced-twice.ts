import { DISTRIBUTIONS, valuesOfFlag } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type AddressPool, isSameObject, nameObject, namePool, shareAddresses } from "#model/pools/index.js";
import { list } from "#model/text/index.js";
import type { ClusterView } from "../facts/cluster-view.js";
import { clustersOfPool, describePool, distinctPools, findDoubt } from "../facts/pool-facts.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Two load balancers compete for the addresses of LoadBalancer Services: two address pools overlap, or two
 * programs, such as MetalLB and kube-vip, announce the same pool. Each chooses its own node for an address, so two
 * nodes answer ARP for it. The check also warns if k3s's built-in ServiceLB runs beside another load balancer's pool.
 *
 * **Fix:** Keep one load balancer for each address, or give the Services of one a `loadBalancerClass` that the other
 * leaves alone.
 */
export const poolAnnouncedTwice = defineRule({
  name: "pool-announced-twice",
  title: "Two load balancers serve one address pool",
  explanation:
    "Each load balancer chooses its own node for an address, so two nodes answer ARP for it. Two that assign addresses also overwrite each other's in the Service.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const pools = input.balancers?.pools.filter(({ object }) => object.role !== "values") ?? [];
  const overlaps = pools.flatMap((pool, index) =>
    pools
      .slice(0, index)
      .flatMap((other) => (compete(pool, other) ? describeOverlap(input, pool, other) : [])),
  );
  const rivals = distinctPools(input).flatMap((pool) => {
    const [cluster, second] = clustersOfPool(input, pool);
    return second === undefined
      ? [...checkAnnouncers(input, pool), ...checkServiceLb(input, pool, cluster)]
      : [];
  });
  return [...new Map(overlaps.map((found) => [found.subject, found])).values(), ...rivals];
}

/** A manifest may be meant to replace what the cluster has, so the two are not compared. */
function compete(one: AddressPool, other: AddressPool): boolean {
  return (
    (one.object.server === null) === (other.object.server === null) &&
    !(one.name === other.name && isSameObject(one.object, other.object)) &&
    !hides(one, other) &&
    !hides(other, one) &&
    shareAddresses(one.ranges, other.ranges)
  );
}

/** kube-vip looks at a range only if no CIDR applies (discoverPool). */
function hides(one: AddressPool, { object, name }: AddressPool): boolean {
  return (
    one.object === object &&
    name.startsWith("range-") &&
    ["cidr-global", name.replace("range", "cidr")].includes(one.name)
  );
}

function describeOverlap(input: CheckInput, pool: AddressPool, other: AddressPool): Found {
  const names = [pool, other].map(describePool).sort();
  return {
    severity: [pool, other].some((each) => findDoubt(input, each) !== null) ? "warning" : "error",
    subject: names.join(),
    message: `The ${names.join(" overlaps the ")}.`,
    host: null,
    source: pool.object.source,
    evidence: [pool, other].map(
      ({ object }) => `${object.kind} \`${nameObject(object)}\` in \`${object.source.file}\``,
    ),
    wayOut: "Give each pool its own addresses.",
  };
}

function checkAnnouncers(input: CheckInput, pool: AddressPool): readonly Found[] {
  if (pool.announcers.length < 2) return [];
  // The cluster's own copy comes first. It knows nothing of announcers that were never deployed.
  const { announcers } =
    input.balancers?.pools.find((each) => describePool(each) === describePool(pool)) ?? pool;
  return [
    {
      severity: announcers.length > 1 && findDoubt(input, pool) === null ? "error" : "warning",
      message: `The ${namePool(pool)} is announced by ${list(pool.announcers)}.`,
      host: null,
      source: pool.object.source,
      evidence: [`each answers ARP for the ${describePool(pool)}`],
      wayOut:
        "Keep one. Limit kube-vip with `svc_enable` or `lb_class_only`, and Cilium with the policy's `serviceSelector`.",
    },
  ];
}

/** Only a warning, because the Services to come may have a `loadBalancerClass`, which keeps the two apart. */
function checkServiceLb(
  input: CheckInput,
  pool: AddressPool,
  cluster: ClusterView | undefined,
): readonly Found[] {
  if (cluster === undefined || pool.isOfClass || !runsServiceLb(input, cluster)) return [];
  const own = new Set(
    cluster.members.flatMap(({ host }) =>
      host.addresses.flatMap(({ ip, length }) => (length < 32 ? ip : [])),
    ),
  );
  const taken = (input.balancers?.services ?? []).flatMap(({ object, assigned }) =>
    assigned
      .filter((ip) => own.has(ip))
      .map((ip) => `Service \`${nameObject(object)}\` has the node address \`${formatIp(ip)}\``),
  );
  return [
    {
      severity: "warning",
      message: `ServiceLB competes with the ${namePool(pool)} for the Services of \`${cluster.name}\`.`,
      host: null,
      source: pool.object.source,
      evidence: fewLines(["ServiceLB gives Services the nodes' own addresses", ...taken]),
      wayOut:
        "Set `disable: servicelb` on all servers, once no client reaches a Service at a node's address.",
    },
  ];
}

function runsServiceLb({ fleet, balancers }: CheckInput, { name, members }: ClusterView): boolean {
  const { hasServiceLb } =
    DISTRIBUTIONS[fleet?.clusters.find((each) => each.name === name)?.distribution ?? "other"];
  const seenBy = new Set(
    balancers?.objects.flatMap(({ program, server }) => (program === "ServiceLB" ? server : [])),
  );
  return members.some(
    ({ host, isServer, k3s }) =>
      seenBy.has(host.id) ||
      (hasServiceLb &&
        isServer &&
        k3s !== null &&
        k3s.unread === undefined &&
        !valuesOfFlag(k3s, "disable").includes("servicelb")),
  );
}
