import { FAMILIES, formatIp, type Ip } from "#model/ip/index.js";
import { type AddressPool, formatRanges, isInRange, rangesIn, shareAddresses } from "#model/pools/index.js";
import { clustersOf } from "../facts/cluster-view.js";
import { isStatic, movingAddressesOf } from "../facts/moving-addresses.js";
import { clustersOfPool, describePool, distinctPools } from "../facts/pool-facts.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check An address pool of MetalLB, kube-vip or Cilium includes a host, a gateway, a virtual IP or DHCP addresses. A
 * Service that gets such an address takes the traffic away from the address's owner. Pools come from the snapshot and
 * from manifests and Helm values.
 *
 * **Fix:** Shrink or move the pool.
 */
export const poolCoversAddress = defineRule({
  name: "pool-covers-address",
  families: FAMILIES,
  title: "An address pool covers a host, a gateway or a DHCP range",
  explanation:
    "A load balancer does not test whether an address is free. Once a Service gets one that is in use, a node answers ARP for it and takes its owner's traffic.",
  harm: "breaks",
  check: (input) =>
    distinctPools(input).flatMap((pool) =>
      checkPool(input, { ...pool, ranges: rangesIn(pool.ranges, input.family) }),
    ),
});

function checkPool(input: CheckInput, pool: AddressPool): readonly Found[] {
  const covered = [...listUsers(input, pool)].filter(([ip]) =>
    pool.ranges.some((range) => isInRange(range, ip)),
  );
  const leased = [...input.configurations].flatMap(([host, { dhcpRanges }]) =>
    dhcpRanges
      .filter((range) => shareAddresses([range], pool.ranges))
      .map((range) => `the DHCP range \`${formatRanges([range])}\` of \`${host}\``),
  );
  const uses = [...covered.map(([ip, user]) => `\`${formatIp(ip)}\`, ${user}`), ...leased];
  if (uses.length === 0) return [];
  // Nodes may share their addresses on purpose if no other node answers for them: there is none, or nothing announces single addresses.
  const nodes = clustersOfPool(input, pool).flatMap(({ members }) => members);
  const isSilent =
    pool.announcers.length === 0 &&
    pool.object.role !== "values" &&
    pool.object.program !== "kube-vip" &&
    pool.ranges.every(({ first, last }) => first === last);
  const isShared =
    (nodes.length === 1 || isSilent) &&
    leased.length === 0 &&
    covered.every(([ip]) => nodes.some(({ host }) => host.addresses.some((own) => own.ip === ip)));
  return [
    {
      severity: isShared ? "warning" : "error",
      parts: [...covered.map(([ip]) => formatIp(ip)), ...leased].map((used) => `${pool.name} ${used}`),
      message: `The ${describePool(pool)} covers ${uses[0]}${uses.length > 1 ? `, and ${uses.length - 1} more` : ""}.`,
      host: null,
      source: pool.object.source,
      evidence: fewLines(uses),
      wayOut: "Limit the pool to unused addresses outside DHCP ranges.",
    },
  ];
}

/** What each known address is used for. The later, more exact description counts. */
function listUsers(input: CheckInput, pool: AddressPool): ReadonlyMap<Ip, string> {
  const { snapshot, configurations } = input;
  const assigned = new Map(
    movingAddressesOf(input).flatMap((each) => (each.isOfService ? [[each.ip, each]] : [])),
  );
  // kube-vip and kube-proxy's IPVS mode put the addresses of Services on the nodes. Manifests do not say which are assigned.
  const isOfService = (placed: PlacedAddress): boolean => {
    const { host, link, address } = placed;
    const moving = assigned.get(address.ip);
    const isElected =
      moving === undefined
        ? address.length === input.family.bits &&
          [pool.object.program, ...pool.announcers].includes("kube-vip")
        : moving.isOnInterface && moving.candidates.includes(host.id);
    return link.name === "kube-ipvs0" || (isElected && !isStatic(input, placed));
  };
  return new Map([
    ...[...configurations].flatMap(([host, { dhcpReservations = [] }]) =>
      dhcpReservations.map(({ ip }) => [ip, `a DHCP reservation on \`${host}\``] as const),
    ),
    ...[...snapshot.hosts.values()].flatMap(({ routes }) =>
      routes.flatMap(({ gateway }) => (gateway === null ? [] : [[gateway, "a gateway"] as const])),
    ),
    ...allAddresses(snapshot)
      .filter((placed) => !isOfService(placed))
      .map(({ host, address }) => [address.ip, `the address of \`${host.id}\``] as const),
    ...clustersOf(input).flatMap(({ name, vip }) =>
      vip === null ? [] : [[vip, `the virtual IP of \`${name}\``] as const],
    ),
  ]);
}
