import { grouped } from "#model/index.js";
import { type GuardedStep, NAME_PASSES } from "./guarded-schema.js";
import type { ChangedFile, PlanFile } from "./schema.js";

/** The guarded steps that follow the proved phases. Each host and file of a step that opens a firewall is in one of these too. */
export function guardedStepsOf({ guarded }: Pick<PlanFile, "guarded">): readonly GuardedStep[] {
  return (guarded?.batches.flat() ?? []).filter((step) => !isOpening(step));
}

/** Those steps and the ones between the proved phases, without the files that a later step replaces. */
export function lastingStepsOf(plan: Pick<PlanFile, "guarded">): readonly GuardedStep[] {
  const between = (plan.guarded?.between ?? []).map((step) => ({
    ...step,
    files: step.files.filter(({ source }) => source?.text === undefined),
  }));
  return [...between, ...guardedStepsOf(plan)];
}

/** The batches between the proved phases, in their order. */
export function batchesBetween({ guarded }: Pick<PlanFile, "guarded">): readonly (readonly GuardedStep[])[] {
  const steps = (guarded?.between ?? []).toSorted((a, b) => (a.inPhase ?? 0) - (b.inPhase ?? 0));
  return grouped(steps, ({ inPhase }) => `${inPhase}`);
}

/** The steps that open firewalls before the rest of a plan. */
export function openingStepsOf({ guarded }: Pick<PlanFile, "guarded">): readonly GuardedStep[] {
  return [...(guarded?.first ?? []), ...(guarded?.batches ?? [])].flat().filter(isOpening);
}

/** All guarded steps, in the order in which they run. */
export function allGuardedStepsOf({ guarded }: Pick<PlanFile, "guarded">): readonly GuardedStep[] {
  const { first = [], between = [], batches = [] } = guarded ?? {};
  return [...first.flat(), ...between, ...batches.flat()];
}

/** The guarded steps that have the proved phase at this index to themselves. */
export function guardedStepsAt(
  { guarded }: Pick<PlanFile, "guarded">,
  index: number,
): readonly GuardedStep[] {
  return guarded?.first?.[index] ?? guarded?.between?.filter(({ inPhase }) => inPhase === index + 1) ?? [];
}

/** Whether a step opens a firewall for the rest of its plan. */
export function isOpening({ pass }: GuardedStep): boolean {
  return pass === "new-rules";
}

/** Whether a step changes only how names are resolved, between the proved phases. */
export function isOfNames({ pass }: GuardedStep): boolean {
  return NAME_PASSES.some((each) => each === pass);
}

/** Whether a step has dnsmasq load the files of the fleet file's entries. */
export function restartsDnsmasq({ activations }: GuardedStep): boolean {
  return activations.some(({ tool }) => tool === "dnsmasq");
}

/** Whether a step activates a new NixOS system. */
export function switchesSystem({ activations }: GuardedStep): boolean {
  return activations.some(({ tool }) => tool === "nixos");
}

/** The changed files that are written when a proved step is confirmed. The others wait for their host's guarded step. */
export function provedFilesOf(plan: Pick<PlanFile, "files" | "guarded">): readonly ChangedFile[] {
  const steps = lastingStepsOf(plan);
  const written = new Set(steps.flatMap(({ host, files }) => files.map(({ at }) => `${host} ${at}`)));
  const switched = new Set(steps.filter(switchesSystem).map(({ host }) => host));
  return plan.files.filter(({ host, dialect, at }) =>
    dialect === "nixos" ? !switched.has(host) : !written.has(`${host} ${at}`),
  );
}

/** The NICs that a plan gives other names. Its networks have the old ones. */
export function listRenames(
  plan: Parameters<typeof allGuardedStepsOf>[0],
): readonly Readonly<Record<"host" | "from" | "to", string>>[] {
  return allGuardedStepsOf(plan).flatMap(({ host, renames = [] }) =>
    renames.map((each) => ({ host, ...each })),
  );
}
