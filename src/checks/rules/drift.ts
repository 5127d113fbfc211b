import { describeOtherFile, nameOfDrift, type OtherFile } from "#model/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host has another version of a config file than the checkout, lacks one, or has a network file that the
 * checkout lacks. That is an error if the host's side has changed, and a warning if the host only lacks an edit of the
 * checkout.
 *
 * **Fix:** [Adopt the host's version, or restore the checkout's](team.md#drift).
 */
export const drift = defineRule({
  name: "drift",
  title: "A host's config file differs from the checkout",
  explanation:
    "The checkout says what should be. If a file was changed on its host, the next reload or boot gives the host a network that nobody has reviewed, and the next deployment undoes the edit.",
  check: ({ heldFiles }: CheckInput) => heldFiles?.others.map(describe) ?? [],
});

function describe(file: OtherFile): Found {
  const { host, path, change, isDrift, commit, wasStock } = file;
  const place = {
    host,
    source: change === "extra" ? null : { file: path, line: 1, column: 1 },
    evidence: [],
  };
  if (!isDrift)
    return {
      ...place,
      severity: "warning",
      message: `\`${host}\` does not have the checkout's edit of \`${path}\` yet.`,
      wayOut: "Run `pointsman apply`.",
    };
  const keep = commit === undefined ? "run `pointsman sync`" : "merge that commit";
  const restore = wasStock
    ? "To drop it, put the package's version back on the host."
    : `To restore the checkout's, run \`pointsman apply --accept ${nameOfDrift(file)}\`.`;
  return {
    ...place,
    severity: "error",
    message: describeOtherFile(file),
    wayOut: `To keep the host's version, ${keep}. ${restore}`,
  };
}
