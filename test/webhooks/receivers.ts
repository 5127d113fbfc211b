import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished } from "vitest";
import type { JournalEntry, RunOutcome } from "#apply/engine/index.js";
import { Webhook } from "#apply/prepare/index.js";
import { watchFleet } from "../../src/commands/watch/watch.js";
import { FakeFleet } from "../watch/fake-fleet.js";

/** An address on loopback that was free a moment ago. */
export async function freeAddress(): Promise<string> {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return `127.0.0.1:${port}`;
}

/** Returns a function that kills the server. */
export async function serve(
  folder: string,
  program: string,
  args: readonly string[],
  health: string,
): Promise<() => Promise<void>> {
  const child = spawn(program, args, { cwd: folder, stdio: "ignore" });
  const ended = once(child, "exit");
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await ended;
  };
  onTestFinished(kill);
  await expect.poll(async () => (await fetch(health)).status).toBe(200);
  return kill;
}

/** Posts a continued run and its outcome, if any. Returns the failures. */
export async function postRun(url: string, outcome: RunOutcome | null): Promise<readonly string[]> {
  const failures: string[] = [];
  const chain = { seq: 1, time: "", previous: "", hash: "" };
  const entries: JournalEntry[] = [{ ...chain, kind: "resume", by: "me" }];
  if (outcome !== null) entries.push({ ...chain, kind: "end", outcome });
  const hook = new Webhook({
    url,
    run: "R1",
    fleet: "büro 家",
    graceMs: 60_000,
    entries: () => entries,
    onFailure: (what) => failures.push(what),
  });
  for (const entry of entries) hook.tell({ kind: "journal", entry });
  await hook.settle();
  return failures;
}

/** The rounds run in virtual time, but receivers compare dates with their own clock. */
export async function startWatch(webhook: string, size: number) {
  const fake = new FakeFleet(size);
  const place = { source: fake.source, stateFolder: fake.folder, clock: { ...fake.clock, nowMs: Date.now } };
  const stop = new AbortController();
  const ended = watchFleet(fake, { ...place, webhook, signal: stop.signal });
  onTestFinished(async () => {
    stop.abort();
    await ended;
    fake.remove();
  });
  await fake.pass(100);
  return { fake, place };
}
