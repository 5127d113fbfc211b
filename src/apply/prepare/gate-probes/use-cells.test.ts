import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, type Snapshot } from "#model/index.js";
import { type Cell, nameOfCell } from "#model/probes/index.js";
import type { GuardedStep, PlanFile } from "#plan/file/index.js";
import { buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { programWith, TEST_POLICY } from "../../../../test/builders/run-examples.js";
import {
  activationBy,
  asNames,
  cellNamed,
  guardedBy,
  invariantOf,
  lanOf,
  onLan,
  quorumOf,
  readyWith,
} from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { findOtherAddresses } from "../open-hosts.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { probeUses } from "./use-cells.js";

function fleet(size: number, network = "10.0.0"): Snapshot {
  const node = (number: number): HostSketch => ({
    links: {
      e0: { on: "lan", addresses: [`${network}.${number}/24`] },
      cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: [`10.42.${number}.1/24`], mtu: 1450 },
    },
    routes: [`default via ${network}.254`],
  });
  return buildSnapshot(
    Object.fromEntries(Array.from({ length: size }, (_, index) => [`n${index + 1}`, node(index + 1)])),
  );
}

function step(host: string, more: Partial<GuardedStep> = {}): GuardedStep {
  return { host, files: [], activations: [], checks: [], ...more };
}

interface Given {
  readonly states?: readonly [Snapshot, ...Snapshot[]];
  readonly batches?: GuardedStep[][];
  readonly invariants?: PlanFile["invariants"];
  readonly gaps?: readonly { readonly cause: string; readonly hosts: readonly string[] }[];
  /** The cells that failed before the run. */
  readonly lost?: RegExp;
}

/** The cells with this expectation at the gate of a phase. `n1` is the server. */
function cellsAt(
  phase: number,
  given: Given = {},
  wanted: Cell["expected"] = "delivered",
): readonly string[] {
  const { states = [fleet(3)], batches = [[step("n2")], [step("n3")]], invariants = [], lost } = given;
  const hosts = [...states[0].hosts.keys()];
  const clusters = [{ name: "k", servers: ["n1"], agents: hosts.slice(1) }];
  const plan = {
    guarded: { batches },
    phases: states.slice(1).map(() => ({ steps: [] })),
    clusters,
    invariants,
    gaps: given.gaps,
  } as unknown as PlanFile;
  const resolver = { asked: ["127.0.0.53"], servers: ["10.9.0.53"], search: ["lan"] };
  const survey = new Map(
    [...states[0].hosts].map(([id, state]) => [
      id,
      {
        state: runIpv6(state, `addr fd00::${id.slice(1)}/64 dev e0`),
        resolver,
      },
    ]),
  );
  const probe = probeUses({ plan, states }, programWith({ hosts, movingAddresses: [] }), survey);
  const worked = new Set(probe.baseline.map(nameOfCell).filter((name) => !lost?.test(name)));
  const cells =
    probe.expect({ kind: "phase", phase, cells: [] }, (cell) => worked.has(nameOfCell(cell))) ?? [];
  return cells.filter(({ expected }) => expected === wanted).map(nameOfCell);
}

describe("The gate of a guarded phase", () => {
  it.each([0, 1])("expects every kind of traffic that worked, as a rollback does (phase %i)", (phase) => {
    expect(cellsAt(phase)).toEqual(
      expect.arrayContaining([
        ...["n1 10.0.0.2", "n2 10.0.0.254", "n1 fd00::2", "n2 10.0.0.1:6443", "n1 10.0.0.2:10250"],
        ...["n1 10.0.0.2 with 1500 bytes", "n2 10.42.1.1 with 1450 bytes"],
        ...["n2 10.0.0.254 from a pod", "n2 any of the DNS servers in use", "n2 names in lan"],
        "n2 the default gateway for IPv4",
      ]),
    );
  });

  it("lets what was lost start to work, unless an invariant forbids it", () => {
    const lost = /^n1 10.0.0.2/;
    expect([...cellsAt(1, { lost }), ...cellsAt(1, { lost }, "lost")]).not.toContain("n1 10.0.0.2");
    const invariants: PlanFile["invariants"] = [
      { from: { kind: "any" }, to: { kind: "host", host: "n2" }, expect: "lost", why: "" },
    ];
    expect(cellsAt(1, { lost, invariants }, "lost")).toEqual(["n1 10.0.0.2"]);
  });

  it.each(["free", "lost"] as const)("leaves out all traffic that is `%s`, and no other", (stated) => {
    const from = { kind: "host", host: "n3" } as const;
    const kept = cellsAt(1, {
      invariants: [
        { from, to: { kind: "host", host: "n2" }, expect: stated, why: "" },
        { from, to: { kind: "prefix", prefix: "10.9.0.0/24" }, expect: stated, why: "" },
      ],
    });
    expect(kept).toEqual(cellsAt(1).filter((name) => !/^n3 .*(?:[.:n]2\b|DNS|names)/.test(name)));
  });

  it("tests the successor of an address from its host's phase on, where the run can also log in", () => {
    const batches = [
      [step("n2")],
      [step("n3", { addresses: { removed: ["10.0.0.3/24"], added: ["10.0.0.33/24"] } })],
    ];
    expect(cellsAt(1, { batches })).toEqual(cellsAt(1));
    expect(new Set(cellsAt(2, { batches }))).toEqual(
      new Set(cellsAt(2).map((name) => name.replace("0.0.3", "0.0.33"))),
    );
    expect(findOtherAddresses({ guarded: { batches } }, [], hostId("n3"))).toEqual(["10.0.0.33"]);
  });

  it("tests a new IPv6 prefix among the hosts that have it", () => {
    const batches = [2, 3].map((own) => [
      step(`n${own}`, { addresses: { removed: [`fd00::${own}/64`], added: [`fd01::${own}/64`] } }),
    ]);
    expect(cellsAt(2, { batches }).filter((name) => name.includes("::"))).toEqual([
      ...["n1 fd00::1", "n2 fd01::2", "n2 fd01::3", "n3 fd01::2", "n3 fd01::3"],
    ]);
  });

  it("tests the IPv6 gateways once the last host has its new prefix, but not on a host that gives up IPv6", () => {
    const batches = [
      [step("n2", { addresses: { removed: ["fd00::2/64"], added: ["fd01::2/64"] } })],
      [step("n3", { addresses: { removed: ["fd00::3/64"], added: [] } })],
    ];
    const senders = (phase: number): readonly string[] =>
      cellsAt(phase, { batches }).flatMap((name) => (name.endsWith("IPv6") ? name.slice(0, 2) : []));
    expect([senders(1), senders(2)]).toEqual([[], ["n1", "n2"]]);
  });

  it("expects nothing in a network that a host leaves on purpose", () => {
    const batches = [[step("n2", { addresses: { removed: ["10.0.0.2/24"], added: [] } })]];
    expect(cellsAt(1, { batches }).filter((name) => /^n2 10\.0\.|10\.0\.0\.2\b/.test(name))).toEqual([]);
  });

  it("follows the addresses that the proved phases have replaced", () => {
    const cells = cellsAt(2, { states: [fleet(3), fleet(3, "10.1.0")] });
    expect(cells).toEqual(expect.arrayContaining(["n2 10.1.0.1:6443", "n1 10.1.0.2 with 1500 bytes"]));
    expect(cells.join()).not.toContain("10.0.0.");
  });

  it("expects a renumbered DNS server to answer a host only from that host's phase on", () => {
    const gaps = [{ cause: "dns-server-moves", hosts: ["n2", "n3"] }];
    const asking = (phase: number) =>
      cellsAt(phase, { gaps }).flatMap((name) => /^(n\d) names in lan/.exec(name)?.[1] ?? []);
    expect([0, 1, 2].map((phase) => asking(phase).join())).toEqual(["n1,n2,n3", "n1,n2", "n1,n2,n3"]);
  });

  it("sends no packets above an MTU that is lowered on purpose", () => {
    const cells = cellsAt(1, { batches: [[step("n2", { loweredMtu: 1400 })]] });
    expect(cells.filter((name) => /^n1 10.0.*bytes/.test(name))).toEqual([
      "n1 10.0.0.2 with 1400 bytes",
      "n1 10.0.0.3 with 1500 bytes",
    ]);
  });

  it("grows with its batch, not with the fleet", () => {
    const count = (size: number, batch: number): number =>
      cellsAt(1, {
        states: [fleet(size)],
        batches: [Array.from({ length: batch }, (_, index) => step(`n${index + 10}`))],
      }).length;
    expect(count(200, 10)).toBe(count(50, 10));
    expect(count(200, 100) / count(200, 10)).toBeCloseTo(9, 0);
  });
});

describe("A guarded step on `n1`", () => {
  const lan = (size: number, first: HostSketch = {}) =>
    lanOf(
      Object.fromEntries(
        Array.from({ length: size }, (_, at) => {
          const { links } = onLan(`10.0.0.${at + 1}/24 fd00::${at + 1}/64`);
          return [
            `n${at + 1}`,
            at === 0
              ? { ...first, links: { ...links, ...first.links } }
              : { links: { ...links }, routes: ["default via 10.0.0.1"] },
          ];
        }),
      ),
    );
  const probeOf = (
    states: ReadyPlan["states"],
    plan: Partial<PlanFile> = {},
    run: Partial<RunProgram> = {},
  ) =>
    probeUses(
      readyWith(states, { ...guardedBy(step("n1"), step("n2")), ...plan }),
      programWith({ hosts: [...states[0].hosts.keys()], ...run }),
      new Map(),
    );
  const gateOf = (...given: Parameters<typeof probeOf>) =>
    asNames(probeOf(...given).expect({ kind: "phase", phase: 1, cells: [] }, () => true));
  const bridge = { type: { kind: "bridge", isVlanAware: false } } as const;

  it.each<[string, Parameters<typeof probeOf>, boolean]>([
    ["in a small fleet", [[lan(16)]], true],
    ["in a large fleet", [[lan(17)]], false],
    ["with all pairs", [[lan(17)], {}, { policy: { ...TEST_POLICY, allPairs: true } }], true],
    ["as a router", [[lan(17, { sysctls: { ip_forward: 1 } })]], true],
    [
      "as a node with two cables",
      [[lan(17, { sysctls: { ip_forward: 1 }, links: { cni0: bridge, e1: { on: "other" } } })]],
      false,
    ],
    ["as a bridge with one cable", [[lan(17, { links: { br0: bridge } })]], false],
    ["as a bridge with two cables", [[lan(17, { links: { br0: bridge, e1: { on: "other" } } })]], true],
  ])("%s has other pairs tested only if that is cheap or needed", (_, given, expected) => {
    expect(gateOf(...given).includes("n7 10.0.0.8")).toBe(expected);
  });

  it("leaves proved gates alone, and keeps what the proved phases have made to work", () => {
    const cells = [cellNamed("n2 10.0.0.2"), cellNamed("n1 10.0.0.2", "any")];
    const probe = probeOf([lan(2), lan(2)]);
    expect(probe.gates).toEqual(["start", "phase"]);
    expect([0, 1, 2].map((phase) => probe.expect({ kind: "phase", phase, cells }, () => false))).toEqual([
      cells,
      cells,
      cells.slice(0, 1),
    ]);
    expect(probeOf([lan(2)]).expect({ kind: "phase", phase: 1, cells }, () => false)).toEqual([]);
  });

  it("has the ports of a quorum tried, but not at an address that it gives up", () => {
    const quorums = [quorumOf({ n1: "10.0.0.1", n2: "10.0.0.2" })];
    const moving = guardedBy(step("n1", { addresses: { removed: ["10.0.0.1/24"], added: [] } }));
    expect(
      [{}, moving].map((plan) =>
        gateOf([lan(2)], { ...plan, quorums }).filter((name) => name.endsWith(":3300")),
      ),
    ).toEqual([["n1 10.0.0.2:3300", "n2 10.0.0.1:3300"], ["n1 10.0.0.2:3300"]]);
  });

  it("that opens its firewall before the proved phases has everything tested then", () => {
    const guarded = { batches: [[step("n1")]], first: [[step("n1")]] };
    const probe = probeOf([lan(2), lan(2), lan(2)], { guarded });
    expect(
      [1, 2].map((phase) =>
        asNames(probe.expect({ kind: "phase", phase, cells: [] }, () => true)).includes(
          "n1 10.0.0.2 with 1500 bytes",
        ),
      ),
    ).toEqual([true, false]);
  });

  it("expects a forbidden loss only of pings that did not work", () => {
    const probe = probeOf([lan(2)], {
      invariants: [invariantOf("n2", "n1", "lost")],
      clusters: [clusterOf(["n1"], ["n2"])],
    });
    expect(
      asNames(
        probe.expect(
          { kind: "phase", phase: 1, cells: [] },
          ({ from, to }) => from === "n2" && to === "fd00::1",
        ),
      ),
    ).toEqual(["n2 10.0.0.1 lost"]);
  });

  it("is no longer tested as a gateway once it has given up that address", () => {
    const moving = step("n1", { addresses: { removed: ["10.0.0.1/24"], added: ["10.0.0.9/24"] } });
    const clusters = [clusterOf([], ["n2"])];
    const plans = [guardedBy(moving), guardedBy(step("n2"), moving), guardedBy(step("n1"))];
    expect(
      plans.map((plan) => gateOf([lan(2)], { ...plan, clusters }).includes("n2 10.0.0.1 from a pod")),
    ).toEqual([false, true, true]);
  });

  it("has a new virtual address tested if the old one worked", () => {
    const moves = (from: string, to: string) =>
      step("n1", { movedVip: { from, to, start: activationBy("keepalived") } });
    const given: Parameters<typeof probeOf> = [
      [lan(1)],
      guardedBy(moves("10.5.0.1", "10.5.0.2")),
      { movingAddresses: ["10.5.0.1", "10.5.0.2", "10.5.0.3"] },
    ];
    expect(
      asNames(probeOf(...given).baseline)
        .join()
        .match(/10\.5\.0\.\d/g),
    ).toEqual(["10.5.0.1", "10.5.0.3"]);
    expect(
      gateOf(...given)
        .join()
        .match(/10\.5\.0\.\d/g),
    ).toEqual(["10.5.0.2", "10.5.0.3"]);
  });

  it("has the single addresses of invariants tested", () => {
    const invariants = ["10.5.0.1/32", "10.5.1.0/24", "n1"].map((to) => invariantOf("any", to, "delivered"));
    expect(gateOf([lan(1)], { invariants }).filter((name) => name.includes("10.5."))).toEqual([
      "n1 10.5.0.1",
    ]);
  });

  it("does not need the IPv6 gateway while the plan is changing IPv6", () => {
    const ipv6 = [{ host: "n1", before: [], after: [], commands: ["ip -6"], revert: [] }];
    expect(
      [{}, { ipv6 }].map((plan) => gateOf([lan(2)], plan).includes("n1 the default gateway for IPv6")),
    ).toEqual([true, false]);
  });
});

it("In a large fleet, a gate tests both directions of its own batch and the next, and nothing of other hosts", () => {
  const cells = cellsAt(1, {
    states: [fleet(40)],
    batches: ["n5", "n10", "n15"].map((host) => [step(host)]),
  });
  const near = ["n5 10.0.0.6", "n6 10.0.0.5", "n10 10.0.0.11", "n6 names in lan"];
  expect([...near, "n15 10.0.0.16", "n15 names in lan"].filter((name) => cells.includes(name))).toEqual(near);
});
