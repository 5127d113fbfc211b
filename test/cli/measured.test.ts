import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { wrapped } from "../builders/wrapped.js";
import { runHere } from "./in-process.js";
import { snapshotFiles, writeFiles } from "./snapshot-files.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "measured-"));
  writeFiles(join(folder, "now"), snapshotFiles());
  writeFiles(join(folder, "wanted"), withoutPing(snapshotFiles()));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** The same network, but `h2` ignores pings. */
function withoutPing(files: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const path = "hosts/h2/sysctl.txt";
  return { ...files, [path]: `${files[path]}net.ipv4.icmp_echo_ignore_all = 1\n` };
}

/** Stores a measurement in which `h2` answers no host. */
function keepMeasured(at = "2026-12-23T12:00:00Z", first = "h1"): void {
  const ask = (from: string, to: string, observed: string): object => ({ from, to, probe: "echo", observed });
  const pairs = [
    ask(first, "10.0.0.1", "delivered"),
    ...[first, "h2", "r1"].map((from) => ask(from, "10.0.0.2", "lost")),
    ask("r1", "10.0.0.3", "delivered"),
  ];
  writeFileSync(join(folder, "now/measured.json"), JSON.stringify({ version: 1, at, pairs }));
}

const PLAN = ["plan", "--snapshot", "now", "--to-snapshot", "wanted"];

describe("A measurement stored with a snapshot", () => {
  it("is a finding if the model disagrees", async () => {
    keepMeasured();
    const { code, stdout } = await runHere(folder, ["check", "--snapshot", "now"]);
    expect(code).toBe(0);
    expect(stdout).toContain("measured-differs (h2)\n  Measurement shows 3 flows from or to h2 as lost");
  });

  it("defines what works now: lost flows get no guarantee, also when proving from the plan file", async () => {
    const modelled = await runHere(folder, PLAN);
    expect([modelled.code, modelled.stdout.slice(0, 8)]).toEqual([3, "Refused:"]);
    keepMeasured();
    const { code, stdout } = await runHere(folder, [...PLAN, "-o", "plan.json", "--verbose"]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^Measurements .*\(1\):\n {2}- warning: measured-differs on h2: .*3 flows/m);
    expect(stdout).toMatch(
      wrapped("protect them: `h1` to `10.0.0.2`, `h2` to `10.0.0.2`, `r1` to `10.0.0.2`."),
    );
    expect(stdout).toContain("measured at 2026-12-23T12:00:00Z");
    expect((await runHere(folder, ["prove", "plan.json"])).code).toBe(0);
  });

  it("proves nothing for a working flow that has no path in the model and would be rerouted, and says how to exempt it", async () => {
    const path = "hosts/h2/route.json";
    const files = snapshotFiles();
    const routes = JSON.parse(files[path] ?? "") as object[];
    const gateway = { dst: "default", gateway: "10.0.0.3", dev: "e0", flags: [] };
    writeFiles(join(folder, "wanted"), { ...files, [path]: JSON.stringify([gateway, ...routes]) });
    const pairs = ["10.0.0.2", "10.9.0.1"].map((to) => ({
      from: "h2",
      to,
      probe: "echo",
      observed: "delivered",
    }));
    const text = JSON.stringify({ version: 1, at: "2026-12-23T12:00:00Z", pairs });
    expect((await runHere(folder, PLAN)).code).toBe(0);
    writeFileSync(join(folder, "now/measured.json"), text);
    const { code, stdout } = await runHere(folder, [...PLAN, "--verbose"]);
    expect(code).toBe(3);
    expect(stdout).toContain("h2 to 10.9.0.1: delivered now, unknown after (the traffic works when measured");
    expect(stdout).toContain("\ninvariants:\n  - { flow: { from: h2, to: 10.9.0.1/32 }, expect: free, ");
  });

  it("is ignored, with a notice, if it belongs to a different state", async () => {
    keepMeasured("2026-12-23T12:00:00Z", "h7");
    const { stdout } = await runHere(folder, ["check", "--snapshot", "now"]);
    expect(stdout).toContain("h7 was measured, but is not in the snapshot");
    expect(stdout).not.toContain("measured-differs");
    expect((await runHere(folder, PLAN)).code).toBe(3);
  });
});
