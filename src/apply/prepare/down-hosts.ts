import type { JournalNote, RunProgram } from "#apply/engine/index.js";
import { readCollected } from "#hosts/collect/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { err, type Failure, type Host, type HostId, hostId, ok, type Result } from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { fewQuoted } from "#model/text/index.js";
import { clustersOf, type DownHost, guardedStepsOf, invariantsOf, storeCluster } from "#plan/file/index.js";
import { findQuorumNeed, findRouteNeed, type Voters, votersOf } from "#plan/review/index.js";
import { clusterWithout, fleetWithout, snapshotWithout } from "#simulate/boot/index.js";
import { say } from "./messages.js";
import { reachableAddresses } from "./open-hosts.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import type { PreparedRun } from "./prepare.js";
import type { ReadyPlan } from "./program/ready-plan.js";

/**
 * Fits a run to the hosts that answer now. One that has gone down since the plan was made is treated as if it had been down then, unless
 * it is needed. One that has come back is left alone, and the gates watch it.
 */
export async function fitToDownHosts(
  prepared: PreparedRun,
  hosts: OpenedHosts,
): Promise<Result<PreparedRun, Failure>> {
  const { program, ready, buildAgain } = prepared;
  if (program.fix !== undefined || buildAgain === undefined) return ok(prepared);
  const planned = ready.plan.down ?? [];
  const silent = await findSilent([...program.hosts, ...planned.map(({ host }) => hostId(host))], hosts);
  hosts.leaveOut?.(silent);
  const returned = planned.filter(({ host }) => !silent.includes(hostId(host)));
  const harmed = returned.filter(({ onReturn }) => onReturn.result === "broken");
  if (harmed.length > 0) return err(say.returnedToHarm(harmed));
  // If no host answers, the cause is rather on this side, and the comparison with the live state reports it.
  const isCutOff = program.hosts.every((host) => silent.includes(host));
  const lost = isCutOff ? [] : findBystanders(program, ready).filter((host) => silent.includes(host));
  if (lost.length + planned.length === 0) return ok(prepared);
  const need = findNeed(prepared, lost);
  if (need !== null) return err(say.hostNeeded(need));
  const known = await learnAddresses(planned, returned, hosts);
  const reduced = withoutLost({ ...ready, plan: { ...ready.plan, down: known } }, lost);
  const fleet = prepared.fleet && fleetWithout(prepared.fleet, new Set(reduced.plan.down?.map(idOf)));
  const built = buildAgain(reduced, fleet);
  if (!built.ok) return built;
  const down = (reduced.plan.down ?? []).filter((each) => silent.includes(idOf(each)));
  return ok({ ...prepared, ready: reduced, program: built.value, down });
}

function idOf({ host }: Pick<DownHost, "host">): HostId {
  return hostId(host);
}

/** The hosts that do not answer at all; one that rejects the login is running. */
export async function findSilent(
  among: readonly HostId[],
  { sessionOf }: OpenedHosts,
): Promise<readonly HostId[]> {
  const answers = await inParallel(among, 32, sessionOf);
  return among.filter((_, index) => {
    const answer = answers[index];
    return answer?.ok === false && answer.error.login === undefined;
  });
}

/** The hosts that a run neither changes nor needs for a trial of the switch. */
function findBystanders({ hosts, phases }: RunProgram, { changes, plan }: ReadyPlan): readonly HostId[] {
  const steps = [...phases.flatMap((phase) => phase.steps), ...plan.files];
  const trials = (plan.switchSteps ?? []).flatMap(({ probes }) =>
    probes.flatMap(({ host, peer }) => [host, peer]),
  );
  const touched = new Set([...changes.keys(), ...steps.map(({ host }) => host), ...trials]);
  return hosts.filter((host) => !touched.has(host));
}

function findNeed({ ready, clusters }: PreparedRun, lost: readonly HostId[]): string | null {
  if (lost.length === 0) return null;
  const { plan, states, changes } = ready;
  const work = {
    strategy: plan.strategy ?? "live",
    changes: [...changes.values()],
    guarded: guardedStepsOf(plan),
  };
  const ends = [states[0], ...states.slice(-1)];
  return (
    findQuorumNeed([...lost, ...(plan.down ?? []).map(idOf)], listVoters(ready), work) ??
    findRouteNeed(lost, ends, { clusters, invariants: invariantsOf(plan) })
  );
}

/** The voters of a plan's clusters, with those that it does not cover. */
export function listVoters({ plan, states }: Pick<ReadyPlan, "plan" | "states">): readonly Voters[] {
  return clustersOf(plan).map((cluster) => {
    const voters = votersOf(cluster, states[0]);
    const down = (plan.down ?? []).filter(({ etcdOf }) => etcdOf === cluster.name);
    return { ...voters, members: [...voters.members, ...down.map(idOf)] };
  });
}

/** Only a running host shows its lease. */
async function learnAddresses(
  planned: readonly DownHost[],
  returned: readonly DownHost[],
  { collect }: OpenedHosts,
): Promise<DownHost[]> {
  const reading = returned.length === 0 ? null : readCollected(await collect(returned.map(idOf), []), "");
  return planned.map((each) => {
    const live = reading?.ok ? reading.value.snapshot.hosts.get(idOf(each)) : undefined;
    return live === undefined ? each : { ...each, addresses: listOwnAddresses(live) };
  });
}

function listOwnAddresses(host: Host): string[] {
  const ofCluster = new Set(host.links.filter(isClusterLink).map(({ name }) => name));
  const addresses = host.addresses.filter(({ link }) => !ofCluster.has(link));
  return [...reachableAddresses([{ ...host, addresses }])];
}

/** The plan as it would be if these hosts had been down when it was made. */
function withoutLost(ready: ReadyPlan, lost: readonly HostId[]): ReadyPlan {
  const { plan, states, ends } = ready;
  const gone = new Set(lost);
  const voters = listVoters(ready).filter(({ hasEtcd }) => hasEtcd);
  const entries = lost.map((host): DownHost => {
    const state = states[0].hosts.get(host);
    const etcdOf = voters.find(({ members }) => members.includes(host))?.cluster;
    return {
      host,
      ssh: null,
      isLeftOut: false,
      addresses: state === undefined ? [] : listOwnAddresses(state),
      ...(etcdOf !== undefined && { etcdOf }),
      files: [],
      onReturn: { result: "works", lost: [], findings: [] },
    };
  });
  const [start, ...later] = states;
  return {
    ...ready,
    plan: {
      ...plan,
      down: [...(plan.down ?? []), ...entries],
      hosts: plan.hosts.filter(({ name }) => !gone.has(hostId(name))),
      clusters: clustersOf(plan).map((cluster) => storeCluster(clusterWithout(cluster, gone))),
    },
    ends: { before: snapshotWithout(ends.before, gone), after: snapshotWithout(ends.after, gone) },
    states: [snapshotWithout(start, gone), ...later.map((state) => snapshotWithout(state, gone))],
  };
}

/** What the operator and the journal are told of the hosts that take no part in a run. */
export function noteDownHosts({
  ready,
  down = [],
}: Pick<PreparedRun, "ready" | "down">): readonly JournalNote[] {
  const silent = down.map(({ host }) => host);
  const returned = (ready.plan.down ?? []).flatMap(({ host }) => (silent.includes(host) ? [] : host));
  const details = [
    ...(silent.length === 0 ? [] : [say.withoutHosts(silent)]),
    ...(returned.length === 0
      ? []
      : [
          `The plan does not cover ${fewQuoted(returned)}, which can be reached again. The run changes nothing there, and tests that it stays reachable.`,
        ]),
  ];
  return details.map((detail) => ({ what: "hosts-down", detail }));
}
