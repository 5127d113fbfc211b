import { quoted } from "#model/text/index.js";
import { describePin, PIN_TIMES, type PinGroup } from "#plan/file/index.js";
import { escapeMarkdown } from "../markdown.js";
import type { PlanView } from "../plan-view.js";
import { checkbox } from "./words.js";

/** The checklist of hard-coded addresses, grouped by when each is due. Omitted if the plan lists none. */
export function listPins({ caveats = [] }: Pick<PlanView, "caveats">): readonly string[] {
  const groups = caveats.flatMap(({ pins }) => pins ?? []);
  if (groups.length === 0) return [];
  const times = Object.entries(PIN_TIMES).flatMap(([time, title]) => {
    const due = groups.filter(({ when }) => when === time);
    return due.length === 0 ? [] : [`### ${title}`, ...due.map(listGroup)];
  });
  return [
    "## Hard-coded addresses",
    "These places refer to the old addresses or interfaces. The steps below do not update them, and a rollback does not restore them.",
    ...times,
  ];
}

function listGroup({ what, advice, places }: PinGroup): string {
  return [
    `**${escapeMarkdown(what)}**: ${escapeMarkdown(advice)}`,
    "",
    ...places.map((pin) => checkbox(describePin(pin, quoted))),
  ].join("\n");
}
