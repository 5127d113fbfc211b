import { err, type Failure, ok, type Result, type Snapshot } from "#model/index.js";
import {
  listRunSteps,
  type PeerInUse,
  type PlanFile,
  parsePlanFile,
  type ReadPlan,
  type RunStep,
  replayPlan,
  requireCurrent,
  type Ways,
  withReleasedIpv6,
} from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { statesOf } from "#plan/search/index.js";
import { MAX_SNAPSHOT_BYTES, readNamedFile, readPackageVersion } from "#workspace/index.js";
import { say } from "./messages.js";
import { findMixedManualSteps } from "./mixed-manual-steps.js";

/** A plan that was proved again here, with its operations replayed on the kernel model. */
export interface ReadyPlan extends Ways {
  /** As it was read, byte for byte. */
  readonly text: string;
  readonly plan: PlanFile;
  /** What is done in each phase. */
  readonly steps: readonly (readonly RunStep[])[];
  /** The network before the first phase, and after each. */
  readonly states: readonly [Snapshot, ...Snapshot[]];
  /** The peers that the gates connect to, once pre-flight has read the hosts' connections. Until then, they are the plan's. */
  readonly peers?: readonly RunPeer[];
}

/** A peer of a run. `isNew`: the plan file does not list it. */
export type RunPeer = PeerInUse & { readonly isNew?: true };

/**
 * Reads a plan file and proves it again from its text alone. A plan does not run if it is not proved, or needs manual steps in the
 * middle of a host's commands.
 */
export function readReadyPlan(path: string, digest?: string): Result<ReadyPlan, Failure> {
  const text = readNamedFile(path, "plan file", MAX_SNAPSHOT_BYTES);
  if (!text.ok) return text;
  const read = parseExpected(text.value, path, digest);
  if (!read.ok) return read;
  const reproof = reprovePlan(read.value);
  if (reproof.kind === "altered") return err(say.alteredPlan(path));
  if (reproof.kind !== "proved") return err(say.notProved(path, reproof.problem));
  if (!read.value.isIntact) return err(say.alteredPlan(path));
  if (read.value.plan.caveats?.some(({ kind }) => kind === "hosts")) return err(say.otherHosts(path));
  const ready = replayWhole(read.value, text.value);
  const manualSteps = ready.steps
    .flat()
    .flatMap((step) => findMixedManualSteps(step, ready.plan.strategy) ?? []);
  return manualSteps.length > 0 ? err(say.handwork(path, manualSteps)) : ok(ready);
}

/** The steps and states of a plan that was read from `text`. Nothing is proved or refused. */
export function replayWhole(read: ReadPlan, text: string): ReadyPlan {
  const { plan } = read;
  const { ends, joined, changes, phases } = replayPlan(read);
  const steps = listRunSteps(plan, { ends, changes, phases });
  const [start, ...later] = statesOf(joined.before, phases, changes);
  const states = [
    withReleasedIpv6(plan, start, 0),
    ...later.map((state, index) => withReleasedIpv6(plan, state, index + 1)),
  ] as const;
  return { text, plan, ends, changes, phases, steps, states };
}

function parseExpected(text: string, path: string, digest: string | undefined): Result<ReadPlan, Failure> {
  const parsed = parsePlanFile(text, path, readPackageVersion());
  const read = parsed.ok ? requireCurrent(parsed.value, path) : parsed;
  if (!read.ok || digest === undefined) return read;
  const { plan, isIntact } = read.value;
  if (!isIntact) return err(say.alteredPlan(path));
  return plan.digest === digest ? read : err(say.otherDigest(path, digest, plan.digest));
}
