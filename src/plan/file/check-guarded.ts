import { type Activation, effectOfPath, grouped, isPlainPath, sha256Of } from "#model/index.js";
import { findWrongOrder } from "./guarded-order.js";
import type { GuardedStep } from "./guarded-schema.js";
import { allGuardedStepsOf, batchesBetween, guardedStepsAt, isOfNames, isOpening } from "./guarded-steps.js";
import type { ReadPlan } from "./read.js";
import type { PlanFile } from "./schema.js";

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
    : (checkOpenings(read) ??
        checkTemporaryFiles(read) ??
        checkBetween(read) ??
        findWrongOrder([...first, ...batches], read));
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

/** The rest of a plan relies on these steps, so they must come before it. */
function checkOpenings({ plan }: ReadPlan): string | null {
  const { first = [], batches = [] } = plan.guarded ?? {};
  const isLate = plan.phases.length > 0 && batches.flat().some(isOpening);
  const hasOwnPhases = first.every(
    (batch, index) => batch.every(isOpening) && plan.phases[index]?.steps.length === 0,
  );
  if (isLate || !hasOwnPhases)
    return "The steps that open firewalls must have the first phases to themselves.";
  return null;
}

/** What a step writes for the time being, a later step replaces. */
function checkTemporaryFiles({ plan }: ReadPlan): string | null {
  const steps = allGuardedStepsOf(plan);
  const lastOf = new Map(
    steps.flatMap(({ host, files }) => files.map((file) => [`${host} ${file.at}`, file])),
  );
  for (const step of steps) {
    const wrong = step.files
      .filter(({ source }) => isOpening(step) || source?.text !== undefined)
      .find(
        (file) =>
          lastOf.get(`${step.host} ${file.at}`) === file ||
          file.source?.sha256 !== sha256Of(file.source?.text ?? ""),
      );
    if (wrong !== undefined)
      return `The temporary \`${wrong.at}\` on \`${step.host}\` has another digest, or is never replaced.`;
  }
  return null;
}

/** The proof knows nothing of such a step, so it shares its phase with no proved one, and leaves the network alone. */
function checkBetween(read: ReadPlan): string | null {
  const { plan } = read;
  const batches = batchesBetween(plan);
  const wrong = batches.flat().find((step) => {
    const index = (step.inPhase ?? 0) - 1;
    const own = guardedStepsAt(plan, index);
    if (plan.phases[index]?.steps.length !== 0 || !own.includes(step)) return true;
    return step.pass === "pools" ? own.length > 1 || step.files.length > 0 : !changesOnlyNames(step, plan);
  });
  if (wrong !== undefined)
    return `The guarded step of \`${wrong.host}\` between the proved phases must only change pools or names, in a phase without proved steps.`;
  if (plan.guarded?.batches.flat().some(isOfNames))
    return "The steps for names must run between the proved phases.";
  return findWrongOrder(
    batches.filter((batch) => batch.every(isOfNames)),
    read,
  );
}

const NAME_TOOLS: readonly Activation["tool"][] = ["resolved", "dnsmasq", "kubectl"];

/** OpenWrt's dnsmasq is the only program for names whose file is among the config files. */
function changesOnlyNames(step: GuardedStep, { files }: PlanFile): boolean {
  const ofNetwork = files.filter(({ host, at }) => host === step.host && at !== "/etc/config/dhcp");
  return (
    isOfNames(step) &&
    step.activations.every(({ tool, variant }) => NAME_TOOLS.includes(tool) || variant === "uci-dhcp") &&
    !step.files.some(({ at }) => ofNetwork.some((file) => file.at === at))
  );
}
