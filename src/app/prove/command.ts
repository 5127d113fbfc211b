import type { Command } from "commander";
import { renderJson, renderWitness, witnessJson } from "#report/index.js";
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
}

/** Adds the verb `prove`. */
export function registerProve(program: Command, context: CommandContext): void {
  program
    .command("prove")
    .argument("<plan>", "a plan file")
    .summary("prove a plan file again, using only that file")
    .description(
      "Runs the steps of a plan file on the kernel model and proves every state again. Exits with 0 if all its claims hold, 3 if one fails, and 7 if the file is damaged.",
    )
    .option("--json", "print the result as JSON")
    .action((path: string, options: ProveOptions) => runProve(path, options, context));
}

async function runProve(path: string, options: ProveOptions, context: CommandContext): Promise<void> {
  const result = orFail(withProgress(context, "Proving each phase again", () => prove(path)));
  const text = options.json === true ? proofJson(result) : proofText(path, result, context);
  await context.print([text], null);
  if (result.reproof.kind !== "proved") seeEntries(["a-plan-file-does-not-hold"], options, context);
  context.exitWith(exitCode(result));
}

function exitCode({ reproof }: ProveResult): ExitCode {
  if (reproof.kind === "proved") return EXIT.done;
  return reproof.kind === "altered" ? EXIT.altered : EXIT.refused;
}

function proofJson({ plan, reproof, wayBack }: ProveResult): string {
  const witness = "witness" in reproof && reproof.witness !== null ? witnessJson(reproof.witness) : null;
  const { kind: result, ...rest } = reproof;
  const back = result === "proved" ? { wayBack } : {};
  return renderJson({ digest: plan.digest, result, ...rest, ...back, witness });
}

function proofText(path: string, { plan, reproof, wayBack }: ProveResult, context: CommandContext): string {
  const style = context.styleFor(null);
  switch (reproof.kind) {
    case "proved": {
      const phases = reproof.phases.map(
        ({ states, flows, walks }, index) =>
          `  Phase ${index + 1}: all ${states} states, ${flows} flows, ${walks} walks`,
      );
      return `${style.green("Proved")}: ${path}, ${plan.from} -> ${plan.to}, strategy ${plan.strategy ?? "none"}\n${[...phases, ...backLines(wayBack)].join("\n")}\n`;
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
      return `${style.red("Altered")}: ${path}\n  The digest does not fit the text, though its steps are those of a fresh plan.\n  Next: make the plan again with \`pointsman plan\`.\n`;
  }
}

function backLines(problems: readonly string[]): readonly string[] {
  return problems.length === 0
    ? ["  The way back: all states of each phase, and what hosts remember on it"]
    : problems.map((problem) => `  ${problem}`);
}
