import { type Host, type HostId, networkOf, type Snapshot } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";

type Address = Host["addresses"][number];

/**
 * The address by which an end of a flow leaves a subnet that it shared, for one that no other host is in. That is how a typo looks.
 * Returns null if neither end does.
 */
export function findLoneAddress(
  { before, after }: { readonly before: Snapshot; readonly after: Snapshot },
  from: HostId,
  to: Ip | null,
): { readonly host: HostId; readonly address: Address } | null {
  const owners = to === null ? [] : topologyOf(after).ownersOf(to);
  for (const host of [from, ...owners.map(({ id }) => id)]) {
    const [old = [], next = []] = [before, after].map(({ hosts }) =>
      hosts.get(host)?.addresses.filter(({ scope }) => scope === "global"),
    );
    const left = without(old, next).filter((one) => isShared(before, host, one));
    const address = without(next, old).find(
      (one) => left.some(({ link }) => link === one.link) && !isShared(after, host, one),
    );
    if (address !== undefined) return { host, address };
  }
  return null;
}

function without(addresses: readonly Address[], others: readonly Address[]): readonly Address[] {
  const ips = new Set(others.map(({ ip }) => ip));
  return addresses.filter(({ ip }) => !ips.has(ip));
}

function isShared({ hosts }: Snapshot, owner: HostId, address: Address): boolean {
  const subnet = networkOf(address);
  return [...hosts.values()].some(
    ({ id, addresses }) => id !== owner && addresses.some(({ ip }) => contains(subnet, ip)),
  );
}
