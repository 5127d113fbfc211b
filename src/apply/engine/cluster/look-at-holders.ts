import type { RunContext } from "../rounds/context.js";
import { askEach, failuresOf } from "../rounds/round.js";
import type { ClusterTurn } from "../terms/cluster-turn.js";
import { say } from "./messages.js";

/** What is wrong unless exactly one server has the virtual address that the run has brought up. */
export async function lookAtHolders(
  run: RunContext,
  { servers, virtualAddress }: ClusterTurn,
): Promise<readonly string[]> {
  if (virtualAddress === undefined) return [];
  const hosts = servers.map(({ host }) => host);
  const replies = await askEach(run, hosts, ({ client }) => client.look(["holds", virtualAddress]));
  const silent = failuresOf(replies).map(({ host, reply }) => say.notAsked(host, reply.why));
  const holders = [...replies].flatMap(([host, reply]) =>
    reply.kind === "done" && /^held$/m.test(reply.value) ? host : [],
  );
  if (silent.length > 0) return silent;
  return holders.length === 1 ? [] : [say.holders(virtualAddress, holders)];
}
