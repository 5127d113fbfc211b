import { FAMILIES, IPV6, ipv4 } from "#model/ip/index.js";
import {
  type AddressPool,
  formatRanges,
  rangeOfNetwork,
  rangesIn,
  shareAddresses,
} from "#model/pools/index.js";
import { describeRouter, findStranded } from "../facts/find-stranded.js";
import { clustersOfPool, describePool, distinctPools, findDoubt } from "../facts/pool-facts.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Part of a load balancer's address pool is in no subnet on the nodes' segments, and neither BGP nor a route
 * leads to it. Clients outside the cluster cannot reach a Service that gets such an address. This happens, for example,
 * if the nodes move to `10.20.0.0/24` and the pool stays in `10.10.0.0/24`. It also happens if the pool is in the
 * nodes' subnet, but outside the smaller one of their gateway.
 *
 * The finding is only a warning for IPv6 or public addresses, or if the pool comes from a file that may not be
 * deployed.
 *
 * **Fix:** Move the pool, correct the prefix length, or add the router's route to the fleet file.
 */
export const poolOutsideSubnets = defineRule({
  name: "pool-outside-subnets",
  families: FAMILIES,
  title: "An address pool is outside the nodes' subnets",
  explanation:
    "Hosts send ARP requests only for addresses in their own subnets. Without BGP or a route to the nodes, a Service with any other address works only inside the cluster.",
  check: (input) => distinctPools(input).flatMap((pool) => (pool.isRouted ? [] : checkPool(input, pool))),
});

/** RFC 1918. */
const PRIVATE = [
  rangeOfNetwork(ipv4(0x0a000000), 8),
  rangeOfNetwork(ipv4(0xac100000), 12),
  rangeOfNetwork(ipv4(0xc0a80000), 16),
];

function checkPool(input: CheckInput, pool: AddressPool): readonly Found[] {
  const nodes = clustersOfPool(input, pool).flatMap(({ members }) => members.map(({ host }) => host));
  const found = findStranded(
    input,
    nodes.length > 0 ? nodes : [...input.snapshot.hosts.values()],
    rangesIn(pool.ranges, input.family),
  );
  if (found === null) return [];
  const { ranges: stranded, router } = found;
  const doubt =
    findDoubt(input, pool) ??
    (input.family === IPV6 ? "a router may advertise or delegate that prefix" : null) ??
    (shareAddresses(stranded, PRIVATE) ? null : "a provider may route public addresses to the nodes");
  return [
    {
      severity: doubt === null ? "error" : "warning",
      message: `The ${describePool(pool)} has addresses outside every subnet of the nodes.`,
      host: null,
      source: pool.object.source,
      evidence: [
        `no BGP advertisement or route was found for \`${formatRanges(stranded)}\``,
        ...(doubt === null ? [] : [doubt]),
      ],
      wayOut:
        "Move the pool into the nodes' subnet. If a router forwards it to the nodes, add that route to its entry in the fleet file.",
      ...(router !== null && describeRouter(router, `addresses of the ${describePool(pool)}`)),
    },
  ];
}
