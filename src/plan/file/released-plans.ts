import type { Activation, Host } from "#model/index.js";
import type { GuardedStep } from "./guarded-schema.js";
import type { PlanFile } from "./schema.js";

/** Whether a plan with a cluster was written by an earlier version, which did not store the Service network. */
export function isOfEarlierVersion({ clusters }: PlanFile): boolean {
  return clusters.some(({ serviceCidr }) => serviceCidr === undefined);
}

/** Such a plan leaves kubeadm's steps to the operator, and has none for the nodes that keep their address. So they stay manual. */
export function withManualMoves(host: Host): Host {
  const { owners } = host;
  return owners?.moves
    ? { ...host, owners: { ...owners, moves: { ...owners.moves, isManual: true } } }
    : host;
}

/** Whether a plan's `newDnsServers` come from a version that took only bare addresses from the text, whether or not they were used. */
export function listsBareDnsServers({ tool }: PlanFile): boolean {
  return tool.version === "0.1.0" || tool.version === "0.2.0";
}

/** The plan without those lists. They follow from its files. */
export function withoutNewDnsServers(plan: PlanFile): PlanFile {
  if (plan.guarded === undefined) return plan;
  const batches = plan.guarded.batches.map((steps) => steps.map(({ newDnsServers: _, ...step }) => step));
  return { ...plan, guarded: { ...plan.guarded, batches } };
}

/** Whether a plan comes from a version whose guarded steps did not state their gateways, or the effects of their activations. */
export function lacksVariants({ tool }: PlanFile): boolean {
  return /^0\.[1-3]\./.test(tool.version);
}

/** The plan without those statements. They follow from its files and commands. */
export function withoutVariants(plan: PlanFile): PlanFile {
  if (plan.guarded === undefined) return plan;
  const bare = ({ variant: _, deletesLinks: __, ...commands }: Activation): Activation => commands;
  const strip = (batches: readonly (readonly GuardedStep[])[]): GuardedStep[][] =>
    batches.map((steps) =>
      steps.map(({ movedVip, gateways: _, ...step }) => ({
        ...step,
        ...(movedVip && { movedVip: { ...movedVip, start: bare(movedVip.start) } }),
        activations: step.activations.map(bare),
      })),
    );
  const { batches, first } = plan.guarded;
  return {
    ...plan,
    guarded: { ...plan.guarded, batches: strip(batches), ...(first && { first: strip(first) }) },
  };
}
