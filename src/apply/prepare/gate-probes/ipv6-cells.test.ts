import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, need, ok } from "#model/index.js";
import { type Cell, nameTarget } from "#model/probes/index.js";
import { buildSnapshot } from "../../../../test/fleet-builder.js";
import { withIpv6 } from "../../../../test/ipv6-builder.js";
import { planFiles } from "../../../../test/plan-files.js";
import { makeScratch, writePlan } from "../../../../test/run/incident-plan.js";
import { readyBetween } from "../../../../test/run/sketched-run.js";
import { findOtherAddresses } from "../open-hosts.js";
import { buildRunProgram } from "../program/build-run-program.js";
import { type ReadyPlan, readReadyPlan } from "../program/ready-plan.js";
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
  const ready = need(
    readReadyPlan(join(import.meta.dirname, "../../../plan/file/fixtures/unproved-ipv6-prefix.json")),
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
