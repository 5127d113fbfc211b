import type { Command, CommanderError } from "commander";

/** Commands of other tools, and what does their job here. */
const COMMANDS: readonly (readonly [name: RegExp, hint: string])[] = [
  [
    /^(?:validate|lint|syntax-check)$/,
    "`pointsman check` checks the fleet file and the config files, and `pointsman plan --change FILE` a change file.",
  ],
  [
    /^(?:f?ping|test)$/,
    "`pointsman verify` pings every pair of hosts, and `pointsman trace FROM TO` simulates one ping.",
  ],
  [
    /^(?:hosts?|nodes|inventory|list|ls|get)$/,
    "The fleet file lists the hosts, and `pointsman matrix` their addresses. `pointsman status --list` lists the runs.",
  ],
  [/^(?:traceroute|tracepath|mtr)$/, "`pointsman trace FROM TO` follows a packet, hop by hop."],
  [/^(?:diff|preview)$/, "`pointsman plan` shows a change, and `pointsman edit --change FILE` its diff."],
  [/^(?:undo|revert|destroy)$/, "`pointsman rollback` undoes a run."],
  [/^(?:discover|import|scan)$/, "`pointsman init` discovers the hosts."],
  [/^(?:refresh|snapshot)$/, "`pointsman collect` saves the state of the hosts."],
  [/^version$/, "Run `pointsman --version`."],
];

const FILE_OPTION = /^(?:-f|--(?:file|filename|config))$/;
const PORT_OPTION = /^(?:-p|--port)$/;

/** Options of other tools, each with the option that a command must have for the hint to hold. The first that fits counts. */
const OPTIONS: readonly (readonly [word: RegExp, ours: string, hint: string])[] = [
  [/^-i$/, "--inventory", "Pass an Ansible inventory as `--inventory FILE`."],
  [FILE_OPTION, "--change", "Pass a change file as `--change FILE`, and a fleet file as `--fleet FILE`."],
  [FILE_OPTION, "--fleet", "Pass a fleet file as `--fleet FILE`."],
  [PORT_OPTION, "--tcp", "Pass a port as `--tcp PORT` or `--udp PORT`."],
  [/^--?out$/, "--output", "Say where to write the result with `-o`."],
  [/^--?auto-approve$/, "--yes", "Skip the question with `--yes`."],
  [/^--(?:force|override[\w-]*)$/, "--accept", "Pass each `--accept NAME` that the refusal prints."],
  [/^(?:-l|--limit|--?target)$/, "--change", "Select hosts with `hosts` in the change file."],
];

/** What to do after a habit from another tool, for which a similar spelling is no help; null if none is recognised. */
export function guessIntent(
  { code }: CommanderError,
  program: Command,
  [name = "", ...words]: readonly string[],
): string | null {
  const command = program.commands.find((each) => each.name() === name);
  if (command === undefined) return COMMANDS.find(([pattern]) => pattern.test(name))?.[1] ?? null;
  if (!/^commander\.(?:unknownOption|excessArguments|missingMandatoryOptionValue)$/.test(code)) return null;

  const has = (option: string): boolean => command.options.some(({ long }) => long === option);
  const foreign = words.map((word) => word.replace(/=.*/, "")).filter((word) => !has(word));
  const own = foreign.some((word) => FILE_OPTION.test(word)) ? FILE_ARGUMENTS[name] : undefined;
  if (own !== undefined) return own;
  const habit = OPTIONS.find(([pattern, ours]) => has(ours) && foreign.some((word) => pattern.test(word)));
  if (habit !== undefined) return habit[2];
  if (foreign.includes("--dry-run")) return DRY_RUNS[name] ?? null;
  return code === "commander.unknownOption" ? null : (ARGUMENTS[name] ?? null);
}

const PLAN_ARGUMENT = "Pass a plan file as an argument, without an option.";

/** The commands whose main file has no option. */
const FILE_ARGUMENTS: Readonly<Record<string, string>> = {
  apply: "Pass a change file as `--change FILE`, or a plan file as an argument.",
  show: PLAN_ARGUMENT,
  prove: PLAN_ARGUMENT,
  rehearse: PLAN_ARGUMENT,
  diagnose: "Pass a file of pasted output as an argument, or a fleet file as `--fleet FILE`.",
};

const DRY_RUNS: Readonly<Record<string, string>> = {
  apply: "`pointsman show` prints a plan, and `pointsman rehearse` tries it in a lab.",
  plan: "Leave it out: `plan` changes nothing.",
  edit: "Leave it out: `edit` changes nothing.",
};

/** What an argument was probably meant for, where a command takes no further one. */
const ARGUMENTS: Readonly<Record<string, string>> = {
  plan: "Pass a change file as `--change FILE`.",
  edit: "Pass a change file as `--change FILE`.",
  trace: "Pass a port as `--tcp PORT` or `--udp PORT`.",
};
