import { describe, expect, it } from "vitest";
import {
  type HealthReading,
  type RunOutcome,
  type RunPorts,
  type RunProgram,
  resumeRun,
  rollbackRun,
  runProgram,
} from "#apply/engine/index.js";
import { type HostId, hostId } from "#model/index.js";
import { buildProgram, Controller, type ControllerOptions, FakeFleet } from "./fake-fleet.js";

const HOSTS = ["h1", "h2", "h3"].map(hostId);
const oldOf = (host: HostId): string => `10.10.0.${host.slice(1)}`;
const newOf = (host: HostId): string => `10.20.0.${host.slice(1)}`;

/** In phase N the server hN restarts at its new address; in phase 4 the old ones go. */
function renumbering(more: { readonly virtualAddress?: string } = {}): RunProgram {
  const program = buildProgram({ phases: 4 });
  const servers = HOSTS.map((host) => ({ host, unit: "k3s" }));
  const phases = program.phases.map((phase) => {
    const moving = HOSTS.slice(phase.number - 1, phase.number);
    const restarts = moving.map((host) => ({
      host,
      unit: "k3s",
      before: { address: oldOf(host), announced: null },
      after: { address: newOf(host), announced: null },
    }));
    const steps = phase.steps.flatMap((step) => {
      if (moving.length === 0) return [{ ...step, released: [oldOf(step.host)] }];
      return moving.includes(step.host) ? [step] : [];
    });
    return { ...phase, steps, expected: [], turns: [{ servers, members: HOSTS, restarts, ...more }] };
  });
  return { ...program, baseline: [], phases };
}

const PROGRAM = renumbering();

/** Servers whose members run if their fake host's kernel has applied their phase. */
class Cluster {
  readonly fleet = new FakeFleet(PROGRAM);
  readonly down = new Set<string>();
  program = PROGRAM;
  /** The servers that have the virtual address. */
  holders = "";
  connections = "";
  /** The addresses at which a pod is connected to the API. */
  readonly apiClients = new Set<string>();
  nodeIp = "";
  readonly starts: string[] = [];
  /** Nodes that have started only once at their address. */
  readonly unprotected = new Set<string>();
  /** It does not survive its second start at the new address. */
  fragile = "";
  /** The members that were down, each time another one was restarted. */
  readonly restartedBeside: string[] = [];

  constructor() {
    for (const [host, fake] of this.fleet.hosts) {
      const tell = fake.tell.bind(fake);
      fake.tell = (args, input) => {
        const stdout =
          args[0] === "kube" ? this.#kube(host, args.slice(3)) : this.#inspection(host, args[0] ?? "");
        const was = this.hasMoved(host);
        const answer = stdout === null ? tell(args, input) : { code: 0, stdout };
        if (was !== this.hasMoved(host)) this.#restart(host, false);
        return answer;
      };
    }
  }

  hasMoved(host: HostId): boolean {
    return this.fleet.host(host).kernel.get(`net.test.p${host.slice(1)}`) === "new";
  }

  get moved(): readonly string[] {
    return HOSTS.filter((host) => this.hasMoved(host));
  }

  run(verb: "apply" | "resume" | "rollback", options: ControllerOptions = {}): Promise<RunOutcome | null> {
    const { disk } = this.fleet;
    return new Controller(this.fleet, options).run((given) => {
      const ports: RunPorts = { ...given, health: async (_, without = []) => this.#quorum(without) };
      return verb === "apply"
        ? runProgram(this.program, ports)
        : { resume: resumeRun, rollback: rollbackRun }[verb](disk, ports);
    });
  }

  #restart(host: HostId, isInPlace: boolean): void {
    this.starts.push(host);
    this.restartedBeside.push(...[...this.down].filter((each) => each !== host));
    this.unprotected[isInPlace ? "delete" : "add"](host);
    if (isInPlace && this.hasMoved(host) && host === this.fragile) this.down.add(host);
    else if (host === this.fragile) this.down.delete(host);
  }

  #kube(host: HostId, [what, start = ""]: readonly string[]): string {
    if (what === "disconnect") return `closed ${Number(this.apiClients.delete(start))}\n`;
    const current = (): string => String(this.starts.lastIndexOf(host) + 1);
    if (what === "restart" && start === current()) this.#restart(host, true);
    return what === "started" || what === "restart" ? `started ${current()}\n` : "absent\n";
  }

  #quorum(without: readonly HostId[]): HealthReading {
    const away = new Set([...this.down, ...without]);
    return away.size < 2 ? { kind: "healthy" } : { kind: "unhealthy", what: ["1 of 3 members."] };
  }

  #inspection(host: HostId, verb: string): string | null {
    if (verb === "connections" && this.apiClients.has(oldOf(host)))
      return `connection ${oldOf(host)}:6443 10.42.0.5:40000 kube-apiserver\n`;
    if (verb === "connections") return host === "h2" ? this.connections : "";
    if (verb === "holds") return this.holders.includes(host) ? "held\n" : "";
    if (verb !== "node") return null;
    if (this.down.has(host)) return "unit activating\n";
    const members = HOSTS.map((each) => {
      const url = `https://${this.hasMoved(each) ? newOf(each) : oldOf(each)}`;
      return `member ${each === host ? "self" : "other"} voter ${url}:2380 ${url}:2379\n`;
    });
    return `unit active\n${this.nodeIp}etcd 1 ${2 - this.down.size}\n${members.join("")}`;
  }
}

function after(phase: number, act: () => void): ControllerOptions {
  return { hooks: { after: async ({ number }) => (number === phase ? act() : undefined) } };
}

describe("A run that restarts servers", () => {
  it("can be resumed to its end and rolled back, wherever its controller is killed", async () => {
    const whole = new Cluster();
    expect(await whole.run("apply")).toEqual({ kind: "done" });
    for (const { seq } of whole.fleet.disk.slice(0, -1)) {
      const [resumed, undone] = [new Cluster(), new Cluster()];
      for (const cluster of [resumed, undone]) await cluster.run("apply", { kill: { seq, when: "after" } });
      expect([seq, await resumed.run("resume"), resumed.moved]).toEqual([seq, { kind: "done" }, HOSTS]);
      expect(["rolled-back", "refused"]).toContain((await undone.run("rollback"))?.kind);
      expect([seq, undone.moved]).toEqual([seq, []]);
      expect([seq, ...resumed.unprotected, ...undone.unprotected]).toEqual([seq]);
    }
  });

  it("restarts each node twice before the next one, in both directions", async () => {
    const cluster = new Cluster();
    await cluster.run("apply");
    await cluster.run("rollback");
    expect(cluster.starts.join(" ")).toBe("h1 h1 h2 h2 h3 h3 h3 h3 h2 h2 h1 h1");
  });

  it("is rolled back if a node does not come back from its second restart", async () => {
    const cluster = new Cluster();
    cluster.fragile = "h2";
    expect(await cluster.run("apply")).toMatchObject({ kind: "rolled-back" });
    expect([...cluster.moved, ...cluster.unprotected, ...cluster.restartedBeside]).toEqual([]);
  });

  it.each([
    ["h2", "done"],
    ["", "rolled-back"],
    ["h1 h3", "rolled-back"],
  ])("with the virtual address on `%s` ends %s", async (holders, kind) => {
    const cluster = new Cluster();
    cluster.program = renumbering({ virtualAddress: "10.20.0.100" });
    cluster.holders = holders;
    expect((await cluster.run("apply"))?.kind).toBe(kind);
  });

  it("does not start if a member does not see all others", async () => {
    const cluster = new Cluster();
    cluster.down.add("h3");
    expect(await cluster.run("apply")).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("the etcd member on `h1` sees 1 of 2"),
    });
  });

  it("does not start if a node's address is set by a file that the run does not write", async () => {
    const cluster = new Cluster();
    cluster.nodeIp = "node-ip 10.10.0.1\n";
    expect(await cluster.run("apply")).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("`node-ip` to `10.10.0.1`"),
    });
  });

  it("stops between two phases while a member is down, in either direction, and goes on when it is back", async () => {
    const cluster = new Cluster();
    const stopped = await cluster.run(
      "apply",
      after(2, () => cluster.down.add("h1")),
    );
    expect(stopped).toMatchObject({
      kind: "left",
      why: expect.stringContaining("not ready for phase 3"),
    });
    expect(await cluster.run("rollback")).toMatchObject({
      kind: "rollback-incomplete",
      why: expect.stringContaining(
        "phase 2 and earlier phases are still applied, because etcd could lose quorum without `h2`",
      ),
    });
    expect(cluster.moved).toEqual(["h1", "h2"]);
    cluster.down.clear();
    expect(await cluster.run("resume")).toMatchObject({ kind: "rolled-back" });
    expect([cluster.moved, cluster.restartedBeside]).toEqual([[], []]);
  });

  it("rolls back a server that does not come up, and no other until that one is healthy", async () => {
    const cluster = new Cluster();
    cluster.fleet.host("h2").onVerb = (verb) => (verb === "switch" ? cluster.down.add("h2") : undefined);
    expect(await cluster.run("apply")).toMatchObject({
      kind: "rollback-incomplete",
      why: expect.stringContaining("the phases before phase 2 are still applied"),
    });
    expect([cluster.moved, cluster.restartedBeside]).toEqual([["h1"], []]);
  });

  it("makes the API's clients leave the address that goes, in both directions", async () => {
    const cluster = new Cluster();
    cluster.apiClients.add("10.10.0.2").add("10.20.0.2");
    expect([await cluster.run("apply"), ...cluster.apiClients]).toEqual([{ kind: "done" }, "10.20.0.2"]);
    cluster.apiClients.add("10.10.0.2");
    await cluster.run("rollback");
    expect([...cluster.apiClients]).toEqual(["10.10.0.2"]);
  });

  it("keeps the old addresses while a connection uses one", async () => {
    const cluster = new Cluster();
    cluster.connections = "connection 10.10.0.2:891 10.10.0.9:2049 -\n";
    expect(await cluster.run("apply")).toMatchObject({
      kind: "left",
      why: expect.stringContaining("the kernel on `h2` from 10.10.0.2:891 to 10.10.0.9:2049"),
    });
    expect(cluster.fleet.isOld(hostId("h2"), 4)).toBe(true);
    cluster.connections = "";
    expect(await cluster.run("resume")).toEqual({ kind: "done" });
  });
});

it("Under `rolling-stop` no member is stopped while the others are no majority", async () => {
  const program = buildProgram({ strategy: "rolling-stop" });
  const fleet = new FakeFleet(program);
  const health: RunPorts["health"] = async (_, without = []) =>
    without.length > 0 && fleet.isNew(hostId("h1"), 1)
      ? { kind: "unhealthy", what: ["1 of 3."] }
      : { kind: "healthy" };
  const outcome = await new Controller(fleet).run((ports) => runProgram(program, { ...ports, health }));
  expect(outcome).toMatchObject({
    kind: "left",
    why: expect.stringContaining("not ready for phase 2"),
  });
  expect(fleet.host("h1").services.get("k3s.service")).toBe("active");
});

it("Under `rolling-stop` a change that has lost the quorum is still rolled back", async () => {
  const program = buildProgram({ strategy: "rolling-stop" });
  const fleet = new FakeFleet(program);
  await new Controller(fleet).run((ports) => runProgram(program, ports));
  const health: RunPorts["health"] = async () =>
    fleet.isNew(hostId("h1"), 2) ? { kind: "unhealthy", what: ["1 of 3."] } : { kind: "healthy" };
  const outcome = await new Controller(fleet).run((ports) => rollbackRun(fleet.disk, { ...ports, health }));
  expect(outcome).toMatchObject({ kind: "rolled-back" });
});
