import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { type HostAnswer, hostId, ok } from "#model/index.js";
import { askHost } from "./ask-host.js";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

it.each([
  ["waits for a question that is queued behind a slow request", 60_000, true],
  ["gives up a session that never answers", 3_600_000, false],
])("Asking a host %s", async (_, answersAfterMs, isAnswered) => {
  const run = (): Promise<HostAnswer> =>
    new Promise((resolve) => {
      setTimeout(() => resolve({ kind: "ended", code: 0, stdout: "", stderr: "" }), answersAfterMs);
    });
  const question = { script: ":", words: [], timeoutMs: 5000 };
  const asked = askHost(async () => ok({ run, close: async () => {} }), hostId("n1"), question);
  await vi.advanceTimersByTimeAsync(600_000);
  expect((await asked).ok).toBe(isAnswered);
});
