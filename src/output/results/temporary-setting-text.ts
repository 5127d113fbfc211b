import { plural } from "#model/text/index.js";
import type { MarkedAction } from "#plan/file/index.js";
import type { TemporaryEffort } from "#plan/search/index.js";
import type { PlanView } from "./plan-view.js";

/** The explanation above the list of temporary settings. */
export const TEMPORARY_SETTINGS_ARE = "removed again before the run ends";

/** Describes a temporary setting in one line. */
export function describeTemporarySetting({ host, why }: PlanView["helpers"][number]): string {
  return `${host}: ${why}`;
}

/** A shell comment on what a command does for a temporary setting; empty for the change's own commands. */
export function commentTemporarySetting(
  { helper }: Pick<MarkedAction, "helper">,
  temporarySettings: readonly PlanView["helpers"][number][],
): string {
  const kind = helper === undefined ? undefined : temporarySettings[helper.place]?.kind;
  if (helper === undefined || kind === undefined) return "";
  if (kind === "flush") return "  # clears cached entries";
  return helper.does === "make" ? "  # temporary" : "  # removes a temporary setting";
}

/** What was tried besides reordering the steps. */
export function describeHelped({ kinds, sets, proposals, isCut }: TemporaryEffort): string {
  const evaluated = `${plural(proposals, "candidate")} and ${plural(sets, "complete plan")} checked`;
  const end = isCut ? "more remain" : "none is safe";
  return kinds.length === 0
    ? `Also tried reordering each host's commands: ${evaluated}, ${end}. Temporary settings are turned off.`
    : `Also tried reordering each host's commands, and temporary settings (${kinds.join(", ")}): ${evaluated}, ${end}.`;
}
