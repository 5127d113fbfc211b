import { expect, it } from "vitest";
import { hostId, type Snapshot } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { vary } from "../../../../test/builders/routed-variants.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { asNames, cellNamed, lanOf, readyWith, runPhases } from "../../../../test/run/run-parts.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { probeSizes } from "./size-cells.js";

const JUMBO = "a: mtu e1 9000; r: mtu e1 9000, addresses e1 10.0.1.2/24 10.0.1.9/24";

function state(text: string): Snapshot {
  const { hosts, segments } = vary(text);
  return { segments, hosts: new Map(hosts.flatMap(({ id, stages }) => stages.map((host) => [id, host]))) };
}

it.each<[string, string, Cell["expected"], string | null]>([
  ["a neighbour", "10.0.1.2", "delivered", "10.0.1.2"],
  ["a neighbour's new address", "10.0.1.9", "delivered", "127.0.0.1"],
  ["an address of which nothing is expected", "10.0.1.9", "any", "10.0.1.9"],
  ["a neighbour that must be lost", "10.0.1.2", "lost", null],
  ["a neighbour that stays small", "10.0.1.3", "delivered", null],
  ["another network", "10.0.2.1", "delivered", null],
  ["the host itself", "10.0.1.1", "delivered", null],
  ["a port", "10.0.1.2:22", "delivered", null],
])("A larger MTU towards %s (%s, %s) is expected after a trial to %s", (_, to, expected, trial) => {
  const cell = { from: hostId("a"), to, expected };
  const phases = [
    { number: 1, steps: [], gate: { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 }, expected: [cell] },
  ];
  const probe = probeSizes(
    { states: [state(""), state(JUMBO)] } as unknown as ReadyPlan,
    programWith({ phases }),
  );
  const at = (phase: number, hasWorked: boolean) =>
    probe?.expect({ kind: "phase", phase, cells: [] }, () => hasWorked);
  expect(probe && [probe.gates, probe.baseline[0]?.to, at(1, true), at(1, false), at(2, true)]).toEqual(
    trial && [
      ["phase"],
      `${trial} with 1280 bytes`,
      [{ ...cell, to: `${to} with 9000 bytes`, expected: "delivered" }],
      [],
      [],
    ],
  );
});

it.each([
  ["e0", 1200, 1280, "10.0.0.2", false],
  ["e0", 1200, 1281, "10.0.0.2", true],
  ["e0", 9000, 1500, "10.0.0.2", false],
  ["cni0", 1500, 9000, "10.0.0.2", false],
  ["e0", 1500, 9000, "10.9.0.2", false],
  ["e0", 1500, 9000, "fd00::2", true],
])(
  "If `%s` goes from MTU %i to %i, a large ping to %s is tried: %s",
  (...[link, before, after, to, isTried]) => {
    const at = (mtu: number, more = {}) =>
      lanOf({
        ...more,
        a: {
          links: { [link]: { on: "lan", mtu, addresses: ["10.0.0.1/24"], ipv6: ["fd00::1/64"] } },
          routes: ["default via 10.0.0.2"],
        },
        b: {
          links: {
            [link]: { on: "lan", mtu, addresses: ["10.0.0.2/24", "10.9.0.2/24"], ipv6: ["fd00::2/64"] },
          },
        },
      });
    const phases = runPhases({ expected: [cellNamed(`a ${to}`), cellNamed(`gone ${to}`)] });
    expect(
      asNames(
        probeSizes(readyWith([at(before), at(after, { added: {} })]), programWith({ phases }))?.baseline,
      ),
    ).toEqual(isTried ? [`a ${to} with 1280 bytes any`] : []);
  },
);
