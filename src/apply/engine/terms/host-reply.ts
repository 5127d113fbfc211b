/**
 * What came of a request to a host. Only `done`, `refused` and `failed` say what the host did; after `unknown` it may have done anything,
 * and after `unreachable` certainly nothing.
 */
export type HostReply<T> =
  | { readonly kind: "done"; readonly value: T }
  /** Nothing was changed. */
  | { readonly kind: "refused"; readonly why: string }
  /** The host takes the change back by itself, or a person is needed: its status says. */
  | { readonly kind: "failed"; readonly why: string }
  | { readonly kind: "unknown"; readonly why: string }
  | { readonly kind: "unreachable"; readonly why: string };

const TAKEN_OVER = /^taken over by (\S+)/;

/** Who works on the run now, as `RUN@CONTROLLER`, where a host refused because it no longer hears who asked; else null. */
export function successorIn(reply: HostReply<unknown>): string | null {
  return reply.kind === "refused" ? (TAKEN_OVER.exec(reply.why)?.[1] ?? null) : null;
}
