import type { SkippedFile } from "#hosts/discover/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { ReviewedFleets } from "./open-fleets.js";

/** The reasons for which a guess leaves out a file that may be in use. */
const LEFT_OUT: Partial<Record<SkippedFile["reason"], string>> = {
  "same-address": "shares an address or gateway with",
  "no-address": "gives no interface an address",
  unreadable: "has errors",
  firewall: "has firewall rules",
};

/** What a reviewer must know, and no plan says. */
export function listWarnings(fleets: ReviewedFleets | null, unplanned: readonly string[]): readonly string[] {
  const later =
    unplanned.length === 0 ? [] : [`Not planned, because the part before fails: ${fewQuoted(unplanned)}.`];
  if (fleets === null) return later;
  const { unaccepted, skipped } = fleets;
  return [
    ...later,
    ...describeFleetFile(fleets),
    ...(unaccepted.length === 0
      ? []
      : [
          `The change adds ${fewQuoted(unaccepted)} to \`accept\`. That counts only for reviews after the merge.`,
        ]),
    ...skipped.flatMap(({ path, system = path, reason, other }) => {
      const why = LEFT_OUT[reason];
      return why === undefined
        ? []
        : `\`${system}\` ${why}${other ? ` \`${other}\`` : ""}, and is not checked.`;
    }),
  ];
}

function describeFleetFile({ file, state, head }: ReviewedFleets): readonly string[] {
  if (state === "same") return [];
  if (state !== "guessed")
    return [`\`${file}\` is ${state}. Read it yourself: the plans trust its wiring, devices and invariants.`];
  const hosts = head.fleet.hosts.map(({ id }) => id);
  return [
    `There is no fleet file, so the hosts are guessed: ${fewQuoted(hosts)}. To correct the guess or to apply a plan, run \`pointsman init\` and commit the fleet file.`,
  ];
}
