import type { Command } from "commander";
import { requestConfirm } from "#apply/prepare/index.js";
import { addWish, type CommandContext } from "#output/terminal/index.js";

/** Adds the verb `confirm`. */
export function registerConfirm(program: Command, context: CommandContext): void {
  const command = program
    .command("confirm")
    .summary("give a run the confirmation that it waits for")
    .description(
      "For a run with --wait-confirm, from another terminal: its phase is kept once its gate has passed. Exits with 3 if no controller works on the run.",
    );
  addWish(command, { name: "confirm", request: requestConfirm }, context);
}
