import {
  everyStage,
  type Host,
  type HostId,
  isSameList,
  memoizedSlot,
  type Operation,
  type StagedHost,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { PhaseQuestion } from "#plan/search/index.js";
import { type FleetPart, type FleetParts, findParts } from "./find-parts.js";
import { mixStages } from "./mix-stages.js";
import { findTouched } from "./touched.js";

/** The hosts of a question, with fewer stages where commands are independent. */
export interface JoinedHosts extends Pick<PhaseQuestion, "hosts" | "whole"> {
  /** Of the hosts that have fewer stages now. */
  readonly joinings: ReadonlyMap<HostId, Joining>;
}

/** Stages are numbered over the host's whole change, and a command has the number of the stage that it leads to. */
interface Joining {
  readonly parts: FleetParts;
  /** The part that each command changes. */
  readonly changed: readonly FleetPart[];
  /** For each new stage, the commands that lead to it. */
  readonly rounds: readonly (readonly number[])[];
}

/** A host that changes fewer links and routes costs too little to search the fleet for its parts. */
const MIN_CHANGED = 5;

/**
 * Lets a host run consecutive commands for independent parts in rounds: the first command of each part, then the second, and so on. Only
 * the stages between rounds remain. A flow meets at most one part, so it sees the same sequence of states as in the real order. The
 * first and last stage of each phase remain as they are. The question must be about one family.
 *
 * @param listTogether Gives the groups of addresses that one flow tries in turn.
 */
export function joinStages(
  question: Pick<PhaseQuestion, "hosts" | "whole" | "segments">,
  listTogether: () => readonly (readonly Ip[])[] = () => [],
): JoinedHosts {
  const { hosts, whole } = question;
  const joinings = new Map<HostId, Joining>();
  const unjoined = { hosts, whole, joinings };
  const parts = whole.some(isBusy) ? openParts(question, listTogether) : null;
  if (parts === null) return unjoined;
  const pairs = whole.map((life, index) => {
    const host = hosts[index] ?? life;
    const own = host.way ? life : { id: life.id, stages: life.stages };
    const changed = listChanged(life, parts).slice(-everyStage(own).length);
    const rounds = listRounds(changed, new Set([host, own].flatMap(boundariesOf)));
    if (rounds.length === changed.length) return { host, life };
    const joining = { parts, changed, rounds };
    joinings.set(life.id, joining);
    const stages = buildStages(everyStage(own), joining);
    return { host: inRounds(host, stages, joining), life: inRounds(own, stages, joining) };
  });
  if (joinings.size === 0) return unjoined;
  return { hosts: pairs.map(({ host }) => host), whole: pairs.map(({ life }) => life), joinings };
}

/** The independent parts of a question's fleet; null if it has none, or if its phase has stages that the whole change lacks. */
export function openParts(
  { hosts, whole, segments }: Pick<PhaseQuestion, "hosts" | "whole" | "segments">,
  listTogether: () => readonly (readonly Ip[])[],
): FleetParts | null {
  if (!hosts.every((host, index) => isPhaseOf(host, whole[index]))) return null;
  const known = partsOf(whole);
  if (known.value === undefined) known.value = findParts(whole, segments, listTogether());
  return known.value;
}

/** All phases of one order have the same list. */
const partsOf = memoizedSlot<PhaseQuestion["whole"], FleetParts | null>();

/** Numbers the real and the joined stages so that flows to an address cannot tell those with the same number apart. */
export function numberJoined(
  { parts, changed, rounds }: Joining,
  to: Ip,
): { readonly real: readonly number[]; readonly joined: readonly number[] } {
  const own = parts.ofAddress(to);
  const isMet = (command: number): boolean => command > 0 && [null, own].includes(changed[command] ?? null);
  let [real, joined] = [0, 0];
  return {
    real: changed.map((_, command) => (isMet(command) ? ++real : real)),
    joined: rounds.map((commands) => (commands.some(isMet) ? ++joined : joined)),
  };
}

function isBusy(host: StagedHost): boolean {
  const stages = everyStage(host);
  if (stages.length <= MIN_CHANGED) return false;
  const touched = stages.flatMap((stage, at) => findTouched(stages[at - 1] ?? stage, stage) ?? []);
  return (
    new Set(
      touched.flatMap(
        ({ tags, links, routes }) => tags?.[0] ?? links[0] ?? routes[0]?.destination.address ?? [],
      ),
    ).size >= MIN_CHANGED
  );
}

function isPhaseOf(host: StagedHost, life: StagedHost | undefined): boolean {
  if (life?.id !== host.id) return false;
  const own = everyStage(host);
  return isSameList(own, (host.way ? everyStage(life) : life.stages).slice(0, own.length));
}

/** For each stage of a host, the part that the command before it changes. */
export function listChanged(host: StagedHost, parts: FleetParts): readonly FleetPart[] {
  return everyStage(host).map((stage, at, all) => {
    const [before, operation] = [all[at - 1], host.way?.operations[at - 1]];
    const [first = null, ...others] = before && operation ? listParts(before, operation, stage, parts) : [];
    return others.every((other) => other === first) ? first : null;
  });
}

function listParts(
  before: Host,
  operation: Operation,
  after: Host,
  { ofLink, ofRoute, ofVlan }: FleetParts,
): readonly FleetPart[] {
  const touched = findTouched(before, after);
  if (touched === null || operation.kind === "cutover-end") return [];
  // A flush may leave no trace in the stage.
  const named = "link" in operation && operation.kind !== "link-add" ? [operation.link] : [];
  const ofLinks = [...named, ...touched.links].map((link) => ofLink(after.id, link));
  if (touched.tags && ofLinks.every((part) => part === null)) return touched.tags.map(ofVlan);
  return [...ofLinks, ...touched.routes.map((route) => ofRoute(after.id, route))];
}

function boundariesOf({ stages, way }: StagedHost): readonly number[] {
  const start = way?.left.length ?? 0;
  return [0, ...(way?.starts ?? []), start, start + stages.length - 1];
}

/** No command passes a boundary or a shared command. */
function listRounds(changed: Joining["changed"], boundaries: ReadonlySet<number>): Joining["rounds"] {
  const rounds: number[][] = [];
  const next = new Map<FleetPart, number>();
  let first = 0;
  changed.forEach((part, command) => {
    if (part === null || changed[command - 1] === null || boundaries.has(command - 1)) {
      first = rounds.length;
      next.clear();
    }
    const round = next.get(part) ?? first;
    next.set(part, round + 1);
    rounds[round] ??= [];
    rounds[round].push(command);
  });
  return rounds;
}

/** The host after each round. That is a real stage whenever no command has passed another. */
function buildStages(real: readonly Host[], { parts, changed, rounds }: Joining): readonly Host[] {
  const latest = new Map<FleetPart, Host>();
  let [count, highest] = [0, 0];
  return rounds.flatMap((commands) => {
    count += commands.length;
    for (const command of commands) {
      const stage = real[command];
      if (stage !== undefined) latest.set(changed[command] ?? null, stage);
      highest = Math.max(highest, command);
    }
    const newest = real[highest];
    const isReal = newest === undefined || count === highest + 1;
    const stage = isReal ? newest : mixStages(newest, latest, parts);
    if (isReal) latest.clear();
    return stage ?? [];
  });
}

/** The same phase of a host in the stages between rounds. */
function inRounds(host: StagedHost, all: readonly Host[], { rounds }: Joining): StagedHost {
  const { id, way } = host;
  const roundAt = (stage: number): number => rounds.findLastIndex(([first = 0]) => first <= stage);
  const stages = all.slice(0, roundAt(everyStage(host).length - 1) + 1);
  if (way === undefined) return { id, stages };
  const first = roundAt(way.left.length);
  const joined = rounds
    .slice(1)
    .map((round): readonly Operation[] => round.flatMap((command) => way.operations[command - 1] ?? []));
  const operations = joined.flatMap((round) => round.slice(-1));
  return {
    id,
    stages: stages.slice(first),
    way: {
      ...way,
      operations,
      rounds: joined,
      starts: way.starts.map(roundAt),
      left: stages.slice(0, first),
    },
  };
}
