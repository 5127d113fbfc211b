import { err, type HostId, ok, type Result } from "#model/index.js";
import { hostsThat } from "../journal/where-it-stood.js";
import type { AuditGoal, HostFindings } from "../ports/host-audit.js";
import { note, type RunContext, standingOf } from "../rounds/context.js";
import { keepTrying } from "../rounds/keep-trying.js";
import { say } from "./messages.js";
import { readHosts } from "./read-hosts.js";

/** A daemon that has restarted needs a moment for its leases and ports. */
const PATIENCE_SECONDS = 10;

/** After a boot, all services start at once. */
const BOOT_PATIENCE_SECONDS = 60;

/** What rules out the last sentence of a run. */
export interface AuditFailure {
  readonly why: string;
  readonly hosts: readonly HostId[];
  /** Nothing is known to be wrong, but these hosts could not be read. */
  readonly isUnread: boolean;
}

/** Reads the hosts that the run will change. Returns null, or why one cannot be read. */
export async function openAudit(run: RunContext): Promise<string | null> {
  run.ports.audit?.begin();
  const hosts = new Set(run.program.phases.flatMap(({ steps }) => steps.map(({ host }) => host)));
  const [failure] = await readHosts(run, [...hosts], { next: () => "others" });
  return failure === undefined ? null : say.notRead(failure.host, failure.reply.why);
}

/**
 * Reads the changed hosts a last time, and compares each with its first reading. What others have changed meanwhile goes into the
 * journal. Returns null if the hosts are as the goal says, apart from that.
 */
export async function closeAudit(run: RunContext, goal: AuditGoal): Promise<AuditFailure | null> {
  const { audit } = run.ports;
  if (audit === undefined) return null;
  const records = standingOf(run).records.filter(({ phase }) => phase !== null);
  const changed = [...new Set(hostsThat(records, (words) => words.has("switch")))].filter((host) =>
    run.clients.has(host),
  );
  const audited = changed.filter((host) => audit.hasRead(host));
  const found = new Map<HostId, HostFindings>();
  let unread: readonly HostId[] = [];
  const attempt = async (): Promise<Result<null, string>> => {
    const open = audited.filter((host) => found.get(host)?.faults.length !== 0);
    const failures = await readHosts(run, open, { next: () => "others" });
    unread = failures.map(({ host }) => host);
    for (const { host, reply } of failures)
      found.set(host, { faults: [say.notRead(host, reply.why)], remarks: [] });
    const read = open.filter((host) => !unread.includes(host));
    await Promise.all(read.map(async (host) => found.set(host, await audit.judge(host, goal))));
    return [...found.values()].some(({ faults }) => faults.length > 0) ? err(say.awaited()) : ok(null);
  };
  await keepTrying(
    run,
    "back",
    attempt,
    run.program.boots === undefined ? PATIENCE_SECONDS : BOOT_PATIENCE_SECONDS,
  );
  const skipped = changed.filter((host) => !audited.includes(host));
  if (skipped.length > 0) await note(run, "not-audited", say.notAudited(skipped));
  for (const host of audited)
    for (const remark of found.get(host)?.remarks ?? []) await note(run, "other-changes", remark);
  const hosts = audited.filter((host) => found.get(host)?.faults.length !== 0);
  if (hosts.length === 0) return null;
  const why = say.differs(hosts.flatMap((host) => found.get(host)?.faults ?? []));
  return { why, hosts, isUnread: hosts.every((host) => unread.includes(host)) };
}
