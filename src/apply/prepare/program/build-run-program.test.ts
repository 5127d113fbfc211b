import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import {
  type Cluster,
  err,
  type Failure,
  type Fleet,
  hostId,
  need,
  type Operation,
  ok,
  sha256Of,
  UTF_16_MARK,
} from "#model/index.js";
import type { PlanFile, RunStep } from "#plan/file/index.js";
import { loadFleet, openFolderTree } from "#workspace/index.js";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import { runbookOf } from "../../../../test/builders/plan-files.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  INCIDENT,
  INCIDENT_FLEET,
  makeScratch,
  planIncident,
  writePlan,
} from "../../../../test/run/incident-plan.js";
import {
  BUILD,
  changeBy,
  changedFile,
  DEVICE_LINK,
  fleetCluster,
  guardedBy,
  guardedStep,
  hostIn,
  lanOf,
  onLan,
  PLAN_FIX,
  partOf,
  plannedPhase,
  RESTART,
  readyFrom,
  readyWith,
  runBy,
  withFields,
} from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { type BuildRequest, buildRunProgram } from "./build-run-program.js";
import { say } from "./messages.js";
import { DEFAULT_POLICY } from "./policy.js";
import { type ReadyPlan, readReadyPlan } from "./ready-plan.js";

const scratch = makeScratch();
let ready: ReadyPlan;

beforeAll(() => {
  const read = readReadyPlan(writePlan(scratch.path, planIncident("before", "fixed")));
  if (!read.ok) throw new Error(read.error.message);
  ready = read.value;
});
afterAll(scratch.remove);

const NODES = ["nl-k8s-01", "nl-k8s-02", "nl-k8s-03", "nl-k8s-04"];
const SYSTEMS = new Map(NODES.map((name) => [name, `/nix/store/${"a".repeat(32)}-nixos-system-${name}`]));

function build(given: Partial<BuildRequest> = {}): ReturnType<typeof buildRunProgram> {
  const fleet = loadFleet(INCIDENT_FLEET);
  return buildRunProgram(ready, {
    runId: "20261123T031500Z-3f2a",
    fleet: fleet.ok ? fleet.value.fleet : null,
    policy: {},
    openTree: () => openFolderTree(join(INCIDENT, "fixed")),
    systems: SYSTEMS,
    ...given,
  });
}

function built(given: Partial<BuildRequest> = {}): RunProgram {
  const program = build(given);
  if (!program.ok) throw new Error(`${program.error.message} ${program.error.more.join(" ")}`);
  return program.value;
}

function refusal(given: Partial<BuildRequest>): string {
  const program = build(given);
  return program.ok ? "built" : program.error.message;
}

describe("The program of a run", () => {
  it("names every host of the fleet, changed or not, and what it belongs to", () => {
    const program = built();
    expect(program.hosts).toEqual([...NODES, "nl-pve-01", "nl-pve-02", "r5c"]);
    expect(program).toMatchObject({
      fleet: "inc-0004",
      strategy: "live",
      planDigest: ready.plan.digest,
      services: [],
    });
  });

  it("gives each host the plan's forward and rollback commands as words", () => {
    const [phase] = built().phases;
    const [step] = phase?.steps ?? [];
    const [planned] = ready.plan.phases[0]?.steps ?? [];
    expect(step?.forward.map((words) => words.join(" "))).toEqual(
      planned?.operations.map(({ command }) => command),
    );
    expect(step?.revert.map((words) => words.join(" "))).toEqual(planned?.revert);
    expect(step?.forward[0]).toEqual(
      "ip route add 10.0.0.0/16 via 10.0.0.1 dev enp1s0 proto static onlink".split(" "),
    );
  });

  it("expects every pair of a host and an address, before and after each phase", () => {
    const program = built();
    const addresses = new Set(program.baseline.map(({ to }) => to));
    expect(program.baseline).toHaveLength(program.hosts.length * addresses.size);
    expect(program.phases[0]?.expected).toHaveLength(program.baseline.length);
    expect(program.baseline.every(({ expected }) => expected === "delivered")).toBe(true);
  });

  it("gives each host the system that is written when it is confirmed", () => {
    expect(built().phases[0]?.steps.map(({ host, persist }) => [host, persist])).toEqual(
      NODES.map((host) => [host, [{ kind: "nixos-system", system: SYSTEMS.get(host) }]]),
    );
  });

  it("asks nothing of the members of a cluster whose nodes it does not restart", () => {
    expect(built().phases.flatMap(({ turns = [] }) => turns)).toEqual([]);
  });

  it("writes nothing if the run is a trial", () => {
    const program = built({ policy: { persist: "never" }, systems: new Map() });
    expect(program.phases.flatMap(({ steps }) => steps.flatMap(({ persist }) => persist))).toEqual([]);
  });

  it("refuses hosts of NixOS without their new system, all at once", () => {
    expect(refusal({ systems: new Map() })).toBe(
      "The plan changes NixOS modules on `nl-k8s-01`, `nl-k8s-02`, `nl-k8s-03`, `nl-k8s-04`, but no new NixOS system was given. Nothing was changed.",
    );
  });

  it("arms for as long as the slowest phase needs with its gate's timeout", () => {
    // 3 x 15 s of requests, 5 s settling, 3 x 5 s measuring, 15 s margin, 120 s patience.
    expect(built().policy.deadlineSeconds).toBe(200);
    expect(built({ policy: { order: "one-by-one" } }).policy.deadlineSeconds).toBe(245);
    expect(built({ policy: { deadlineSeconds: 80 } }).policy.deadlineSeconds).toBe(80);
    expect(refusal({ policy: { deadlineSeconds: 79 } })).toBe(
      "`--deadline` is too short: 79 s. A phase needs at least 80 s to apply, test and confirm.",
    );
  });

  it("gives each gate the operator's timeout, and shortens the rollback timer with it", () => {
    const { phases, policy } = built({ policy: { gateSeconds: 20 } });
    expect(new Set(phases.map(({ gate }) => gate.timeoutSeconds))).toEqual(new Set([20]));
    expect(policy.deadlineSeconds).toBe(100);
  });

  it("pauses only if hosts apply one by one", () => {
    expect(refusal({ policy: { pauses: true } })).toBe("`--pause` requires `--one-by-one`.");
    expect(built({ policy: { pauses: true, order: "one-by-one" } }).policy.pauses).toBe(true);
  });
});

describe("What is written", () => {
  const FILE = { host: "nl-pve-01", dialect: "ifupdown", path: "machines/nl-pve-01/interfaces" } as const;
  const text = "auto lo\n";
  const digest = "3b2f7c1b7ee0b0ca0f8d3d1bd3e1b7b8ac2b07c2a2a4c6f1d4c8b3a3f1f1a111";

  function withFiles(files: ReadyPlan["plan"]["files"]): ReadyPlan {
    return { ...ready, plan: { ...ready.plan, files: [...ready.plan.files, ...files] } };
  }

  function buildWith(files: ReadyPlan["plan"]["files"], tree: string): ReturnType<typeof buildRunProgram> {
    return buildRunProgram(withFiles(files), {
      runId: "r",
      fleet: null,
      policy: {},
      openTree: () => openFolderTree(tree),
      systems: SYSTEMS,
    });
  }

  it("also goes to hosts whose network does not change, in the last phase, and is validated by the platform's tool", () => {
    mkdirSync(join(scratch.path, "machines", "nl-pve-01"), { recursive: true });
    writeFileSync(join(scratch.path, FILE.path), text);
    const at = "/etc/network/interfaces";
    const program = buildWith([{ ...FILE, at, before: digest, after: sha256Of(text) }], scratch.path);
    expect(program.ok && program.value.phases.at(-1)?.steps.at(-1)).toEqual({
      host: "nl-pve-01",
      forward: [],
      revert: [],
      persist: [
        { kind: "file", path: at, before: digest, text },
        { kind: "check", platform: "ifupdown2" },
      ],
    });
  });

  it.each([
    {
      name: "a text that is not the one of the plan",
      file: { ...FILE, at: "/etc/network/interfaces", before: digest, after: digest },
      message:
        "The new `machines/nl-pve-01/interfaces` for `nl-pve-01` is missing or has changed since the plan was made. Nothing was changed.",
    },
    {
      name: "a file whose place on the host is not known",
      file: { ...FILE, at: null, before: digest, after: digest },
      message:
        "The plan has no destination path for `machines/nl-pve-01/interfaces` on `nl-pve-01`. Nothing was changed.",
    },
  ])("is refused: $name", ({ file, message }) => {
    const program = buildWith([file], join(INCIDENT, "fixed"));
    expect(program.ok ? "" : program.error.message).toBe(message);
  });

  it("is refused in UTF-16, as its text is not its bytes", () => {
    mkdirSync(join(scratch.path, "machines", "nl-pve-01"), { recursive: true });
    writeFileSync(join(scratch.path, FILE.path), `\ufeff${text}`, "utf16le");
    const file = { ...FILE, at: "/etc/a", before: digest, after: sha256Of(UTF_16_MARK + text) };
    const program = buildWith([file], scratch.path);
    expect(program.ok ? "" : program.error.message).toContain("UTF-16");
  });

  it("is removed if the new file tree no longer has the file", () => {
    const at = "/etc/network/interfaces.d/guests";
    const program = buildWith([{ ...FILE, at, before: digest, after: null }], scratch.path);
    expect(program.ok && program.value.phases.at(-1)?.steps.at(-1)?.persist[0]).toEqual({
      kind: "file-delete",
      path: at,
      before: digest,
    });
  });

  it("must not be empty if a network changes permanently: a plan from snapshots has no files", () => {
    const bare = { ...ready, plan: { ...ready.plan, files: [] } };
    const request = {
      runId: "r",
      fleet: null,
      openTree: () => ok({ read: () => null, list: () => [] }),
      systems: SYSTEMS,
    };
    const program = buildRunProgram(bare, { ...request, policy: {} });
    expect(program.ok ? "" : program.error.message).toBe(
      "The plan changes no config files on `nl-k8s-01`, `nl-k8s-02`, `nl-k8s-03`, `nl-k8s-04`, so a reboot would undo the change. Nothing was changed.",
    );
    expect(buildRunProgram(bare, { ...request, policy: { persist: "never" } }).ok).toBe(true);
  });
});

describe("Stopped services", () => {
  const stopping = (strategy: "rolling-stop" | "full-stop"): ReadyPlan => ({
    ...ready,
    plan: { ...ready.plan, strategy },
  });
  const request = {
    runId: "r",
    policy: { persist: "never" as const },
    openTree: () => ok({ read: () => null, list: () => [] }),
    systems: new Map(),
  };

  it("are k3s's own, of every member", () => {
    const fleet = loadFleet(INCIDENT_FLEET);
    const program = buildRunProgram(stopping("full-stop"), {
      ...request,
      fleet: fleet.ok ? fleet.value.fleet : null,
    });
    expect(program.ok && program.value.services).toEqual(
      NODES.map((host) => ({ host: hostId(host), units: ["k3s.service"] })),
    );
  });

  it.each(["rolling-stop", "full-stop"] as const)(
    "are those of the runbook and its rollback under `%s`",
    (strategy) => {
      const fleet = loadFleet(INCIDENT_FLEET);
      const own = { ...ready, plan: { ...ready.plan, strategy } };
      const program = buildRunProgram(own, { ...request, fleet: fleet.ok ? fleet.value.fleet : null });
      const hosts = new Set(program.ok ? program.value.services.map(({ host }) => host) : []);
      expect(hosts.size).toBeGreaterThan(0);
      for (const half of runbookOf(own.plan).split("## Rollback procedure")) {
        expect(new Set(half.match(/nl-\w+-\d+(?=\S* 'systemctl stop)/g))).toEqual(hosts);
        expect(new Set(half.match(/nl-\w+-\d+(?=\S* 'systemctl start)/g))).toEqual(hosts);
      }
    },
  );

  it("are not known without the fleet file, nor of another distribution", () => {
    const fleet = loadFleet(INCIDENT_FLEET);
    const without = buildRunProgram(stopping("full-stop"), { ...request, fleet: null });
    expect(without.ok ? "" : without.error.message).toBe(
      "Strategy `full-stop` needs the fleet file to find the hosts whose services must stop. Nothing was changed.",
    );
    if (!fleet.ok) throw new Error(fleet.error.message);
    const clusters = fleet.value.fleet.clusters.map((cluster) => ({
      ...cluster,
      distribution: "other" as const,
    }));
    const other = buildRunProgram(stopping("rolling-stop"), {
      ...request,
      fleet: { ...fleet.value.fleet, clusters },
    });
    expect(other.ok ? "" : other.error.message).toBe(
      "Strategy `rolling-stop` is not supported for cluster `home`: it is not k3s, and its systemd units are not known. Nothing was changed.",
    );
    const rke2 = buildRunProgram(stopping("rolling-stop"), {
      ...request,
      fleet: { ...fleet.value.fleet, clusters: clusters.map((each) => ({ ...each, distribution: "rke2" })) },
    });
    expect(rke2.ok ? "" : rke2.error.message).toContain("static pods");
  });
});

describe("The run of a small cluster", () => {
  const node = runBy("k3s", { podNetworks: [net("10.42.0.0/16")] });
  const lan = withFields(
    lanOf({
      w: "10.0.0.4/24",
      a: "10.0.0.1/24",
      b: "10.0.0.2/24",
      c: "10.0.0.3/24",
      r: { links: { e0: {}, ...DEVICE_LINK } },
    }),
    { a: node, b: node, c: node },
  );
  const on = (host: string, operation: Operation | string = "link set e0 mtu 1400") =>
    partOf(changeBy(hostIn(lan, host), operation));
  const stated = {
    clusters: [clusterOf(["a", "b", "c"], ["w"])],
    files: ["a", "b", "w"].map((host) => changedFile(host, "sysctl")),
  };
  const fleetWith = (more: Partial<Cluster> = {}): Fleet => ({
    name: "f",
    hosts: [],
    segments: [],
    zones: [],
    operator: null,
    invariants: [],
    assumptions: [],
    clusters: [fleetCluster(["a", "b", "c"], ["w"], more)],
  });
  const run = (plan: Partial<PlanFile>, phases: RunStep[][], more: Partial<BuildRequest> = {}) =>
    buildRunProgram(readyFrom(lan, { ...stated, ...plan }, ...phases), {
      ...BUILD,
      fleet: fleetWith(),
      ...more,
    });
  const rolling = { strategy: "rolling-stop" } as const;

  it("contacts the listed hosts that have a state and a login, in order", () => {
    const hosts = ["w", "r", "gone", "a"].map((name) => ({ name, role: "", os: "", ssh: null }));
    expect([[], hosts].map((own) => need(run({ hosts: own }, [])).hosts)).toEqual([
      ["a", "b", "c", "w"],
      ["a", "w"],
    ]);
  });

  it("has no optional field that does not apply", () => {
    const { phases, ...rest } = need(run({}, [[on("a")]]));
    expect(Object.keys(rest).sort()).toEqual(
      Object.keys(programWith({}))
        .filter((key) => key !== "phases")
        .sort(),
    );
    expect(Object.keys(phases[0] ?? {}).sort()).toEqual(["awaited", "expected", "gate", "number", "steps"]);
    expect([rest.movingAddresses, rest.policy]).toEqual([
      [],
      { ...DEFAULT_POLICY, readsLogs: true, pauses: false, awaitsConfirmation: false, deadlineSeconds: 200 },
    ]);
  });

  it.each<[string, Parameters<typeof run>, object]>([
    [
      "that it is a fix",
      [{ fix: PLAN_FIX }, []],
      { fix: { keepsQuorum: false }, policy: { logWatchSeconds: 0 } },
    ],
    [
      "the virtual address",
      [{}, [], { fleet: fleetWith({ vip: ip("10.0.0.9") }) }],
      { movingAddresses: ["10.0.0.9"] },
    ],
    [
      "what a restart moves and risks",
      [{}, [[on("a", RESTART)]]],
      { podNetworks: ["10.42.0.0/16"], tightClusters: ["home"], phases: [{ turns: [{}] }] },
    ],
    [
      "the nodes that start after a full stop",
      [{ strategy: "full-stop" }, [[on("a", RESTART)]]],
      { starts: [{ restarts: [{ host: "a" }] }] },
    ],
    [
      "a trial",
      [{ phases: [plannedPhase({ isTrial: true })] }, [[on("a")]]],
      { phases: [{ isTrial: true }] },
    ],
    [
      "the steps of a device as manual ones",
      [{ files: [] }, [[on("r")]]],
      { phases: [{ steps: [], handwork: { hosts: ["r"] } }] },
    ],
    [
      "no step for a manual restart without files",
      [{ files: [] }, [[on("w", RESTART)]]],
      { phases: [{ steps: [] }] },
    ],
    [
      "the files of a manual restart, and last those of other hosts",
      [{}, [[on("w", RESTART)], [on("a")]]],
      { phases: [{ steps: [{ host: "w" }] }, { steps: [{ host: "a" }, { host: "b" }] }] },
    ],
    [
      "no step for modules that change no network",
      [{ files: [changedFile("b", "nixos")] }, [[]]],
      { phases: [{ steps: [] }] },
    ],
    [
      "the shortest timer that lets a gate pass",
      [{}, [[on("a")]], { policy: { deadlineSeconds: 80 } }],
      { policy: { deadlineSeconds: 80 } },
    ],
    [
      "a turn at the switch",
      [
        {
          files: [changedFile("a", "sysctl")],
          switchSteps: [
            {
              need: "tag-native",
              beforePhase: 1,
              segment: "lan",
              ports: [{ host: "a", link: "e0" }],
              probes: [],
            },
          ],
        },
        [[on("a")]],
      ],
      { phases: [{ steps: [{ atSwitch: { there: [expect.any(String)] } }] }] },
    ],
  ])("records %s", (_, given, expected) => {
    expect(need(run(...given))).toMatchObject(expected);
  });

  it.each<[string, Parameters<typeof run>, boolean[]]>([
    [
      "a server is stopped, not an agent or a host with only new files",
      [rolling, [[on("a")], [on("w")]]],
      [true, false],
    ],
    ["any host of the phase is such a server", [rolling, [[on("a"), on("w")]]], [true]],
    [
      "the phase is no trial",
      [{ ...rolling, phases: [plannedPhase({ isTrial: true })] }, [[on("a")]]],
      [false],
    ],
    ["it does not restart the node", [rolling, [[on("a", RESTART)]]], [false]],
    ["the other members run", [{ strategy: "full-stop" }, [[on("a")]]], [false]],
  ])("hurries a gate without a spare member only if %s", (_, given, hurried) => {
    expect(need(run(...given)).phases.map(({ gate }) => gate)).toMatchObject(
      hurried.map((is) =>
        is ? { consecutive: 3, settleSeconds: 1, timeoutSeconds: 30 } : { settleSeconds: 5 },
      ),
    );
  });

  it.each<[string, Parameters<typeof run>, Failure]>([
    [
      "stop static pods",
      [rolling, [[on("a")]], { fleet: fleetWith({ distribution: "kubeadm" }) }],
      say.staticPods("rolling-stop", "home"),
    ],
    [
      "leave guarded servers half way",
      [
        guardedBy(guardedStep("w"), guardedStep("a", { pass: "servers" })),
        [],
        { policy: { onFailure: "keep-confirmed" } },
      ],
      say.noHalfWay(),
    ],
    [
      "try a guarded step",
      [guardedBy(guardedStep("w")), [], { policy: { persist: "never" } }],
      say.noGuardedTrial(),
    ],
    [
      "take a step without a rollback",
      [{}, [[{ ...on("a"), lacksRollback: true }]]],
      say.noWayBack(hostId("a"), 1),
    ],
  ])("refuses to %s", (_, given, error) => {
    expect(run(...given)).toEqual(err(error));
  });

  it("may keep other guarded steps that were confirmed", () => {
    expect(run(guardedBy(guardedStep("w")), [], { policy: { onFailure: "keep-confirmed" } }).ok).toBe(true);
  });

  it("checks the lease for a new gateway only if the change is to last", () => {
    const leased = lanOf({ a: onLan("10.0.0.1/24", "default via 10.0.0.8") });
    const ready = readyFrom(leased, {}, [
      partOf(changeBy(hostIn(leased, "a"), "route replace default via 10.0.0.9 dev e0")),
    ]);
    expect(
      (["on-confirm", "never"] as const).map(
        (persist) =>
          need(buildRunProgram(ready, { ...BUILD, policy: { persist } })).phases[0]?.steps[0]
            ?.forward[0]?.[0],
      ),
    ).toEqual(["lease-gateway", "ip"]);
  });

  it("says how many pairs it samples once it has grown", () => {
    const large = lanOf(
      Object.fromEntries(Array.from({ length: 18 }, (_, at) => [`n${at}`, `10.0.0.${at + 1}/24`])),
    );
    expect(need(buildRunProgram(readyWith([large]), BUILD)).sample).toEqual({ pairs: 27, allPairs: 153 });
  });
});
