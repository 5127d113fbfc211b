import type { HostId } from "#model/index.js";
import { applyPhase, arm, revert } from "../host-client/subcommands.js";
import { holders, hostsThat, recordsOf } from "../journal/where-it-stood.js";
import { servicesRecord } from "../terms/record-id.js";
import {
  type HostServices,
  type HostStep,
  type RunPhase,
  type RunPolicy,
  strategyIn,
} from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { releaseRecord } from "./claims.js";
import { note, type RunContext, standingOf } from "./context.js";
import { extendTimers, setTimers } from "./rollback-timers.js";
import { failuresOf, firstFailure, goRound, hostsWith } from "./round.js";

/** The services' timers outlast the phase's rollback timers, so the network is restored before services start automatically. */
const LIVES = 2;

/**
 * How long a host's services may need to stop, and to start: systemd gives a unit 90 s before killing it (systemd-system.conf(5),
 * DefaultTimeoutStopSec), and the etcd leader uses half a minute of that if all other members stop with it.
 */
export function servicesSeconds({ restartSeconds = 0 }: RunPolicy): number {
  return Math.max(120, restartSeconds);
}

/**
 * Stops the services of these hosts and extends their rollback timers. Stopped services stay stopped; if a timer has started some
 * meanwhile, all are started and stopped again.
 *
 * @returns null if all are stopped; otherwise the reason.
 */
export async function holdServices(run: RunContext, hosts: readonly HostId[]): Promise<string | null> {
  const wanted = run.program.services.filter(({ host, units }) => hosts.includes(host) && units.length > 0);
  if (wanted.length === 0) return null;
  if (await isHeld(run, wanted)) return null;
  const left = await startServices(run);
  return left ?? (await stopServices(run, wanted));
}

/** Hosts whose services are stopped while a phase runs. */
export function stoppedIn(run: RunContext, phase: RunPhase): readonly HostId[] {
  switch (strategyIn(run.program, phase)) {
    case "live":
      return [];
    case "rolling-stop":
      return phase.steps.map(({ host }) => host);
    case "full-stop":
      return run.program.services.map(({ host }) => host);
  }
}

/** Whether all of them are stopped by records of this run, and will stay so for a while. */
async function isHeld(run: RunContext, wanted: readonly HostServices[]): Promise<boolean> {
  const held = new Set(servicesHeld(run).flatMap(({ hosts }) => hosts));
  const records = recordsOf(standingOf(run), null);
  const applied = hostsThat(records, (words) => words.get("switch") === "done" && !words.has("revert"));
  if (!wanted.every(({ host }) => held.has(host) && applied.includes(host))) return false;
  return (await extendServices(run)).length === 0;
}

/** Extends the rollback timers of stopped services. Returns the hosts that did not acknowledge. */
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
  const applied = await goRound(run, {
    verb: "switch",
    record,
    hosts,
    act: (to) => applyPhase(to, record, servicesSeconds(run.program.policy) * 1000),
  });
  return firstFailure(applied, messages.notStopped);
}

function secondsOf(run: RunContext): number {
  const { policy } = run.program;
  return policy.deadlineSeconds * LIVES + servicesSeconds(policy);
}

function stepOf(units: readonly string[]): Pick<HostStep, "forward" | "revert" | "persist"> {
  return {
    forward: units.map((unit) => ["service-stop", unit] as const),
    revert: units.toReversed().map((unit) => ["service-start", unit] as const),
    persist: [],
  };
}

/**
 * Starts every service that the run has stopped and not yet started. Uses each record's own revert, so it may be repeated.
 *
 * @returns null if all are running; otherwise the hosts that did not acknowledge.
 */
export async function startServices(run: RunContext): Promise<string | null> {
  const left: HostId[] = [];
  for (const { record, hosts } of servicesHeld(run)) {
    const replies = await goRound(run, {
      verb: "revert",
      record,
      hosts,
      act: (to) => revert(to, record, false, servicesSeconds(run.program.policy) * 1000),
    });
    left.push(...failuresOf(replies).map(({ host }) => host));
    await releaseRecord(run, record, hostsWith(replies, ["done"]));
  }
  if (left.length === 0) return null;
  await note(run, "services-left", messages.servicesLeft(left));
  return messages.servicesLeft(left);
}

/** Records of stopped services that are not yet rolled back, with the hosts that may hold them. */
export function servicesHeld(
  run: RunContext,
): readonly { readonly record: string; readonly hosts: readonly HostId[] }[] {
  return recordsOf(standingOf(run), null)
    .map((record) => ({ record: record.id, hosts: holders(record) }))
    .filter(({ hosts }) => hosts.length > 0);
}
