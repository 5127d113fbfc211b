import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { need, type Result, type Snapshot } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { buildPlanFile, renderPlanFile } from "#plan/file/index.js";
import { findPlan } from "#plan/planner/index.js";
import {
  type RulesSketch,
  routedIpv6,
  twoRouters,
  withRules,
} from "../../../../test/builders/firewall-builder.js";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  cellNamed,
  changeBy,
  hostIn,
  lanOf,
  onLan,
  partOf,
  plannedPhase,
  readyFrom,
  readyWith,
  runPhases,
  withFields,
} from "../../../../test/run/run-parts.js";
import { expectProbed, findGateProbes } from "../gate-probes/gate-probes.js";
import { probeUses } from "../gate-probes/use-cells.js";
import { buildRunProgram } from "../program/build-run-program.js";
import { readReadyPlan } from "../program/ready-plan.js";
import { evaluateLiveFilters } from "./live-filters.js";

const network = (router: "r" | "s", rules: Readonly<Record<string, RulesSketch>> = {}) =>
  withRules(twoRouters(router, router, { cni0: {} }), rules);

function valueIn<T>(result: Result<T, unknown>): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

/** Two nodes move to a new router, planned as if no host had rules. */
function prepared() {
  const ends = { before: network("r"), after: network("s") };
  const outcome = findPlan({ ...ends, clusters: [], invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved") throw new Error(outcome.kind);
  const text = renderPlanFile(
    buildPlanFile(outcome, { ...ends, version: "", fleet: null, from: "", to: "", assumptions: [] }),
  );
  const ready = valueIn(
    withFiles({ "plan.json": text }, (folder) => readReadyPlan(join(folder, "plan.json"))),
  );
  const openTree = () => expect.unreachable();
  return {
    ready,
    program: valueIn(
      buildRunProgram(ready, {
        runId: "r",
        fleet: null,
        policy: { persist: "never" },
        openTree,
        systems: new Map(),
      }),
    ),
  };
}

describe("The rules that hosts have when a plan is applied", () => {
  it.each([
    ["-P FORWARD DROP", "`a` to `10.0.2.2` breaks after the change; s: the policy DROP of `FORWARD`"],
    [
      "-A FORWARD -p tcp -m conntrack --ctstate INVALID -j DROP",
      "on TCP port 6443 breaks in phase 1; s: `-A FORWARD -p tcp",
    ],
  ])("refuse it if it does not hold with them: %s", (rule, words) => {
    const evaluated = evaluateLiveFilters(prepared(), network("r", { s: [rule] }));
    expect(!evaluated.ok && JSON.stringify(evaluated.error)).toContain(words);
  });

  it.each([
    ["-A INPUT -p icmp --icmp-type 8 -j DROP", "lost"],
    ["-A INPUT -m geoip -j DROP", "delivered"],
  ])("say what the gates expect, as far as they are known: %s", (rule, expected) => {
    const { program } = valueIn(evaluateLiveFilters(prepared(), network("r", { b: [rule] })));
    for (const cells of [program.baseline, program.phases[0]?.expected])
      expect(cells).toContainEqual({ from: "a", to: "10.0.2.2", expected });
  });
});

describe("The gates of a run", () => {
  it("expect the cluster connections that succeeded before it", () => {
    const { ready, program } = prepared();
    const cells = probeUses(ready, program, new Map()).baseline;
    const readings = cells.map(
      (cell) => ({ cell, observed: cell.to === "10.0.2.2:6443" ? "delivered" : "lost", why: "" }) as const,
    );
    expect(cells).toHaveLength(10);
    expect(
      expectProbed(program, findGateProbes(ready, program), readings).phases.flatMap(({ expected }) =>
        expected.filter(({ to }) => to.includes(":")),
      ),
    ).toEqual([{ from: "a", to: "10.0.2.2:6443", expected: "delivered" }]);
    expect(probeUses(ready, { ...program, strategy: "full-stop" }, new Map()).baseline).toEqual([]);
  });
});

describe("A plan that knew of a rule against pings", () => {
  const sketch = { a: onLan("10.0.0.1/24"), b: onLan("10.0.0.2/24") };
  const planned = withRules(sketch, { b: ["-A INPUT -p icmp -j DROP"] });
  const filter = {
    issue: { code: "t/filter", severity: "unmodelled", message: "", source: null, hint: "" },
    seesBridged: true,
  } as const;

  it.each<[string, Snapshot, Cell["expected"]]>([
    ["drops it if the host has no firewall now", lanOf(sketch), "delivered"],
    [
      "keeps it if the host was not read",
      withRules({ a: sketch.a }, { a: ["-A INPUT -p udp -j DROP"] }),
      "lost",
    ],
    ["keeps it if the rules cannot be read", withFields(lanOf(sketch), { b: { filter } }), "lost"],
  ])("%s", (_, live, expected) => {
    const given = {
      ready: readyWith([planned]),
      program: programWith({ baseline: [cellNamed("a 10.0.0.2", "lost")] }),
    };
    expect(need(evaluateLiveFilters(given, live)).program.baseline).toEqual([
      cellNamed("a 10.0.0.2", expected),
    ]);
  });

  it("expects after manual steps the state before the hosts of that phase", () => {
    const expected = [cellNamed("a 10.0.0.9", "any")];
    const ready = readyFrom(planned, {}, [
      partOf(changeBy(hostIn(planned, "b"), "addr add 10.0.0.9/24 dev e0")),
    ]);
    const program = programWith({
      phases: runPhases({ expected, handwork: { hosts: [], steps: [], undo: [], expected } }),
    });
    expect(need(evaluateLiveFilters({ ready, program }, lanOf(sketch))).program.phases).toMatchObject([
      { expected: [{ expected: "delivered" }], handwork: { expected: [{ expected: "lost" }] } },
    ]);
  });
});

it("A plan is not proved again if no host has or had rules", () => {
  const lan = lanOf({ a: "10.0.0.1/24" });
  const given = { ready: readyWith([lan]), program: programWith({}) };
  expect(need(evaluateLiveFilters(given, lan))).toBe(given);
});

it.each([
  [{ expectedIpv6: [] }, "lost"],
  [{}, "any"],
])("Live IPv6 rules count only for a plan that proves IPv6: %j", (phase, expected) => {
  const ready = readyWith([routedIpv6({})], { phases: [plannedPhase(phase)] });
  const program = programWith({ baseline: [cellNamed("a fd00:2::2", "any")] });
  expect(
    need(evaluateLiveFilters({ ready, program }, routedIpv6({ r: ["-P FORWARD DROP"] }))).program.baseline,
  ).toMatchObject([{ expected }]);
});

it.each([
  ["-A FORWARD -m geoip -j DROP", [{ outcome: "failed", waiver: "unmodelled-rule:s" }]],
  ["-A FORWARD -p udp --dport 9 -j DROP", []],
])("Only a rule that is not understood is an objection, named after its host: %s", (rule, found) => {
  expect(need(evaluateLiveFilters(prepared(), network("r", { s: [rule] }))).ofFirewalls).toMatchObject(found);
});
