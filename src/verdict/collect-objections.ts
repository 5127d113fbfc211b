import { distinctBy } from "#model/index.js";
import { covers, parseIpCidr } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { invariantOfName } from "#plan/uses/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { acceptFlows, leadsToHost, listFlowNames } from "./accept-flows.js";
import { isRefusal, listStanding, type Objection } from "./objection.js";
import { recordObjections } from "./record-objections.js";
import type { DecidedChange, VerdictRequest } from "./request.js";

type Decide = (request: VerdictRequest, change: OpenedChange) => DecidedChange;

/**
 * Decides a change with all its objections. One can hide others, because no order is searched while it stands. So the change is decided
 * again as if what can be waived were, until nothing new turns up. Only the operator's own names lead to a plan.
 */
export function collectObjections(
  request: VerdictRequest,
  change: OpenedChange,
  decide: Decide,
): DecidedChange {
  // A pull request must not accept its own losses.
  const given = [...(request.accepted ?? []), ...(change.before.fleet?.accept ?? [])];
  const givenFlows = listFlowNames(change, given);
  const rounds: DecidedChange[] = [];
  const assumed = new Set<string>();
  for (;;) {
    const flows = listFlowNames(change, [...assumed]);
    const round = { ...request, accepted: [...given, ...assumed] };
    const result = recordObjections(decide(round, acceptFlows(change, flows)), round, flows);
    rounds.push(result);
    const concerned = givenFlows.filter((name) => isConcerned(result, name, request));
    const next = listNext(result, change, concerned).filter((name) => !assumed.has(name));
    if (next.length === 0) return joinRounds(rounds, result, given);
    for (const name of next) assumed.add(name);
  }
}

/** A name becomes an invariant only if its flow is harmed, so that a mistyped one takes nothing from the gates. */
function isConcerned(result: DecidedChange, name: string, { accepted = [] }: VerdictRequest): boolean {
  // What a guarded step loses is not known.
  if (result.outcome.kind === "guarded" && accepted.includes(name)) return true;
  return (
    result.objections.some((each) => each.name === name) || result.caveats.some((each) => isAbout(each, name))
  );
}

function isAbout({ uses = [], packets = [] }: Caveat, name: string): boolean {
  const { from, to } = invariantOfName(name) ?? {};
  const isPeerIn = (text: string): boolean => {
    const network = parseIpCidr(text);
    return network !== null && to?.kind === "prefix" && covers(network, to.prefix);
  };
  return (
    uses.some((use) => use.name === name) ||
    packets.some(
      ({ hosts, to: networks, sources = [] }) =>
        (from?.kind !== "host" || hosts.includes(from.host)) && [...networks, ...sources].some(isPeerIn),
    )
  );
}

/** The names to take as accepted in the next round. */
function listNext(result: DecidedChange, change: OpenedChange, given: readonly string[]): readonly string[] {
  const refusals = result.outcome.kind === "refused" ? listStanding(result).filter(isRefusal) : [];
  const names = [...given, ...refusals.flatMap(({ name, isWaivable }) => (isWaivable ? name : []))];
  if (refusals.every(({ isWaivable }) => isWaivable)) return names;
  // The lost route to a machine goes with its name. Between hosts, the invariant would also free the way in and the cluster's flows.
  return listFlowNames(change, names).filter((name) => !leadsToHost(change, name));
}

/** Shows the first round in which something stands that the operator has not accepted, with the objections of all. */
function joinRounds(
  rounds: readonly DecidedChange[],
  last: DecidedChange,
  given: readonly string[],
): DecidedChange {
  const isOpen = ({ name, isWaivable }: Objection): boolean => isWaivable && !given.includes(name);
  const open = [...rounds.flatMap(listStanding).filter(isOpen), ...listStanding(last)];
  const shown = rounds.find((round) => listStanding(round).some(isOpen));
  const waived = rounds
    .flatMap(({ objections }) => objections)
    .filter(({ name }) => given.includes(name))
    .map((each) => ({ ...each, isWaived: true as const }));
  const objections = distinctBy([...open, ...waived], ({ name }) => name);
  return shown === undefined ? { ...last, objections } : { ...shown, objections, wayOut: last.wayOut };
}
