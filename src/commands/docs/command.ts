import type { Command } from "commander";
import { type CommandContext, orFail } from "#output/terminal/index.js";
import { readManual } from "./manual.js";
import { renderExcerpts } from "./render-excerpt.js";

/** Adds the `docs` command. */
export function registerDocs(program: Command, context: CommandContext): void {
  program
    .command("docs")
    .summary("print a page of the manual, or explain an error")
    .description("Prints a part of the manual that is installed with this version.")
    .argument(
      "[topic]",
      "a page, or a section such as a check or the topic of a `See:` line (default: the contents)",
    )
    .argument("[section]", "one heading of that page or section, in lower case and with hyphens")
    .addHelpText("after", EXAMPLES)
    .action((topic?: string, section?: string) =>
      context.print(renderExcerpts(orFail(readManual(topic, section)), context.style)),
    );
}

const EXAMPLES = `
Examples:
  pointsman docs tutorial
  pointsman docs apply roll-back
  pointsman docs duplicate-address
  pointsman docs the-login-is-refused`;
