import { setTimeout as sleep } from "node:timers/promises";
import { since, type Trial } from "../rollout-lab/faults.js";
import { type IncidentLab, NODES } from "./incident-lab.js";
import {
  differencesFrom,
  type FleetFacts,
  fleetFacts,
  liveRecords,
  problemsAt,
  wholeOf,
} from "./standing.js";
import { PROGRESS } from "./start.js";
import { STRAY_MAC } from "./stray.js";
import { DEADLINE_SECONDS, expectCode, type Moment, struckInWindow, type Work } from "./window-trials.js";

const NAMES = NODES.map(([node]) => node);

/** The method used in the incident: k3s is stopped everywhere while the network changes. `options` are passed to `apply`. */
export function stoppedWhole(name: string, options: readonly string[]): Work {
  return async ({ lab, systems, ends }) => {
    const { path } = await lab.plan("fixed", "--strategy", "full-stop");
    const ran = await standstills(lab);
    const begun = performance.now();
    const applied = await lab.apply(path, systems, ...options).ended;
    const seconds = since(begun);
    const stood = await standstills(lab);
    const atNew = await problemsAt(lab, ends.new);
    const whole = wholeOf(await fleetFacts(lab), ends);
    return {
      what: `full-stop, ${name}`,
      problems: [
        ...(standsTogether(stood, ran) ? [] : [`k3s never stood still everywhere: ${JSON.stringify(stood)}`]),
        ...expectCode(applied, 0),
        ...atNew,
        ...expectCode(await lab.rollback().ended, 0),
        ...(await problemsAt(lab, ends.old)),
      ],
      whole,
      seconds,
    };
  };
}

/** When k3s of a node was last stopped and last started, in microseconds since the boot of this machine. */
interface Standstill {
  readonly from: number;
  readonly until: number;
}

function standstills(lab: IncidentLab): Promise<readonly Standstill[]> {
  const keys = ["InactiveEnterTimestampMonotonic", "InactiveExitTimestampMonotonic"] as const;
  return Promise.all(
    NAMES.map(async (node) => {
      const text = await lab.must(
        node,
        "systemctl",
        "show",
        "k3s",
        ...keys.map((key) => `--property=${key}`),
      );
      const [from = Number.NaN, until = Number.NaN] = keys.map((key) =>
        Number(new RegExp(`^${key}=(\\d+)$`, "m").exec(text)?.[1]),
      );
      return { from, until };
    }),
  );
}

/** Whether all were stopped at the same time, and each since the last check. */
function standsTogether(stood: readonly Standstill[], before: readonly Standstill[]): boolean {
  const isNew = stood.every(({ from }, index) => from > (before[index]?.until ?? Number.POSITIVE_INFINITY));
  return isNew && Math.max(...stood.map(({ from }) => from)) < Math.min(...stood.map(({ until }) => until));
}

/** The attempt without forcing. */
export const attemptRefused: Work = async ({ lab, ends }) => {
  const begun = performance.now();
  const refused = await lab.plan("wide");
  const said = refused.stdout + refused.stderr;
  return {
    what: "the /8 without --accept",
    problems: [
      ...expectCode(refused, 3),
      ...(said.includes("prefix-covers-pod-cidr") ? [] : [`it is refused by something else: ${said}`]),
      ...(await problemsAt(lab, ends.old)),
    ],
    whole: wholeOf(await fleetFacts(lab), ends),
    seconds: since(begun),
  };
};

/** Accepts all that speaks against the /8. */
const FORCE = NAMES.flatMap((node) =>
  ["pod", "service"].flatMap((cidr) => ["--accept", `prefix-covers-${cidr}-cidr:${node}`]),
);

/**
 * The forced attempt, with another host answering for the router as in the report. The controller rolls it back, or the rollback timers
 * do if it was killed.
 * `seconds`: from applying until the rollback is complete.
 */
export async function attemptRolledBack(lab: IncidentLab, by: "controller" | "dead-men"): Promise<Trial> {
  const old = await fleetFacts(lab);
  const { path, code } = await lab.plan("wide", ...FORCE);
  const applying = lab.apply(path, [], "--deadline", String(DEADLINE_SECONDS));
  await applying.says(PROGRESS.armed);
  // The change may cut a node off before it can reply, so only the nodes know.
  const hasSwitched = await within(30, async () =>
    (await Promise.all(NAMES.map((node) => lab.saysOf(node)))).every(({ records }) =>
      records.some(({ state }) => state === "switched"),
    ),
  );
  const switched = performance.now();
  if (by === "dead-men") applying.kill();
  const isFooled = await within(30, async () =>
    (await Promise.all(NAMES.map((node) => lab.must(node, "ip", "neigh", "show")))).some((cache) =>
      cache.includes(STRAY_MAC),
    ),
  );
  await within(DEADLINE_SECONDS + 30, async () => (await liveRecords(lab, NAMES)).length === 0);
  const seconds = since(switched);
  const applied = await applying.ended;
  const back = by === "controller" ? applied : await lab.rollback().ended;
  return {
    what: `the /8 by force, taken back by the ${by}`,
    problems: [
      ...(code === 0 ? [] : [`plan with --accept ended with ${code}`]),
      ...(hasSwitched ? [] : ["not every node applied the change"]),
      ...(isFooled ? [] : ["no node took the stranger for the router: nothing was to be noticed"]),
      ...(seconds <= DEADLINE_SECONDS + 2 ? [] : [`taken back after ${seconds.toFixed(1)} s`]),
      ...expectCode(back, by === "controller" ? 4 : 0),
      ...(await problemsAt(lab, old)),
    ],
    whole: wholeOf(await fleetFacts(lab), { old, new: old }),
    seconds,
  };
}

async function within(seconds: number, isTrue: () => Promise<boolean>): Promise<boolean> {
  const begun = performance.now();
  while (!(await isTrue())) {
    if (since(begun) > seconds) return false;
    await sleep(500);
  }
  return true;
}

const VIRTUAL = "10.10.0.100";

/** The fleet file with a virtual address for its cluster. */
export function withVirtualAddress(text: string): string {
  return text.replace("backend: vxlan", `backend: vxlan\n    vip: ${VIRTUAL}`);
}

const [HOLDER, LINK] = ["nl-k8s-01", "enp1s0"];
const PLACES = ["all", "default", LINK].map((place) => `net.ipv4.conf.${place}.promote_secondaries`);

/**
 * A virtual address that is secondary to the node's own survives a prefix change and its rollback, whether or not the kernel would
 * promote it. Finally the node's own address is deleted by hand: without promotion this also removes the virtual one, which shows that
 * the risk was real.
 */
export async function virtualAddressSurvives(lab: IncidentLab, promote: 0 | 1): Promise<Trial> {
  // systemd-sysctl and systemd-networkd set 1; this trial is about the kernel's value.
  for (const key of PLACES) await lab.must(HOLDER, "sysctl", "-w", `${key}=${promote}`);
  await lab.must(HOLDER, "ip", "addr", "add", `${VIRTUAL}/16`, "dev", LINK);
  const before = await addressesOf(lab);
  const promotions = [await promotionOf(lab)];
  const watch = lab.watchAddress("nl-k8s-02", VIRTUAL, HOLDER);
  const { path } = await lab.plan("wide", ...FORCE);
  const begun = performance.now();
  const applied = await lab.apply(path, []).ended;
  const seconds = since(begun);
  const wide = await addressesOf(lab);
  promotions.push(await promotionOf(lab));
  const back = await lab.rollback().ended;
  const after = await addressesOf(lab);
  promotions.push(await promotionOf(lab));
  const [flow] = await watch.stop();
  await lab.must(HOLDER, "ip", "addr", "del", "10.10.0.2/16", "dev", LINK);
  const isLeft = (await addressesOf(lab)).includes(VIRTUAL);
  const wanted = PLACES.map(() => String(promote)).join(" ");
  const lost =
    flow?.gaps === undefined || flow.gaps === null ? "unknown" : `${flow.gaps.lost} of ${flow.gaps.sent}`;
  return {
    what: `a secondary virtual address, promote_secondaries ${promote}: ${lost} echoes to it lost`,
    problems: [
      ...(before.includes(`${VIRTUAL}/16 scope global secondary`) ? [] : [`it was not secondary: ${before}`]),
      ...promotions.flatMap((found) => (found === wanted ? [] : [`promote_secondaries was ${found}`])),
      ...expectCode(applied, 0),
      ...(wide.includes("inet 10.10.0.2/8 ") && wide.includes(`inet ${VIRTUAL}/`) ? [] : [`at /8: ${wide}`]),
      ...expectCode(back, 0),
      ...(after.includes("inet 10.10.0.2/16 ") && after.includes(`inet ${VIRTUAL}/`)
        ? []
        : [`back: ${after}`]),
      ...(isLeft === (promote === 1)
        ? []
        : [`deleted by hand, the virtual address ${isLeft ? "stays" : "goes"}`]),
    ],
    whole: "old",
    seconds,
  };
}

function addressesOf(lab: IncidentLab): Promise<string> {
  return lab.must(HOLDER, "ip", "-4", "addr", "show", "dev", LINK);
}

async function promotionOf(lab: IncidentLab): Promise<string> {
  return (await lab.must(HOLDER, "sysctl", "-n", ...PLACES)).split("\n").join(" ");
}

/** Why a node does not come back before the run has ended. */
export type Away = "its power goes" | "its cable is cut";

/** A node goes down at a given moment. The others are rolled back, the run reports that node as unknown, and `resume` finishes it later. */
export function neverBack(node: string, away: Away, moment: Moment): Work {
  return async (ready) => {
    const { lab, ends } = ready;
    const isCut = away === "its cable is cut";
    const comeBack = (): Promise<void> => (isCut ? lab.heal(node) : lab.givePower(node));
    const applying = await struckInWindow(ready, {
      moment,
      options: ["--deadline", String(DEADLINE_SECONDS)],
      strike: () => (isCut ? lab.cut(node, "both") : lab.cutPower(node)),
      undo: comeBack,
    });
    const struck = performance.now();
    const ended = await applying.ended;
    const others = await fleetFacts(
      lab,
      NAMES.filter((name) => name !== node),
    );
    const seconds = since(struck);
    // The console works without a cable. The node has rolled back by itself while unreachable.
    const alone: FleetFacts = isCut ? await fleetFacts(lab, [node]) : new Map();
    await comeBack();
    const up = await fleetFacts(lab, [node]);
    await lab.waitForEtcd();
    const resumed = await lab.resume().ended;
    return {
      what: `${node}: ${away} when ${moment}`,
      problems: [
        ...expectCode(ended, 8),
        ...(ended.stdout.includes(node) ? [] : ["the node is not named"]),
        ...[...differencesFrom(ends.old, others), ...differencesFrom(ends.old, alone)],
        ...differencesFrom(ends.old, up).map((problem) => `came up otherwise: ${problem}`),
        ...expectCode(resumed, 4),
        ...(await problemsAt(lab, ends.old)),
      ],
      whole: wholeOf(others, ends),
      seconds,
    };
  };
}
