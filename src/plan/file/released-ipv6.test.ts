import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { fixedIpv6, hostId, need } from "#model/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { renderAction } from "#plan/steps/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { comparePlanParts } from "./compare-ends.js";
import { parsePlanFile, type ReadPlan } from "./read.js";
import { replayPlan } from "./replay.js";
import { listRunSteps, stopsFor } from "./run-steps.js";

function open(name: string): ReadPlan {
  return need(
    parsePlanFile(
      readFileSync(join(import.meta.dirname, `fixtures/unproved-ipv6-${name}.json`), "utf8"),
      name,
    ),
  );
}

describe("An older plan with IPv6 beside its operations", () => {
  const read = open("prefix");
  const { ipv6 = [] } = read.plan;

  it.each(["prefix", "vlan"])("is proved again: %s", (name) => {
    expect(reprovePlan(open(name)).kind).toBe("proved");
  });

  it("runs the commands that it lists, and has their addresses at its ends", () => {
    const replay = replayPlan(read);
    const steps = listRunSteps(read.plan, replay).flat();
    expect(
      steps.map(({ forward, rollback }) => [forward.map(renderAction), rollback.map(renderAction)]),
    ).toEqual(ipv6.map(({ commands, revert }) => [commands, revert]));
    expect(Object.values(replay.ends).map(({ hosts }) => fixedIpv6(hosts.get(hostId("n1"))))).toMatchObject([
      [{ ip: "fd00::2" }],
      [{ ip: "fd01::2" }],
    ]);
  });

  it.each([
    ["a foreign command", (lines: string[]) => [...lines, "ip -6 addr flush dev e0"]],
    ["a missing command", (lines: string[]) => lines.slice(1)],
  ])("is refuted with %s", (_, edit) => {
    const plan = { ...read.plan, ipv6: ipv6.map((each) => ({ ...each, revert: edit(each.revert) })) };
    expect(reprovePlan({ ...read, plan }).kind).toBe("refuted");
  });

  it("moves a waiting host to a VLAN with the others, and does not stop it for that", () => {
    const vlan = open("vlan");
    const waiting = listRunSteps(vlan.plan, replayPlan(vlan))[1]?.filter(({ host }) => host === "n2") ?? [];
    expect(waiting.flatMap(({ forward }) => forward.map(renderAction))).toEqual([
      "ip -6 addr add fd00::3/64 dev e0.20 nodad",
      "ip -6 addr del fd00::3/64 dev e0",
    ]);
    expect(
      stopsFor(
        "rolling-stop",
        waiting.map((step) => ({ ...step, keepsRunning: false })),
      )(hostId("n2")),
    ).toBe(false);
  });

  it.each([
    ["fd01", []],
    ["fd02", ["target"]],
  ])("is compared with files that lead to %s", (target, parts) => {
    const textOf = (network: string, number: number): string =>
      `auto e0\niface e0 inet static\n address 10.0.0.${number}/24\n${number > 1 ? " gateway 10.0.0.1\n" : ""}iface e0 inet6 static\n address ${network}::${number}/64\n${number > 1 ? ` gateway ${network}::1\n` : ""}`;
    const { file } = planFiles({
      "pointsman.yaml": `version: 1
name: t
hosts:
  gw: { os: debian, sysctls: { net.ipv6.conf.all.forwarding: 1 }, configuration: [{ ifupdown: gw }] }
  n1: { os: debian, configuration: [{ ifupdown: n1 }] }
segments: { lan: { ports: [{ host: gw, link: e0 }, { host: n1, link: e0 }] } }`,
      ...{ "before/gw": textOf("fd00", 1), "before/n1": textOf("fd00", 2) },
      ...{ "after/gw": textOf(target, 1), "after/n1": textOf(target, 2) },
    });
    expect(file && comparePlanParts(read.plan, file, ["start", "target"]).map(({ part }) => part)).toEqual(
      parts,
    );
  });
});
