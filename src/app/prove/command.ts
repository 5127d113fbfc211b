import type { Command } from "commander";
import {
  CAVEATS_ARE,
  commitLines,
  counted,
  describeStaleFiles,
  renderJson,
  renderWitness,
  type TextStyle,
  witnessJson,
} from "#report/index.js";
import {
  type CommandContext,
  EXIT,
  type ExitCode,
  orFail,
  seeEntries,
  withProgress,
} from "#terminal/index.js";
import { type ProveResult, prove } from "./prove.js";

interface ProveOptions {
  readonly json?: true;
  readonly fleet?: string;
}

/** Adds the verb `prove`. */
export function registerProve(program: Command, context: CommandContext): void {
  program
    .command("prove")
    .argument("<plan>", "a plan file")
    .summary("prove a plan file again, using only that file")
    .description(
      "Runs the steps of a plan file on the kernel model and proves every state again. Exits with 0 if the proof holds, 3 if it fails, and 7 if the file is damaged or the checkout does not fit it.",
    )
    .option(
      "--fleet <file>",
      "also compare the files that the plan writes with the checkout of this fleet file",
    )
    .option("--json", "print the result as JSON")
    .action((path: string, options: ProveOptions) => runProve(path, options, context));
}

async function runProve(path: string, options: ProveOptions, context: CommandContext): Promise<void> {
  const result = orFail(withProgress(context, "Proving each phase again", () => prove(path, options.fleet)));
  const text = options.json === true ? proofJson(result) : proofText(path, result, context);
  const stale = options.json === true ? null : describeStaleFiles(result.checkout ?? []);
  await context.print([stale === null ? "" : `${context.styleFor(null).red(stale)}\n\n`, text], null);
  if (result.reproof.kind !== "proved") seeEntries(["a-plan-file-does-not-hold"], options, context);
  context.exitWith(exitCode(result));
}

function exitCode({ reproof, checkout }: ProveResult): ExitCode {
  if (reproof.kind === "proved") return checkout?.some(({ isStale }) => isStale) ? EXIT.altered : EXIT.done;
  return reproof.kind === "altered" ? EXIT.altered : EXIT.refused;
}

function proofJson({ plan, reproof, wayBack, caveats, omitted, checkout }: ProveResult): string {
  const witness = "witness" in reproof && reproof.witness !== null ? witnessJson(reproof.witness) : null;
  const { kind: result, ...rest } = reproof;
  const back = result === "proved" ? { wayBack, caveats, omitted: omitted.map(({ kind }) => kind) } : {};
  const stale = checkout?.flatMap(({ file: { host, path }, isStale }) => (isStale ? [{ host, path }] : []));
  const files = stale === undefined ? {} : { staleFiles: stale };
  return renderJson({ digest: plan.digest, result, ...rest, ...back, ...files, witness });
}

function proofText(path: string, result: ProveResult, context: CommandContext): string {
  const { plan, reproof, wayBack } = result;
  const style = context.styleFor(null);
  switch (reproof.kind) {
    case "proved": {
      const phases = reproof.phases.map(
        ({ states, flows, walks }, index) =>
          `  Phase ${index + 1}: all ${states} states, ${flows} flows, ${walks} walks`,
      );
      return `${style.green("Proved")}: ${path}, ${plan.from} -> ${plan.to}, strategy ${plan.strategy ?? "none"}\n${[...phases, ...backLines(wayBack)].join("\n")}\n\n${besideProof(result, style).join("\n\n")}\n`;
    }
    case "refuted":
    case "unknown": {
      const witness = reproof.witness === null ? "" : `\n${renderWitness(reproof.witness, style)}\n`;
      const word = reproof.kind === "refuted" ? style.red("Not proved") : style.yellow("Unknown");
      return `${word}: ${path}\n  ${reproof.problem}\n${witness}\n  Next: make the plan again with \`pointsman plan\`.\n`;
    }
    case "gave-up":
      return `${style.yellow("Gave up")}: ${path}\n  ${reproof.problem}\n`;
    case "altered":
      return `${style.red("Altered")}: ${path}\n  The file was changed after it was made: its digest does not fit its text. It may describe another change than the one that was approved.\n  Next: do not use it. Get the original, or make the plan again with \`pointsman plan\`.\n`;
  }
}

/** What an approver has to know beside the proof; the digest is last. */
function besideProof({ plan, caveats, omitted, checkout }: ProveResult, style: TextStyle): readonly string[] {
  const lines = caveats.map(
    (each) => `  - ${each.message}${omitted.includes(each) ? " (The file omits this.)" : ""}`,
  );
  const stale = describeStaleFiles(checkout ?? []);
  const files = counted(plan.files.length, "file");
  const unchecked = [
    "that its networks and invariants are those of the hosts and of their files",
    "that its assumptions, findings and other caveats are true and complete",
    ...(checkout === null && plan.files.length > 0
      ? [`the ${files} that it writes: \`--fleet FILE\` compares them with a checkout`]
      : []),
  ];
  const findings = (plan.findings ?? []).map(({ severity, message }) => `  - ${severity}: ${message}`);
  return [
    ...(findings.length === 0 ? [] : [[style.bold("The change brings:"), ...findings].join("\n")]),
    ...(lines.length === 0 ? [] : [[style.bold(`${CAVEATS_ARE}:`), ...lines].join("\n")]),
    [style.bold("Taken from the file, and not checked:"), ...unchecked.map((line) => `  - ${line}`)].join(
      "\n",
    ),
    ...(checkout === null || stale !== null
      ? []
      : [`The checkout fits the ${files} that the plan writes; its other files are not compared.`]),
    [...commitLines(plan), `Digest ${plan.digest}`].join("\n"),
  ];
}

function backLines(problems: readonly string[]): readonly string[] {
  return problems.length === 0
    ? ["  The way back: all states of each phase, and what hosts remember on it"]
    : problems.map((problem) => `  ${problem}`);
}
