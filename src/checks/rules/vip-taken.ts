import { distinctBy, groupBy, isDevice } from "#model/index.js";
import { FAMILIES, formatIp } from "#model/ip/index.js";
import { isInRange, type MovingAddress } from "#model/pools/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { isStatic, movingAddressesOf, requestedAddressesOf } from "../facts/moving-addresses.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host has a static address that other hosts on its segment announce: a cluster's `vip`, an address of
 * keepalived or kube-vip, or that of a Service. For addresses in pools, see
 * [pool-covers-address](#pool-covers-address).
 *
 * `plan` refuses a change that gives a host such an address. If that host is a new proxy for the cluster, pass
 * `--accept vip-taken:HOST`. A host that had the address before the change is reported only if keepalived or kube-vip
 * is known to announce it from other hosts.
 *
 * **Fix:** Give the host an unused address.
 */
export const vipTaken = defineRule({
  name: "vip-taken",
  families: FAMILIES,
  harm: "breaks",
  title: "A host has a virtual IP as a static address",
  explanation:
    "keepalived, kube-vip and load balancers announce their addresses without testing whether they are free. Two machines then answer ARP, and clients reach either one.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const ranges = (input.balancers?.pools ?? []).flatMap((pool) => pool.ranges);
  // `pool-covers-address` reports the addresses of Services in pools.
  const virtual = distinctBy(
    [...movingAddressesOf(input), ...requestedAddressesOf(input)],
    ({ ip }) => ip,
  ).filter(({ ip, isOfService }) => !isOfService || !ranges.some((range) => isInRange(range, ip)));
  if (virtual.length === 0) return [];
  const owners = groupBy(allAddresses(input.snapshot), ({ address }) => address.ip);
  // If a host has it now, it is either handed over or found by `duplicate-address`.
  const held = new Set(allAddresses(input.today ?? input.snapshot).map(({ address }) => address.ip));
  return virtual.flatMap((vip) =>
    (owners.get(vip.ip) ?? [])
      .filter((placed) => isStatic(input, placed) && isNextToHolder(input, placed, vip))
      .filter((placed) => !held.has(vip.ip) || isOutsider(placed, vip))
      .map((placed) => describe(placed, vip)),
  );
}

/** The address may repeat at another site, or on the loopback of a server behind a balancer. */
function isNextToHolder(
  { snapshot }: CheckInput,
  { host, link }: PlacedAddress,
  { candidates }: MovingAddress,
): boolean {
  return topologyOf(snapshot)
    .neighboursOf(host, link.name)
    .some((other) => candidates.includes(other.host.id));
}

/**
 * VRRP allows one of its routers to own the address (RFC 5798), and a device in the fleet file may stand for the whole group. Without a
 * known program, it may be the ordinary address of a proxy.
 */
function isOutsider({ host }: PlacedAddress, { program, candidates }: MovingAddress): boolean {
  return program !== null && !candidates.includes(host.id) && !isDevice(host);
}

function describe({ host, address }: PlacedAddress, { ip, use }: MovingAddress): Found {
  return {
    severity: "error",
    message: `\`${formatIp(ip)}\` on \`${host.id}\` is a duplicate address: it is also ${use}.`,
    host: host.id,
    source: address.source,
    evidence: [`\`${formatIp(ip)}/${address.length}\` is a static address on \`${address.link}\``],
    wayOut: `Give \`${host.id}\` an unused address.`,
  };
}
