import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { hostId } from "#model/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { openLocalReach } from "./open-local-reach.js";

const ALPHA = hostId("alpha");

/** Goes on for a little longer than the command may take. */
const CHATTER = "for each in $(seq 12); do echo late; sleep 0.1; done";

/** Any text without NUL, rich in shell metacharacters. */
const word = fc.oneof(
  fc.string({ unit: "binary", maxLength: 40 }),
  fc.string({
    unit: fc.constantFrom(..."'\"\\$`;&|<>()[]{}*?~!#%=- \t\n\r\u0001\u007f\u0081\u0088é\u{1f600}EOF"),
    maxLength: 40,
  }),
);

describe.each([["dash"], ["bash"], ["busybox", "ash"]] as const)("a session of %s %s", (...shell) => {
  const reach = openLocalReach(ALPHA, shell);
  afterAll(async () => {
    await reach.close();
  });

  it("passes any arguments and input unchanged", { timeout: 120_000 }, async () => {
    const opened = await reach.open(ALPHA, "probe");
    if (!opened.ok) throw new Error(opened.error.why);
    const session = opened.value;
    const words = fc.array(
      word.map((text) => text.replaceAll("\0", "")),
      { minLength: 1, maxLength: 4 },
    );
    await fc.assert(
      fc.property(words, word, async (given, input) => {
        const answer = await session.run({
          words: ["sh", "-c", 'printf "%s\\0" "$@"; cat >&2', "sh", ...given],
          input,
          timeoutMs: 60_000,
        });
        const stdout = given.map((text) => `${text}\0`).join("");
        expect(answer).toEqual({ kind: "ended", code: 0, stdout, stderr: input });
      }),
      { numRuns: runs(60) },
    );
  });

  it.each([
    ["under `timeout`", "nested", `timeout 20 sh -c '${CHATTER}'; :`],
    // Like root's process on a host with `hidepid`, this one can neither be killed nor found.
    ["under `sudo`", "sudo", `setsid sh -c '${CHATTER}' & wait`],
  ])("lets no program that outlives its time %s write into the next answer", async (_, name, script) => {
    const folder = mkdtempSync(join(tmpdir(), "pointsman-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const opened = await reach.open(ALPHA, "probe");
    if (!opened.ok) throw new Error(opened.error.why);
    const late = await opened.value.run({ words: [join(folder, name)], timeoutMs: 500 });
    expect(late.kind).toBe("timed-out");
    const next = await opened.value.run({ words: ["sh", "-c", "sleep 0.5; echo own"], timeoutMs: 60_000 });
    expect(next.kind === "ended" ? next.stdout : next.kind).toMatch(/^(?:own\n|unreachable)$/);
  });
});
