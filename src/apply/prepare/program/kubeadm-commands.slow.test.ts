import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import type { NodeMoves } from "#model/index.js";
import type { RunStep } from "#plan/file/index.js";
import { openFolderTree } from "#workspace/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import { type RenumberedCluster, renumberedCluster } from "../../../../test/builders/renumbered-cluster.js";
import { writeFiles } from "../../../../test/cli/snapshot-files.js";
import { makeScratch, planTrees, writePlan } from "../../../../test/run/incident-plan.js";
import {
  asLines,
  changeBy,
  memberMove,
  onLan,
  partOf,
  runBy,
  runStep,
} from "../../../../test/run/run-parts.js";
import { buildRunProgram } from "./build-run-program.js";
import { kubeadmCommands, withResetConnections } from "./kubeadm-commands.js";
import { readReadyPlan } from "./ready-plan.js";

const scratch = makeScratch();
afterAll(scratch.remove);

let made = 0;

function programOf(given: Partial<RenumberedCluster>, skipsSnapshot = false): RunProgram {
  const folder = join(scratch.path, String(++made));
  const files = renumberedCluster({
    servers: 3,
    agents: 1,
    backend: "none",
    distribution: "kubeadm",
    ...given,
  });
  const fleet = files["pointsman.yaml"]?.replace(
    / \}, \{ k3s: [^}]*/g,
    ", at: /etc/systemd/network/lan.network ",
  );
  writeFiles(folder, { ...files, "pointsman.yaml": fleet ?? "" });
  const ready = readReadyPlan(writePlan(folder, planTrees(folder, "before", "after")));
  const openTree = (): ReturnType<typeof openFolderTree> => openFolderTree(join(folder, "after"));
  const request = { runId: "r", fleet: null, policy: {}, openTree, systems: new Map(), skipsSnapshot };
  const built = ready.ok ? buildRunProgram(ready.value, request) : ready;
  if (!built.ok) throw new Error(built.error.message);
  return built.value;
}

const only = (moved: number) => (node: number) => `10.0.0.${node === moved ? 31 : node}`;

/** The commands for nodes, in the order of the phases. */
function linesOf({ phases }: RunProgram, way: "forward" | "revert"): readonly string[] {
  return phases
    .flatMap(({ steps }) => steps)
    .flatMap((step) => step[way].map((words) => `${step.host}: ${words.join(" ")}`))
    .filter((line) => /: (?:kubeadm|node)-/.test(line));
}

describe("A renumbering of kubeadm", () => {
  it("has no manual step, and certifies all servers before one moves", () => {
    const program = programOf({});
    expect(program.phases.filter(({ handwork }) => handwork)).toEqual([]);
    expect(linesOf(program, "forward").map((line) => line.replace(/kubeadm-| 10.*/g, ""))).toEqual([
      ...["s1", "s2", "s3"].flatMap((host) => [`${host}: snapshot`, `${host}: certify`]),
      ...["s1: move", "s1: cluster", "s2: move", "s3: move", "a1: move"],
    ]);
  });

  it("has a step and a rollback for each node that may name the one server that moves", () => {
    const program = programOf({ after: only(1) });
    expect(linesOf(program, "forward").at(-1)).toBe("a1: kubeadm-move 10.0.0.4 10.0.0.4 10.0.0.1 10.0.0.31");
    expect(linesOf(program, "revert")).toEqual([
      "s1: kubeadm-certify",
      "s1: kubeadm-move 10.0.0.31 10.0.0.1",
      "s1: kubeadm-cluster 10.0.0.31 10.0.0.1",
      "s2: kubeadm-move 10.0.0.2 10.0.0.2 10.0.0.31 10.0.0.1",
      "s3: kubeadm-move 10.0.0.3 10.0.0.3 10.0.0.31 10.0.0.1",
      "a1: kubeadm-move 10.0.0.4 10.0.0.4 10.0.0.31 10.0.0.1",
    ]);
  });

  it("saves no snapshot if that is skipped", () => {
    const lines = linesOf(programOf({ servers: 1 }, true), "forward");
    expect(lines.filter((line) => /snapshot|certify/.test(line))).toEqual(["s1: kubeadm-certify 10.1.0.1"]);
  });

  it.each([
    [
      "resets the connections of a worker that leaves the servers' subnet",
      "10.1.0.4",
      ["reset-connections 10.0.0.4"],
    ],
    ["waits for those of one that stays in it", "10.0.0.31", ["10.0.0.4"]],
  ])("%s", (_, address, expected) => {
    const { phases } = programOf({ after: (node) => (node === 4 ? address : `10.0.0.${node}`) });
    const steps = phases.flatMap((phase) => phase.steps);
    const resets = steps.flatMap(({ forward }) => forward.filter(([first]) => first === "reset-connections"));
    expect([
      ...resets.map((words) => words.join(" ")),
      ...steps.flatMap(({ released = [] }) => released),
    ]).toEqual(expected);
  });

  it("resets the connections of a worker's new address once a rollback has removed it", () => {
    const { phases } = programOf({ after: (node) => (node === 4 ? "10.1.0.4" : `10.0.0.${node}`) });
    const reverts = phases.flatMap(({ steps }) => steps.map(({ revert }) => revert.flat().join(" ")));
    expect(reverts.filter((text) => text.includes("reset-connections"))).toEqual([
      expect.stringMatching(/ del 10.1.0.4.* reset-connections 10.1.0.4$/),
    ]);
  });

  it("touches no other node for a worker", () => {
    expect(linesOf(programOf({ after: only(4) }), "forward")).toEqual([
      "a1: kubeadm-move 10.0.0.4 10.0.0.31",
    ]);
  });
});

describe("One step of a kubeadm node", () => {
  const start = buildHost("a", onLan("10.0.0.1/24"));
  const own = { oldIp: ip("10.0.0.1"), newIp: ip("10.1.0.1") };
  const other = { oldIp: ip("10.0.0.2"), newIp: ip("10.1.0.2") };
  const given = {
    moves: { own, servers: [other, own] },
    unit: "kubelet",
    isBack: false,
    skipsSnapshot: false,
    heirs: ["b"],
  };
  const [member, add] = [memberMove(start), "addr add 10.1.0.1/24 dev e0"];
  const move = "kubeadm-move 10.0.0.1 10.1.0.1 10.0.0.2 10.1.0.2";

  it.each<[string, RunStep, Partial<Parameters<typeof kubeadmCommands>[1]>, string[]]>([
    [
      "saves etcd before the first certificates",
      partOf(member, 0, 1),
      {},
      ["kubeadm-snapshot", "kubeadm-certify 10.1.0.1"],
    ],
    ["saves no external etcd", partOf(changeBy(start, add)), {}, ["kubeadm-certify 10.1.0.1", `ip ${add}`]],
    ["does nothing without operations", partOf(member, 0, 0), {}, []],
    [
      "hands over the leadership before it moves",
      partOf(member, 2, 4),
      {},
      ["etcd-hand-over kubelet b", "etcd-urls kubelet 10.0.0.1 10.1.0.1", move],
    ],
    ["keeps it without other members", partOf(member, 3, 4), { heirs: [] }, [move]],
    [
      "moves a second family last",
      partOf(member, 3, 4),
      { moves: { own, servers: [other], second: { oldIp: ip("fd00::1"), newIp: ip("fd01::1") } } },
      [`${move} fd00::1 fd01::1`],
    ],
  ])("%s", (_, step, more, expected) => {
    expect(asLines(kubeadmCommands(step, { ...given, ...more }))).toEqual(expected);
  });

  it.each<Partial<NodeMoves>>([{ isManual: true }, { servers: [other] }, { own: other }])(
    "resets no connections with the moves %j",
    (more) => {
      const step = partOf(
        memberMove({ ...start, ...runBy("kubelet", { moves: { own, servers: [], ...more } }) }),
        5,
      );
      const built = runStep("a", [], { released: ["10.0.0.1"] });
      expect(withResetConnections(built, step)).toEqual(built);
    },
  );
});
