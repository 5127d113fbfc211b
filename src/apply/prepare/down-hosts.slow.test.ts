import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { err, ok } from "#model/index.js";
import { downSiteFiles, saveSnapshot } from "../../../test/builders/down-site.js";
import { need, saveFiles } from "../../../test/builders/saved-fleet.js";
import { runHere } from "../../../test/cli/in-process.js";
import { continueWithout } from "./continue-without.js";
import { fitToDownHosts } from "./down-hosts.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { type PreparedRun, prepareRun } from "./prepare.js";
import type { ApplyRequest } from "./request.js";

const ROUTE = "{ hosts: [a1], routes: { add: [{ to: 10.50.0.0/24, via: 10.10.0.1 }] } }";
const MOVE = "{ renumber: { a1: 10.10.0.31 } }";

async function prepare(entry: string, down: readonly string[] = []): Promise<PreparedRun> {
  const folder = saveFiles({ ...downSiteFiles(), "change.yaml": `version: 1\nchanges: [${entry}]\n` });
  saveSnapshot(folder, "state", down);
  const inputs = ["--fleet", "pointsman.yaml", "--snapshot", "state", "--change", "change.yaml"];
  await runHere(folder, ["plan", ...inputs, "-o", "plan.json"]);
  const request: Partial<ApplyRequest> = {
    planPath: join(folder, "plan.json"),
    fleetPath: join(folder, "pointsman.yaml"),
    reach: { kind: "ssh", configFile: null },
    policy: {},
    configuration: null,
    systems: new Map(),
    skippedChecks: [],
    window: null,
    guarded: true,
    clock: { now: () => "2026-01-01T00:00:00Z", monotonicMs: () => 0, sleep: async () => undefined },
  };
  return need(await prepareRun(request as ApplyRequest));
}

function hostsWithout(silent: readonly string[], login?: "denied"): OpenedHosts {
  const session = { run: async () => ({ kind: "lost", why: "" }) as const, close: async () => undefined };
  const hosts: Partial<OpenedHosts> = {
    sessionOf: async (host) =>
      silent.includes(host) ? err({ why: "no", ...(login && { login }) }) : ok(session),
  };
  return hosts as OpenedHosts;
}

function cellsOf({ baseline, phases }: RunProgram): readonly string[] {
  return [baseline, ...phases.map(({ expected }) => expected)].flat().flatMap(({ from, to }) => [from, to]);
}

describe("A run whose plan was made while all hosts answered", () => {
  it("restarts an agent without another agent and a server that have gone down", async () => {
    const { program, down } = need(await fitToDownHosts(await prepare(MOVE), hostsWithout(["a2", "s3"])));
    expect(down?.map(({ host }) => host)).toEqual(["a2", "s3"]);
    expect(program.hosts).toEqual(["a1", "gw", "pc", "s1", "s2"]);
    expect(cellsOf(program)).toContain("10.10.0.12");
    for (const gone of ["a2", "s3", "10.10.0.22", "10.10.0.13"]) expect(cellsOf(program)).not.toContain(gone);
    expect(program.phases[0]?.turns).toMatchObject([
      { servers: [{ host: "s1" }, { host: "s2" }], members: ["s1", "s2", "s3"] },
    ]);
  });

  it.each([
    [["gw"], ROUTE, /^`gw` does not answer, and the traffic from .* goes through it/],
    [["s2", "s3"], ROUTE, /etcd has no quorum \(1 of 3/],
    [["s3"], "{ hosts: [s1], dns: { servers: [10.10.0.1] } }", /may take `s1` down too/],
  ])("does not begin without %j, and says why", async (silent, entry, why) => {
    const fitted = await fitToDownHosts(await prepare(entry), hostsWithout(silent));
    expect(fitted).toMatchObject({ ok: false, error: { message: expect.stringMatching(why) } });
  });

  it("keeps a host that it changes, and one that rejects the login", async () => {
    const prepared = await prepare(ROUTE);
    for (const hosts of [hostsWithout(["a1"]), hostsWithout(["a2"], "denied")])
      expect(need(await fitToDownHosts(prepared, hosts)).program.hosts).toEqual(prepared.program.hosts);
  });

  it("is continued without a silent host, unless that is needed", async () => {
    const { program, clusters, ready } = await prepare(ROUTE);
    const read = { plan: ready.plan, ...ready.ends, isIntact: true, missing: [] };
    const without = (host: string) => continueWithout({ program, read, clusters }, hostsWithout([host]));
    expect((await without("s3")).program.hosts).not.toContain("s3");
    expect(await without("gw")).toMatchObject({
      program,
      notes: [expect.stringContaining("goes through it")],
    });
  });
});

describe("A run whose plan was made while a host was down", () => {
  it("counts that host when another etcd member goes down", async () => {
    const fitted = await fitToDownHosts(await prepare(ROUTE, ["s3"]), hostsWithout(["s2", "s3"]));
    expect(fitted).toMatchObject({ ok: false, error: { message: expect.stringContaining("1 of 3") } });
  });

  it("does not begin if the host is back and would be cut off", async () => {
    const prepared = await prepare("{ hosts: [gw], renumber: { from: 10.20.0.0/24, to: 10.21.0.0/24 } }", [
      "pc",
    ]);
    expect((await fitToDownHosts(prepared, hostsWithout(["pc"]))).ok).toBe(true);
    expect(await fitToDownHosts(prepared, hostsWithout([]))).toMatchObject({
      ok: false,
      error: { kind: "altered", message: expect.stringContaining("`pc`") },
    });
  });
});
