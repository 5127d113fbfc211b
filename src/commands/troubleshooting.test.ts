import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type RunOutcome, rollbackRun, runProgram } from "#apply/engine/index.js";
import { type OpenedHosts, PREFLIGHT_CHECKS } from "#apply/prepare/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { openLocalReach } from "#hosts/transport/index.js";
import { err, hostId, type NoSession, ok, type Snapshot, TOPICS, type Topic } from "#model/index.js";
import { evaluatePairs, expectPairs } from "#monitor/verify/index.js";
import { PLAIN, renderRunText, renderVerifyText } from "#output/results/index.js";
import {
  renderEntries,
  renderEntriesOfFailure,
  renderFailure,
  topicsOfProbes,
  topicsOfRehearsal,
  topicsOfRun,
} from "#output/terminal/index.js";
import { buildSnapshot } from "../../test/builders/fleet-builder.js";
import { renderLivePlan } from "../../test/builders/proved-plan.js";
import { runHere } from "../../test/cli/in-process.js";
import { anchors, fences } from "../../test/repository/markdown.js";
import { ROOT } from "../../test/repository/root.js";
import {
  buildProgram,
  Controller,
  type ControllerOptions,
  FakeFleet,
} from "../../test/rollout/fake-fleet.js";
import { makeScratch } from "../../test/run/incident-plan.js";
import { sessionsAnswering } from "../../test/run/scripted-sessions.js";
import { apply } from "./apply/apply.js";
import { renderRehearsal } from "./rehearse/render-rehearsal.js";

const PAGE = "docs/troubleshooting.md";
const EXAMPLES = fences("examples/troubleshooting/README.md");
const PROGRAM = buildProgram({ hosts: 2, phases: 1, runId: "20261123T031500Z-3f2a" });

function scratch(): string {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  return path;
}

function pair(prefix: number, routes: readonly string[] = []): Snapshot {
  const links = (address: string) => ({ eth0: { on: "lan", addresses: [`${address}/${prefix}`] } });
  return buildSnapshot({ h1: { links: links("10.0.0.1"), routes }, h2: { links: links("10.0.0.2") } });
}

function writePlan(path: string): void {
  writeFileSync(path, renderLivePlan({ before: pair(24), after: pair(23) }, { to: "next", files: [] }));
}

/** The output of `apply` for in-memory hosts in this state, with one pre-flight check. */
async function refusal(live: Snapshot, check: string, given: Partial<OpenedHosts> = {}): Promise<string> {
  const folder = scratch();
  writePlan(join(folder, "plan.json"));
  const controller = new Controller(new FakeFleet(PROGRAM));
  const { ports } = controller;
  const hosts: OpenedHosts = {
    ...{ reach: ports.reach, hostProgram: ports.hostProgram, close: async () => undefined },
    sessionOf: sessionsAnswering(() => ""),
    statusOf: async () => ok({ bootId: "1", uptimeSeconds: 1, claim: null, records: [] }),
    measure: async (cells) =>
      cells.map((cell) => ({
        cell,
        observed: cell.to === "10.0.0.2" && cell.from === "h1" ? "lost" : "delivered",
        why: "",
      })),
    collect: async (asked) => ({
      files: renderSnapshot(live),
      hosts: asked.map((host) => ({ host, outcome: "whole", missing: [], why: "" })),
    }),
    ...given,
  };
  const result = await controller.run(() =>
    apply({
      ...{ planPath: join(folder, "plan.json"), stateFolder: folder, fleetPath: null, version: "0.0.0" },
      ...{ hooks: { before: null, after: null }, webhook: null, control: ports.control, clock: ports.clock },
      ...{ configuration: null, systems: new Map(), window: null, emit: () => undefined },
      reach: { kind: "open", hosts },
      policy: { persist: "never" },
      skippedChecks: PREFLIGHT_CHECKS.filter((name) => name !== check),
    }),
  );
  if (result === null || result.ok) throw new Error("the run began");
  return renderFailure(result.error) + renderEntriesOfFailure(result.error);
}

/** Why a local shell fails to become root, with stubs for `id` and `sudo`. */
async function askSudo(): Promise<NoSession> {
  const folder = scratch();
  const standIns = {
    id: "echo 1000",
    timeout: "exit 1",
    sudo: "echo 'sudo: a password is required' >&2; exit 1",
  };
  for (const [name, text] of Object.entries(standIns))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const reach = openLocalReach(hostId("h1"), ["env", `PATH=${folder}:${process.env["PATH"]}`, "sh"]);
  onTestFinished(() => reach.close());
  const opened = await reach.open(hostId("h1"), "change", "kept");
  if (opened.ok) throw new Error("sudo has agreed");
  return opened.error;
}

function start(fleet: FakeFleet, options: ControllerOptions = {}): Promise<RunOutcome | null> {
  return new Controller(fleet, options).run((ports) => runProgram(PROGRAM, ports));
}

/** The report for a scenario on in-memory hosts. */
async function report(story: (fleet: FakeFleet) => Promise<RunOutcome | null>): Promise<string> {
  const fleet = new FakeFleet(PROGRAM);
  const outcome = await story(fleet);
  if (outcome === null) throw new Error("the controller was killed");
  const run = { runId: PROGRAM.runId, folder: "", program: PROGRAM, checks: [], notes: [] };
  return renderRunText({ ...run, outcome, entries: fleet.disk }) + renderEntries(topicsOfRun(outcome));
}

/** What the program prints for the entries that need hosts. */
const WITH_HOSTS: Partial<Record<Topic, () => Promise<string> | string>> = {
  "a-probe-is-not-as-expected": () => {
    const senders = PROGRAM.hosts;
    const scope = { snapshot: pair(24), clusters: [], hasPorts: false, nodeAddressOf: () => null };
    const pairs = expectPairs({ ...scope, senders, targets: senders }).map((one) => {
      const isLost = one.from === "h1" && one.owners.includes(hostId("h2"));
      return { ...one, observed: isLost ? ("lost" as const) : ("delivered" as const), why: "" };
    });
    const view = { ...evaluatePairs(pairs), senders };
    return renderVerifyText(view) + renderEntries(topicsOfProbes(view));
  },
  "a-rehearsal-fails": () => {
    const run = {
      ...{ fault: null, outcome: "unknown", exitCode: 8, wasResumed: false, isAsPromised: false, said: "" },
      ...{ worst: null, lostEchoes: 0, sentEchoes: 900, secondsToWhole: 62 },
      state: { whole: "neither", strange: [], absent: [] },
    } as const;
    const view = { planDigest: "", hosts: 2, runs: [run], wasInterrupted: false };
    return renderRehearsal(view, "plan.json", PLAIN) + renderEntries(topicsOfRehearsal(view.runs));
  },
  "hosts-have-changed-since-the-plan": () => refusal(pair(24, ["10.9.0.0/24 via 10.0.0.2"]), "baseline"),
  "sudo-refuses": async () => {
    const { why, login } = await askSudo();
    const well = { bootId: "1", uptimeSeconds: 1, claim: null, records: [] };
    return refusal(pair(24), "host-program", {
      statusOf: async (host) => (host === "h1" ? err(why) : ok(well)),
      failedLogins: () => (login === undefined ? [] : [login]),
    });
  },
  "a-pre-flight-check-fails": () => refusal(pair(24), "baseline"),
  "another-run-holds-the-fleet": () =>
    report((fleet) => {
      fleet.host("h2").claim = "20261123T030200Z-91c0";
      return start(fleet);
    }),
  "the-run-is-refused": () =>
    report((fleet) => {
      fleet.health = { kind: "not-measured", why: "no answer" };
      return start(fleet);
    }),
  "the-run-was-taken-back": () =>
    report((fleet) => {
      fleet.brokenPhases.add(1);
      return start(fleet);
    }),
  "the-way-back-is-incomplete": () =>
    report(async (fleet) => {
      const clean = new FakeFleet(PROGRAM);
      await start(clean);
      const confirmed = clean.disk.find((one) => one.kind === "result" && one.verb === "confirm");
      await start(fleet, { kill: { seq: confirmed?.seq ?? 0, when: "after" } });
      fleet.host("h2").rebootForgetful();
      return new Controller(fleet).run((ports) => rollbackRun(fleet.disk, ports));
    }),
  "the-outcome-is-unknown": () =>
    report((fleet) => {
      const host = fleet.host("h2");
      host.onVerb = (command) => {
        if (command === "switch") host.isDead = true;
      };
      return start(fleet);
    }),
  "the-run-was-left": () =>
    report((fleet) => {
      const isSwitched = (): boolean =>
        fleet.disk.some((one) => one.kind === "result" && one.verb === "switch");
      return start(fleet, { control: { wish: () => (isSwitched() ? "leave" : "go-on") } });
    }),
};

describe("The page on troubleshooting", () => {
  it("has one heading for each topic, in their order, and no other entry", () => {
    const parts = ["troubleshooting", "logins", "input", "verdicts", "plans", "rehearsals", "runs"];
    expect([...anchors(PAGE)].filter((anchor) => !parts.includes(anchor))).toEqual(TOPICS);
  });

  it("has a runnable example that points to each topic, unless the topic needs hosts", () => {
    expect(EXAMPLES.map(({ language, lines }) => [language, lines.at(-1)])).toEqual(
      TOPICS.filter((topic) => !(topic in WITH_HOSTS)).map((topic) => [
        "console",
        `  See:   \`pointsman docs ${topic}\``,
      ]),
    );
  });

  it.each(Object.entries(WITH_HOSTS))("is pointed to at %s when that happens", async (topic, print) => {
    expect(await print()).toContain(`  See:   \`pointsman docs ${topic}\`\n`);
  });
});

describe("The command for an entry", () => {
  const matrix = async (...more: readonly string[]): Promise<{ stdout: string; stderr: string }> => {
    const folder = scratch();
    writeFileSync(
      join(folder, "a.interfaces"),
      "auto eth0\niface eth0 inet static\n address 10.0.0.1/24\n up /x.sh\n",
    );
    writeFileSync(join(folder, "b.network"), "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.2/24\n");
    const fleet = join(ROOT, "examples/troubleshooting/fleet.yaml");
    return runHere(folder, ["matrix", "--fleet", fleet, "--tree", folder, ...more]);
  };

  it("is named once for all flows of a kind, beside the result", async () => {
    const { stdout, stderr } = await matrix();
    expect(stdout).toContain("3 unknown");
    expect(stdout).not.toContain("See:");
    expect(stderr).toBe("  See:   `pointsman docs unknown-not-modelled`\n");
  });

  it.each([["--json"], ["--format=json"]])("is not named with %s", async (option) => {
    expect((await matrix(option)).stderr).toBe("");
  });
});
