import type { Command } from "commander";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { isIPv6 } from "#model/ip/index.js";
import {
  CAVEATS_ARE,
  commitLines,
  counterexampleJson,
  describeGuardedOrder,
  describeProof,
  describeStaleFiles,
  downLines,
  isInterruption,
  type NoPlanView,
  renderCounterexample,
  renderJson,
  type TextStyle,
  verdictLines,
  wordVerdict,
  wrap,
} from "#output/results/index.js";
import {
  type CommandContext,
  EXIT,
  noNixOption,
  orFail,
  readDigest,
  seeEntries,
  withProgress,
} from "#output/terminal/index.js";
import { loadPlan } from "#workspace/index.js";
import { explainMisfit } from "./explain-misfit.js";
import { say } from "./messages.js";
import { type ProveResult, prove } from "./prove.js";

interface ProveOptions {
  readonly nix: boolean;
  readonly json?: true;
  readonly fleet?: string;
  readonly digest?: string;
}

/** Adds the `prove` command. */
export function registerProve(program: Command, context: CommandContext): void {
  program
    .command("prove")
    .argument("<plan>", "a plan file")
    .summary("prove a saved plan again")
    .description(
      "Simulates the steps of a plan file and proves every state again. Exits 3 if the proof fails. Exits 7 if the file is damaged or from an older release, or does not match --digest or the checkout.",
    )
    .option(
      "--fleet <file>",
      "also compare its networks, invariants and files with the checkout of this fleet file",
    )
    .option("--digest <sha256>", "fail unless the plan has this digest")
    .addOption(noNixOption())
    .option("--json", "print the result as JSON")
    .action((path: string, options: ProveOptions) => runProve(path, options, context));
}

async function runProve(path: string, options: ProveOptions, context: CommandContext): Promise<void> {
  const expected = options.digest === undefined ? null : readDigest(options.digest);
  if (expected !== null) orFail(checkDigest(path, expected));
  const result = orFail(
    withProgress(context, "Proving each phase again", () =>
      prove(path, options.fleet, options.nix ? "auto" : "never"),
    ),
  );
  const warnings = warningsOf(result);
  const text =
    options.json === true
      ? proofJson(result)
      : wrap(proofText(path, result, context.style, options.fleet), context.style);
  await context.print(text);
  const { kind } = result.reproof;
  const holds = "phases" in result.reproof;
  if (!holds) seeEntries(["a-plan-file-does-not-hold"], options, context);
  if (kind === "altered" || warnings.length > 0) context.exitWith(EXIT.altered);
  else context.exitWith(holds ? EXIT.done : EXIT.refused);
}

/** Runs before the proof, which may be slow. A file that merely claims the digest is also rejected, whatever its steps. */
function checkDigest(path: string, expected: string): Result<null, Failure> {
  const read = loadPlan(path);
  if (!read.ok) return read;
  const { plan, isIntact } = read.value;
  if (isIntact && plan.digest === expected) return ok(null);
  return err(say.otherDigest(path, expected, isIntact ? plan.digest : null));
}

/** Why the checkout does not match. */
function warningsOf({ checkout, fit }: ProveResult): readonly string[] {
  return [describeStaleFiles(checkout ?? [], "") ?? [], say.differences(fit?.differences ?? []) ?? []].flat();
}

function proofJson({ plan, reproof, wayBack, caveats, omitted, gaps, checkout, fit }: ProveResult): string {
  const witness = "witness" in reproof ? reproof.witness : null;
  const { kind: result, ...rest } = reproof;
  const { waived } = plan;
  const back =
    "phases" in reproof ? { wayBack, caveats, omitted: omitted.map(({ kind }) => kind), waived } : {};
  const stale = checkout?.flatMap(({ file: { host, path }, isStale }) => (isStale ? [{ host, path }] : []));
  const files = stale === undefined ? {} : { staleFiles: stale };
  return renderJson({
    digest: plan.digest,
    result,
    ...rest,
    ...back,
    ...(gaps.length === 0 ? {} : { gaps }),
    ...files,
    ...(fit && { fit }),
    witness: null,
    ...(witness && { [isIPv6(witness.flow.to) ? "witnessIpv6" : "witness"]: counterexampleJson(witness) }),
  });
}

function proofText(
  path: string,
  result: ProveResult,
  style: TextStyle,
  fleetFile: string | undefined,
): string {
  const { reproof } = result;
  switch (reproof.kind) {
    case "guarded":
    case "proved": {
      const phases = reproof.phases.map(
        (proof, index) => `  Phase ${index + 1}: ${describeProof({ ...proof, states: `${proof.states}` })}`,
      );
      return `${headline(path, result, style, fleetFile)}\n${[...downLines(result.plan.down), ...phases, ...backLines(result)].join("\n")}\n\n${besideProof(result, style).join("\n\n")}\n`;
    }
    case "refuted":
    case "unknown": {
      const counterexample =
        reproof.witness === null ? "" : `\n${renderCounterexample(reproof.witness, style)}\n`;
      return `${withoutProof(reproof.kind === "refuted" ? "refused" : "unknown", path, style)}\n  ${reproof.problem}\n${counterexample}\n  Next: Create a new plan with \`pointsman plan\`.\n`;
    }
    case "gave-up":
      return `${withoutProof("gave-up", path, style)}\n  ${reproof.problem}\n`;
    case "altered":
      return `${withoutProof("refused", `${path} was altered`, style)}\n  The digest does not match the contents, so the file was modified after planning. It may not be the change that was approved.\n  Next: Do not use this file. Get the original, or create a new plan with \`pointsman plan\`.\n`;
  }
}

function withoutProof(result: NoPlanView["result"], why: string, style: TextStyle): string {
  return verdictLines(wordVerdict({ result, why }), style)[0];
}

/** A proof does not show that the plan is for this checkout, so a mismatch and its cause come first. */
function headline(
  path: string,
  result: ProveResult,
  style: TextStyle,
  fleetFile: string | undefined,
): string {
  const { plan, gaps, omitted, fit, checkout: texts } = result;
  const strategy = plan.strategy === null ? "" : `, strategy ${plan.strategy}`;
  const name = `${path}, ${plan.from} -> ${plan.to}${strategy}`;
  const warnings = warningsOf(result);
  const caveats = [...(plan.caveats ?? []), ...omitted];
  const verdict = wordVerdict({ ...plan, gaps: [...gaps], caveats });
  const [first, ...labelled] = verdictLines({ ...verdict, summary: name }, style);
  if (fit === null || fleetFile === undefined || warnings.length === 0)
    return [first, ...labelled].join("\n");
  return [
    `${withoutProof("refused", `${path} does not match the checkout`, style)}\n  ${explainMisfit(plan, fleetFile, { texts, fit }).join("\n  Next: ")}`,
    ...warnings,
    ["The proof applies only to the states stored in the plan file:", ...labelled].join("\n"),
  ].join("\n\n");
}

/** What an approver needs to know besides the proof. The digest comes last. */
function besideProof(result: ProveResult, style: TextStyle): readonly string[] {
  const { plan, caveats, omitted, fit } = result;
  const listed = caveats.filter((each) => !isInterruption(each) || omitted.includes(each));
  const lines = listed.map(
    (each) => `  - ${each.message}${omitted.includes(each) ? " (Missing from the plan file.)" : ""}`,
  );
  const unchecked = say.unchecked(plan, fit);
  const findings = (plan.findings ?? []).map(({ severity, message }) => `  - ${severity}: ${message}`);
  return [
    ...(findings.length === 0 ? [] : [[style.bold("New findings:"), ...findings].join("\n")]),
    ...(lines.length === 0 ? [] : [[style.bold(`${CAVEATS_ARE}:`), ...lines].join("\n")]),
    [style.bold("Not checked:"), ...unchecked.map((line) => `  - ${line}`)].join("\n"),
    ...(fit === null || warningsOf(result).length > 0 ? [] : say.fit(plan, fit)),
    [
      ...commitLines(plan),
      ...(fit === null ? [] : say.otherCommit(plan, fit)),
      `Digest: ${plan.digest}`,
    ].join("\n"),
  ];
}

/** The rollback of the proved phases, and the phases that have no proof. */
function backLines({ plan, wayBack }: ProveResult): readonly string[] {
  const back =
    wayBack.length === 0
      ? ["Rollback: safe in every state of each phase, including stale ARP entries and redirects"]
      : wayBack;
  const lines =
    plan.guarded === undefined
      ? back
      : [
          ...(plan.phases.length === 0 ? [] : back),
          `${describeGuardedOrder(plan)}. The order is valid, but the effect is not proved.`,
        ];
  return lines.map((line) => `  ${line}`);
}
