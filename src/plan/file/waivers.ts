import { z } from "zod";

/** An objection, a use or a flow that a plan was allowed to pass over. */
export const waiverSchema = z.strictObject({
  name: z.string().min(1),
  /** What was waived, in sentences. */
  why: z.string().min(1),
  /** Only in plans of 0.4.0: it was waived together with all others, and not by its name. */
  isOverridden: z.literal(true).exactOptional(),
});

/** One entry of a plan's `waived`. */
export type Waiver = z.infer<typeof waiverSchema>;

/** The names that the author of a plan passed to `--accept`, as far as they waived something. */
export function listAccepted({ waived = [] }: { readonly waived?: readonly Waiver[] }): readonly string[] {
  return waived.filter(({ isOverridden }) => !isOverridden).map(({ name }) => name);
}
