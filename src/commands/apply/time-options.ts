import type { Command } from "commander";
import type { TimeLimits } from "#apply/prepare/index.js";
import { usageFailure } from "#output/terminal/index.js";

type Time = readonly [option: string, key: keyof TimeLimits, least: number, help: string, usual: string];

const TIMES = [
  ["deadline", "deadlineSeconds", 1, "the length of the rollback timer", "computed from the plan"],
  [
    "restartTimeout",
    "restartSeconds",
    1,
    "how long a node may take to start",
    "three times its last start, from 180 to 1800",
  ],
  [
    "activationTimeout",
    "activationSeconds",
    1,
    "how long a guarded activation may take",
    "60; at least 310 for k3s and NixOS",
  ],
  [
    "gateTimeout",
    "gateSeconds",
    10,
    "how long a phase's tests may fail before it is rolled back",
    "10; while something is on its way: 120, 45 if guarded, or the restart timeout plus 60",
  ],
  [
    "manualTimeout",
    "manualSeconds",
    10,
    "how long the tests after a manual step may fail before you are asked again",
    "30; on a node, as for the gate",
  ],
  [
    "healthTimeout",
    "healthTimeoutSeconds",
    1,
    "how long to wait for a healthy cluster",
    "300; more for slow nodes",
  ],
  [
    "evictionTimeout",
    "evictionSeconds",
    1,
    "how long a pod may take to be replaced",
    "as for health; more for slow pods",
  ],
  ["rebootTimeout", "rebootSeconds", 30, "how long a host may take to boot, with `--reboot`", "900"],
  ["checkTimeout", "checkSeconds", 1, "how long a host's `check` commands may take", "20"],
  ["hookTimeout", "hookSeconds", 1, "how long a hook may take", "60"],
  ["requestTimeout", "requestTimeoutMs", 5, "how long a host may take to answer", "15 or more"],
  [
    "logWatch",
    "logWatchSeconds",
    0,
    "how long to watch the logs afterwards; 0 to skip",
    "only while they show errors",
  ],
] as const satisfies readonly Time[];

/** The options that take seconds, as they were typed. */
export type TimeOptions = { readonly [option in (typeof TIMES)[number][0]]?: string };

/** Adds these options to a command. A run that has begun has its own defaults. */
export function addTimeOptions(command: Command, run: "new" | "begun" = "new"): Command {
  command.optionsGroup(run === "new" ? "Timeouts:" : "Timeouts (default: those that the run began with):");
  for (const [option, , , help, usual] of TIMES)
    command.option(`--${nameOf(option)} <seconds>`, run === "new" ? `${help} (default: ${usual})` : help);
  return command;
}

/** The part of a policy that these options set. */
export function readTimes(options: TimeOptions): TimeLimits {
  return Object.fromEntries(
    TIMES.flatMap(([option, key, least]) => {
      const text = options[option];
      const scale = key === "requestTimeoutMs" ? 1000 : 1;
      return text === undefined ? [] : [[key, readSeconds(nameOf(option), text, least) * scale]];
    }),
  );
}

function nameOf(option: string): string {
  return option.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** One day, the longest that an operator would wait. */
const MOST_SECONDS = 86_400;

function readSeconds(name: string, text: string, least: number): number {
  const seconds = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  if (seconds >= least && seconds <= MOST_SECONDS) return seconds;
  throw usageFailure(
    `Expected a whole number of seconds from ${least} to ${MOST_SECONDS} after \`--${name}\`, found \`${text}\`.`,
    `For example: \`--${name} 300\`.`,
  );
}
