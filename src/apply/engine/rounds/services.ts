import type { HostId } from "#model/index.js";
import { HA_UNITS } from "#model/quorum/index.js";
import { applyPhase, arm, revert } from "../host-client/subcommands.js";
import { holders, hostsThat, type RecordStanding, recordsOf } from "../journal/where-it-stood.js";
import type { RunOutcome } from "../terms/outcome.js";
import { servicesRecord } from "../terms/record-id.js";
import type { HostServices, HostStep, RunPhase, RunPolicy } from "../terms/run-program.js";
import { rulesOfPhase } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { releaseRecord } from "./claims.js";
import { note, type RunContext, standingOf } from "./context.js";
import { extendTimers, setTimers } from "./rollback-timers.js";
import { failuresOf, firstFailure, goRound, hostsWith } from "./round.js";

/** Kubernetes stops as the strategy says, and Proxmox HA for the whole run. */
type ServiceOwner = "cluster" | "ha";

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
 * meanwhile, all are started and stopped again. Proxmox HA comes first.
 *
 * @returns null if all are stopped; otherwise the reason.
 */
export async function holdServices(run: RunContext, hosts: readonly HostId[]): Promise<string | null> {
  const active = await holdHa(run);
  if (active !== null) return active;
  const wanted = run.program.services.filter(({ host, units }) => hosts.includes(host) && units.length > 0);
  if (wanted.length === 0) return null;
  if (await isHeld(run, wanted)) return null;
  const left = await startServices(run);
  return left ?? (await stopServices(run, wanted, "cluster"));
}

/**
 * Stops each service of Proxmox HA on all nodes before the next, or extends their timers. Only a node whose record has lapsed starts
 * over: the others must not arm their watchdogs in the middle of a change.
 *
 * @returns null if HA is stopped, or need not be; otherwise the reason.
 */
export async function holdHa(run: RunContext): Promise<string | null> {
  // An earlier controller may have found HA active after the run began.
  const known = serviceRecords(run, "ha").flatMap(({ hosts }) => [...hosts.keys()]);
  const haHosts = [...new Set([...(run.program.haHosts ?? []), ...known])];
  if (haHosts.length === 0) return null;
  const expired = await extendServices(run, servicesHeld(run, "ha"));
  const stopped = stoppedBy(run, "ha");
  const lapsed = haHosts.filter(
    (host) => expired.includes(host) || stopped.filter((each) => each === host).length < HA_UNITS.length,
  );
  if (lapsed.length === 0) return null;
  let why = await startHa(run, lapsed);
  for (const unit of HA_UNITS)
    why ??= await stopServices(
      run,
      lapsed.map((host) => ({ host, units: [unit] })),
      "ha",
    );
  return why;
}

/** Starts Proxmox HA in the reverse order. Returns like `startServices`. */
function startHa(run: RunContext, among = run.program.hosts): Promise<string | null> {
  const held = servicesHeld(run, "ha").map(({ record, hosts }) => ({
    record,
    hosts: hosts.filter((host) => among.includes(host)),
  }));
  return startServices(run, held.reverse());
}

/** Starts Proxmox HA at the end of a run. A run that would be over is `unknown` if a node does not acknowledge that. */
export async function withHaStarted(run: RunContext, outcome: RunOutcome): Promise<RunOutcome> {
  // Hosts may still be cut off, so HA is left to its timers, which outlast theirs.
  if (outcome.kind === "unknown" || outcome.kind === "rollback-incomplete") return outcome;
  const why = await startHa(run);
  if (why === null) return outcome;
  return { kind: "unknown", why, hosts: [...new Set(servicesHeld(run, "ha").flatMap(({ hosts }) => hosts))] };
}

/** Hosts whose services are stopped while a phase runs. */
export function stoppedIn(run: RunContext, phase: RunPhase): readonly HostId[] {
  switch (rulesOfPhase(run.program, phase).strategy) {
    case "live":
      return [];
    case "rolling-stop":
      return phase.steps.flatMap(({ host, isWaiting }) => (isWaiting ? [] : host));
    case "full-stop":
      return run.program.services.map(({ host }) => host);
  }
}

/** Whether all of them are stopped by records of this run, and will stay so for a while. */
async function isHeld(run: RunContext, wanted: readonly HostServices[]): Promise<boolean> {
  const held = new Set(servicesHeld(run).flatMap(({ hosts }) => hosts));
  const applied = stoppedBy(run, "cluster");
  if (!wanted.every(({ host }) => held.has(host) && applied.includes(host))) return false;
  return (await extendServices(run, servicesHeld(run))).length === 0;
}

/** A host is listed once for each record. */
function stoppedBy(run: RunContext, owner: ServiceOwner): readonly HostId[] {
  return hostsThat(
    serviceRecords(run, owner),
    (words) => words.get("switch") === "done" && !words.has("revert"),
  );
}

function serviceRecords(run: RunContext, owner: ServiceOwner): readonly RecordStanding[] {
  return recordsOf(standingOf(run), null).filter(({ isHa }) => (isHa ? "ha" : "cluster") === owner);
}

/** Extends the rollback timers of stopped services. Returns the hosts that did not acknowledge. */
export async function extendServices(
  run: RunContext,
  held: ReturnType<typeof servicesHeld> = [...servicesHeld(run, "ha"), ...servicesHeld(run)],
): Promise<readonly HostId[]> {
  const left: HostId[] = [];
  for (const { record, hosts } of held) {
    const replies = await extendTimers(run, record, hosts, secondsOf(run));
    left.push(...failuresOf(replies).map(({ host }) => host));
  }
  return [...new Set(left)];
}

async function stopServices(
  run: RunContext,
  wanted: readonly HostServices[],
  owner: ServiceOwner,
): Promise<string | null> {
  const attempt = recordsOf(standingOf(run), null).length;
  const record = servicesRecord(run.program.runId, attempt, owner === "ha");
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
 * Starts every service of the cluster that the run has stopped and not yet started. Uses each record's own revert, so it may be repeated.
 *
 * @returns null if all are running; otherwise the hosts that did not acknowledge.
 */
export async function startServices(run: RunContext, held = servicesHeld(run)): Promise<string | null> {
  const left: HostId[] = [];
  for (const { record, hosts } of held) {
    const replies = await goRound(run, {
      verb: "revert",
      record,
      hosts,
      act: (to) => revert(to, record, false, { patienceMs: servicesSeconds(run.program.policy) * 1000 }),
    });
    left.push(...failuresOf(replies).map(({ host }) => host));
    await releaseRecord(run, record, hostsWith(replies, ["done"]));
  }
  if (left.length === 0) return null;
  const why = messages.servicesLeft([...new Set(left)]);
  await note(run, "services-left", why);
  return why;
}

/** Records of stopped services that are not yet rolled back, with the hosts that may hold them. */
export function servicesHeld(
  run: RunContext,
  owner: ServiceOwner = "cluster",
): readonly { readonly record: string; readonly hosts: readonly HostId[] }[] {
  return serviceRecords(run, owner)
    .map((record) => ({ record: record.id, hosts: holders(record) }))
    .filter(({ hosts }) => hosts.length > 0);
}
