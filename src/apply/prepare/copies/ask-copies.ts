import { HostClient } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { err, type HostId, ok, type Result } from "#model/index.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";

const AT_ONCE = 32;
const TIMEOUT_MS = 30_000;

/** The text of a host, or why it has not answered. */
export type CopyAnswer = Result<string, string>;

/** Asks hosts for their copy of a run, or with null for the lines that describe all runs. Installs and changes nothing. */
export async function askCopies(
  among: readonly HostId[],
  hosts: Pick<OpenedHosts, "reach" | "hostProgram">,
  run: string | null,
): Promise<ReadonlyMap<HostId, CopyAnswer>> {
  const answers = await inParallel(among, AT_ONCE, async (host) => {
    const client = new HostClient({ ...hosts, host, requestTimeoutMs: TIMEOUT_MS });
    const reply = await client.readCopy(run).finally(() => client.renew());
    return [host, reply.kind === "done" ? ok(reply.value) : err(reply.why)] as const;
  });
  return new Map<HostId, CopyAnswer>(answers);
}

/** The texts of the hosts that have answered. */
export function textsOf(answers: ReadonlyMap<HostId, CopyAnswer>): ReadonlyMap<HostId, string> {
  return new Map(
    [...answers].flatMap(([host, answer]) => (answer.ok ? [[host, answer.value] as const] : [])),
  );
}
