import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import {
  type RunOutcome,
  type RunPorts,
  type RunProgram,
  resumeRun,
  rollbackRun,
  runProgram,
  verifyJournal,
} from "#apply/engine/index.js";
import { buildRunProgram, readReadyPlan } from "#apply/prepare/index.js";
import { need, ok } from "#model/index.js";
import { renumberedCluster } from "../builders/renumbered-cluster.js";
import { Controller, FakeFleet } from "./fake-fleet.js";

/**
 * Commit 67994ce wrote both files. The server of this cluster moves and its worker stays. The run was on the hosts of `ManualCluster`,
 * and its controller was killed while it asked for the server's restart.
 */
const fixture = (name: string): string => fileURLToPath(new URL(`fixtures/kubeadm-${name}`, import.meta.url));
const FILES = renumberedCluster({
  servers: 1,
  agents: 1,
  backend: "none",
  after: (node) => `10.0.0.${node === 1 ? 31 : node}`,
});
const NETWORK = "/etc/systemd/network/lan.network";
const [OLD, NEW] = ["10.0.0.1", "10.0.0.31"];

/** Hosts whose etcd member is as the operator's manual steps have left it. */
class ManualCluster {
  readonly fleet: FakeFleet;
  readonly asked: string[] = [];
  address = OLD;
  peers: readonly string[] = [OLD];
  readonly #program: RunProgram;

  constructor(program: RunProgram) {
    this.#program = program;
    this.fleet = new FakeFleet(program);
    const server = this.fleet.host("s1");
    server.files.set(NETWORK, FILES["before/s1.network"] ?? "");
    server.kernel.set("net.ipv4.conf.eth0.promote_secondaries", "0");
    const tell = server.tell.bind(server);
    server.tell = (args, input) => {
      const urls = this.peers.map((peer) => `https://${peer}:2380`);
      const node = `unit active\netcd 1 0\nmember self voter ${urls} https://${this.address}:2379\n`;
      const stdout = { node, kube: "absent\n", connections: "" }[args[0] ?? ""];
      return stdout === undefined ? tell(args, input) : { code: 0, stdout };
    };
  }

  run(story: (ports: RunPorts) => Promise<RunOutcome>, diesAtRestart = false): Promise<RunOutcome | null> {
    const controller: Controller = new Controller(this.fleet, {
      persistText: async () => FILES["after/s1.network"] ?? null,
      control: {
        isDone: async ({ phase, way }) => {
          const [batch] = this.#program.phases[phase - 1]?.turns ?? [];
          const side = way === "there" ? "after" : "before";
          const address = batch?.restarts[0]?.[side].address ?? this.address;
          controller.isKilled = diesAtRestart && address === NEW;
          if (controller.isKilled) return new Promise(() => {});
          this.asked.push(`${way} ${phase}`);
          [this.address, this.peers] = [address, batch?.peers?.[0]?.[side] ?? this.peers];
          return true;
        },
      },
    });
    const measure: RunPorts["measure"] = async (cells) =>
      cells.map((cell) => ({ cell, observed: cell.expected === "lost" ? "lost" : "delivered", why: "" }));
    return controller.run((ports) => story({ ...ports, measure }));
  }

  get state(): readonly unknown[] {
    return [this.address, this.peers, this.fleet.host("s1").files.get(NETWORK)];
  }
}

const BEFORE = [OLD, [OLD], FILES["before/s1.network"]];
const AFTER = [NEW, [NEW], FILES["after/s1.network"]];

describe("A renumbering of kubeadm that the release stored", () => {
  const read = verifyJournal(readFileSync(fixture("journal.jsonl"), "utf8"));
  const journal = read.ok ? read.value : [];
  const [first] = journal;
  if (first === undefined || !("program" in first)) throw new Error("the journal does not open");
  const openTree = () => ok({ read: (path: string) => FILES[`after/${path}`] ?? null, list: () => [] });
  const request = { runId: first.program.runId, fleet: null, policy: {}, openTree, systems: new Map() };
  const program = need(buildRunProgram(need(readReadyPlan(fixture("plan.json"))), request));

  async function interrupt(): Promise<ManualCluster> {
    const cluster = new ManualCluster(program);
    await cluster.run((ports) => runProgram(program, ports), true);
    cluster.fleet.disk.splice(0, Number.POSITIVE_INFINITY, ...journal);
    return cluster;
  }

  it("is applied with the release's commands and manual steps", async () => {
    const outline = ({ phases }: RunProgram) =>
      phases.map(({ handwork, steps }) => [
        handwork?.hosts,
        steps.map(({ forward, revert }) => [forward, revert]),
      ]);
    expect(outline(program)).toEqual(outline(first.program));
    const cluster = new ManualCluster(program);
    expect(await cluster.run((ports) => runProgram(program, ports))).toEqual({ kind: "done" });
    expect(cluster.state).toEqual(AFTER);
  });

  it("is resumed, asking for each manual step once, and then rolled back", async () => {
    const cluster = await interrupt();
    expect(await cluster.run((ports) => resumeRun(cluster.fleet.disk, ports))).toEqual({ kind: "done" });
    expect(cluster.state).toEqual(AFTER);
    expect(cluster.asked).toEqual(
      program.phases.flatMap(({ number, handwork }) => (handwork ? `there ${number}` : [])),
    );
    expect(await cluster.run((ports) => rollbackRun(cluster.fleet.disk, ports))).toMatchObject({
      kind: "rolled-back",
    });
    expect(cluster.state).toEqual(BEFORE);
  });

  it("is rolled back from where it was interrupted", async () => {
    const cluster = await interrupt();
    expect(await cluster.run((ports) => rollbackRun(cluster.fleet.disk, ports))).toMatchObject({
      kind: "rolled-back",
    });
    expect([cluster.state, cluster.asked.at(-1)]).toEqual([BEFORE, "back 1"]);
  });
});
