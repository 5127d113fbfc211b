import { existsSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { JournalEntry } from "#apply/engine/index.js";
import type { ControllerEnd } from "../rollout-lab/kill-controller.js";
import type { Harm } from "./harms.js";
import type { GuardedSite } from "./site.js";

/** Longer than a rollback timer and a rollback. */
const PATIENT = { timeout: 120_000, interval: 3000 };

/** Plans and applies a harmful change, and returns its journal. */
export async function tryHarm(site: GuardedSite, harm: Harm): Promise<readonly JournalEntry[]> {
  const before = await site.state();
  await site.plan(harm);
  const end = await site.start("apply").end;
  process.stdout.write(`${harm.name}: ${JSON.stringify(end)}\n`);
  expect(end).toMatchObject({ outcome: { kind: "rolled-back", why: expect.stringMatching(harm.cause) } });
  expectOnlyFirst(site, end);
  expect(await findChanges(site, before)).toEqual([]);
  return end.kind === "ended" ? site.entriesOf(end.runId) : [];
}

/** Kills the controller after a journal entry. The hosts must recover alone, before another controller ends the run. */
export async function tryKilled(site: GuardedSite, entry: number): Promise<void> {
  const before = await site.state();
  expect(await site.start("apply", { entry, when: "after" }).end).toEqual({ kind: "killed" });
  await expect.poll(() => findChanges(site, before), PATIENT).toEqual([]);
  expectOnlyFirst(site, await site.start(entry % 2 === 0 ? "rollback" : "resume").end);
  expect(await findChanges(site, before)).toEqual([]);
}

/** Reboots the first host while the controller is stopped after a journal entry. The host must come up without the change. */
export async function tryRebooted(site: GuardedSite, entry: number): Promise<void> {
  const before = await site.state();
  const { pid = Number.NaN, end, kill } = site.start("apply", { entry, when: "after", signal: "SIGSTOP" });
  try {
    const stat = `/proc/${pid}/stat`;
    while (existsSync(stat) && !readFileSync(stat, "utf8").includes(") T ")) await sleep(100);
    await site.reboot(["n2"]);
    await expect.poll(() => findChanges(site, before), PATIENT).toEqual([]);
    process.kill(pid, "SIGCONT");
    expectOnlyFirst(site, await end);
  } finally {
    kill();
  }
  expect(await findChanges(site, before)).toEqual([]);
}

/** The lines of the hosts' state that came or went. */
export async function findChanges(site: GuardedSite, before: readonly string[]): Promise<readonly string[]> {
  const [was, is] = [new Set(before), new Set(await site.state())];
  return [
    ...[...was].filter((line) => !is.has(line)).map((line) => `- ${line}`),
    ...[...is].filter((line) => !was.has(line)).map((line) => `+ ${line}`),
  ];
}

/** A run that is refused has changed nothing. */
function expectOnlyFirst(site: GuardedSite, end: ControllerEnd): void {
  if (end.kind !== "ended") throw new Error(JSON.stringify(end));
  expect(["rolled-back", "refused"], JSON.stringify(end)).toContain(end.outcome.kind);
  expect(site.armedIn(end.runId).filter((host) => host !== "n2")).toEqual([]);
}
