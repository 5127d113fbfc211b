import { type AddressPool, formatRanges, isSameObject } from "#model/pools/index.js";
import { clustersOfPool, describePool, distinctPools, findStranded } from "../facts/pool-facts.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Addresses for Services that no packet from outside the cluster can reach. */
export const poolOutsideSubnets = defineRule({
  name: "pool-outside-subnets",
  title: "An address pool is outside the nodes' subnets",
  explanation:
    "Hosts send ARP requests only for addresses in their own subnets. Without BGP or a route to the nodes, a Service with any other address works only inside the cluster.",
  check: (input) => distinctPools(input).flatMap((pool) => (pool.isRouted ? [] : checkPool(input, pool))),
});

function checkPool(input: CheckInput, pool: AddressPool): readonly Found[] {
  const nodes = clustersOfPool(input, pool).flatMap(({ members }) => members.map(({ host }) => host));
  const stranded = findStranded(
    input,
    nodes.length > 0 ? nodes : [...input.snapshot.hosts.values()],
    pool.ranges,
  );
  if (stranded.length === 0) return [];
  const { object } = pool;
  const manifests =
    input.balancers?.objects.filter((each) => each.server === null && isSameObject(each, object)) ?? [];
  const mayBeForeign = object.server === null && manifests.length > 1;
  return [
    {
      severity: mayBeForeign ? "warning" : "error",
      message: `The ${describePool(pool)} has addresses outside every subnet of the nodes.`,
      host: null,
      source: object.source,
      evidence: [
        `no BGP advertisement or route was found for \`${formatRanges(stranded)}\``,
        ...(mayBeForeign
          ? ["several manifests define this pool, so this one may be for another cluster"]
          : []),
      ],
      wayOut:
        "Move the pool into the nodes' subnet. If a router forwards it to the nodes, add that route to its entry in the fleet file.",
    },
  ];
}
