import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { err, type Failure, InputError, type Result } from "#model/index.js";
import { attemptRun } from "./attempt-run.js";
import { say } from "./messages.js";
import { JournalError } from "./store/journal-error.js";

async function messageOf(work: () => void): Promise<string> {
  const done: Result<null, Failure> = await attemptRun<null>(async () => {
    work();
    throw new Error("a bug");
  });
  return done.ok ? "" : `${done.error.kind}: ${done.error.message}`;
}

describe("A command on a run", () => {
  it("reports a full or unavailable state directory", async () => {
    const full = openSync("/dev/full", "w");
    expect(await messageOf(() => writeSync(full, "x"))).toBe(
      "unreadable: Cannot save the run to disk: ENOSPC: no space left on device, write",
    );
    closeSync(full);
    expect(await messageOf(() => readFileSync("/dev/null/x"))).toMatch(
      /^unreadable: Cannot save the run to disk: ENOTDIR: /,
    );
  });

  it("does not mistake a bug for a full disk", async () => {
    await expect(messageOf(() => undefined)).rejects.toThrow("a bug");
  });
});

it("returns broken input and a journal that cannot be written as failures", async () => {
  const [input, closed] = [say.noRuns("state"), new JournalError("closed", "j", null)];
  expect(await attemptRun(() => Promise.reject(new InputError(input)))).toEqual(err(input));
  expect(await attemptRun(() => Promise.reject(closed))).toEqual(err(say.stateFolder(closed.message)));
});

it.each(["write", "fsync", "ftruncate", "close"])(
  "blames the disk for a failed `%s`, which has no path",
  async (syscall) => {
    expect(
      await attemptRun(() => Promise.reject(Object.assign(new Error("full"), { syscall, code: "ENOSPC" }))),
    ).toEqual(err(say.stateFolder("full")));
  },
);

it.each([
  "text",
  ...[
    { syscall: "connect", code: "E" },
    { path: "p", code: "E" },
    { path: "p", syscall: "open" },
  ].map((fields) => Object.assign(new Error("other"), fields)),
])("does not blame it for %j", async (error) => {
  await expect(attemptRun(() => Promise.reject(error))).rejects.toBe(error);
});
