import type { Invariant } from "#model/index.js";
import { formatIPv4, type IPv4, prefix } from "#model/ip/index.js";
import { findPlan, planIntent } from "#plan/planner/index.js";
import { checkChange } from "#plan/review/index.js";
import { actionsOf, manualLine } from "#plan/steps/index.js";
import type { Network } from "#simulate/boot/index.js";
import { withoutPods } from "#simulate/live/index.js";
import type { Cause } from "../diagnosis.js";
import { type Hypothesis, mended } from "../hypotheses/hypothesis.js";

/** Whether `plan` proves this change file, starting from the hosts as they are. */
export type TryChange = (text: string) => boolean;

/** Each try is a check and a plan of the whole fleet. */
const MAX_HOSTS = 64;

type Tried = Pick<Cause, "wayOut" | "whyNoWayOut">;

/** A change file where the fault stands in the configuration, else commands; why there is none, unless check and plan let it pass. */
export function findWayOut(network: Network, hypothesis: Hypothesis, tryChange: TryChange): Tried {
  if (network.snapshot.hosts.size > MAX_HOSTS) return none(`None is tried for more than ${MAX_HOSTS} hosts.`);
  if (hypothesis.change === undefined) return tryCommands(network, hypothesis);
  const change = `version: 1\nchanges:\n  - ${flowStyle(hypothesis.change)}\n`;
  if (!tryChange(change))
    return none("The fault stands in the configuration, and `plan` proved no change of it.");
  const summary = "The fault stands in the configuration. `plan` proves this change file.";
  return { wayOut: { summary, change, commands: [] } };
}

function none(whyNoWayOut: string): Tried {
  return { wayOut: null, whyNoWayOut };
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

function tryCommands(found: Network, { mend, disputed }: Hypothesis): Tried {
  if (mend === undefined)
    return none("Pointsman knows no command that surely mends this; a person has to choose one.");
  // What was measured is so now, and says nothing of the network to come.
  const { measurement: _, ...rest } = found;
  const now = { ...rest, snapshot: withoutPods(found.snapshot) };
  const after = { ...now, snapshot: mended(now.snapshot, { mend }) };
  const [error] = checkChange(now, after).newErrors;
  if (error !== undefined)
    return none(`With the fault taken out, \`check\` finds the new error \`${error.rule}\`.`);
  const intent = planIntent(now, after);
  const outcome = findPlan({
    ...{ ...intent, invariants: [...setFree(disputed), ...intent.invariants] },
    ...{ before: now.snapshot, after: after.snapshot, strategies: ["live"], helpers: [] },
  });
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do")
    return none("`plan` proved no order of the commands that take the fault out.");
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
    start === undefined
      ? []
      : actionsOf(start, operations).map((action) => ({ host, command: manualLine(action) })),
  );
  const but = disputed === undefined ? "" : `, but flows to ${formatIPv4(disputed)} may be lost for a moment`;
  const summary = `In this order these commands break nothing that works now${but}. They change no file.`;
  return { wayOut: { summary, change: null, commands } };
}

function setFree(address: IPv4 | undefined): readonly Invariant[] {
  if (address === undefined) return [];
  const to = { kind: "prefix", prefix: prefix(address, 32) } as const;
  const source = { file: "way-out.yaml", line: 1, column: 1 };
  return [{ from: { kind: "any" }, to, expect: "free", why: "Two hosts have the address.", source }];
}
