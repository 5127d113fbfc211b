import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { narrow } from "#simulate/dataplane/index.js";
import { buildHost, ip } from "../../../test/builders/fleet-builder.js";
import { A_TO_B, usualStages, vary } from "../../../test/builders/routed-variants.js";
import { type CounterexampleInChange, findConditions } from "./conditions.js";

type Witness = CounterexampleInChange["witness"];

/** In the phase, each host is in its first stage. Idle hosts change too, but meet no packet. */
function build(text: string, more: Partial<Witness> = {}, idle = 0): CounterexampleInChange {
  const { hosts, segments } = vary(text);
  const others = Array.from({ length: idle }, (_, at) => buildHost(`h${at}`, {}));
  const whole = [...hosts, ...others.map((host) => ({ id: host.id, stages: [host, host] }))];
  const flow = { from: hostId("a"), to: A_TO_B.to };
  const witness: Witness = { stages: [], memories: [], flow, demand: "delivered", verdict: "lost", ...more };
  return { phase: whole.map((host) => narrow(host, 0, 0)), whole, segments, witness };
}

it.each<[string, Partial<Witness>, string]>([
  ["r: route blackhole B | -; a: - | -", {}, "r"],
  ["r: route blackhole B | -; a: - | -", { stages: [{ host: hostId("r"), stage: 0 }] }, ""],
  ["r: route blackhole B | route prohibit B", {}, ""],
  ["r: route blackhole B | route blackhole A", {}, "r"],
  ["r: route blackhole B | -; s: route blackhole B", {}, ""],
  ["r: route blackhole B | -; s: route blackhole B", { demand: { exits: [hostId("s")] } }, "r"],
  ["r: route blackhole B | -; s: route blackhole B | -", {}, "s"],
  ["x: route blackhole B | -; a: - | -", { flow: { from: hostId("x"), to: A_TO_B.to } }, "x"],
  ["s: mtu e2 1400 | -; a: - | -", { flow: { from: hostId("a"), to: A_TO_B.to, size: "full" } }, "s"],
])("In the change `%s`, a loss with %j needs `%s` in the first stage", (text, more, expected) => {
  expect(findConditions(build(text, more)).join("")).toBe(expected);
});

it("If walks cannot confirm the counterexample, every other host that moves outside the phase is a condition", () => {
  expect(
    findConditions(build("a: - | -; r: - | -; x: - | -", { stages: [{ host: hostId("r"), stage: 0 }] })),
  ).toEqual(["a", "x"]);
});

it("A sample that needs no conditions stands for the fleet", () => {
  const given = build("a: route B via 10.0.1.3; x: ip_forward 0 | -");
  const samples = ["arsb", "arsbx"].map((names) => new Set([...names].map(hostId)));
  expect(samples.map((sample) => findConditions({ ...given, sample }))).toEqual([[], ["x"]]);
});

it.each([
  ["4,096 walks name the hosts that matter among 65", [64, 64], 63, 1],
  ["Beyond that, each of 64 hosts is tried", [17, 241], 62, 1],
  ["Beyond both limits, all hosts are conditions", [17, 241], 63, 65],
] as const)("%s", (_, [a, r], idle, count) => {
  const text = `a: ${usualStages(a)}; r: icmp_echo_ignore_all 1 | ${usualStages(r - 1)}`;
  const found = findConditions(
    build(text, { verdict: "lost-reply", flow: { from: hostId("a"), to: ip("10.0.1.2") } }, idle),
  );
  expect([found.length, found.includes(hostId("r"))]).toEqual([count, true]);
});
