import { Command } from "commander";
import { registerAbort } from "#commands/abort/command.js";
import { registerApply } from "#commands/apply/command.js";
import { registerCheck } from "#commands/check/command.js";
import { registerCollect } from "#commands/collect/command.js";
import { registerCompletion } from "#commands/completion/command.js";
import { registerConfirm } from "#commands/confirm/command.js";
import { registerDiagnose } from "#commands/diagnose/command.js";
import { registerEdit } from "#commands/edit/command.js";
import { registerInit } from "#commands/init/command.js";
import { registerLab } from "#commands/lab/command.js";
import { registerMatrix } from "#commands/matrix/command.js";
import { registerPlan } from "#commands/plan/command.js";
import { registerProve } from "#commands/prove/command.js";
import { registerRehearse } from "#commands/rehearse/command.js";
import { registerReport } from "#commands/report/command.js";
import { registerResume } from "#commands/resume/command.js";
import { registerRollback } from "#commands/rollback/command.js";
import { registerShow } from "#commands/show/command.js";
import { registerStatus } from "#commands/status/command.js";
import { registerTrace } from "#commands/trace/command.js";
import { registerUninstall } from "#commands/uninstall/command.js";
import { registerVerify } from "#commands/verify/command.js";
import { registerWatch } from "#commands/watch/command.js";
import type { CommandContext } from "#output/terminal/index.js";

/** The command line with all its verbs. */
export function buildProgram(
  context: CommandContext,
  { stdout, stderr }: Record<"stdout" | "stderr", NodeJS.WritableStream>,
): Command {
  const program = new Command("pointsman");
  program
    .description("Changes the network under a live Kubernetes cluster without derailing it.")
    .version(context.version, "-V, --version", "print the version")
    .helpOption("-h, --help", "print this help")
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: (text) => stderr.write(text),
      outputError: () => undefined,
    })
    .exitOverride()
    .addHelpText("after", EXIT_CODES);
  registerInit(program, context);
  registerCollect(program, context);
  registerCheck(program, context);
  registerTrace(program, context);
  registerMatrix(program, context);
  registerVerify(program, context);
  registerWatch(program, context);
  registerDiagnose(program, context);
  registerReport(program, context);
  registerEdit(program, context);
  registerPlan(program, context);
  registerProve(program, context);
  registerShow(program, context);
  registerRehearse(program, context);
  registerApply(program, context);
  registerStatus(program, context);
  registerConfirm(program, context);
  registerAbort(program, context);
  registerResume(program, context);
  registerRollback(program, context);
  registerUninstall(program, context);
  registerLab(program, context);
  registerCompletion(program, context);
  return program;
}

const EXIT_CODES = `
Exit codes:
  0  done                       4  taken back: every host is as before    64  wrong usage
  1  a bug in Pointsman         5  not all taken back: a person is needed 130  interrupted
  2  the plan has changes       6  another run has the fleet
     (--detailed-exitcode)      7  a plan file is stale or altered
  3  refused, or findings of    8  the outcome is unknown
     severity error             9  input that could not be read`;
