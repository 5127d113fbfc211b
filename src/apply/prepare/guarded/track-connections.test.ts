import { describe, expect, it } from "vitest";
import { type Activation, type HostReach, hostId, ok } from "#model/index.js";
import { buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { activationBy, runPhases, runStep } from "../../../../test/run/run-parts.js";
import { hostsIn, sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { buildTracker } from "./track-connections.js";

const node = (address: string) => ({ e0: { on: "lan", addresses: [address] } });
const routes = ["default via 10.0.0.1"];
const sysctls = { ip_forward: 1 };
const STATE = buildSnapshot({
  gw: {
    links: { ...node("10.0.0.1/24"), wan: { addresses: ["192.0.2.2/24"] } },
    routes: ["default via 192.0.2.1"],
    sysctls,
  },
  pc: { links: node("10.0.0.7/24"), routes },
  docker: { links: { ...node("10.0.0.8/24"), docker0: { addresses: ["172.17.0.1/16"] } }, routes, sysctls },
});

/** `pc` has dialled port 5432 of 10.8.0.9. */
const dialled = (port: string): string => `order b\nsocket tcp 0A000007:${port} 0A080009:1538 01 0\nend\n`;

/** The host program says these things before and after the step. A number is an exit code. */
async function run(
  [host, tool]: readonly [string, Activation["tool"]],
  replies: readonly (string | number)[],
  { accepted = [] as readonly string[], laterPort = "C001" } = {},
) {
  const entered: string[] = [];
  const open: HostReach["open"] = async (id) =>
    ok({
      host: id,
      close: async () => {},
      run: async ({ input = "" }) => {
        const reply = replies[entered.push(input) - 1] ?? "";
        const [code, stdout] = typeof reply === "number" ? [reply, ""] : [0, reply];
        return { kind: "ended", code, stdout, stderr: "" };
      },
    });
  const sessionOf = sessionsAnswering((id) =>
    id === "pc" ? dialled(entered.length === 0 ? "C001" : laterPort) : "order b\nend\n",
  );
  const tracker = buildTracker({
    program: { hosts: ["gw", "pc", "docker"].map(hostId) },
    read: { after: STATE },
    hosts: hostsIn(STATE, { reach: { open }, sessionOf }),
    accepted,
  });
  const guarded = { files: [], activations: [activationBy(tool)], checks: [], timeoutSeconds: 9 };
  const faults: string[] = [];
  for (const phase of runPhases({ steps: [runStep(host, [], { guarded })] }))
    faults.push((await tracker.before(phase)).join(), (await tracker.after(phase)).join());
  return { faults, entered };
}

const STOP = expect.stringContaining("--accept untracked:pc");

describe("A step on a host with an idle connection", () => {
  it.each<[Activation["tool"], (string | number)[], unknown[]]>([
    ["ufw", ["tracked", "tracked"], ["", ""]],
    ["ufw", ["untracked", "untracked"], [STOP, ""]],
    ["ufw", ["seen-only", "seen-only"], ["", ""]],
    // The program of release 0.4.0.
    ["ufw", [64, 64], ["", ""]],
    ["command", ["untracked", "seen-only"], ["", STOP]],
    ["command", ["untracked", "tracked"], ["", ""]],
    ["command", ["untracked", "untracked"], ["", ""]],
    ["command", ["seen-only", "seen-only"], ["", ""]],
  ])("by %s, where the host says %j", async (tool, replies, faults) => {
    expect((await run(["pc", tool], replies)).faults).toEqual(faults);
  });

  it.each([{ accepted: ["untracked:pc"] }, { laterPort: "C002" }])("passes with %j", async (given) => {
    expect((await run(["pc", "command"], ["untracked", "seen-only"], given)).faults).toEqual(["", ""]);
  });
});

it("A connection is entered on its router, but not on a neighbour that forwards for containers", async () => {
  expect((await run(["gw", "ufw"], ["tracked"])).entered[0]).toBe("10.0.0.7 49153 10.8.0.9 5432\n");
  expect((await run(["docker", "ufw"], ["tracked"])).entered).toEqual([]);
});
