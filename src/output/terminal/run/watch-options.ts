import { type Command, Option } from "commander";
import { type HookWords, parseCommandWords } from "#apply/prepare/index.js";
import { parseWebhook } from "#apply/webhook/index.js";
import { usageFailure } from "../command-failure.js";
import { addReachOptions, type ReachOptions } from "./run-options.js";

/** The options for monitoring a run, shared by `apply`, `resume` and `rollback`. */
export interface WatchOptions extends ReachOptions {
  readonly hookBefore?: string;
  readonly hookAfter?: string;
  readonly webhook?: string;
  readonly events?: string;
  readonly json?: true;
  /** Missing unless `--sync` or `--no-sync` is given. */
  readonly sync?: boolean;
}

/** Adds these options to a command. */
export function addWatchOptions(command: Command): Command {
  return addReachOptions(command.optionsGroup("Hosts and journals:"))
    .optionsGroup("Your checkout:")
    .option(
      "--sync",
      "update your config files afterwards (default with --change, or in a terminal without --yes)",
    )
    .option("--no-sync", "do not update your config files, fleet file or snapshot")
    .optionsGroup("Output and hooks:")
    .option("--json", "print the report as one JSON document")
    .option("--events <file>", "append events to this file as NDJSON; `-` for standard output")
    .addOption(
      new Option(
        "--webhook <url>",
        "post the run's start, decisions and outcome to this URL, which may start with slack+, ntfy+ or alertmanager+",
      ).env("POINTSMAN_WEBHOOK"),
    )
    .option("--hook-before <command>", "run this program before each phase; if it fails, the run stops")
    .option("--hook-after <command>", "run this program after each phase");
}

/** The operator's hooks, as argument lists. */
export function readHooks({ hookBefore, hookAfter }: WatchOptions): HookWords {
  return {
    before: readCommand("hook-before", hookBefore),
    after: readCommand("hook-after", hookAfter),
  };
}

/** The argument list of the program that an option names, or null. */
export function readCommand(name: string, text: string | undefined): HookWords["before"] {
  if (text === undefined) return null;
  const words = parseCommandWords(text);
  if (words.ok) return words.value;
  throw usageFailure(
    words.error,
    `\`--${name}\` takes a program and its arguments, quoted as in a shell. Use a script for anything more.`,
  );
}

/** The webhook URL, or null. The error message omits it, because its path is often a secret. */
export function readWebhook({ webhook }: WatchOptions): string | null {
  if (webhook === undefined) return null;
  if (parseWebhook(webhook) !== null) return webhook;
  throw usageFailure(
    "The URL in `--webhook` or `POINTSMAN_WEBHOOK` is invalid.",
    "Use a full URL that starts with `https://` or `http://`. You can put `slack+`, `ntfy+` or `alertmanager+` in front. ntfy's URL ends with a topic.",
  );
}

/** Rejects what a run would reject later. */
export function checkWatchOptions(options: WatchOptions): void {
  refuseTwoOutputs(options);
  readHooks(options);
  readWebhook(options);
}

/** Only one kind of output can go to standard output. */
export function refuseTwoOutputs({ events, json }: WatchOptions): void {
  if (events !== "-" || json !== true) return;
  throw usageFailure(
    "`--json` and `--events -` cannot be used together: both write to standard output.",
    "Pass a file to `--events`, or omit one of them.",
  );
}
