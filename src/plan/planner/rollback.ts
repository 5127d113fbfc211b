import { cutoverOf, holdsTarget } from "#model/difference/index.js";
import {
  type Address,
  applyOperation,
  everyStage,
  groupBy,
  type Host,
  type HostId,
  isDevice,
  viewOf,
} from "#model/index.js";
import { FAMILIES, formatIp, IPV6 } from "#model/ip/index.js";
import {
  askPhases,
  type ClaimedBatches,
  type HostChange,
  type PhaseQuestion,
  type StagedChange,
  type Staging,
  stageChange,
  withPeers,
} from "#plan/search/index.js";
import { classifyWithMain, describePackets, meetClasses, splitClasses } from "#simulate/dataplane/index.js";
import { type AlikeHosts, buildAlikeHosts } from "./alike-hosts.js";
import { changesIn, numberStages, stagedIn } from "./one-family.js";
import { buildProve, buildProveIpv6, newWorkBudget, type PlanCounterexample } from "./proof.js";
import type { RatedChange } from "./rate-flows.js";
import { familiesOf } from "./rate-measured.js";
import { revertOperations } from "./undo-step.js";

/** A proved plan whose rollback is to be checked. */
export interface ProvedWay extends ClaimedBatches {
  readonly operator: HostId | null;
  readonly rated: RatedChange;
}

/** A phase whose rollback is not proved safe. */
export interface BackProblem {
  /** From 0. */
  readonly phase: number;
  readonly kind: "hazard" | "unknown" | "gave-up" | "stuck";
  /** null if the proof gave up, or if a host is stuck because the kernel model has no rollback for it. */
  readonly witness: PlanCounterexample | null;
  /** Every state is safe once the hosts flush their caches, as they do after each phase is rolled back. */
  readonly isBrief: boolean;
}

/**
 * Checks the rollback states of each phase: hosts go back through the stages of their own commands, and keep the cache entries learnt
 * going forward. A phase that is rolled back after a later one has fewer such entries, because all caches are flushed in between.
 */
export function evaluateRollback(way: ProvedWay): readonly BackProblem[] {
  const { clusters, strategy, rated } = way;
  const forward = stageChange(way, rated.rate);
  const budget = newWorkBudget();
  const stagings = listStagings(way);
  const families = familiesOf(rated).map(([family, own]) => {
    const steps = stagings
      .flatMap((all) => (family === IPV6 ? all : all[0]))
      .flatMap((staging) => staging?.changes ?? []);
    return { family, own, whole: alikeBack(own.alike, changesIn(steps, family)) };
  });
  const findProblem = (
    staging: Staging | null,
    index: number,
    isReordered: boolean,
  ): readonly BackProblem[] => {
    if (staging === null) return [{ phase: index, kind: "stuck", witness: null, isBrief: false }];
    const question = askBack({ ...forward, ...staging });
    const proveWith = (other: Partial<AlikeHosts>): ReturnType<typeof buildProve> => {
      const [first = rated, ipv6] = families.slice(isReordered ? 1 : 0).map(({ family, own, whole }) => {
        const staged = stagedIn(question.hosts, family).map((host) => ({
          id: host.id,
          stages: everyStage(host),
        }));
        return { ...own, alike: { ...alongPaths(whole, staged), ...other } };
      });
      if (isReordered) return buildProveIpv6({ ...first, mayOverstate: true }, budget);
      const prove = buildProve({ ...first, ...(ipv6 && { ipv6 }), mayOverstate: true }, budget);
      return withPeers(prove, { clusters, strategy, rate: rated.rate });
    };
    const answer = proveWith({})(question);
    if (answer.kind === "proved") return [];
    if (answer.kind === "gave-up")
      return [{ phase: index, kind: answer.kind, witness: null, isBrief: false }];
    const { kind, witness } = answer;
    const flushed = question.hosts.map(({ id, stages }) => ({ id, stages }));
    const isBrief =
      witness.memories.length > 0 &&
      proveWith({ crowd: null })({ ...question, hosts: flushed }).kind === "proved";
    return [{ phase: index, kind, witness, isBrief }];
  };
  return stagings.flatMap((own, index) =>
    own.flatMap((staging, at) => findProblem(staging, index, at > 0)).slice(0, 1),
  );
}

/**
 * The ways back through each phase. One starts at its end. But the rollback of a later phase adds an IPv6 address again as the newest,
 * which makes it the source. So another starts where the rollback of the whole plan has left such hosts.
 */
function listStagings(way: ProvedWay): readonly (readonly (Staging | null)[])[] {
  const reordered = new Map<HostId, Host>();
  const known = new Map(way.changes.map(({ host, stages }) => [host, stages]));
  const stagings = [...way.phases.entries()].reverse().map(([index, { steps }]) => {
    const alone = stageBack(way, index, new Map());
    const later =
      reordered.size === 0 || way.rated.ipv6 === undefined ? null : stageBack(way, index, reordered);
    (later ?? alone)?.changes.forEach(({ host, stages }, at) => {
      const [reached, planned] = [stages.at(-1), known.get(host)?.[steps[at]?.fromStage ?? 0]];
      if (reached && planned && sourceOrder(reached) !== sourceOrder(planned)) reordered.set(host, reached);
      else reordered.delete(host);
    });
    return later === null ? [alone] : [alone, later];
  });
  return stagings.reverse();
}

function sourceOrder({ ipv6 }: Host): string {
  return String(
    ipv6?.addresses.flatMap(({ link, ip, scope }) => (scope === "global" ? `${link} ${ip}` : [])),
  );
}

function askBack(back: StagedChange): PhaseQuestion {
  const steps = back.changes.map(({ host, operations }) => ({
    host,
    fromStage: 0,
    toStage: operations.length,
  }));
  return askPhases(back, [{ steps }])(0);
}

/** Describes the problem in one sentence. */
export function describeBackProblem({ phase, kind, witness, isBrief }: BackProblem): string {
  if (kind === "stuck")
    return `Phase ${phase + 1} has no rollback commands. You would have to roll it back manually.`;
  const back = `Rolling back phase ${phase + 1}`;
  if (witness === null) return `${back} is not proved safe: there are too many states to check.`;
  const { flow, verdict } = witness;
  const said = `the flow from \`${flow.from}\` to \`${formatIp(flow.to)}\`${describePackets(flow)}`;
  if (verdict === "unknown") return `${back} is not proved safe: the effect on ${said} is unknown.`;
  return isBrief
    ? `${back} interrupts some traffic until all hosts have flushed their caches, which \`pointsman apply\` does right afterwards. For example, ${said} fails (${verdict}).`
    : `${back} may briefly interrupt traffic. For example, ${said} fails (${verdict}).`;
}

/**
 * Hosts that are equivalent in all stages of the change remain so in a rollback through the same stages, or by a cutover between
 * them. If one rolls back through different stages, they are compared again, once for all phases.
 */
function alikeBack({ staged, segments, classes }: AlikeHosts, steps: readonly HostChange[]): AlikeHosts {
  const stepsOf = groupBy(steps, ({ host }) => host);
  let isSameWay = true;
  const hosts = staged.map(({ id, stages }) => {
    const ways = stepsOf.get(id)?.map((step) => step.stages) ?? [];
    const all = [...new Set([...stages, ...ways.flat()])];
    isSameWay &&= all.every((stage) => stage.isInCutover || stages.includes(stage));
    return { id, stages: all };
  });
  const again = isSameWay ? classes : meetClasses(classifyWithMain(hosts, segments), classes);
  return buildAlikeHosts(hosts, segments, again);
}

/** In the rollback of one phase, equivalent hosts must also pass the same stages in the same order. */
function alongPaths(whole: AlikeHosts, staged: AlikeHosts["staged"]): AlikeHosts {
  const paths = staged.map(({ stages }, host) =>
    stages.map((stage) => whole.staged[host]?.stages.indexOf(stage)),
  );
  return { ...whole, staged, classes: splitClasses(whole.classes, paths.map(String)) };
}

/** The stages from the end of a phase back to its start, with all earlier work as history; null if a host has no rollback. */
function stageBack(
  { before, changes, phases }: ProvedWay,
  index: number,
  starts: ReadonlyMap<HostId, Host>,
): Staging | null {
  const done = phases.slice(0, index + 1);
  const reached = new Map(done.flatMap(({ steps }) => steps.map(({ host, toStage }) => [host, toStage])));
  const lead = changes.flatMap(({ host, operations, stages }) => {
    const end = reached.get(host);
    if (end === undefined) return [];
    const past = stages.slice(0, end + 1);
    const start = starts.get(host);
    // The proof of IPv6 takes the first of the stages that only IPv4 commands separate.
    const numbers = start && numberStages(operations, IPV6);
    if (start && numbers) past.fill(start, numbers.indexOf(numbers[end] ?? 0));
    return { host, operations: operations.slice(0, end), stages: past };
  });
  const ends = new Map(lead.map(({ host, stages }) => [host, stages.at(-1)]));
  const known = new Map(changes.map((change) => [change.host, change]));
  const steps = phases[index]?.steps ?? [];
  const back = steps.flatMap(({ host, fromStage, toStage }) => {
    const stages = known.get(host)?.stages ?? [];
    const hasGap = cutoverOf({ stages }) !== null;
    return goBack(host, stages.slice(fromStage, toStage + 1), starts.get(host), hasGap) ?? [];
  });
  if (back.length < steps.length) return null;
  return {
    hosts: [...before.hosts.values()].map((host) => ends.get(host.id) ?? host),
    changes: back,
    lead: { changes: lead, phases: done },
  };
}

/**
 * The rollback of one step, from `start` or else from its last stage; null if it has none. A batch in it excuses no loss unless the plan
 * declares a gap for the host.
 */
export function goBack(
  host: HostId,
  forward: readonly Host[],
  start: Host | undefined,
  hasGap = true,
): HostChange | null {
  const operations = revertOperations(forward).filter(({ kind }) => hasGap || kind !== "cutover-begin");
  const stages = start === undefined ? forward.slice(-1) : [start];
  for (const operation of operations) {
    const last = stages.at(-1);
    const applied = last && applyOperation(last, operation);
    if (!applied?.ok) return null;
    const next = applied.value;
    // A cutover has another length on the way back, so the stages before it are counted from the start.
    const seen = [forward.length - 1, operations.length].map((end) => forward[end - stages.length]);
    stages.push(seen.find((each) => each !== undefined && isSame(next, each)) ?? next);
  }
  const [first, last] = [forward[0], stages.at(-1)];
  const isBack = first !== undefined && last !== undefined && (last === first || holdsTarget(last, first));
  return isBack ? { host, operations, stages } : null;
}

/** Address order determines a host's source address. */
function isSame(host: Host, other: Host): boolean {
  const hasOrder = (own: readonly Address[] = [], others: readonly Address[] = []): boolean =>
    own.length === others.length &&
    own.every(({ link, ip, isSecondary, dad }, at) => {
      const same = others[at];
      return ip === same?.ip && link === same.link && isSecondary === same.isSecondary && dad === same.dad;
    });
  if (host.isInCutover || other.isInCutover) return false;
  if (isDevice(host) && !FAMILIES.every((family) => hasSameHops(viewOf(host, family), viewOf(other, family))))
    return false;
  return (
    hasOrder(host.addresses, other.addresses) &&
    hasOrder(host.ipv6?.addresses, other.ipv6?.addresses) &&
    holdsTarget(host, other)
  );
}

/** A device goes back in another order than it came, so most of its stages are new. This tells them without listing their differences. */
function hasSameHops({ routes }: Host, { routes: others }: Host): boolean {
  return (
    routes.length === others.length &&
    routes.every(
      ({ destination, gateway }, at) =>
        destination.address === others[at]?.destination.address && gateway === others[at].gateway,
    )
  );
}
