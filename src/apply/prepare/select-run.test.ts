import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { NewJournalEntry } from "#apply/engine/index.js";
import { runStatus } from "#commands/index.js";
import { err } from "#model/index.js";
import { loadFleet } from "#workspace/index.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { BEGIN, note } from "../../../test/contract/journal-contract.js";
import { makeScratch } from "../../../test/run/incident-plan.js";
import { scratchWith } from "../../../test/run/scratch-run.js";
import { say } from "./messages.js";
import { JOURNAL } from "./open-journal.js";
import { requestAbort, requestConfirm } from "./requests.js";
import { readRun, selectRun } from "./select-run.js";
import { renderStartNote, START_NOTE } from "./start-note.js";
import { createFileJournal } from "./store/file-journal.js";
import { takeLock } from "./store/file-lock.js";
import { isRequested } from "./store/requests.js";
import { createRunFolder, lockFolderOf, type RunFolder } from "./store/run-folder.js";

const RUN = "20261123T031500Z-3f2a";

interface State {
  readonly stateFolder: string;
  readonly run: RunFolder;
}

async function state(entries: readonly NewJournalEntry[]): Promise<State> {
  const scratch = makeScratch();
  onTestFinished(scratch.remove);
  const run = createRunFolder(scratch.path, { fleet: "home", runId: RUN }, new Map());
  const journal = createFileJournal({
    path: join(run.path, "journal.ndjson"),
    now: () => "2026-11-23T03:15:00.000Z",
  });
  for (const entry of entries) await journal.append(entry);
  return { stateFolder: scratch.path, run };
}

describe("A run", () => {
  it("is the last one if none is named", async () => {
    const { stateFolder, run } = await state([BEGIN]);
    createRunFolder(stateFolder, { fleet: "home", runId: "20261122T031500Z-ffff" }, new Map());
    expect(selectRun({ stateFolder, fleetPath: null, run: null })).toEqual({ ok: true, value: run });
    expect(selectRun({ stateFolder, fleetPath: null, run: RUN })).toEqual({ ok: true, value: run });
  });

  it("must be there", async () => {
    const { stateFolder } = await state([BEGIN]);
    const none = selectRun({ stateFolder: join(stateFolder, "none"), fleetPath: null, run: null });
    expect(none.ok ? "" : `${none.error.message} ${none.error.hint}`).toContain(
      "No runs found. Start one with `pointsman apply PLAN`, or pass the directory that holds your runs with `--state DIR`.",
    );
    const other = selectRun({ stateFolder, fleetPath: null, run: "r9" });
    expect(other.ok ? "" : `${other.error.message} ${other.error.hint}`).toContain(
      `Run \`r9\` was not found. Recent runs: \`${RUN}\`.`,
    );
  });

  it("is read from its journal, which must be intact", async () => {
    const { run } = await state([BEGIN, note("one")]);
    const path = join(run.path, "journal.ndjson");
    const read = readRun(run);
    expect(read.ok && read.value.program.runId).toBe(RUN);
    appendFileSync(path, "{");
    const torn = readRun(run);
    expect(torn.ok ? null : torn.error).toEqual({
      kind: "altered",
      topic: "the-journal-is-damaged",
      message:
        "Entry 3: the line is incomplete (1 byte, no newline). Pointsman was interrupted while writing it.",
      where: path,
      more: [],
      hint: "Nothing was started after the last complete entry. Run `pointsman resume --repair-journal` to remove entry 3 and continue.",
    });
    writeFileSync(path, "");
    expect(readRun(run).ok).toBe(false);
  });

  it("without a journal was not begun", async () => {
    const { stateFolder } = await state([BEGIN]);
    const bare = createRunFolder(stateFolder, { fleet: "home", runId: "bare" }, new Map());
    const read = readRun(bare);
    expect(read.ok ? "" : read.error.message).toBe("The run's journal is missing.");
  });
});

describe("The last run, in a directory with a fleet file,", () => {
  const LATER = "20261124T031500Z-0001";

  function writeFleet(folder: string, name: string, ssh: string): string {
    const file = join(folder, `${name}-${ssh}.yaml`);
    writeFileSync(
      file,
      `version: 1\nname: ${name}\nhosts: { a: { role: node, ssh: ${ssh} }, gw: { role: router } }\n`,
    );
    return file;
  }

  function begin(stateFolder: string, fleet: string, fleetPath: string, ssh: string): RunFolder {
    const start = {
      schemaVersion: 1,
      fleetPath,
      reach: null,
      destinations: { a: ssh },
      thisMachine: null,
    } as const;
    return createRunFolder(
      stateFolder,
      { fleet, runId: LATER },
      new Map([[START_NOTE, renderStartNote(start)]]),
    );
  }

  function lastOf(stateFolder: string, defaultFleetPath: string, run: string | null = null): string {
    const found = selectRun({ stateFolder, fleetPath: null, run, defaultFleetPath });
    return found.ok ? found.value.runId : `${found.error.kind}: ${found.error.hint}`;
  }

  it("is that fleet's, though another fleet has a later one", async () => {
    const { stateFolder } = await state([BEGIN]);
    begin(stateFolder, "work", writeFleet(stateFolder, "work", "w"), "w");
    const home = writeFleet(stateFolder, "home", "h");
    expect(lastOf(stateFolder, home)).toBe(RUN);
    expect(lastOf(stateFolder, home, LATER)).toBe(LATER);
  });

  it("is never that of another fleet", async () => {
    const { stateFolder } = await state([BEGIN]);
    expect(lastOf(stateFolder, writeFleet(stateFolder, "work", "w"))).toMatch(
      new RegExp(`^usage: .*${RUN}\` \\(home\\)`),
    );
  });

  it("is not that of another fleet with the same name", async () => {
    const { stateFolder } = await state([BEGIN]);
    const staging = writeFleet(stateFolder, "home", "staging");
    begin(stateFolder, "home", staging, "staging");
    expect(lastOf(stateFolder, writeFleet(stateFolder, "home", "prod"))).toBe(RUN);
    expect(lastOf(stateFolder, staging)).toBe(LATER);
  });

  it("is found from another checkout, and after the hosts have moved", async () => {
    const { stateFolder } = await state([BEGIN]);
    const moved = writeFleet(stateFolder, "home", "new");
    begin(stateFolder, "home", moved, "old");
    expect(lastOf(stateFolder, moved)).toBe(LATER);
    expect(lastOf(stateFolder, writeFleet(stateFolder, "home", "old"))).toBe(LATER);
  });

  it("is not guessed if the fleet file is broken; a run that is named is found all the same", async () => {
    const { stateFolder } = await state([BEGIN]);
    const broken = join(stateFolder, "pointsman.yaml");
    writeFileSync(broken, "hosts: [");
    expect(selectRun({ stateFolder, fleetPath: null, run: null, defaultFleetPath: broken }).ok).toBe(false);
    expect(lastOf(stateFolder, broken)).toContain(RUN);
    expect(lastOf(stateFolder, broken, RUN)).toBe(RUN);
  });
});

describe("The status of a run", () => {
  it("says how it ended and who works on it", async () => {
    const { stateFolder } = await state([BEGIN, note("one")]);
    const request = { stateFolder, fleetPath: null, run: null, reach: null, asksHosts: false };
    const idle = await runStatus(request);
    expect(idle.ok && idle.value).toMatchObject({ runId: RUN, outcome: null, controller: null, hosts: [] });
    const lock = takeLock(lockFolderOf(stateFolder, "home"), RUN);
    if (lock.kind !== "held") throw new Error("not held");
    const busy = await runStatus(request);
    expect(busy.ok && busy.value.controller?.pid).toBe(process.pid);
    lock.lock.release();
  });

  it("cannot ask hosts if how to reach them was not recorded", async () => {
    const { stateFolder } = await state([BEGIN]);
    const asked = await runStatus({ stateFolder, fleetPath: null, run: null, reach: null, asksHosts: true });
    expect(asked.ok ? "" : asked.error.message).toBe(
      `The connection settings of run \`${RUN}\` are missing.`,
    );
  });
});

describe("Requests to a run", () => {
  it("are left in its directory if a controller is there to receive them", async () => {
    const { stateFolder, run } = await state([BEGIN]);
    const selection = { stateFolder, fleetPath: null, run: null };
    expect(await requestAbort(selection)).toEqual({
      ok: true,
      value: { runId: RUN, folder: run.path, isHeard: false },
    });
    expect(isRequested(run, { kind: "abort" })).toBe(false);
    work(stateFolder);
    const received = await requestAbort(selection);
    expect(received.ok && received.value.isHeard).toBe(true);
    expect(isRequested(run, { kind: "abort" })).toBe(true);
  });

  it("are not received by an interrupted, unfinished run", async () => {
    const left = await state([BEGIN, { kind: "end", outcome: { kind: "left", armed: [] } }]);
    const selection = { stateFolder: left.stateFolder, fleetPath: null, run: null };
    expect(await requestAbort(selection)).toMatchObject({ ok: true, value: { isHeard: false } });
    expect(await requestConfirm(selection)).toMatchObject({ ok: true, value: { isHeard: false } });
  });

  it("are refused for a run that has ended", async () => {
    const ended = await state([BEGIN, { kind: "end", outcome: { kind: "done" } }]);
    const late = await requestAbort({ stateFolder: ended.stateFolder, fleetPath: null, run: null });
    expect(late.ok ? "" : late.error.message).toBe(`Run \`${RUN}\` has already ended (done).`);
    expect(late.ok ? null : late.error).toMatchObject({
      kind: "refused",
      hint: `Run \`pointsman status ${RUN}\` for details, or \`pointsman rollback ${RUN}\` to undo it.`,
    });
  });

  it("confirm only the pending question: a phase not yet measured cannot be kept", async () => {
    const asked: NewJournalEntry = { kind: "note", what: "asked-to-confirm", detail: "" };
    const { stateFolder, run } = await state([waiting(), asked]);
    work(stateFolder);
    const selection = { stateFolder, fleetPath: null, run: null };
    expect((await requestConfirm(selection)).ok).toBe(true);
    expect(isRequested(run, { kind: "confirm", question: 2 })).toBe(true);
    const early = await state([waiting(), asked, { kind: "gate", phase: 1, passed: true, what: [] }]);
    work(early.stateFolder);
    const refused = await requestConfirm({ ...selection, stateFolder: early.stateFolder });
    expect(refused.ok ? null : refused.error).toMatchObject({
      kind: "refused",
      message: `Run \`${RUN}\` is not waiting for confirmation yet: each phase is tested first. Nothing was confirmed.`,
      hint: `Follow it with \`pointsman status ${RUN}\`, and confirm when it is waiting.`,
    });
  });

  it("cannot confirm a run that never asks", async () => {
    const { stateFolder } = await state([BEGIN]);
    work(stateFolder);
    const refused = await requestConfirm({ stateFolder, fleetPath: null, run: null });
    expect(refused.ok ? null : refused.error).toMatchObject({
      kind: "refused",
      message: `Run \`${RUN}\` was started without \`--wait-confirm\`, so it confirms each tested phase automatically. Nothing was confirmed.`,
    });
  });
});

/** Gives the run an active controller for the duration of the test. */
function work(stateFolder: string): void {
  const lock = takeLock(lockFolderOf(stateFolder, "home"), RUN);
  if (lock.kind !== "held") throw new Error("not held");
  onTestFinished(lock.lock.release);
}

/** The beginning of a run that waits for the operator. */
function waiting(): NewJournalEntry {
  if (BEGIN.kind !== "begin") throw new Error("no beginning");
  const { program } = BEGIN;
  return { ...BEGIN, program: { ...program, policy: { ...program.policy, awaitsConfirmation: true } } };
}

describe("The last run of a fleet", () => {
  const two = "a: { ssh: x }, b: { ssh: y }";
  function select(
    hosts: string,
    began: string | null,
    destinations: Record<string, string>,
    run: string | null = null,
  ) {
    const stateFolder = scratchWith({ own: `version: 1\nname: home\nhosts: { ${hosts} }\n`, other: "" });
    const text = renderStartNote({
      schemaVersion: 1,
      fleetPath: began && join(stateFolder, began),
      reach: null,
      destinations,
      thisMachine: null,
    });
    writeFiles(stateFolder, { [`home/runs/r/${START_NOTE}`]: text });
    return selectRun({ stateFolder, fleetPath: join(stateFolder, "own"), run }).ok;
  }

  it.each<[string, Parameters<typeof select>, boolean]>([
    ["may have begun without a fleet file", [two, null, {}], true],
    ["may have begun with one that is gone", [two, "gone", {}], true],
    ["needs only one common destination", [two, "other", { a: "x" }], true],
    ["needs one", [two, "other", { a: "z" }], false],
    ["needs none if it is named", [two, "other", { a: "z" }, "r"], true],
    ["without destinations had none", ["a: {}", "other", {}], true],
    ["without destinations is not one that had some", ["a: {}", "other", { a: "x" }], false],
  ])("%s", (_, given, isFound) => {
    expect(select(...given)).toBe(isFound);
  });

  it("gets no request if there is none, or if it has no journal", async () => {
    const stateFolder = scratchWith({ own: "version: 1\nname: home\nhosts: { a: {} }\n" });
    const selection = { stateFolder, fleetPath: join(stateFolder, "own"), run: null };
    expect(await requestAbort(selection)).toEqual(err(say.noRuns(stateFolder)));
    writeFiles(stateFolder, { "home/runs/r/plan.json": "" });
    expect(await requestAbort(selection)).toEqual(
      err(say.noJournal(join(stateFolder, "home/runs/r", JOURNAL))),
    );
    expect(await requestAbort({ ...selection, fleetPath: "gone.yaml" })).toEqual(loadFleet("gone.yaml"));
  });
});
