import { guessFrom, located, supported } from "./likeness/guess.js";
import type { Likeness } from "./likeness/resemble.js";
import { isOfNobody, type Line } from "./paste/pieces.js";
import { RULES } from "./rules/all.js";
import { distinct, type Rule, type Suspicion } from "./rules/rule.js";

/** From this doubt on a cause is `possible`. */
const GUESS = 2;

/** In points of likeness: that a rule has found a sign, in output or in what was told, and that a fault explains one more piece of the paste. */
const POINTS = { sign: 3, toldSign: 1.5, piece: 3 };

/** What a rule has found, with how sure it is. */
export interface Weighed {
  readonly rule: Rule;
  readonly suspicion: Suspicion;
  readonly hosts: readonly string[];
  readonly doubt: number;
  readonly pieces: number;
}

/** What was only told is one step less sure. */
export function weigh(rule: Rule, suspicion: Suspicion): Weighed {
  const pieces = distinct(suspicion.lines.map(({ piece }) => piece));
  const blamed = suspicion.lines.filter(({ piece }) => !piece.isGood);
  const placed = blamed.filter((line) => !isOfNobody(line));
  const hosts = suspicion.hosts ?? (placed.length > 0 ? placed : blamed).map(({ piece }) => piece.host);
  const hearsay = pieces.every(({ isTold }) => isTold) ? 1 : 0;
  const doubt = { proof: 0, fault: 1, sign: 2 }[suspicion.basis] + hearsay;
  return { rule, suspicion, hosts: distinct(hosts), doubt, pieces: pieces.length };
}

/** By how sure they are, then by how many pieces of the paste they explain. */
export function inOrder(all: readonly Weighed[]): readonly Weighed[] {
  return all.toSorted((one, other) => one.doubt - other.doubt || other.pieces - one.pieces);
}

/**
 * The same where it also counts how much the paste reads like each class. Where nothing is likely, the most alike is a guess, rule or not;
 * but words alone do not go before what a rule has found in the lines of `state`.
 */
export function rank(
  causes: readonly Weighed[],
  likenesses: ReadonlyMap<string, Likeness>,
  state: ReadonlySet<Line>,
): readonly Weighed[] {
  const found = new Set(causes.map(({ rule }) => rule));
  const pointsOf = ({ rule, doubt, pieces }: Weighed): number =>
    (likenesses.get(rule.class)?.score ?? 0) +
    (doubt < GUESS
      ? pieces * POINTS.piece
      : Number(found.has(rule)) * (doubt === GUESS ? POINTS.sign : POINTS.toldSign));
  const byPoints = (one: Weighed, other: Weighed): number =>
    Math.min(one.doubt, GUESS) - Math.min(other.doubt, GUESS) || pointsOf(other) - pointsOf(one);
  const isOpen = causes.every(({ doubt }) => doubt >= GUESS);
  const alike = RULES.flatMap((rule) => {
    const likeness = likenesses.get(rule.class);
    return isOpen && likeness?.isEnough === true && !found.has(rule) ? weigh(rule, guessFrom(likeness)) : [];
  });
  const isOfState = ({ rule, suspicion }: Weighed): boolean =>
    found.has(rule) && suspicion.lines.every((line) => state.has(line));
  const ordered = [...inOrder(causes), ...alike.sort(byPoints).slice(0, 1)].sort(byPoints);
  const leading = ordered.slice(0, 1).some(({ rule }) => found.has(rule)) ? [] : ordered.filter(isOfState);
  return distinct([...leading, ...ordered]).map((each) => ({
    ...each,
    suspicion: (each.doubt < GUESS ? located : supported)(each.suspicion, likenesses.get(each.rule.class)),
  }));
}
