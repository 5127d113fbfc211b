import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { type CellReading, nameTarget } from "#model/probes/index.js";
import { describeReadings } from "./describe-readings.js";

function reading(to: string, observed: CellReading["observed"] = "lost", from = "a"): CellReading {
  return { cell: { from: hostId(from), to, expected: "delivered" }, observed, why: "" };
}
const fromPod = (to: string) => nameTarget("from-pod", to);
const [POD, PORT, FULL] = [
  nameTarget("to-pod", "n"),
  nameTarget("to-pod-port", "n"),
  nameTarget("to-pod-full", "n"),
];
const DNS = nameTarget("own-dns", "any");

it.each([
  ["10.0.0.1", "10.0.0.1 with 1500 bytes", true],
  ["10.0.0.1", fromPod("10.0.0.1"), true],
  ["10.0.0.1", "10.0.0.1:22", false],
  [DNS, nameTarget("own-dns", "all"), true],
  [DNS, nameTarget("names", "lan"), true],
  [POD, PORT, true],
  [PORT, FULL, true],
  [PORT, fromPod(PORT), true],
  [fromPod(PORT), fromPod(FULL), true],
])("The loss of `%s` implies that of `%s`: %s", (basis, other, isImplied) => {
  const isHidden = (first: CellReading) =>
    `${describeReadings([first, reading(other)], 9)}` === `${describeReadings([first], 9)}`;
  expect([reading(basis), reading(basis, "not-measured"), reading(basis, "lost", "b")].map(isHidden)).toEqual(
    [isImplied, false, false],
  );
});

it("Readings share a line by result and kind, and the rest is counted", () => {
  const targets = [
    nameTarget("names", "lan"),
    nameTarget("own-dns", "all"),
    fromPod(POD),
    fromPod("10.0.0.1"),
    "10.0.0.2",
    "10.0.0.3",
  ];
  const silent = [POD, "10.0.0.1"].map((to) => reading(to, "not-measured", "b"));
  expect(describeReadings([...silent, ...targets.map((to) => reading(to))], 5)).toEqual([
    expect.stringMatching(/^`b` could not test .*pod.*`10.0.0.1`$/),
    `\`a\` cannot resolve ${nameTarget("names", "`lan`")}`,
    `\`a\` cannot reach ${targets[1]}`,
    `\`a\` cannot reach ${fromPod(nameTarget("to-pod", "`n`"))}`,
    `\`a\` cannot reach ${fromPod("`10.0.0.1`")}`,
    "and 2 more probes",
  ]);
});

it("A probe from a host to a pod names the pod's node", () => {
  expect(describeReadings([reading(POD)], 9)).toEqual([`\`a\` cannot reach ${nameTarget("to-pod", "`n`")}`]);
});

it("All that a host could not test shares one line, even from its pods", () => {
  expect(
    describeReadings(
      [fromPod(POD), "10.0.0.1"].map((to) => reading(to, "not-measured")),
      9,
    ),
  ).toEqual([`\`a\` could not test \`${fromPod(POD)}\`, \`10.0.0.1\``]);
});
