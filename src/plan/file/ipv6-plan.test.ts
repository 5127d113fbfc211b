import { describe, expect, it } from "vitest";
import { need } from "#model/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { parsePlanFile } from "./read.js";
import { renderPlanFile } from "./render.js";
import type { PlanFile } from "./schema.js";
import { digestOf } from "./seal.js";

const FLEET = `version: 1
name: t
hosts: { n1: { os: ubuntu, configuration: [{ netplan: n1.yaml }] } }
segments: { lan: { ports: [{ host: n1, link: eth0 }] } }
`;

function netplan(addresses: string, more = ""): string {
  return `network: { version: 2, ethernets: { eth0: { addresses: [${addresses}]${more} } } }\n`;
}

const OLD = netplan("10.0.0.1/24, 'fd00::1/64'", ", gateway6: 'fd00::9'");
const NEW = netplan("10.0.0.1/24, 'fd01::1/64'", ", gateway6: 'fd01::9'");

function planned(before: string, after: string): ReturnType<typeof planFiles> {
  return planFiles({ "pointsman.yaml": FLEET, "before/n1.yaml": before, "after/n1.yaml": after });
}

function reproved(plan: PlanFile): ReturnType<typeof reprovePlan> {
  const json = JSON.parse(renderPlanFile(plan));
  return reprovePlan(need(parsePlanFile(JSON.stringify({ ...json, digest: digestOf(json) }), "plan.json")));
}

describe("Files that differ in IPv6 alone", () => {
  const file = planned(OLD, NEW).file ?? expect.unreachable("no plan");

  it("give a proved plan with its IPv6 flows under their own key, and a gap for the old address", () => {
    expect(file.caveats?.map(({ kind }) => kind)).not.toContain("ipv6");
    expect(file.gaps).toMatchObject([{ cause: "address-removed", addresses: ["fd00::1"] }]);
    expect(file.phases.flatMap(({ expected }) => expected).filter(({ to }) => to.includes(":"))).toEqual([]);
    expect(file.phases.at(-1)?.expectedIpv6?.find(({ to }) => to === "fd01::1")?.after).toEqual([
      "delivered",
    ]);
    expect(reproved(file).kind).toBe("proved");
  });

  it("still list their settings and commands under the key `ipv6`", () => {
    expect(file.ipv6).toMatchObject([
      {
        before: [{ address: "fd00::1" }, { destination: "default", gateway: "fd00::9" }],
        after: [{ address: "fd01::1" }, { destination: "default", gateway: "fd01::9" }],
        commands: expect.arrayContaining(["ip -6 addr del fd00::1/64 dev eth0"]),
        revert: expect.arrayContaining(["ip -6 addr del fd01::1/64 dev eth0"]),
      },
    ]);
  });

  it.each<[string, Partial<PlanFile>]>([
    ["their IPv6 flows are left out", { phases: file.phases.map(({ expectedIpv6: _, ...phase }) => phase) }],
    ["that list has other commands", { ipv6: (file.ipv6 ?? []).map((each) => ({ ...each, revert: [] })) }],
    ["that list poses as an older one", { ipv6: (file.ipv6 ?? []).map(({ isSummary: _, ...each }) => each) }],
  ])("are refuted if %s", (_, edit) => {
    expect(reproved({ ...file, ...edit }).kind).toBe("refuted");
  });

  it("keep their IPv6 flows if only differences are stored", () => {
    const phases = file.phases.flatMap((phase) => [phase, { ...phase, expectedIsDifference: true as const }]);
    const text = renderPlanFile({ ...file, phases });
    expect(JSON.parse(text).phases[1].expectedIpv6).toEqual([]);
    expect(need(parsePlanFile(text, "plan.json")).plan.phases).toEqual(phases);
  });
});

it("has nothing to do if the same IPv6 settings are written differently", () => {
  expect(planned(OLD, OLD.replace("fd00::1/64", "FD00:0::0001/64")).outcome.kind).toBe("nothing-to-do");
});
