import type { RunProgram, WatchedQuorum } from "#apply/engine/index.js";
import { listCollected, readQuorums } from "#formats/quorum/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import type { HostId, Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { hostsOfQuorum, type Quorum, ringsOf } from "#model/quorum/index.js";
import { guardedStepsOf } from "#plan/file/index.js";
import { findSpareRings, findTouchedLinks, type QuorumWork } from "#plan/review/index.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed, fine, nameOf, warning } from "../preflight/checks/finding.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { hint, say } from "./messages.js";
import { findStoppable, hasSpareRing } from "./review-ha.js";
import { askQuorum, type QuorumStatus } from "./status.js";

/** A run, with the files that were just collected from its hosts. */
interface SurveyRequest {
  readonly program: RunProgram;
  readonly ready: Pick<ReadyPlan, "plan" | "states" | "changes">;
  readonly files: ReadonlyMap<string, string>;
  readonly sessionOf: SessionOf;
}

/** One cluster as the hosts have it, with the plan's decisions for it. */
interface Surveyed {
  readonly quorum: Quorum;
  /** The members that the run can log in to. */
  readonly hosts: readonly HostId[];
  readonly answers: readonly QuorumStatus[];
  readonly exposure: WatchedQuorum["exposure"];
}

/**
 * Asks corosync and Ceph before a run, whether or not its plan knew of them. Returns the program with what the gates must keep and where
 * HA stops, and the findings of the check `quorums`. A fix starts from an outage, so what is down does not stop it, and it does not wait for Ceph.
 */
export async function surveyQuorums(
  request: SurveyRequest,
): Promise<{ readonly program: RunProgram; readonly findings: readonly PreflightFinding[] }> {
  const { program, ready, files } = request;
  const { plan, states, changes } = ready;
  const work = {
    before: states[0],
    after: states.at(-1) ?? states[0],
    changes: [...changes.values()],
    guarded: guardedStepsOf(plan),
  };
  const collected = listCollected(program.hosts, (host, name) => files.get(`hosts/${host}/${name}`));
  const proxmox = new Set(plan.hosts.flatMap(({ name, os }) => (os === "proxmox" ? name : [])));
  const { found } = readQuorums(collected, work.before, proxmox);
  const isFix = program.fix !== undefined;
  const known = joinPlanned(found, plan.quorums ?? []).filter(({ kind }) => !isFix || kind === "corosync");
  const all = await Promise.all(known.map((quorum) => surveyOne(request, quorum, work)));
  const quorums = all.filter(({ answers }) => answers.length > 0).map((each) => noteBaseline(each, states));
  const ha = all.map((each) => settleHa(each, isFix));
  const haHosts = ha.flatMap(({ hosts }) => hosts);
  return {
    program: { ...program, ...(quorums.length > 0 && { quorums }), ...(haHosts.length > 0 && { haHosts }) },
    findings: [
      ...(isFix ? [] : all.flatMap((each) => [checkMembers(each, work), ...checkAddresses(each, work)])),
      ...ha.flatMap(({ finding }) => finding ?? []),
    ],
  };
}

async function surveyOne(
  { program, ready, sessionOf }: SurveyRequest,
  quorum: Quorum,
  work: QuorumWork,
): Promise<Surveyed> {
  const hosts = hostsOfQuorum(quorum).filter((host) => program.hosts.includes(host));
  const voters = hosts.filter((host) =>
    quorum.members.some((member) => member.host === host && member.votes > 0),
  );
  const answers = await askQuorum(sessionOf, quorum.kind, voters);
  // Hosts with neither its file nor its daemon, as in a lab, have no HA either.
  const isAbsent = answers.length === 0 && ready.plan.quorums?.includes(quorum);
  const exposure = findExposure(quorum, hosts, work);
  return { quorum: isAbsent ? { ...quorum, hasHa: false } : quorum, hosts, answers, exposure };
}

function joinPlanned(live: readonly Quorum[], planned: readonly Quorum[]): readonly Quorum[] {
  const isSame = (one: Quorum) => (other: Quorum) =>
    one.kind === other.kind && hostsOfQuorum(one).some((host) => hostsOfQuorum(other).includes(host));
  return [
    ...live.map((quorum) => ({ ...planned.find(isSame(quorum)), ...quorum })),
    ...planned.filter((quorum) => !live.some(isSame(quorum))),
  ];
}

function noteBaseline(
  { quorum, hosts, answers, exposure }: Surveyed,
  states: ReadyPlan["states"],
): WatchedQuorum {
  const { kind, movesIn } = quorum;
  const lost = findOnlyIn(states[0], states.at(-1), hosts);
  return {
    kind,
    ...(exposure && { exposure }),
    hosts: answers.map(({ host }) => host),
    votes: Math.min(...answers.map(({ votes }) => votes)),
    down: [...new Set(answers.flatMap(({ down }) => down.map(({ id }) => id)))],
    leaves: movesIn === undefined ? [] : lost.map((address) => ({ phase: movesIn, address })),
    gains: states
      .slice(1)
      .flatMap((state, index) =>
        findOnlyIn(state, states[index], hosts).map((address) => ({ phase: index + 1, address })),
      ),
  };
}

/** The addresses that these hosts have in one state and not in the other. */
function findOnlyIn(
  state: Snapshot,
  other: Snapshot | undefined,
  hosts: readonly HostId[],
): readonly string[] {
  const [own = [], others = []] = [state, other].map((each) =>
    hosts.flatMap((host) => each?.hosts.get(host)?.addresses.map(({ ip }) => formatIp(ip)) ?? []),
  );
  return own.filter((address) => !others.includes(address));
}

/** What is down stops only a plan that may take down more. A cluster that no host answers for may just have left its file behind. */
function checkMembers({ quorum, hosts, answers }: Surveyed, work: QuorumWork): PreflightFinding {
  if (answers.length === 0) return warning(say.notWatched(quorum), hint.notWatched);
  const silent =
    quorum.kind === "ceph" ? [] : hosts.filter((host) => answers.every((each) => each.host !== host));
  const faults = [
    ...(silent.length > 0 ? [say.silent(quorum, silent)] : []),
    ...answers.flatMap(({ down }) => down.map(({ message }) => message)),
  ];
  if (faults.length === 0) return fine(say.healthy(quorum));
  const detail = say.faults([...new Set(faults)]);
  if (findTouchedLinks(quorum, work).length === 0) return warning(detail, hint.faults);
  return failed(detail, hint.faults, nameOf("degraded", quorum.kind, hosts[0] ?? ""));
}

function checkAddresses(
  { quorum, answers }: Surveyed,
  { before, after, changes }: QuorumWork,
): readonly PreflightFinding[] {
  const lost = findOnlyIn(
    before,
    after,
    changes.map(({ host }) => host),
  );
  const used = lost.filter((address) => answers.some(({ addresses }) => addresses.includes(address)));
  return used.length === 0 || quorum.movesIn !== undefined
    ? []
    : [failed(say.removes(quorum, used), hint.planAgain, null)];
}

function findExposure(quorum: Quorum, hosts: readonly HostId[], work: QuorumWork): WatchedQuorum["exposure"] {
  if (ringsOf(findTouchedLinks(quorum, work)).length === 0) return undefined;
  return {
    spareRings: findSpareRings(quorum, work).map(({ id }) => id),
    beyond: quorum.members.flatMap(({ name, host }) => (host !== null && hosts.includes(host) ? [] : name)),
  };
}

/** Where HA stops, if it may be active and no working link is left alone. */
function settleHa(
  { quorum, hosts, answers, exposure }: Surveyed,
  isFix: boolean,
): { readonly hosts: readonly HostId[]; readonly finding?: PreflightFinding } {
  if (quorum.hasHa === false || exposure === undefined || hasSpareRing(exposure, answers))
    return { hosts: [], ...(quorum.stopsHa && { finding: warning(say.haLeft, "") }) };
  const stoppable = isFix ? findStoppable(exposure, answers) : null;
  if (stoppable !== null) {
    const left = [...hosts.filter((host) => !stoppable.includes(host)), ...exposure.beyond];
    return { hosts: stoppable, finding: warning(say.haInFix(stoppable, left), "") };
  }
  if (exposure.beyond.length > 0)
    return {
      hosts,
      finding: failed(
        say.haBeyond(exposure.beyond),
        hint.haBeyond,
        nameOf("unprotected-ha", ...exposure.beyond),
      ),
    };
  return quorum.stopsHa
    ? { hosts }
    : { hosts, finding: failed(say.haUnplanned, hint.planAgain, nameOf("unplanned-ha", hosts[0] ?? "")) };
}
