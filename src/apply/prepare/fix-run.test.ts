import { expect, it, vi } from "vitest";
import { err, hostId } from "#model/index.js";
import { programWith } from "../../../test/builders/run-examples.js";
import { fleetCluster, lanOf, PLAN_FIX, planWith, runPhases, runStep } from "../../../test/run/run-parts.js";
import { hostsIn, sessionsAnswering } from "../../../test/run/scripted-sessions.js";
import { checkStops, fitToOutage, healthFor } from "./fix-run.js";
import type { PreparedRun } from "./prepare.js";
import type { ApplyRequest } from "./request.js";

const HOSTS = ["up", "changed", "lost"].map(hostId);

it.each([
  [HOSTS, "true", HOSTS, true, []],
  [["up"], "false", ["up", "changed"], false, [["Continuing without `lost`, which cannot be reached."]]],
])(
  "If %j answer and etcd's health is %s, a fix works with %j",
  async (...[answering, health, hosts, keepsQuorum, told]) => {
    const program = programWith({
      hosts: HOSTS,
      phases: runPhases({ steps: [runStep("changed")] }),
      fix: { keepsQuorum: false },
    });
    const sessions = sessionsAnswering(() => `curl\n{"health":${health}}\ncode 0\n`);
    const [tell, leaveOut] = [vi.fn(), vi.fn()];
    const opened = hostsIn(lanOf({}), {
      leaveOut,
      sessionOf: async (host) => (answering.includes(host) ? sessions(host) : err({ why: "silent" })),
    });
    expect(
      await fitToOutage(
        { program, clusters: [fleetCluster(["up"])] } as unknown as PreparedRun,
        opened,
        tell,
      ),
    ).toEqual({ ...program, hosts, fix: { keepsQuorum } });
    expect(tell.mock.calls).toEqual(told);
    expect(leaveOut).toHaveBeenCalledWith(HOSTS.slice(hosts.length));
  },
);

it.each([
  [{}, ["unhealthy", "unhealthy", "unhealthy"]],
  [{ fix: { keepsQuorum: true } }, ["not-measured", "unhealthy", "unhealthy"]],
  [{ fix: { keepsQuorum: false } }, ["not-measured", "healthy", "unhealthy"]],
])("To a run with %j, the nodes, quorum and logs of a broken cluster are %j", async (more, expected) => {
  const measure = healthFor(programWith(more), async () => ({ kind: "unhealthy", what: [] }));
  expect(
    await Promise.all(
      (["all", "quorum", "logs"] as const).map(async (aspect) => (await measure(aspect)).kind),
    ),
  ).toEqual(expected);
});

it.each([
  [["x", "y"], "allowed"],
  [["x"], "stops `y` on `a`"],
  [["x", "y", "z"], "does not stop `z`"],
])("Consent to stop %j of two units: %s", (stopUnits, text) => {
  const stops = ["x", "y"].map((unit) => ({ host: "a", unit, startsAtBoot: false }));
  const checked = checkStops(planWith({ fix: { ...PLAN_FIX, stops } }), {
    stopUnits,
  } as unknown as ApplyRequest);
  expect(checked.ok ? "allowed" : checked.error.message).toContain(text);
});
