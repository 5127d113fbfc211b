import { operationCommands } from "#formats/iproute2/index.js";
import type { CommandWords, Operation } from "#model/index.js";
import { type HostChange, isWiringHost, type Step, type Strategy } from "#plan/search/index.js";
import { findUnknownValue, withoutMadeUp } from "#plan/steps/index.js";
import { drivenUnitOf, isOfNode, movesHolder } from "./node-moves.js";

/** What the host program is told for one operation of the kernel; nothing for what other software does. */
export function kernelCommands(operation: Operation): readonly CommandWords[] {
  const commands = operationCommands(withoutMadeUp(operation));
  const isPlain = commands.every((words) => words.every((word) => PLAIN_WORD.test(word)));
  if (commands.length < 2 || !isPlain) return commands;
  return [["ip-batch", ...commands.flatMap(([, ...words]) => [...words, ";"])]];
}

/** What `ip -batch` reads as it stands. */
const PLAIN_WORD = /^[\w:./@+-]+$/;

/** Whether a person does a whole step of a host that has a login: it starts the holder of a virtual address, or is done to a node whose software the host program does not know. */
export function isLeftToPerson({ fromStage, toStage }: Step, change: HostChange): boolean {
  const operations = change.operations.slice(fromStage, toStage);
  return operations.some(movesHolder) || (operations.some(isOfNode) && drivenUnitOf(change) === null);
}

/** What a person has to do on a host in the midst of its own commands, which a run cannot wait for; null where there is nothing. */
export function findMixedHandwork(step: Step, change: HostChange, strategy: Strategy | null): string | null {
  const { host, fromStage, toStage } = step;
  if (strategy === "rolling-stop" && isWiringHost(host))
    return `\`${host}\`: a port of a switch, or a cable, moves while the services of its host stand still`;
  const [why] = change.operations
    .slice(fromStage, toStage)
    .flatMap((each) => whyByHand(each, change, strategy) ?? []);
  return why === undefined ? null : `\`${host}\`: ${why}`;
}

function whyByHand(operation: Operation, change: HostChange, strategy: Strategy | null): string | null {
  if (operation.kind === "etcd-peer") return "the peer URL of its etcd member changes at once";
  if (operation.kind === "owner-acts" && operation.isLease) return "its DHCP client has to renew its lease";
  if (!isOfNode(operation)) return findUnknownValue(operation);
  const service = change.stages[0]?.owners?.service ?? null;
  if (service === null)
    return "the software that lays its pod network has to start again with its new configuration";
  return strategy === "full-stop"
    ? `${service} has to start again while the whole cluster stands still`
    : null;
}
