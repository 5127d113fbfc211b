import { distinctBy, type Group, grouped } from "#model/index.js";
import { fewQuoted, list } from "#model/text/index.js";
import { describePlace, isCertainHarm, type LostUse, nameLostUse, nameOfFile } from "#plan/file/index.js";
import { named, refused } from "#plan/planner/index.js";
import type { Objection, WaiverOptions } from "./objection.js";
import type { DecidedChange } from "./request.js";

const ROW = "lost-use";
const WHY = "The change would cut off or take over something that is in use.";

/** Objects to each use that a change certainly loses or takes over, whichever part of the review has found it. */
export function stopAtLostUses({ accepted = [] }: WaiverOptions, result: DecidedChange): DecidedChange {
  const lost = result.caveats.flatMap(({ uses = [] }) => uses).filter(isCertainHarm);
  const acceptedAs = (use: LostUse): string | undefined =>
    [use.name, nameOfFile(use)].find((name): name is string => name !== null && accepted.includes(name));
  const open = lost.filter((use) => acceptedAs(use) === undefined);
  const waived = lost.filter((use) => !open.includes(use));
  const objections = [
    ...result.objections,
    ...objectBy(waived, (use) => acceptedAs(use) ?? use.name).map((each) => ({
      ...each,
      isWaived: true as const,
    })),
    ...objectBy(open, buildShortestName(open)),
  ];
  return open.length === 0 || result.file === null
    ? { ...result, objections }
    : { ...result, objections, outcome: named(ROW, refused(WHY)), file: null, caveats: listHarmful(result) };
}

/** A refusal says what stands in the way, and nothing of the steps that it does not take. */
function listHarmful({ caveats }: DecidedChange): DecidedChange["caveats"] {
  return caveats.filter(({ uses = [] }) => uses.some(isCertainHarm));
}

/** A use goes by the name of its file if that has several. */
function buildShortestName(uses: readonly LostUse[]): (use: LostUse) => string {
  const crowded = new Set(
    grouped(uses, nameOfFile).flatMap((same) =>
      distinctBy(same, ({ name }) => name).length > 1 ? nameOfFile(same[0]) : [],
    ),
  );
  return (use) => (crowded.has(nameOfFile(use)) ? nameOfFile(use) : null) ?? use.name;
}

function objectBy(uses: readonly LostUse[], nameOf: (use: LostUse) => string): readonly Objection[] {
  return grouped(uses, nameOf).map((same) => ({
    name: nameOf(same[0]),
    leadsTo: "refused",
    why: describe(same),
    isWaivable: true,
    row: ROW,
  }));
}

const SHOWN = 3;

function describe(uses: Group<LostUse>): string {
  const harms = grouped(uses, ({ effect }) => effect).map((same) => {
    const things = distinctBy(same, ({ what }) => what).map(
      (use) => `${nameLostUse(use)} (${describePlace(use, fewQuoted)})`,
    );
    return `${same[0].effect === "takes-over" ? "takes over" : "cuts off"} ${list(things, SHOWN)}`;
  });
  return `The change ${harms.join(", and ")}.`;
}
