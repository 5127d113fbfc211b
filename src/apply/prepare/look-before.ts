import type { PreflightCheck, RunProgram } from "#apply/engine/index.js";
import { readCollected } from "#hosts/collect/index.js";
import { type Cluster, err, type Failure, type Fleet, ok, type Result, type Snapshot } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import type { HostIpv6 } from "#plan/file/index.js";
import type { HostChange } from "#plan/search/index.js";
import { findMisfits, findUnplannedRouteOptions, type Misfit } from "./live-fit.js";
import { findIpv6Misfits, findUnplannedIpv6 } from "./live-ipv6.js";
import { say } from "./messages.js";
import type { OpenedHosts } from "./opened-hosts.js";
import { findGatewaySwaps } from "./preflight/checks/new-gateway.js";
import { preflight } from "./preflight/preflight.js";
import type { ReadyPlan } from "./program/ready-plan.js";
import { findClaims } from "./run-at-work.js";

/** What is known before a run. */
export interface LookRequest {
  readonly program: RunProgram;
  readonly ready: Pick<ReadyPlan, "changes" | "states">;
  readonly fleet: Fleet | null;
  readonly clusters: readonly Cluster[];
  /** A folder of this machine with what will be written; null: none. */
  readonly configurationFolder: string | null;
  readonly skipped: readonly string[];
  /** ISO 8601, UTC. */
  readonly now: () => string;
}

/**
 * Whether the hosts are still what the plan was made for; what differs is told per host, as commands. Changes nothing.
 *
 * @param states what the plan starts from, all its states up to the last one, its IPv6, and the stages of its hosts.
 * @returns the hosts as they are
 */
export async function checkLiveState(
  program: RunProgram,
  states: {
    readonly planned: Snapshot;
    readonly way: readonly Snapshot[];
    readonly ipv6: readonly HostIpv6[];
    readonly changes: readonly HostChange[];
  },
  hosts: OpenedHosts,
): Promise<Result<Snapshot, Failure>> {
  const { planned, way, ipv6, changes } = states;
  const wanted = way.at(-1) ?? planned;
  const collected = await hosts.collect(program.hosts, planned.segments);
  const missed = collected.hosts.filter(({ outcome }) => outcome !== "whole");
  if (missed.length > 0) return err(say.notCollected(missed));
  const reading = readCollected(collected, "");
  if (!reading.ok) return reading;
  const moving = new Set(program.movingAddresses.flatMap((text) => parseIPv4(text) ?? []));
  const misfitsAt = (end: "before" | "after"): readonly Misfit[] => [
    ...findMisfits(reading.value.snapshot, end === "before" ? planned : wanted, moving, way),
    ...findIpv6Misfits(collected, ipv6, end),
  ];
  const misfits = [
    ...misfitsAt("before"),
    ...findUnplannedIpv6(collected, ipv6, changes),
    ...findUnplannedRouteOptions(reading.value.snapshot, changes),
  ];
  if (misfits.length === 0) return ok(reading.value.snapshot);
  // What another run has armed is its own to take back, and not to be undone by hand.
  const [other] = await findClaims(program.hosts, hosts);
  if (other !== undefined) return err(say.leftBehind(other));
  const isDone = misfitsAt("after").length === 0;
  return err(isDone ? say.carriedOut(misfits) : say.stale(misfits));
}

/** Looks at everything that should be well before a run; one failed check that was not skipped stops it. */
export async function lookBefore(
  { program, ready, fleet, clusters, configurationFolder, skipped, now }: LookRequest,
  hosts: OpenedHosts,
): Promise<Result<readonly PreflightCheck[], Failure>> {
  const checks = await preflight({
    program,
    fleet,
    clusters,
    reach: hosts.reach,
    sessionOf: hosts.sessionOf,
    statusOf: hosts.statusOf,
    measure: hosts.measure,
    gatewaySwaps: findGatewaySwaps(ready.changes.values(), ready.states),
    configurationFolder,
    nowMs: () => Date.parse(now()),
    skipped,
  });
  const failed = checks.filter(({ outcome }) => outcome === "failed");
  if (failed.length === 0) return ok(checks);
  return err({ ...say.checksFailed(failed), logins: hosts.failedLogins?.() ?? [] });
}
