import { bareOperation, distinctBy, groupBy, type HostId, isDevice } from "#model/index.js";
import { FAMILIES, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { isInRange, nameObject } from "#model/pools/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { clustersOf } from "../facts/cluster-view.js";
import { allAddresses, type PlacedAddress } from "../facts/topology.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** A static address that other hosts pass around among themselves. */
export const vipTaken = defineRule({
  name: "vip-taken",
  families: FAMILIES,
  harm: "breaks",
  title: "A host has a virtual IP as a static address",
  explanation:
    "keepalived, kube-vip and load balancers announce their addresses without testing whether they are free. Two machines then answer ARP, and clients reach either one.",
  check,
});

interface VirtualAddress {
  readonly ip: Ip;
  /** What it is, as a noun phrase. */
  readonly use: string;
  /** The hosts that may announce it. */
  readonly holders: readonly HostId[];
  /** A program on them is known to do so. Otherwise it may be the ordinary address of a proxy in front of them. */
  readonly isAnnounced: boolean;
}

function check(input: CheckInput): readonly Found[] {
  const virtual = distinctBy(
    [...listOfVrrp(input), ...listOfClusters(input), ...listOfServices(input)],
    ({ ip }) => ip,
  );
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

function listOfVrrp({ vrrp = [] }: CheckInput): readonly VirtualAddress[] {
  const claims = vrrp.flatMap(({ host, addresses }) => addresses.map((ip) => ({ host, ip })));
  return [...groupBy(claims, ({ ip }) => ip)].map(([ip, same]) => ({
    ip,
    use: "a virtual IP of keepalived",
    holders: same.map(({ host }) => host),
    isAnnounced: true,
  }));
}

function listOfClusters(input: CheckInput): readonly VirtualAddress[] {
  const ofKubeVip = (input.balancers?.objects ?? []).flatMap(({ program, content }) =>
    program === "kube-vip" ? (parseIp(String(content["address"] ?? content["vip_address"])) ?? []) : [],
  );
  return clustersOf(input).flatMap(({ name, vip, members }) => {
    const holders = members.flatMap(({ host, isServer }) => (isServer ? host.id : []));
    return (vip === null ? ofKubeVip : [vip]).map((ip) => ({
      ip,
      use: `the virtual IP of \`${name}\``,
      holders,
      // A manifest alone may be a leftover.
      isAnnounced: ip === vip && ofKubeVip.includes(ip),
    }));
  });
}

/** `pool-covers-address` reports the addresses in pools. With ServiceLB, a Service requests the address of a node. */
function listOfServices(input: CheckInput): readonly VirtualAddress[] {
  const { services = [], pools = [] } = input.balancers ?? {};
  if (services.length === 0) return [];
  const nodes = clustersOf(input).flatMap(({ members }) => members.map(({ host }) => host));
  const ofNodes = new Set(nodes.flatMap(({ addresses }) => addresses.map(({ ip }) => ip)));
  const holders = nodes.map(({ id }) => id);
  const ranges = pools.flatMap((pool) => pool.ranges);
  return services.flatMap(({ object, assigned, requested }) =>
    [...assigned, ...requested.filter((ip) => !ofNodes.has(ip))]
      .filter((ip) => !ranges.some((range) => isInRange(range, ip)))
      .map((ip) => ({
        ip,
        use: `the address of the Service \`${nameObject(object)}\``,
        holders,
        isAnnounced: false,
      })),
  );
}

/** Only files tell a static address from one that a host holds for the moment. */
function isStatic({ fleet, configurations }: CheckInput, { host, address }: PlacedAddress): boolean {
  const hasFiles = fleet?.hosts.some(({ id, configuration }) => id === host.id && configuration.length > 0);
  if (!hasFiles) return isDevice(host);
  return (configurations.get(host.id)?.steps ?? [])
    .map(({ operation }) => bareOperation(operation))
    .some((operation) => operation.kind === "address-add" && operation.address.ip === address.ip);
}

/** The address may repeat at another site, or on the loopback of a server behind a balancer. */
function isNextToHolder(
  { snapshot }: CheckInput,
  { host, link }: PlacedAddress,
  { holders }: VirtualAddress,
): boolean {
  return topologyOf(snapshot)
    .neighboursOf(host, link.name)
    .some((other) => holders.includes(other.host.id));
}

/** VRRP allows one of its routers to own the address (RFC 5798), and a device in the fleet file may stand for the whole group. */
function isOutsider({ host }: PlacedAddress, { isAnnounced, holders }: VirtualAddress): boolean {
  return isAnnounced && !holders.includes(host.id) && !isDevice(host);
}

function describe({ host, address }: PlacedAddress, { ip, use }: VirtualAddress): Found {
  return {
    severity: "error",
    message: `\`${formatIp(ip)}\` on \`${host.id}\` is a duplicate address: it is also ${use}.`,
    host: host.id,
    source: address.source,
    evidence: [`\`${formatIp(ip)}/${address.length}\` is a static address on \`${address.link}\``],
    wayOut: `Give \`${host.id}\` an unused address.`,
  };
}
