import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openNetwork } from "#commands/index.js";
import { foldOverlays, hostId, mapHosts, need, writeOutSnapshot } from "#model/index.js";
import { findPlan } from "#plan/planner/index.js";
import { evaluateNetwork } from "#plan/review/index.js";
import { reprovePlan, reproveRollback } from "#plan/safety/index.js";
import { manualLine } from "#plan/steps/index.js";
import {
  controlPlane,
  onServers,
  outline,
  reordered,
  storedPlan,
  withChange,
} from "../../../test/builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { type Files, planFiles, withFiles } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";
import { planBetween } from "../../../test/builders/proved-plan.js";

const HOST_GW = { settings: onServers("flannel-backend: host-gw\n") };
const THERE = storedPlan(planChangeFile(withChange("flannelBackend: host-gw")));
const BACK = storedPlan(planChangeFile(withChange("flannelBackend: vxlan", HOST_GW)));
const NODE_BY_NODE = ["a1", "s1!", "s2!", "s3!", "a1!", "s1 s2 s3 a1"];

function expectedOf({ plan }: typeof THERE, from: string, to: string): readonly string[] {
  return plan.phases.map(({ expected }) =>
    String(expected.find((one) => one.from === from && one.to === to)?.after),
  );
}

describe("The plan for a new flannel backend", () => {
  it.each([
    { name: "to host-gw", read: THERE },
    { name: "to VXLAN", read: BACK },
  ])(
    "$name is live: servers one at a time, then agents, and pods reach each other throughout",
    ({ read }) => {
      expect([read.plan.strategy, ...outline(read)]).toEqual(["live", ...NODE_BY_NODE]);
      expect(new Set(expectedOf(read, "s1", "10.42.3.1"))).toEqual(new Set(["delivered"]));
      expect(new Set(expectedOf(read, "a1", "10.42.0.1"))).toEqual(new Set(["delivered"]));
      expect(reprovePlan(read).kind).toBe("proved");
      expect(reproveRollback(read)).toEqual([]);
    },
  );

  it("expects `flannel.1` to reply from the restart that creates it, and after the one that leaves it behind", () => {
    expect(expectedOf(THERE, "s1", "10.42.1.0").at(-1)).toBe("delivered");
    expect(expectedOf(BACK, "s1", "10.42.1.0").indexOf("delivered")).toBe(2);
  });

  it("restarts an agent during rollback only once the servers have their old backend again", () => {
    const waysBack = viewOf(THERE.plan).phases.map(
      ({ steps }) => steps.find(({ host }) => host === "a1")?.rollback.map(manualLine)[0] ?? "",
    );
    expect(waysBack.map((words) => words.includes("systemctl restart k3s-agent")).indexOf(true)).toBe(0);
    expect(waysBack[4]).toMatch(/^# automatic/);
  });

  it("reports what the mixed cluster relies on, and what is left afterwards", () => {
    const said = ({ plan }: typeof THERE) =>
      plan.caveats?.filter(({ kind }) => kind === "backend").map(({ message }) => message);
    expect(said(THERE)).toEqual([
      expect.stringContaining("Do not reboot"),
      expect.stringContaining("`flannel.1` stays"),
    ]);
    expect(said(BACK)?.[1]).toContain("kubectl rollout restart");
    expect(THERE.plan.caveats?.map(({ kind }) => kind)).not.toContain("setting");
  });

  it("restarts each of three servers whose flags are in their units", () => {
    const units = ["s1", "s2", "s3"].map((host) => [
      `${host}.service`,
      "[Service]\nExecStart=/usr/local/bin/k3s \\\n  server\n",
    ]);
    const files = withChange("flannelBackend: host-gw", { agents: 0 });
    const fleet = files["pointsman.yaml"]?.replaceAll(/(k3s: s\d)\.yaml/g, "$1.service") ?? "";
    const read = storedPlan(
      planChangeFile({ ...files, ...Object.fromEntries(units), "pointsman.yaml": fleet }),
    );
    expect(outline(read)).toEqual(["s1!", "s2!", "s3!", "s1 s2 s3"]);
    expect(read.plan.phases[0]?.steps[0]?.operations[0]?.command).toMatch(/^# k3s: restart .* host-gw;/);
    expect(viewOf(read.plan).phases[0]?.steps[0]?.forward.map(manualLine)[0]).toContain(
      "systemctl daemon-reload && systemctl restart k3s",
    );
  });

  it("is the same when planned from live state", () => {
    const phases = outline(storedPlan(planLiveChange(withChange("flannelBackend: host-gw"))));
    expect(phases.slice(0, -1)).toEqual(NODE_BY_NODE.slice(0, -1));
  });

  it("leaves a state in which the tunnel is known to be left over, and nothing is wrong", () => {
    const hosts = [...writeOutSnapshot(THERE.after).hosts].map(
      ([id, { owners: _, ...host }]) => [id, host] as const,
    );
    const snapshot = { ...THERE.after, hosts: new Map(hosts) };
    expect(foldOverlays(snapshot).hosts.get(hostId("s1"))?.overlay?.table.backend).toBe("host-gw");
    const opened = withFiles(controlPlane(HOST_GW), (folder) =>
      openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder, nix: "never" }),
    );
    const findings = opened.ok
      ? evaluateNetwork({ ...opened.value, snapshot, booted: opened.value.snapshot })
      : [];
    expect(findings.map(({ rule }) => rule)).toEqual(["single-control-plane-endpoint"]);
    expect(planBetween(snapshot, snapshot)?.result).toBe("nothing-to-do");
  });

  it("needs a full stop under a strict reverse-path filter: the two nodes of a pair do not change their routes at once", () => {
    const strict = { agents: 0, ofHosts: "sysctls: { net.ipv4.conf.all.rp_filter: 1 }" };
    const files = withChange("flannelBackend: host-gw", strict);
    expect(planChangeFile(files)).toMatchObject({
      outcome: { name: "needs-full-stop", tried: [{ strategy: "live", outcome: "impossible" }, {}] },
      objections: [{ name: "needs-full-stop", isWaivable: false }],
      file: null,
    });
    expect(storedPlan(planChangeFile(files, "full-stop")).plan.strategy).toBe("full-stop");
  });

  it("needs a full stop if the MTU shrinks too, or etcd cannot spare a member", () => {
    const after = Object.entries(controlPlane(HOST_GW, "after")).map(([path, text]) => [
      path,
      path.endsWith(".network") ? `${text}[Link]\nMTUBytes=1400\n` : text,
    ]);
    const smaller = { ...controlPlane({}, "before"), ...Object.fromEntries(after) };
    const two = withChange("flannelBackend: host-gw", { servers: 2 });
    const refusal = { outcome: { kind: "refused", why: expect.stringContaining("--strategy full-stop") } };
    expect([planFiles(smaller), planChangeFile(two)]).toMatchObject([refusal, refusal]);
    const stopped = { file: { strategy: "full-stop" } };
    expect([planFiles(smaller, "full-stop"), planChangeFile(two, "full-stop")]).toMatchObject([
      stopped,
      stopped,
    ]);
  });

  it("names the node whose entries are not those of flannel, if that prevents a change node by node", () => {
    const open = (files: Files) =>
      withFiles(files, (folder) => {
        const [file, tree] = [join(folder, "pointsman.yaml"), join(folder, "side")];
        return need(openNetwork({ kind: "fleet", file, tree }));
      });
    const [before, after] = [open(controlPlane({}, "side")), open(controlPlane(HOST_GW, "side"))];
    const foreign = mapHosts(writeOutSnapshot(before.snapshot), (host) =>
      host.id === "a1" ? { ...host, fdb: host.fdb.map((entry) => ({ ...entry, isStatic: true })) } : host,
    );
    const ends = { before: foreign, after: after.snapshot, clusters: before.fleet?.clusters ?? [] };
    expect(JSON.stringify(findPlan({ ...ends, invariants: [], strategies: ["live"] }))).toContain(
      "because `a1` lacks flannel's routes",
    );
  });

  it("is refuted if an agent restarts before the last server", () => {
    expect(reprovePlan(reordered(THERE, [1, 2, 3, 5, 4, 6]))).toMatchObject({
      kind: "refuted",
      problem:
        "`a1` restarts as an agent with its new settings in phase 4. That must wait until `s3` restarts as a server with its new settings, in phase 5.",
    });
  });
});
