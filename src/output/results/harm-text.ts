import { grouped } from "#model/index.js";
import { capitalize, fewQuoted, list } from "#model/text/index.js";
import {
  describePlace,
  type LostUse,
  listLostUses,
  listNotCovered,
  listUnreachable,
  type Waiver,
} from "#plan/file/index.js";
import { downLines } from "./down-text.js";

type Harmful = Parameters<typeof listNotCovered>[0] & { readonly waived?: readonly Waiver[] };

const EFFECTS: Readonly<Record<LostUse["effect"], string>> = {
  "cuts-off": "cuts off",
  "takes-over": "takes over",
  "may-cut-off": "may cut off",
};

/** The caveats have the others. */
const SHOWN_USES = 2;

/** What a plan harms and leaves out, the worst first: uses, then ranges that nothing is known to use, then what is not modelled. */
export function harmLines(plan: Harmful): readonly string[] {
  const uses = describeLostUses(plan);
  return [...(uses === null ? [] : [`${capitalize(uses)}.`]), ...lesserHarmLines(plan)];
}

/** As in "cuts off `10.0.0.9` (`/etc/fstab:3` on `n1`)"; null if no use is harmed. */
export function describeLostUses(plan: Harmful): string | null {
  const describe = (use: LostUse): string =>
    `\`${use.what}\` (${describePlace(use, fewQuoted)}${use.isAccepted ? ", accepted" : ""})`;
  const effects = grouped(listLostUses(plan), ({ effect }) => effect).map(
    (same) => `${EFFECTS[same[0].effect]} ${list(same.map(describe), SHOWN_USES)}`,
  );
  return effects.length === 0 ? null : effects.join(", and ");
}

/** The lines that follow a verdict, which has named the uses. */
export function lesserHarmLines(plan: Harmful): readonly string[] {
  return [...lossLines(plan), ...downLines(plan.down)];
}

/** The same without the details on hosts that are down. */
export function lossLines(plan: Harmful): readonly string[] {
  const lines = { "No longer reachable": listUnreachable(plan), "Not covered": listUnmodelled(plan) };
  const losses = Object.entries(lines).flatMap(([label, parts]) =>
    parts.length === 0 ? [] : `${label}: ${parts.join("; ")}.`,
  );
  return [...waiverLines(plan), ...losses];
}

/** One line for each thing that was waived, except for the uses, which the verdict calls accepted. */
function waiverLines(plan: Harmful): readonly string[] {
  const uses = new Set(listLostUses(plan).map(({ name }) => name));
  const waived = (plan.waived ?? []).filter(({ name }) => !uses.has(name));
  // Findings of one rule read alike, and must not push another objection out of sight.
  return grouped(waived, ({ name }) => name.split(":")[0]).map((same) => {
    const option = same.some(({ isOverridden }) => isOverridden) ? "--override-check" : "--accept";
    return `Waived with \`${option}\`: ${fewQuoted(same.map(({ name }) => name))}. ${same[0].why}`;
  });
}

/** What a plan leaves out, apart from the losses that it names. */
export function listUnmodelled({ caveats = [], ...plan }: Harmful): readonly string[] {
  const rest = caveats.filter(
    ({ uses = [], unreachable }) =>
      unreachable === undefined && uses.every(({ effect }) => effect === "may-cut-off"),
  );
  return listNotCovered({ ...plan, caveats: rest });
}
