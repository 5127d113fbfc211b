import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { RunEvent } from "#apply/engine/index.js";
import {
  type ApplyRequest,
  listLaterRuns,
  listRuns,
  PREFLIGHT_CHECKS,
  START_NOTE,
} from "#apply/prepare/index.js";
import { renderRunText } from "#output/results/index.js";
import { type PlanFix, renderPlanFile, withFix } from "#plan/file/index.js";
import { loadPlan } from "#workspace/index.js";
import {
  ALL_BUT,
  ALL_NEW,
  ALL_OLD,
  BROKEN,
  CHECK_NOTES,
  KEY,
  messageOf,
  network,
  reportOf,
  Stage,
} from "../../../test/run/apply-stage.js";
import { INCIDENT_FLEET, makeScratch, planIncident, writePlan } from "../../../test/run/incident-plan.js";
import { rollback } from "../rollback/rollback.js";
import { listRunsOfFleet } from "../status/list-runs.js";

describe("apply", () => {
  it("applies the plan to every host, in the kernel and on disk", async () => {
    const stage = new Stage();
    const report = reportOf(await stage.apply());
    expect(report.outcome).toEqual({ kind: "done" });
    expect(stage.now()).toEqual(ALL_NEW);
    expect(report.folder).toBe(stage.runFolder);
    expect(stage.events.some((event) => event.kind === "journal" && event.entry.kind === "end")).toBe(true);
  });

  it.each([
    ["names the cause of a failed gate", 60, "address-missing"],
    ["does not look for the cause if that could delay the rollback", 25, undefined],
  ])("%s", async (_, gateSeconds, cause) => {
    const stage = new Stage();
    stage.isLost = () => stage.now().some((state) => state.startsWith("1"));
    const mayBegin = async (): Promise<boolean> => {
      stage.live = network(1, "10.9.0.2/24");
      return true;
    };
    const report = reportOf(await stage.apply({ mayBegin, policy: { gateSeconds } }));
    expect([report.outcome.kind, report.likelyCause?.class]).toEqual(["rolled-back", cause]);
    expect(renderRunText(report).includes("Likely cause: h2 ")).toBe(cause !== undefined);
    expect(stage.now()).toEqual(ALL_OLD);
  });

  it("leaves no config file contents in the journal, the events or the plan's copy", async () => {
    const stage = new Stage();
    reportOf(await stage.apply());
    const files = readdirSync(stage.runFolder, { recursive: true, withFileTypes: true }).filter((entry) =>
      entry.isFile(),
    );
    expect(files.map(({ name }) => name).sort()).toEqual([
      "events.ndjson",
      "health.json",
      "journal.ndjson",
      "plan.json",
      "renewals.json",
      "start.json",
    ]);
    for (const { name } of files)
      expect(readFileSync(join(stage.runFolder, name), "utf8")).not.toContain("secret");
    expect(JSON.stringify(stage.events)).not.toContain("secret");
  });

  it("records the skipped checks right after the first entry", async () => {
    const report = reportOf(await new Stage().apply());
    const [begin, ...rest] = report.entries;
    expect(begin?.kind).toBe("begin");
    const notes = rest
      .slice(0, CHECK_NOTES)
      .map((entry) => (entry.kind === "note" ? entry.what : entry.kind));
    const skipped = PREFLIGHT_CHECKS.map((name) => `check ${name}: skipped`);
    expect(notes.toSorted()).toEqual([...skipped, "check configuration-committed: warning"].toSorted());
  });

  it("refuses hosts that differ from the plan's start, and shows the difference as commands per host", async () => {
    const stage = new Stage();
    stage.live = network(2);
    const refused = await stage.apply();
    expect(refused?.ok === false && refused.error).toMatchObject({
      kind: "altered",
      message:
        "The plan is out of date: the network on h1, h2 has changed since it was made. Nothing was changed.",
      more: [`h1, h2: sysctl -w net.ipv4.${KEY}=0 # currently 2`],
      hint: expect.stringContaining(`sysctls: { net.ipv4.${KEY}: 2 }`),
    });
    expect(stage.now()).toEqual(ALL_OLD);
    expect(existsSync(join(stage.folder, "state", "%", "runs"))).toBe(false);
  });

  it("reports if the hosts are already in the target state", async () => {
    const stage = new Stage();
    stage.live = network(1);
    const refused = await stage.apply();
    expect(refused?.ok === false && refused.error).toMatchObject({
      kind: "altered",
      message: "The plan is already applied on h1, h2. Nothing was changed.",
      more: [],
    });
  });

  it("names the interrupted run on a host, and never suggests manually undoing what it armed", async () => {
    const stage = new Stage();
    stage.live = network(2);
    const left = join(stage.folder, "state", "%", "runs", "r0");
    mkdirSync(left, { recursive: true });
    stage.fleet.host("h1").claim = "r0";
    const refused = await stage.apply();
    expect(refused?.ok === false && refused.error).toMatchObject({
      kind: "refused",
      message: "Run `r0` is unfinished on `h1`. Nothing was changed.",
      more: [],
    });
  });

  it("skips no check that only reads a host", async () => {
    const refused = await new Stage().apply({ skippedChecks: ["leftovers"] });
    expect(refused?.ok === false && refused.error.kind).toBe("usage");
    expect(messageOf(refused)).toBe("`--skip-check` cannot turn off `leftovers`.");
  });

  it("rejects the fleet file of another fleet", async () => {
    const scratch = makeScratch();
    onTestFinished(scratch.remove);
    const planPath = writePlan(scratch.path, planIncident("before", "fixed"));
    const fleetPath = join(scratch.path, "pointsman.yaml");
    writeFileSync(
      fleetPath,
      readFileSync(INCIDENT_FLEET, "utf8").replace("name: inc-0004", "name: elsewhere"),
    );
    const refused = await new Stage().apply({ planPath, fleetPath });
    expect(refused?.ok === false && refused.error.kind).toBe("usage");
    expect(messageOf(refused)).toBe(
      "The plan is for fleet `inc-0004`, but the fleet file describes `elsewhere`. Nothing was changed.",
    );
  });

  it("does not start if the answer came too late for the window", async () => {
    const stage = new Stage();
    const mayBegin = async (): Promise<boolean> => {
      await stage.fleet.clock.sleep(3_600_000);
      return true;
    };
    const late = await stage.apply({ mayBegin, window: "00:00-01:00 UTC" });
    expect(messageOf(late)).toBe(
      "This run may take up to 15 minutes from now, which does not fit in the maintenance window `00:00-01:00 UTC`. Nothing was changed.",
    );
    expect(stage.now()).toEqual(ALL_OLD);
    expect(reportOf(await stage.apply({ window: "00:00-02:00 UTC" })).outcome).toEqual({ kind: "done" });
  });

  it("inspects the hosts again if they may have changed during the prompt", async () => {
    const stage = new Stage();
    const mayBegin = async (): Promise<boolean> => {
      await stage.fleet.clock.sleep(120_000);
      stage.live = network(2);
      return true;
    };
    expect(messageOf(await stage.apply({ mayBegin }))).toBe(
      "The plan is out of date: the network on h1, h2 has changed since it was made. Nothing was changed.",
    );
    expect(stage.now()).toEqual(ALL_OLD);
  });

  it("reports what it checks before it starts", async () => {
    const told: string[] = [];
    await new Stage().apply({ tell: (what) => void told.push(what) });
    expect(told).toEqual(["Reading the live state of 2 hosts.", "Running the pre-flight checks."]);
  });

  it("refuses an edited plan file, and one whose new files differ from those planned", async () => {
    const stage = new Stage();
    writeFileSync(join(stage.folder, "tree", "h2.yaml"), "token: other\n");
    expect(messageOf(await stage.apply())).toBe(
      "The new `h2.yaml` for `h2` is missing or has changed since the plan was made. Nothing was changed.",
    );
    const path = join(stage.folder, "plan.json");
    writeFileSync(path, readFileSync(path, "utf8").replace("before", "behind"));
    expect(messageOf(await stage.apply())).toBe(
      "The plan file was modified: its digest does not match its content. Nothing was changed.",
    );
    expect(stage.now()).toEqual(ALL_OLD);
  });

  it("stops if a check fails, and offers no waiver for a host that gives no session", async () => {
    const stage = new Stage();
    stage.hasSessions = false;
    const refused = await stage.apply();
    expect(messageOf(refused)).toMatch(/^Pre-flight check failed: On `h1`, `h2`: /);
    expect(refused?.ok === false && refused.error.hint).not.toMatch(/--skip-check|--accept/);
    expect(stage.now()).toEqual(ALL_OLD);
  });

  it("is listed with what it has changed", async () => {
    const stage = new Stage();
    reportOf(await stage.apply());
    const runs = await listRunsOfFleet({
      stateFolder: join(stage.folder, "state"),
      fleetPath: null,
      run: null,
    });
    expect(runs).toMatchObject({
      value: [{ state: "done", summary: expect.stringMatching(/^sysctl \S+ 0 -> 1$/) }],
    });
  });

  it("counts as a later run until it is rolled back", async () => {
    const stage = new Stage();
    const { runId } = reportOf(await stage.apply()).program;
    const listAfter = (id: string) => listLaterRuns(listRuns(join(stage.folder, "state"), null), id);
    expect([listAfter("0"), listAfter(runId)]).toMatchObject([[{ runId }], []]);
    reportOf(await stage.carryOn(rollback, { isForced: true }));
    expect(listAfter("0")).toEqual([]);
  });

  it("ends as locked if a run started elsewhere holds a host, however that is first detected", async () => {
    const stage = new Stage();
    stage.fleet.host("h2").claim = "run-0";
    const locked = {
      kind: "locked",
      message: "`h2` is locked by run `run-0` of `ann@desk`, which may still be active. Nothing was changed.",
      hint: "Run `pointsman status run-0`. If it is active, wait. If it was interrupted, run `pointsman resume run-0`. If its journal is lost, run `pointsman unlock run-0`.",
    };
    const byItsCheck = await stage.apply();
    expect(byItsCheck?.ok === false && byItsCheck.error).toMatchObject(locked);
    stage.live = network(2);
    const byWhatIsDifferent = await stage.apply();
    expect(byWhatIsDifferent?.ok === false && byWhatIsDifferent.error).toMatchObject(locked);
    expect(stage.now()).toEqual(ALL_OLD);
  });

  it("refuses the claim of a locally started run that has no controller", async () => {
    const stage = new Stage();
    await stage.apply(BROKEN(CHECK_NOTES + 8));
    const { claim } = stage.fleet.host("h1");
    const refused = await stage.apply();
    expect(refused?.ok === false && refused.error).toMatchObject({
      kind: "refused",
      message: expect.stringContaining(`On \`h1\`, \`h2\`: run \`${claim}\``),
    });
  });

  it("releases the fleet whatever the outcome", async () => {
    const stage = new Stage();
    expect(reportOf(await stage.apply({ mayBegin: async () => false })).outcome.kind).toBe("refused");
    stage.live = network(2);
    await stage.apply();
    stage.live = network(0);
    expect(reportOf(await stage.apply()).outcome.kind).toBe("done");
  });

  it("reports the run's outcome even if the lock is no longer writable", async () => {
    const stage = new Stage();
    const loseLock = (event: RunEvent): void => {
      if (event.kind !== "journal" || event.entry.kind !== "end") return;
      rmSync(join(stage.folder, "state", "%", "lock"), { recursive: true });
    };
    expect(reportOf(await stage.apply({ emit: loseLock })).outcome).toEqual({ kind: "done" });
  });

  it("rejects a system for an unknown host, and a path that is not a system", async () => {
    const stage = new Stage();
    expect(messageOf(await stage.apply({ systems: new Map([["h9", "/nix/store/x"]]) }))).toBe(
      "Unknown host `h9` in `--system`: it is not in the plan.",
    );
    expect(messageOf(await stage.apply({ systems: new Map([["h1", "/tmp/x"]]) }))).toBe(
      "Expected the store path of a NixOS system for `h1`, found `/tmp/x`.",
    );
  });

  it("reports if the run cannot be stored on disk", async () => {
    const stage = new Stage();
    writeFileSync(join(stage.folder, "state"), "");
    expect(messageOf(await stage.apply())).toMatch(/^Cannot save the run to disk: /);
    expect(stage.now()).toEqual(ALL_OLD);
  });
});

describe("A stop of pre-flight", () => {
  async function answer(stage: Stage, isAccepted: boolean, accepted: readonly string[] = []) {
    stage.isLost = ({ from }) => from === "h1";
    const asked: string[] = [];
    const mayAccept: ApplyRequest["mayAccept"] = async (stops) => {
      asked.push(...stops.flatMap(({ names }) => names));
      return isAccepted;
    };
    await stage.apply({ skippedChecks: ALL_BUT("baseline"), accepted, mayAccept });
    return asked;
  }

  it("is asked about by its names, and the run keeps those that the operator accepts", async () => {
    const stage = new Stage();
    const names = await answer(stage, true);
    expect(names).not.toEqual([]);
    expect(stage.now()).toEqual(ALL_NEW);
    expect(JSON.parse(readFileSync(join(stage.runFolder, START_NOTE), "utf8")).accepted).toEqual(names);
    expect(await answer(new Stage(), false, names)).toEqual([]);
  });

  it("stands if the answer is no", async () => {
    const stage = new Stage();
    expect(await answer(stage, false)).not.toEqual([]);
    expect(stage.now()).toEqual(ALL_OLD);
  });

  it("is not asked about beside one that cannot be waived", async () => {
    const stage = new Stage();
    stage.hasSessions = false;
    expect([await answer(stage, true), stage.now()]).toEqual([[], ALL_OLD]);
  });
});

describe("A plan without steps", () => {
  it("is done, and says that nothing was applied and which files stay as they are", async () => {
    const stage = new Stage(0);
    const report = reportOf(await stage.apply());
    expect(report.outcome.kind).toBe("done");
    expect(stage.now()).toEqual(ALL_OLD);
    expect(renderRunText(report)).toContain(
      "The plan has no steps: nothing was applied, and no file was written.",
    );
    expect(renderRunText(report)).toMatch(/not written: \S+config\.yaml on h1,\s+\S+config\.yaml on h2/);
  });
});

describe("A fix", () => {
  /** The plan promises that `h1` reaches `h2` again. `after` lists the hosts that do not reach the other once it is applied. */
  function stageFix(
    before: readonly string[],
    after: readonly string[],
    stops: PlanFix["stops"] = [],
  ): Stage {
    const stage = new Stage();
    const path = join(stage.folder, "plan.json");
    const read = loadPlan(path);
    if (!read.ok) throw new Error(read.error.message);
    const causes = [{ class: "arp-off", title: "ARP is off", hosts: ["h2"] }];
    writeFileSync(
      path,
      renderPlanFile(withFix(read.value.plan, { causes, restores: [{ from: "h1", to: "10.0.0.2" }], stops })),
    );
    stage.isLost = ({ from }) => (stage.now()[0]?.startsWith("1") ? after : before).includes(from);
    return stage;
  }

  it.each([
    ["is confirmed although another flow stays broken", ["h1", "h2"], ["h2"], "done"],
    ["rolls back if it does not keep its promise", ["h1"], ["h1"], "rolled-back"],
    ["rolls back if it breaks what worked", ["h1"], ["h2"], "rolled-back"],
  ])("%s", async (_, before, after, kind) => {
    const stage = stageFix(before, after);
    expect(reportOf(await stage.apply({ skippedChecks: ALL_BUT("baseline") })).outcome.kind).toBe(kind);
    expect(stage.now()).toEqual(kind === "done" ? ALL_NEW : ALL_OLD);
  });

  it("starts only if exactly the units that it stops are named", async () => {
    const stage = stageFix([], [], [{ host: "h1", unit: "lb.service", startsAtBoot: false }]);
    for (const stopUnits of [[], ["lb.service", "ssh.service"]])
      expect(await stage.apply({ stopUnits })).toMatchObject({ error: { kind: "usage" } });
    expect(reportOf(await stage.apply({ stopUnits: ["lb.service"] })).outcome.kind).toBe("done");
  });
});
