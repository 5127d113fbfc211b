import type { Command } from "commander";
import { requestAbort } from "#apply/prepare/index.js";
import { addRequest, type CommandContext } from "#output/terminal/index.js";
import { continueFoundRun } from "../resume/command.js";
import { ROLLING_BACK } from "../rollback/rollback.js";

/** Adds the `abort` command. */
export function registerAbort(program: Command, context: CommandContext): void {
  const command = program
    .command("abort")
    .summary("stop the current run and roll it back")
    .description(
      "Stops a run from another terminal and rolls it back. Takes over an unfinished run of another machine, and rolls it back from here. Exits 3 if a run of this machine is no longer active: use `pointsman rollback` then.",
    );
  addRequest(
    command,
    {
      name: "abort",
      request: requestAbort,
      takeOver: (wanted, options) => continueFoundRun(wanted, { options, direction: ROLLING_BACK }, context),
    },
    context,
  );
}
