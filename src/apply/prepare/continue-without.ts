import type { ClusterBatch, MeasureCells, RunProgram } from "#apply/engine/index.js";
import { type Cluster, configuredAddresses, type HostId, hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type Cell, OVER, readCellTarget, readNamedTarget } from "#model/probes/index.js";
import { invariantsOf, type ReadPlan } from "#plan/file/index.js";
import { findQuorumNeed, findRouteNeed } from "#plan/review/index.js";
import { findSilent, listVoters } from "./down-hosts.js";
import type { AbsentHost } from "./health/down-nodes.js";
import { say } from "./messages.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { mapGates } from "./program/gates.js";

/** A run that began, and what a new controller knows of it. */
interface BegunRun {
  readonly program: RunProgram;
  readonly read: ReadPlan | null;
  readonly clusters: readonly Cluster[];
}

/** The same run for the hosts that answer now. */
interface ContinuedRun {
  readonly program: RunProgram;
  readonly hosts: OpenedHosts;
  readonly down: readonly AbsentHost[];
  readonly notes: readonly string[];
}

/**
 * Lets `resume` and `rollback` do without the hosts that the run does not change and that are silent now. If one of them is needed, the
 * run stays as it is, and a note says why.
 */
export async function continueWithout(run: BegunRun, hosts: OpenedHosts): Promise<ContinuedRun> {
  const { program, read } = run;
  if (read === null) return { program, hosts, down: [], notes: [] };
  const changed = new Set(program.phases.flatMap(({ steps }) => steps.map(({ host }) => host)));
  const planned = read.plan.hosts.flatMap(({ name, device }) => (device ? [] : name));
  const all = [...program.hosts, ...planned, ...(read.plan.down ?? []).map(({ host }) => host)].map(hostId);
  const silent = await findSilent(
    [...new Set(all)].filter((host) => !changed.has(host)),
    hosts,
  );
  const lost = silent.filter((host) => program.hosts.includes(host));
  const need =
    lost.length === 0 || program.fix !== undefined ? null : findNeed({ ...run, read }, silent, lost);
  if (need !== null) return { program, hosts, down: [], notes: [need] };
  hosts.leaveOut?.(silent);
  const down = silent.map((host) => ({ host, addresses: listAddresses(read, host) }));
  if (lost.length === 0) return { program, hosts, down, notes: [] };
  const unheard = down.filter(({ host }) => lost.includes(hostId(host)));
  return {
    program: withoutHosts(program, lost),
    hosts: { ...hosts, measure: excuseUntilHeard(hosts.measure, unheard) },
    down,
    notes: [say.withoutHosts(lost)],
  };
}

function findNeed(
  { program, read, clusters }: BegunRun & { readonly read: ReadPlan },
  silent: readonly HostId[],
  lost: readonly HostId[],
): string | null {
  const { plan, before, after } = read;
  // Each phase waits by itself until etcd can spare its members.
  const work = { strategy: program.strategy, changes: [], guarded: [] };
  return (
    findQuorumNeed(silent, listVoters({ plan, states: [before] }), work) ??
    findRouteNeed(lost, [before, after], { clusters, invariants: invariantsOf(plan) })
  );
}

/** Those of its pod network too, since gates ping them. */
function listAddresses({ plan, before, after }: ReadPlan, id: HostId): string[] {
  const states = [before, after].flatMap(({ hosts }) => hosts.get(id) ?? []);
  const own = states.flatMap(configuredAddresses).filter(({ scope }) => scope !== "host");
  return [
    ...own.map(({ ip }) => formatIp(ip)),
    ...(plan.down?.find(({ host }) => host === id)?.addresses ?? []),
  ];
}

function withoutHosts(program: RunProgram, lost: readonly HostId[]): RunProgram {
  const stays = ({ host }: { readonly host: HostId }): boolean => !lost.includes(host);
  const reduce = (batch: ClusterBatch): ClusterBatch => ({ ...batch, servers: batch.servers.filter(stays) });
  const gated = mapGates(program, ({ cells }) => cells.filter(({ from }) => !lost.includes(from)));
  return {
    ...gated,
    hosts: program.hosts.filter((host) => !lost.includes(host)),
    services: program.services.filter(stays),
    phases: gated.phases.map((phase) => (phase.turns ? { ...phase, turns: phase.turns.map(reduce) } : phase)),
    ...(program.starts && { starts: program.starts.map(reduce) }),
  };
}

/**
 * Expects nothing of a host until it has answered a probe. An interrupted phase may be what silences it: it then answers once that phase
 * is rolled back, and the next gate fails if the phase cuts it off again.
 */
export function excuseUntilHeard(measure: MeasureCells, hosts: readonly AbsentHost[]): MeasureCells {
  const unheard = new Set(hosts);
  const targetOf = (cell: Cell): AbsentHost | undefined => [...unheard].find((host) => leadsTo(cell, host));
  return async (cells, options) => {
    const readings = await measure(cells, options);
    for (const { cell, observed } of readings) {
      const host = observed === "delivered" ? targetOf(cell) : undefined;
      if (host !== undefined) unheard.delete(host);
    }
    return readings.map((reading) => {
      const target = targetOf(reading.cell);
      if (target === undefined) return reading;
      return {
        cell: reading.cell,
        observed: "not-measured",
        why: `\`${target.host}\` is down`,
        isGone: true,
      };
    });
  };
}

function leadsTo({ to }: Pick<Cell, "to">, target: AbsentHost): boolean {
  const named = readNamedTarget(to);
  if (named === null) return target.addresses.includes(readCellTarget(to).address);
  if (named.kind === "from-pod") return leadsTo({ to: named.subject }, target);
  const subject = named.subject.replace(OVER.ipv4, "").replace(OVER.ipv6, "");
  const end = named.kind === "node-port" ? subject.split(" on ").at(-1) : subject.split("%")[0];
  return end === target.host || target.addresses.some((address) => address === end);
}
