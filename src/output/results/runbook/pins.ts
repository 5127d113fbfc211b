import { quoted } from "#model/text/index.js";
import { describePin, PIN_TIMES, type PinGroup } from "#plan/file/index.js";
import type { PlanView } from "../plan-view.js";

/** The section in which a person ticks off every pin, by the time at which it is due; none where the plan names none. */
export function listPins({ caveats = [] }: Pick<PlanView, "caveats">): readonly string[] {
  const groups = caveats.flatMap(({ pins }) => pins ?? []);
  if (groups.length === 0) return [];
  const times = Object.entries(PIN_TIMES).flatMap(([time, title]) => {
    const due = groups.filter(({ when }) => when === time);
    return due.length === 0 ? [] : [`### ${title}`, ...due.map(listGroup)];
  });
  return [
    "## What else names the old addresses",
    "No step below changes these, and no way back restores them.",
    ...times,
  ];
}

function listGroup({ what, advice, places }: PinGroup): string {
  return [`**${what}**: ${advice}`, "", ...places.map((pin) => `- [ ] ${describePin(pin, quoted)}`)].join(
    "\n",
  );
}
