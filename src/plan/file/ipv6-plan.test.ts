import { describe, expect, it } from "vitest";
import { need } from "#model/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { listIpv6Hosts } from "./ipv6-hosts.js";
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

  it("count as a change of IPv6, unlike files that differ in IPv4 alone", () => {
    const hostsOf = (plan: PlanFile | null): readonly string[] => {
      const read = need(parsePlanFile(renderPlanFile(plan ?? expect.unreachable("no plan")), "plan.json"));
      return listIpv6Hosts(read.plan, read);
    };
    expect(hostsOf(file)).toEqual(["n1"]);
    expect(hostsOf(planned(OLD, OLD.replace("/24", "/23")).file)).toEqual([]);
  });

  it("are refuted if their IPv6 flows are left out", () => {
    const phases = file.phases.map(({ expectedIpv6: _, ...phase }) => phase);
    expect(reproved({ ...file, phases }).kind).toBe("refuted");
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
