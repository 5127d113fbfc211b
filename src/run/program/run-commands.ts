import { operationWords } from "#formats/iproute2/index.js";
import type { CommandWords, HostId, Operation } from "#model/index.js";
import { type HostChange, isWiringHost, type Step, type Strategy } from "#plan/index.js";
import { findUnknownValue, revertOperations, withoutMadeUp } from "#planning/index.js";

/** What a host of a phase is told, there and back. */
export interface StepCommands {
  readonly host: HostId;
  readonly forward: readonly CommandWords[];
  /** Through the same states in reverse; empty where the model of the kernel finds no way back. */
  readonly revert: readonly CommandWords[];
}

/** The commands of one step of a host that is logged in to; see `findHandwork` for the others. */
export function stepCommands({ host, fromStage, toStage }: Step, change: HostChange): StepCommands {
  const stages = change.stages.slice(fromStage, toStage + 1);
  return {
    host,
    forward: wordsOf(change.operations.slice(fromStage, toStage)),
    revert: wordsOf(revertOperations(stages)),
  };
}

/** What a person has to do on a host in the midst of its own commands, which a run cannot wait for; null where there is nothing. */
export function findMixedHandwork(
  { host, fromStage, toStage }: Step,
  change: HostChange,
  strategy: Strategy | null,
): string | null {
  if (strategy === "rolling-stop" && isWiringHost(host))
    return `\`${host}\`: a port of a switch, or a cable, moves while the services of its host stand still`;
  const [why] = change.operations.slice(fromStage, toStage).flatMap((each) => whyByHand(each) ?? []);
  return why === undefined ? null : `\`${host}\`: ${why}`;
}

function whyByHand(operation: Operation): string | null {
  switch (operation.kind) {
    case "etcd-certificates":
    case "etcd-restart":
      return "k3s has to start again for the new address of its etcd member";
    case "etcd-peer":
    case "etcd-urls":
      return "the peer URL of its etcd member changes";
    case "owner-acts":
      if (operation.isLease) return "its DHCP client has to renew its lease";
      return operation.isRestart
        ? `${operation.service ?? "the software that lays its pod network"} has to start again with its new configuration`
        : null;
    case "address-last":
      return "its addresses change their order";
    default:
      return findUnknownValue(operation);
  }
}

function wordsOf(operations: readonly Operation[]): readonly CommandWords[] {
  return operations.flatMap((operation) => {
    const words = operationWords(withoutMadeUp(operation));
    return words === null ? [] : [words];
  });
}
