import { describe, expect, it } from "vitest";
import {
  type RunPhase,
  type RunPorts,
  type RunProgram,
  resumeRun,
  rollbackRun,
  runProgram,
} from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { buildProgram, Controller, FakeFleet, type ProgramShape } from "./fake-fleet.js";

const PATH = "/etc/site.conf";

/** The proved phases of a shape, then one guarded phase for each host. */
function guardedProgram(shape: ProgramShape = { phases: 0 }): RunProgram {
  const program = buildProgram({ ...shape, policy: { deadlineSeconds: 300, logWatchSeconds: 0 } });
  const guarded = {
    files: [{ path: PATH, text: "new\n" }],
    activations: [{ tool: "command", activate: "load", undo: "unload" } as const],
    checks: ["probe"],
    timeoutSeconds: 20,
  };
  const phases = program.hosts.map(
    (host, index): RunPhase => ({
      number: program.phases.length + index + 1,
      isGuarded: true,
      steps: [{ host, forward: [], revert: [], persist: [], guarded }],
      gate: { consecutive: 3, settleSeconds: 2, timeoutSeconds: 10 },
      expected: program.phases.at(-1)?.expected ?? [],
    }),
  );
  return { ...program, phases: [...program.phases, ...phases] };
}

async function run(
  arrange: (fleet: FakeFleet, ports: RunPorts) => Partial<RunPorts>,
  program = guardedProgram(),
) {
  const fleet = new FakeFleet(program);
  const outcome = await new Controller(fleet).run((ports) =>
    runProgram(program, { ...ports, ...arrange(fleet, ports) }),
  );
  const armed = fleet.disk.flatMap((entry) =>
    entry.kind === "intent" && entry.verb === "arm" ? entry.hosts : [],
  );
  return { fleet, outcome, armed, changed: changedIn(fleet) };
}

function changedIn({ hosts }: FakeFleet): readonly string[] {
  return [...hosts].flatMap(([name, { files }]) => (files.has(PATH) ? [name] : []));
}

function stoppedBy(cause: string): object {
  return {
    outcome: { kind: "rolled-back", why: expect.stringContaining(cause) },
    armed: ["h1"],
    changed: [],
  };
}

describe("A guarded run", () => {
  it("that has finished reports what a host notes about its rollback", async () => {
    const { fleet } = await run(() => ({}));
    const { records, history } = fleet.host("h2");
    for (const record of [...records, ...history]) record.note = "undo failed";
    await new Controller(fleet).run((ports) => rollbackRun(fleet.disk, ports));
    expect(
      fleet.disk.filter((entry) => entry.kind === "note" && entry.what === "activation-output"),
    ).toMatchObject([{ detail: "`h2`: undo failed" }]);
  });

  it("does not claim the previous state if a host's daemon has loaded other settings", async () => {
    const { fleet } = await run(() => ({}));
    const { records, history } = fleet.host("h2");
    for (const record of [...records, ...history]) record.note = "[loaded] a DNS server";
    const outcome = await new Controller(fleet).run((ports) => rollbackRun(fleet.disk, ports));
    expect(outcome).toMatchObject({ kind: "rolled-back", hasLoaded: true });
    expect(
      fleet.disk.filter((entry) => entry.kind === "note" && entry.what === "settings-loaded"),
    ).toMatchObject([{ detail: "`h2`: a DNS server" }]);
  });

  it("lets slow measurements that agree outlast the gate's timeout", async () => {
    const { outcome } = await run((_, { clock, health }) => ({
      health: (aspect) => clock.sleep(3000).then(() => health(aspect)),
    }));
    expect(outcome).toEqual({ kind: "done" });
  });

  it("changes every host, and keeps the content of files out of its journal", async () => {
    const { fleet, ...result } = await run(() => ({}));
    expect(result).toEqual({
      outcome: { kind: "done" },
      armed: ["h1", "h2", "h3"],
      changed: ["h1", "h2", "h3"],
    });
    expect(JSON.stringify(fleet.disk)).not.toContain("new\\n");
  });

  it.each(["activate", "check"])(
    "stops at the first host if `%s` fails, and reports the output",
    async (failing) => {
      const result = await run((fleet) => {
        fleet.host("h1").onGuarded = (kind) => (kind === failing ? "no such zone" : null);
        return {};
      });
      expect(result).toMatchObject(stoppedBy("no such zone"));
    },
  );

  it("stops at the first host if its real state shows a fault that no probe does", async () => {
    expect(await run(() => ({ learn: async () => ({ faults: ["rule 4 drops UDP 8472"] }) }))).toMatchObject(
      stoppedBy("rule 4"),
    );
  });

  it("stops at the first host if Kubernetes takes 50 s to notice that it is broken", async () => {
    const result = await run((fleet) => ({
      health: async (aspect) =>
        aspect === "all" && changedIn(fleet).length > 0 && fleet.clock.monotonicMs() > 50_000
          ? { kind: "unhealthy", what: ["h1 is NotReady"] }
          : { kind: "healthy", lagSeconds: 60 },
    }));
    expect(result).toMatchObject(stoppedBy("NotReady"));
  });

  it("rolls back over its old session, long before the timer, if new logins fail", async () => {
    const result = await run((fleet, { reach }) => ({
      reach: {
        open: async (host, purpose) =>
          changedIn(fleet).includes(host)
            ? { ok: false, error: { kind: "timed-out", why: "dropped", hint: "" } }
            : reach.open(host, purpose),
      },
    }));
    expect(result).toMatchObject(stoppedBy("dropped"));
    expect(result.fleet.clock.monotonicMs()).toBeLessThan(30_000);
  });

  it("names a host that is cut off once, not each probe that fails", async () => {
    const { fleet } = await run(
      (fleet, { measure }) => ({
        measure: async (cells) =>
          changedIn(fleet).length === 0
            ? measure(cells)
            : cells.map((cell) => ({
                cell,
                observed: cell.from === "h1" ? "not-measured" : "lost",
                why: "timed out",
              })),
      }),
      guardedProgram({ phases: 1 }),
    );
    const failed = fleet.disk.flatMap((entry) => (entry.kind === "gate" && !entry.passed ? entry.what : []));
    expect(failed).toEqual([expect.stringMatching(/`h1`.*timed out/)]);
  });

  it("stops at the first host if it falls ill while its state is read", async () => {
    const what: string[] = [];
    const result = await run((fleet) => ({
      learn: async () => {
        what.push("h1 is NotReady");
        return { faults: [] };
      },
      health: async (aspect) =>
        aspect === "all" && what.length > 0 && changedIn(fleet).length > 0
          ? { kind: "unhealthy", what }
          : { kind: "healthy" },
    }));
    expect(result).toMatchObject(stoppedBy("NotReady"));
  });

  it("does not touch a server that etcd cannot spare", async () => {
    const result = await run(() => ({
      health: async (_, without = []) =>
        without.some((host) => host === "h2") ? { kind: "unhealthy", what: ["1 of 3"] } : { kind: "healthy" },
    }));
    expect(result).toMatchObject({ outcome: { kind: "left" }, armed: ["h1"] });
  });

  it.each(["rolling-stop", "full-stop"] as const)(
    "activates with the services running, after a proved %s",
    async (strategy) => {
      const seen: unknown[] = [];
      const { outcome } = await run(
        ({ hosts }) => {
          for (const host of hosts.values())
            host.onGuarded = (kind) => {
              if (kind === "activate") seen.push(host.services.get("k3s.service"));
              return null;
            };
          return {};
        },
        guardedProgram({ phases: 1, strategy }),
      );
      expect([outcome, seen]).toEqual([{ kind: "done" }, ["active", "active", "active"]]);
    },
  );

  it.each([
    [20_000, "done", ["h1", "h2", "h3"]],
    [Number.POSITIVE_INFINITY, "rolled-back", []],
  ])("waits for a node that a full stop has moved, and that takes %d ms", async (readyMs, kind, expected) => {
    const before = { address: "10.10.0.3", announced: null };
    const after = { address: "10.20.0.3", announced: null };
    const program = guardedProgram({ phases: 1, strategy: "full-stop" });
    const restarts = [{ host: hostId("h3"), unit: "k3s", before, after }];
    const activated: string[] = [];
    const { outcome } = await run(
      (fleet) => {
        const isUp = (): boolean =>
          fleet.host("h3").kernel.get("net.test.p1") !== "new" || fleet.clock.monotonicMs() > readyMs;
        for (const [name, host] of fleet.hosts) {
          const tell = host.tell.bind(host);
          host.tell = (args, input) => {
            const kube = { started: "started 1\n", restart: "started 2\n" }[args[3] ?? ""] ?? "absent\n";
            const stdout = { kube, node: `unit ${isUp() ? "active" : "activating"}\n` }[args[0] ?? ""];
            return stdout === undefined ? tell(args, input) : { code: 0, stdout };
          };
          host.onGuarded = (step) => {
            if (step === "activate") activated.push(isUp() ? name : "too early");
            return null;
          };
        }
        return {};
      },
      { ...program, starts: [{ servers: [{ host: hostId("h1"), unit: "k3s" }], members: [], restarts }] },
    );
    expect([outcome, activated]).toMatchObject([{ kind }, expected]);
  });

  it("is finished by `resume` after a kill at any journal entry", async () => {
    const program = guardedProgram();
    const { length } = (await run(() => ({}))).fleet.disk;
    for (let seq = 1; seq < length; seq++) {
      const fleet = new FakeFleet(program);
      await new Controller(fleet, { kill: { seq, when: "after" } }).run((ports) =>
        runProgram(program, ports),
      );
      const outcome = await new Controller(fleet).run((ports) => resumeRun(fleet.disk, ports));
      expect([seq, outcome, changedIn(fleet)]).toEqual([seq, { kind: "done" }, program.hosts]);
    }
  });
});
