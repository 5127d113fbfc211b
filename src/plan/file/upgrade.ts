import { err, type Failure, ok, type Result } from "#model/index.js";
import { say } from "./messages.js";
import { type PlanFile, writerSchema } from "./schema.js";

/** No release wrote a lower number. */
const FIRST_RELEASE = "0.1.0";

/** A plan as today's code reads it. */
export interface UpgradedPlan {
  readonly plan: PlanFile;
  /** The release that wrote the plan, if it is older than this program. */
  readonly olderRelease?: string;
}

/** Marks a plan that a release before `release` wrote. */
export function upgradePlan(plan: PlanFile, release: string): UpgradedPlan {
  const writer = plan.tool.version;
  const isOlder = !isBefore(writer, FIRST_RELEASE) && isBefore(writer, release);
  return isOlder ? { plan, olderRelease: writer } : { plan };
}

/** Refuses the plan of an older release, which was approved under that release's checks. Call it before proving or running a plan. */
export function requireCurrent<Read extends UpgradedPlan>(read: Read, path: string): Result<Read, Failure> {
  return read.olderRelease === undefined ? ok(read) : err(say.olderPlan(path, read.olderRelease));
}

/** The release after `release` that wrote this JSON, which need not be a valid plan; otherwise null. */
export function findNewerRelease(json: unknown, release: string): string | null {
  const writer = writerSchema.safeParse(json).data?.tool.version;
  return writer !== undefined && isBefore(release, writer) ? writer : null;
}

function isBefore(one: string, other: string): boolean {
  return one.localeCompare(other, "en", { numeric: true }) < 0;
}
