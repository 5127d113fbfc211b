import { z } from "zod";
import { planFileSchema } from "./schema.js";

/** A plan, encoded or not. */
export interface WithMatrices {
  readonly phases: readonly object[];
  readonly digest?: string;
}

/** zod otherwise writes and compiles a function for each kind of object, which a plan has too few of to repay. */
export const UNCOMPILED = { jitless: true } as const;

/** The plan as its file stores it. Throws if the plan would not be read back. */
export function encodePlan(plan: WithMatrices): WithMatrices {
  return besideMatrices(plan, (rest) =>
    z.encode<z.ZodType<object, WithMatrices>>(planFileSchema, rest, UNCOMPILED),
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
