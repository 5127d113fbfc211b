import { cached, everyStage, type Host, type StagedHost } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";

/** What the other nodes may hold as the address of one host's pods. */
export interface AnnouncedAddresses {
  /** What it announces differs between its stages, those behind it included. */
  readonly isMoving: boolean;
  /** For each stage that it may be in: what it announces, and what else it has announced in this phase, as others hear a moment later. */
  readonly byStage: ReadonlyMap<Host, readonly IPv4[]>;
}

/** Tells it of a host by its index; each is looked at when a walk first asks. */
export function indexAnnounced(staged: readonly StagedHost[]): (host: number) => AnnouncedAddresses {
  const known = new Map<number, AnnouncedAddresses>();
  return (host) => cached(known, host, () => readAnnounced(staged[host]));
}

function readAnnounced(host: StagedHost | undefined): AnnouncedAddresses {
  if (host === undefined) return { isMoving: false, byStage: new Map() };
  const { stages, way } = host;
  const all = everyStage(host).map(announcedIn);
  const base = all.length - stages.length;
  const byStage = stages.map((state, stage) => {
    const since =
      way?.isHeardAtOnce === true ? base + stage : Math.min(way?.starts.at(-1) ?? 0, base + stage);
    const told = all.slice(since, base + stage + 1).reverse();
    return [state, [...new Set(told.filter((address) => address !== null))]] as const;
  });
  return { isMoving: all.some((address) => address !== all[0]), byStage: new Map(byStage) };
}

function announcedIn({ owners }: Host): IPv4 | null {
  return owners?.announced?.ip ?? null;
}
