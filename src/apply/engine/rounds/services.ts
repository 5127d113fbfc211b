import type { HostId } from "#model/index.js";
import { arm, revert, switchOver } from "../host-client/verbs.js";
import { holders, hostsThat, recordsOf } from "../journal/where-it-stood.js";
import { servicesRecord } from "../terms/record-id.js";
import type { HostServices, HostStep, RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { releaseRecord } from "./claims.js";
import { note, type RunContext, standingOf } from "./context.js";
import { extendTimers, setTimers } from "./dead-men.js";
import { failuresOf, firstFailure, goRound, hostsWith } from "./round.js";

/** Services outlive the dead-men of the phase beside them: the network is as it was before they are started by themselves. */
const LIVES = 2;

/**
 * How long services of a host may need to stop, and to start: systemd gives a unit 90 s before it kills it (systemd-system.conf(5),
 * DefaultTimeoutStopSec), and the member of etcd that leads uses half a minute of them where all others stop with it.
 */
export const SERVICES_SECONDS = 120;
const SERVICES_MS = SERVICES_SECONDS * 1000;

/**
 * Has the services of these hosts stopped, and keeps their dead-men from firing for another while. Those that stand still stay so; where a
 * dead-man has started some meanwhile, all are started and stopped anew.
 *
 * @returns null where all of them stand still; else why not.
 */
export async function holdServices(run: RunContext, hosts: readonly HostId[]): Promise<string | null> {
  const wanted = run.program.services.filter(({ host, units }) => hosts.includes(host) && units.length > 0);
  if (wanted.length === 0) return null;
  if (await isHeld(run, wanted)) return null;
  const left = await startServices(run);
  return left ?? (await stopServices(run, wanted));
}

/** Hosts whose services stand still while a phase runs. */
export function stoppedIn(run: RunContext, phase: RunPhase): readonly HostId[] {
  switch (run.program.strategy) {
    case "live":
      return [];
    case "rolling-stop":
      return phase.steps.map(({ host }) => host);
    case "full-stop":
      return run.program.services.map(({ host }) => host);
  }
}

/** Whether all of them stand still by records of this run, and for another while. */
async function isHeld(run: RunContext, wanted: readonly HostServices[]): Promise<boolean> {
  const held = new Set(servicesHeld(run).flatMap(({ hosts }) => hosts));
  const records = recordsOf(standingOf(run), null);
  const switched = hostsThat(records, (words) => words.get("switch") === "done" && !words.has("revert"));
  if (!wanted.every(({ host }) => held.has(host) && switched.includes(host))) return false;
  return (await extendServices(run)).length === 0;
}

/** Keeps the dead-men of stopped services from firing for another while. Returns the hosts that did not say so. */
export async function extendServices(run: RunContext): Promise<readonly HostId[]> {
  const left: HostId[] = [];
  for (const { record, hosts } of servicesHeld(run)) {
    const replies = await extendTimers(run, record, hosts, secondsOf(run));
    left.push(...failuresOf(replies).map(({ host }) => host));
  }
  return left;
}

async function stopServices(run: RunContext, wanted: readonly HostServices[]): Promise<string | null> {
  const attempt = recordsOf(standingOf(run), null).length;
  const record = servicesRecord(run.program.runId, attempt);
  const units = new Map(wanted.map((services) => [services.host, services.units]));
  const hosts = wanted.map(({ host }) => host);
  const armed = await setTimers(run, {
    verb: "arm",
    record,
    hosts,
    act: (to, host) =>
      arm(to, { record, seconds: secondsOf(run), step: stepOf(units.get(host) ?? []), keep: [] }),
  });
  const unarmed = firstFailure(armed, messages.notArmed);
  if (unarmed !== null) return unarmed;
  const switched = await goRound(run, {
    verb: "switch",
    record,
    hosts,
    act: (to) => switchOver(to, record, SERVICES_MS),
  });
  return firstFailure(switched, messages.notStopped);
}

function secondsOf(run: RunContext): number {
  return run.program.policy.deadlineSeconds * LIVES + SERVICES_SECONDS;
}

function stepOf(units: readonly string[]): Pick<HostStep, "forward" | "revert" | "persist"> {
  return {
    forward: units.map((unit) => ["service-stop", unit] as const),
    revert: units.toReversed().map((unit) => ["service-start", unit] as const),
    persist: [],
  };
}

/**
 * Starts every service that the run has stopped and not started yet. Takes a record back by its own revert, so it may be said again.
 *
 * @returns null where all run; else which hosts did not say so.
 */
export async function startServices(run: RunContext): Promise<string | null> {
  const left: HostId[] = [];
  for (const { record, hosts } of servicesHeld(run)) {
    const replies = await goRound(run, {
      verb: "revert",
      record,
      hosts,
      act: (to) => revert(to, record, false, SERVICES_MS),
    });
    left.push(...failuresOf(replies).map(({ host }) => host));
    await releaseRecord(run, record, hostsWith(replies, ["done"]));
  }
  if (left.length === 0) return null;
  await note(run, "services-left", messages.servicesLeft(left));
  return messages.servicesLeft(left);
}

/** Records of stopped services that are not taken back yet, with the hosts that may hold them. */
export function servicesHeld(
  run: RunContext,
): readonly { readonly record: string; readonly hosts: readonly HostId[] }[] {
  return recordsOf(standingOf(run), null)
    .map((record) => ({ record: record.id, hosts: holders(record) }))
    .filter(({ hosts }) => hosts.length > 0);
}
