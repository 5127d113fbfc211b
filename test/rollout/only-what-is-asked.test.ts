import { describe, expect, it } from "vitest";
import { type RunPorts, rollbackRun, runProgram, statusOf } from "#apply/engine/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

it("A trial changes the kernel and writes no file, whatever its steps have", async () => {
  const program = buildProgram({ phases: 1, policy: { persist: "never" } });
  const fleet = new FakeFleet(program);
  expect(await new Controller(fleet).run((ports) => runProgram(program, ports))).toEqual({ kind: "done" });
  for (const { kernel, files } of fleet.hosts.values())
    expect([[...kernel.values()], [...files.values()]]).toEqual([["new"], ["old\n"]]);
});

it("Under `full-stop` a stopped cluster needs no quorum", async () => {
  const program = buildProgram({ strategy: "full-stop" });
  const fleet = new FakeFleet(program);
  const health: RunPorts["health"] = async () =>
    fleet.host("h1").services.get("k3s.service") === "active"
      ? { kind: "healthy" }
      : { kind: "unhealthy", what: ["0 of 3 members."] };
  const outcome = await new Controller(fleet).run((ports) => runProgram(program, { ...ports, health }));
  expect(outcome).toEqual({ kind: "done" });
});

describe("Rolling back a run that began no phase tells no host anything, and leaves its journal", () => {
  it.each<[string, (fleet: FakeFleet) => unknown]>([
    ["refused", (fleet) => fleet.host("h2").kernel.set("net.test.p1", "new")],
    ["locked", (fleet) => Object.assign(fleet.host("h2"), { claim: "other" })],
  ])("if it was %s", async (kind, hinder) => {
    const program = buildProgram();
    const fleet = new FakeFleet(program);
    hinder(fleet);
    const ended = await new Controller(fleet).run((ports) => runProgram(program, ports));
    const journal = [...fleet.disk];
    const told: string[] = [];
    for (const host of fleet.hosts.values()) host.onVerb = (verb) => told.push(verb);
    expect(await new Controller(fleet).run((ports) => rollbackRun(fleet.disk, ports))).toEqual(ended);
    expect([ended?.kind, told, fleet.disk]).toEqual([kind, [], journal]);
  });
});

it("A large fleet is claimed in five rounds, and all of it is given back if one host is taken", async () => {
  const program = buildProgram({ hosts: 9 });
  const fleet = new FakeFleet(program);
  fleet.host("h7").claim = "other";
  const outcome = await new Controller(fleet).run((ports) => runProgram(program, ports));
  expect(outcome).toEqual({ kind: "locked", by: "other" });
  expect([...fleet.hosts.values()].flatMap(({ claim }) => claim ?? [])).toEqual(["other"]);
  expect(fleet.disk.filter((entry) => entry.kind === "intent" && entry.verb === "claim")).toHaveLength(5);
});

it.each([
  { hosts: 31, afterMs: 110_000, extensions: 1 },
  { hosts: 31, afterMs: 0, extensions: 0 },
  { hosts: 3, afterMs: 110_000, extensions: 1 },
])(
  "$hosts hosts that apply in $afterMs ms get $extensions new timers",
  async ({ hosts, afterMs, extensions }) => {
    const program = buildProgram({
      hosts,
      phases: 1,
      policy: { deadlineSeconds: 200, requestTimeoutMs: 120_000 },
    });
    const fleet = new FakeFleet(program);
    const slow = fleet.host("h2");
    const tell = slow.tell.bind(slow);
    slow.tell = (args, input) => ({
      ...(args[0] === "switch" && slow.switched.size === 0 && { afterMs }),
      ...tell(args, input),
    });
    expect(await new Controller(fleet).run((ports) => runProgram(program, ports))).toEqual({ kind: "done" });
    expect(fleet.disk.filter((entry) => entry.kind === "intent" && entry.verb === "extend")).toHaveLength(
      extensions,
    );
  },
);

it("The status of a run names the last phase that was begun", async () => {
  const program = buildProgram();
  const fleet = new FakeFleet(program);
  await new Controller(fleet).run((ports) => runProgram(program, ports));
  const inFirst = fleet.disk.findIndex((entry) => entry.kind === "result" && entry.verb === "switch");
  expect([1, inFirst, fleet.disk.length].map((length) => statusOf(fleet.disk.slice(0, length)))).toEqual([
    { phase: 0, ended: null, canResume: true },
    { phase: 1, ended: null, canResume: true },
    { phase: 2, ended: { kind: "done" }, canResume: false },
  ]);
});
