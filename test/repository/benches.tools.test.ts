import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { buildPointsman } from "./built.js";
import { ROOT } from "./root.js";

/** They make hosts on this machine, as root: `npm run bench incident-lab`. */
const ON_HOSTS = [
  "apply.js",
  "commands.js",
  "duration.js",
  "everyday-kubeadm.js",
  "host-program.js",
  "incident-lab.js",
  "renumber.js",
  "restart-gap.js",
  "ssh-matrix.js",
  "watch.js",
];

beforeAll(buildPointsman);

function runBench(file: string, env: Readonly<Record<string, string>> = {}) {
  const done = spawnSync(process.execPath, [join(ROOT, "bench", file)], {
    encoding: "utf8",
    env: { ...process.env, ...env, BENCH_SMOKE: "1" },
  });
  expect(done.stderr).toBe("");
  return JSON.parse(done.stdout);
}

describe("The benches", () => {
  it("orders.js counts safe orders of one scenario", () => {
    const { scenarios, totals } = runBench("orders.js");
    expect(scenarios).toBe(1);
    expect(totals.pointsman.alwaysSafe + totals.pointsman.neverSafe).toBe(1);
  });

  it("growth.js proves the selected cases", () => {
    const names = [
      "routes-added",
      "vlans-add",
      "rules-prefix",
      "connections-gateway",
      "services-gateway",
      "entries-routes",
      "racks-gateway",
    ];
    expect(runBench("growth.js", { CASES: names.join() }).results).toMatchObject(
      names.map((name) => ({ name, verdict: "Proved", isComplete: true })),
    );
  });

  it("cluster.js plans one small cluster and prints its counts", () => {
    expect(runBench("cluster.js").results).toMatchObject([
      { runs: [{ exit: 0, strategy: "live", phases: 1, operations: 4 }] },
    ]);
  });

  it("blocklist.js plans beside a short list", () => {
    expect(runBench("blocklist.js").results).toMatchObject([{ entries: 10, exit: 0 }]);
  });

  it("diagnose.js finds a cause in one small cluster", () => {
    expect(runBench("diagnose.js").results).toMatchObject([{ nodes: 4, exit: 0 }]);
  });

  it.each(ON_HOSTS)("%s names its machine when asked to measure nothing", (file) => {
    const { id, machine, results } = runBench(file);
    expect(id).toMatch(/^B(?:[578]|1[256789])$/);
    expect(machine.cores).toBeGreaterThan(0);
    expect(results).toEqual([]);
  });
});
