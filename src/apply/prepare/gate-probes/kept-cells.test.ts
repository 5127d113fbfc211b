import { describe, expect, it } from "vitest";
import { hostId, type Snapshot } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import { buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { cellNamed, lanOf, withFields } from "../../../../test/run/run-parts.js";
import { expectProbed } from "./gate-probes.js";
import { probeOpenCells } from "./kept-cells.js";

const FILTER = {
  issue: { code: "t/filter", severity: "unmodelled", message: "rules", source: null, hint: "" },
  seesBridged: true,
} as const;

/** Two hosts and a router between two segments, with unknown firewalls; `n1` can send to `n2` directly or through the router. */
function network(way: string): Snapshot {
  const snapshot = buildSnapshot({
    n1: { links: { e0: { on: "a", addresses: ["10.0.0.1/24"] } }, routes: [way] },
    n2: { links: { e0: { on: "a", addresses: ["10.0.0.2/24"] } }, routes: [] },
    r1: {
      links: { e0: { on: "a", addresses: ["10.0.0.9/24"] } },
      sysctls: { ip_forward: 1, "conf.all.forwarding": 1, "conf.e0.forwarding": 1 },
    },
  });
  const hosts = [...snapshot.hosts].map(([id, host]) => [id, { ...host, filter: FILTER }] as const);
  return { ...snapshot, hosts: new Map(hosts) };
}

const PLAIN = "10.9.0.0/16 via 10.0.0.9 dev e0";
const cell = (to: string): Cell => ({ from: hostId("n1"), to, expected: "any" });
const seen = (to: string, observed: CellReading["observed"]): CellReading => ({
  cell: cell(to),
  observed,
  why: "",
});

function phasesAfter(after: Snapshot, readings: readonly CellReading[]): readonly Cell["expected"][] {
  const cells = [cell("10.0.0.2"), cell("10.0.0.9")];
  const gate = { consecutive: 3, settleSeconds: 5, timeoutSeconds: 60 };
  const program = programWith({
    baseline: cells,
    phases: [{ number: 1, steps: [], gate, expected: cells }],
  });
  const probe = probeOpenCells([network(PLAIN), after], program, new Set());
  const settled = expectProbed(program, probe === null ? [] : [probe], readings);
  return settled.phases.flatMap(({ expected }) => expected.map((one) => one.expected));
}

describe("Cells behind firewalls that were not evaluated", () => {
  it("must keep working if they work before the change and meet the same rules after it", () => {
    const after = network("10.8.0.0/16 via 10.0.0.9 dev e0");
    const readings = [seen("10.0.0.2", "delivered"), seen("10.0.0.9", "lost")];
    expect(phasesAfter(after, readings)).toEqual(["delivered", "any"]);
  });

  it("stay open if they meet another host's firewall after the change", () => {
    const after = network("10.0.0.2/32 via 10.0.0.9 dev e0");
    const readings = [seen("10.0.0.2", "delivered"), seen("10.0.0.9", "delivered")];
    expect(phasesAfter(after, readings)).toEqual(["any", "delivered"]);
  });

  it("are measured before the run; without firewalls there are none", () => {
    const now = network(PLAIN);
    const program = programWith({ baseline: [cell("10.0.0.2"), { ...cell("10.0.0.9"), expected: "lost" }] });
    expect(probeOpenCells([now], program, new Set())?.baseline).toEqual([cell("10.0.0.2")]);
    const hosts = [...now.hosts].map(([id, { filter: _, ...host }]) => [id, host] as const);
    expect(probeOpenCells([{ ...now, hosts: new Map(hosts) }], program, new Set())).toBeNull();
  });
});

it.each([
  ["a firewall", network(PLAIN), 3],
  ["no firewall", lanOf({ n1: "10.0.0.1/24" }), 1],
])(
  "A flow that the change leaves alone must keep working with %s, even after the proved phases",
  (_, now, asked) => {
    const cells = [
      cell("kept"),
      cell("other"),
      cellNamed("gone 10.0.0.2", "any"),
      cellNamed("n1 ends", "lost"),
    ];
    const probe = probeOpenCells([now], programWith({ baseline: cells }), new Set(["n1 kept", "n1 ends"]));
    expect(probe).toMatchObject({ baseline: cells.slice(0, asked), gates: ["start", "phase"] });
    for (const phase of [0, 1])
      expect(probe?.expect({ kind: "phase", phase, cells }, () => true)).toEqual([
        cellNamed("n1 kept"),
        ...cells.slice(1),
      ]);
  },
);

it("One firewall in the fleet is enough to measure open cells", () => {
  const now = withFields(lanOf({ n1: "10.0.0.1/24", n2: "10.0.0.2/24" }), { n2: { filter: FILTER } });
  expect(
    probeOpenCells([now], programWith({ baseline: [cell("10.0.0.2")] }), new Set())?.baseline,
  ).toHaveLength(1);
});
