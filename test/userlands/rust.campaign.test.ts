import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { runProcess } from "#hosts/process/index.js";
import { ROOT } from "../repository/root.js";
import { openRustUserland, type RustUserland } from "./rust-userland.js";

/** A test file or a folder, and vitest's options for it. */
type Part = readonly [string, ...string[]];

const CAMPAIGN = "--project=campaign";

const PARTS: readonly Part[] = [
  ["test/userlands/in-use.campaign.test.ts", CAMPAIGN],
  ...["test/host-program", "test/transport", "test/init", "test/observe"].flatMap(testsIn),
  ["test/host-program/guarded.campaign.test.ts", CAMPAIGN],
  ["test/rollout/host-program-contract.lab.test.ts"],
  // From `init` to `rollback` over SSH, with full sudo and with the narrow rule.
  ["test/small-home/few-logins.lab.test.ts", "-t", "passwordless sudo|only the host program|are queried"],
  // The scripts that only read a host.
  ["src/hosts/"],
  ["src/apply/prepare/"],
];

const reportSchema = z.object({ numPassedTests: z.number() });

let userland: RustUserland;
beforeAll(async () => {
  userland = await openRustUserland();
  return userland.remove;
}, 900_000);

describe("With the Rust coreutils and sudo-rs", () => {
  for (const part of PARTS) {
    it(`${part[0]} passes`, async () => {
      const folder = mkdtempSync(join(tmpdir(), "userland-"));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      const report = join(folder, "report.json");
      const reporters = ["--reporter=verbose", "--reporter=json", `--outputFile=${report}`];
      const words = userland.inside([process.execPath, join(ROOT, "tools/test.js"), ...part, ...reporters]);
      // busybox would bring its own tools.
      const environment = { POINTSMAN_LAB_SHELLS: "dash", POINTSMAN_USERLAND: "rust" };
      const { code } = await runProcess(words, { stdio: ["ignore", "inherit", "inherit"], environment });
      expect(code).toBe(0);
      expect(reportSchema.parse(JSON.parse(readFileSync(report, "utf8"))).numPassedTests).toBeGreaterThan(0);
    });
  }
});

function testsIn(folder: string): readonly Part[] {
  return readdirSync(join(ROOT, folder))
    .filter((name) => name.endsWith(".test.ts") && !name.endsWith(".campaign.test.ts"))
    .map((name) => [`${folder}/${name}`]);
}
