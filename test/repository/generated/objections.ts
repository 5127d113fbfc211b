import { CHECKS } from "#apply/prepare/index.js";
import { quoted } from "#model/text/index.js";
import { isClusterEvaluated } from "#output/results/index.js";
import { caveatSchema } from "#plan/file/index.js";
import { listEntries, renderList, type TaggedEntry, wrap } from "./tagged-entries.js";

/** The names of objections, the kinds of caveat and the pre-flight checks. */
export function renderObjections(): string {
  return `# Objections, caveats and pre-flight checks

This page lists the names that \`plan\`, \`apply\` and \`rollback\` print. [Verdicts](verdicts.md) explains what stops a
change, and how to waive it. Words in capitals stand for your own hosts, addresses and files.

${renderNames()}
${renderCaveats()}
${renderPreflight()}`;
}

function renderNames(): string {
  const isOfRun = ({ path }: TaggedEntry): boolean => path.startsWith("src/apply/");
  return `## Objections

### What \`--accept\` waives

Pass \`--accept NAME\` to make the change anyway. The same name works in \`plan\`, at pre-flight and in the gates.
Objections that would have the same name are numbered, as in \`duplicate-address:lb:1\`.

${renderList(listEntries("accept").filter((entry) => !isOfRun(entry)))}

### What \`--accept\` waives in a run

A run or a rollback can also stop with these names, and with those of the [pre-flight checks](#pre-flight).

${renderList(listEntries("accept").filter(isOfRun))}

### What cannot be waived

\`--accept\` does not take these names. Other objections can appear once you have removed one of them. Where this list
says \`--guarded\`, the change cannot be proved, but can be [tried on one host first](plan.md#guarded).

${renderList(listEntries("objection"))}
`;
}

function renderCaveats(): string {
  const unknown: readonly string[] = caveatSchema.shape.kind.options.filter(
    (kind) => !isClusterEvaluated({ caveats: [{ kind, message: "" }] }),
  );
  return `## Caveats

A caveat is a risk or an assumption that a plan states with its verdict. It does not stop the plan. In the plan file,
each caveat has one of the values below as its \`kind\`. One with the key \`notCovered\` is on the line \`Not covered\`,
unless it also has \`uses\` or \`unreachable\`, which name a loss.

\`plan --strict\` exits 3 for a possible loss. It also does for these kinds, which leave the effect on the cluster
unknown:

${renderList(listEntries("caveat").filter(({ name }) => unknown.includes(name)))}

The other kinds are:

${renderList(listEntries("caveat").filter(({ name }) => !unknown.includes(name)))}
`;
}

function renderPreflight(): string {
  const skippable = CHECKS.filter(({ isSkippable }) => isSkippable).map(({ name }) => name);
  const ofRollback = CHECKS.filter(({ appliesTo }) => appliesTo.includes("rollback")).map(({ name }) => name);
  return `## <a id="pre-flight"></a>Pre-flight checks

A run makes these checks before it changes anything. Each entry says what must be true. If it is not, the run stops with
exit code 3, and prints the name in parentheses for \`--accept\`.

${renderList(listEntries("preflight"))}

These checks only warn, and never stop a run:

${renderList(listEntries("preflightWarning"))}

${wrap(`\`--skip-check NAME\` turns off a check that sends traffic or needs root. It takes ${quoted(skippable)}.`)}

${wrap(`The rollback of a finished run makes only the checks ${quoted(ofRollback)}.`)}
`;
}
