import type { RunProgram, WatchedQuorum } from "#apply/engine/index.js";
import { listCollected, readQuorums } from "#formats/quorum/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import type { HostId, Snapshot } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { hostsOfQuorum, type Quorum, ringsOf } from "#model/quorum/index.js";
import { guardedStepsOf } from "#plan/file/index.js";
import { findSpareRings, findTouchedLinks, type QuorumWork } from "#plan/review/index.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed, fine, warning } from "../preflight/checks/finding.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { hint, say } from "./messages.js";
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
}

/**
 * Asks corosync and Ceph before a run, whether or not its plan knew of them. Returns the program with what the gates must keep and where
 * HA stops, and the findings of the check `quorums`. A fix starts from an outage, in which HA cannot be stopped, so it only gets a warning.
 */
export async function surveyQuorums(
  request: SurveyRequest,
): Promise<{ readonly program: RunProgram; readonly findings: readonly PreflightFinding[] }> {
  const { program, ready, files, sessionOf } = request;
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
  if (program.fix !== undefined) {
    const isRisky = found.some((quorum) => isFenceable({ quorum, hosts: [], answers: [] }, work));
    return { program, findings: isRisky ? [warning(say.haInFix, "")] : [] };
  }
  const all = await Promise.all(
    joinPlanned(found, plan.quorums ?? []).map(async (quorum): Promise<Surveyed> => {
      const hosts = hostsOfQuorum(quorum).filter((host) => program.hosts.includes(host));
      const voters = hosts.filter((host) =>
        quorum.members.some((member) => member.host === host && member.votes > 0),
      );
      const answers = await askQuorum(sessionOf, quorum.kind, voters);
      // Hosts with neither its file nor its daemon, as in a lab, have no HA either.
      const isAbsent = answers.length === 0 && plan.quorums?.includes(quorum);
      return { quorum: isAbsent ? { ...quorum, hasHa: false } : quorum, hosts, answers };
    }),
  );
  const quorums = all.filter(({ answers }) => answers.length > 0).map((each) => noteBaseline(each, states));
  const haHosts = all.flatMap((each) => (isFenceable(each, work) ? each.hosts : []));
  return {
    program: { ...program, ...(quorums.length > 0 && { quorums }), ...(haHosts.length > 0 && { haHosts }) },
    findings: all.flatMap((each) => [
      checkMembers(each, work),
      ...checkAddresses(each, work),
      ...checkHa(each, work),
    ]),
  };
}

function joinPlanned(live: readonly Quorum[], planned: readonly Quorum[]): readonly Quorum[] {
  const isSame = (one: Quorum) => (other: Quorum) =>
    one.kind === other.kind && hostsOfQuorum(one).some((host) => hostsOfQuorum(other).includes(host));
  return [
    ...live.map((quorum) => ({ ...planned.find(isSame(quorum)), ...quorum })),
    ...planned.filter((quorum) => !live.some(isSame(quorum))),
  ];
}

function noteBaseline({ quorum, hosts, answers }: Surveyed, states: ReadyPlan["states"]): WatchedQuorum {
  const { kind, movesIn } = quorum;
  const lost = findOnlyIn(states[0], states.at(-1), hosts);
  return {
    kind,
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
    hosts.flatMap((host) => each?.hosts.get(host)?.addresses.map(({ ip }) => formatIPv4(ip)) ?? []),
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
  return (findTouchedLinks(quorum, work).length > 0 ? failed : warning)(
    say.faults([...new Set(faults)]),
    hint.faults,
  );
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
    : [failed(say.removes(quorum, used), hint.planAgain)];
}

/** Whether HA may be active, with no working link that the plan leaves alone. */
function isFenceable({ quorum, answers }: Surveyed, work: QuorumWork): boolean {
  const down = new Set(answers.flatMap((answer) => answer.down.map(({ ring }) => ring)));
  return (
    quorum.hasHa !== false &&
    ringsOf(findTouchedLinks(quorum, work)).length > 0 &&
    findSpareRings(quorum, work).every(({ id }) => down.has(id))
  );
}

function checkHa(surveyed: Surveyed, work: QuorumWork): readonly PreflightFinding[] {
  const { quorum, hosts } = surveyed;
  if (!isFenceable(surveyed, work)) return quorum.stopsHa ? [warning(say.haLeft, "")] : [];
  const beyond = quorum.members.flatMap(({ name, host }) =>
    host !== null && hosts.includes(host) ? [] : name,
  );
  if (beyond.length > 0) return [failed(say.haBeyond(beyond), hint.haBeyond)];
  return quorum.stopsHa ? [] : [failed(say.haUnplanned, hint.planAgain)];
}
