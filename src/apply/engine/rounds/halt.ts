import { messages } from "../wording/messages.js";

/** Why a run does not go on. `policy`: what becomes of confirmed phases is the policy's; `all`: everything is taken back. */
export interface Halt {
  readonly why: string;
  readonly scope: "policy" | "all";
  /** By `pointsman rollback`; missing: not. */
  readonly isAsked?: boolean;
}

/** A halt by which the policy decides about confirmed phases. */
export function halt(why: string): Halt {
  return { why, scope: "policy" };
}

/** The operator wants everything rolled back. */
export const ABORTED: Halt = { why: messages.aborted(), scope: "all" };

/** The halt for a problem, if there is one. */
export function haltFor(problem: string | null): Halt | null {
  return problem === null ? null : halt(problem);
}
