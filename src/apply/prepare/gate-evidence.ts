import type { LikelyCause, RunEvent, RunProgram } from "#apply/engine/index.js";
import type { CollectedSnapshot } from "#hosts/collect/index.js";
import { type Cluster, grouped, type HostId, isDevice, mapHosts, type Snapshot } from "#model/index.js";
import { isIPv6, parseIp } from "#model/ip/index.js";
import { type CellReading, type Measurement, readCellTarget } from "#model/probes/index.js";
import { findNewCause } from "#monitor/diagnose/index.js";
import type { Network } from "#simulate/boot/index.js";
import { findNewSource } from "./find-new-source.js";
import { readOver } from "./guarded/real-state.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { replayWhole } from "./program/ready-plan.js";
import { readPlanOfRun } from "./run-hosts.js";
import type { RunFolder } from "./store/run-folder.js";

interface ObservedRun {
  readonly folder: RunFolder;
  readonly program: RunProgram;
  readonly hosts: Pick<OpenedHosts, "collect">;
  readonly clusters: readonly Cluster[];
  readonly live?: Snapshot;
}

interface Evidence {
  readonly phase: number;
  readonly readings: readonly CellReading[];
  readonly collected: CollectedSnapshot;
}

/** As many as are collected at once, so that one time limit holds for all. */
const MOST_HOSTS = 16;

/** Keeps the state of the hosts while a gate fails, because the rollback removes the fault. It is examined only after the run. */
export class GateEvidence {
  readonly #run: ObservedRun;
  #kept: Evidence | null = null;
  #lastDisagreements: readonly CellReading[] = [];
  #ofFailure: Evidence | null = null;

  constructor(run: ObservedRun) {
    this.#run = run;
  }

  /** See `RunPorts.keepEvidence`. */
  readonly keep = async (
    phase: number,
    readings: readonly CellReading[],
    withinMs: number,
  ): Promise<void> => {
    const collected = await this.#run.hosts.collect(chooseHosts(readings), [], withinMs).catch(() => null);
    this.#kept = collected && { phase, readings, collected };
  };

  /** The evidence counts only if its gate ends in failure, and with the same losses. */
  follow(event: RunEvent): void {
    if (event.kind === "gate") this.#lastDisagreements = event.disagreements;
    if (event.kind !== "journal" || event.entry.kind !== "gate" || this.#kept === null) return;
    const last = new Set(this.#lastDisagreements.filter(isLoss).map(nameOf));
    const hasLasted = this.#kept.readings.filter(isLoss).every((loss) => last.has(nameOf(loss)));
    if (!event.entry.passed && hasLasted) this.#ofFailure = this.#kept;
    this.#kept = null;
  }

  /** Contacts no host. Never throws: the report of a run matters more than its diagnosis. */
  findCause(): LikelyCause | null {
    try {
      return this.#ofFailure && diagnose(this.#run, this.#ofFailure);
    } catch {
      return null;
    }
  }
}

function isLoss({ cell, observed }: CellReading): boolean {
  return cell.expected === "delivered" && observed === "lost";
}

function nameOf({ cell }: CellReading): string {
  return `${cell.from} ${cell.to}`;
}

/** Hosts that have just answered, so that none needs a new login. Those with the most losses come first. */
function chooseHosts(readings: readonly CellReading[]): readonly HostId[] {
  const answered = readings.filter(({ observed }) => observed !== "not-measured");
  return grouped(answered, ({ cell }) => cell.from)
    .map((own) => ({ host: own[0].cell.from, losses: own.filter(isLoss).length }))
    .sort((one, other) => other.losses - one.losses)
    .slice(0, MOST_HOSTS)
    .map(({ host }) => host);
}

function diagnose(run: ObservedRun, { phase, readings, collected }: Evidence): LikelyCause | null {
  const read = readPlanOfRun(run.folder);
  if (read === null) return null;
  const { states } = replayWhole(read, "");
  const planned = states[phase];
  const lost = readings.filter(isLoss).map(({ cell }) => cell);
  const moved = findNewSource(lost, { program: run.program, states, phase });
  if (moved) return moved;
  const snapshot = planned && readOver(planned, [...collected.files], planned.segments);
  if (!snapshot) return null;
  const whole = new Set(collected.hosts.flatMap(({ host, outcome }) => (outcome === "whole" ? host : [])));
  const unread = [...planned.hosts.values()].filter((host) => !isDevice(host) && !whole.has(host.id));
  const cause = findNewCause({
    // In the middle of a run, the plan says what is intended, and not the files.
    network: { ...networkOf(run, snapshot), booted: planned, measurement: measurementOf(readings) },
    earlier: mapHosts(states[0], (host) => run.live?.hosts.get(host.id) ?? host),
    unread: new Set(unread.map(({ id }) => id)),
  });
  if (cause === null) return null;
  const evidence = cause.evidence.map(({ host, text }) => ({ host, text }));
  return { class: cause.class, hosts: cause.hosts, summary: cause.summary, evidence };
}

/** A run may have no fleet file. */
function networkOf({ program, clusters }: ObservedRun, snapshot: Snapshot): Network {
  const unstated = { hosts: [], segments: [], zones: [], operator: null, invariants: [], assumptions: [] };
  return {
    snapshot,
    fleet: { ...unstated, name: program.fleet, clusters },
    configurations: new Map(),
    tree: null,
    issues: [],
    damage: [],
    assumptions: [],
    placeOf: (source) => source,
  };
}

/** Probes that need not work, such as those that failed before the run, are no symptoms. */
function measurementOf(readings: readonly CellReading[]): Measurement {
  const pairs = readings.flatMap(({ cell, observed, why }) => {
    const { address, probe } = readCellTarget(cell.to);
    const to = parseIp(address);
    return to === null || cell.expected !== "delivered" ? [] : { from: cell.from, to, probe, observed, why };
  });
  return { at: "", pairs: pairs.filter(({ to }) => !isIPv6(to)), ipv6: pairs.filter(({ to }) => isIPv6(to)) };
}
