import {
  DEFAULT_TABLE,
  type Host,
  type Issue,
  LOCAL_TABLE,
  MAIN_TABLE,
  mapHosts,
  type Snapshot,
} from "#model/index.js";

/** A part of a host's state as its files give it; null if what was read shows that they do not have it all. */
type Fill = (live: Host, booted: Host) => Partial<Host> | null;

/** By the file that a snapshot lacks. Without its addresses or routes, a host was not read. */
const PARTS: Readonly<Partial<Record<string, Fill>>> = {
  rule: (live, { rules }) => (reachesAllTables({ ...live, rules }) ? { rules } : null),
  sysctl: (_, { sysctls }) => ({ sysctls }),
  neigh: unlessTunnelled,
  fdb: unlessTunnelled,
};

/**
 * A snapshot that lacks a part of a host knows as much of that part as no snapshot does, so a boot of the host's files stands in for it.
 * Without that, all flows of the host would be unknown, and no fault would show in what was read. `booted` has only the hosts whose
 * files were fully understood.
 */
export function fillMissingParts(live: Snapshot, booted: Snapshot): Snapshot {
  return mapHosts(live, (host) => {
    const files = booted.hosts.get(host.id);
    if (files === undefined) return host;
    return host.unmodelled.reduce((now, issue) => fill(now, files, issue), fillFirewall(host, files));
  });
}

function fillFirewall(live: Host, { firewall, filter }: Host): Host {
  const { filter: unread, ...rest } = live;
  if (live.firewall !== undefined || unread?.issue.code !== "iproute2/packet-filter-not-read") return live;
  return { ...rest, ...(firewall && { firewall }), ...(filter && { filter }) };
}

function fill(live: Host, booted: Host, issue: Issue): Host {
  const part = issue.code === "iproute2/missing-file" ? PARTS[issue.about?.[0] ?? ""]?.(live, booted) : null;
  return part ? { ...live, ...part, unmodelled: live.unmodelled.filter((each) => each !== issue) } : live;
}

function reachesAllTables({ routes, rules }: Host): boolean {
  const named = rules.flatMap(({ action }) => (action.kind === "lookup" ? action.table : []));
  const tables = new Set([LOCAL_TABLE, MAIN_TABLE, DEFAULT_TABLE, ...named]);
  return routes.every(({ table }) => tables.has(table));
}

/** The kernel learns these entries by itself, so they are empty after a boot. Only a tunnel needs those that a program adds. */
function unlessTunnelled({ links }: Host): ReturnType<Fill> {
  return links.some(({ type }) => type.kind === "vxlan") ? null : {};
}
