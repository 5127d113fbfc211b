import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, type Snapshot } from "#model/index.js";
import { nameOfCell, nameTarget } from "#model/probes/index.js";
import type { Gap, PlanFile } from "#plan/file/index.js";
import { buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { cellNamed, readyWith, runPhases } from "../../../../test/run/run-parts.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import type { WorkloadTest } from "./list-tests.js";
import type { ClusterWorkloads } from "./survey-workloads.js";
import { noteWorkloads, probeWorkloads } from "./workload-cells.js";

function cluster(size: number, isRoot = true): ClusterWorkloads {
  const numbers = Array.from({ length: size }, (_, index) => index + 1);
  const podOn = (node: number) => ({
    address: `10.42.${node}.2`,
    mtu: 1450,
    ...(isRoot && { namespace: "pod" }),
  });
  return {
    servers: [hostId("n1")],
    nodes: new Map(
      numbers.map((node) => [hostId(`n${node}`), { pods: [podOn(node)], addresses: [], isRoot }]),
    ),
    policed: new Set(),
    api: "10.43.0.1",
    dns: "10.43.0.10",
    services: numbers.map((number) => ({
      ...{ name: `shop/web${number}`, clusterIp: `10.43.1.${number}`, port: 80, isDns: false },
      ...{ nodePort: 30000 + number, balancers: [`10.0.0.${number}`] },
    })),
  };
}

function state(address: string): Snapshot {
  return buildSnapshot({ n1: { links: { e0: { on: "lan", addresses: [address] } } } });
}

interface Given extends Partial<Pick<PlanFile, "invariants">>, Partial<Pick<RunProgram, "strategy">> {
  readonly workloads?: ClusterWorkloads;
  readonly gap?: Partial<Gap>;
  readonly changed?: string;
  readonly newAddress?: string;
  readonly lost?: RegExp;
}

/** The cells at a gate of a run whose two phases change `n2`. */
function cellsAt(phase: number, given: Given = {}): readonly string[] {
  const { workloads = cluster(3), strategy = "live", invariants = [], newAddress = "10.0.0.201/24" } = given;
  const gaps = given.gap && [{ kind: "interruption", seconds: null, phase: 1, addresses: [], ...given.gap }];
  const plan = { phases: [{}, {}], invariants, gaps } as unknown as PlanFile;
  const steps = [{ host: hostId(given.changed ?? "n2"), forward: [], revert: [], persist: [] }];
  const gate = { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 };
  const phases = [1, 2].map((number) => ({ number, steps, gate, expected: [] }));
  const program = programWith({ hosts: [...workloads.nodes.keys(), hostId("gw")], phases, strategy });
  const probe = probeWorkloads({ plan, states: [state("10.0.0.201/24"), state(newAddress)] }, program, [
    workloads,
  ]);
  const worked = new Set(probe?.baseline.map(nameOfCell).filter((name) => !given.lost?.test(name)));
  return (
    probe
      ?.expect({ kind: "phase", phase, cells: [] }, (cell) => worked.has(nameOfCell(cell)))
      .map(nameOfCell) ?? []
  );
}

const FULL_SIZE = "n1 a pod on n2 with full-size packets from a pod";
const BALANCER = "gw the load balancer of shop/web1";

function leftOut(phase: number, given: Given): readonly string[] {
  const kept = cellsAt(phase, given);
  return cellsAt(phase).filter((name) => !kept.includes(name));
}

describe("The gates of a run on a cluster", () => {
  it.each([0, 1, 2])("expect each kind of workload traffic that worked (phase %i)", (phase) => {
    expect(cellsAt(phase)).toEqual(
      expect.arrayContaining([
        ...["n1 a pod on n2", "n3 the ports of a pod on n1 from a pod", FULL_SIZE, BALANCER],
        ...["n2 the API at 10.43.0.1 from a pod", "n2 cluster DNS at 10.43.0.10 from a pod"],
        ...["n2 Service shop/web1 from a pod", "gw the node port of shop/web1 on n3"],
      ]),
    );
    expect(leftOut(phase, { lost: /^gw the load.*web1/ })).toEqual([BALANCER]);
  });

  it("send from the nodes if the login is not root", () => {
    const cells = cellsAt(1, { workloads: cluster(3, false) });
    expect(cells).toContain("n2 Service shop/web1");
    expect(cells.filter((name) => name.endsWith("from a pod"))).toEqual([]);
  });

  it("do not grow with the cluster, and include the node that changes", () => {
    const large = cellsAt(1, { workloads: cluster(250) });
    expect(large).toHaveLength(cellsAt(1, { workloads: cluster(40) }).length);
    expect(large).toContain("n2 the ports of a pod on n3 from a pod");
  });

  it("probe the pods on a changed node of a large cluster", () => {
    expect(cellsAt(1, { workloads: cluster(40), changed: "n8" })).toContain(
      "n7 the ports of a pod on n8 from a pod",
    );
  });

  it("call a Service under network policies only from pods", () => {
    const callers = (isRoot: boolean): readonly string[] =>
      cellsAt(1, { workloads: { ...cluster(1, isRoot), policed: new Set(["shop"]) } }).filter((name) =>
        name.includes("shop/"),
      );
    expect(callers(true)).toEqual(["n1 Service shop/web1 from a pod"]);
    expect(callers(false)).toEqual([]);
  });

  it.each<Given>([{ strategy: "full-stop" }, { strategy: "rolling-stop" }, { gap: { cause: "other" } }])(
    "wait for the last phase with %j",
    (given) => {
      expect(cellsAt(1, given)).toEqual([]);
      expect(leftOut(2, given)).toEqual([]);
    },
  );

  it("leave out only what a gap or an invariant covers", () => {
    const large = leftOut(2, { gap: { cause: "pods-keep-mtu", hosts: ["n2"] } });
    expect(large).toHaveLength(4);
    expect(large).toContain(FULL_SIZE);
    expect(leftOut(1, { gap: { addresses: ["10.0.0.1"] } })).toEqual([
      BALANCER,
      BALANCER.replace("gw", "n1"),
    ]);
    expect(leftOut(1, { gap: { seconds: 30 } })).toEqual([]);
    const free = {
      from: { kind: "host", host: "n1" },
      to: { kind: "host", host: "n2" },
      expect: "free",
      why: "",
    } as const;
    expect(leftOut(1, { invariants: [free] })).toEqual(
      cellsAt(1).filter((name) => /^n1 .* on n2/.test(name)),
    );
  });

  it("give a load balancer until the last phase to follow its nodes into another subnet", () => {
    expect(leftOut(1, { newAddress: "10.9.0.201/24" })).toContain(BALANCER);
    expect(leftOut(2, { newAddress: "10.9.0.201/24" })).toEqual([]);
  });
});

it.each<[Partial<Gap>, RegExp]>([
  [{ kind: "open-connections" }, /^$/],
  [{ phase: 2 }, /^$/],
  [{ cause: "dns-server-moves" }, /cluster DNS/],
  [{ cause: "pool-changes" }, /load balancer/],
  [{ cause: "pods-keep-mtu", hosts: ["n2", "gone"] }, /n2.*full-size/],
])("The gap %j excuses %s at the first gate", (gap, excused) => {
  expect(leftOut(1, { gap })).toEqual(cellsAt(1).filter((name) => excused.test(name)));
});

it("Load balancers are called from two hosts outside all clusters, the operator's first, and from one node", () => {
  const program = programWith({ hosts: ["n1", "x", "y", "desk", "z"].map(hostId) });
  const ready = readyWith([state("10.0.0.201/24")], { operator: "desk" });
  const probe = probeWorkloads(ready, program, [cluster(1), cluster(0)]);
  expect(probe?.baseline.flatMap(({ from, to }) => (to.includes("balancer") ? from : []))).toEqual([
    "desk",
    "x",
    "n1",
  ]);
  expect([probe?.gates, probeWorkloads(ready, program, [])]).toEqual([["start", "phase"], null]);
});

const ALL =
  "pods across nodes, full-size packets to pods, the API, cluster DNS, Services, node ports, load balancers";
const MISSING = "Not covered by the gates, because no reliable probe was found: ";

it.each<[WorkloadTest["kind"][], string]>([
  [[], `${MISSING}${ALL}.`],
  [["to-pod-port"], `The gates cover ${ALL.replace(", ", `. ${MISSING}`)}.`],
  [
    ["to-pod", "to-pod-full", "api", "cluster-dns", "service", "node-port", "load-balancer"],
    `The gates cover ${ALL}.`,
  ],
])("The operator is told what the probes %j cover", (kinds, detail) => {
  const phases = runPhases({ expected: kinds.map((kind) => cellNamed(`a ${nameTarget(kind, "x")}`)) });
  const what = detail.includes(MISSING) ? "workloads" : "workloads-covered";
  expect(noteWorkloads(programWith({ phases }), true)).toEqual({ what, detail });
});

it.each([
  [true, "workloads"],
  [false, "workloads-covered"],
])("Untested load balancers are news only if the cluster has some: %s", (hasBalancers, what) => {
  const kinds = ["to-pod", "to-pod-full", "api", "cluster-dns", "service"] as const;
  const phases = runPhases({ expected: kinds.map((kind) => cellNamed(`a ${nameTarget(kind, "x")}`)) });
  expect(noteWorkloads(programWith({ phases }), hasBalancers).what).toBe(what);
});

it("A load balancer is tested until its own gap begins, or until the phase in which its node leaves", () => {
  const [old, next] = [state("10.0.0.201/24"), state("10.9.0.201/24")];
  const gaps = [1, 9].map(
    (phase): Gap => ({
      kind: "interruption",
      cause: "pool-changes",
      phase,
      seconds: null,
      hosts: [],
      addresses: [],
      message: "",
    }),
  );
  const gatesOf = (ready: ReadyPlan) => {
    const probe = probeWorkloads(ready, programWith({ phases: runPhases({}, {}, {}) }), [cluster(1)]);
    return [0, 1, 2, 3].filter(
      (phase) =>
        probe?.expect({ kind: "phase", phase, cells: [] }, ({ to }) => to.includes("balancer")).length,
    );
  };
  expect(gatesOf(readyWith([old, old, next, next]))).toEqual([0, 1, 3]);
  expect(gatesOf(readyWith([next, next, next, next]))).toEqual([0, 1, 2, 3]);
  expect(gatesOf(readyWith([old, old, old, old], { gaps }))).toEqual([0, 3]);
});
