import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { RunEvent } from "#commands/index.js";
import { hostId } from "#model/index.js";
import { begun, did, journal, LOST_CELL, RUN } from "../../../../test/builders/run-examples.js";
import { TestTerminal } from "../../../../test/cli/test-terminal.js";
import { COLOURS } from "../terminal-text.js";
import { Progress } from "./progress.js";

const ENTRIES = journal(begun(), ...did("arm", `${RUN}-p1`, "n1", "n2"));
const JOURNAL: readonly RunEvent[] = ENTRIES.map((entry) => ({ kind: "journal", entry }));
const ARMED: RunEvent = { kind: "host", host: hostId("n1"), state: "armed", secondsLeft: 100 };

const HEADING = "Stage 1 of 1: change the routes (phase 1 of 2)";

let terminal: TestTerminal;
let now: number;
let progress: Progress;

function open(canRedraw: boolean): void {
  terminal.canRedraw = canRedraw;
  progress = new Progress(terminal, () => now);
  progress.expect([{ name: "change the routes", phases: [{ number: 1 }, { number: 2 }] }]);
}

beforeEach(() => {
  terminal = new TestTerminal();
  now = 0;
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
});
afterEach(() => {
  progress.close();
  vi.useRealTimers();
});

function pass(seconds: number): void {
  now += seconds * 1000;
  vi.advanceTimersByTime(seconds * 1000);
}

describe("The watch of the logs", () => {
  it.each([
    ["plain lines", false, 120],
    ["a terminal that counts down", true, 118],
  ])("is explained once on %s", (_, canRedraw, last) => {
    open(canRedraw);
    for (const secondsLeft of [120, 118])
      progress.show({
        kind: "waiting",
        for: "what services say in their logs (`--log-watch`)",
        reason: "log-watch",
        secondsLeft,
      });
    const lines = terminal.text().trimEnd().split("\n");
    expect(lines.filter((line) => line.includes("confirmed"))).toHaveLength(1);
    expect(terminal.text()).toContain(` ${last} s`);
  });
});

describe("Progress on plain lines", () => {
  beforeEach(() => open(false));

  it("has a line for each result, and none for its announcement", () => {
    for (const event of JOURNAL) progress.show(event);
    expect(terminal.text().split("\n")).toEqual([
      `03:15:00 Started run ${RUN} (2 phases)`,
      HEADING,
      "03:15:02 Phase 1: rollback timer started on n1, n2",
      "",
    ]);
  });

  it("shows the outcome of a released host", () => {
    for (const state of ["confirmed", "idle"] as const)
      progress.show({ kind: "host", host: hostId("n1"), state, secondsLeft: null });
    expect(progress.hosts()).toMatchObject([{ host: "n1", state: "confirmed" }]);
  });

  it("has a line for a failing gate, and one for each wait", () => {
    const gate = { kind: "gate", phase: 1, agreements: 0, wanted: 3, disagreements: [LOST_CELL] } as const;
    progress.show({ ...gate, secondsLeft: 9 });
    progress.show({ ...gate, secondsLeft: 8 });
    progress.show({ ...gate, agreements: 1, disagreements: [], secondsLeft: 7 });
    progress.show({ kind: "waiting", for: "the cluster", secondsLeft: 9 });
    progress.show({ kind: "waiting", for: "the cluster", secondsLeft: 8 });
    expect(terminal.text().split("\n")).toEqual([
      "         Testing connectivity (up to 9 s): n1 cannot reach 10.0.0.3",
      "         Waiting (up to 9 s): the cluster",
      "",
    ]);
  });

  it("repeats where the run is after 30 s of silence, except during a prompt", () => {
    for (const event of [...JOURNAL, ARMED]) progress.show(event);
    const problems = ["etcd has no leader"];
    progress.show({
      kind: "gate",
      phase: 1,
      agreements: 0,
      wanted: 3,
      disagreements: [],
      problems,
      secondsLeft: 50,
    });
    terminal.written.length = 0;
    pass(29);
    pass(1);
    progress.hold();
    pass(60);
    expect(terminal.text().split("\n")).toEqual([
      `         ${HEADING}`,
      "           n1  ready to apply; automatic rollback in 70 s",
      "           Testing connectivity (up to 20 s): no change",
      "",
    ]);
  });

  it("names the phase of a manual step, also without the plan's stages", () => {
    progress.expect([]);
    for (const entry of journal({ kind: "note", what: "asked-by-hand-back-2", detail: "" }))
      progress.show({ kind: "journal", entry });
    expect(terminal.text()).toBe("Rolling back phase 2\n");
  });

  it("never moves the cursor", () => {
    for (const event of [...JOURNAL, ARMED]) progress.show(event);
    progress.hold();
    progress.goOn();
    expect(terminal.text()).not.toContain("\u001b");
  });

  it("does not repeat an obstacle until it changes", () => {
    const gate = {
      kind: "gate",
      phase: 1,
      agreements: 0,
      wanted: 3,
      disagreements: [],
      secondsLeft: 200,
    } as const;
    for (const problem of ["no login", "no login", "no leader"]) {
      progress.show({ ...gate, problems: [problem] });
      pass(30);
    }
    expect(terminal.text().match(/(?<= s\): ).*/g)).toEqual([
      "no login",
      "no change",
      "no change",
      "no leader",
    ]);
  });

  it("counts the seconds of a host down", () => {
    progress.show(JOURNAL[0] ?? ARMED);
    progress.show(ARMED);
    now = 30_000;
    expect(progress.hosts()).toEqual([{ host: "n1", state: "armed", secondsLeft: 70 }]);
  });
});

describe("Progress on a terminal", () => {
  beforeEach(() => open(true));

  /** The screen contents after interpreting `CPL` and `ED` from ECMA-48. */
  function screen(): readonly string[] {
    const lines: string[] = [""];
    for (const piece of terminal.written) {
      // biome-ignore lint/suspicious/noControlCharactersInRegex: the sequence that moves up and erases
      const up = /^\u001b\[(\d+)F\u001b\[J$/.exec(piece)?.[1];
      if (up !== undefined) {
        lines.splice(lines.length - 1 - Number(up));
        lines.push("");
        continue;
      }
      const [first = "", ...rest] = piece.split("\n");
      lines.push(`${lines.pop() ?? ""}${first}`, ...rest);
    }
    return lines;
  }

  it("draws one line for each state below what has happened", () => {
    for (const event of [...JOURNAL, ARMED]) progress.show(event);
    expect(screen()).toEqual([
      `03:15:00 Started run ${RUN} (2 phases)`,
      HEADING,
      "03:15:02 Phase 1: rollback timer started on n1, n2",
      "",
      HEADING,
      "  n1  ready to apply; automatic rollback in 100 s",
      "",
    ]);
  });

  it("counts down in place, and shows what it is waiting for on the last line", () => {
    progress.show(ARMED);
    now = 1000;
    progress.show({ kind: "waiting", for: "the cluster", secondsLeft: 9 });
    expect(screen()).toEqual([
      "",
      "  n1  ready to apply; automatic rollback in 99 s",
      "  Waiting (up to 9 s): the cluster",
      "",
    ]);
    progress.say("Interrupted.");
    expect(screen()[0]).toBe("Interrupted.");
  });

  it("shows the direction and the open request, and forgets the hosts of other phases", () => {
    progress.follow({ ...ARMED, state: "reverted", secondsLeft: null });
    for (const entry of journal(...did("revert", `${RUN}-p2`, "r1")).slice(0, 1))
      progress.follow({ kind: "journal", entry });
    expect(screen()).toEqual([
      "",
      "Rolling back stage 1 of 1: change the routes (phase 2 of 2)",
      "  Waiting for r1 to roll back",
      "",
    ]);
  });

  it("keeps the timer on a narrow terminal, and stays within its width and height", () => {
    terminal.columns = 24;
    terminal.rows = 7;
    progress.show(ARMED);
    progress.show({ kind: "waiting", for: `${"界".repeat(20)} and more`, secondsLeft: 9 });
    expect(screen()).toEqual([
      "",
      "  n1  ready to apply;",
      "    automatic rollback",
      "    in 100 s",
      "  Waiting (up to 9 s):",
      `    ${"界".repeat(9)}`,
      "",
    ]);
  });

  it("does not count colour codes as width", () => {
    terminal.style = COLOURS;
    terminal.columns = 24;
    progress.show(ARMED);
    expect(screen()[1]).toBe(`  ${COLOURS.bold("n1")}  ${COLOURS.yellow("ready to apply")};`);
  });

  it("draws nothing below a prompt, and everything after the answer", () => {
    progress.show(ARMED);
    progress.hold();
    expect(screen()).toEqual([""]);
    now = 5000;
    progress.show({ kind: "waiting", for: "you", secondsLeft: 9 });
    expect(screen()).toEqual([""]);
    progress.goOn();
    expect(screen()).toEqual([
      "",
      "  n1  ready to apply; automatic rollback in 95 s",
      "  Waiting (up to 9 s): you",
      "",
    ]);
  });

  it("erases its lines when it is closed", () => {
    progress.show(ARMED);
    progress.close();
    progress.goOn();
    progress.show({ kind: "waiting", for: "you", secondsLeft: 9 });
    expect(screen()).toEqual([""]);
  });
});
