import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { fixedIpv6, hostId, need } from "#model/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { renderAction } from "#plan/steps/index.js";
import { listIpv6Hosts } from "./ipv6-hosts.js";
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

  it("is never proved, whichever release it names, since those commands would run unproved", () => {
    expect(reprovePlan(read)).toMatchObject({ kind: "refuted", problem: expect.stringContaining("`ipv6`") });
  });

  it("shows the commands that it lists, and has their addresses at its ends", () => {
    const replay = replayPlan(read);
    expect(listIpv6Hosts(read.plan, read)).toEqual(["gw", "n1"]);
    const steps = listRunSteps(read.plan, replay).flat();
    expect(
      steps.map(({ forward, rollback }) => [forward.map(renderAction), rollback.map(renderAction)]),
    ).toEqual(ipv6.map(({ commands, revert }) => [commands, revert]));
    expect(Object.values(replay.ends).map(({ hosts }) => fixedIpv6(hosts.get(hostId("n1"))))).toMatchObject([
      [{ ip: "fd00::2" }],
      [{ ip: "fd01::2" }],
    ]);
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
});
