import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, need, ok, type Snapshot } from "#model/index.js";
import { type Cell, nameTarget } from "#model/probes/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { loadPlan } from "#workspace/index.js";
import { buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { planFiles } from "../../../../test/builders/plan-files.js";
import { programWith, TEST_POLICY } from "../../../../test/builders/run-examples.js";
import { makeScratch, writePlan } from "../../../../test/run/incident-plan.js";
import {
  asNames,
  cellNamed,
  guardedBy,
  guardedStep,
  invariantOf,
  lanOf,
  plannedPhase,
  readyWith,
} from "../../../../test/run/run-parts.js";
import { readyBetween } from "../../../../test/run/sketched-run.js";
import { findOtherAddresses } from "../open-hosts.js";
import { buildRunProgram } from "../program/build-run-program.js";
import type { CellEnds, GateProbe } from "../program/gates.js";
import { type ReadyPlan, readReadyPlan, replayWhole } from "../program/ready-plan.js";
import { expectProbed, findGateProbes } from "./gate-probes.js";
import { probeIpv6 } from "./ipv6-cells.js";

const HOSTS = ["a", "b", "c"] as const;

function network(host: number, lines: string): string {
  return `[Match]\nName=eth0\n[Network]\nAddress=10.0.0.${host}/24\n${lines}`;
}

/** Three hosts on one segment, the last one without IPv6, with these lines before and after. */
function planOf(before: readonly string[], after: readonly string[]): ReturnType<typeof planFiles> {
  const files = (tree: string, lines: readonly string[]): readonly (readonly [string, string])[] =>
    HOSTS.map((host, index) => [`${tree}/${host}.network`, network(index + 1, lines[index] ?? "")]);
  const hosts = HOSTS.map(
    (host) =>
      `  ${host}: { os: debian, sysctls: { net.ipv6.conf.all.forwarding: 1 }, configuration: [{ networkd: ${host}.network }] }`,
  );
  const ports = HOSTS.map((host) => `{ host: ${host}, link: eth0 }`).join(", ");
  return planFiles({
    "pointsman.yaml": `version: 1\nname: t\nhosts:\n${hosts.join("\n")}\nsegments: { lan: { ports: [${ports}] } }\n`,
    ...Object.fromEntries([...files("before", before), ...files("after", after)]),
  });
}

function readyOf({ file }: ReturnType<typeof planFiles>): ReadyPlan {
  const scratch = makeScratch();
  try {
    if (file === null) throw new Error("no plan");
    const ready = readReadyPlan(writePlan(scratch.path, file));
    if (!ready.ok) throw new Error(ready.error.message);
    return ready.value;
  } finally {
    scratch.remove();
  }
}

function programOf(ready: ReadyPlan): RunProgram {
  const program = buildRunProgram(ready, {
    runId: "20261123T031500Z-3f2a",
    fleet: null,
    policy: { persist: "never" },
    openTree: () => ok({ read: () => null, list: () => [] }),
    systems: new Map(),
  });
  if (!program.ok) throw new Error(program.error.message);
  return program.value;
}

const ofIpv6 = (cells: readonly Cell[] = []): Readonly<Record<string, string>> =>
  Object.fromEntries(
    cells.filter(({ to }) => to.includes(":")).map(({ from, to, expected }) => [`${from} ${to}`, expected]),
  );

function gatesOf(ready: ReadyPlan, lost = ""): RunProgram {
  const program = programOf(ready);
  const probes = findGateProbes(ready, program);
  const asked = probes.flatMap(({ baseline }) => baseline);
  return expectProbed(
    program,
    probes,
    asked.map((cell) => ({ cell, observed: cell.to === lost ? "lost" : "delivered", why: "" })),
  );
}

describe("A proved change of IPv6", () => {
  const ready = readyOf(
    planOf(
      ["Address=fd00::1/64\n", "Address=fd00::2/64\n"],
      ["Address=fd00::1/64\n", "Address=fd00::9/64\n"],
    ),
  );

  it("lets the host program wait for the new address, and finds the host there", () => {
    expect(programOf(ready).phases[0]?.steps[0]?.forward).toContainEqual(["address-wait", "eth0", "fd00::9"]);
    expect(findOtherAddresses(ready.plan, ready.states, hostId("b"))).toEqual([
      "10.0.0.2",
      "fd00::2",
      "fd00::9",
    ]);
  });

  it("has ordinary cells from the hosts with IPv6", () => {
    const program = programOf(ready);
    expect(ofIpv6(program.phases.at(-1)?.expected)).toEqual({
      ...{ "a fd00::1": "delivered", "b fd00::1": "delivered" },
      ...{ "a fd00::2": "lost", "b fd00::2": "lost" },
      ...{ "a fd00::9": "delivered", "b fd00::9": "delivered" },
    });
    expect(gatesOf(ready)).toEqual(program);
  });
});

describe("A change of IPv6 without a proof", () => {
  const ready = replayWhole(
    need(loadPlan(join(import.meta.dirname, "../../../plan/file/fixtures/unproved-ipv6-prefix.json"))),
    "",
  );
  const cellsOf = (network: string, expected: string): object =>
    Object.fromEntries(
      ["gw", "n1"].flatMap((from) => [1, 2].map((to) => [`${from} ${network}::${to}`, expected])),
    );

  it("is measured: what answered, what is new, and what is gone", () => {
    const { baseline, phases } = gatesOf(ready);
    expect(ofIpv6(baseline)).toEqual({ ...cellsOf("fd00", "delivered"), ...cellsOf("fd01", "lost") });
    expect(ofIpv6(phases[0]?.expected)).toEqual({
      ...cellsOf("fd00", "lost"),
      ...cellsOf("fd01", "delivered"),
    });
  });

  it("expects nothing of a host that did not answer before", () => {
    const cells = ofIpv6(gatesOf(ready, "fd00::2").phases[0]?.expected);
    expect([cells["n1 fd01::1"], cells["gw fd01::2"]]).toEqual(["delivered", undefined]);
  });
});

describe("The last gate of a change of IPv6", () => {
  const [A, B] = ["Address=fd00::1/64\nAddress=fd00::8/64\n", "Address=fd00::2/64\n"];
  const expectedOf = (before: string, after: string, to: string, observed: "delivered" | "lost") => {
    const ready = readyOf(planOf([A, before], [A, after]));
    const cells = gatesOf(ready, observed === "lost" ? to : "").phases.at(-1)?.expected ?? [];
    return cells.filter((cell) => cell.to === to && cell.expected === "delivered").map(({ from }) => from);
  };

  it.each([
    ["replaces one that worked", "Gateway=fd00::1\n", "delivered", ["b"]],
    ["is the first", "", "lost", ["b"]],
    ["replaces a dead one", "Gateway=fd00::7\n", "lost", []],
  ] as const)("knows who must reach a gateway that %s", (_, old, observed, hosts) => {
    expect(expectedOf(B + old, `${B}Gateway=fd00::8\n`, nameTarget("gateway", "IPv6"), observed)).toEqual(
      hosts,
    );
  });
});

it("tests a new gateway outside the fleet before the old addresses go", () => {
  const linesOf = (network: string): string[] =>
    [1, 2].map((host) => `Address=${network}::${host}/64\nGateway=${network}::9\n`);
  const { phases } = gatesOf(readyOf(planOf(linesOf("fd00"), linesOf("fd01"))));
  expect(
    phases.map(({ expected }) => expected.some(({ to }) => to === nameTarget("gateway", "IPv6"))),
  ).toEqual([false, true, true]);
});

it("leaves a fleet without IPv6 as it is", () => {
  const ready = readyOf(planOf([], ["Address=10.0.0.9/24\n"]));
  const program = programOf(ready);
  expect(program.hosts).toEqual(HOSTS.map(hostId));
  expect(probeIpv6(ready, program)).toBeNull();
  expect(expectProbed(program, findGateProbes(ready, program), [])).toEqual(program);
});

describe("The IPv6 addresses that hosts have and no file lists", () => {
  const ADVERTISED = {
    a: "2001:db8::a/64 dynamic",
    b: "2001:db8::b/128 dynamic",
    c: "2001:db8::c/64 temporary",
  };

  /** The last gate of a plan, if every probe but these was answered before the run. */
  function lastGate(ready: ReadyPlan, held: Readonly<Record<string, string>>, lost = ""): object {
    const live = withIpv6(
      buildSnapshot(Object.fromEntries(HOSTS.map((host) => [host, { links: { eth0: { on: "lan" } } }]))),
      Object.fromEntries(Object.entries(held).map(([host, text]) => [host, [`addr ${text} dev eth0`]])),
    );
    const program = programOf(ready);
    const probes = findGateProbes(ready, program, { live });
    const readings = probes
      .flatMap(({ baseline }) => baseline)
      .map((cell) => ({ cell, observed: cell.from === lost ? "lost" : "delivered", why: "" }) as const);
    return ofIpv6(expectProbed(program, probes, readings).phases.at(-1)?.expected);
  }

  it("must keep answering the neighbours that they answered before", () => {
    const ready = readyOf(planOf([], ["Address=10.7.0.1/24\n"]));
    expect(lastGate(ready, ADVERTISED)).toEqual({
      "a 2001:db8::b": "delivered",
      "b 2001:db8::a": "delivered",
    });
    expect(lastGate(ready, ADVERTISED, "b")).toEqual({ "a 2001:db8::b": "delivered" });
  });

  it("may stop answering where an invariant says so", () => {
    const ready = readyOf(planOf([], ["Address=10.7.0.1/24\n"]));
    const free = { from: { kind: "any" }, to: { kind: "host", host: "b" }, expect: "free", why: "" } as const;
    const freed = { ...ready, plan: { ...ready.plan, invariants: [free] } };
    expect(lastGate(freed, ADVERTISED)).toEqual({ "b 2001:db8::a": "delivered" });
  });

  it("are not expected to reach an address that the plan removes", () => {
    const ready = readyOf(planOf(["Address=2001:db8::1/64\n"], ["Address=10.7.0.1/24\n"]));
    expect(lastGate(ready, { ...ADVERTISED, a: "2001:db8::1/64" })).toEqual({
      "a 2001:db8::1": "lost",
      "b 2001:db8::1": "lost",
    });
  });
});

it("Two hosts of a large fleet ping each other's advertised addresses, although they are not sampled peers", () => {
  const fleet = (routes: string[]) =>
    buildSnapshot(
      Object.fromEntries(
        Array.from({ length: 30 }, (_, at) => [
          `n${at + 10}`,
          { links: { eth0: { on: "lan", addresses: [`10.0.0.${at + 10}/24`] } }, routes },
        ]),
      ),
    );
  const ready = readyBetween(fleet([]), fleet(["10.8.0.0/16 via 10.0.0.1"]));
  const live = withIpv6(fleet([]), {
    n15: ["addr 2001:db8::a/64 dynamic dev eth0"],
    n26: ["addr 2001:db8::b/64 dynamic dev eth0"],
  });
  expect(probeIpv6(ready, programOf(ready), live)?.baseline).toMatchObject([
    { from: "n26", to: "2001:db8::a" },
    { from: "n15", to: "2001:db8::b" },
  ]);
});

describe("What `a` must see of IPv6", () => {
  const lan = (b: string | HostSketch, a: string | HostSketch = "fd00::1/64") => lanOf({ a, b });
  const [near, far, moved] = [
    lan("10.0.0.2/24 10.0.0.3/24 fd00::2/64"),
    lan("fd01::2/64"),
    lan("fd02::2/64"),
  ];
  const adding = (...added: string[]) => guardedBy(guardedStep("b", { addresses: { removed: [], added } }));

  interface Given {
    readonly plan?: Partial<PlanFile>;
    readonly run?: Partial<RunProgram>;
    readonly gate?: Partial<Parameters<GateProbe["expect"]>[0]>;
    readonly live?: Snapshot;
    readonly lost?: string;
  }

  function seen(states: ReadyPlan["states"], { plan, run, gate, live, lost }: Given): string {
    const probe = probeIpv6(readyWith(states, plan), programWith({ hosts: [hostId("a")], ...run }), live);
    const worked = ({ to }: CellEnds) =>
      to !== lost && probe?.baseline.some((cell) => cell.to === to) === true;
    const cells = probe?.expect({ kind: "phase", phase: 1, cells: [], ...gate }, worked);
    return asNames(cells?.filter(({ to }) => !/^10|::1$/.test(to)))
      .map((name) => name.slice(2))
      .join(", ");
  }

  const lostAt = (...addresses: string[]) => ({ cells: addresses.map((to) => cellNamed(`a ${to}`, "lost")) });
  const reaching = (to: string) => ({ baseline: [cellNamed(`a ${to}`)] });

  it.each<[string, ReadyPlan["states"], Given, string]>([
    ["a neighbour at every gate", [near, near, near], {}, "fd00::2"],
    [
      "a neighbour in one of its networks",
      [lan("fd00::2/64", "fd00::1/64 fd09::1/64"), lan("fd00::2/64", "fd00::1/64 fd09::1/64"), near],
      {},
      "fd00::2",
    ],
    ["no neighbour that was silent", [near, near], { lost: "fd00::2" }, ""],
    [
      "a neighbour that the model predicts",
      [near, near],
      { lost: "fd00::2", run: reaching("fd00::2") },
      "fd00::2",
    ],
    ["no virtual address", [near, near], { run: { movingAddresses: ["fd00::2"] } }, ""],
    [
      "no interface whose IPv4 is exempt",
      [near, near],
      { plan: { invariants: [invariantOf("a", "10.0.0.2/32", "free")] } },
      "",
    ],
    [
      "no interface whose IPv4 is cut off",
      [near, near],
      { run: reaching("10.0.0.2"), gate: lostAt("10.0.0.2", "10.0.0.3") },
      "",
    ],
    [
      "an interface that keeps some IPv4",
      [near, near],
      { run: reaching("10.0.0.2"), gate: lostAt("10.0.0.2") },
      "fd00::2",
    ],
    [
      "an interface whose IPv4 never worked",
      [near, near],
      { run: { baseline: lostAt("10.0.0.2").cells }, gate: lostAt("10.0.0.2", "10.0.0.3") },
      "fd00::2",
    ],
    ["a routed address at the start", [far, far], { gate: { phase: 0 } }, "fd01::2"],
    ["a routed address at the end", [far, far], { plan: adding("10.0.0.9/24") }, "fd01::2"],
    ["no routed address in between", [far, far, far], {}, ""],
    [
      "no routed address before guarded steps add IPv6",
      [far, far],
      { plan: adding("10.0.0.9/24", "fd09::2/64") },
      "",
    ],
    [
      "no routed address from an advertised one",
      [lan("fd01::2/64", ""), lan("fd01::2/64", "")],
      { live: far },
      "",
    ],
    ["nothing in a guarded phase", [near], {}, ""],
    ["the first address of a neighbour", [lan(""), near], {}, "fd00::2"],
    ["the successor of a routed address", [far, moved], {}, "fd01::2 lost, fd02::2"],
    ["that successor only at the end", [far, moved, moved], {}, "fd01::2 lost"],
    ["no successor of a silent address", [far, moved], { lost: "fd01::2" }, "fd01::2 lost"],
    [
      "no successor on another interface",
      [far, lan({ links: { e1: { ipv6: ["fd02::2/64"] } } })],
      {},
      "fd01::2 lost",
    ],
    [
      "no routed address besides one that stays",
      [lan("fd01::2/64 fd03::2/64"), lan("fd01::2/64 fd02::2/64")],
      {},
      "fd01::2, fd03::2 lost",
    ],
    [
      "no routed address besides a near one",
      [far, lan("fd00::2/64 fd02::2/64")],
      {},
      "fd01::2 lost, fd00::2",
    ],
    [
      "anything where a router may know more than the model",
      [near, far],
      { gate: lostAt("fd00::2", "fd01::2") },
      "fd00::2 lost, fd01::2 any",
    ],
    [
      "a loss that an invariant demands",
      [far, far],
      { gate: lostAt("fd01::2"), plan: { invariants: [invariantOf("a", "b", "lost")] } },
      "fd01::2 lost",
    ],
    [
      "anything of an old address after manual steps",
      [near, far],
      { gate: { kind: "manual", ...lostAt("fd00::2") } },
      "fd00::2 any",
    ],
  ])("is %s", (_, states, given, expected) => {
    expect(seen(states, given)).toBe(expected);
  });

  const changing = { ipv6: [{ host: "a", before: [], after: [], commands: ["ip -6"], revert: [] }] };
  const proved = { ...changing, phases: [plannedPhase({ expectedIpv6: [] }), plannedPhase()] };

  it.each<[string, string, Partial<PlanFile>, number[]]>([
    ["from its phase on if it is outside the fleet", "default via fd00::9", proved, [1, 2]],
    ["at the end if a host owns it", "default via fd00::2", proved, [2]],
    ["at the end without a proof", "default via fd00::9", changing, [2]],
    ["at the end if guarded steps follow", "default via fd00::9", { ...proved, ...adding() }, [2]],
    ["never if IPv6 stays", "default via fd00::9", {}, []],
    ["never if it is advertised", "default via fd00::9 proto ra", proved, []],
    ["never for another route", "fd09::/64 via fd00::9", proved, []],
  ])("includes a new gateway %s", (_, route, plan, phases) => {
    const routed = withIpv6(near, { a: [`route ${route}`] });
    expect(
      [0, 1, 2].filter((phase) =>
        seen([near, routed, routed], { plan, gate: { phase } }).includes("gateway"),
      ),
    ).toEqual(phases);
  });
});

it.each([
  [{}, 10],
  [{ allPairs: true } as const, 12],
])("With the policy %j, the next %i neighbours ping an advertised address", (policy, length) => {
  const live = lanOf(
    Object.fromEntries(Array.from({ length: 13 }, (_, at) => [`n${at}`, `fd00::${at + 1}/64`])),
  );
  const program = programWith({
    hosts: [...live.hosts.keys()].reverse(),
    policy: { ...TEST_POLICY, ...policy },
  });
  const probe = probeIpv6(readyWith([lanOf({})]), program, live);
  expect(probe?.gates).toEqual(["start", "manual", "phase"]);
  expect(probe?.baseline.flatMap(({ from, to }) => (to === "fd00::3" ? from : []))).toEqual(
    Array.from({ length }, (_, at) => `n${(14 - at) % 13}`),
  );
});
