import { expect, it } from "vitest";
import { programWith } from "../../../../test/builders/run-examples.js";
import { cellNamed, runPhases } from "../../../../test/run/run-parts.js";
import type { GateProbe } from "../program/gates.js";
import { expectProbed } from "./gate-probes.js";

it("A probe adds to its own kinds of gates, and a cell keeps the path on which it worked", () => {
  const [pod, plain, lost] = [cellNamed("a pod"), cellNamed("a plain"), cellNamed("a lost")];
  const path = { address: "10.42.0.2" };
  const probe: GateProbe = {
    baseline: [],
    gates: ["phase"],
    expect: (_, worked) => [pod, plain, lost].filter(worked),
  };
  expect(
    expectProbed(
      programWith({ phases: runPhases({}) }),
      [probe],
      [
        { cell: pod, observed: "delivered", why: "", path },
        { cell: plain, observed: "delivered", why: "" },
        { cell: lost, observed: "lost", why: "" },
      ],
    ),
  ).toStrictEqual(
    programWith({
      passedBefore: ["a pod", "a plain"],
      phases: runPhases({ expected: [{ ...pod, path }, plain] }),
    }),
  );
});
