import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, mapHosts, type Snapshot } from "#model/index.js";
import type { Quorum } from "#model/quorum/index.js";
import type { GuardedStep, PlanFile } from "#plan/file/index.js";
import { withRules } from "../../../../test/builders/firewall-builder.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { programWith, TEST_POLICY } from "../../../../test/builders/run-examples.js";
import {
  asNames,
  cellNamed,
  guardedBy,
  guardedStep,
  lanOf,
  onLan,
  plannedPhase,
  quorumOf,
  readyWith,
  runPhases,
  runStep,
} from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { probeUses } from "./use-cells.js";

const SKETCH = { a: onLan("10.0.0.1/24"), b: onLan("10.0.0.2/24") };
const LAN = lanOf(SKETCH);
const clusters = [clusterOf([], ["a", "b"])];
const run = (...hosts: string[]) => programWith({ hosts: hosts.map(hostId) });

it.each<[string, Snapshot, string[], string[]]>([
  ["between all nodes", LAN, ["a", "b"], ["a 10.0.0.2:10250", "b 10.0.0.1:10250"]],
  ["only from the hosts of the run", LAN, ["b"], ["b 10.0.0.1:10250"]],
  ["not to a renumbered node", lanOf({ ...SKETCH, b: "10.0.0.9/24" }), ["a", "b"], ["b 10.0.0.1:10250"]],
  [
    "not if the plan closes it",
    withRules(SKETCH, { a: ["-A INPUT -p tcp --dport 10250 -j DROP"] }),
    ["a", "b"],
    ["a 10.0.0.2:10250"],
  ],
])("The kubelet's port is expected %s", (_, after, hosts, expected) => {
  const probe = probeUses(readyWith([LAN, LAN, after], { clusters }), run(...hosts), new Map());
  expect(asNames(probe.expect({ kind: "phase", phase: 2, cells: [] }, () => true))).toEqual(expected);
  expect(probe.expect({ kind: "phase", phase: 2, cells: [] }, () => false)).toEqual([]);
  expect(probe.expect({ kind: "start", phase: 0, cells: [] }, () => true)).toEqual([]);
});

it("Calico's port for BGP is tried after a guarded phase, but not after a proved one", () => {
  const state = mapHosts(LAN, (host) => ({
    ...host,
    podNetwork: { name: "Calico", origin: "test", modes: ["BGP"] },
  }));
  const tryAt = (ready: ReturnType<typeof readyWith>): readonly string[] =>
    probeUses(ready, run("a", "b"), new Map()).baseline.map(({ to }) => to);
  expect(tryAt(readyWith([state, state], { clusters }))).not.toContain("10.0.0.2:179");
  expect(tryAt(readyWith([state], { clusters, ...guardedBy(guardedStep("a")) }))).toContain("10.0.0.2:179");
});

const RING = quorumOf({ a: "10.0.0.1", b: "10.0.0.2", c: "10.0.0.3" });
const OUTSIDE = [
  { name: "x", host: null, ip: ip("10.0.0.9") },
  { name: "y", host: null, ip: null },
];

it.each<[string, Partial<Quorum>, string[], string[]]>([
  ["from the next member", {}, ["a", "b", "c"], ["a 10.0.0.3", "b 10.0.0.1", "c 10.0.0.2"]],
  [
    "from the first for an address outside the fleet",
    { links: RING.links.map((link) => ({ ...link, ends: OUTSIDE })) },
    ["b", "c"],
    ["b 10.0.0.9"],
  ],
  ["only with a login", {}, [], []],
  ["only if they stay", { movesIn: 1 }, ["a"], []],
])("The TCP ports of a quorum are tried %s", (_, more, hosts, expected) => {
  const lan = lanOf({ ...SKETCH, c: "10.0.0.3/24" });
  const ready = readyWith([lan, lan], { quorums: [{ ...RING, ...more }] });
  expect(probeUses(ready, run(...hosts), new Map()).baseline).toEqual(
    expected.map((name) => cellNamed(`${name}:3300`, "any")),
  );
});

describe("After a proved step that reloads its daemon", () => {
  const persist = [{ kind: "file", path: "/etc/netplan/a.yaml", before: null, text: "" }] as const;
  const planned = {
    phases: [1, 2, 3].map(() => ({ ...plannedPhase(), steps: [{ host: "a", operations: [] }] })),
    files: [{ host: "a", dialect: "netplan", at: persist[0].path }],
  } as unknown as PlanFile;

  /** The gates that query DNS. `b` is the DNS server. */
  function querying(
    plan: Partial<PlanFile> = {},
    more: Partial<RunProgram> = {},
    last = LAN,
  ): readonly string[] {
    const resolver = { asked: ["127.0.0.53"], servers: ["10.0.0.2"], search: [] };
    const survey = new Map([...LAN.hosts].map(([id, state]) => [id, { state, resolver }]));
    const phases = runPhases({ steps: [runStep("a", [], { persist })] }, { steps: [runStep("b")] }, {});
    const ready = readyWith([LAN, LAN, LAN, last], { ...planned, ...plan });
    const probe = probeUses(ready, { ...run("a", "b"), phases, ...more }, survey);
    return [0, 1, 2, 3].flatMap((phase) =>
      asNames(probe.expect({ kind: "phase", phase, cells: [] }, () => true)).flatMap((name) =>
        name.endsWith("any of the DNS servers in use") ? `${name[0]} in ${phase}` : [],
      ),
    );
  }

  it("a host queries DNS at that gate, at the last and after a rollback, unless nodes are stopped then", () => {
    expect(querying()).toEqual(["a in 0", "a in 1", "a in 3"]);
    expect(querying({ strategy: "full-stop" }, { strategy: "full-stop" })).toEqual(["a in 3"]);
  });

  it("a host whose servers have changed between the proved phases queries at every later gate", () => {
    const withStep = (more: Partial<GuardedStep>): readonly string[] => {
      const between = [guardedStep("a", { inPhase: 2, ...more })];
      const moved = lanOf({ ...SKETCH, b: "10.0.0.9/24" });
      return querying({ guarded: { batches: [], between } }, {}, moved).filter(
        (gate) => !gate.endsWith("in 0"),
      );
    };
    expect(withStep({ pass: "dns-clients", newDnsServers: ["10.0.0.9"] })).toEqual(["a in 2", "a in 3"]);
    expect(withStep({ pass: "dns-servers" })).toEqual(["a in 2", "b in 2"]);
    expect(withStep({ pass: "pools" })).toEqual([]);
  });

  it.each<[string, Parameters<typeof querying>]>([
    ["no daemon reads its files", [{ files: [] }]],
    ["no file is written", [{}, { policy: { ...TEST_POLICY, persist: "never" } }]],
    ["its guarded step may bring other servers", [guardedBy(guardedStep("a"))]],
    ["the plan renumbers its server", [{}, {}, lanOf({ ...SKETCH, b: "10.0.0.9/24" })]],
  ])("no proved gate does if %s", (_, given) => {
    expect(querying(...given).filter((gate) => !gate.endsWith("in 0"))).toEqual([]);
  });
});

it.each([
  ["is outside the fleet", "10.0.0.9", ["a the default gateway for IPv4"]],
  ["stays", "10.0.0.8", []],
  ["is a host, which is pinged anyway", "10.0.0.2", []],
])("A proved gate looks for the default gateway only if it is new: it %s", (_, next, expected) => {
  const via = (gateway: string) => lanOf({ ...SKETCH, a: onLan("10.0.0.1/24", `default via ${gateway}`) });
  const probe = probeUses(readyWith([via("10.0.0.8"), via(next)]), run("a", "b"), new Map());
  expect(asNames(probe.expect({ kind: "phase", phase: 1, cells: [] }, () => true))).toEqual(expected);
});
