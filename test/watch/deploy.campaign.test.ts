import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import {
  buildRing,
  evaluateRound,
  hostsOfShard,
  type MetricsFormat,
  metricsOf,
  NO_STANDING,
  ONLY_SHARD,
  renderMetrics,
} from "#monitor/watch/index.js";
import { pathWithKubernetes } from "../../tools/kubernetes.js";
import { ApiServer } from "../kubernetes/api-server.js";
import { ROOT } from "../repository/root.js";
import { FakeFleet } from "./fake-fleet.js";

/** Prometheus, systemd and Kubernetes validate the files written for them. */
const folder = mkdtempSync(join(tmpdir(), "pointsman-deploy-"));
const UNIT = join(ROOT, "deploy", "pointsman-watch@.service");

/** Returns all of a program's output; throws if it fails. */
function run([program = "", ...args]: readonly string[], input = ""): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    cwd: folder,
    input,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`${program} ended with ${status}: ${error?.message ?? stdout + stderr}`);
  return (stdout + stderr).trim();
}

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The metrics of a fleet in which one host has lost its route and no host reaches another. */
async function metricsText(format: MetricsFormat): Promise<string> {
  const fake = new FakeFleet(4);
  fake.remove();
  const read = await fake.read(fake.hosts);
  if (!read.ok) throw new Error("no state");
  const wanted = read.value;
  fake.set("h2", { routes: [] });
  const scans = await Promise.all(
    wanted.hosts.map(async ({ id, lens }) => [id, await fake.look(id, lens)] as const),
  );
  const heard = new Map(
    scans.flatMap(([id, scan]) =>
      scan.ok ? [[id, { kind: "seen", round: 0, sight: scan.value }] as const] : [],
    ),
  );
  const question = {
    ...{
      round: 0,
      nowMs: 1e12,
      hosts: hostsOfShard(fake.fleet()),
      clusters: fake.fleet().clusters,
      wanted,
      heard,
      ring: buildRing(wanted.pairs),
    },
    readings: wanted.pairs.map((pair) => ({ ...pair, observed: "lost" as const, why: "no reply" })),
    ...{ blind: new Map(), silences: [], runs: [], segments: [], ignored: [] },
  };
  const counts = {
    ...{ buckets: [0, 1, 1, 1, 1, 1, 1], rounds: 1, seconds: 0.2, overruns: 0 },
    probes: { delivered: 0, lost: 9, "not-measured": 0 },
    failures: { disk: 0, webhook: 0, dropped: 0 },
  };
  const own = {
    fleet: 'a "b"\n\\',
    shard: ONLY_SHARD,
    version: "1",
    incoming: new Map([["h1", 3]]),
    outbox: 0,
    intervalMs: 5000,
  };
  return renderMetrics(
    metricsOf({ ...own, question, counts, ...evaluateRound(NO_STANDING, question) }),
    format,
  );
}

describe("promtool", () => {
  it("finds no problem in the metrics", async () => {
    const text = await metricsText("prometheus");

    expect(text).toContain("pointsman_drift_items");
    expect(run(["promtool", "check", "metrics"], text)).toBe("");
  });

  it("reads every series of them as OpenMetrics", async () => {
    const text = await metricsText("openmetrics");
    // It takes only samples that have a time.
    writeFileSync(join(folder, "metrics"), text.replace(/^pointsman_.*$/gm, "$& 1000"));
    const [, block = ""] = run([
      "promtool",
      "tsdb",
      "create-blocks-from",
      "openmetrics",
      "metrics",
      "blocks",
    ]).split("\n");

    expect(Number(block.trim().split(/\s+/).at(-2))).toBe(text.match(/^pointsman_/gm)?.length);
  });
});

describe("systemd-analyze", () => {
  it("finds no problem in the unit, and rates its exposure at 2.5 of 10 or less", () => {
    expect(run(["systemd-analyze", "verify", UNIT])).toBe("");
    expect(run(["systemd-analyze", "security", "--offline=true", "--threshold=25", UNIT])).toContain("OK");
  });
});

describe("Kubernetes", () => {
  it("accepts the manifest without a warning, under the restricted pod security standard", async () => {
    process.env["PATH"] = pathWithKubernetes();
    const server = new ApiServer();
    await server.open();
    onTestFinished(() => server.close());
    const kubectl = (...words: readonly string[]): string => run([...server.kubectl, ...words]);
    kubectl("create", "namespace", "monitoring");
    kubectl("label", "namespace", "monitoring", "pod-security.kubernetes.io/warn=restricted");

    expect(
      kubectl(
        "-n",
        "monitoring",
        "apply",
        "--validate=strict",
        "-f",
        join(ROOT, "deploy", "kubernetes.yaml"),
      ),
    ).toBe("service/pointsman-watch created\nstatefulset.apps/pointsman-watch created");
  });
});
