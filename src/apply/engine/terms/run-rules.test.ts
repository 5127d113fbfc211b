import { expect, it } from "vitest";
import type { RunPhase, RunProgram } from "./run-program.js";
import { rulesOfPhase, rulesOfRun } from "./run-rules.js";

const GATE = { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 };
const AT_SWITCH = { steps: [{ forward: [], atSwitch: { there: [], back: [] } }] };
const GUARDED = { isGuarded: true };

function programOf(fields: object, phases: readonly object[] = []): RunProgram {
  const numbered = phases.map((phase, at) => ({ number: at + 1, steps: [], gate: GATE, ...phase }) as object);
  const program: Partial<RunProgram> = { strategy: "live", phases: numbered as RunPhase[], ...fields };
  return program as RunProgram;
}

function row(rules: object): string {
  const words = Object.entries(rules).map(([name, value]) => (value === true ? name : value));
  return words.filter((word) => word !== false).join(" ");
}

const STRICT = "needsHealthyCluster needsQuorum needsBaseline";

it.each([
  [{}, `${STRICT} running resolvesAfresh`],
  [{ strategy: "rolling-stop" }, `${STRICT} starting resolvesAfresh`],
  [{ strategy: "full-stop" }, `${STRICT} stopped resolvesAfresh`],
  [{ isOfRoutes: true }, `${STRICT} running`],
  [{ fix: { keepsQuorum: true } }, "needsQuorum toleratesSilentHosts running"],
  [{ fix: { keepsQuorum: false } }, "toleratesSilentHosts running"],
])("A run with %j has the rules: %s", (fields, rules) => {
  expect(row(rulesOfRun(programOf(fields)))).toBe(rules);
});

it.each([
  [{}, [{}, AT_SWITCH], ["live members probes", "live members probes flushesCaches"]],
  [{}, [GUARDED], ["live majority mayLoseAnyHost guarded"]],
  [
    { strategy: "rolling-stop" },
    [{ isTrial: true }, {}, GUARDED],
    ["live majority probes", "rolling-stop majority probes", "live majority mayLoseAnyHost guarded"],
  ],
  [
    { strategy: "full-stop" },
    [{}, GUARDED, GUARDED],
    [
      "full-stop majority probes",
      "live startsCluster majority mayLoseAnyHost guarded soaks",
      "live majority mayLoseAnyHost guarded",
    ],
  ],
  [
    { fix: { keepsQuorum: true } },
    [{}, GUARDED],
    ["live none probes flushesCaches", "live none mayLoseAnyHost guarded flushesCaches"],
  ],
])("In a run with %j, the phases %j have their rules", (fields, phases, rules) => {
  const program = programOf(fields, phases);
  expect(program.phases.map((phase) => row(rulesOfPhase(program, phase)))).toEqual(rules);
});
