import { type HostId, holdsIp } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import { isInRange } from "#model/pools/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

/** What a change does to a virtual IP or an address of a pool. `kept` also stands for any other address. */
type Fate = "kept" | "moved" | "deleted";

/** An address has moved if it is renumbered, or if its cluster, VRRP host or pools get another one instead. */
export function buildFateOfVip({
  before,
  after,
  renumbered,
}: Pick<OpenedChange, "before" | "after" | "renumbered">): (address: Ip) => Fate {
  const isNew = (ip: Ip): boolean => !isVirtualIn(before, ip);
  const poolsGrow = rangesIn(after).some(({ first, last }) => isNew(first) || isNew(last));
  // kube-vip needs no pool.
  const requested = new Set(
    before.balancers?.services.flatMap((service) =>
      service.announcer === "kube-vip" ? service.requested : [],
    ),
  );
  const gaining = new Set(
    (after.vrrp ?? []).flatMap(({ host, addresses }) => (addresses.some(isNew) ? host : [])),
  );
  const isReplaced = (address: Ip): boolean =>
    (after.fleet?.clusters ?? []).some(
      ({ name, vip }) =>
        vip !== null && before.fleet?.clusters.some((old) => old.name === name && old.vip === address),
    ) ||
    (before.vrrp ?? []).some(({ host, addresses }) => addresses.includes(address) && gaining.has(host)) ||
    (poolsGrow && rangesIn(before).some((range) => isInRange(range, address))) ||
    (!isHeldIn(before, address) && isHeldIn(after, address));
  // What only a snapshot shows, or a file that was not read, is missing from the target without being deleted.
  const isComparable =
    (before.directory === undefined || after.directory !== undefined) &&
    !after.issues.some(({ notRead }) => notRead?.input === "vrrp" || notRead?.input === "pools");
  return (address) => {
    const isVirtual = isVirtualIn(before, address);
    if ((isVirtual || requested.has(address)) && renumbered.some(({ from }) => contains(from, address)))
      return "moved";
    if (!isVirtual || isVirtualIn(after, address)) return "kept";
    if (isReplaced(address)) return "moved";
    return isComparable && endsWithItsSetting(before, address) ? "deleted" : "kept";
  };
}

/** A virtual IP that hosts start to answer for. */
interface NewVip {
  /** One of them. */
  readonly host: HostId;
  /** The names by which a cluster knows its API. */
  readonly names: readonly string[];
}

/** The addresses that keepalived or a cluster's servers take. A load balancer outside the fleet may have its address already. */
export function findNewVips({
  before,
  after,
}: Pick<OpenedChange, "before" | "after">): ReadonlyMap<Ip, NewVip> {
  const isRead = !before.issues.some(({ notRead }) => notRead?.input === "vrrp");
  const ofVrrp = (isRead ? (after.vrrp ?? []) : []).flatMap(({ host, addresses }) =>
    addresses.map((ip): readonly [Ip, NewVip] => [ip, { host, names: [] }]),
  );
  const ofClusters = (after.fleet?.clusters ?? []).flatMap(({ vip, newHolder, servers }) => {
    const [first] = servers;
    if (vip === null || first === undefined || newHolder === "other") return [];
    const names = servers.flatMap(({ host }) => after.configurations.get(host)?.k3s?.tlsSans ?? []);
    return [[vip, { host: first.host, names }] as const];
  });
  return new Map([...ofVrrp, ...ofClusters].filter(([ip]) => !isVirtualIn(before, ip)));
}

function rangesIn({ balancers }: Network) {
  return (balancers?.pools ?? []).flatMap(({ ranges }) => ranges);
}

/** Whether an address is a virtual IP, or in a pool of a load balancer. */
export function isVirtualIn(network: Network, address: Ip): boolean {
  return (
    (network.fleet?.clusters ?? []).some(({ vip }) => vip === address) ||
    (network.vrrp ?? []).some(({ addresses }) => addresses.includes(address)) ||
    rangesIn(network).some((range) => isInRange(range, address))
  );
}

function isHeldIn({ snapshot }: Network, address: Ip): boolean {
  return [...snapshot.hosts.values()].some((host) => holdsIp(host, address));
}

/** The fleet file only describes its `vip`, and kube-vip leaves Services their addresses. */
function endsWithItsSetting({ vrrp = [], balancers }: Network, address: Ip): boolean {
  return (
    vrrp.some(({ addresses }) => addresses.includes(address)) ||
    (balancers?.pools ?? []).some(
      ({ object, ranges }) =>
        object.program !== "kube-vip" && ranges.some((range) => isInRange(range, address)),
    )
  );
}
