import type { Learnt, RunPhase, RunPorts, RunProgram } from "#apply/engine/index.js";
import { askAsRoot, inParallel, type RootReading } from "#hosts/probe/index.js";
import { groupBy, type Host, type HostId, hostId, mapHosts, type Snapshot } from "#model/index.js";
import { nameOfCell } from "#model/probes/index.js";
import {
  type GuardedStep,
  guardedStepsAt,
  guardedStepsOf,
  invariantsOf,
  type PlanFile,
} from "#plan/file/index.js";
import { readInvariants } from "#plan/review/index.js";
import { NEW_ADDRESS } from "../addresses/ask-owners.js";
import { probeActivated } from "../addresses/probe-activated.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { SMALL_FLEET } from "../program/peers.js";
import { carryRules, carrySettings } from "./carry-effect.js";
import { type ClientRun, doubtClients, saveClients, testClients } from "./clients.js";
import { findFaults, type Lesson } from "./find-faults.js";
import { say } from "./messages.js";
import { bringsOwnPath, listSilent, NEW_DNS, queryNewServers } from "./new-dns.js";
import { readAround, saveState } from "./real-state.js";
import { buildTracker } from "./track-connections.js";

/** The name of the pre-flight check. Skipping it leaves the decision to the measurements and the clients. */
export const FIRST_HOST = "first-host";

/**
 * What `--accept` takes if the first host's effect says nothing about the others.
 *
 * @accept `forecast:HOST`: What a guarded step did to this first host would break the hosts that follow.
 */
export function nameOfForecast([first]: readonly GuardedStep[]): string {
  return `forecast:${first?.host}`;
}

/** A run with guarded phases, which may have been begun by another controller. */
export interface GuardedRun extends ClientRun {
  readonly program: RunProgram;
  readonly skipped: readonly string[];
}

/** What a run does on the hosts before a guarded phase, and learns from them before it confirms that phase. */
export function buildGuardedPorts(run: GuardedRun): Pick<RunPorts, "beforeGuarded" | "learn"> {
  const {
    read: { plan },
    hosts,
    skipped,
  } = run;
  const query = async (steps: readonly GuardedStep[]): Promise<readonly string[]> =>
    skipped.includes(NEW_DNS)
      ? []
      : listSilent(await queryNewServers(hosts.measure, steps)).flatMap(({ line, waiver }) =>
          run.accepted.includes(waiver) ? [] : line,
        );
  const tracker = buildTracker(run);
  return {
    beforeGuarded: async (phase) => {
      const stalled = await tracker.before(phase);
      if (stalled.length > 0 && run.program.fix === undefined) return stalled;
      if (phase.number <= plan.phases.length) return query(guardedStepsAt(plan, phase.number - 1));
      const silent = await query(splitSteps(plan, phase).own.filter((step) => !bringsOwnPath(step)));
      if (silent.length > 0 || run.program.fix !== undefined) return silent;
      const asked = listRead(run, phase);
      await saveClients(run, (await saveState(run, asked)) ?? run.read.after, asked);
      return [];
    },
    learn: async (phase, hasPassed) => {
      const { own } = splitSteps(plan, phase);
      const unseen = hasPassed ? await tracker.after(phase) : [];
      const stalled = run.program.fix === undefined ? unseen : [];
      const taken = skipped.includes(NEW_ADDRESS) ? [] : await probeActivated(hosts, own, run.accepted);
      const silent = hasPassed ? await query(own) : [];
      const isRead = run.program.fix === undefined && (hasPassed || teaches(run, phase));
      const learnt = isRead ? await learn(run, phase, hasPassed) : { faults: [] };
      return { ...learnt, faults: [...taken, ...silent, ...stalled, ...learnt.faults] };
    },
  };
}

function splitSteps(
  { guarded, phases }: PlanFile,
  { number }: RunPhase,
): Readonly<Record<"earlier" | "own" | "later", readonly GuardedStep[]>> {
  const { batches = [] } = guarded ?? {};
  const index = number - phases.length - 1;
  return {
    earlier: batches.slice(0, index).flat(),
    own: batches[index] ?? [],
    later: batches.slice(index + 1).flat(),
  };
}

/** Reading a large fleet takes a while, so there it is done only for the first server, agent or other host that runs a set of tools. */
function teaches({ read: { plan }, program, skipped }: GuardedRun, phase: RunPhase): boolean {
  if (skipped.includes(FIRST_HOST)) return false;
  const kindOf = ({ host, activations }: GuardedStep): string =>
    `${plan.clusters.map(({ servers, agents }) => [servers.includes(host), agents.includes(host)])} ${activations.map(({ tool }) => tool)}`;
  const { earlier, own } = splitSteps(plan, phase);
  const seen = new Set(earlier.map(kindOf));
  return program.hosts.length <= SMALL_FLEET || own.some((step) => !seen.has(kindOf(step)));
}

/** The hosts of a phase are always read, for their clients. */
function listRead(run: GuardedRun, phase: RunPhase): readonly HostId[] {
  return teaches(run, phase) ? run.program.hosts : phase.steps.map(({ host }) => host);
}

async function learn(run: GuardedRun, phase: RunPhase, hasPassed: boolean): Promise<Learnt> {
  const isTaught = teaches(run, phase);
  const changed = phase.steps.map(({ host }) => host);
  const states = await readAround(run, phase, listRead(run, phase));
  if (!states.ok)
    return isTaught ? { faults: hasPassed ? [say.notRead(states.error)] : [] } : doubtClients(run, changed);
  const isForeseen =
    hasPassed && isTaught && !run.accepted.includes(nameOfForecast(guardedStepsOf(run.read.plan)));
  const later = isForeseen ? await carryAhead(run, phase, states.value) : states.value.now;
  const read = { ...states.value, later };
  const faults = isTaught ? checkFleet(run, phase, read, hasPassed) : [];
  return hasPassed && faults.length === 0 ? testClients(run, { ...read, changed }) : { faults };
}

function checkFleet(
  run: GuardedRun,
  phase: RunPhase,
  { before, now, later }: Pick<Lesson, "before" | "now" | "later">,
  hasPassed: boolean,
): readonly string[] {
  const ahead = run.program.phases.flatMap(({ number, expected }) => (number > phase.number ? expected : []));
  return findFaults({
    before,
    now,
    later,
    failed: hasPassed ? [] : phase.expected,
    ahead: [...new Map(ahead.map((cell) => [nameOfCell(cell), cell])).values()],
    waiver: nameOfForecast(guardedStepsOf(run.read.plan)),
    findStated: readInvariants(invariantsOf(run.read.plan), now),
    accepted: run.accepted,
    vrrp: run.read.plan.guarded?.vrrp,
  });
}

async function carryAhead(
  { read, hosts }: GuardedRun,
  phase: RunPhase,
  states: Readonly<Record<"before" | "now", Snapshot>>,
): Promise<Snapshot> {
  const { own, later } = splitSteps(read.plan, phase);
  const waiting = groupBy(later, workOf);
  const carried = new Map<HostId, Host>();
  for (const [work, [step]] of groupBy(own, workOf)) {
    const [before, after] = [states.before, states.now].map((state) => state.hosts.get(hostId(step.host)));
    const followers = (waiting.get(work) ?? []).flatMap(
      ({ host }) => states.now.hosts.get(hostId(host)) ?? [],
    );
    if (before === undefined || after === undefined || followers.length === 0) continue;
    const stored = await sumStoredRules(hosts, after.id, step);
    await inParallel(followers, 32, async (host) => {
      const ruled = carryRules(host, { before, after });
      const isAlike =
        ruled !== host && stored !== null && stored === (await sumStoredRules(hosts, host.id, step));
      carried.set(host.id, carrySettings(isAlike ? ruled : host, { before, after }));
    });
  }
  return mapHosts(states.now, (host) => carried.get(host.id) ?? host);
}

/** Equal for steps that write the same content and run the same commands. */
function workOf({ files, modules, activations }: GuardedStep): string {
  return JSON.stringify([files.map(({ at, source }) => [at, source?.sha256]), modules, activations]);
}

const STORED_RULES = `for file in /etc/default/ufw /etc/ufw/*.rules /etc/firewalld/*.conf /etc/firewalld/*/*.xml /etc/config/firewall \\
  /etc/nftables.conf /etc/nftables.d/* /etc/nftables/* /etc/iptables/*; do
  [ ! -f "$file" ] || set -- "$@" "$file"
done
sha256sum /dev/null "$@"`;

/** The digests of the firewalls' files. It fails if one cannot be read. */
export const STORED_RULES_READING: RootReading = { name: "stored-rules", script: () => STORED_RULES };

/** A firewall that is switched on also loads files that the step does not write, and those may differ from host to host. */
async function sumStoredRules(
  { sessionOf }: OpenedHosts,
  host: HostId,
  { files }: GuardedStep,
): Promise<string | null> {
  const answer = await askAsRoot(sessionOf, host, STORED_RULES_READING, { timeoutMs: 10_000 });
  if (!answer.ok || answer.value.code !== 0) return null;
  const lines = answer.value.stdout.split("\n");
  return lines.filter((line) => !files.some(({ at }) => line.endsWith(` ${at}`))).join("\n");
}
