import { say as sayOfRun } from "#apply/prepare/index.js";
import type { CollectedHost } from "#hosts/collect/index.js";
import { type Failure, fails } from "#model/index.js";
import { fewQuoted, plural } from "#model/text/index.js";

/** The messages of reading the hosts before a plan. */
export const say = {
  reading: (hosts: number): string => `Reading ${plural(hosts, "host")}.\n`,
  notRead: (hosts: readonly CollectedHost[]): Failure => ({
    ...sayOfRun.notCollected(hosts),
    hint: "Fix the errors above, then try again. If the fleet file has no working `ssh` for a host, correct that. To work without the hosts, pass `--no-refresh` to `plan` or `check`.",
  }),
  notReached: ({ host, why }: CollectedHost): string => `Warning: \`${host}\` was not reached: ${why}\n`,
  filesNotRead: (paths: readonly string[]): string =>
    `Warning: The hosts' versions of ${fewQuoted(paths)} were not read, so they are taken to match the checkout.\n`,
  unlisted: fails("refused", (paths: readonly string[]) => ({
    message: `The hosts use config files that the fleet file does not list yet: ${fewQuoted(paths)}. Nothing was changed.`,
    hint: "Run `pointsman init` to add them, then run the same command again.",
  })),
  newNodes: (names: readonly string[]): string =>
    `Warning: The cluster has nodes that the fleet file lacks: ${fewQuoted(names)}. To add one, run \`pointsman init HOST\` with its SSH destination.\n`,
  saved: (directory: string, isOfLab: boolean): string =>
    `Saved the hosts' state as \`${directory}\`.${isOfLab ? " They are a lab's copy of the fleet, so their config files are not compared with yours." : ""}\n`,
} as const;
