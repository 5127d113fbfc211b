import { type Host, hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import {
  buildCompareExpected,
  checkGuarded,
  findUntrueMark,
  findUntrueSwitchStep,
  intentOf,
  inWrittenOrder,
  measuredOf,
  type PlanFile,
  type PlanFilePhase,
  type ReadPlan,
  type Replay,
  replayPlan,
  simulatedIn,
} from "#plan/file/index.js";
import {
  expectFlows,
  findCutGuests,
  findRefusedPeer,
  findToldPlan,
  isRollback,
  putOneHostFirst,
  rateMeasured,
  tryLeases,
} from "#plan/planner/index.js";
import type { Counterexample, Effort } from "#plan/proof/index.js";
import { checkBatches } from "#plan/search/index.js";
import { renderSteps, withoutComment } from "#plan/steps/index.js";
import { describePackets } from "#simulate/dataplane/index.js";
import { checkOrder, type OrderCheck, orderOf, type StoredOrder } from "./check-order.js";

/** The result of proving a plan file again from its own text alone. */
export type Reproof =
  | { readonly kind: "proved"; readonly phases: readonly Effort[] }
  /** The plan says what does not hold: here is what, and the walk where a flow is the witness. */
  | {
      readonly kind: "refuted";
      readonly problem: string;
      readonly phase: number | null;
      readonly witness: Counterexample | null;
    }
  | {
      readonly kind: "unknown";
      readonly problem: string;
      readonly phase: number | null;
      readonly witness: Counterexample | null;
    }
  | { readonly kind: "gave-up"; readonly problem: string }
  /** The digest does not fit, and nothing that matters was found changed. */
  | { readonly kind: "altered" };

/** Replays the steps, proves every phase, and compares all of the file's claims with the results. Of guarded steps, checks only the order. */
export function reprovePlan(file: ReadPlan): Reproof {
  const wrong = checkGuarded(file);
  if (wrong !== null) return refuted(wrong);
  // Its commands are no operations, so they would run unproved.
  if (file.plan.ipv6 !== undefined)
    return refuted("The plan has the key `ipv6`, which only older releases wrote.");
  const given = inWrittenOrder(file);
  const replay = replayPlan(given);
  if (replay.stuck !== null) return refuted(`Host \`${replay.stuck.host}\`: ${replay.stuck.problem}.`);
  const read = { ...given, ...replay.joined };
  const steps = { changes: [...replay.changes.values()], phases: replay.phases };
  const proved = provePhases(
    read.plan,
    orderOf(read.plan, { ...replay.joined, target: given.after, ...steps }),
  );
  if (proved.kind !== "proved") return read.isIntact ? proved : nameTheEdit(given, replay, proved);
  const untrue = findUntrueClaim(read, replay);
  if (untrue !== null || read.isIntact) return untrue ?? proved;
  const moved = findMovedStep(given, replay);
  return moved === null ? { kind: "altered" } : refuted(moved);
}

/** For an edited file, the moved step is more informative than the failed claims, so it is reported first. */
function nameTheEdit(read: ReadPlan, replay: Replay, evaluated: Reproof): Reproof {
  if (evaluated.kind !== "refuted" || evaluated.witness !== null) return evaluated;
  const moved = findMovedStep(read, replay);
  return moved === null ? evaluated : { ...evaluated, problem: `${moved} ${evaluated.problem}` };
}

function refuted(problem: string, phase: number | null = null): Reproof {
  return { kind: "refuted", problem, phase, witness: null };
}

function provePhases(plan: PlanFile, order: StoredOrder): Reproof {
  if (plan.result === "guarded" && order.phases.length === 0) return { kind: "proved", phases: [] };
  const quorum = checkBatches(order) ?? findRefusedPeer(order);
  if (quorum !== null) return refuted(`${quorum}.`);
  const [cut] = findCutGuests(order, order.invariants);
  if (cut !== undefined)
    return refuted(`The guest at \`${cut.guest}\` on \`${cut.from}\` loses ${cut.to}: ${cut.why}.`);
  const proved = compareProof(plan, order);
  const risk = proved.kind === "proved" ? tryLeases(order, order) : null;
  return risk === null ? proved : { kind: "unknown", problem: risk.why, phase: null, witness: null };
}

/** Stops at the first part that is not proved, or whose matrix or size differs from what the file claims. */
function compareProof(plan: PlanFile, order: StoredOrder): Reproof {
  const rated = rateMeasured(order);
  const compareExpected = buildCompareExpected(rated);
  const efforts: Effort[] = [];
  for (const check of checkOrder(order, rated)) {
    if (check.kind === "ends") {
      const failure = evaluateEnds(check);
      if (failure !== null) return failure;
      continue;
    }
    const { phase, answer } = check;
    if (answer.kind === "gave-up") return { kind: "gave-up", problem: answer.why };
    if (answer.kind !== "proved") return notProved(answer.kind, answer.witness, phase);
    if (check.kind === "memories") continue;
    const { hosts, segments } = check.question;
    const expected = expectFlows(answer.proof, hosts, segments, measuredOf(plan));
    const claim =
      compareExpected(plan.phases[phase], expected) ?? compareEffort(plan.phases[phase], answer.proof.effort);
    if (claim !== null) return refuted(`Phase ${phase + 1}: ${claim}.`, phase);
    efforts.push(answer.proof.effort);
  }
  return { kind: "proved", phases: efforts };
}

function notProved(kind: "hazard" | "unknown", witness: Counterexample, phase: number): Reproof {
  const problem = describeCounterexample(witness, phase);
  return { kind: kind === "hazard" ? "refuted" : "unknown", problem, phase, witness };
}

function evaluateEnds({
  broken: [broken],
  unknown: [unknown],
}: Extract<OrderCheck, { kind: "ends" }>): Reproof | null {
  if (broken !== undefined) {
    return refuted(
      `The flow from \`${broken.from}\` to \`${broken.to}\`${describePackets(broken)} works before the plan and is ${broken.after.join(" or ")} after it.`,
    );
  }
  if (unknown === undefined) return null;
  const problem = `The flow from \`${unknown.from}\` to \`${unknown.to}\` depends on something that is not modelled.`;
  return { kind: "unknown", problem, phase: null, witness: null };
}

function describeCounterexample(counterexample: Counterexample, phase: number): string {
  const stages = counterexample.stages.map(
    ({ host, stage }) => `\`${host}\` has run ${stage} of its commands`,
  );
  const state = stages.length === 0 ? "in every state" : `when ${stages.join(" and ")}`;
  return `Phase ${phase + 1}: ${state}, the flow from \`${counterexample.flow.from}\` to \`${formatIp(counterexample.flow.to)}\`${describePackets(counterexample.flow)} is ${counterexample.verdict}.`;
}

/** A plan may not claim more than its proof covers. */
function compareEffort(phase: PlanFilePhase | undefined, { states, flows }: Effort): string | null {
  const said = phase?.proof;
  if (said?.states === states && said.flows <= flows) return null;
  return `the plan claims a proof of ${said?.states ?? 0} states and ${said?.flows ?? 0} flows, but it has ${states} states and ${flows} flows`;
}

/** Operators and machines run the commands, so these must match the operations. A comment only has to remain a comment. */
function findUntrueClaim({ plan, before }: ReadPlan, { changes, phases }: Replay): Reproof | null {
  const mark =
    findUntrueMark(plan) ?? findUntrueSwitchStep(plan.switchSteps ?? [], before, { changes, phases });
  if (mark !== null) return refuted(mark);
  for (const [index, phase] of plan.phases.entries()) {
    for (const [position, step] of phase.steps.entries()) {
      const at = phases[index]?.steps[position];
      const own =
        changes.get(hostId(step.host))?.stages.slice(at?.fromStage ?? 0, (at?.toStage ?? 0) + 1) ?? [];
      const wrong = findUntrueCommand(step, own[0]);
      if (wrong !== null) return refuted(`Host \`${step.host}\`: ${wrong}`, index);
      if (!isRollback(step.revert, own))
        return refuted(
          `Host \`${step.host}\`: the rollback of phase ${index + 1} does not restore the previous state.`,
          index,
        );
    }
  }
  return null;
}

function findUntrueCommand(step: PlanFilePhase["steps"][number], start: Host | undefined): string | null {
  if (start === undefined) return null;
  const { operations } = step;
  const own = simulatedIn(step).map(({ operation }) => operation);
  const desired = renderSteps(start, own);
  const index = operations.findIndex(
    ({ command }, at) => withoutComment(command) !== withoutComment(desired[at] ?? ""),
  );
  return index < 0
    ? null
    : `the command \`${operations[index]?.command ?? ""}\` does not match its stored operation (\`${desired[index] ?? ""}\`).`;
}

/** For a file whose digest does not match, finds where its steps differ from those of a fresh plan for the same networks. */
function findMovedStep({ plan, before, after }: ReadPlan, replay: Replay): string | null {
  const intent = intentOf(plan);
  const searched = findToldPlan({
    ...intent,
    before,
    after,
    measured: measuredOf(plan),
    strategies: [plan.strategy ?? "live"],
  });
  const fresh = plan.notCovered && plan.result === "proved" ? putOneHostFirst(searched, intent) : searched;
  if (fresh.kind !== "proved") return null;
  const changes = new Map(fresh.change.changes.map((change) => [change.host, change]));
  const [expected, found] = [listLines({ changes, phases: fresh.phases }), listLines(replay)];
  for (let position = 0; position < Math.max(expected.length, found.length); position += 1) {
    const [want, have] = [expected[position], found[position]];
    if (want?.host === have?.host && want?.phase === have?.phase && want?.command === have?.command) continue;
    return `The file was edited: command ${position + 1} is ${describeStep(have)}, but a fresh plan has ${describeStep(want)}. Edited plans are rejected even if their steps are safe.`;
  }
  return null;
}

interface PlacedLine {
  readonly host: string;
  readonly phase: number;
  readonly command: string;
}

function listLines({ changes, phases }: Pick<Replay, "changes" | "phases">): readonly PlacedLine[] {
  return phases.flatMap(({ steps }, phase) =>
    steps.flatMap(({ host, fromStage, toStage }) => {
      const { stages = [], operations = [] } = changes.get(host) ?? {};
      const start = stages[fromStage];
      const commands = start === undefined ? [] : renderSteps(start, operations.slice(fromStage, toStage));
      return commands.map((command) => ({ host, phase, command }));
    }),
  );
}

function describeStep(step: PlacedLine | undefined): string {
  return step === undefined
    ? "nothing"
    : `\`${step.command}\` on \`${step.host}\` in phase ${step.phase + 1}`;
}
