import { describe, expect, it, onTestFinished } from "vitest";
import type { Clock, RunControl, RunPhase } from "#apply/engine/index.js";
import { begun, journal } from "../../../test/builders/run-examples.js";
import { makeScratch } from "../../../test/run/incident-plan.js";
import { receiveRequests } from "./received-control.js";
import { leaveRequest } from "./store/requests.js";
import { createRunFolder, type RunFolder } from "./store/run-folder.js";

const PHASE: RunPhase = {
  number: 2,
  steps: [],
  gate: { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 },
  expected: [],
};
const SILENT: RunControl = {
  wish: () => "go-on",
  mayGoOn: async () => true,
  isConfirmed: () => new Promise(() => undefined),
};

/** A clock that advances on each sleep, and then calls `at`. */
function virtualClock(at: (ms: number) => void = () => undefined): Clock {
  let nowMs = 0;
  return {
    now: () => new Date(nowMs).toISOString(),
    monotonicMs: () => nowMs,
    sleep: async (ms) => {
      nowMs += ms;
      at(nowMs);
    },
  };
}

function folder(): RunFolder {
  const scratch = makeScratch();
  onTestFinished(scratch.remove);
  return createRunFolder(scratch.path, { fleet: "home", runId: "r1" }, new Map());
}

/** Its journal asks in entry 2 whether a phase is kept. */
const ASKING = journal(begun(), { kind: "note", what: "asked-to-confirm", detail: "" });

function received(control: RunControl, run: RunFolder, clock = virtualClock(), entries = ASKING): RunControl {
  return receiveRequests(control, { folder: run, journal: { entries: () => entries }, clock });
}

describe("The control of a run", () => {
  it("follows the terminal's request until another terminal asks to abort", () => {
    const run = folder();
    expect(received({ ...SILENT, wish: () => "after-gate" }, run).wish()).toBe("after-gate");
    const control = received(SILENT, run);
    expect(control.wish()).toBe("go-on");
    leaveRequest(run, { kind: "abort" }, "ops@desk");
    expect(control.wish()).toBe("abort");
  });

  it("leaves if the terminal asks to leave at once, whatever others request", () => {
    const run = folder();
    leaveRequest(run, { kind: "abort" }, "ops@desk");
    expect(received({ ...SILENT, wish: () => "leave" }, run).wish()).toBe("leave");
  });

  it("is confirmed by the terminal, or by a request for the pending question", async () => {
    const run = folder();
    const fromTerminal = received({ ...SILENT, isConfirmed: async () => true }, run);
    expect(await fromTerminal.isConfirmed(PHASE, 10_000)).toBe(true);
    leaveRequest(run, { kind: "confirm", question: 1 }, "ops@desk");
    expect(await received(SILENT, run).isConfirmed(PHASE, 10_000)).toBe(false);
    const clock = virtualClock((ms) => {
      if (ms === 5000) leaveRequest(run, { kind: "confirm", question: 2 }, "ops@desk");
    });
    expect(await received(SILENT, run, clock).isConfirmed(PHASE, 10_000)).toBe(true);
    expect(clock.monotonicMs()).toBe(5000);
  });

  it("waits for other terminals until the end if this one says no at once", async () => {
    const clock = virtualClock();
    const control = received({ ...SILENT, isConfirmed: async () => false }, folder(), clock);
    expect(await control.isConfirmed(PHASE, 2000)).toBe(false);
    expect(clock.monotonicMs()).toBe(2000);
  });

  it("stops waiting once a stop is requested", async () => {
    const run = folder();
    const clock = virtualClock((ms) => {
      if (ms === 1000) leaveRequest(run, { kind: "abort" }, "ops@desk");
    });
    expect(await received(SILENT, run, clock).isConfirmed(PHASE, 60_000)).toBe(false);
    expect(clock.monotonicMs()).toBe(1000);
  });

  it("accepts that manual steps are done from this terminal or another, and no other answer", async () => {
    const run = folder();
    const work = { phase: 1, way: "there", steps: [], differs: [] } as const;
    const says = (answer: boolean): RunControl => ({ ...SILENT, isDone: async () => answer });
    expect(await received(says(true), run).isDone?.(work, 10_000)).toBe(true);
    const clock = virtualClock((ms) => {
      if (ms === 5000) leaveRequest(run, { kind: "confirm", question: 2 }, "ops@desk");
    });
    expect(await received(says(false), run, clock).isDone?.(work, 10_000)).toBe(false);
    expect(clock.monotonicMs()).toBeLessThan(5000);
    expect(await received(SILENT, run, clock).isDone?.(work, 10_000)).toBe(true);
    expect(await received(SILENT, folder(), virtualClock()).isDone?.(work, 10_000)).toBe(false);
  });

  it("is also asked during rollback, while the request that caused it is active", async () => {
    const run = folder();
    const clock = virtualClock((ms) => {
      if (ms === 1000) leaveRequest(run, { kind: "confirm", question: 2 }, "ops@desk");
    });
    const control = received({ ...SILENT, wish: () => "abort" }, run, clock);
    expect(await control.isDone?.({ phase: 1, way: "back", steps: [], differs: [] }, 10_000)).toBe(true);
  });
});

it("An abort ends the wait for manual steps", async () => {
  const run = folder();
  const clock = virtualClock(() => leaveRequest(run, { kind: "abort" }, "ops@desk"));
  expect(
    await received(SILENT, run, clock).isDone?.({ phase: 1, way: "there", steps: [], differs: [] }, 9000),
  ).toBe(false);
  expect(clock.monotonicMs()).toBe(500);
});

it("A confirmation from this terminal ends the wait", async () => {
  const clock = virtualClock();
  await received({ ...SILENT, isConfirmed: async () => true }, folder(), clock).isConfirmed(PHASE, 9000);
  expect(clock.monotonicMs()).toBe(500);
});

describe("An unanswered question keeps no process alive", () => {
  it("once the run has decided without it", async () => {
    const decision = { kind: "decision", phase: 2, decision: "take-back", why: "" } as const;
    const decided = journal(begun(), { kind: "note", what: "asked-to-confirm", detail: "" }, decision);
    const clock = virtualClock();
    const entries = () => (clock.monotonicMs() < 1000 ? ASKING : decided);
    const control = receiveRequests(SILENT, { folder: folder(), journal: { entries }, clock });
    expect(await control.isConfirmed(PHASE, 600_000)).toBe(false);
    expect(clock.monotonicMs()).toBe(1000);
  });

  it("once the controller has stopped without a last entry", async () => {
    const work = new AbortController();
    const clock = virtualClock(() => work.abort());
    const run = { folder: folder(), journal: { entries: () => ASKING }, clock, ended: work.signal };
    expect(await receiveRequests(SILENT, run).isConfirmed(PHASE, 600_000)).toBe(false);
    expect(clock.monotonicMs()).toBe(500);
  });
});
