import type { Command } from "commander";
import { requestAbort } from "#run/index.js";
import { addWish, type CommandContext } from "#terminal/index.js";

/** Adds the verb `abort`. */
export function registerAbort(program: Command, context: CommandContext): void {
  const command = program
    .command("abort")
    .summary("have a run that goes on taken back")
    .description(
      "Asks the controller of a run, from another terminal, to take everything back. Ends with 3 where nobody works on the run, so that nobody hears it: then `rollback` takes it back.",
    );
  addWish(command, { name: "abort", request: requestAbort }, context);
}
