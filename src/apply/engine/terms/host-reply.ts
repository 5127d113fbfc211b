/**
 * What came of a request to a host. Only `done`, `refused` and `failed` say what the host did; after `unknown` it may have done anything,
 * and after `unreachable` certainly nothing.
 */
export type HostReply<T> =
  | { readonly kind: "done"; readonly value: T }
  /** Nothing was changed. */
  | { readonly kind: "refused"; readonly why: string; readonly reason?: RefusalReason }
  /** The host takes the change back by itself, or a person is needed: its status says. */
  | { readonly kind: "failed"; readonly why: string }
  | { readonly kind: "unknown"; readonly why: string }
  | { readonly kind: "unreachable"; readonly why: string };

/** A reply other than `done`. */
export type FailedReply = Exclude<HostReply<unknown>, { kind: "done" }>;

/** The refusals that a controller tells apart. */
export type RefusalReason =
  /** Another controller (`RUN@CONTROLLER`) has the run, another run has the host, or a later run and `others` have changed the same thing. */
  | {
      readonly code: "taken-over" | "claimed" | "later";
      readonly by: string;
      readonly others?: readonly string[];
    }
  /** Another process holds the lock, a file was edited after the record wrote it, or the timer has undone a rollback. */
  | { readonly code: "busy" | "edited" | "returned" }
  /** The request needs scripts that the host's copy of the program lacks. */
  | { readonly code: "scripts"; readonly names: readonly string[] };

/** The run or controller that is in the way, if the host refused with that code; else null. */
export function holderIn(reply: HostReply<unknown>, code: "taken-over" | "claimed"): string | null {
  return reply.kind === "refused" && reply.reason?.code === code ? reply.reason.by : null;
}

/** Whether the host refused with that code. */
export function isRefusedAs(reply: HostReply<unknown>, code: RefusalReason["code"]): boolean {
  return reply.kind === "refused" && reply.reason?.code === code;
}
