import { factsOfService, type Operation } from "#model/index.js";
import type { RunStep } from "#plan/file/index.js";
import type { HostChange, Strategy } from "#plan/search/index.js";
import { type Action, findUnknownValue, isOfNode, isRenewal } from "#plan/steps/index.js";
import { kernelCommands } from "./cluster-commands.js";

/** Manual steps on a host in the middle of its own commands, which a run cannot wait for; null if there are none. */
export function findMixedManualSteps(step: RunStep, strategy: Strategy | null): string | null {
  const { host, place, change, fromStage, toStage } = step;
  if (strategy === "rolling-stop" && place === "switch")
    return `\`${host}\`: a switch port or cable must change while the host's services are stopped`;
  if (step.forward.some(isUncheckedRenewal))
    return `\`${host}\`: its lease changes only in metrics or on-link routes`;
  const [why] = change.operations
    .slice(fromStage, toStage)
    .flatMap((each) => whyByHand(each, change, strategy) ?? []);
  return why === undefined ? null : `\`${host}\`: ${why}`;
}

/** Whether the host program has no command for an action, so that it is left to the operator. */
export function lacksCommand(action: Action, change: HostChange, strategy: Strategy | null): boolean {
  if (action.kind === "manual" || isUncheckedRenewal(action)) return true;
  return action.kind === "service" && whyByHand(action.operation, change, strategy) !== null;
}

/** The host recognises a new lease by its gateways. */
function isUncheckedRenewal(action: Action): boolean {
  return action.kind === "service" && isRenewal(action.operation) && kernelCommands(action).length === 0;
}

function whyByHand(operation: Operation, change: HostChange, strategy: Strategy | null): string | null {
  if (operation.kind === "etcd-peer") return "its etcd peer URL must change in a single step";
  if (!isOfNode(operation)) return findUnknownValue(operation);
  const service = change.stages[0]?.owners?.service ?? null;
  if (service === null) return "its CNI must restart with the new configuration";
  const isStopped = strategy === "full-stop" && !factsOfService(service).embedsControlPlane;
  return isStopped ? `${service} must restart while the entire cluster is stopped` : null;
}
