import {
  type HostStep,
  type HostSubcommand,
  type JournalEntry,
  type NewJournalEntry,
  type RunPolicy,
  type RunProgram,
  sealEntry,
} from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import type { CellReading } from "#model/probes/index.js";

/** The default run policy for tests: short times, and no questions for the operator. */
export const TEST_POLICY: RunPolicy = {
  onFailure: "revert-all",
  order: "lock-step",
  pauses: false,
  awaitsConfirmation: false,
  persist: "on-confirm",
  deadlineSeconds: 60,
  confirmMarginSeconds: 10,
  requestTimeoutMs: 3000,
  healthTimeoutSeconds: 20,
  logWatchSeconds: 0,
};

/** The program of a run with nothing to do, but for what is given. */
export function programWith(given: Partial<RunProgram>): RunProgram {
  return {
    runId: "run",
    fleet: "test",
    planDigest: `sha256:${"0".repeat(64)}`,
    strategy: "live",
    hosts: [],
    baseline: [],
    phases: [],
    services: [],
    movingAddresses: [],
    policy: TEST_POLICY,
    ...given,
  };
}

/** The run that reports are tested with: two phases, two hosts and one. */
export const RUN = "20261123T031500Z-3f2a";

const N1 = hostId("n1");
const N2 = hostId("n2");
const R1 = hostId("r1");

const GATE = { consecutive: 3, settleSeconds: 10, timeoutSeconds: 60 };

const step = (host: HostStep["host"]): HostStep => ({
  host,
  forward: [["ip", "addr", "add", "10.0.0.1/8", "dev", "e0"]],
  revert: [["ip", "addr", "del", "10.0.0.1/8", "dev", "e0"]],
  persist: [{ kind: "file", path: "/etc/network/interfaces", before: null, text: "token: abc" }],
});

/** Its program, with optional policy overrides. */
export function exampleProgram(policy: Partial<RunPolicy> = {}): RunProgram {
  return programWith({
    runId: RUN,
    fleet: "home",
    planDigest: "sha256:0123456789abcdef",
    hosts: [N1, N2, R1],
    phases: [
      { number: 1, steps: [step(N1), step(N2)], gate: GATE, expected: [] },
      { number: 2, steps: [step(R1)], gate: GATE, expected: [] },
    ],
    policy: { ...TEST_POLICY, ...policy },
  });
}

/** Entries as a journal has them: in a chain, and a second apart. */
export function journal(...entries: readonly NewJournalEntry[]): readonly JournalEntry[] {
  const chain: JournalEntry[] = [];
  for (const entry of entries) {
    const time = new Date(Date.UTC(2026, 10, 23, 3, 15, chain.length)).toISOString();
    chain.push(sealEntry(chain.at(-1) ?? null, entry, time));
  }
  return chain;
}

/** What is announced and done on hosts, without a hitch. */
export function did(
  verb: HostSubcommand,
  record: string,
  ...hosts: readonly string[]
): readonly NewJournalEntry[] {
  return [
    announced(verb, record, ...hosts),
    answered(verb, record, ...hosts.map((host) => [host, "done"] as const)),
  ];
}

/** What is announced to hosts. */
export function announced(
  verb: HostSubcommand,
  record: string,
  ...hosts: readonly string[]
): NewJournalEntry {
  return { kind: "intent", verb, record, hosts: hosts.map(hostId) };
}

type Result = Extract<NewJournalEntry, { readonly kind: "result" }>["hosts"][number]["result"];

/** What hosts answered. */
export function answered(
  verb: HostSubcommand,
  record: string,
  ...hosts: readonly (readonly [host: string, result: Result, note?: string])[]
): NewJournalEntry {
  return {
    kind: "result",
    verb,
    record,
    hosts: hosts.map(([host, result, note = ""]) => ({ host: hostId(host), result, note })),
  };
}

/** The first entry of the run. */
export function begun(policy: Partial<RunPolicy> = {}): NewJournalEntry {
  return { kind: "begin", program: exampleProgram(policy), by: "ops@desk" };
}

/** A cell that was lost and should not be. */
export const LOST_CELL: CellReading = {
  cell: { from: N1, to: "10.0.0.3", expected: "delivered" },
  observed: "lost",
  why: "",
};
