import { distinctBy, type Group, grouped } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { capitalize, fewQuoted, list } from "#model/text/index.js";
import {
  describePlace,
  type LostUse,
  listLostUses,
  listNotCovered,
  listUnreachable,
  nameLostUse,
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
  const effects = groupByEffect(plan).map((same) => `${EFFECTS[same[0].effect]} ${describeUses(same)}`);
  return effects.length === 0 ? null : effects.join(", and ");
}

/** One thing may be harmed in several ways, and an address named in several files. Only the worst is said, once. */
function groupByEffect(plan: Harmful): readonly Group<LostUse>[] {
  const uses = distinctBy(listLostUses(plan), ({ what, place, line, hosts, isAccepted }) =>
    [what, isAccepted, ...(parseIp(what) === null ? [place, line, hosts] : [])].join(" "),
  );
  return grouped(uses, ({ effect }) => effect);
}

function describeUses(uses: readonly LostUse[]): string {
  const describe = (use: LostUse): string =>
    `${nameLostUse(use)} (${describePlace(use, fewQuoted)}${use.isAccepted ? ", accepted" : ""})`;
  return list(uses.map(describe), SHOWN_USES);
}

/** The lines that follow a verdict, which has named the uses. */
export function lesserHarmLines(plan: Harmful): readonly string[] {
  return [...lossLines(plan), ...downLines(plan.down)];
}

/** The same without the details on hosts that are down. */
export function lossLines(plan: Harmful): readonly string[] {
  return listLesserHarms(plan).map(({ label, text }) => `${label}: ${text}`);
}

/** One rank of what a plan harms or leaves out. */
interface Harm {
  readonly label: string;
  readonly text: string;
}

/** `harmLines` as labels and texts, for the head of a report. */
export function listHarms(plan: Harmful): readonly Harm[] {
  const ofUses = groupByEffect(plan).map((same) => ({
    label: capitalize(EFFECTS[same[0].effect]),
    text: `${describeUses(same)}.`,
  }));
  return [...ofUses, ...listLesserHarms(plan)];
}

function listLesserHarms(plan: Harmful): readonly Harm[] {
  const ranks = { "No longer reachable": listUnreachable(plan), "Not covered": listUnmodelled(plan) };
  const losses = Object.entries(ranks).flatMap(([label, parts]) =>
    parts.length === 0 ? [] : { label, text: `${parts.join("; ")}.` },
  );
  return [...listWaivers(plan), ...losses];
}

/** What was waived, except for the uses, which the verdict calls accepted. */
function listWaivers(plan: Harmful): readonly Harm[] {
  const uses = new Set(listLostUses(plan).map(({ name }) => name));
  const waived = (plan.waived ?? []).filter(({ name }) => !uses.has(name));
  // Findings of one rule read alike, and must not push another objection out of sight.
  return grouped(waived, ({ name }) => name.split(":")[0]).map((same) => {
    const [reason] = same[0].why.split("\n");
    return { label: "Waived", text: `${fewQuoted(same.map(({ name }) => name))}. ${reason}` };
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
