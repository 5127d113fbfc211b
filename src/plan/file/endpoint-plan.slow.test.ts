import { describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { renderPlanText } from "#output/results/index.js";
import { reprovePlan, reproveRollback } from "#plan/safety/index.js";
import { manualLine } from "#plan/steps/index.js";
import {
  type ControlPlane,
  controlPlane,
  onServers,
  outline,
  reordered,
  storedPlan,
  withChange,
} from "../../../test/builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { checkFiles, planFiles, runbookOf } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";

const VIP = storedPlan(planChangeFile(withChange("vip: 10.0.0.10")));
const RESTARTS = ["s1!", "s2!", "s3!", "s2!", "s3!", "a1!"];

function wordsOf(read: typeof VIP, phase: number): string {
  return viewOf(read.plan).phases[phase - 1]?.steps[0]?.forward.map(manualLine)[0] ?? "";
}

function planTo(after: ControlPlane): ReturnType<typeof planFiles> {
  return planFiles({ ...controlPlane({}, "before"), ...controlPlane(after, "after") });
}

describe("The plan for a virtual address", () => {
  it("brings it up, adds it to each certificate, and only then has members join through it", () => {
    expect([VIP.plan.strategy, ...outline(VIP)]).toEqual(["live", "s1 s2 s3", ...RESTARTS]);
    expect(wordsOf(VIP, 3)).toMatch(
      /^# by hand: write `tls-san\+: \["10.0.0.10"\]` to \S+zz-pointsman.yaml, run/,
    );
    expect(wordsOf(VIP, 5)).toContain("check that it has joined via https://10.0.0.10:6443");
    expect(renderPlanText(viewOf(VIP.plan))).toContain("! k3s: restart with 10.0.0.10");
    expect(reprovePlan(VIP).kind).toBe("proved");
    expect(reproveRollback(VIP)).toEqual([]);
  });

  it("is the same when planned from live state", () => {
    expect(outline(storedPlan(planLiveChange(withChange("vip: 10.0.0.10"))))).toEqual(outline(VIP));
  });

  it("prints a configuration of keepalived for each server, with the others as its peers", () => {
    const peers = [
      ...renderPlanText(viewOf(VIP.plan)).matchAll(/unicast_src_ip (\S+)\s+unicast_peer \{\s+(\S+)\s+(\S+)/g),
    ];
    expect(peers.map((match) => match.slice(1).join(" ").replaceAll("10.0.0.", ""))).toEqual([
      "11 12 13",
      "12 11 13",
      "13 11 12",
    ]);
  });

  it("has a server's own files written in the runbook only after every certificate has the address", () => {
    const page = runbookOf(VIP.plan);
    expect(page.indexOf("s2.yaml")).toBeGreaterThan(page.indexOf("### Phase 5 of 7"));
    expect(page).toContain("# The new /etc/keepalived/keepalived.conf\nssh s3 ");
  });

  it("has one step and one manifest for kube-vip", () => {
    const read = storedPlan(planChangeFile(withChange("vip: 10.0.0.10, vipHolder: kube-vip")));
    const manifest = /kube-vip.yaml for s1:\n(.*?)\n\n/s.exec(renderPlanText(viewOf(read.plan)))?.[1] ?? "";
    const objects = parseAllDocuments(manifest).map((each) => each.toJS());
    expect(outline(read)).toEqual(["s1", ...RESTARTS]);
    expect(objects.map(({ kind }) => kind)).toEqual([
      "ServiceAccount",
      "ClusterRole",
      "ClusterRoleBinding",
      "DaemonSet",
    ]);
    expect(objects[3].spec.template.spec.containers[0].env).toContainEqual({
      name: "address",
      value: "10.0.0.10",
    });
  });

  it("contains only the restarts if the fleet file already names the address", () => {
    expect(
      outline(storedPlan(planChangeFile(withChange("vip: 10.0.0.10", { ofCluster: "vip: 10.0.0.10" })))),
    ).toEqual(RESTARTS);
  });

  it.each([
    {
      name: "a member joins by it before the last certificate",
      order: [1, 2, 3, 5, 4, 6, 7],
      says: "`s3` adds new names to its certificate, in phase 5",
    },
    {
      name: "an agent is first",
      order: [7, 1, 2, 3, 4, 5, 6],
      says: "`a1` restarts as an agent with its new settings in phase 1",
    },
    {
      name: "a server restarts before it has its holder",
      order: [2, 1, 3, 4, 5, 6, 7],
      says: "its service does not have the settings that this step expects",
    },
  ])("is refuted if $name", ({ order, says }) => {
    expect(reprovePlan(reordered(VIP, order))).toMatchObject({
      kind: "refuted",
      problem: expect.stringContaining(says),
    });
  });

  it.each([
    { entry: "vip: 10.0.0.12", says: "`10.0.0.12` is already used by `s2`" },
    { entry: "vip: 10.0.1.10", says: "`10.0.1.10` is not a usable address in any subnet of `s1`" },
    { entry: "vip: 10.0.0.255", says: "`10.0.0.255` is not a usable address in any subnet of `s1`" },
    { entry: "vip: 10.0.0.10", given: { servers: 1 }, says: "at least two servers" },
    { entry: "vip: 10.0.0.12", given: { ofCluster: "vip: 10.0.0.9" }, says: "already used by `s2`" },
    { entry: "vipHolder: kube-vip", says: "`vip`" },
    {
      entry: "vip: 10.0.0.10 }\n  - { hosts: all, mtu: 1400",
      says: "`vip` cannot be combined with other changes",
    },
  ])("is not made for $entry", ({ entry, given, says }) => {
    expect(planChangeFile(withChange(entry, given))).toContain(says);
  });

  it("is the fix for `single-control-plane-endpoint`, unless the servers cannot restart one at a time", () => {
    const fix = (given: ControlPlane) =>
      checkFiles(controlPlane(given)).findings.find(({ rule }) => rule === "single-control-plane-endpoint")
        ?.wayOut;
    const [, changes = ""] = /`(changes: .*?)`/.exec(fix({}) ?? "") ?? [];
    expect(changes).toBe("changes: [{ cluster: c, vip: 10.0.0.15 }]");
    expect(
      storedPlan(planChangeFile({ ...controlPlane(), "change.yaml": `version: 1\n${changes}\n` })).plan
        .strategy,
    ).toBe("live");
    expect(fix({ servers: 2 })).not.toContain("changes:");
  });
});

describe("The plan between two config directories that describe the same network", () => {
  it("restarts each server for a new `tls-san`, and each member for a new `server`", () => {
    expect(outline(storedPlan(planTo({ settings: onServers("tls-san: api.lan\n") })))).toEqual([
      "s1!",
      "s2!",
      "s3!",
    ]);
    expect(outline(storedPlan(planTo({ joinBy: "10.0.0.12" })))).toEqual(["s2!", "s3!", "a1!"]);
  });

  it("points no member at an address that no server has, and does not resolve names", () => {
    expect(planTo({ joinBy: "10.0.0.99" }).outcome.kind).toBe("unknown");
    expect(storedPlan(planTo({ joinBy: "api.lan" })).plan.caveats?.map(({ kind }) => kind)).toContain(
      "setting",
    );
  });
});
