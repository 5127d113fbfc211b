import {
  type ClusterUnit,
  HostClient,
  isMove,
  type JournalNote,
  type RunProgram,
} from "#apply/engine/index.js";
import { distinctBy, err, type Failure, factsOfService, ok, type Result } from "#model/index.js";
import { say } from "./messages.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";

/** The name of the pre-flight check. Skipping it also skips the run's own snapshots. */
export const ETCD_SNAPSHOT = "etcd-snapshot";

/** A large snapshot takes a while to save and to verify. */
const SNAPSHOT_MS = 300_000;

/** An etcd member that saves a snapshot, and its first phase. The snapshot is kept as long as the record of that phase. */
interface Saver extends ClusterUnit {
  readonly phase: number;
}

/** One member for each k3s or RKE2 cluster in which an etcd member moves. kubeadm's save theirs in a step. */
export function listSavers({ phases, starts }: RunProgram): readonly Saver[] {
  const savers = [...phases.flatMap(({ turns = [] }) => turns), ...(starts ?? [])].flatMap(
    ({ servers, members, restarts }) =>
      restarts
        .filter(
          (each) => isMove(each) && members.includes(each.host) && !factsOfService(each.unit).storesAddresses,
        )
        .map(({ host, unit }) => ({ host, unit, cluster: servers[0]?.host ?? host })),
  );
  return distinctBy(savers, ({ cluster }) => cluster).map(({ host, unit }) => {
    const first = phases.find(({ steps }) => steps.some((step) => step.host === host));
    return { host, unit, phase: first?.number ?? 1 };
  });
}

/** The name by which `--accept` lets a run begin although this member could save no snapshot. */
export function nameOfUnsaved({ host }: ClusterUnit): string {
  return `no-snapshot:${host}`;
}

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
