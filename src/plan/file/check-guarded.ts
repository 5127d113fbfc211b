import { effectOfPath, grouped, isPlainPath, sha256Of } from "#model/index.js";
import { findWrongOrder } from "./guarded-order.js";
import {
  allGuardedStepsOf,
  guardedStepsAt,
  guardedStepsOf,
  isOpening,
  openingStepsOf,
} from "./guarded-steps.js";
import type { ReadPlan } from "./read.js";

/** What is wrong with a plan's guarded steps, or null. Their effect cannot be checked, but their hosts, paths and order can. */
export function checkGuarded(read: ReadPlan): string | null {
  const { result, guarded, hosts } = read.plan;
  const steps = allGuardedStepsOf(read.plan);
  if (steps.length === 0)
    return result === "guarded" ? "The plan is marked as guarded, but has no guarded steps." : null;
  if (result !== "guarded") return `The plan has guarded steps, but is marked as \`${result}\`.`;
  const withLogin = new Set(hosts.flatMap(({ name, device }) => (device ? [] : name)));
  for (const [{ host, files }, second] of grouped(steps, (step) => `${step.pass} ${step.host}`)) {
    if (!withLogin.has(host)) return `\`${host}\` has a guarded step, but is not a host with a login.`;
    if (second !== undefined) return `\`${host}\` has more than one guarded step.`;
    const wrong = checkPaths(
      host,
      files.map(({ at }) => at),
    );
    if (wrong !== null) return wrong;
  }
  // The commands of a fix run on all its hosts at once.
  const isFix = read.plan.fix !== undefined && steps.every(({ files }) => files.length === 0);
  const { first = [], batches = [] } = guarded ?? {};
  return isFix
    ? null
    : (checkOpenings(read) ?? checkBetween(read) ?? findWrongOrder([...first, ...batches], read));
}

function checkPaths(host: string, paths: readonly string[]): string | null {
  for (const [index, at] of paths.entries()) {
    const effect = effectOfPath(at);
    if (effect.kind === "cluster") return `\`${at}\` is cluster-wide: ${effect.why}. ${effect.instead}`;
    if (!isPlainPath(at) || paths.indexOf(at) < index)
      return `\`${host}\` lists \`${at}\` twice, or may not write it.`;
  }
  return null;
}

/** The rest of a plan relies on these steps, so they must come before it. What they write for the time being, a later step replaces. */
function checkOpenings({ plan }: ReadPlan): string | null {
  const { first = [], batches = [] } = plan.guarded ?? {};
  const isLate = plan.phases.length > 0 && batches.flat().some(isOpening);
  const hasOwnPhases = first.every(
    (batch, index) => batch.every(isOpening) && plan.phases[index]?.steps.length === 0,
  );
  if (isLate || !hasOwnPhases)
    return "The steps that open firewalls must have the first phases to themselves.";
  const later = new Set(
    guardedStepsOf(plan).flatMap(({ host, files }) => files.map(({ at }) => `${host} ${at}`)),
  );
  for (const { host, files } of openingStepsOf(plan)) {
    const wrong = files.find(
      ({ at, source }) => !later.has(`${host} ${at}`) || source?.sha256 !== sha256Of(source?.text ?? ""),
    );
    if (wrong !== undefined)
      return `The temporary \`${wrong.at}\` on \`${host}\` has another digest, or is never replaced.`;
  }
  return null;
}

/** The proof knows nothing of such a step, so it writes no file and has its phase to itself. */
function checkBetween({ plan }: ReadPlan): string | null {
  const wrong = plan.guarded?.between?.find((step) => {
    const index = (step.inPhase ?? 0) - 1;
    const isAlone =
      plan.phases[index]?.steps.length === 0 && guardedStepsAt(plan, index).every((each) => each === step);
    return !isAlone || step.pass !== "pools" || step.files.length > 0;
  });
  return wrong === undefined
    ? null
    : `The guarded step of \`${wrong.host}\` between the proved phases must only change pools, in a phase of its own.`;
}
