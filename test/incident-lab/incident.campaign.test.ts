import { afterAll, describe, expect, it } from "vitest";
import { type CampaignLine, recordCampaign, sumUp } from "../rollout-lab/campaign-record.js";
import type { Trial } from "../rollout-lab/faults.js";
import { NODES } from "./incident-lab.js";
import { IncidentLabs } from "./incident-labs.js";
import { type Scarce, scarce } from "./scarce-trials.js";
import { withStray } from "./stray.js";
import {
  attemptRefused,
  attemptRolledBack,
  neverBack,
  stoppedWhole,
  virtualAddressSurvives,
  withVirtualAddress,
} from "./whole-run-trials.js";
import { killedAtEntry, leftAlone, type Reboot, rebooted } from "./window-trials.js";

/**
 * The incident's change with everything that may fail during it, on hosts that boot. Environment variables set the size, for a quick
 * run: `POINTSMAN_LAB_ROUNDS` reboots (50), `POINTSMAN_LAB_KILLS` controller kills (20), `POINTSMAN_LAB_ALONE` runs left to the
 * rollback timers (6), on `POINTSMAN_LAB_LABS` concurrent labs of eight hosts (3). `POINTSMAN_LAB_RECORD` names a file for the
 * measurements. Several processes may write to it in sequence, each running some campaigns (`-t`) under its own `POINTSMAN_LAB_LABEL`.
 */
const count = (name: string, full: number): number => Number(process.env[`POINTSMAN_LAB_${name}`] ?? full);

const ROUNDS = count("ROUNDS", 50);
const KILLS = count("KILLS", 20);
const ALONE = count("ALONE", 6);
const LABS = count("LABS", 3);
const RECORD = process.env["POINTSMAN_LAB_RECORD"];

const labs = new IncidentLabs(process.env["POINTSMAN_LAB_LABEL"] ?? "inc", LABS);
const lines: CampaignLine[] = [];

afterAll(() => labs.close(), 400_000);

/** Called after each campaign, so that measurements survive if the process is killed. */
function record(line: CampaignLine): void {
  lines.push(line);
  const workload =
    "INC-0004, before to fixed: eight hosts that boot, with systemd, OpenSSH and four members of etcd; the controller reaches them over SSH. Labs are used again; each trial begins with all nodes old and etcd healthy.";
  recordCampaign(lines, { bench: "incident-campaign", workload, labsAtOnce: LABS }, RECORD);
}

/** Every trial runs, even after one has failed. */
async function run(
  name: string,
  workload: string,
  trials: readonly Promise<Trial>[],
): Promise<readonly string[]> {
  const ended = await Promise.all(trials.map((trial) => trial.then(tell)));
  record(sumUp(name, workload, ended));
  return ended.flatMap(({ what, problems }) => problems.map((problem) => `${what}: ${problem}`));
}

function tell(trial: Trial): Trial {
  const { what, whole, seconds, problems } = trial;
  const verdict = problems.length === 0 ? "ok " : "NOT";
  process.stdout.write(`${verdict} ${what}: ${whole}, ${seconds.toFixed(1)} s ${problems.join(" | ")}\n`);
  return trial;
}

function times<T>(howOften: number, make: (index: number) => T): readonly T[] {
  return Array.from({ length: howOften }, (_, index) => make(index));
}

const nodeAt = (index: number): string => (NODES[index % NODES.length] ?? NODES[0])[0];

const MOMENTS = ["armed", "switched"] as const;
const AFTER = ["controller alive", "resume", "rollback"] as const;

/** Nodes, moments, reboot methods and recovery commands cycle with different periods, so that all combinations occur. */
function rebootAt(index: number): Reboot {
  return {
    node: nodeAt(index),
    moment: MOMENTS[Math.floor(index / 2) % 2] ?? "armed",
    how: Math.floor(index / 4) % 2 === 0 ? "told to" : "without power",
    after: AFTER[index % 3] ?? "resume",
  };
}

describe.concurrent("The incident's change on hosts that boot", () => {
  it("is applied with the cluster stopped, in lock-step and one by one, and is rolled back", async () => {
    const workload =
      "`--strategy full-stop`: k3s stands still everywhere meanwhile, then `rollback`. Seconds: of `apply`.";
    const trials = [
      labs.on("lock-step", stoppedWhole("in lock-step", [])),
      labs.on("one by one", stoppedWhole("one by one", ["--one-by-one"])),
    ];
    expect(await run("full-stop", workload, trials)).toEqual([]);
  });

  it("is refused by a check in the form attempted in the incident: the /8 covers the pod network", async () => {
    const workload = "`plan` to the /8. Seconds: of `plan`.";
    expect(await run("the /8, refused", workload, [labs.on("attempt", attemptRefused)])).toEqual([]);
  });

  it("is rolled back within its deadline if the attempt is forced and an unknown host answers for the router", async () => {
    const workload =
      "All objections accepted, `apply --deadline 80`, a host that nobody knows answers ARP for the router; by the controller, and by the dead-men alone. Seconds: from the switch until nothing is armed.";
    const trials = (["controller", "dead-men"] as const).map((by) =>
      labs.onOwn(by, { alter: withStray }, (lab) => attemptRolledBack(lab, by)),
    );
    expect(await run("the /8 by force", workload, trials)).toEqual([]);
  });

  it("leaves a virtual address that is secondary on a node where it is, promoted or not", async () => {
    const workload =
      "The prefix of the node goes to /8 and back under a secondary 10.10.0.100/16, promote_secondaries 0 and 1. Seconds: of `apply`.";
    const trials = ([0, 1] as const).map((promote) =>
      labs.onOwn("virtual address", { fleetText: withVirtualAddress }, (lab) =>
        virtualAddressSurvives(lab, promote),
      ),
    );
    expect(await run("virtual address", workload, trials)).toEqual([]);
  });

  it("is rolled back in time by each host's own timer if the controller is killed and not replaced", async () => {
    const workload =
      "`kill -9` when armed and when switched, `--deadline 80`. Seconds: the latest of four nodes behind its own deadline, by its own clock since boot.";
    const trials = times(ALONE, (index) => labs.on("left alone", leftAlone(MOMENTS[index % 2] ?? "armed")));
    expect(await run("left to the dead-men", workload, trials)).toEqual([]);
  });

  it("leaves the others as the policy says if one host never comes back, and names it", async () => {
    const workload =
      "A node loses its power, or its cable is cut, until the run has ended; `resume` later. Seconds: from the fault until `apply` ended.";
    const trials = [
      labs.on("never back", neverBack(nodeAt(3), "its power goes", "switched")),
      labs.on("never back", neverBack(nodeAt(3), "its cable is cut", "armed")),
      labs.on("never back", neverBack(nodeAt(1), "its cable is cut", "switched")),
    ];
    expect(await run("hosts that never come back", workload, trials)).toEqual([]);
  });

  it("never leaves a half-armed fleet if one host cannot write what it needs", async () => {
    const workload =
      "Full: the state directory, the profiles, /boot. Read-only: the store, /boot, /etc of a hypervisor that takes part. Before the run, when armed, when switched. Seconds: of `apply`.";
    const places: readonly Scarce[] = [
      "read-only /etc",
      "read-only /boot",
      "full /boot",
      "full profile",
      "full state directory",
      "read-only store",
    ];
    const trials = places.flatMap((place) =>
      (["before", ...MOMENTS] as const).map((when) => labs.on(`${place}, ${when}`, scarce(place, when))),
    );
    expect(await run("full disks and read-only places", workload, trials)).toEqual([]);
  });

  it("is consistent after a resume or rollback, at whichever journal entry the controller was killed", async () => {
    const workload =
      "`kill -9` at entries spread over the whole journal, and up to 300 ms behind them; three of four are resumed, the others rolled back. Seconds: of that.";
    const trials = times(KILLS, (index) =>
      labs.on("kill", (ready) => {
        const entry = 2 + Math.floor((index * (ready.entries - 3)) / Math.max(1, KILLS - 1));
        return killedAtEntry(entry, (index % 4) * 100, index % 4 === 3 ? "rollback" : "resume")(ready);
      }),
    );
    expect(await run("killed controllers", workload, trials)).toEqual([]);
  });

  it("comes up in the old state after each reboot or power cycle in the window", async () => {
    const workload =
      "A node boots when armed or switched; the controller works on, or is dead and somebody resumes or rolls back. Seconds: from the fault until all was old again, with `resume` and the `rollback` behind it.";
    const trials = times(ROUNDS, (index) => labs.on("reboot", rebooted(rebootAt(index))));
    expect(await run("reboots in the window", workload, trials)).toEqual([]);
  });
});
