import { grouped, type HostId, memoized, type Segment } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { Baseline } from "./baseline.js";
import { mentions, type WatchFinding } from "./finding.js";
import { say } from "./messages.js";
import type { HostSight } from "./sight.js";

/** What ARP caches are compared with. */
interface Expected {
  readonly wanted: Baseline;
  readonly segments: readonly Segment[];
  readonly ignored: readonly string[];
}

/** An ARP entry for an address of `owner`, with a MAC address that is not known to be the owner's. */
interface Entry {
  readonly observer: HostSight;
  readonly owner: string;
  readonly mac: string;
}

/**
 * MAC addresses that ARP caches hold for several hosts. Traffic may still pass, because the machine that answers may forward it. Virtual
 * addresses do not count, nor does proxy ARP that joins segments or is in the baseline.
 */
export function findSharedMacs(seen: readonly HostSight[], expected: Expected): readonly WatchFinding[] {
  const holders = new Map(seen.flatMap((one) => one.network.macs.map((mac) => [mac, one] as const)));
  return grouped(findForeignEntries(seen, holders, expected), ({ mac }) => mac).flatMap((entries) => {
    const [{ mac }] = entries;
    const holder = holders.get(mac)?.host;
    const owners = [...new Set(entries.map(({ owner }) => owner))].sort();
    const isWrong =
      holder === undefined
        ? owners.length > 1 && entries.some((entry) => isOnOneSegment(entry, expected.segments))
        : !isProxy(holder, expected.wanted);
    if (!isWrong) return [];
    const observers = [...new Set(entries.map(({ observer }) => observer))];
    return {
      key: `arp:${mac}`,
      kind: "arp",
      id: mac,
      hosts: holder === undefined ? owners : [holder, ...owners],
      text: say.sharedMac(
        mac,
        holder,
        owners,
        observers.map(({ host }) => host),
      ),
      round: Math.max(...observers.map(({ round }) => round)),
    };
  });
}

function findForeignEntries(
  seen: readonly HostSight[],
  holders: ReadonlyMap<string, HostSight>,
  { wanted, ignored }: Expected,
): readonly Entry[] {
  const owners = findOwners(wanted);
  const networks = new Map<string, HostSight["network"]>(seen.map(({ host, network }) => [host, network]));
  return seen.flatMap((observer) =>
    [...observer.arp].flatMap(([address, mac]) => {
      const owner = owners.get(address);
      if (owner === undefined || holders.get(mac)?.network.addresses.has(address)) return [];
      const hasMoved = networks.get(owner)?.addresses.has(address) === false;
      return hasMoved || mentions(`${address} ${mac}`, ignored) ? [] : { observer, owner, mac };
    }),
  );
}

/** The baseline also knows the addresses of hosts that the fault has cut off. */
const findOwners = memoized(({ pairs }: Baseline): ReadonlyMap<string, string> => {
  const all = pairs.flatMap(({ to, target, isOwned, isRemote }) =>
    isOwned || isRemote ? [] : [[formatIp(to), target] as const],
  );
  return new Map(all.filter(([address, target]) => address !== target));
});

function isOnOneSegment({ observer, owner }: Entry, segments: readonly Segment[]): boolean {
  return segments.some(({ ports }) =>
    [observer.host, owner].every((id) => ports.some(({ host }) => host === id)),
  );
}

function isProxy(host: HostId, { hosts }: Baseline): boolean {
  const { facts = {} } = hosts.find(({ id }) => id === host) ?? {};
  return Object.entries(facts).some(
    ([subject, value]) => value === "proxy" || (/\.proxy_arp(?:_pvlan)?$/.test(subject) && value !== "0"),
  );
}
