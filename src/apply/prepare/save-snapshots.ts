import { HostClient, type JournalNote, type RunProgram } from "#apply/engine/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { say } from "./messages.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { listSavers, nameOfUnsaved } from "./program/snapshot-savers.js";

/** A large snapshot takes a while to save and to verify. */
const SNAPSHOT_MS = 300_000;

/** Saves and verifies the snapshots before the first change, because a server that `rolling-stop` has stopped could not. */
export async function saveSnapshots(
  program: RunProgram,
  { reach, hostProgram }: Pick<OpenedHosts, "reach" | "hostProgram">,
  accepted: readonly string[],
): Promise<Result<readonly JournalNote[], Failure>> {
  const notes: JournalNote[] = [];
  for (const saver of listSavers(program)) {
    const { host, unit, phase } = saver;
    const client = new HostClient({ host, reach, hostProgram, requestTimeoutMs: SNAPSHOT_MS });
    const reply = await client.tell(["kube", program.runId, unit, "snapshot", String(phase)]);
    await client.renew();
    if (reply.kind !== "done" && !accepted.includes(nameOfUnsaved(saver)))
      return err(say.checksFailed([say.noSnapshot(host, reply.why, nameOfUnsaved(saver))]));
    const detail =
      reply.kind === "done"
        ? `Saved a snapshot of etcd on \`${host}\` as ${reply.value.replace("saved", "").trim()}`
        : `No snapshot of etcd was saved on \`${host}\`: ${reply.why}`;
    notes.push({ what: "etcd-snapshot", detail });
  }
  return ok(notes);
}
