import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { noteBaseline } from "./baseline.js";
import { evaluateKubernetes } from "./evaluate-kubernetes.js";
import { evaluateLogs } from "./evaluate-logs.js";
import { evaluateUnits } from "./evaluate-units.js";
import { parseKubernetes } from "./kubernetes.js";
import { parseLogs } from "./logs.js";
import { parseUnits } from "./units.js";

const HOST = hostId("s1");

describe("Units of a host", () => {
  const seen = parseUnits(
    "clock 1700000000\nunit active k3s.service\nunit failed k3s-agent.service\nunit  odd.service\n",
  );

  it("are read with its clock", () => {
    expect(seen).toEqual({
      kind: "seen",
      clock: 1_700_000_000,
      states: new Map([
        ["k3s.service", "active"],
        ["k3s-agent.service", "failed"],
        ["odd.service", "unknown"],
      ]),
    });
  });

  it.each([
    ["clock 1\nno-systemctl\n", "the host has no systemctl"],
    ["", "the host returned unexpected output"],
  ])("are not measured: %j", (stdout, why) => {
    expect(parseUnits(stdout)).toEqual({ kind: "not-measured", why });
  });

  const baseline = { members: [], clocks: {}, units: { s1: ["k3s.service"] }, kubernetes: {} };

  it("must be running if they ran before or were stopped", () => {
    const services = [{ host: HOST, units: ["k3s-agent.service"] }];
    expect(evaluateUnits({ host: HOST, seen, services: [], baseline })).toEqual({ kind: "healthy" });
    expect(evaluateUnits({ host: HOST, seen, services, baseline })).toEqual({
      kind: "unhealthy",
      what: ["`k3s-agent.service` on `s1` is `failed`, not `active`."],
    });
  });

  it("must be running without a baseline if k3s is installed", () => {
    expect(evaluateUnits({ host: HOST, seen, services: [], baseline: null }).kind).toBe("unhealthy");
  });

  it("are not required on a host without systemd, unless they ran there", () => {
    const blind = { kind: "not-measured", why: "the host has no systemctl" } as const;
    expect(evaluateUnits({ host: hostId("r"), seen: blind, services: [], baseline })).toEqual({
      kind: "healthy",
    });
    expect(evaluateUnits({ host: HOST, seen: blind, services: [], baseline })).toEqual({
      kind: "not-measured",
      why: "Cannot query the systemd units on `s1`: the host has no systemctl",
    });
  });
});

describe("What the API server says", () => {
  it("lacks nodes that were there before: another cluster, or a node that was thrown out", () => {
    const view = parseKubernetes("seen\nnode other-1 True\n\n");
    const baseline = (known: readonly string[]) => ({
      members: [],
      clocks: {},
      units: {},
      kubernetes: { home: { known, nodes: ["s3"], pods: [] } },
    });
    const home = { name: "home" } as Parameters<typeof evaluateKubernetes>[0];
    expect(evaluateKubernetes(home, view, baseline(["other-1"]))).toMatchObject({ kind: "healthy" });
    expect(evaluateKubernetes(home, view, baseline(["s1", "s2", "s3"]))).toEqual({
      kind: "unhealthy",
      what: ["Nodes in cluster `home` are no longer Ready: `s1`, `s2`."],
    });
  });

  it("lists unhealthy nodes and pods", () => {
    const stdout =
      "seen\nnode s1 True\nnode s2 False\nnode s3 Unknown\n\npod a/run Running true true\npod a/half Running true false\npod a/done Succeeded false\npod a/wait Pending\npod a/gone Failed false\n";
    expect(parseKubernetes(stdout)).toEqual({
      kind: "seen",
      nodes: ["s1", "s2", "s3"],
      unreadyNodes: ["s2", "s3"],
      pods: Object.entries({
        "a/run": true,
        "a/half": false,
        "a/done": true,
        "a/wait": false,
        "a/gone": false,
      }).map(([name, isWell]) => ({ name, controller: name, isWell })),
    });
  });

  const [UP, DOWN] = ["Running true", "Running false"];
  const web = (name: string, state: string, hash = "h1"): string =>
    `${name}/ReplicaSet/web-${hash}/${hash} ${state}`;

  it.each([
    ["a CronJob fails again", ["r-1/Job/r-100/ Failed"], ["r-2/Job/r-105/ Failed"], "healthy"],
    ["a running Job fails", [`r/Job/r/ ${UP}`], ["r/Job/r/ Failed"], "healthy"],
    ["an unhealthy pod has a new name", [web("a", DOWN)], [web("b", DOWN)], "healthy"],
    ["a workload is scaled down", [web("a", UP), web("b", UP)], [web("a", UP)], "healthy"],
    ["a workload is scaled up", [web("a", UP)], [web("a", UP), web("b", "Pending")], "healthy"],
    ["a replacement is not ready", [web("a", UP)], [web("b", DOWN)], "unhealthy"],
    ["a new revision is not ready", [web("a", UP)], [web("b", DOWN, "h2")], "unhealthy"],
    ["an unmanaged pod stops", [`a/// ${UP}`], [`a/// ${DOWN}`], "unhealthy"],
    [
      "one static pod fails as another starts",
      [`a/Node/n/ ${UP}`],
      [`a/Node/n/ ${DOWN}`, `b/Node/n/ ${UP}`],
      "unhealthy",
    ],
  ])("is evaluated by controller: %s", (_, before, after, kind) => {
    const viewOf = (pods: readonly string[]) => parseKubernetes(["seen", ...pods].join("\npod ns/"));
    const baseline = noteBaseline({
      members: new Map(),
      units: new Map(),
      views: new Map([["home", viewOf(before)]]),
    });
    const home = { name: "home" } as Parameters<typeof evaluateKubernetes>[0];
    expect(evaluateKubernetes(home, viewOf(after), baseline).kind).toBe(kind);
  });

  it.each([
    ["absent\n", { kind: "absent" }],
    ["failed\n", { kind: "not-measured", why: "kubectl got no response from the API server" }],
    ["", { kind: "not-measured", why: "kubectl got no response from the API server" }],
  ])("is nothing: %j", (stdout, expected) => {
    expect(parseKubernetes(stdout)).toEqual(expected);
  });
});

describe("The journal of a host", () => {
  it("is reported as phrases and counts, never as lines", () => {
    const logs = parseLogs(
      "read\n0 lost leader\n12 prober detected unhealthy status\n3 K10secret::server:token\n1 peer became inactive\n",
    );
    expect(evaluateLogs(HOST, logs)).toEqual({
      kind: "unhealthy",
      what: [
        "The Kubernetes log on `s1` has 12 lines with `prober detected unhealthy status`.",
        "The Kubernetes log on `s1` has 1 line with `peer became inactive`.",
      ],
    });
  });

  it.each([
    "waiting for ReadIndex response took too long",
    "timed out waiting for read index response",
    "lost TCP streaming connection with remote peer",
    "leader failed to send out heartbeat on time",
    "lost leader",
    "etcdserver: request timed out",
    "etcdserver: no leader",
  ])("is unhealthy with `%s`", (phrase) => {
    expect(evaluateLogs(HOST, parseLogs(`read\n1 ${phrase}\n`)).kind).toBe("unhealthy");
  });

  it.each([
    ["no-journalctl\n", "the host has no journalctl", true],
    ["no-right\n", "permission denied; add the user to the group `systemd-journal`", true],
    ["failed\n", "journalctl failed", false],
    ["", "journalctl failed", false],
  ])("is not measured: %j", (stdout, why, isHopeless) => {
    expect(evaluateLogs(HOST, parseLogs(stdout))).toEqual({
      kind: "not-measured",
      why: `Cannot read the systemd journal on \`s1\`: ${why}`,
      isHopeless,
    });
  });
});
