import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseEntry, type RunProgram, runProgram } from "#apply/engine/index.js";
import { choosePeers, deadlineBudget } from "#apply/prepare/index.js";
import { hostId, ok } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { renderRunJson, renderRunText } from "#output/results/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { buildSnapshot } from "../builders/fleet-builder.js";
import { runs } from "../builders/property-runs.js";
import { clusterOf, programOf, readyBetween } from "../run/sketched-run.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

const SIZE = 60;
const RACKS = 2;
const numbersTo = (size: number): number[] => Array.from({ length: size }, (_, index) => index + 1);
const addressOf = (n: number, racks = RACKS): string => `10.0.${n % racks}.${10 + Math.floor(n / racks)}`;

/** Hosts h1, h2 ... in racks behind a router, which is the last host. With the second gateway, h7 also gets a route to h30. */
function network(gateway: number, size = SIZE, racks = RACKS) {
  const hosts = numbersTo(size - 1).map((n) => {
    const links = { e0: { on: `rack${n % racks}`, addresses: [`${addressOf(n, racks)}/24`] } };
    const own = n === 7 && gateway === 2 ? [`${addressOf(30)}/32 via 10.0.1.1`] : [];
    return [`h${n}`, { links, routes: [`default via 10.0.${n % racks}.${gateway}`, ...own] }];
  });
  const links = numbersTo(racks).map((_, rack) => [
    `e${rack}`,
    { on: `rack${rack}`, addresses: [`10.0.${rack}.1/24`, `10.0.${rack}.2/24`] },
  ]);
  const router = { links: Object.fromEntries(links), sysctls: { ip_forward: 1 } };
  return buildSnapshot({ ...Object.fromEntries(hosts), [`h${size}`]: router });
}

const ready = readyBetween(network(1), network(2));
const sampled = programOf(ready);
const NODES = numbersTo(SIZE - 1);

function isMeasured({ baseline, phases }: RunProgram, one: number, other: number): boolean {
  const has = (cells: readonly Cell[], sender: number, target: number): boolean =>
    cells.some(({ from, to }) => from === `h${sender}` && to === addressOf(target));
  const gates = [baseline, ...phases.map(({ expected }) => expected)];
  return gates.every((cells) => has(cells, one, other) && has(cells, other, one));
}

const isNode = (to: string, rack: number): boolean =>
  new RegExp(`^10\\.0\\.${rack % RACKS}\\.\\d\\d`).test(to);

/** The probes that a fault of one host loses. It still reaches itself. */
const FAULTS: Readonly<Record<string, (n: number, cell: Cell) => boolean>> = {
  "answers no other host": (n, { from, to }) => to === addressOf(n) && from !== `h${n}`,
  "loses its own rack": (n, { from, to }) => from === `h${n}` && isNode(to, n) && to !== addressOf(n),
  "loses the other rack": (n, { from, to }) => from === `h${n}` && isNode(to, n + 1),
  "does not answer the other rack": (n, { from, to }) =>
    to === addressOf(n) && from !== `h${SIZE}` && (Number(from.slice(1)) + n) % RACKS === 1,
  "loses its new gateway": (n, { from, to }) => from === `h${n}` && to === `10.0.${n % RACKS}.2`,
};

/** Runs fake steps under the sampled gates. The probes are lost while that host has its change. */
async function rollOut(victim: number, isLost: (cell: Cell) => boolean) {
  const fake = buildProgram({ hosts: SIZE, phases: 1 });
  const expected = sampled.phases.at(-1)?.expected ?? [];
  const gate = { consecutive: 3, settleSeconds: 1, timeoutSeconds: 1 };
  const phases = fake.phases.map((phase) => ({ ...phase, gate, expected }));
  const program = { ...sampled, policy: fake.policy, phases };
  const fleet = new FakeFleet(program);
  const outcome = await new Controller(fleet).run((ports) =>
    runProgram(program, {
      ...ports,
      measure: async (cells) => {
        const isBroken = !fleet.isOld(hostId(`h${victim}`), 1);
        return cells.map((cell) => ({
          cell,
          observed: isBroken && isLost(cell) ? "lost" : "delivered",
          why: "",
        }));
      },
    }),
  );
  if (outcome === null) throw new Error("the controller was killed");
  return {
    fleet,
    report: { runId: "r", folder: "", outcome, program, checks: [], entries: fleet.disk, notes: [] },
  };
}

describe("The gates of a large fleet", () => {
  it.each(Object.entries(FAULTS))("roll back if any one host %s", async (_, loses) => {
    const due = sampled.phases.at(-1)?.expected.filter(({ expected }) => expected === "delivered") ?? [];
    expect(NODES.filter((n) => !due.some((cell) => loses(n, cell)))).toEqual([]);
    const property = fc.property(fc.constantFrom(...NODES), async (n) => {
      const { fleet, report } = await rollOut(n, (cell) => loses(n, cell));
      expect(report.outcome.kind).toBe("rolled-back");
      expect(sampled.hosts.filter((host) => !fleet.isOld(host, 1))).toEqual([]);
    });
    await fc.assert(property, { numRuns: runs(1) });
  });

  it("pass without a fault, and say that they tested a sample", async () => {
    const { report } = await rollOut(1, () => false);
    const { outcome, sample } = JSON.parse(renderRunJson(report));
    expect([outcome.kind, sample.allPairs]).toEqual(["done", 1770]);
    expect(report.entries.map(parseEntry)).toEqual(report.entries.map(ok));
    expect(sample.pairs).toBeLessThan(SIZE * 6);
    expect(renderRunText(report)).toContain(`${sample.pairs} of 1,770 pairs`);
  });

  it("test a host behind a changed route", () => {
    expect([isMeasured(sampled, 7, 30), isMeasured(sampled, 9, 32)]).toEqual([true, false]);
  });

  const stated = { expect: "delivered", why: "" } as const;
  const members = ["h9", "h32"].map((name) => ({ name, host: hostId(name), votes: 1 }));

  it.each<[string, Partial<PlanFile>]>([
    [
      "an invariant's hosts",
      { invariants: [{ from: { kind: "host", host: "h9" }, to: { kind: "host", host: "h32" }, ...stated }] },
    ],
    [
      "an invariant's network",
      { invariants: [{ from: { kind: "any" }, to: { kind: "prefix", prefix: "10.0.0.24/29" }, ...stated }] },
    ],
    [
      "an agent and each server",
      {
        clusters: [
          clusterOf(
            ["h2", "h4", "h6", "h8", "h32"],
            NODES.filter((n) => n % 2).map((n) => `h${n}`),
          ),
        ],
      },
    ],
    [
      "the members of a quorum",
      {
        quorums: [{ kind: "corosync", name: "", file: "", members, spareVotes: 0, links: [], hasHa: false }],
      },
    ],
    ["the operator's machine", { operator: "h9" }],
  ])("never leave out %s", (_, more) => {
    expect(isMeasured(programOf({ ...ready, plan: { ...ready.plan, ...more } }), 9, 32)).toBe(true);
  });

  it("test all pairs on request", () => {
    const { baseline, sample } = programOf(ready, { allPairs: true });
    expect([baseline.length, sample]).toEqual([SIZE * (SIZE - 1 + 2 * RACKS), undefined]);
  });

  it("have a rollback timer that grows with what they measure", () => {
    const phases = sampled.phases.map((phase) => ({
      ...phase,
      expected: Array(40_000).fill(sampled.baseline[0]),
    }));
    const [few, many] = [sampled.phases, phases].map((own) => deadlineBudget(own, sampled.policy).patient);
    expect([sampled.policy.deadlineSeconds, few, many]).toEqual([200, 196, 316]);
  });

  it.each([2, 100])("give 400 hosts in %i racks a bounded number of peers each", (racks) => {
    const peers = choosePeers({ plan: ready.plan, states: [network(1, 400, racks)] }, {});
    expect([...peers.values()].reduce((sum, { size }) => sum + size, 0)).toBeLessThan(400 * 35);
  });
});
