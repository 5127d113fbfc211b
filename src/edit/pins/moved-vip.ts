import type { Scan } from "#formats/pins/index.js";
import { configuredAddresses, type HostId } from "#model/index.js";
import { canonicalIps, formatIp } from "#model/ip/index.js";
import { nameObject } from "#model/pools/index.js";
import { findMovedVips, findObjectChanges, listMovedServices } from "#plan/guarded/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";

/** The one file that `apply` edits; see plan/activation/vrrp-instance.ts. */
const CONFIG = "/etc/keepalived/keepalived.conf";

/**
 * The scan of a host without what `apply` updates when it moves keepalived's virtual IP: that address, and those of the servers. A scan
 * does not tell instances apart, so the servers stay in if the file has another virtual address.
 */
export function withoutMovedVip(scan: Scan, host: HostId, change: OpenedChange): Scan {
  const moved = findMovedVips(change).find(
    ({ program, isAutomatic, cluster }) =>
      program === "keepalived" && isAutomatic && cluster.servers.some((server) => server.host === host),
  );
  if (moved === undefined) return scan;
  const bare = (word: string): string => canonicalIps(word.replace(/\/.*/, ""));
  const servers = (change.renumbered.length === 0 ? [] : moved.cluster.servers)
    .flatMap((server) => change.before.snapshot.hosts.get(server.host) ?? [])
    .flatMap(configuredAddresses)
    .map(({ ip }) => formatIp(ip));
  const found = scan.found.map((one) => {
    if (one.place !== CONFIG) return one;
    const virtual = one.lines.filter(({ key }) => key?.startsWith("virtual_ipaddress"));
    const isAlone = virtual.every(({ addresses }) => addresses.every((word) => bare(word) === moved.from));
    const isUpdated = (word: string, key = ""): boolean =>
      bare(word) === moved.from || (isAlone && key.startsWith("unicast_") && servers.includes(bare(word)));
    const lines = one.lines.map((line) => ({
      ...line,
      addresses: line.addresses.filter((word) => !isUpdated(word, line.key)),
    }));
    return { ...one, lines };
  });
  return { ...scan, found };
}

/** A scan without the addresses that `apply` changes in load balancers: those that Services get, and those in the objects that it writes. */
export function withoutMovedBalancers(scan: Scan, change: OpenedChange): Scan {
  if (!scan.found.some(({ isOfCluster }) => isOfCluster)) return scan;
  const moved = new Set(
    listMovedServices(change).flatMap(({ object, assigned }) =>
      assigned.map((ip) => `Service ${nameObject(object)} ${formatIp(ip)}`),
    ),
  );
  const changes = findObjectChanges(change);
  const written = new Map(
    (changes.ok ? changes.value : []).map((each) => [`${each.object.kind} ${nameObject(each.object)}`, each]),
  );
  const isChanged = (place: string, word: string): boolean => {
    const { from = null, to = null } = written.get(place) ?? {};
    return moved.has(`${place} ${word}`) || (hasWord(from, word) && !hasWord(to, word));
  };
  const found = scan.found.map((one) => ({
    ...one,
    lines: one.lines.map((line) => ({
      ...line,
      addresses: line.addresses.filter((word) => !isChanged(one.place, word)),
    })),
  }));
  return moved.size + written.size === 0 ? scan : { ...scan, found };
}

function hasWord(content: unknown, word: string): boolean {
  return JSON.stringify(content)
    .split(/[\s",]/)
    .includes(word);
}
