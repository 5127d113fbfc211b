import { describeReadings } from "#apply/engine/index.js";
import { compareCells } from "#hosts/probe/index.js";
import type { CellReading } from "#model/probes/index.js";
import type { PreflightRule } from "./check.js";
import { failed, fine } from "./finding.js";
import { say } from "./messages.js";

/** Before anything changes, the matrix is as the plan assumes. */
export const baseline: PreflightRule = {
  name: "baseline",
  // A rollback must work in a broken network, so its review has its own baseline.
  appliesTo: ["proved", "guarded"],
  needsWorkingNetwork: true,
  look: async ({ program, measure }) => {
    // The run measures the same cells again once it has claimed the hosts.
    const measured = await measure(program.baseline, { isRepeated: true });
    const { disagreements, notMeasured } = compareCells(measured);
    const cells = program.baseline.length;
    const describe = (readings: readonly CellReading[]): string => describeReadings(readings, 1).join(" ");
    const findings = [
      ...(disagreements.length === 0
        ? []
        : [failed(say.disagrees(disagreements.length, cells, describe(disagreements)), say.disagreesHint)]),
      ...(notMeasured.length === 0
        ? []
        : [failed(say.unmeasured(notMeasured.length, cells, describe(notMeasured)), say.unmeasuredHint)]),
    ];
    return findings.length === 0 ? [fine(say.agrees(cells))] : findings;
  },
};
