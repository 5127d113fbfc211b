import { grouped } from "#model/index.js";
import type { Evidence } from "../paste/evidence.js";
import type { Line } from "../paste/pieces.js";
import { OF_CLUSTERS } from "./of-clusters.js";
import { OF_ROUTES } from "./of-routes.js";
import { OF_SEGMENTS } from "./of-segments.js";
import type { Profile, Profiles } from "./profile.js";

/** How much a paste reads like one class of fault. */
export interface Likeness {
  readonly says: string;
  readonly score: number;
  /** Whether that is enough for a guess without a rule. */
  readonly isEnough: boolean;
  readonly words: readonly string[];
  readonly lines: readonly Line[];
  /** All lines of a paste that is short enough to be about one thing. */
  readonly around: readonly Line[];
}

/** By class. */
export const PROFILES: Profiles = { ...OF_SEGMENTS, ...OF_ROUTES, ...OF_CLUSTERS };

/** Longer output has most words somewhere: nobody has picked its lines. */
const MAX_OF_PIECE = 25;
const MAX_LINES = 200;
const MAX_AROUND = 30;
const WEIGHT = { mark: 2, hint: 0.7, word: 1 };
/** At 3, one in three outages of other kinds gets a guess; at 4, one in twenty of these kinds loses its right one. */
const ENOUGH = 3.3;

/** What stands for a person's words in a short paste. */
const FAILURE = /\b(?:failed|error|fatal|cannot|unable|refused|timed out|100% packet loss)\b/i;
const COMPLAINT =
  /\b(?:fail\w*|errors?|cannot|unable|unreachable|refused|time[sd]? ?out|lost|loss|drop\w*|broken?|breaks|stops?|hangs?|wrong|delay\w*|problems?|not|no|never|only|but|although|except|same|both|duplicate)\b|n't\b/i;

/** The likeness of a paste to each class that has a profile; nothing where no line complains. */
export function resemble({ pieces }: Evidence): ReadonlyMap<string, Likeness> {
  const picked = pieces
    .flatMap(({ isGood, lines }) => (isGood || lines.length > MAX_OF_PIECE ? [] : lines))
    .slice(-MAX_LINES);
  if (!picked.some(({ text }) => COMPLAINT.test(text))) return new Map();
  const subjects = Object.values(PROFILES).flatMap(({ words }) => words.split(" "));
  const heard = new Map(
    grouped(subjects, (word) => word).map(([word, ...others]) => [
      word,
      find(picked, patternOf(word), WEIGHT.word / Math.sqrt(1 + others.length)),
    ]),
  );
  const around = picked.length > MAX_AROUND ? [] : picked;
  const isAsked = picked.some(({ piece }) => piece.isTold) || around.some(({ text }) => FAILURE.test(text));
  const compare = ({ says, needs, unless, marks, hints, words }: Profile): Likeness => {
    const isOfSubject = needs === undefined || find(picked, needs, 0).length > 0;
    const isRefuted = unless !== undefined && find(picked, unless, 0).length > 0;
    const found = [
      ...marks.flatMap((idea) => find(picked, idea, WEIGHT.mark)),
      ...hints.flatMap((idea) => find(picked, idea, WEIGHT.hint)),
      ...words.split(" ").flatMap((word) => heard.get(word) ?? []),
    ];
    const score = found.reduce((sum, { weight }) => sum + weight, 0);
    return {
      ...{ says, score, around, isEnough: isAsked && isOfSubject && !isRefuted && score >= ENOUGH },
      words: found.map((each) => each.words),
      lines: found.map(({ line }) => line),
    };
  };
  return new Map(Object.entries(PROFILES).map(([name, profile]) => [name, compare(profile)]));
}

function patternOf(word: string): RegExp {
  return new RegExp(`\\b${word.replaceAll(".", "\\.")}${word.length < 5 ? "s?\\b" : "\\w*"}`, "i");
}

interface Found {
  readonly line: Line;
  readonly words: string;
  readonly weight: number;
}

/** The first line that has an idea, itself or in its command. */
function find(lines: readonly Line[], idea: RegExp, weight: number): readonly Found[] {
  for (const line of lines) {
    const words = (idea.exec(line.text) ?? idea.exec(line.piece.command))?.[0];
    if (words !== undefined) return [{ line, words, weight }];
  }
  return [];
}
