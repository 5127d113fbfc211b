import type { CommandWords } from "#model/index.js";

/** Where the host program lies for who is not root: in a folder of root's alone, so that no user can change what sudo lets them run. */
export const HOST_PROGRAM = "/var/lib/pointsman/pointsman-host";

/** How a user who is not root runs the host program as root: `sudo` and `timeout` of this host, by their places. */
export interface Elevation {
  readonly sudo: string;
  readonly timeout: string;
  /**
   * `program`: sudo starts the host program itself, which ends in time; its rule names no arguments, for not every sudo knows patterns in them
   * (sudo-rs). `shell`: a shell behind `timeout`, as sudoers files of before have it.
   */
  readonly by: "program" | "shell";
}

/** The shell that `sudo` starts: at this place on every platform, and named so in sudoers files of before. */
const ROOT_SHELL = "/bin/sh";

/** So many digits have the seconds in those files, whose patterns have no "any number of digits". */
const LIMIT_DIGITS = 5;

/**
 * The words that run these as root within so many seconds. The time-out is the host's own, inside `sudo`: whoever is not root cannot end a
 * process of root. It ends its whole process group (timeout(1)).
 */
export function elevate(
  words: CommandWords,
  { sudo, timeout, by }: Elevation,
  seconds: number,
): CommandWords {
  const [program, first, ...rest] = words;
  const limit = String(Math.min(seconds, 10 ** LIMIT_DIGITS - 1));
  if (by === "program" && program === "sh" && first === HOST_PROGRAM)
    return [sudo, "-n", "--", HOST_PROGRAM, "within", limit, ...rest];
  const started = program === "sh" ? ROOT_SHELL : program;
  const digits = limit.padStart(LIMIT_DIGITS, "0");
  return [sudo, "-n", "--", timeout, "-s", "KILL", digits, started, ...words.slice(1)];
}
