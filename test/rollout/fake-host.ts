import { createHash } from "node:crypto";
import type { RecordState } from "#apply/engine/index.js";
import type { VirtualClock } from "./virtual-clock.js";

interface FakeRecord {
  readonly id: string;
  state: RecordState;
  readonly boot: number;
  deadlineMs: number;
  persisted: "no" | "yes" | "failed";
  note: string;
  readonly texts: ReadonlyMap<string, string>;
  kernelAfter: ReadonlyMap<string, string>;
  readonly kernelBefore: ReadonlyMap<string, string>;
  /** Services that ran when it was armed. */
  readonly running: ReadonlySet<string>;
  readonly filesBefore: Map<string, string | undefined>;
  /** Until when its boot loader runs; it cannot be interrupted. */
  writingUntilMs: number;
  /** The controller whose late rollback waits for a new login, and the one whose rollback the timer has undone. */
  awaits?: string | undefined;
  returned?: string | undefined;
}

/** The result of a command on a host. */
export interface FakeAnswer {
  readonly code: number;
  readonly stdout: string;
  /** How long it takes; missing: no time. */
  readonly afterMs?: number;
}

/** State added by other software. It blocks no change and survives all of them. */
export const JOINED = "net.test.joined";

const PROGRAMS = [
  "ip",
  "ip-batch",
  "cutover-begin",
  "cutover-end",
  "repeat-at-boot",
  "own-address-first",
  "address-probe",
  "bridge",
  "sysctl",
  "service-stop",
  "service-start",
];
const RECORD_VERBS = [
  "switch",
  "check",
  "extend",
  "confirm",
  "revert",
  "confirm-revert",
  "recall",
  "release",
];
const LIVE: readonly RecordState[] = ["armed", "switching", "switched"];

/**
 * A model of one host with the host program on it: its answers and its states, in virtual time. The kernel is a map from names to values; a
 * boot fills it from the files `/etc/test/NAME`. test/contract/host-program-contract.ts is what it has in common with the real one.
 */
export class FakeHost {
  readonly name: string;
  readonly kernel = new Map<string, string>();
  readonly files = new Map<string, string>();
  readonly services = new Map<string, "active" | "inactive">();
  readonly records: FakeRecord[] = [];
  /** Released records, which can be restored unless a later run is in the way. */
  readonly history: FakeRecord[] = [];
  /** How often forward commands of a record were begun: more than once is a fault of the run. */
  readonly switched = new Map<string, number>();
  claim: string | null = null;
  /** The last claimant, `RUN@CONTROLLER`; the host obeys no other controller. */
  lastClaim: string | null = null;
  program = "";
  isDead = false;
  /** Whether nothing can be written to `/etc`. */
  isReadOnly = false;
  /** How long its boot loader writes. A confirm continues whether or not the caller still waits. */
  writingMs = 0;
  /** Runs a line of a guarded step, and returns its output if it fails. By default, an activation loads `/etc/test` like a boot. */
  onGuarded: (kind: string, line: string) => string | null = (kind) => {
    if (kind === "activate") this.#loadFiles();
    return null;
  };
  /** Called before a subcommand runs. */
  onVerb: (verb: string, record: string) => void = () => {};
  readonly #clock: VirtualClock;
  readonly #staged = new Map<string, Map<string, string>>();
  #boot = 1;
  #bootedMs = 0;
  #touches = 0;

  constructor(clock: VirtualClock, name: string) {
    this.name = name;
    this.#clock = clock;
  }

  /** A power cycle: everything not in a file is lost, including all rollback timers. */
  reboot(): void {
    this.#boot++;
    this.#bootedMs = this.#clock.monotonicMs();
    for (const unit of this.services.keys()) this.services.set(unit, "active");
    for (const record of this.records) {
      record.awaits = undefined;
      if (!LIVE.includes(record.state) && record.state !== "reverting") continue;
      if (record.state !== "armed") this.#undo(record);
      record.state = "reverted";
    }
    this.kernel.clear();
    this.#loadFiles();
  }

  #loadFiles(): void {
    for (const [path, text] of this.files) {
      if (path.startsWith("/etc/test/")) this.kernel.set(path.slice("/etc/test/".length), text.trim());
    }
  }

  #write(path: string, text: string | undefined): void {
    if (text === undefined) this.files.delete(path);
    else this.files.set(path, text);
  }

  /** Returns the first line that fails. */
  #runGuarded({ texts }: FakeRecord, kind: string): { line: string; why: string } | null {
    for (const [first, , , line = ""] of commandsIn(texts.get("guarded") ?? "")) {
      const output = first === kind ? this.onGuarded(kind, line) : null;
      if (output !== null) return { line, why: `exited with code 1: ${output}` };
    }
    return null;
  }

  #undo(record: FakeRecord): void {
    if (!record.texts.has("guarded")) return;
    for (const { path } of guardedFilesIn(record.texts)) this.#write(path, record.filesBefore.get(path));
    this.#runGuarded(record, "undo");
    for (const [name, value] of record.kernelBefore) this.kernel.set(name, value);
  }

  #check(record: FakeRecord): FakeAnswer {
    if (record.state !== "switched" && record.state !== "confirmed")
      return refused(`record ${record.id} is ${record.state}`);
    const failed = this.#runGuarded(record, "check");
    return failed === null ? done(`passed ${record.id}`) : done(`note ${failed.line}`, `why ${failed.why}`);
  }

  /** The same for a host that keeps the host program's state in memory, as a router may: all of it is lost, even the program. */
  rebootForgetful(): void {
    this.records.length = 0;
    this.history.length = 0;
    this.#staged.clear();
    this.claim = null;
    this.lastClaim = null;
    this.program = "";
    this.reboot();
  }

  /** Another process modifies the host in a way that conflicts with the change. */
  touch(): void {
    this.kernel.set("net.test.foreign", String(++this.#touches));
  }

  /** A VPN or similar adds its own state. */
  join(): void {
    this.kernel.set(JOINED, "1");
  }

  /** Carries out `pointsman-host ARGS`. */
  tell(args: readonly string[], input: string): FakeAnswer {
    const [verb = "", named = "", second = ""] = args;
    const [first = "", controller = ""] = named.split("@");
    this.onVerb(verb, first);
    if (verb === "claim") return this.#claimFor(first, controller, args.slice(2));
    if (controller !== "" && this.lastClaim !== null && !this.lastClaim.endsWith(`@${controller}`))
      return refused(`taken over by ${this.lastClaim}`, `taken-over ${this.lastClaim}`);
    switch (verb) {
      case "version":
        return done(`pointsman-host 2 ${this.program.slice(0, 12)}`);
      case "status":
        return done(...this.#status());
      case "unclaim":
        if (this.claim === first) this.claim = null;
        return done();
      case "network":
        return done(...this.#network());
      case "flush":
      case "guardable":
      case "unloaded":
        return done();
      case "armable":
        this.#staged.delete(first);
        return done();
      case "stage":
        return this.#stage(first, second, input);
      case "arm":
        return this.#arm(first, Number(second));
      default:
        return this.#onRecord(verb, first, Number(second), controller);
    }
  }

  #network(): readonly string[] {
    return [
      "\u0001boot",
      String(this.#boot),
      "\u0001sysctl",
      ...[...this.kernel].map(([name, value]) => `${name.replaceAll(".", "/")}:${value}`),
      "\u0001file",
      ...[...this.files].map(([path, text]) => `${createHash("sha256").update(text).digest("hex")}  ${path}`),
      "\u0001end",
    ];
  }

  #onRecord(verb: string, id: string, seconds: number, controller: string): FakeAnswer {
    if (!RECORD_VERBS.includes(verb)) return { code: 64, stdout: `why no verb \`${verb}\`\n` };
    const gone = this.records.some((one) => one.id === id)
      ? undefined
      : this.history.find((one) => one.id === id);
    if (gone !== undefined && (verb === "recall" || verb === "revert")) {
      const other = this.#competitorOf(gone.id, gone.texts);
      if (other !== undefined) return refused(`record ${other.id} is ${other.state}`);
      const later = this.#laterThan(gone);
      if (later !== undefined)
        return refused(`the later change ${later.id} has changed the same`, `later ${runOf(later)}`);
      this.history.splice(this.history.indexOf(gone), 1);
      this.records.push(gone);
    }
    const record = this.records.find((one) => one.id === id);
    if (record === undefined) return refused(`no record \`${id}\` on this host`);
    switch (verb) {
      case "switch":
        return this.#switch(record);
      case "check":
        return this.#check(record);
      case "extend":
        if (!LIVE.includes(record.state)) return refused(`record ${id} is ${record.state}`);
        this.#rollbackTimer(record, seconds);
        return done(`extended ${id}`);
      case "confirm":
        return this.#confirm(record);
      case "revert":
        return this.#guardLogin(record, seconds, controller) ?? this.#revert(record);
      case "confirm-revert":
        if (record.state !== "reverted")
          return refused(
            `record ${id} is ${record.state}`,
            record.returned === undefined ? undefined : "returned",
          );
        record.awaits = undefined;
        return done(`reverted ${id}`);
      case "recall":
        return this.#recall(record);
      default:
        if ((record.state !== "confirmed" && record.state !== "reverted") || record.awaits !== undefined)
          return refused(`record ${id} is ${record.state}`);
        this.records.splice(this.records.indexOf(record), 1);
        if (record.state === "confirmed") this.history.push(record);
        return done(`released ${id}`);
    }
  }

  /** A confirmed record of another run that has set a value of this one again. */
  #laterThan(record: FakeRecord): FakeRecord | undefined {
    const changedBy = ({ kernelAfter, kernelBefore }: FakeRecord): readonly string[] =>
      [...kernelAfter].flatMap(([name, value]) => (kernelBefore.get(name) === value ? [] : name));
    const undone = changedBy(record).filter((name) => this.kernel.get(name) !== record.kernelAfter.get(name));
    return [...this.history.slice(this.history.indexOf(record)), ...this.records].findLast(
      (other) =>
        other.state === "confirmed" &&
        runOf(other) !== runOf(record) &&
        changedBy(other).some((name) => undone.includes(name)),
    );
  }

  #recall({ id, texts, filesBefore, persisted }: FakeRecord): FakeAnswer {
    const edited = allFilesIn(texts).find(
      ({ path, text }) => persisted !== "no" && ![text, filesBefore.get(path)].includes(this.files.get(path)),
    );
    return edited === undefined
      ? done(`recalled ${id}`)
      : refused(`\`${edited.path}\` was changed by another process after it was written`, "edited");
  }

  #status(): readonly string[] {
    const upSeconds = Math.floor((this.#clock.monotonicMs() - this.#bootedMs) / 1000);
    return [
      "host pointsman-host 2",
      `boot boot-${this.#boot}`.replace("boot-", "b00"),
      `uptime ${upSeconds}`,
      `claim ${this.claim ?? "-"}`,
      ...this.records.map((record) => {
        const left =
          LIVE.includes(record.state) || record.awaits !== undefined
            ? String(Math.max(0, Math.floor((record.deadlineMs - this.#clock.monotonicMs()) / 1000)))
            : "-";
        const rebooted = record.boot === this.#boot ? "no" : "yes";
        return `record ${record.id} ${record.state} rebooted ${rebooted} left ${left} persisted ${record.persisted} note ${record.note}`;
      }),
    ];
  }

  #claimFor(run: string, controller: string, predecessors: readonly string[]): FakeAnswer {
    const [lastRun, last = ""] = this.lastClaim?.split("@") ?? [];
    const mayTake =
      controller === "" || [controller, ...predecessors].some((who) => who === last || who === "any");
    if (lastRun === run && !mayTake)
      return refused(`taken over by ${this.lastClaim}`, `taken-over ${this.lastClaim}`);
    if (this.claim !== null && this.claim !== run)
      return refused(`claimed by ${this.claim}`, `claimed ${this.claim}`);
    this.claim = run;
    if (controller !== "") this.lastClaim = `${run}@${controller}`;
    return done();
  }

  #stage(id: string, name: string, input: string): FakeAnswer {
    if (this.records.some((record) => record.id === id)) return refused(`record ${id} is armed already`);
    const texts = this.#staged.get(id) ?? new Map<string, string>();
    if (name === "all" && !input.endsWith("\nend\n")) return refused("the upload is incomplete");
    this.#staged.set(id, name === "all" ? textsIn(input) : texts.set(name, input));
    return done();
  }

  #arm(id: string, seconds: number): FakeAnswer {
    const same = this.records.find((record) => record.id === id);
    if (same !== undefined) {
      return refused(LIVE.includes(same.state) ? "already armed" : `record ${id} is ${same.state}`);
    }
    if (this.claim !== null && !id.startsWith(`${this.claim}-`))
      return refused(`claimed by ${this.claim}`, `claimed ${this.claim}`);
    const texts = this.#staged.get(id);
    if (texts?.get("forward") === undefined || texts.get("revert") === undefined)
      return refused(`nothing was uploaded for ${id}`);
    const foreign = commandsIn(texts.get("forward") ?? "").find(
      ([program = ""]) => !PROGRAMS.includes(program),
    );
    if (foreign !== undefined) return refused(`there is no program \`${foreign.join(" ")}\``);
    const other = this.#competitorOf(id, texts);
    if (other !== undefined)
      return refused(`record ${other.id} is ${other.state}: take it back or finish it first`);
    const wrong = this.#wrongFile(texts);
    if (wrong !== null) return refused(`\`${wrong}\` has changed since the plan was made`);
    if (this.isReadOnly && filesIn(texts).length > 0)
      return refused("read-only file system; nothing was changed");
    this.#staged.delete(id);
    const record: FakeRecord = {
      id,
      state: "armed",
      boot: this.#boot,
      deadlineMs: 0,
      persisted: "no",
      note: "",
      texts,
      kernelBefore: new Map(this.kernel),
      kernelAfter: new Map(),
      running: new Set([...this.services].filter(([, state]) => state === "active").map(([unit]) => unit)),
      filesBefore: new Map(allFilesIn(texts).map(({ path }) => [path, this.files.get(path)])),
      writingUntilMs: 0,
    };
    this.records.push(record);
    this.#rollbackTimer(record, seconds);
    const upSeconds = Math.floor((record.deadlineMs - this.#bootedMs) / 1000);
    return done(`armed ${id} deadline ${upSeconds} boot b00${this.#boot}`);
  }

  /** A live record of the same kind. */
  #competitorOf(id: string, texts: ReadonlyMap<string, string>): FakeRecord | undefined {
    const kind = isForServices(texts);
    return this.records.find((one) => one.id !== id && !isOver(one) && isForServices(one.texts) === kind);
  }

  #wrongFile(texts: ReadonlyMap<string, string>): string | null {
    for (const { path, before } of allFilesIn(texts)) {
      const text = this.files.get(path);
      if (before !== "any" && (text === undefined ? "-" : sha256(text)) !== before) return path;
    }
    return null;
  }

  #rollbackTimer(record: FakeRecord, seconds: number): void {
    const deadlineMs = this.#clock.monotonicMs() + seconds * 1000;
    record.deadlineMs = deadlineMs;
    this.#clock.at(deadlineMs, () => {
      if (this.isDead || record.deadlineMs !== deadlineMs || record.boot !== this.#boot) return;
      if (LIVE.includes(record.state)) this.#rollBack(record);
    });
  }

  /** Starts or stops the timer of a late rollback. Returns the refusal, if there is one. */
  #guardLogin(record: FakeRecord, seconds: number, controller: string): FakeAnswer | null {
    if (seconds === 0) record.awaits = undefined;
    if (seconds === 0 || (record.state !== "confirmed" && record.awaits === undefined)) return null;
    if (controller !== "" && record.returned === controller)
      return refused("its timer has applied the last step again", "returned");
    const deadlineMs = Math.max(this.#clock.monotonicMs(), record.writingUntilMs) + seconds * 1000;
    Object.assign(record, { awaits: controller, deadlineMs });
    this.#clock.at(deadlineMs, () => {
      if (this.isDead || record.deadlineMs !== deadlineMs || record.awaits === undefined) return;
      Object.assign(record, { state: "armed", boot: this.#boot, awaits: undefined, returned: controller });
      this.#switch(record);
      this.#confirm(record);
    });
    return null;
  }

  #switch(record: FakeRecord): FakeAnswer {
    if (record.state === "switched") {
      return isAsLeft(this.kernel, record)
        ? done(`switched ${record.id}`, "note already")
        : refused("somebody else changed the network since the switch");
    }
    if (record.state !== "armed") return refused(`record ${record.id} is ${record.state}`);
    this.switched.set(record.id, (this.switched.get(record.id) ?? 0) + 1);
    record.state = "switching";
    for (const [index, words] of commandsIn(record.texts.get("forward") ?? "").entries()) {
      const problem = this.#command(words, record);
      if (problem === null) continue;
      this.#rollBack(record);
      return { code: 4, stdout: `why line ${index + 1}: ${words.join(" ")}: ${problem}\n` };
    }
    for (const { path, text } of guardedFilesIn(record.texts)) this.#write(path, text);
    const failed = this.#runGuarded(record, "activate");
    if (failed !== null) {
      record.note = `\`activate\` ${failed.why}`;
      this.#rollBack(record);
      return { code: 4, stdout: `why ${record.note}; rolled back\n` };
    }
    record.state = "switched";
    record.kernelAfter = new Map(this.kernel);
    return done(`switched ${record.id}`);
  }

  #command(words: readonly string[], record: FakeRecord): string | null {
    const [program, verb = "", third = ""] = words;
    if (program === "service-stop") this.services.set(verb, "inactive");
    if (program === "service-start" && record.running.has(verb)) this.services.set(verb, "active");
    if (program !== "sysctl") return null;
    const [name = "", value = ""] = third.split("=");
    if (!this.kernel.has(name)) return "No such file or directory";
    this.kernel.set(name, value);
    return null;
  }

  #confirm(record: FakeRecord): FakeAnswer {
    if (record.state !== "confirmed") {
      if (record.boot !== this.#boot) return refused("the host has rebooted since it was armed");
      if (record.state !== "switched") return refused(`record ${record.id} is ${record.state}`);
      if (!isAsLeft(this.kernel, record))
        return refused("somebody else changed the network since the switch");
      record.state = "confirmed";
    }
    if (record.persisted === "failed" && record.boot !== this.#boot)
      return refused("the host has rebooted before all was written");
    if (this.isReadOnly && filesIn(record.texts).length > 0) {
      record.persisted = "failed";
      return { code: 4, stdout: "why not written to disk: read-only file system\n" };
    }
    const files = filesIn(record.texts);
    if (record.persisted !== "yes" && files.length > 0 && this.writingMs > 0)
      return this.#writeSlowly(record);
    for (const { path, text } of files) this.files.set(path, text);
    this.#runGuarded(record, "confirm");
    record.persisted = files.length > 0 || record.texts.has("guarded") ? "yes" : "no";
    return done(`confirmed ${record.id} persisted ${record.persisted}`);
  }

  #writeSlowly(record: FakeRecord): FakeAnswer {
    const nowMs = this.#clock.monotonicMs();
    if (record.writingUntilMs <= nowMs) {
      record.writingUntilMs = nowMs + this.writingMs;
      const boot = this.#boot;
      this.#clock.at(record.writingUntilMs, () => {
        if (this.isDead || boot !== this.#boot || record.state !== "confirmed") return;
        for (const { path, text } of filesIn(record.texts)) this.files.set(path, text);
        record.persisted = "yes";
      });
    }
    return { ...done(`confirmed ${record.id} persisted yes`), afterMs: record.writingUntilMs - nowMs };
  }

  /** If a boot loader is running, the kernel is reverted at once and the persisted state after it finishes. */
  #revert(record: FakeRecord): FakeAnswer {
    const afterMs = Math.max(0, record.writingUntilMs - this.#clock.monotonicMs());
    if (record.state !== "reverted") this.#rollBack(record);
    if (afterMs > 0) {
      record.state = "reverting";
      this.#clock.at(record.writingUntilMs, () => {
        record.state = "reverted";
      });
    }
    return { ...done(`reverted ${record.id} level 1`), afterMs };
  }

  #rollBack(record: FakeRecord): void {
    const hasRun = record.state !== "armed";
    record.state = "reverting";
    if (hasRun) this.#undo(record);
    for (const words of commandsIn(record.texts.get("revert") ?? "")) this.#command(words, record);
    for (const name of [...this.kernel.keys()]) {
      if (hasRun && !record.kernelBefore.has(name) && name !== JOINED) this.kernel.delete(name);
    }
    for (const { path, text } of filesIn(record.texts)) {
      if (this.files.get(path) === text) this.#write(path, record.filesBefore.get(path));
    }
    record.persisted = "no";
    record.state = "reverted";
  }
}

function runOf({ id }: FakeRecord): string {
  return id.replace(/-p\d.*/, "");
}

function isOver({ state, persisted }: FakeRecord): boolean {
  return state === "reverted" || (state === "confirmed" && persisted !== "failed");
}

function isAsLeft(kernel: ReadonlyMap<string, string>, { kernelAfter }: FakeRecord): boolean {
  return [...kernel].every(([name, value]) => name === JOINED || kernelAfter.get(name) === value);
}

function isForServices(texts: ReadonlyMap<string, string>): boolean {
  return (texts.get("forward") ?? "").startsWith("service-");
}

function commandsIn(text: string): readonly (readonly string[])[] {
  return text
    .split("\n")
    .slice(0, -1)
    .map((line) => line.split("\t"));
}

function textsIn(upload: string): Map<string, string> {
  const plain = (text: string): string => text.replaceAll(/\\./g, (pair) => JSON.parse(`"${pair}"`));
  return new Map(
    commandsIn(upload)
      .slice(0, -1)
      .map(([name = "", text = ""]) => [name, plain(text)]),
  );
}

function filesIn(
  texts: ReadonlyMap<string, string>,
): readonly { readonly path: string; readonly before: string; readonly text: string }[] {
  return commandsIn(texts.get("persist") ?? "").flatMap(([kind, path = "", before = "-", name = ""]) =>
    kind === "file" ? [{ path, before, text: texts.get(name) ?? "" }] : [],
  );
}

interface StagedFile {
  readonly path: string;
  readonly before: string;
  readonly text: string | undefined;
}

function guardedFilesIn(texts: ReadonlyMap<string, string>): readonly StagedFile[] {
  return commandsIn(texts.get("guarded") ?? "").flatMap(([kind, , path = "", before = "-", , , name = ""]) =>
    kind?.startsWith("file") ? [{ path, before, text: texts.get(name) }] : [],
  );
}

function allFilesIn(texts: ReadonlyMap<string, string>): readonly StagedFile[] {
  return [...filesIn(texts), ...guardedFilesIn(texts)];
}

export function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

function done(...lines: readonly string[]): FakeAnswer {
  return { code: 0, stdout: lines.map((line) => `${line}\n`).join("") };
}

function refused(why: string, reason?: string): FakeAnswer {
  return { code: 3, stdout: `${reason === undefined ? "" : `reason ${reason}\n`}why ${why}\n` };
}
