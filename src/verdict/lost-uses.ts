import { distinctBy, type Group, grouped } from "#model/index.js";
import { fewQuoted, list } from "#model/text/index.js";
import { describePlace, type LostUse, nameLostUse } from "#plan/file/index.js";
import { named, refused } from "#plan/planner/index.js";
import { nameOfWhole, namesOfUse } from "#plan/uses/index.js";
import type { Objection, WaiverOptions } from "./objection.js";
import type { DecidedChange } from "./request.js";

const ROW = "lost-use";
const WHY = "The change would cut off or take over something that is in use.";

/** Objects to each use that a change certainly loses or takes over, whichever part of the review has found it. */
export function stopAtLostUses({ accepted = [] }: WaiverOptions, result: DecidedChange): DecidedChange {
  const lost = result.caveats
    .flatMap(({ uses = [] }) => uses)
    .filter((use) => isCertain(use) && findObjection(use, result.objections) === undefined);
  const acceptedAs = (use: LostUse): string | undefined =>
    namesOfUse(use).find((name) => accepted.includes(name));
  const open = lost.filter((use) => acceptedAs(use) === undefined);
  const waived = lost.filter((use) => acceptedAs(use) !== undefined);
  const objections = [
    ...result.objections,
    ...objectBy(waived, (use) => acceptedAs(use) ?? use.name).map((each) => ({
      ...each,
      isWaived: true as const,
    })),
    ...objectBy(open, buildShortestName(open)),
  ];
  // `--guarded` would only lead to this refusal.
  const { isGuardable, ...rest } = result;
  if (open.length === 0 || (result.file === null && isGuardable !== true)) return { ...result, objections };
  // A refusal says what stands in the way, and nothing of the steps that it does not take.
  const caveats = result.caveats.filter(({ uses = [] }) => uses.some(isCertain));
  return { ...rest, objections, caveats, outcome: named(ROW, refused(WHY)), file: null };
}

/** Whether the operator has accepted the loss of a use, by any of its names. */
export function isAccepted(
  use: LostUse,
  accepted: readonly string[],
  objections: readonly Objection[],
): boolean {
  return (
    namesOfUse(use).some((name) => accepted.includes(name)) ||
    findObjection(use, objections)?.isWaived === true
  );
}

/** A possible loss is a note. */
function isCertain({ effect }: LostUse): boolean {
  return effect !== "may-cut-off";
}

/** An objection that is about the same line is about the same loss. */
function findObjection({ place, line }: LostUse, objections: readonly Objection[]): Objection | undefined {
  // The two may name the same file in different config directories.
  const tail = `/${place.replace(/^.*?([^/]*\/etc\/)/, "$1")}:${line}`;
  return objections.find(({ lines = [] }) => lines.some((each) => `/${each}`.endsWith(tail)));
}

/** A use goes by the name of its file or pod network if that loses several things. */
function buildShortestName(uses: readonly LostUse[]): (use: LostUse) => string {
  const crowded = new Set(
    grouped(uses, nameOfWhole).flatMap((same) =>
      distinctBy(same, ({ what }) => what).length > 1 ? nameOfWhole(same[0]) : [],
    ),
  );
  return (use) => (crowded.has(nameOfWhole(use)) ? nameOfWhole(use) : null) ?? use.name;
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
