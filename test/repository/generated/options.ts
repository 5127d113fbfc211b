import { expect } from "vitest";
import { runHere } from "../../cli/in-process.js";
import { ROOT } from "../root.js";

const HEAD = `# Commands and options

This page is what \`--help\` prints for each command, but a group of options that commands share is printed only once.
[The manual](README.md) explains the commands by task.
`;

/** A named group of the help with three or more lines of options. */
const GROUP = /^(?!Options:)(\S.*:)\n( {2}-.*\n(?: .*\n){2,})/gm;

/** The help of every command. */
export async function renderOptions(): Promise<string> {
  return [HEAD, ...(await listSections([], new Map()))].join("\n");
}

/** The help of a command, then that of each command below it. `owners` has the first command that printed each group. */
async function listSections(
  command: readonly string[],
  owners: Map<string, string>,
): Promise<readonly string[]> {
  const { code, stdout } = await runHere(ROOT, [...command, "--help"]);
  expect(code).toBe(0);
  const name = command.join(" ") || "pointsman";
  const own =
    command.length === 0
      ? stdout
      : stdout.replace(/^ {2}-h, --help .*\n/m, "").replace(/\nOptions:\n(?! )/, "");
  const help = own.replace(GROUP, (group, heading: string, options: string) => {
    const owner = owners.getOrInsert(options.replace(/\s+/g, " "), name);
    return owner === name ? group : `${heading}\n  as for \`${owner}\`\n`;
  });
  const sections = [
    `${command.length > 1 ? "###" : "##"} ${name}\n\n\`\`\`text\n${help.trimEnd()}\n\`\`\`\n`,
  ];
  const list = /^Usage: .*\[command\]$/m.test(stdout) ? stdout : "";
  for (const [below = ""] of list.matchAll(/(?<=^ {2})[a-z][a-z-]+(?<!help)(?= {2})/gm))
    sections.push(...(await listSections([...command, below], owners)));
  return sections;
}
