import { describe, expect, it } from "vitest";
import {
  type HealthReading,
  type Heartbeats,
  HostClient,
  type JournalEntry,
  type NewJournalEntry,
  type RunControl,
  type RunEvent,
  type RunPhase,
  type RunPolicy,
  type RunPorts,
  type RunProgram,
  sealEntry,
} from "#apply/engine/index.js";
import { err, type HostAnswer, type HostCommand, type HostReach, ok } from "#model/index.js";
import type { CellReading } from "#model/probes/index.js";
import { programWith, TEST_POLICY } from "../builders/run-examples.js";
import { cell, exit, gate, H1, H2, record, status, step, WELL } from "./scene-parts.js";
import { parseShort, renderShort } from "./short-journal.js";
import { VirtualClock } from "./virtual-clock.js";

/**
 * The world of one part of the engine. By default the run `r` has one phase on h1 and h2, everything succeeds at once, and nothing that
 * fails is tried again. The matrix after phase N is one probe from h1 to `mN`. Of a list of answers, the last one repeats.
 */
export interface Scene {
  readonly program?: Partial<RunProgram>;
  readonly policy?: Partial<RunPolicy>;
  readonly phases?: readonly Partial<RunPhase>[];
  /** The number of the phase under test. */
  readonly at?: number;
  /** The journal so far, for `parseShort`, and whole entries that follow it. */
  readonly past?: string;
  readonly entries?: readonly NewJournalEntry[];
  /** The seconds left on the timers that the controller knows, such as `"p1 h1": 60`. */
  readonly timers?: Readonly<Record<string, number>>;
  /** By a pattern for requests such as `h1 switch p1`. A text is the output of a success. */
  readonly answers?: Readonly<Record<string, readonly (string | HostAnswer)[]>>;
  /** The seconds that `probe`, the `operator` or requests with this subcommand take. */
  readonly takes?: Readonly<Record<string, number>>;
  readonly refusesNewLogins?: true;
  readonly probes?: readonly CellReading["observed"][];
  readonly quorum?: readonly HealthReading[];
  readonly health?: readonly HealthReading[];
  readonly logs?: readonly HealthReading[];
  readonly heartbeats?: readonly (Heartbeats | null)[];
  readonly operator?: readonly boolean[];
  readonly wish?: ReturnType<RunControl["wish"]>;
  /** The second, or the item of the story, from which the wish holds. */
  readonly wishFrom?: number | string;
  /** The journal takes no more entries than this. */
  readonly room?: number;
  readonly ports?: Partial<RunPorts>;
}

/** What a test may assert. Only `result`, returned or thrown, is always compared; it defaults to null. */
type Expected = Partial<Record<keyof ReturnType<Stage["seen"]> | "result", unknown>>;

/** Declares one test for each title. A row's scene overrides the keys of the common one, but adds to its answers and policy. */
export function scenes(
  subject: string,
  act: (run: Stage["run"], phase: RunPhase) => unknown,
  common: Scene,
  rows: Readonly<Record<string, readonly [Scene, Expected]>>,
): void {
  describe(subject, () => {
    it.each(Object.entries(rows))("%s", async (_, [own, expected]) => {
      // The row's patterns are tried first.
      const answers = { ...own.answers, ...common.answers, ...own.answers };
      const stage = new Stage({ ...common, ...own, answers, policy: { ...common.policy, ...own.policy } });
      const result = await stage.play(act);
      const seen = Object.entries(stage.seen()).filter(([key]) => key in expected);
      expect({ result, ...Object.fromEntries(seen) }).toEqual({ result: null, ...expected });
    });
  });
}

const OUTPUTS: Readonly<Record<string, string>> = {
  version: "pointsman-host 2 abc",
  arm: "armed r deadline 60 boot b",
  check: "passed r",
  node: "unit active",
  nodes: "absent",
  started: "started 1",
  restart: "started 2",
  evict: "evicted",
};
const STATES: Readonly<Record<string, string>> = {
  arm: "armed",
  switch: "switched",
  confirm: "confirmed",
  revert: "reverted",
};
const REQUEST_MS = 1000;

class Stage {
  readonly run;
  readonly #scene: Scene;
  readonly #clock = new VirtualClock();
  readonly #disk: JournalEntry[] = [];
  readonly #written: NewJournalEntry[] = [];
  readonly #story: string[] = [];
  readonly #unchanged: boolean[] = [];
  readonly #requests: string[] = [];
  readonly #uploads: string[] = [];
  readonly #sessions: string[] = [];
  readonly #events: RunEvent[] = [];
  readonly #counts = new Map<string, number>();
  readonly #claimed = new Set<string>();
  readonly #records = new Map<string, Map<string, string>>();

  constructor(scene: Scene) {
    this.#scene = scene;
    const [program, ports] = [programOf(scene), { ...this.#ports(), ...scene.ports }];
    const clients = program.hosts.map(
      (host) => [host, new HostClient({ ...ports, host, requestTimeoutMs: REQUEST_MS })] as const,
    );
    const deadlines = new Map<string, { earliestMs: number; latestMs: number; bootId: string }>();
    for (const [key, left] of Object.entries(scene.timers ?? {}))
      deadlines.set(`r-${key}`, { earliestMs: left * 1000, latestMs: left * 1000, bootId: "b" });
    const cluster = { lastServer: null, firstSeen: new Map() };
    this.run = { program, ports, clients: new Map(clients), deadlines, cluster, lastFailed: { cells: [] } };
    this.#store({ kind: "begin", program, by: "", controller: "c0" });
    for (const entry of [...parseShort(scene.past ?? ""), ...(scene.entries ?? [])]) {
      this.#store(entry);
      if (entry.kind !== "result") continue;
      for (const { host } of entry.hosts.filter(({ result }) => result === "done"))
        this.#obey(host, entry.verb, entry.record);
    }
  }

  async play(act: (run: Stage["run"], phase: RunPhase) => unknown): Promise<unknown> {
    const phase = this.run.program.phases[(this.#scene.at ?? 1) - 1] ?? expect.unreachable();
    const ends: unknown[] = [];
    const end = (value: unknown) => ends.push(value ?? null);
    (async () => act(this.run, phase))().then(end, end);
    await this.#clock.run(() => ends.length > 0, 5000);
    return ends[0];
  }

  seen() {
    return {
      journal: this.#written.flatMap((entry) => renderShort(entry) ?? []).join(", "),
      /** The journal, and between its entries the probes, health queries and hooks. */
      story: this.#story.join(", "),
      /** For each measurement, whether it may leave out the probes that must fail, and did. */
      unchanged: this.#unchanged,
      entries: this.#written,
      notes: this.#written.flatMap((entry) => (entry.kind === "note" ? entry.detail : [])),
      data: this.#written.flatMap((entry) => (entry.kind === "note" ? (entry.data ?? []) : [])),
      requests: this.#requests.join(", "),
      uploads: this.#uploads,
      sessions: this.#sessions.join(", "),
      events: this.#events.filter(({ kind }) => kind !== "journal"),
      countdown: this.#events.flatMap((event) =>
        event.kind === "waiting" || event.kind === "gate" ? event.secondsLeft : [],
      ),
      timers: Object.fromEntries(
        [...this.run.deadlines].map(([key, { earliestMs, latestMs }]) => [
          key.slice(2),
          [earliestMs / 1000, latestMs / 1000],
        ]),
      ),
      seconds: this.#clock.monotonicMs() / 1000,
    };
  }

  #ports(): RunPorts {
    const scene = this.#scene;
    return {
      reach: this.#reach(),
      clock: this.#clock,
      control: this.#control(),
      journal: { entries: () => this.#disk, append: async (entry) => this.#append(entry) },
      measure: async (cells, options) => {
        this.#story.push(
          `probe ${cells.map(({ to }) => to).join(" ")}${options?.isRepeated ? " repeated" : ""}`,
        );
        this.#unchanged.push(options?.isUnchanged === true);
        await this.#spend("probe");
        const observed = this.#next("probe", scene.probes) ?? "delivered";
        return cells.map((each) => ({ cell: each, observed, why: "" }));
      },
      health: async (aspect, without = []) => {
        const name = aspect === "all" ? "health" : aspect;
        this.#story.push([name, ...without].join(" -"));
        return this.#next(name, scene[name]) ?? WELL;
      },
      heartbeats: async () => this.#next("heartbeats", scene.heartbeats) ?? null,
      hooks: {
        before: async () => {
          this.#story.push("hook before");
          return { ok: true, why: "" };
        },
        after: async (_, outcome) => {
          this.#story.push(`hook ${outcome}`);
        },
      },
      emit: (event) => this.#events.push(event),
      hostProgram: { text: "program", sha256: "abc" },
      controller: "c1",
    };
  }

  #control(): RunControl {
    const { wish = "go-on", wishFrom = 0, operator } = this.#scene;
    const isDue = () =>
      typeof wishFrom === "string"
        ? this.#story.includes(wishFrom)
        : this.#clock.monotonicMs() >= wishFrom * 1000;
    const ask = async () => {
      await this.#spend("operator");
      return this.#next("operator", operator) ?? true;
    };
    return { wish: () => (isDue() ? wish : "go-on"), mayGoOn: ask, isConfirmed: ask, isDone: ask };
  }

  #reach(): HostReach {
    return {
      open: async (host, _, use) => {
        if (use !== "kept" && this.#scene.refusesNewLogins)
          return err({ kind: "timed-out", why: "no login", hint: "" });
        this.#sessions.push(`${host} ${use}`);
        const close = async () => {
          this.#sessions.push(`${host} closed`);
        };
        return ok({ host, run: (command) => this.#answer(host, command), close });
      },
    };
  }

  async #answer(host: string, { words, input, timeoutMs }: HostCommand): Promise<HostAnswer> {
    const args = words[1] === "-c" ? ["install"] : words.slice(words[2] === "kube" ? 5 : 2);
    const [verb = "", id = ""] = args;
    const request = [host, ...args].join(" ").replace(" r-", " ");
    this.#requests.push(timeoutMs === REQUEST_MS ? request : `${request} (${timeoutMs / 1000} s)`);
    if (input) this.#uploads.push(input);
    await this.#spend(verb);
    const script = Object.entries(this.#scene.answers ?? {}).find(([pattern]) =>
      new RegExp(`\\b(?:${pattern})\\b`).test(request),
    );
    const given = script && this.#next(...script);
    if (typeof given === "object") return given;
    const usual = this.#obey(host, verb, id.replace(/@.*/, ""));
    return exit(0, given ?? usual);
  }

  #obey(host: string, verb: string, id: string): string {
    const records = this.#records.get(host) ?? new Map<string, string>();
    this.#records.set(host, records);
    const state = STATES[verb];
    if (state !== undefined) records.set(id, record(id, state));
    if (verb === "release") records.delete(id);
    if (verb === "claim") this.#claimed.add(host);
    if (verb === "unclaim") this.#claimed.delete(host);
    return verb === "status"
      ? status([...records.values()], this.#claimed.has(host) ? "r" : "-")
      : (OUTPUTS[verb] ?? "");
  }

  #append(entry: NewJournalEntry): void {
    if (this.#written.length >= (this.#scene.room ?? 500)) throw new Error("disk full");
    this.#store(entry);
    this.#written.push(entry);
    const short = renderShort(entry);
    if (short !== null) this.#story.push(short);
  }

  #store(entry: NewJournalEntry): void {
    this.#disk.push(sealEntry(this.#disk.at(-1) ?? null, entry, this.#clock.now()));
  }

  async #spend(what: string): Promise<void> {
    const seconds = this.#scene.takes?.[what];
    if (seconds !== undefined) await this.#clock.sleep(seconds * 1000);
  }

  #next<T>(name: string, answers: readonly T[] = []): T | undefined {
    const count = this.#counts.get(name) ?? 0;
    this.#counts.set(name, count + 1);
    return answers[Math.min(count, answers.length - 1)];
  }
}

function programOf({ program, policy, phases = [{}] }: Scene): RunProgram {
  return programWith({
    runId: "r",
    hosts: [H1, H2],
    baseline: [cell("m0")],
    phases: phases.map((given, index) => ({
      number: index + 1,
      steps: [step("h1"), step("h2")],
      gate: gate(0),
      expected: [cell(`m${index + 1}`)],
      ...given,
    })),
    policy: { ...TEST_POLICY, requestTimeoutMs: REQUEST_MS, healthTimeoutSeconds: 0, ...policy },
    ...program,
  });
}
