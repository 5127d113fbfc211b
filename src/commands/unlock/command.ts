import type { Command } from "commander";
import { groupBy } from "#model/index.js";
import { hostList, plural } from "#model/text/index.js";
import { type TextStyle, wrap } from "#output/results/index.js";
import {
  addReachOptions,
  type CommandContext,
  EXIT,
  orFail,
  type ReachOptions,
  readReach,
  readSelection,
  withKeptSshConfig,
} from "#output/terminal/index.js";
import { type UnlockedHost, unlock } from "./unlock.js";

/** Adds the `unlock` command. */
export function registerUnlock(program: Command, context: CommandContext): void {
  const command = program
    .command("unlock")
    .argument("<run>", "the run that holds the hosts")
    .summary("give up a stuck run and unlock its hosts")
    .description(
      "Gives up a run that can be neither finished nor rolled back, so that another can start. The network and its config files stay as they are, and the run can no longer be resumed or rolled back. Needs no journal. Refuses while a rollback timer is running. Exits 8 if a host may still be locked.",
    );
  addReachOptions(command).action(async (run: string, options: ReachOptions) => {
    const hosts = orFail(
      await unlock({
        ...readSelection(run, options),
        run,
        reach: readReach(options),
        reachOfFleet: () =>
          readReach(withKeptSshConfig(options, context)) ?? { kind: "ssh", configFile: null },
      }),
    );
    if (hosts.some(({ problem }) => problem !== null)) context.exitWith(EXIT.unknown);
    await context.print(renderUnlock(run, hosts, context.style));
  });
}

function renderUnlock(run: string, hosts: readonly UnlockedHost[], style: TextStyle): string {
  const count = hosts.filter(({ wasLocked }) => wasLocked).length;
  const details = groupBy(hosts, describeHost);
  const lines = [
    count === 0
      ? `No host that answered was locked by run ${run}.`
      : `Unlocked ${plural(count, "host")} of run ${run}.`,
    ...[...details].flatMap(([text, same]) =>
      text ? `  ${hostList(same.map(({ host }) => host))}: ${text}` : [],
    ),
  ];
  if (hosts.some(({ problem }) => problem !== null))
    lines.push(`Next: Fix the errors above, then run \`pointsman unlock ${run}\` again.`);
  if (count > 0)
    lines.push(
      "Next: The hosts may be partly changed. Read them with `pointsman init`, then run `pointsman check`.",
    );
  return `${wrap(lines.join("\n"), style)}\n`;
}

function describeHost({ problem, abandoned }: UnlockedHost): string {
  if (problem !== null) return `may still be locked (${problem})`;
  return abandoned.length === 0 ? "" : `left unfinished: ${abandoned.join(", ")}`;
}
