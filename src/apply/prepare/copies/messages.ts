import { type Failure, fails, type HostId, type Unreachable } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { NOTHING_CHANGED } from "../program/messages.js";

/** Messages about the hosts' copies of runs. */
export const say = {
  notInFleet: (host: HostId): Unreachable => ({
    kind: "refused",
    why: `Your fleet file has no login for \`${host}\`.`,
    hint: "If the run needs it, add the host with its `ssh:`.",
  }),
  differs: (host: HostId): Unreachable => ({
    kind: "refused",
    why: `\`${host}\` has no copy of the run that agrees with the other hosts, so it is sent no command.`,
    hint: "",
  }),
  notResumed: fails("altered", (run: string, hosts: readonly string[]) => ({
    message: `Run \`${run}\` cannot be resumed from here: the copy on ${fewQuoted(hosts)} is missing or differs from the others. ${NOTHING_CHANGED}`,
    hint: `If hosts are down, bring them back, because they may have the missing entries. Otherwise resume on the machine that started the run, or roll back the other hosts with \`pointsman rollback ${run}\`.`,
  })),
  notWhole: fails("unreadable", (run: string, silent: readonly string[]) => ({
    message: `No whole copy of run \`${run}\` is on the hosts that answer. ${NOTHING_CHANGED}`,
    more: silent,
    hint: `Bring back the hosts that are down. If the run has moved one, correct its \`ssh:\` in the fleet file. To give the run up, use \`pointsman unlock ${run}\`.`,
  })),
  noFleet: fails("usage", (run: string) => ({
    message: `Run \`${run}\` was started on another machine, so its hosts are reached only through your fleet file.`,
    hint: "Pass `--fleet FILE`.",
  })),
  notAsked: (cause: Failure, silent: readonly string[]): Failure => ({
    ...cause,
    more: [...cause.more, ...silent],
  }),
  silent: (hosts: readonly string[], why: string): string =>
    `Could not ask ${fewQuoted(hosts)} for runs: ${why}`,
};
