import type { HostId } from "#model/index.js";
import { revert } from "../host-client/subcommands.js";
import { hostsThat } from "../journal/where-it-stood.js";
import { type RunContext, standingOf } from "../rounds/context.js";
import { askEach, goRound } from "../rounds/round.js";
import { placeOf } from "../terms/record-id.js";
import { collectFailed, type Trouble } from "./rollback.js";

/**
 * Rolls back the records of this run that hosts hold but a truncated journal never announced, newest first on each host. It asks the
 * hosts of `trouble.unread`, and leaves there those that do not answer.
 *
 * @returns whether there were any.
 */
export async function rollBackUnlisted(run: RunContext, trouble: Trouble): Promise<boolean> {
  // An earlier try has put such a record into the journal, but not its arming.
  const armed = standingOf(run).records.filter(
    (record) => hostsThat([record], (words) => words.has("arm")).length > 0,
  );
  const known = new Set(armed.map(({ id }) => id));
  const found = new Map<string, HostId[]>();
  for (const [host, status] of await askEach(run, [...trouble.unread], ({ client }) => client.observe())) {
    if (status.kind !== "done") continue;
    trouble.unread.delete(host);
    for (const { id } of status.value.records.toReversed()) {
      const isOurs = placeOf(run.program.runId, id) !== null && !known.has(id);
      if (isOurs) found.set(id, [...(found.get(id) ?? []), host]);
    }
  }
  for (const [record, hosts] of found) {
    const replies = await goRound(run, {
      verb: "revert",
      record,
      hosts,
      act: (to) => revert(to, record, true),
    });
    for (const host of collectFailed(replies, trouble)) trouble.silent.add(host);
  }
  return found.size > 0;
}
