import type { Invariant, Snapshot } from "#model/index.js";
import { few } from "#model/text/index.js";
import { type HostChange, resolveWiring } from "#plan/search/index.js";
import { buildWire, type GuestLoss, watchGuests } from "./guests/guest-losses.js";
import type { BrokenFlow } from "./plan-outcome.js";

/** Why a change with these flows of `findCutGuests` is refused. */
export function describeCutGuests(flows: readonly BrokenFlow[]): string {
  const guests = new Set(flows.map(({ from, guest }) => `\`${guest}\` on \`${from}\``));
  return `The change would cut off running guests: ${few([...guests])}.`;
}

interface GuestChange {
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
}

/** Destinations that unlisted guests can reach now but not after the change, unless an invariant allows the loss. */
export function findCutGuests(change: GuestChange, invariants: readonly Invariant[]): readonly BrokenFlow[] {
  return findLastingLosses(change)
    .filter((loss) => !invariants.some((invariant) => allows(invariant, loss)))
    .map(({ host, port, lost, why, size }) => ({
      ...{ from: host, guest: port, to: lost, ...(size === undefined ? {} : { size }) },
      ...{ before: ["delivered"], after: ["lost"], why },
    }));
}

/** The losses at the end of a change. If a host's switch port moves, its guests move with it. */
export function findLastingLosses({ before, changes }: GuestChange): readonly GuestLoss[] {
  const ends = changes.flatMap(({ stages }) => stages.slice(-1).map((last) => [last.id, last] as const));
  const now = resolveWiring(before);
  const later = resolveWiring({ ...before, hosts: new Map([...before.hosts, ...ends]) });
  const [wireNow, wireLater] = [buildWire(now.segments), buildWire(later.segments)];
  return [...now.hosts.values()].flatMap((host) => {
    const last = later.hosts.get(host.id);
    if (last === undefined || (last === host && now.segments === later.segments)) return [];
    return watchGuests(wireNow(host), later)?.(wireLater(last)) ?? [];
  });
}

/** An invariant on the host's own flows does not cover its guests. */
function allows({ from }: Invariant, { host, port, bridge }: GuestLoss): boolean {
  return from.kind === "guests" && from.of === host && (from.link === port || from.link === bridge);
}
