import { Command } from "commander";
import type { CommandContext } from "#output/terminal/index.js";
import { protectInputs } from "#output/terminal/index.js";
import { registerAbort } from "../abort/command.js";
import { registerApply } from "../apply/command.js";
import { registerCheck } from "../check/command.js";
import { registerCollect } from "../collect/command.js";
import { registerCompletion } from "../completion/command.js";
import { registerConfirm } from "../confirm/command.js";
import { registerDiagnose } from "../diagnose/command.js";
import { registerDocs } from "../docs/command.js";
import { registerEdit } from "../edit/command.js";
import { registerInit } from "../init/command.js";
import { registerLab } from "../lab/command.js";
import { registerMatrix } from "../matrix/command.js";
import { registerPlan } from "../plan/command.js";
import { registerProve } from "../prove/command.js";
import { registerRehearse } from "../rehearse/command.js";
import { registerReport } from "../report/command.js";
import { registerResume } from "../resume/command.js";
import { registerReview } from "../review/command.js";
import { registerRollback } from "../rollback/command.js";
import { registerShow } from "../show/command.js";
import { registerStatus } from "../status/command.js";
import { registerSync } from "../sync/command.js";
import { registerTrace } from "../trace/command.js";
import { registerUninstall } from "../uninstall/command.js";
import { registerUnlock } from "../unlock/command.js";
import { registerVerify } from "../verify/command.js";
import { registerWatch } from "../watch/command.js";

/** The commands by task, in the order of the help. */
const COMMANDS = {
  "Read the hosts:": [registerInit, registerCollect],
  "Examine the network:": [
    registerCheck,
    registerTrace,
    registerMatrix,
    registerVerify,
    registerWatch,
    registerDiagnose,
  ],
  "Plan and review a change:": [
    registerEdit,
    registerPlan,
    registerReview,
    registerShow,
    registerProve,
    registerReport,
    registerRehearse,
  ],
  "Apply a change:": [registerApply, registerStatus, registerConfirm, registerAbort, registerSync],
  "Undo or recover:": [registerRollback, registerResume, registerUnlock],
  "Other commands:": [registerLab, registerUninstall, registerCompletion, registerDocs],
};

/** Builds the command line with all its commands. */
export function buildProgram(
  context: CommandContext,
  { stdout, stderr }: Record<"stdout" | "stderr", NodeJS.WritableStream>,
): Command {
  const program = new Command("pointsman");
  program
    .description("Change the network under a running Kubernetes cluster without an outage.")
    .version(
      context.version,
      "-V, --version",
      `print the version (${context.version}, which writes file format 1)`,
    )
    .helpOption("-h, --help", "print this help")
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: (text) => stderr.write(text),
      outputError: () => undefined,
    })
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .exitOverride()
    .hook("preAction", (_, command) => protectInputs(command))
    .addHelpText("after", HELP_FOOTER);
  for (const [heading, commands] of Object.entries(COMMANDS)) {
    program.commandsGroup(heading);
    for (const register of commands) register(program, context);
  }
  return program.helpCommand("help [command]", "print the help of a command");
}

const HELP_FOOTER = `
A typical change:
  pointsman init root@node-1
  pointsman apply --change change.yaml

Exit codes:
  0  success                              6  another run holds the lock
  1  a bug in Pointsman                   7  the plan file is stale or altered
  2  changes (with --detailed-exitcode)   8  the outcome is unknown
  3  refused, or errors found             9  the input could not be read
  4  the change failed and was undone    64  wrong usage
  5  part of a failed change remains    130  interrupted
\`pointsman docs exit-codes\` gives the state of the hosts after each.`;
