import type { Mac } from "#ip/index.js";
import { cached, type Host, type OverlayTable, type Snapshot } from "#model/index.js";

/**
 * A network that was derived from files, with the Ethernet addresses that its links really have. Those that no file states were made
 * up for it, and a host that is reached must never hear of them.
 */
export function useLiveMacs(derived: Snapshot, live: Snapshot): Snapshot {
  const real = new Map<Mac, Mac>();
  for (const host of derived.hosts.values()) {
    const links = new Map(live.hosts.get(host.id)?.links.map((link) => [link.name, link.mac]));
    for (const { name, mac } of host.links) {
      const found = links.get(name) ?? null;
      if (mac !== null && found !== null) real.set(mac, found);
    }
  }
  const tables = new Map<OverlayTable, OverlayTable>();
  const hosts = [...derived.hosts.values()].map((host) => translate(host, real, tables));
  return { ...derived, hosts: new Map(hosts.map((host) => [host.id, host])) };
}

function translate(host: Host, real: ReadonlyMap<Mac, Mac>, tables: Map<OverlayTable, OverlayTable>): Host {
  const swap = <T extends { readonly mac: Mac | null }>(fact: T): T => {
    const mac = fact.mac === null ? undefined : real.get(fact.mac);
    return mac === undefined || mac === fact.mac ? fact : { ...fact, mac };
  };
  const { overlay } = host;
  const translated = (table: OverlayTable): OverlayTable => ({ ...table, nodes: table.nodes.map(swap) });
  return {
    ...host,
    ...(overlay === undefined
      ? {}
      : { overlay: { ...overlay, table: cached(tables, overlay.table, translated) } }),
    links: host.links.map(swap),
    neighbours: host.neighbours.map(swap),
    fdb: host.fdb.map(swap),
  };
}
