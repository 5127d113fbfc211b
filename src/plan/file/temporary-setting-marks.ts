import { groupBy, type HostId, memoized } from "#model/index.js";
import type { PlacedTemporarySetting } from "#plan/search/index.js";
import type { PlanFile } from "./schema.js";

/** The temporary setting that an operation adds or removes, as an index into the plan's list. */
export interface TemporaryMark {
  readonly place: number;
  readonly does: "make" | "unmake";
}

const groupByHost = memoized((all: readonly PlacedTemporarySetting[]) =>
  groupBy([...all.entries()], ([, each]) => each.host),
);

/** The mark of a host's operation (0-based), or null if the operation belongs to the change itself. */
export function markOf(
  temporarySettings: readonly PlacedTemporarySetting[],
  host: HostId,
  operation: number,
): TemporaryMark | null {
  const byHost = groupByHost(temporarySettings);
  for (const [place, { made, unmade }] of byHost.get(host) ?? []) {
    if (operation >= made.from && operation < made.to) return { place, does: "make" };
    if (operation >= unmade.from && operation < unmade.to) return { place, does: "unmake" };
  }
  return null;
}

/**
 * Returns a false claim that a plan file makes about its temporary settings, or null. Each is added and then removed on its own host.
 * A flush is not undone. Whether it is in place for long enough is for the proof to say.
 */
export function findUntrueMark({ helpers, phases }: Pick<PlanFile, "helpers" | "phases">): string | null {
  const marked = phases.flatMap(({ steps }) =>
    steps.flatMap(({ host, operations }) =>
      operations.map(({ command, helper }) => ({ host, command, helper })),
    ),
  );
  const stranger = marked.find(
    ({ host, helper }) => helper !== undefined && helpers[helper.place]?.host !== host,
  );
  if (stranger !== undefined)
    return `Host \`${stranger.host}\`: \`${stranger.command}\` is marked as a temporary setting that the plan does not list for this host.`;
  const removed = new Set<number>();
  const late = marked.find(({ helper }) => {
    if (helper?.does === "unmake") removed.add(helper.place);
    return helper?.does === "make" && removed.has(helper.place);
  });
  if (late !== undefined)
    return `Host \`${late.host}\`: \`${late.command}\` adds a temporary setting after its removal.`;
  const used = new Set(marked.flatMap(({ helper }) => (helper ? `${helper.does} ${helper.place}` : [])));
  const unused = helpers.find(
    ({ kind }, place) =>
      !(kind === "flush" ? ["make"] : ["make", "unmake"]).every((does) => used.has(`${does} ${place}`)),
  );
  return unused === undefined
    ? null
    : `Host \`${unused.host}\`: the temporary setting \`${unused.kind}\` is never added or never removed.`;
}
