import { Command } from "commander";
import type { CommandContext } from "#output/terminal/index.js";
import { registerAbort } from "../abort/command.js";
import { registerApply } from "../apply/command.js";
import { registerCheck } from "../check/command.js";
import { registerCollect } from "../collect/command.js";
import { registerCompletion } from "../completion/command.js";
import { registerConfirm } from "../confirm/command.js";
import { registerDiagnose } from "../diagnose/command.js";
import { registerEdit } from "../edit/command.js";
import { registerInit } from "../init/command.js";
import { registerLab } from "../lab/command.js";
import { registerMatrix } from "../matrix/command.js";
import { registerPlan } from "../plan/command.js";
import { registerProve } from "../prove/command.js";
import { registerRehearse } from "../rehearse/command.js";
import { registerReport } from "../report/command.js";
import { registerResume } from "../resume/command.js";
import { registerRollback } from "../rollback/command.js";
import { registerShow } from "../show/command.js";
import { registerStatus } from "../status/command.js";
import { registerTrace } from "../trace/command.js";
import { registerUninstall } from "../uninstall/command.js";
import { registerVerify } from "../verify/command.js";
import { registerWatch } from "../watch/command.js";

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
