import { type Case, managedHosts, type Packet, type Site } from "./case.js";
import { isFreedBy } from "./flows.js";
import { type Compared, flowOf } from "./losses.js";
import { endsOf, PORTS } from "./packets.js";
import type { Plan } from "./plan-file.js";
import type { Files } from "./site-files.js";
import type { Violation } from "./violations.js";

const FSTAB = "/etc/fstab";

interface Mount {
  readonly host: string;
  readonly address: string;
}

/** Without those of hosts that a shrunk site has lost. */
function mountsOf(site: Site): readonly Mount[] {
  const hosts = managedHosts(site).map(({ name }) => name);
  return (site.surroundings?.named ?? []).filter(({ host }) => hosts.includes(host));
}

function addressesByHost(site: Site): readonly (readonly [string, readonly string[]])[] {
  const mounts = mountsOf(site);
  return [...new Set(mounts.map(({ host }) => host))].map((name) => [
    name,
    mounts.flatMap(({ host, address }) => (host === name ? address : [])),
  ]);
}

/** The files of the config directory that name the machines, for a plan without a snapshot. */
export function renderMounts(site: Site): Files {
  return Object.fromEntries(
    addressesByHost(site).map(([host, addresses]) => [
      host + FSTAB,
      addresses.map((address, at) => `${address}:/data /mnt/${at} nfs noauto 0 0\n`).join(""),
    ]),
  );
}

/** The same as the scans of a snapshot. A host with connections and no scan would count as not read. */
export function renderScans(site: Site, snapshot: Files): Files {
  const mounted = new Map(addressesByHost(site));
  const hosts = Object.keys(snapshot).flatMap(
    (path) => /^hosts\/([^/]+)\/traffic\.json$/.exec(path)?.[1] ?? [],
  );
  return Object.fromEntries(
    [...new Set([...hosts, ...mounted.keys()])].map((host) => {
      const addresses = mounted.get(host) ?? [];
      const lines = addresses.map((address, at) => ({ kind: "storage", line: at + 1, addresses: [address] }));
      const scan = {
        version: 1,
        found: lines.length === 0 ? [] : [{ place: FSTAB, lines }],
        foundIpv6: [],
        foundLinks: [],
        unread: [],
      };
      return [`hosts/${host}/pins.json`, JSON.stringify(scan)];
    }),
  );
}

/** Hosts boot from their network files alone. */
export function withoutMounts(files: Files): Files {
  return Object.fromEntries(Object.entries(files).filter(([path]) => !path.endsWith(FSTAB)));
}

/** A file names no port, so all are tried. */
export function packetsToMounts(site: Site): readonly Packet[] {
  const ends = endsOf(site);
  return mountsOf(site).flatMap(({ host: from, address }) => {
    const to = ends.find(({ addresses }) => addresses.includes(address))?.name;
    return to === undefined ? [] : PORTS.map((port) => ({ from, to, address, port }));
  });
}

export function isToMount({ from, address }: Packet, site: Site): boolean {
  return (site.surroundings?.named ?? []).some((mount) => mount.host === from && mount.address === address);
}

/** The named machines that answered their host before the change, and do on no port after it. */
export function findLostMounts(all: readonly Compared[], site: Site, freed: Case["freed"]): readonly Mount[] {
  return mountsOf(site).filter(({ host, address }) => {
    const own = all.filter(({ packet }) => packet.from === host && packet.address === address);
    const isLost = (each: Compared): boolean =>
      each.after === null && !freed.some((invariant) => isFreedBy(invariant, flowOf(each)));
    return own.length > 0 && own.every(isLost);
  });
}

/** The verdict must name each lost machine with its file. */
export function findUnnamedMounts(lost: readonly Mount[], { caveats }: Plan): readonly Violation[] {
  const named = caveats.flatMap(({ uses = [] }) => uses).filter(({ place }) => place.endsWith(FSTAB));
  const unnamed = lost.filter(({ address }) => !named.some(({ what }) => what === address));
  if (unnamed.length === 0) return [];
  const examples = unnamed.slice(0, 3).map(({ host, address }) => `${host} loses ${address}`);
  const message = `after a cold start: ${examples.join("; ")} (${unnamed.length} in all)`;
  return [{ kind: "loss of a mount not named", message, spoilsSite: false }];
}

/** The verdict on a harmless edit must name no use. */
export function findFalseAlarms({ caveats }: Plan): readonly Violation[] {
  const named = caveats.flatMap(({ uses = [] }) => uses).map(({ what, place }) => `${what} (${place})`);
  return named.length === 0
    ? []
    : [{ kind: "harmless edit names a use", message: named.join(", "), spoilsSite: false }];
}
