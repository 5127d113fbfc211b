import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { type ControlPlane, onServers, withChange } from "../../../../test/builders/control-plane.js";
import { planChangeFile } from "../../../../test/builders/plan-change-file.js";
import { guideToCilium } from "./guide.js";

function guideFor(entry: string, given: ControlPlane = {}) {
  const result = planChangeFile(withChange(entry, given));
  if (typeof result === "string") throw new Error(result);
  return { outcome: result.outcome.kind, guide: guideToCilium(result.change.before, result.change.after) };
}

const { outcome, guide } = guideFor("flannelBackend: none");

describe("The steps from flannel to Cilium", () => {
  it("come with a refusal, and say that they are not proved", () => {
    expect(outcome).toBe("refused");
    expect(guide?.warning).toMatch(/not proved/);
  });

  it("move agents before servers, turn flannel off on servers before agents, and warn of a bare majority", () => {
    expect(guide?.steps[2]?.text).toContain("`a1`, `s1`, `s2`, `s3`");
    expect(guide?.steps[2]?.standsStill).toContain("quorum");
    expect(guide?.steps[4]?.text).toMatch(/^On `s1`, `s2`, `s3`, one at a time.*Then restart k3s on `a1`/);
  });

  it("give Cilium a network that the cluster does not use", () => {
    const own = guideFor("flannelBackend: none", {
      settings: onServers("cluster-cidr: 10.44.0.0/15\n"),
    }).guide;
    const values = parse(/<<'EOF'\n(.*)\nEOF/s.exec(own?.steps[0]?.commands.join("\n") ?? "")?.[1] ?? "");
    expect(values.ipam.operator.clusterPoolIPv4PodCIDRList).toEqual(["10.46.0.0/16"]);
  });

  it("are commands that a shell can read", () => {
    const input = guide?.steps.flatMap(({ commands }) => commands).join("\n");
    expect(spawnSync("sh", ["-n"], { input, encoding: "utf8" })).toMatchObject({ status: 0, stderr: "" });
  });

  it("are not given for a move from another CNI to flannel", () => {
    expect(
      guideFor("flannelBackend: vxlan", { settings: onServers("flannel-backend: none\n") }).guide,
    ).toBeNull();
  });
});
