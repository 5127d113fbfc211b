import { err, type Failure, type Host, mapHosts, ok, type Result, type Snapshot } from "#model/index.js";
import { say } from "./messages.js";
import { type PlanFile, writerSchema } from "./schema.js";

/** No release wrote a lower number. */
const FIRST_RELEASE = "0.1.0";

/** A plan as today's code reads it. */
export interface UpgradedPlan {
  readonly plan: PlanFile;
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The release that wrote the plan, if it is older than this program. */
  readonly olderRelease?: string;
}

/**
 * Migrates a plan of any release, so that it can be shown and its run can be rolled back. Given this program's `release`, marks the plan
 * of an earlier one. The stored keys stay as they are, because the digest covers them.
 */
export function upgradePlan<Read extends UpgradedPlan>(read: Read, release?: string): Read {
  const { tool, clusters } = read.plan;
  const isOlder =
    release !== undefined && !isBefore(tool.version, FIRST_RELEASE) && isBefore(tool.version, release);
  const marked = isOlder ? { ...read, olderRelease: tool.version } : read;
  if (clusters.every(({ serviceCidr }) => serviceCidr !== undefined)) return marked;
  return {
    ...marked,
    before: mapHosts(read.before, withManualMoves),
    after: mapHosts(read.after, withManualMoves),
  };
}

/** A plan without the Service network leaves kubeadm's steps to the operator, and has none for the nodes that keep their address. */
function withManualMoves(host: Host): Host {
  const { owners } = host;
  return owners?.moves
    ? { ...host, owners: { ...owners, moves: { ...owners.moves, isManual: true } } }
    : host;
}

/** Refuses the plan of an older release, which was approved under that release's checks. Call it before proving or running a plan. */
export function requireCurrent<Read extends UpgradedPlan>(read: Read, path: string): Result<Read, Failure> {
  return read.olderRelease === undefined ? ok(read) : err(say.olderPlan(path, read.olderRelease));
}

/** The same refusal as advice, for a command that only shows the plan; null for a plan of this release. */
export function describeOlder(read: UpgradedPlan): string | null {
  const current = requireCurrent(read, "");
  return current.ok ? null : `${current.error.message} ${current.error.hint}`;
}

/** Says to upgrade if a later release wrote this JSON, which this one cannot read; otherwise null. */
export function refuseNewer(json: unknown, path: string, release: string): Failure | null {
  const writer = writerSchema.safeParse(json).data?.tool.version;
  return writer !== undefined && isBefore(release, writer) ? say.newerPlan(path, writer, release) : null;
}

function isBefore(one: string, other: string): boolean {
  return one.localeCompare(other, "en", { numeric: true }) < 0;
}
