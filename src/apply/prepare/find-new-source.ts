import type { LikelyCause } from "#apply/engine/index.js";
import {
  distinctBy,
  type Host,
  type HostId,
  holdsIp,
  isDevice,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { familyOf, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { type Cell, readCellTarget } from "#model/probes/index.js";
import { fewQuoted } from "#model/text/index.js";
import { compileHost, routeOutput } from "#simulate/dataplane/index.js";

interface NewSource {
  readonly cell: Cell;
  readonly oldIp: string;
  readonly newIp: string;
}

/**
 * Explains lost probes by their new source address, if each has one and goes to a machine without a login. The exports of a NAS or the
 * rules of a firewall may name the old address, and no host's state shows that.
 */
export function findNewSource(lost: readonly Cell[], before: Snapshot, after: Snapshot): LikelyCause | null {
  const found: NewSource[] = [];
  for (const cell of lost) {
    const ip = parseIp(readCellTarget(cell.to).address);
    if (ip === null || after.hosts.values().some((host) => !isDevice(host) && holdsIp(host, ip))) return null;
    const [oldIp, newIp] = [before, after].map(({ hosts }) => sourceOf(hosts.get(cell.from), ip));
    if (!oldIp || !newIp || oldIp === newIp) return null;
    found.push({ cell, oldIp, newIp });
  }
  if (found.length === 0) return null;
  const hosts: readonly HostId[] = [...new Set(found.map(({ cell }) => cell.from))];
  const list = (pick: (each: NewSource) => string): string => fewQuoted([...new Set(found.map(pick))]);
  return {
    class: "new-source-address",
    hosts,
    summary:
      `Traffic from ${fewQuoted(hosts)} to ${list(({ cell }) => cell.to)} now comes from ${list(({ newIp }) => newIp)}, ` +
      `and no longer from ${list(({ oldIp }) => oldIp)}. The other end or a firewall on the way may admit only the old address, or ` +
      "lack a route to the new one. Allow it there, and apply the change again.",
    evidence: distinctBy(found, ({ cell }) => cell.from).map(({ cell, newIp }) => ({
      host: cell.from,
      text: `no answer from ${cell.to} to ${newIp}`,
    })),
  };
}

function sourceOf(host: Host | undefined, to: Ip): string | null {
  if (host === undefined) return null;
  const route = routeOutput(compileHost(viewOf(host, familyOf(to))), null, to);
  return route.kind === "out" ? formatIp(route.source) : null;
}
