import type { ClusterBatch, HealthReading, HostStep, ManualSteps, NodeRestart } from "#apply/engine/index.js";
import { type HostAnswer, hostId } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";

export const [H1, H2] = [hostId("h1"), hostId("h2")];

export function exit(code: number, stdout = "", stderr = ""): HostAnswer {
  return { kind: "ended", code, stdout, stderr };
}

export const REFUSED = exit(3, "why no\n");
export const FAILED = exit(4, "why broken\n");
export const TAKEN = exit(3, "reason taken-over r@c9\nwhy no\n");
export const CLAIMED = exit(3, "reason claimed other\nwhy no\n");
export const LOST: HostAnswer = { kind: "lost", why: "reset" };
export const DOWN = { kind: "unreachable", why: "down" } as const;

export const WELL: HealthReading = { kind: "healthy" };
export const ILL: HealthReading = { kind: "unhealthy", what: ["ill"] };
export const BLIND = { kind: "not-measured", why: "blind" } as const;

export const GUARDED = { files: [], activations: [], checks: [], timeoutSeconds: 7 };
export const SERVICES = [H1, H2].map((host) => ({ host, units: ["k3s"] }));
export const AT_SWITCH = ["h1", "h2"].map((host) =>
  step(host, { atSwitch: { there: [`tag ${host}`], back: [`untag ${host}`] } }),
);
export const HANDWORK: ManualSteps = {
  hosts: [hostId("nas")],
  steps: ["Do."],
  undo: ["Undo."],
  expected: [cell("manual")],
};

export function step(host: string, more: Partial<HostStep> = {}): HostStep {
  return { host: hostId(host), forward: [], revert: [], persist: [], ...more };
}

export function cell(to: string, expected: Cell["expected"] = "delivered", from = "h1"): Cell {
  return { from: hostId(from), to, expected };
}

export function gate(timeoutSeconds: number, settleSeconds = 0, consecutive = 1) {
  return { timeoutSeconds, settleSeconds, consecutive };
}

/** The journal of a record that all hosts have applied. */
export function applied(record: string): string {
  return `arm ${record}, switch ${record}`;
}

/** The journal of phases that all hosts have confirmed. */
export function confirmed(...phases: readonly number[]): string {
  return phases.map((n) => `${applied(`p${n}`)}, decision ${n} confirm, confirm p${n}`).join(", ");
}

/** An answer to `status`. */
export function status(records: readonly string[] = [], claim = "r"): string {
  return `host pointsman-host 2\nboot b\nuptime 1\nclaim ${claim}\n${records.join("")}`;
}

/** One line of it. */
export function record(
  id: string,
  state: string,
  { rebooted = "no", left = "-", persisted = "no", note = "" } = {},
): string {
  return `record ${id} ${state} rebooted ${rebooted} left ${left} persisted ${persisted} note ${note}\n`;
}

/** The node hN goes from 10.0.0.N to 10.1.0.N. */
export function move(host: string, unit = "rke2-server"): NodeRestart {
  const at = (network: string) => ({ address: `${network}.${host.slice(1)}`, announced: null });
  return { host: hostId(host), unit, before: at("10.0.0"), after: at("10.1.0") };
}

/** The node hN restarts at 10.0.0.N. */
export function stay(host: string, unit?: string): NodeRestart {
  return { ...move(host, unit), after: move(host).before };
}

/** A cluster without etcd. */
export function batch(restarts: readonly NodeRestart[] = [], servers = ["h1"]): ClusterBatch {
  return { servers: servers.map((host) => ({ host: hostId(host), unit: "k3s" })), members: [], restarts };
}

const NODE = {
  ready: "True",
  internal: "",
  external: "",
  annotated: "",
  announced: "",
  member: "",
  controlPlane: "",
  unschedulable: "",
  mark: "",
  args: "",
  backend: "",
  announcedIpv6: "",
  detected: "",
};

/** One line of the answer to `kube nodes`. */
export function node(name: string, more: Partial<typeof NODE> = {}): string {
  return `node\t${name}\t${Object.values({ ...NODE, ...more }).join("\t")}\n`;
}

const POD = {
  node: "h1",
  phase: "Running",
  ready: "True",
  deleted: "",
  hostNetwork: "",
  addresses: "",
  kind: "ReplicaSet",
  owner: "o",
  mirror: "",
  app: "",
  service: "",
  emptyDirs: "",
  variables: "",
  initVariables: "",
  grace: "",
  started: "",
  readySince: "",
};

/** One line of the answer to `kube pods`. The name is also the UID. */
export function pod(name: string, more: Partial<typeof POD> = {}, namespace = "ns"): string {
  return `pod\t${namespace}\t${name}\t${name}\t${Object.values({ ...POD, ...more }).join("\t")}\n`;
}

/** A pod that no node has taken. */
export const WAITING = pod("dns", { node: "", phase: "Pending", ready: "" });
