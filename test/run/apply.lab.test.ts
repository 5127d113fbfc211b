import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Clock } from "#apply/engine/index.js";
import {
  type OpenJournal,
  openFileJournals,
  type RunSurroundings,
  requestAbort,
} from "#apply/prepare/index.js";
import {
  type ApplyRequest,
  apply,
  type Failure,
  listRunsOfFleet,
  type RunEvent,
  type RunReport,
  resume,
  rollback,
  runStatus,
  unlock,
} from "#commands/index.js";
import { labExec, labStateFolder, openLab } from "#hosts/lab/index.js";
import { hostId } from "#model/index.js";
import { buildLab, removeLab } from "../../src/commands/lab/lab.js";
import { stanza } from "../builders/switch-sites.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { buildReworded } from "../reworded/reword.js";
import { startController } from "../rollout-lab/kill-controller.js";
import { makeScratch, planIncident, planSnapshots, planTrees, writePlan } from "./incident-plan.js";

/** A label and a directory that no other lab on this machine uses. */
const LABEL = "aprun";
const LAB = "inc";
const scratch = makeScratch();
const stateFolder = join(scratch.path, "state");
let planPath: string;

beforeAll(async () => {
  process.env["POINTSMAN_LAB_LABEL"] = LABEL;
  process.env["POINTSMAN_LAB_FOLDER"] = join(scratch.path, "labs");
  mkdirSync(join(scratch.path, "labs"));
  planPath = writePlan(scratch.path, planSnapshots(scratch.path, planIncident("before", "fixed")));
  const source = { kind: "snapshot", directory: join(scratch.path, "before") } as const;
  const lab = await buildLab({ name: LAB, source, kind: "netns", operator: null });
  if (!lab.ok) throw new Error(`${lab.error.message} ${lab.error.more.join(" ")}`);
});

afterAll(async () => {
  await removeLab(LAB);
  delete process.env["POINTSMAN_LAB_LABEL"];
  delete process.env["POINTSMAN_LAB_FOLDER"];
  scratch.remove();
});

const CLOCK: Clock = {
  now: () => new Date().toISOString(),
  monotonicMs: () => performance.now(),
  sleep: (ms) => sleep(ms),
};

function surroundings(): RunSurroundings {
  return {
    stateFolder,
    hooks: { before: null, after: null },
    webhook: null,
    control: { wish: () => "go-on", mayGoOn: async () => true, isConfirmed: async () => true },
    emit: () => undefined,
    clock: CLOCK,
    version: "0.0.0",
  };
}

const TRIAL = { persist: "never", logWatchSeconds: 0 } as const;

const QUICK = { ...TRIAL, deadlineSeconds: 60, requestTimeoutMs: 5000, confirmMarginSeconds: 5 } as const;

/** A journal that fails once this subcommand has been announced to all hosts, as if the controller's disk had died. */
function dyingAt(verb: string): OpenJournal {
  return async (folder, use) => {
    const journal = await openFileJournals(CLOCK)(folder, use);
    return {
      entries: journal.entries,
      append: async (entry) => {
        const last = journal.entries().at(-1);
        if (last?.kind === "intent" && last.verb === verb) throw new Error("the disk has died");
        await journal.append(entry);
      },
    };
  };
}

function request(given: Partial<ApplyRequest> = {}): ApplyRequest {
  return {
    ...surroundings(),
    planPath,
    fleetPath: null,
    reach: { kind: "lab", name: LAB },
    policy: TRIAL,
    configuration: null,
    systems: new Map(),
    skippedChecks: [],
    window: null,
    ...given,
  };
}

async function routesOf(host: string): Promise<string> {
  const { stdout } = await labExec(LAB, host, ["ip", "route", "show", "10.11.0.0/16"]);
  return stdout.trim();
}

async function onHost(host: string, script: string): Promise<void> {
  expect(await labExec(LAB, host, ["sh", "-c", script])).toMatchObject({ code: 0 });
}

function reportOf(result: Awaited<ReturnType<typeof apply>>): RunReport {
  if (!result.ok) throw new Error(describeFailure(result.error));
  return result.value;
}

function describeFailure({ message, more, hint }: Failure): string {
  return [message, ...more, hint].join("\n");
}

const NODES = ["nl-k8s-01", "nl-k8s-02", "nl-k8s-03", "nl-k8s-04"];

async function routes(): Promise<readonly string[]> {
  return Promise.all(NODES.map(routesOf));
}

function isNew(route: string): boolean {
  return /^10[.]11[.]0[.]0[/]16 via 10[.]0[.]0[.]1 dev \S+ proto static onlink$/.test(route);
}

const LAST = { stateFolder, fleetPath: null, run: null, reach: null };

describe("Seven hosts in namespaces", () => {
  it("are left unchanged without consent, and no run is kept", async () => {
    const asked: string[] = [];
    const report = reportOf(
      await apply(
        request({
          mayBegin: async (program, checks) => {
            asked.push(
              program.planDigest,
              ...checks.flatMap(({ outcome }) => (outcome === "failed" ? outcome : [])),
            );
            return false;
          },
        }),
      ),
    );
    expect(report).toMatchObject({
      folder: "",
      entries: [],
      outcome: { kind: "refused", why: "The plan was not confirmed." },
    });
    expect(asked).toEqual([report.program.planDigest]);
    expect(await routes()).toEqual(["", "", "", ""]);
  });

  it("are consistent after resuming a run whose journal failed during the apply", async () => {
    const dead = await apply(request({ openJournal: dyingAt("switch"), policy: QUICK }));
    expect(["unknown", "rolled-back"]).toContain(reportOf(dead).outcome.kind);
    const status = await runStatus({ ...LAST, asksHosts: true });
    expect(status.ok && status.value.hosts).toHaveLength(7);
    const report = reportOf(await resume({ ...surroundings(), ...LAST, repairsJournal: false }));
    expect(["done", "rolled-back"]).toContain(report.outcome.kind);
    const now = await routes();
    expect(now.every(isNew) || now.every((route) => route === "")).toBe(true);
    if (report.outcome.kind === "done")
      reportOf(await rollback({ ...surroundings(), ...LAST, repairsJournal: false }));
    expect(await routes()).toEqual(["", "", "", ""]);
  });

  it("are consistent after a reworded program resumes a run whose controller was killed between the decision and the confirmations", async () => {
    // The hosts' timers must outlast the start of a second controller, so nothing is built while they run.
    const home = buildReworded(scratch.path);
    const { planPath: plan, ...rest } = request({ policy: { ...TRIAL, deadlineSeconds: 600 } });
    const told = {
      stateFolder,
      fleetPath: null,
      configuration: null,
      skippedChecks: [],
      window: null,
      policy: rest.policy,
    };
    const reach = { kind: "lab", name: LAB } as const;
    const order = { verb: "apply", request: { ...told, planPath: plan, reach, systems: {} } } as const;
    const dead = await startController({ ...order, kill: { entry: "decision", when: "after" } }).end;
    expect(dead).toEqual({ kind: "killed" });
    const last = await runStatus({ ...LAST, asksHosts: false });
    expect(last.ok && last.value.entries.at(-1)).toMatchObject({ kind: "decision", decision: "confirm" });
    const resumed = { stateFolder, fleetPath: null, run: null, repairsJournal: false, reach: null };
    const end = await startController({ verb: "resume", request: resumed, kill: null, home }).end;
    expect(end).toMatchObject({ kind: "ended", outcome: { kind: "done" } });
    expect((await routes()).every(isNew)).toBe(true);
    expect(reportOf(await rollback({ ...surroundings(), ...LAST, repairsJournal: false })).outcome.kind).toBe(
      "rolled-back",
    );
  });

  it("reach the plan's target, and the journal records how", async () => {
    const seen: RunEvent[] = [];
    const report = reportOf(await apply(request({ emit: (event) => void seen.push(event) })));
    expect(report.outcome).toEqual({ kind: "done" });
    expect((await routes()).every(isNew)).toBe(true);
    const text = readFileSync(join(report.folder, "journal.ndjson"), "utf8");
    expect(text.trim().split("\n")).toHaveLength(report.entries.length);
    expect(report.entries.at(-1)?.kind).toBe("end");
    expect(seen.flatMap((event) => (event.kind === "journal" ? event.entry.kind : []))).toContain("decision");
    expect(readFileSync(join(report.folder, "events.ndjson"), "utf8").trim().split("\n")).toHaveLength(
      seen.length,
    );
    const status = await runStatus({ ...LAST, asksHosts: true });
    if (!status.ok) throw new Error(describeFailure(status.error));
    expect(status.value).toMatchObject({ runId: report.runId, outcome: { kind: "done" }, controller: null });
    expect(status.value.hosts.map(({ status: now }) => now?.claim)).toEqual(
      Array.from({ length: 7 }, () => null),
    );
  });

  it("are reported to be at the target already if the plan is applied again", async () => {
    const again = await apply(request());
    expect(again.ok ? null : again.error).toMatchObject({
      kind: "altered",
      message: expect.stringContaining("nl-k8s-01"),
      more: [],
    });
    expect(again.ok ? "" : again.error.message).toContain("is already applied");
  });

  it("are not rolled back if that would remove a route that was added since", async () => {
    const link = /dev (\S+)/.exec(await routesOf("nl-k8s-01"))?.[1];
    const route = `10.11.0.0/16 via 10.0.0.77 dev ${link} metric 500`;
    await onHost("nl-k8s-01", `ip route add ${route} onlink`);
    const { outcome } = reportOf(await rollback({ ...surroundings(), ...LAST, repairsJournal: false }));
    await onHost("nl-k8s-01", `ip route del ${route}`);
    expect(outcome).toMatchObject({ kind: "refused", why: expect.stringContaining(route) });
    expect((await routes()).every(isNew)).toBe(true);
  });

  it("are rolled back by the run's name, and keep an unrelated route", async () => {
    const link = /dev (\S+)/.exec(await routesOf("nl-k8s-01"))?.[1];
    await onHost("nl-k8s-01", `ip route add 192.0.2.0/24 dev ${link}`);
    const report = reportOf(await rollback({ ...surroundings(), ...LAST, repairsJournal: false }));
    await onHost("nl-k8s-01", "ip route del 192.0.2.0/24");
    expect(report.outcome).toMatchObject({ kind: "rolled-back" });
    expect(await routes()).toEqual(["", "", "", ""]);
  });

  it("are unlocked after a failed rollback, but not while a timer runs", async () => {
    const { runId: run } = reportOf(await apply(request({ policy: QUICK, openJournal: dyingAt("switch") })));
    const asked = { ...LAST, run, reachOfFleet: () => expect.unreachable() };
    expect(await unlock(asked)).toMatchObject({ ok: false, error: { kind: "refused" } });
    for (const host of NODES) {
      const folder = labStateFolder(openLab(LAB), hostId(host));
      const fail = `sh ${folder}/pointsman-host revert ${run}-p1 && mv state.reverted state.failed`;
      await onHost(host, `cd ${folder}/records/${run}-p1 || exit 0; POINTSMAN_STATE=${folder} ${fail}`);
    }
    const unlocked = await unlock(asked);
    expect(unlocked.ok && unlocked.value).toContainEqual(
      expect.objectContaining({ problem: null, abandoned: [`${run}-p1`] }),
    );
    const status = await runStatus({ ...LAST, asksHosts: true });
    expect(status.ok && status.value.hosts.map(({ status: now }) => [now?.claim, now?.records])).toEqual(
      Array.from({ length: 7 }, () => [null, []]),
    );
    const again = await rollback({ ...surroundings(), ...LAST, repairsJournal: false });
    expect(again).toMatchObject({ ok: false, error: { message: expect.stringContaining("given up") } });
    const listed = await listRunsOfFleet(LAST);
    expect(listed.ok && listed.value.map(({ state }) => state).slice(0, 2)).toEqual(["left", "rolled-back"]);
  });

  it("belong to one of two controllers", async () => {
    const both = await Promise.all([
      apply(request({ mayBegin: async () => sleep(500, false) })),
      apply(request({ mayBegin: async () => sleep(500, false) })),
    ]);
    const kinds = both.map((one) => (one.ok ? one.value.outcome.kind : one.error.kind));
    expect(kinds.sort()).toEqual(["locked", "refused"]);
  });

  it("are all rolled back if another terminal requests it meanwhile", async () => {
    const report = reportOf(
      await apply(
        request({
          emit: (event) => {
            if (event.kind === "gate" && event.phase === 1) void requestAbort(LAST);
          },
        }),
      ),
    );
    expect(report.outcome.kind).toBe("rolled-back");
    expect(await routes()).toEqual(["", "", "", ""]);
  });
});

describe("A run that gives two hosts jumbo frames", () => {
  const NAME = "jumbo";
  const folder = join(scratch.path, NAME);
  const SEGMENTS = ["small", "large"];

  /** Each host has a link to each switch; `grown` names the one that is to carry more. */
  function tree(name: string, grown: string | null): readonly (readonly [string, string])[] {
    const stanza = (host: number, link: string, index: number): string =>
      `auto ${link}\niface ${link} inet static\n  address 10.0.${index}.${host}/24\n  mtu ${link === grown ? 9000 : 1500}\n`;
    return [1, 2].map((host) => [
      `${name}/h${host}`,
      SEGMENTS.map((link, index) => stanza(host, link, index)).join(""),
    ]);
  }

  function fleet(ofSmall: string): string {
    const host = (name: string): string =>
      `${name}: { role: other, os: debian, configuration: [{ ifupdown: ${name} }] }`;
    const ports = (link: string): string =>
      `ports: [{ host: h1, link: ${link} }, { host: h2, link: ${link} }]`;
    return `version: 1\nname: jumbo\nhosts: { ${host("h1")}, ${host("h2")} }\nsegments: { small: { ${ofSmall}${ports("small")} }, large: { ${ports("large")} } }\n`;
  }

  async function grow(link: string, policy: ApplyRequest["policy"]): Promise<RunReport> {
    const planned = planTrees(folder, "before", link);
    const given = { planPath: writePlan(folder, planned), reach: { kind: "lab", name: NAME } as const };
    return reportOf(await apply(request({ ...given, policy })));
  }

  beforeAll(async () => {
    const trees = [...tree("before", null), ...SEGMENTS.flatMap((link) => tree(link, link))];
    writeFiles(folder, {
      ...Object.fromEntries(trees),
      "pointsman.yaml": fleet(""),
      "lab.yaml": fleet("mtu: 1500, "),
    });
    const source = { kind: "fleet", file: join(folder, "lab.yaml"), tree: join(folder, "before") } as const;
    const lab = await buildLab({ name: NAME, source, kind: "netns", operator: null });
    if (!lab.ok) throw new Error(describeFailure(lab.error));
  });

  afterAll(() => removeLab(NAME));

  it("rolls back if the switch drops them, even though small packets pass", async () => {
    const { outcome } = await grow("small", { ...QUICK, gateSeconds: 5 });
    expect(outcome.kind).toBe("rolled-back");
    expect(JSON.stringify(outcome)).toContain("10.0.0.2 with 9000 bytes");
    expect(JSON.stringify(outcome)).toContain("`h1:small`, `h2:small`");
    expect((await labExec(NAME, "h1", ["ip", "link", "show", "small"])).stdout).toContain("mtu 1500");
  });

  it("completes if the switch carries them", async () => {
    expect((await grow("large", TRIAL)).outcome.kind).toBe("done");
  });
});

describe("A run that gives three hosts a storage network on a second NIC", () => {
  const NAME = "san";
  const HOSTS = [2, 3, 4];
  const folder = join(scratch.path, NAME);
  const plain = (host: number): string => stanza("eth0", `address 10.1.0.${host}/24`);

  async function run(mtu: number): Promise<RunReport["outcome"]> {
    const given = { planPath: writePlan(folder, planTrees(folder, "before", String(mtu))) };
    const policy = { ...TRIAL, gateSeconds: 5 };
    return reportOf(await apply(request({ ...given, reach: { kind: "lab", name: NAME }, policy }))).outcome;
  }

  beforeAll(async () => {
    const ports = (link: string) =>
      HOSTS.map((host) => ({ host: `h${host}`, link, switchPort: `Gi0/${host}` }));
    const fleet = (mtu?: number): string =>
      JSON.stringify({
        version: 1,
        name: NAME,
        hosts: Object.fromEntries(
          HOSTS.map((n) => [`h${n}`, { os: "debian", configuration: [{ ifupdown: `h${n}` }] }]),
        ),
        segments: { lan: { ports: ports("eth0") }, san: { mtu, ports: ports("eth1") } },
      });
    const trees = HOSTS.flatMap((host) => [
      [`before/h${host}`, plain(host)],
      ...[1500, 9000].map((mtu) => [
        `${mtu}/h${host}`,
        plain(host) + stanza("eth1", `address 10.30.0.${host}/24`, `mtu ${mtu}`),
      ]),
    ]);
    writeFiles(folder, { ...Object.fromEntries(trees), "pointsman.yaml": fleet(), "lab.yaml": fleet(1500) });
    const source = { kind: "fleet", file: join(folder, "lab.yaml"), tree: join(folder, "before") } as const;
    const lab = await buildLab({ name: NAME, source, kind: "netns", operator: null });
    if (!lab.ok) throw new Error(describeFailure(lab.error));
  });

  afterAll(() => removeLab(NAME));

  it("stops in the trial if the switch drops jumbo frames, and names its ports", async () => {
    expect(await run(9000)).toMatchObject({
      kind: "rolled-back",
      why: expect.stringMatching(/^Phase 1 .*MTU 9000.*`h2:eth1` \(`Gi0\/2`\)/),
    });
  });

  it("asks nothing if the switch is ready, and leaves no temporary address", async () => {
    expect((await run(1500)).kind).toBe("done");
    const { stdout } = await labExec(NAME, "h2", ["ip", "-4", "addr", "show", "eth1"]);
    expect(stdout.match(/inet \S+/g)).toEqual(["inet 10.30.0.2/24"]);
  });
});
