import { describe, expect, it } from "vitest";
import type { Host, StagedHost } from "#model/index.js";
import { type Ip, ipv4 } from "#model/ip/index.js";
import { findPlan, type PlanOutcome } from "#plan/planner/index.js";
import { provePhase } from "#plan/proof/index.js";
import { allowedStages, type Phase, wholeStages } from "#plan/search/index.js";
import { buildEvaluator } from "../builders/brute-force.js";
import { withEntries } from "../builders/flannel-entries.js";
import { planFiles } from "../builders/plan-files.js";
import { runs } from "../builders/property-runs.js";
import { renumberedCluster } from "../builders/renumbered-cluster.js";
import { type RandomSource, randomSource } from "../lab/random-source.js";
import { outsideOf } from "../scenarios/outside.js";
import { collected, editFiles, mapHosts, provedOf } from "./networks.js";

type Proved = Extract<PlanOutcome, { kind: "proved" }>;

const SIZE = { servers: 3, agents: 2 } as const;

/** One state of a phase with all entries written out; each names any address that its peer has announced in the phase. */
function drawState(allowed: readonly StagedHost[], random: RandomSource): readonly StagedHost[] {
  const histories = allowed.map(({ stages }) => stages.slice(0, random.between(1, stages.length)));
  const state = histories.flatMap((stages) => stages.slice(-1));
  const told = new Map(
    histories.map((stages) => [stages[0]?.id, stages.flatMap(({ owners }) => owners?.announced?.ip ?? [])]),
  );
  const written = withEntries(state, (_, peer, now) => random.pick(told.get(peer) ?? [now]));
  return written.map((host) => ({ id: host.id, stages: [host] }));
}

/** The violations that brute force finds in random states of these phases. */
function findBad(
  { change: { before, changes } }: Proved,
  phases: readonly Phase[],
  states: number,
): readonly string[] {
  const staging = { hosts: [...before.hosts.values()], changes };
  const staged = wholeStages(staging);
  const outside = outsideOf(staged.flatMap(({ stages }) => stages));
  // The router is a device, and its handling of pod addresses is unspecified.
  const evaluator = buildEvaluator({
    staged,
    segments: before.segments,
    outside,
    isFree: (from) => from === "gw",
  });
  const random = randomSource(14);
  return Array.from({ length: states }, (_, index) =>
    evaluator(drawState(allowedStages(staging, phases, index % phases.length), random)),
  ).filter((bad) => bad !== null);
}

describe.each(["vxlan", "host-gw"] as const)("New addresses for the nodes of %s", (backend) => {
  const subnet = renumberedCluster({ ...SIZE, backend });
  const changes = {
    "in another subnet": subnet,
    "in the same subnet": renumberedCluster({ ...SIZE, backend, after: (node) => `10.0.0.${node + 100}` }),
    "without etcd": editFiles(
      subnet,
      /\/s\d\.yaml$/,
      (text) => `${text}datastore-endpoint: mysql://db/k3s\n`,
    ),
  };

  it.each(Object.entries(changes))("%s have no bad state, whichever entries are still old", (_, files) => {
    const outcome = provedOf(planFiles(files));
    expect(outcome.strategy).toBe("live");
    expect(outcome.helpers.filter(({ kind }) => kind !== "flush")).toEqual([]);
    expect(findBad(outcome, outcome.phases, runs(200))).toEqual([]);
  });

  it("have bad states in one phase without gates", () => {
    const outcome = provedOf(planFiles(subnet));
    const steps = outcome.change.changes.map(({ host, operations }) => {
      return { host, fromStage: 0, toStage: operations.length };
    });
    expect(findBad(outcome, [{ steps }], 10)).not.toEqual([]);
  });

  it("need a gate between a restart and removing the old address, because peers learn of it later", () => {
    const files = renumberedCluster({
      ...SIZE,
      backend,
      after: (node) => `10.0.0.${node === 5 ? 105 : node}`,
    });
    const { before, changes: own } = provedOf(planFiles(files)).change;
    const moved = own.find(({ host }) => host === "a2");
    const restart = (moved?.operations.findIndex(({ kind }) => kind === "owner-acts") ?? 0) + 1;
    const proveFrom = (fromStage: number) => {
      const { host = before.segments[0]?.ports[0]?.host, operations = [] } = moved ?? {};
      if (host === undefined) throw new Error("no host moves");
      const phases = [
        { steps: [{ host, fromStage: 0, toStage: fromStage }] },
        { steps: [{ host, fromStage, toStage: operations.length }] },
      ];
      const hosts = allowedStages({ hosts: [...before.hosts.values()], changes: own }, phases, 1);
      const demandOf = ({ from, to }: { readonly from: string; readonly to: Ip }) =>
        from === "s1" && to === ipv4(0x0a2a0401) ? ("delivered" as const) : null;
      return provePhase({
        hosts,
        segments: before.segments,
        demandOf,
        labels: new Map([[hosts[0]?.id ?? host, "asks"]]),
        maxWalks: 10_000,
      });
    };
    expect(proveFrom(restart).kind).toBe("proved");
    expect(proveFrom(restart - 1).kind).toBe("hazard");
  });
});

describe("A plan from live hosts", () => {
  const files = renumberedCluster({ ...SIZE, backend: "vxlan", after: (node) => `10.0.0.${node}` });
  const wider = editFiles(files, /^after\/.*network$/, (text) => text.replace("/24", "/23"));

  it("expects the flows of a missing entry to stay lost, and all others to arrive", () => {
    const lack = (host: Host): Host =>
      host.id === "a1"
        ? { ...host, fdb: host.fdb.filter(({ remote }) => remote !== ipv4(0x0a000001)) }
        : host;
    const [before, after] = ["before", "after"].map((tree) => mapHosts(collected(wider, tree), lack));
    if (before === undefined || after === undefined) throw new Error("two trees");
    const outcome = findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] });
    const toPods = provedOf({ outcome }).phases.flatMap(({ expected }) =>
      expected.filter(({ from, to }) => from !== "gw" && /^10\.42\.\d\.1$/.test(to)),
    );
    const failing = toPods.filter(({ after: end }) => String(end) !== "delivered");
    expect(toPods).toHaveLength(25);
    expect(failing.map(({ from, to, after: end }) => `${from} ${to} ${end}`)).toEqual([
      "s1 10.42.3.1 lost-reply",
      "a1 10.42.0.1 lost",
    ]);
  });
});

describe("A host that reaches pods by a node of host-gw", () => {
  it("forgets the redirect to a node that has moved", () => {
    const files = renumberedCluster({
      ...SIZE,
      backend: "host-gw",
      after: (node) => `10.0.0.${node === 5 ? 105 : node}`,
    });
    const nas =
      "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.200/24\n[Route]\nDestination=10.42.0.0/16\nGateway=10.0.0.1\n";
    const fleet = editFiles(files, /^pointsman/, (text) =>
      text
        .replace("hosts:\n", "hosts:\n  nas: { os: debian, configuration: [{ networkd: nas.network }] }\n")
        .replace("ports: [", "ports: [{ host: nas, link: eth0 }, "),
    );
    const outcome = provedOf(planFiles({ ...fleet, "before/nas.network": nas, "after/nas.network": nas }));
    const ofNas = outcome.change.changes.find(({ host }) => host === "nas");
    expect(ofNas?.operations.map(({ kind }) => kind)).toContain("route-cache-flush");
  });
});
