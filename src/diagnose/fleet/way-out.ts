import type { Network } from "#derive/index.js";
import { withoutPods } from "#live/index.js";
import { findPlan, planIntent, renderSteps } from "#planning/index.js";
import { checkChange } from "#review/index.js";
import type { WayOut } from "../diagnosis.js";
import { type Hypothesis, mended } from "../hypotheses/hypothesis.js";

/** Whether `plan` proves this change file, starting from the hosts as they are. */
export type TryChange = (text: string) => boolean;

/** Each try is a check and a plan of the whole fleet. */
const MAX_HOSTS = 64;

/** A change file where the fault stands in the configuration, else commands; null unless check and plan let it pass. */
export function findWayOut(network: Network, hypothesis: Hypothesis, tryChange: TryChange): WayOut | null {
  if (network.snapshot.hosts.size > MAX_HOSTS) return null;
  if (hypothesis.change === undefined) return tryCommands(network, hypothesis);
  const change = `version: 1\nchanges:\n  - ${flowStyle(hypothesis.change)}\n`;
  return tryChange(change)
    ? {
        summary: "The fault stands in the configuration. `plan` proves this change file.",
        change,
        commands: [],
      }
    : null;
}

/** YAML on one line; texts are quoted as in JSON. */
function flowStyle(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowStyle).join(", ")}]`;
  if (typeof value === "object" && value !== null)
    return `{ ${Object.entries(value)
      .map(([key, each]) => `${key}: ${flowStyle(each)}`)
      .join(", ")} }`;
  return JSON.stringify(value);
}

function tryCommands(found: Network, { mend }: Hypothesis): WayOut | null {
  if (mend === undefined) return null;
  // What was measured is so now, and says nothing of the network to come.
  const { measurement: _, ...rest } = found;
  const now = { ...rest, snapshot: withoutPods(found.snapshot) };
  const after = { ...now, snapshot: mended(now.snapshot, { mend }) };
  if (checkChange(now, after).newErrors.length > 0) return null;
  const outcome = findPlan({
    ...planIntent(now, after),
    ...{ before: now.snapshot, after: after.snapshot, strategies: ["live"], helpers: [] },
  });
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do") return null;
  // One setting is one step. A plan also writes out all that the kernel changes with it.
  const [only, ...more] = mend.flatMap(({ operations }) => operations);
  const planned =
    outcome.kind === "proved" && (only?.kind !== "sysctl" || more.length > 0)
      ? outcome.phases
          .flatMap(({ steps }) => steps)
          .flatMap(({ host, fromStage, toStage }) => {
            const { stages = [], operations = [] } =
              outcome.change.changes.find((each) => each.host === host) ?? {};
            return [{ host, start: stages[fromStage], operations: operations.slice(fromStage, toStage) }];
          })
      : [];
  // A plan has no word for what hosts have learnt.
  const learnt = mend.flatMap(({ host, operations }) =>
    planned.some((step) => step.host === host)
      ? []
      : [{ host, start: now.snapshot.hosts.get(host), operations }],
  );
  const commands = [...planned, ...learnt].flatMap(({ host, start, operations }) =>
    start === undefined ? [] : renderSteps(start, operations, "person").map((command) => ({ host, command })),
  );
  return {
    summary: "In this order these commands break nothing that works now. They change no file.",
    change: null,
    commands,
  };
}
