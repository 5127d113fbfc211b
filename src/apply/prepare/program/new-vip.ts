import type { HostStep } from "#apply/engine/index.js";
import {
  addedSans,
  type CommandWords,
  type Host,
  holdsIp,
  hostId,
  movedEndpoint,
  settingProbe,
} from "#model/index.js";
import { formatIp, parseIp } from "#model/ip/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
import type { Cell } from "#model/probes/index.js";
import { startKeepalived } from "#plan/activation/index.js";
import { type GuardedStep, guardedStepsOf, type RunStep } from "#plan/file/index.js";
import { type Action, holderFile, holderOf } from "#plan/steps/index.js";
import type { GateProbe } from "./gates.js";
import { ACTIVATION_SECONDS } from "./policy.js";
import type { ReadyPlan } from "./ready-plan.js";

/** The virtual addresses that a plan brings up. */
export function findNewVips({ plan, changes }: Pick<ReadyPlan, "plan" | "changes">): readonly string[] {
  return [
    ...new Set([
      ...[...changes.values()].flatMap(({ stages }) => settingProbe(stages.at(-1)).vip?.address ?? []),
      ...guardedStepsOf(plan).flatMap(({ movedVip }) => movedVip?.to ?? []),
    ]),
  ];
}

/**
 * Nothing may answer for a new virtual address before the run. Once it is up, it must answer each member that its first server answers:
 * no host has it in the model, so the model expects nothing of it.
 */
export function probeNewVips({ plan, states }: ReadyPlan): GateProbe {
  const cellsAt = (phase: number, known: readonly Cell[]): readonly Cell[] =>
    plan.clusters.flatMap(({ servers: [first = ""], servers, agents }) => {
      const { vip } = settingProbe(states.at(-1)?.hosts.get(hostId(first)));
      if (vip === undefined) return [];
      const isUp = settingProbe(states[phase]?.hosts.get(hostId(first))).vip !== undefined;
      const members = new Set([...servers, ...agents]);
      return known
        .filter(({ from, to, expected }) => members.has(from) && to === vip.own && expected === "delivered")
        .map(({ from }): Cell => ({ from, to: vip.address, expected: isUp ? "delivered" : "lost" }));
    });
  return {
    baseline: [],
    gates: ["start", "manual", "phase"],
    expect: ({ phase, cells }) => [...cells, ...cellsAt(phase, cells)],
  };
}

/** A virtual address comes up as guarded work within a proved step, so that the rollback timer and a reboot both take it down. */
export function holderIn(
  ready: ReadyPlan,
  { host, forward, change, fromStage, toStage }: RunStep,
): Pick<HostStep, "guarded"> {
  const [holder] = forward.flatMap(({ operation }) => holderOf(operation) ?? []);
  const activation = findMovedVip(ready, [host])?.start ?? (holder && startKeepalived());
  if (
    activation === undefined ||
    findNewVipOf(ready, change.stages[fromStage]) === findNewVipOf(ready, change.stages[toStage])
  )
    return {};
  const file = holder && holderFile(holder);
  const files = file ? [{ path: file.name, text: file.text }] : [];
  return { guarded: { files, activations: [activation], checks: [], timeoutSeconds: ACTIVATION_SECONDS } };
}

/** The new virtual address that a server takes part in at one of its stages. */
export function findNewVipOf(ready: ReadyPlan, stage: Host | undefined): string | undefined {
  const moved = stage && findMovedVip(ready, [stage.id]);
  const beside = parseIp(moved?.beside ?? "");
  return stage && beside !== null && holdsIp(stage, beside) ? moved?.to : settingProbe(stage).vip?.address;
}

/** The commands of a kubeadm node for a new virtual address alone. All servers are certified by the time that the first updates the cluster. */
export function endpointCommands({ plan }: ReadyPlan, actions: readonly Action[]): readonly CommandWords[] {
  return actions.flatMap((action): readonly CommandWords[] => {
    if (action.kind !== "service" || action.operation.kind !== "owner-acts") return [];
    const { host, operation } = action;
    if (operation.settings === undefined || holderOf(operation) !== null) return [];
    const move = movedEndpoint(operation.settings);
    if (move === null) return [["kubeadm-certify", ...addedSans(operation.settings)]];
    const own = formatIp(nodeAddressesOf(host)[0] ?? move.newIp);
    const pair = [move.oldIp, move.newIp].map(formatIp);
    const isFirst = plan.clusters.some(({ servers }) => servers[0] === host.id);
    return [["kubeadm-move", own, own, ...pair], ...(isFirst ? [["kubeadm-cluster", ...pair] as const] : [])];
  });
}

/**
 * Fits a member's commands to a renumbering that moves the virtual address. Members join through both, so the certificates get both,
 * and kubeadm's files get the new one with those of the servers. And when a server's own IPv4 address moves to the end of the link, the virtual
 * one of that subnet must not become the first, which flannel and the kubelet take. That one is removed, and its holder adds it again.
 */
export function withRenumberedVip(ready: ReadyPlan, step: HostStep): HostStep {
  const { servers = [] } =
    ready.plan.clusters.find((each) => [...each.servers, ...each.agents].includes(step.host)) ?? {};
  const moved = findMovedVip(ready, servers);
  if (moved?.beside === undefined) return step;
  const isServer = servers.includes(step.host);
  const adapt = (words: CommandWords, left: string, next: string): readonly CommandWords[] => {
    if (words[0] === "kubeadm-move" || words[0] === "kubeadm-cluster") return [[...words, left, next]];
    if (!isServer) return [words];
    if (words[0] === "kubeadm-certify" && words.length > 1) return [[...words, next]];
    if (words[0] === "node-settings" && words.length > 2) return [[...words, moved.from, moved.to]];
    return [words, ...flushAfter(words, left)];
  };
  const restart = isServer && step.released && moved.start.tool === "keepalived" ? RESTART : [];
  return {
    ...step,
    forward: step.forward.flatMap((words) => adapt(words, moved.from, moved.to)),
    revert: [...step.revert.flatMap((words) => adapt(words, moved.to, moved.from)), ...restart],
  };
}

function flushAfter(words: CommandWords, vip: string): readonly CommandWords[] {
  const isReordered = words.slice(0, 3).join(" ") === "ip-batch addr del" && !vip.includes(":");
  const link = isReordered ? words[words.indexOf("dev") + 1] : undefined;
  return link === undefined ? [] : [["ip", "addr", "flush", "dev", link, "to", `${vip}/32`]];
}

/** A rollback restores the old instance before its source address, and keepalived 2.2 does not try to bind that again. */
const RESTART: readonly CommandWords[] = [
  ["service-stop", "keepalived"],
  ["service-start", "keepalived"],
];

function findMovedVip({ plan }: ReadyPlan, hosts: readonly string[]): GuardedStep["movedVip"] {
  return guardedStepsOf(plan).find(({ host, movedVip }) => movedVip && hosts.includes(host))?.movedVip;
}
