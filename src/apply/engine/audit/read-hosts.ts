import type { HostId } from "#model/index.js";
import type { Actor } from "../ports/host-audit.js";
import { type RunContext, speakTo } from "../rounds/context.js";
import { askEach, failuresOf, type HostFailure } from "../rounds/round.js";
import type { HostStep } from "../terms/run-program.js";
import { filesOf } from "../terms/step-files.js";

/** A host that a step has cut off must not hold up its gate, or its rollback. */
const HASTY_MS = 4000;

/** When and why hosts are read. */
interface Occasion {
  /** Who is at work on a host from now on. */
  readonly next: (host: HostId) => Actor;
  /** A rollback timer may be running, so the reading is tried once and briefly. */
  readonly isHasty?: boolean;
}

/** Has each host print its whole network for the audit, and logs in again if an MTU has fallen. Returns those that did not. */
export async function readHosts(
  run: RunContext,
  hosts: readonly HostId[],
  { next, isHasty = false }: Occasion,
): Promise<readonly HostFailure[]> {
  const { audit } = run.ports;
  if (audit === undefined) return [];
  const replies = await askEach(run, hosts, async ({ client }, host) => {
    const paths = listPaths(run, host);
    const first = isHasty
      ? await client.glance(["network"], paths, HASTY_MS)
      : await client.tell(["network"], paths);
    const reply = first.kind === "unknown" && !isHasty ? await client.tell(["network"], paths) : first;
    audit.record(host, reply.kind === "done" ? reply.value : null, next(host));
    return reply;
  });
  await replaceConnections(run, audit.takeNarrowed());
  return failuresOf(replies);
}

/**
 * Logs in again after a host has lowered an MTU. TCP agrees on a segment size when it connects, and a link silently
 * drops larger frames. An older connection would therefore hang at its next long request.
 *
 * The narrowed host may be this machine or a jump host, which all connections pass. So a run in lock-step replaces
 * those to every host. A run that goes host by host would have to do that after each one, and replaces only those to
 * the narrowed hosts.
 */
async function replaceConnections(run: RunContext, narrowed: readonly HostId[]): Promise<void> {
  if (narrowed.length === 0) return;
  const { hosts, policy } = run.program;
  const replaced = policy.order === "lock-step" ? hosts : narrowed;
  await Promise.all(replaced.map((host) => speakTo(run, host).client.replaceConnections()));
}

/** The files that the run writes, and the directories of drop-ins among them. */
function listPaths({ program }: RunContext, host: HostId): string {
  const steps = program.phases.flatMap((phase) => phase.steps.filter((step) => step.host === host));
  const paths = steps.flatMap(filesOf).map(({ path }) => path.replace(/(?<=\.d)\/[^/]+$/, ""));
  return [...new Set(paths)].map((path) => `${path}\n`).join("");
}

/** Runs these steps, or their rollback, between two readings of their hosts. */
export async function betweenReadings<Answer>(
  run: RunContext,
  steps: readonly HostStep[],
  work: () => Promise<Answer>,
): Promise<Answer> {
  const guarded = new Set(steps.flatMap(({ host, guarded }) => (guarded === undefined ? [] : host)));
  const hosts = steps.map(({ host }) => host).filter((host) => run.clients.has(host));
  const read = (next: Occasion["next"]): Promise<unknown> => readHosts(run, hosts, { next, isHasty: true });
  await read((host) => (guarded.has(host) ? "guarded" : "proved"));
  const answer = await work();
  await read(() => "others");
  return answer;
}
