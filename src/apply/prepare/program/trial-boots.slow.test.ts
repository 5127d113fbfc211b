import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunPolicy } from "#apply/engine/index.js";
import { need, ok } from "#model/index.js";
import { loadFleet } from "#workspace/index.js";
import { controlPlane } from "../../../../test/builders/control-plane.js";
import { type Files, withFiles } from "../../../../test/builders/plan-files.js";
import { writeSite } from "../../../../test/builders/written-site.js";
import { buildRunProgram } from "./build-run-program.js";
import { readReadyPlan } from "./ready-plan.js";

const OLD = controlPlane({ agents: 2, ofHosts: 'macs: { eth0: "MAC" }' });
/** Three servers and two agents, with their files where hosts have them. */
const CLUSTER: Files = Object.fromEntries(
  Object.entries(OLD).map(([path, text]) => [
    path
      .replace(/^\.\/(\w+)\.network/, "$1/etc/systemd/network/lan.network")
      .replace(/^\.\/(\w+)\.yaml/, "$1/etc/rancher/k3s/config.yaml"),
    text
      .replaceAll(/networkd: (\w+)\.network/g, "networkd: $1/etc/systemd/network")
      .replaceAll(/k3s: (\w+)\.yaml/g, "k3s: $1/etc/rancher/k3s/config.yaml")
      .replaceAll("MAC", (_, at) => `52:54:00:00:00:${at.toString(16).slice(-2)}`),
  ]),
);
const ROUTE = "hosts: role=node, routes: { add: [10.9.0.0/16 via 10.0.0.1] }";

/** The hosts in the order of their boots, or the refusal. */
async function chooseFor(entry: string, reboots?: RunPolicy["reboots"], more = ""): Promise<string> {
  const fleetText = `${CLUSTER["pointsman.yaml"]}${more}`;
  const change = `{ version: 1, changes: [{ ${entry} }] }`;
  const site = writeSite({ ...CLUSTER, "pointsman.yaml": fleetText, "change.yaml": change });
  const { stdout } = await site.run("plan --change change.yaml --json");
  return withFiles({ "plan.json": stdout, "pointsman.yaml": fleetText }, (folder) => {
    const ready = need(readReadyPlan(join(folder, "plan.json")));
    const { fleet } = need(loadFleet(join(folder, "pointsman.yaml")));
    const request = {
      runId: "r",
      fleet,
      thisMachine: fleet.operator,
      systems: new Map(),
      openTree: () => ok(null),
    };
    const program = buildRunProgram(ready, { ...request, policy: reboots ? { reboots } : {} });
    return program.ok ? (program.value.boots ?? []).map(({ host }) => host).join(" ") : program.error.message;
  });
}

describe("The hosts to reboot", () => {
  it.each([
    [undefined, ""],
    ["first", "a1 s1"],
    ["all", "a1 a2 s1 s2 s3"],
  ] as const)("with %s are `%s`", async (reboots, hosts) => {
    expect(await chooseFor(ROUTE, reboots)).toBe(hosts);
  });

  it("include a host whose change differs from that of its like", async () => {
    const more = "hosts: a2, routes: { add: [10.8.0.0/16 via 10.0.0.1] }";
    expect(await chooseFor(`${ROUTE} }, { ${more}`, "first")).toBe("a1 a2 s1");
  });

  it("are never the machine that runs Pointsman", async () => {
    expect(await chooseFor(ROUTE, "first", "operator: a1\n")).toBe("a2 s1");
    const alone = ROUTE.replace("role=node", "a1");
    expect(await chooseFor(alone, "all", "operator: a1\n")).toContain("only the machine that runs Pointsman");
  });

  it("are none if a host's old files would no longer work in its cluster", async () => {
    expect(await chooseFor("renumber: { s2: 10.0.0.32 }", "first")).toContain("cannot test `s2`");
  });

  it("are all those whose NICs get new names, which need the option", async () => {
    const rename = "hosts: [a1, a2], rename: { eth0: lan0 }";
    expect(await chooseFor(rename, "first")).toBe("a1 a2");
    expect(await chooseFor(rename)).toContain("use names that NICs get only at a boot");
  });
});
