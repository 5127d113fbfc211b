import type { IPv4 } from "#ip/index.js";
import { cached, everyStage, type Host, type StagedHost } from "#model/index.js";

/** What the other nodes may hold as the address of one host's pods. */
export interface Announced {
  /** What it announces in all stages, also in those behind it; null where that changes, or it announces nothing. */
  readonly always: IPv4 | null;
  /** For each stage that it may be in: what it announces, and what else it has announced in this phase, as others hear a moment later. */
  readonly byStage: readonly (readonly IPv4[])[];
}

/** Tells it of a host by its index; each is looked at when a walk first asks. */
export function indexAnnounced(staged: readonly StagedHost[]): (host: number) => Announced {
  const known = new Map<number, Announced>();
  return (host) => cached(known, host, () => readAnnounced(staged[host]));
}

function readAnnounced(host: StagedHost | undefined): Announced {
  if (host === undefined) return { always: null, byStage: [] };
  const { stages, way } = host;
  const all = everyStage(host).map(announcedIn);
  const base = all.length - stages.length;
  const byStage = stages.map((_, stage) => {
    const since = way?.isWhole === true ? base + stage : Math.min(way?.starts.at(-1) ?? 0, base + stage);
    const told = all.slice(since, base + stage + 1).reverse();
    return [...new Set(told.filter((address) => address !== null))];
  });
  return { always: all.every((address) => address === all[0]) ? (all[0] ?? null) : null, byStage };
}

function announcedIn({ owners }: Host): IPv4 | null {
  return owners?.announced?.ip ?? null;
}
