import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { type HostRecord, parseArmed, parseStatus, whyOf } from "#apply/engine/index.js";
import {
  DASH,
  openHost,
  SHELLS,
  type ShellKind,
  sha256,
  sleep,
  type TestHost,
  until,
  WIDEN,
} from "./test-host.js";

export async function recordOf(host: TestHost, id: string): Promise<HostRecord | undefined> {
  const status = parseStatus((await host.run(["status"])).stdout);
  if (!status.ok) throw new Error(status.error);
  return status.value.records.find((record) => record.id === id);
}

function uptimeMs(): number {
  return Number(readFileSync("/proc/uptime", "utf8").split(" ")[0]) * 1000;
}

/** A host whose change includes a file, and its initial state. */
export async function openWithFile(
  shell: ShellKind,
  environment: Readonly<Record<string, string>> = {},
): Promise<{
  readonly host: TestHost;
  readonly before: string;
  readonly path: string;
  readonly arm: (id: string, seconds: number) => Promise<number>;
}> {
  const host = await openHost(shell, environment);
  const path = join(host.dir, "interfaces");
  writeFileSync(path, "old\n");
  const arm = async (id: string, seconds: number): Promise<number> => {
    await host.stage(id, {
      ...WIDEN,
      persist: [{ kind: "file", path, before: sha256("old\n"), text: "new\n" }],
    });
    const answer = parseArmed((await host.run(["arm", id, `${seconds}`])).stdout);
    if (!answer.ok) throw new Error(answer.error);
    return answer.value.deadlineUptime * 1000;
  };
  return { host, before: await host.dump(), path, arm };
}

/** Runs `task` for each number below `count`, some at a time. */
async function inParallel(
  count: number,
  atOnce: number,
  task: (lane: number, turns: readonly number[]) => Promise<void>,
): Promise<void> {
  const lanes = Array.from({ length: atOnce }, (_, lane) =>
    Array.from({ length: count }, (_, turn) => turn).filter((turn) => turn % atOnce === lane),
  );
  await Promise.all(lanes.map((turns, lane) => task(lane, turns)));
}

/** Arms and applies, retrying if the machine was too slow for the deadline. Returns the deadline in ms of uptime. */
async function switchedBy(
  host: TestHost,
  arm: (id: string, seconds: number) => Promise<number>,
  { id, patience }: { readonly id: string; readonly patience: readonly number[] },
): Promise<number> {
  for (const seconds of patience) {
    const deadline = await arm(id, seconds);
    const answer = await host.run(["switch", id]);
    if (answer.code === 0) return deadline;
    // An empty answer means that the rollback timer killed the command.
    expect(whyOf(answer.stdout)).toMatch(/^$|rollback timer|reverted/);
    // The rollback timer may be handling this record, and may kill a competing process.
    await until(async () => (await host.run(["revert", id])).code === 0);
    expect(await host.run(["release", id])).toMatchObject({ code: 0 });
  }
  throw new Error("the machine is too slow for a race");
}

/**
 * Races a confirm against the rollback timer `count` times, from 500 ms early to 500 ms late; the first is well in time. One of them
 * must win, and record, kernel and file must agree.
 */
export async function raceConfirm(
  count: number,
): Promise<{ readonly kept: number; readonly reverted: number }> {
  const seen = { kept: 0, reverted: 0 };
  await inParallel(count, 4, async (lane, turns) => {
    const { host, before, path, arm } = await openWithFile(SHELLS[lane % SHELLS.length] ?? DASH);
    try {
      for (const turn of turns) {
        const id = `race-${turn}`;
        const isInTime = turn === 0;
        const deadline = await switchedBy(host, arm, { id, patience: isInTime ? [60] : [4, 10, 30] });
        const after = await host.dump();
        const offset = -500 + (turn * 1000) / count;
        if (!isInTime) await sleep(Math.max(0, deadline + offset - uptimeMs()));
        const answer = await host.run(["confirm", id]);
        await until(async () => /confirmed|reverted/.test((await recordOf(host, id))?.state ?? ""));
        const isKept = (await recordOf(host, id))?.state === "confirmed";
        expect(answer.code, answer.stdout).toBe(isKept ? 0 : 3);
        expect(readFileSync(path, "utf8")).toBe(isKept ? "new\n" : "old\n");
        expect(await host.dump()).toBe(isKept ? after : before);
        seen[isKept ? "kept" : "reverted"] += 1;
        await host.run(["revert", id]);
        expect(await host.run(["release", id])).toMatchObject({ code: 0 });
        expect(await host.dump()).toBe(before);
      }
      await until(() => host.processes().length === 0);
    } finally {
      host.close();
    }
  });
  return seen;
}

/** Kills a subcommand's shell at `count` points. `revert` or the rollback timer must restore the old state each time. */
export async function killSubcommand(
  subcommand: "switch" | "confirm" | "revert",
  count: number,
): Promise<void> {
  await inParallel(count, 6, async (lane, turns) => {
    // The shell that is killed must be the one that does the work.
    const { host, before, path, arm } = await openWithFile(SHELLS[lane % SHELLS.length] ?? DASH, {
      POINTSMAN_APART: "1",
    });
    try {
      for (const turn of turns) {
        const id = `kill-${turn}`;
        const isLeft = turn % 4 === 0;
        if (subcommand === "switch") await arm(id, isLeft ? 5 : 60);
        else await switchedBy(host, arm, { id, patience: isLeft ? [4, 10, 30] : [60] });
        const { pid, answer } = host.start([subcommand, id]);
        await sleep((turn * 204) / count);
        try {
          process.kill(pid, "SIGKILL");
        } catch {
          // It had already finished.
        }
        await answer;
        const record = await recordOf(host, id);
        if (isLeft && record?.state !== "confirmed") {
          await until(async () => (await recordOf(host, id))?.state === "reverted");
        } else {
          const answer = await host.run(["revert", id]);
          expect(answer, answer.stdout).toMatchObject({ code: 0, stderr: "" });
        }
        expect(await host.dump(), `${subcommand} ${turn}`).toBe(before);
        expect(readFileSync(path, "utf8")).toBe("old\n");
        expect(await host.run(["release", id])).toMatchObject({ code: 0 });
      }
      await until(() => host.processes().length === 0);
    } finally {
      host.close();
    }
  });
}

/** Races two runs for a host `count` times. One gets it, and the other is told the holder. */
export async function raceClaims(count: number): Promise<void> {
  const host = await openHost(DASH);
  try {
    for (let race = 0; race < count; race += 1) {
      const answers = await Promise.all(["a", "b"].map((run) => host.run(["claim", `${run}${race}`])));
      expect(answers.map((answer) => answer.code).toSorted()).toEqual([0, 3]);
      const winner = answers[0]?.code === 0 ? `a${race}` : `b${race}`;
      expect(whyOf(answers.find((answer) => answer.code === 3)?.stdout ?? "")).toBe(`claimed by ${winner}`);
      expect(await host.run(["unclaim", winner])).toMatchObject({ code: 0 });
    }
  } finally {
    host.close();
  }
}
