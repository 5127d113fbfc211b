import {
  type Address,
  cached,
  changeViews,
  type Fleet,
  type Host,
  type HostConfiguration,
  type HostId,
  isPlaceholder,
  type Link,
  linkOf,
  mapHosts,
  type OverlayTable,
  type Snapshot,
  type StackOperation,
  tryOperation,
} from "#model/index.js";
import { type Mac, mac as macOf } from "#model/ip/index.js";

/** A bridge has it while no port's address is known. In a tunnel's forwarding entries it means all stations, so it identifies nothing. */
const NO_MAC = macOf([0, 0, 0, 0, 0, 0]);

/**
 * Gives a network derived from files the real MAC addresses of its links. Addresses that are in no file were placeholders or guesses,
 * and must never be sent to a real host. An address that a file sets is kept, because it may be what changes.
 */
export function useLiveMacs(
  derived: Snapshot,
  live: Snapshot,
  files: { readonly fleet: Fleet; readonly configurations: ReadonlyMap<HostId, HostConfiguration> },
): Snapshot {
  const ofNics = new Set(files.fleet.hosts.flatMap(({ macs }) => [...macs.values()]));
  const real = new Map<Mac, Mac>();
  const stated = new Set<Link>();
  for (const host of derived.hosts.values()) {
    const links = new Map(live.hosts.get(host.id)?.links.map((link) => [link.name, link]));
    const set = findSetMacs(files.configurations.get(host.id));
    const values = new Set(set.values());
    for (const link of host.links) {
      const [{ name, mac }, found] = [link, liveMacOf(link, links)];
      if (mac === null) continue;
      // The link may inherit the address from its upper or lower link, unless it already existed with a NIC's address.
      const isInherited = values.has(mac) && (found === null || !ofNics.has(mac));
      if (set.has(name) || isInherited) stated.add(link);
      else if (found !== null) real.set(mac, found);
    }
  }
  real.delete(NO_MAC);
  const ofVlans = new Map(
    [...derived.hosts.values()].flatMap((host) =>
      listNewVlans(host, live.hosts.get(host.id), findSetMacs(files.configurations.get(host.id)), stated),
    ),
  );
  const tables = new Map<OverlayTable, OverlayTable>();
  return mapHosts(derived, (host) =>
    translate(host, live.hosts.get(host.id), { real, stated, ofVlans, tables }),
  );
}

/** Each with the address that its parent has now. udev may have given a bridge another one than that of its port. */
function listNewVlans(
  host: Host,
  live: Host | undefined,
  set: ReadonlyMap<string, Mac>,
  stated: ReadonlySet<Link>,
): readonly (readonly [Link, Mac])[] {
  return host.links.flatMap((link) => {
    if (link.type.kind !== "vlan" || live === undefined || set.has(link.name)) return [];
    const parent = linkOf(host, link.type.lower);
    const isNew = linkOf(live, link.name) === null;
    if (!isNew || parent?.type.kind !== "bridge" || parent.mac !== link.mac || stated.has(parent)) return [];
    const mac = linkOf(live, parent.name)?.mac ?? NO_MAC;
    return mac === NO_MAC ? [] : [[link, mac] as const];
  });
}

/** A NIC that leaves its bond gets its own address back. */
function liveMacOf({ name, master }: Link, live: ReadonlyMap<string, Link>): Mac | null {
  const link = live.get(name);
  const leavesBond = link?.master !== master && live.get(link?.master ?? "")?.type.kind === "bond";
  return (leavesBond ? link?.permanentMac : null) ?? link?.mac ?? null;
}

/** By the name of the link. */
/** The MAC addresses that a host's files set, by interface. */
export function findSetMacs(configuration: HostConfiguration | undefined): ReadonlyMap<string, Mac> {
  const set = (configuration?.steps ?? []).flatMap(({ operation }) => {
    if (operation.kind === "link-mac") return [[operation.link, operation.mac] as const];
    const { name = "", mac = null } = operation.kind === "link-add" ? operation.link : {};
    return mac === null ? [] : [[name, mac] as const];
  });
  return new Map(set.filter(([, mac]) => !isPlaceholder(mac)));
}

interface Translation {
  readonly real: ReadonlyMap<Mac, Mac>;
  readonly stated: ReadonlySet<Link>;
  readonly ofVlans: ReadonlyMap<Link, Mac>;
  readonly tables: Map<OverlayTable, OverlayTable>;
}

function translate(host: Host, live: Host | undefined, { real, stated, ofVlans, tables }: Translation): Host {
  const swap = <T extends { readonly mac: Mac | null }>(fact: T): T => {
    const mac = fact.mac === null ? undefined : real.get(fact.mac);
    return mac === undefined || mac === fact.mac ? fact : { ...fact, mac };
  };
  const translated = (table: OverlayTable): OverlayTable => ({ ...table, nodes: table.nodes.map(swap) });
  const links = host.links.map((link) => {
    if (link.mac === NO_MAC) return { ...link, mac: (live && linkOf(live, link.name)?.mac) ?? link.mac };
    const inherited = ofVlans.get(link);
    if (inherited !== undefined) return { ...link, mac: inherited };
    return stated.has(link) ? link : swap(link);
  });
  const shared = withLinkLocalsOf({ ...host, links, fdb: host.fdb.map(swap) }, live);
  return changeViews(shared, (view) => ({
    ...view,
    ...(view.overlay && {
      overlay: { ...view.overlay, table: cached(tables, view.overlay.table, translated) },
    }),
    neighbours: view.neighbours.map(swap),
  }));
}

/** A boot derives link-local addresses from placeholders. Other hosts' routes name the real ones. */
function withLinkLocalsOf(host: Host, live: Host | undefined): Host {
  const chosen = (own: Host | undefined): readonly Address[] =>
    own?.ipv6?.addresses.filter(({ origin }) => origin === "kernel") ?? [];
  if (host.ipv6 === undefined) return host;
  const real = new Map(chosen(live).map(({ link, ip }) => [link, ip]));
  const operations = chosen(host).flatMap((address): readonly StackOperation[] => {
    const ip = real.get(address.link) ?? address.ip;
    return ip === address.ip
      ? []
      : [
          { kind: "address-add", address: { ...address, ip } },
          { kind: "address-delete", ...address },
        ];
  });
  return operations.reduce((now, operation) => tryOperation(now, { kind: "ipv6", operation }), host);
}
