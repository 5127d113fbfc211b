import type { Command } from "commander";
import { requestAbort } from "#apply/prepare/index.js";
import { addWish, type CommandContext } from "#output/terminal/index.js";

/** Adds the verb `abort`. */
export function registerAbort(program: Command, context: CommandContext): void {
  const command = program
    .command("abort")
    .summary("have a run that goes on taken back")
    .description(
      "Asks the controller of a run, from another terminal, to take everything back. Exits with 3 if no controller works on the run: then `rollback` takes it back.",
    );
  addWish(command, { name: "abort", request: requestAbort }, context);
}
