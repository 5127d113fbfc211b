import { z } from "zod";
import { planFileSchema } from "./schema.js";

/** A plan, encoded or not. */
export interface WithMatrices {
  readonly phases: readonly object[];
  readonly digest?: string;
}

/** Ranges and patterns are checked when a plan is read. To check them here, zod would encode each operation twice. */
export function encodePlan(plan: WithMatrices): WithMatrices {
  const context: z.core.ParseContextInternal<z.core.$ZodIssue> = { skipChecks: true };
  return besideMatrices(plan, (rest) =>
    z.encode<z.ZodType<object, WithMatrices>>(planFileSchema, rest, context),
  );
}

/** Converts all of a plan but its matrices, which are most of it and are stored as they are. */
export function besideMatrices<T extends WithMatrices>(
  plan: WithMatrices,
  convert: (rest: WithMatrices) => T,
): T {
  const converted = convert({
    ...plan,
    phases: plan.phases.map((phase) => ({
      ...phase,
      expected: [],
      ...("expectedIpv6" in phase && { expectedIpv6: [] }),
    })),
  });
  const matrices = plan.phases.map((phase) => ({
    expected: "expected" in phase ? phase.expected : [],
    ...("expectedIpv6" in phase && { expectedIpv6: phase.expectedIpv6 }),
  }));
  return { ...converted, phases: converted.phases.map((phase, at) => ({ ...phase, ...matrices[at] })) };
}
