import type { Positions } from "#formats/reading/index.js";
import type { Issue } from "#model/index.js";
import type { Expression } from "./ast.js";
import type { Entry, UnknownValue, Value } from "./value.js";
import { unknown } from "./value.js";

/** One evaluation: its remaining budget, and its access to other files. */
export interface Session {
  readonly evaluate: (expression: Expression, scope: NixScope) => Value;
  /** The value of a file in the file tree, evaluated once. */
  readonly load: (path: string) => Value;
  /** The text of a file in the file tree, or null. */
  readonly read: (path: string) => string | null;
  /** The paths of the files under a directory of the file tree. */
  readonly list: (folder: string) => readonly string[];
  /** Whether a flake is being evaluated, so that no file exists but those of the file tree. */
  readonly isPure: () => boolean;
  readonly budget: EvaluationBudget;
  readonly issues: Issue[];
}

/** Counts down; when it is spent every further value is unknown, which ends the evaluation soon. */
export interface EvaluationBudget {
  steps: number;
  depth: number;
  isSpent: boolean;
}

/** The maximum number of expressions evaluated in one read; the largest public module seen needs fewer than 50,000. */
export const MOST_STEPS = 1_000_000;
/** The maximum nesting of expressions; each level costs several frames of the engine's stack. */
export const DEEPEST_EVALUATION = 200;
/** Characters or list items that one value may have. */
export const LARGEST_VALUE = 4_000_000;

/** Spends `amount` steps; returns the reason if too few are left. */
export function spend(budget: EvaluationBudget, amount = 1): UnknownValue | null {
  budget.steps -= amount;
  if (budget.steps > 0 && !budget.isSpent) return null;
  budget.isSpent = true;
  return unknown("the evaluation took too many steps");
}

/** The names that an expression can see. */
export interface NixScope {
  readonly session: Session;
  readonly positions: Positions;
  /** The directory of the file, for relative paths. */
  readonly folder: string;
  readonly names: ReadonlyMap<string, Entry>;
  readonly parent: NixScope | null;
  /** The set of a `with`; it supplies only names that no enclosing binding defines. */
  readonly fallback: Entry | null;
}

/** A scope inside another. */
export function innerScope(parent: NixScope, names: ReadonlyMap<string, Entry>): NixScope {
  return { ...parent, names, parent, fallback: null };
}

/** The scope of the body of a `with`. */
export function withScope(parent: NixScope, fallback: Entry): NixScope {
  return { ...parent, names: new Map(), parent, fallback };
}
