import { z } from "zod";

/** A loss that a plan declares. Any other loss of a protected flow or of an open connection is a fault of the plan. */
export const gapSchema = z.strictObject({
  /** `open-connections`: open connections hang or are reset, and new ones work. `interruption`: no packet passes. */
  kind: z.enum(["open-connections", "interruption"]),
  /** A code such as `mtu-shrinks`; later versions may add others. */
  cause: z.string().min(1),
  hosts: z.array(z.string().min(1)),
  /** The addresses concerned; empty for all addresses of these hosts. */
  addresses: z.array(z.string().min(1)),
  /** The networks at the other end of the connections; missing for all. */
  destinations: z.array(z.string().min(1)).optional(),
  /** Counted from 1; null: when the change is confirmed or rolled back. */
  phase: z.number().int().min(1).nullable(),
  /** The duration; null if the gap does not end by itself. */
  seconds: z.number().min(0).nullable(),
  message: z.string().min(1),
});

/** A loss that a plan declares. */
export type Gap = z.infer<typeof gapSchema>;

/** The cause of a gap whose length is not known, but whose addresses come back with the API. */
export const NO_HOLDER = "no-other-holder";

/** The addresses whose end a plan declares as a gap, such as a virtual IP that moves. */
export function listGivenUp({
  gaps = [],
}: {
  readonly gaps?: readonly Pick<Gap, "kind" | "cause" | "addresses" | "seconds">[];
}): ReadonlySet<string> {
  return new Set(
    gaps.flatMap(({ kind, cause, seconds, addresses }) =>
      kind === "interruption" && seconds === null && cause !== NO_HOLDER ? addresses : [],
    ),
  );
}
