import { distinctBy, grouped, type HostId } from "#model/index.js";
import { covers, parseIpCidr } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { invariantOfName, type PlanOutcome } from "#plan/planner/index.js";
import { nameForAnyHost } from "#plan/uses/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { acceptFlows, leadsToHost, listFlowNames } from "./accept-flows.js";
import { isRefusal, listStanding, type Objection } from "./objection.js";
import { recordObjections } from "./record-objections.js";
import type { DecidedChange, VerdictRequest } from "./request.js";

type Decide = (request: VerdictRequest, change: OpenedChange) => DecidedChange;

/** In a large fleet a few hosts stand for all, so there each round may turn up some more. */
const MAX_REFUSALS = 4;

/**
 * Decides a change with all its objections, so that the operator need not find them one run at a time. An objection can
 * hide others, because no order is searched while it stands. So the change is decided again as if each waivable
 * objection were accepted, until nothing new turns up.
 *
 * Those later rounds only collect objections. If any round has one that the operator has not accepted, the result is
 * that of the first such round, and never the plan that a later one has found.
 */
export function collectObjections(
  request: VerdictRequest,
  change: OpenedChange,
  decide: Decide,
): DecidedChange {
  // The `accept` of the start counts, and not that of the target: a pull request must not accept its own losses.
  const given = [...(request.accepted ?? []), ...(change.before.fleet?.accept ?? [])];
  const assumed = new Set<string>();
  const listOpen = (result: DecidedChange): readonly Objection[] =>
    joinFlows(
      listStanding(result).filter((each) => isOpen(each, given)),
      change,
    );
  const rounds: DecidedChange[] = [];
  const refusals: DecidedChange[] = [];
  for (;;) {
    const flows = listFlowNames(change, [...assumed]);
    const round = { ...request, accepted: [...given, ...assumed] };
    const result = recordObjections(decide(round, acceptFlows(change, flows)), round, flows);
    rounds.push(result);
    const assume = (names: readonly string[]): boolean => {
      const known = assumed.size;
      for (const name of withoutUnsafe(names, result, change)) assumed.add(name);
      return assumed.size > known;
    };
    if (assume(listFlowNames(change, given).filter((name) => isConcerned(result, name, request)))) continue;
    const open = listOpen(result);
    if (open.length > 0) refusals.push(result);
    const mayHideMore = result.outcome.kind === "refused" && refusals.length < MAX_REFUSALS;
    if (mayHideMore && assume(open.filter(isRefusal).map(({ name }) => name))) continue;
    // The operator's own name may hide an objection too, which must stand all the same.
    const shown = refusals[0] ?? rounds.find((each) => listOpen(each).length > 0) ?? result;
    const { wayOut } = result.file === null ? result : shown;
    const objections = withLastWord(joinRounds(rounds, given, change), result);
    return { ...shown, outcome: renameFlows(shown.outcome, objections), objections, wayOut };
  }
}

/** The last round shows whether `--guarded` overcomes the doubts that the waivers leave. */
function withLastWord(
  objections: readonly Objection[],
  { outcome, isGuardable }: DecidedChange,
): readonly Objection[] {
  if (outcome.kind === "refused" || !objections.some((each) => each.isWaivable && !each.isWaived))
    return objections;
  const leadsTo = isGuardable === true ? "guardable" : "unknown";
  return objections.map((each) => (each.isWaivable || isRefusal(each) ? each : { ...each, leadsTo }));
}

/** A flow whose objection is joined with those of other hosts offers their common name. */
function renameFlows(outcome: PlanOutcome, objections: readonly Objection[]): PlanOutcome {
  if (outcome.kind !== "refused") return outcome;
  const names = new Set(objections.map(({ name }) => name));
  const broken = outcome.broken.map((flow) => {
    const { waiver: own, fix } = flow;
    const waiver = own === undefined || names.has(own) ? null : nameForAnyHost(own);
    if (waiver === null || fix === undefined || !names.has(waiver)) return flow;
    return { ...flow, waiver, fix: fix.replace(`--accept ${own}`, `--accept ${waiver}`) };
  });
  return { ...outcome, broken };
}

/** Whether the operator could accept it, and has not. */
function isOpen(objection: Objection, given: readonly string[]): boolean {
  return objection.isWaivable && !given.some((name) => isNamed(objection, name));
}

function isNamed({ name: own }: Pick<Objection, "name">, name: string): boolean {
  return own === name || nameForAnyHost(own) === name;
}

/**
 * Whether the change harms the flow that an accepted name stands for. Only then does the name become an invariant,
 * which exempts that flow from the gates too. Otherwise a mistyped name would switch off the probes of a flow that must
 * keep working.
 */
function isConcerned(result: DecidedChange, name: string, { accepted = [] }: VerdictRequest): boolean {
  // What a guarded step loses is not known.
  if (result.outcome.kind === "guarded" && accepted.includes(name)) return true;
  return (
    result.objections.some((each) => isNamed(each, name)) ||
    result.caveats.some((each) => isAbout(each, name))
  );
}

function isAbout({ uses = [], packets = [] }: Caveat, name: string): boolean {
  const { from, to } = invariantOfName(name) ?? {};
  const isPeerIn = (text: string): boolean => {
    const network = parseIpCidr(text);
    return network !== null && to?.kind === "prefix" && covers(network, to.prefix);
  };
  return (
    uses.some((use) => isNamed(use, name)) ||
    packets.some(
      ({ hosts, to: networks, sources = [] }) =>
        (from?.kind !== "host" || hosts.includes(from.host)) && [...networks, ...sources].some(isPeerIn),
    )
  );
}

/**
 * The names that the next round may assume. While a refusal stands that cannot be waived, only the names of flows to
 * machines outside the fleet are left. Such a name may rightly remove the refusal, as when the route to that machine
 * goes with it. The name of a flow between hosts would also exempt the operator's login and the cluster's own traffic.
 */
function withoutUnsafe(
  names: readonly string[],
  result: DecidedChange,
  change: OpenedChange,
): readonly string[] {
  const isFinal = listStanding(result).some((each) => isRefusal(each) && !each.isWaivable);
  return isFinal ? listFlowNames(change, names).filter((name) => !leadsToHost(change, name)) : names;
}

/** What the operator may still accept, what nothing has removed, and what was accepted. */
function joinRounds(
  rounds: readonly DecidedChange[],
  given: readonly string[],
  change: OpenedChange,
): readonly Objection[] {
  const seen = rounds.flatMap(({ objections }) => objections);
  const open = seen.filter((each) => !each.isWaived && isOpen(each, given));
  const waived = seen.filter((each) => each.isWaivable && !isOpen(each, given));
  const all = [
    ...joinFlows([...open, ...rounds.slice(-1).flatMap(listStanding)], change),
    ...waived.map((each) => ({ ...each, isWaived: true as const })),
  ];
  return distinctBy(all, ({ name }) => name);
}

/** If several hosts lose the same machine, that is one loss. The name for any host would free too much of a node's traffic. */
function joinFlows(objections: readonly Objection[], change: OpenedChange): readonly Objection[] {
  const nodes = change.before.fleet?.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]) ?? [];
  const isNode = (id: HostId): boolean => nodes.some(({ host }) => host === id);
  const distinct = distinctBy(objections, ({ name }) => name);
  return grouped(
    distinct,
    ({ name }) => (leadsToHost(change, name, isNode) ? null : nameForAnyHost(name)) ?? name,
  ).map(([first, ...others]) =>
    others.length === 0 ? first : { ...first, name: nameForAnyHost(first.name) ?? first.name },
  );
}
