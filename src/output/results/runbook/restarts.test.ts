import { describe, expect, it } from "vitest";
import { describeReach, describeReboot, restarted } from "./restarts.js";

const step = (host: string, isRestart: boolean) => ({
  host,
  forward: [{ operation: { kind: "owner-acts", isRestart } }],
  rollback: [],
});

describe("A runbook in which services start again", () => {
  it("has the files written before, and restored before the way back", () => {
    const phases = [{ steps: [step("n1", true), step("n2", false)] }];
    const hosts = restarted({ phases } as unknown as Parameters<typeof restarted>[0]);
    expect(hosts).toEqual(["n1"]);
    expect(describeReach(hosts)).toContain(
      "before Step 4 write the configuration of the target to its place on `n1`",
    );
    expect(describeReboot(hosts)).toMatch(/^First restore the old configuration files on `n1`/);
  });

  it("is a matter of the kernel alone where none does", () => {
    expect(describeReach([])).toContain("until Step 8 a reboot brings the old network back");
    expect(describeReboot([])).toContain("nothing was written yet");
  });
});
