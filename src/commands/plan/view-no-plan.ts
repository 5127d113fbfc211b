import type { NoPlanView } from "#output/results/index.js";
import type { DecidedChange } from "#verdict/index.js";
import { hasFile } from "#verdict/index.js";
import type { ChangeOptions } from "./change-option.js";

/** Why there is no plan, as the text and JSON show it. */
export function viewNoPlan(
  options: ChangeOptions,
  { outcome, objections, caveats, wayOut, unmodelledLines, isGuardable, missingTools }: DecidedChange,
): NoPlanView {
  if (hasFile(outcome) || outcome.kind === "guarded")
    throw new RangeError("expected an outcome without a plan");
  const result = outcome.kind;
  const base = {
    from: options.from ?? options.snapshot ?? "",
    to: options.to ?? options.change ?? options.toSnapshot ?? "",
    objections: objections
      .filter(({ isWaived }) => !isWaived)
      .map(({ name, leadsTo, why, isWaivable }) => ({ name, leadsTo, why, isWaivable })),
    findings: [],
    flows: [],
    tried: [],
    ...(caveats.length === 0 ? {} : { caveats }),
    ...(unmodelledLines.length === 0 ? {} : { unmodelledLines }),
    ...(isGuardable && { isGuardable }),
    ...(missingTools && { missingTools }),
    ...(wayOut === null ? {} : { wayOut }),
  };
  switch (outcome.kind) {
    case "refused": {
      const { why, findings, broken, tried = [] } = outcome;
      return { ...base, result, why, findings, flows: broken, tried };
    }
    case "impossible":
      return {
        ...base,
        result,
        why: [
          "Every order of the commands breaks traffic, even with the temporary settings that were tried.",
          outcome.advice ?? [],
        ]
          .flat()
          .join(" "),
        tried: outcome.tried,
      };
    case "unknown":
      return { ...base, result, why: outcome.why, flows: outcome.flows, tried: outcome.tried };
    case "gave-up":
      return {
        ...base,
        result,
        why: [
          "The search reached its limit without finding a safe order. One may still exist.",
          outcome.advice ?? [],
        ]
          .flat()
          .join(" "),
        tried: outcome.tried,
      };
  }
}
