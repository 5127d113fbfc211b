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
 * Returns a false claim that a plan file makes about its temporary settings, or null. Each host must add its own before the operations
 * of the change, and remove them once all hosts have finished those operations. A flush may appear anywhere and is not undone. A trial
 * comes before all of that.
 */
export function findUntrueMark({ helpers, phases }: Pick<PlanFile, "helpers" | "phases">): string | null {
  const isFlush = (mark: TemporaryMark | undefined): boolean =>
    mark !== undefined && helpers[mark.place]?.kind === "flush";
  const marked = phases.flatMap(({ steps }, phase) =>
    steps.flatMap(({ host, operations }) =>
      operations.map(({ command, helper }) => ({ host, phase, command, helper })),
    ),
  );
  const stranger = marked.find(
    ({ host, helper }) => helper !== undefined && helpers[helper.place]?.host !== host,
  );
  if (stranger !== undefined)
    return `Host \`${stranger.host}\`: \`${stranger.command}\` is marked as a temporary setting that the plan does not list for this host.`;
  const lastOwn = Math.max(
    -1,
    ...marked.filter(({ helper }) => helper === undefined).map(({ phase }) => phase),
  );
  const ordered = marked.filter(({ helper, phase }) =>
    helper === undefined ? !phases[phase]?.isTrial : helpers[helper.place]?.kind !== "trial",
  );
  const early = ordered.find(({ helper, phase }) => helper?.does === "unmake" && phase <= lastOwn);
  if (early !== undefined)
    return `Host \`${early.host}\`: \`${early.command}\` removes a temporary setting in phase ${early.phase + 1}, before the change is complete.`;
  const started = new Set<string>();
  const late = ordered.find(({ host, helper }) => {
    if (isFlush(helper)) return false;
    if (helper?.does === "make") return started.has(host);
    started.add(host);
    return false;
  });
  if (late !== undefined)
    return `Host \`${late.host}\`: \`${late.command}\` adds a temporary setting after the change has started.`;
  const used = new Set(marked.flatMap(({ helper }) => (helper ? `${helper.does} ${helper.place}` : [])));
  const unused = helpers.find(
    ({ kind }, place) =>
      !(kind === "flush" ? ["make"] : ["make", "unmake"]).every((does) => used.has(`${does} ${place}`)),
  );
  return unused === undefined
    ? null
    : `Host \`${unused.host}\`: the temporary setting \`${unused.kind}\` is never added or never removed.`;
}
