import type { HostStep, RunPhase } from "#apply/engine/index.js";
import type { buildRunProgram, ReadyPlan } from "#apply/prepare/index.js";
import { parseIpCommand } from "#formats/commands/index.js";
import {
  type Activation,
  type Cluster,
  type CommandWords,
  type Host,
  hostId,
  mapHosts,
  type Operation,
  ok,
  type Snapshot,
  sha256Of,
  tryOperation,
} from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import type { Quorum } from "#model/quorum/index.js";
import {
  buildRunStep,
  type ChangedFile,
  clustersOf,
  type GuardedStep,
  type PlanFile,
  type RunStep,
} from "#plan/file/index.js";
import type { HostChange } from "#plan/search/index.js";
import { buildSnapshot, type HostSketch, ip } from "../builders/fleet-builder.js";

/** A plan without any work, but for what is given. It is not proved. */
export function planWith(given: Partial<PlanFile> = {}): PlanFile {
  return {
    ...{
      schemaVersion: 1,
      tool: { name: "pointsman", version: "0" },
      digest: "",
      fleet: "",
      from: "",
      to: "",
    },
    ...{ result: "proved", strategy: "live", assumptions: [], operator: null, clusters: [], invariants: [] },
    ...{ helpers: [], phases: [], files: [], hosts: [] },
    network: { before: {}, after: {} },
    unmodelled: { before: {}, after: {} },
    ...given,
  };
}

/** The gate that `plan` writes. */
export const USUAL_GATE = { consecutive: 3, settleSeconds: 5, timeoutSeconds: 120 };

/** A phase of a plan file. */
export function plannedPhase(given: Partial<PlanFile["phases"][number]> = {}): PlanFile["phases"][number] {
  return {
    steps: [],
    gate: USUAL_GATE,
    proof: { states: "1", flows: 0, classes: 0, walks: 0 },
    expected: [],
    ...given,
  };
}

/** A plan that goes through these states, with these steps in its phases. */
export function readyWith(
  states: ReadyPlan["states"],
  plan: Partial<PlanFile> = {},
  ...steps: ReadyPlan["steps"]
): ReadyPlan {
  return {
    text: "",
    plan: planWith({ phases: states.slice(1).map(() => plannedPhase()), ...plan }),
    states,
    steps,
    ends: { before: states[0], after: states.at(-1) ?? states[0] },
    changes: new Map(steps.flat().map(({ host, change }) => [host, change])),
    phases: steps.map((own) => ({ steps: own })),
  };
}

/** The same with the states that the steps lead to. */
export function readyFrom(
  start: Snapshot,
  plan: Partial<PlanFile>,
  ...phases: ReadyPlan["steps"]
): ReadyPlan {
  const later = phases.map((_, index) =>
    mapHosts(start, (host) => {
      const last = phases
        .slice(0, index + 1)
        .flat()
        .findLast((step) => step.host === host.id);
      return last?.change.stages[last.toStage] ?? host;
    }),
  );
  return readyWith([start, ...later], plan, ...phases);
}

/** The change of a host by operations, or by the arguments of `ip`. */
export function changeBy(start: Host, ...given: readonly (Operation | string)[]): HostChange {
  const operations = given.flatMap((each) => {
    if (typeof each !== "string") return each;
    const read = parseIpCommand(each.split(" "));
    if (!read.ok) throw new RangeError(`not a command: ${each}`);
    return read.value;
  });
  const stages = [start];
  for (const operation of operations) stages.push(tryOperation(stages.at(-1) ?? start, operation));
  return { host: start.id, operations, stages };
}

/** A part of a change as a step; by default all of it. */
export function partOf(change: HostChange, fromStage = 0, toStage = change.operations.length): RunStep {
  return buildRunStep({ host: change.host, fromStage, toStage }, change);
}

/** Hosts on one segment. A text has the addresses of `e0`, of either family. */
export function lanOf(hosts: Readonly<Record<string, string | HostSketch>>): Snapshot {
  return buildSnapshot(
    Object.fromEntries(
      Object.entries(hosts).map(([name, own]) => [name, typeof own === "string" ? onLan(own) : own]),
    ),
  );
}

/** One such host, with routes. */
export function onLan(addresses: string, ...routes: readonly string[]): HostSketch {
  const all = addresses.split(" ").filter(Boolean);
  const ipv6 = all.filter((each) => each.includes(":"));
  return {
    links: {
      e0: {
        on: "lan",
        addresses: all.filter((each) => !ipv6.includes(each)),
        ...(ipv6.length > 0 && { ipv6 }),
      },
    },
    routes,
  };
}

/** A host that must be in the state. */
export function hostIn({ hosts }: Snapshot, name: string): Host {
  const host = hosts.get(hostId(name));
  if (host === undefined) throw new RangeError(`no host ${name}`);
  return host;
}

/** Replaces fields of some hosts. */
export function withFields(state: Snapshot, fields: Readonly<Record<string, Partial<Host>>>): Snapshot {
  return mapHosts(state, (host) => ({ ...host, ...fields[host.id] }));
}

/** The fields of a node that this unit runs. */
export function runBy(
  service: string | null,
  more: Partial<NonNullable<Host["owners"]>> = {},
): Pick<Host, "owners"> {
  return { owners: { service, podNetworks: [], virtualAddresses: [], announced: null, ...more } };
}

/** The restart of a node without flannel. */
export const RESTART = {
  kind: "owner-acts",
  service: "k3s",
  isRestart: true,
  announced: null,
  expected: { links: [], addresses: [], routes: [], rules: [], neighbours: [], fdb: [] },
} as const satisfies Operation;

/** With this link, a host is a device without a login. */
export const DEVICE_LINK = { outside: { type: { kind: "other", name: "not stated" } } } as const;

/** What makes a plan a fix. */
export const PLAN_FIX: NonNullable<PlanFile["fix"]> = { causes: [], restores: [], stops: [] };

/** An invariant between `any`, hosts or prefixes. */
export function invariantOf(
  from: string,
  to: string,
  expect: PlanFile["invariants"][number]["expect"],
): PlanFile["invariants"][number] {
  const endOf = (text: string): PlanFile["invariants"][number]["to"] => {
    if (text === "any") return { kind: "any" };
    return text.includes("/") ? { kind: "prefix", prefix: text } : { kind: "host", host: text };
  };
  return { from: endOf(from), to: endOf(to), expect, why: "" };
}

/** A guarded step of a plan file. */
export function guardedStep(host: string, more: Partial<GuardedStep> = {}): GuardedStep {
  return { host, files: [], activations: [], checks: [], ...more };
}

/** The guarded part of a plan file, with one step in each batch. */
export function guardedBy(...steps: readonly GuardedStep[]): Pick<PlanFile, "guarded"> {
  return { guarded: { batches: steps.map((step) => [step]) } };
}

/** An activation by this tool. */
export function activationBy(tool: Activation["tool"]): Activation {
  return { tool, activate: "do", undo: "undo" };
}

/** A step of a run, with its forward commands as lines. */
export function runStep(host: string, lines: readonly string[] = [], more: Partial<HostStep> = {}): HostStep {
  const forward = lines.map((line): CommandWords => {
    const [first = "", ...rest] = line.split(" ");
    return [first, ...rest];
  });
  return { host: hostId(host), forward, revert: [], persist: [], ...more };
}

/** The phases of a run, numbered. */
export function runPhases(...phases: readonly Partial<RunPhase>[]): readonly RunPhase[] {
  return phases.map((phase, index) => ({
    number: index + 1,
    steps: [],
    gate: USUAL_GATE,
    expected: [],
    ...phase,
  }));
}

/** Commands as lines. */
export function asLines(commands: readonly CommandWords[]): readonly string[] {
  return commands.map((words) => words.join(" "));
}

/** The cell `FROM TO`. */
export function cellNamed(name: string, expected: Cell["expected"] = "delivered"): Cell {
  const [from = "", ...to] = name.split(" ");
  return { from: hostId(from), to: to.join(" "), expected };
}

/** Cells as `FROM TO`, followed by what is expected unless that is `delivered`. */
export function asNames(cells: readonly Cell[] = []): readonly string[] {
  return cells.map(
    ({ from, to, expected }) => `${from} ${to}${expected === "delivered" ? "" : ` ${expected}`}`,
  );
}

/** The k3s cluster `home` as a fleet has it. */
export function fleetCluster(servers: string[], agents: string[] = [], more: Partial<Cluster> = {}): Cluster {
  const [cluster] = clustersOf(planWith({ clusters: [{ name: "home", servers, agents }] }));
  if (cluster === undefined) throw new RangeError("no cluster");
  return { ...cluster, distribution: "k3s", ...more };
}

/** A corosync cluster with one link, by the addresses of its members. */
export function quorumOf(members: Readonly<Record<string, string>>, more: Partial<Quorum> = {}): Quorum {
  const ends = Object.entries(members).map(([name, address]) => ({
    name,
    host: hostId(name),
    ip: ip(address),
  }));
  const ports = [
    { protocol: "udp", number: 5405 },
    { protocol: "tcp", number: 3300 },
  ] as const;
  return {
    kind: "corosync",
    name: "pve",
    file: "corosync.conf",
    members: ends.map(({ name, host }) => ({ name, host, votes: 1 })),
    spareVotes: 0,
    links: [{ id: "0", ports, ends }],
    hasHa: false,
    ...more,
  };
}

/** A changed file of a plan, whose new text is `new`. */
export function changedFile(
  host: string,
  dialect: ChangedFile["dialect"],
  more: Partial<ChangedFile> = {},
): ChangedFile {
  return {
    host,
    dialect,
    path: dialect,
    at: `/etc/${dialect}`,
    before: "old",
    after: sha256Of("new"),
    ...more,
  };
}

/** Asks to build a run from files that all have that text. */
export const BUILD: Parameters<typeof buildRunProgram>[1] = {
  runId: "run",
  fleet: null,
  policy: {},
  systems: new Map(),
  openTree: () => ok({ read: () => "new", list: () => [] }),
};

/** The member at 10.0.0.1 moves to 10.1.0.1 by these six operations. */
export function memberMove(start: Host): HostChange {
  const move = { oldIp: ip("10.0.0.1"), newIp: ip("10.1.0.1") };
  return changeBy(
    { ...start, etcdPeer: move.oldIp },
    { kind: "etcd-certificates", ...move, names: "both" },
    "addr add 10.1.0.1/24 dev e0",
    { kind: "etcd-urls", ...move, names: "both" },
    { kind: "etcd-restart", ip: move.newIp },
    { kind: "etcd-urls", ...move, names: "new" },
    "addr del 10.0.0.1/24 dev e0",
  );
}
