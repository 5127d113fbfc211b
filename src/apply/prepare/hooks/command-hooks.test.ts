import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { RunHooks, RunPhase } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { commandHooks, type HookWords } from "./command-hooks.js";

const PHASE: RunPhase = {
  number: 2,
  steps: [
    { host: hostId("n1"), forward: [], revert: [], persist: [] },
    { host: hostId("n2"), forward: [], revert: [], persist: [] },
  ],
  gate: { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 },
  expected: [],
};

let folder: string;
let notes: string[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-hooks-"));
  notes = [];
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function hooks(commands: Partial<HookWords>, timeoutMs = 10_000): RunHooks {
  return commandHooks({
    commands: { before: null, after: null, ...commands },
    runId: "R1",
    timeoutMs,
    note: async (what, detail) => {
      notes.push(`${what} ${detail}`);
    },
  });
}

describe("The operator's program before a phase", () => {
  it("receives the run, the phase and its hosts, and its output is noted", async () => {
    const script = `echo "$POINTSMAN_RUN/$POINTSMAN_PHASE/$POINTSMAN_HOSTS/\${POINTSMAN_OUTCOME-none}"; echo problem >&2`;
    const program = hooks({ before: ["sh", "-c", script] });
    expect(await program.before(PHASE)).toEqual({ ok: true, why: "" });
    expect(notes).toHaveLength(1);
    expect(notes[0]).toContain(`hook-before phase 2: \`sh\` exited 0; output: `);
    expect(notes[0]).toContain("R1/2/n1 n2/none");
    expect(notes[0]).toContain("problem");
  });

  it("is noted without its arguments, and without the secrets of its output", async () => {
    await hooks({ before: ["sh", "-c", 'echo "GET https://me:$0@a.b/ token=$0"', "hush"] }).before(PHASE);
    expect(notes).toEqual([
      "hook-before phase 2: `sh` exited 0; output: GET https://me:secret-not-copied@a.b/ token=secret-not-copied",
    ]);
  });

  it("refuses the phase if it does not exit 0", async () => {
    const program = hooks({ before: ["sh", "-c", "exit 7"] });
    expect(await program.before(PHASE)).toEqual({
      ok: false,
      why: "`sh` exited 7",
    });
  });

  it("refuses the phase if it cannot be started", async () => {
    const { ok, why } = await hooks({ before: [join(folder, "missing")] }).before(PHASE);
    expect(ok).toBe(false);
    expect(why).toMatch(/^`.*missing` could not be started \(.*ENOENT\)$/);
  });

  it("refuses the phase if it times out, and its children are killed with it", async () => {
    const pid = join(folder, "pid");
    const program = hooks({ before: ["sh", "-c", `sleep 60 & echo $! >${pid}; wait`] }, 500);
    expect(await program.before(PHASE)).toEqual({
      ok: false,
      why: `\`sh\` timed out after 0.5 s`,
    });
    const grandchild = Number(readFileSync(pid, "utf8"));
    await expect.poll(() => isRunning(grandchild)).toBe(false);
  });

  it("lets the phase begin if it exits 0 and leaves a background process", async () => {
    const pid = join(folder, "pid");
    const script = `sleep 60 & echo $! >${pid}; echo recording`;
    expect(await hooks({ before: ["sh", "-c", script] }, 5000).before(PHASE)).toEqual({ ok: true, why: "" });
    expect(notes).toEqual([`hook-before phase 2: \`sh\` exited 0; output: recording`]);
    const left = Number(readFileSync(pid, "utf8"));
    expect(isRunning(left)).toBe(true);
    process.kill(left);
  });

  it("keeps no more than the end of a long output", async () => {
    await hooks({ before: ["sh", "-c", "seq 1 100000"] }).before(PHASE);
    expect(notes[0]?.length).toBeLessThan(2200);
    expect(notes[0]).toContain("99999\n100000");
  });

  it("lets the phase begin without a note if there is none", async () => {
    expect(await hooks({}).before(PHASE)).toEqual({ ok: true, why: "" });
    expect(notes).toEqual([]);
  });
});

describe("The operator's program after a phase", () => {
  it("receives the phase's outcome", async () => {
    await hooks({ after: ["sh", "-c", "echo $POINTSMAN_OUTCOME"] }).after(PHASE, "reverted");
    expect(notes).toEqual(["hook-after phase 2: `sh` exited 0; output: reverted"]);
  });

  it("stops nothing if it fails; the failure is noted", async () => {
    await hooks({ after: ["false"] }).after(PHASE, "confirmed");
    expect(notes).toEqual(["hook-after phase 2: `false` exited 1"]);
  });
});

/** A process that has ended and was not yet waited for is a zombie, state Z of proc(5); it runs no more. */
function isRunning(pid: number): boolean {
  try {
    return !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

it("A program that is killed refuses its phase, and a missing one after a phase leaves no note", async () => {
  const { before, after } = hooks({ before: ["sh", "-c", "kill $$"] });
  expect(await before(PHASE)).toEqual({ ok: false, why: "`sh` was killed by SIGTERM" });
  await after(PHASE, "confirmed");
  expect(notes).toHaveLength(1);
});
