import { nameOfFinding } from "#checks/index.js";
import { grouped } from "#model/index.js";
import type { AdverseOutcome, PlanOutcome, RefusedOutcome, UnknownOutcome } from "#plan/planner/index.js";
import { invariantOfName } from "#plan/planner/index.js";

/** One reason against a change. */
export interface Objection {
  /** Its kind and subject, as in `vip-taken:proxy`, or the name of a flow. */
  readonly name: string;
  /** `guardable` makes the verdict unknown, unless guarded steps follow the proved part. */
  readonly leadsTo: "refused" | "unknown" | "guardable";
  readonly why: string;
  /** `--accept` takes its name. */
  readonly isWaivable: boolean;
  /** Missing if it stands. */
  readonly isWaived?: true;
  /** The name of the row that has raised it, or the kind of the planner's own. */
  readonly row: string;
  /** The lines, as `FILE:LINE`, whose loss it stands for. */
  readonly lines?: readonly string[];
}

/** One kind of objection, and how to find it. A row that needs a proved order finds nothing without one. */
export type ObjectionRow<Change> = {
  readonly name: string;
  /** `--accept` takes its names. */
  readonly isCheck?: true;
  /** No gate would notice the harm. So only `--guarded` takes the risk, and no entry of a change file does. */
  readonly escapesGates?: true;
} & (
  | { readonly leadsTo: "refused"; readonly find: (change: Change) => Found<AdverseOutcome> }
  | { readonly leadsTo: "unknown" | "guardable"; readonly find: (change: Change) => Found<UnknownOutcome> }
);

type Found<Outcome> = readonly Outcome[] | Outcome | null | undefined;

/** An outcome, with the objections that were raised on the way to it. */
export interface Objected {
  readonly outcome: PlanOutcome;
  readonly objections: readonly Objection[];
}

/** Where a change starts: nothing speaks against it. */
export const UNOPPOSED: Objected = { outcome: { kind: "nothing-to-do" }, objections: [] };

/** What the operator has waived. */
export interface WaiverOptions {
  /** The names of the objections, uses and flows to waive for this plan, as `objections` or `lostUses` has them. */
  readonly accepted?: readonly string[];
}

/** An objection with the part of the outcome that it stands for. */
interface Raised {
  readonly objection: Objection;
  readonly outcome: AdverseOutcome;
}

/**
 * Evaluates every row, and then applies the waivers. An earlier refusal is final. Otherwise the first refusal that stands is the outcome,
 * or else the first doubt.
 */
export function raise<Change>(
  table: readonly ObjectionRow<Change>[],
  change: Change & Objected,
  options: WaiverOptions,
): Objected {
  const raised = table.flatMap((row) =>
    numberNamesakes([row.find(change) ?? []].flat().flatMap((outcome) => split(row, outcome))).map(
      ({ objection, outcome }) => ({ objection: waive(objection, row, options), outcome }),
    ),
  );
  const objections = [...change.objections, ...raised.map(({ objection }) => objection)];
  const standing = raised.filter(({ objection }) => !objection.isWaived);
  const first = standing.find(({ outcome }) => outcome.kind === "refused") ?? standing[0];
  if (first === undefined || change.outcome.kind === "refused")
    return { outcome: change.outcome, objections };
  const { row } = first.objection;
  const findings = standing.flatMap(({ objection, outcome }) =>
    objection.row === row ? findingsOf(outcome) : [],
  );
  const outcome = { ...first.outcome, name: row };
  return { outcome: outcome.kind === "refused" ? { ...outcome, findings } : outcome, objections };
}

/** The name of a flow works as an invariant. If the flow is still an objection, something else requires it. */
function waive(objection: Objection, { isCheck }: ObjectionRow<never>, options: WaiverOptions): Objection {
  const { name } = objection;
  const isWaived = isCheck === true && options.accepted?.includes(name) && invariantOfName(name) === null;
  return isWaived ? { ...objection, isWaived } : objection;
}

function findingsOf(outcome: AdverseOutcome): RefusedOutcome["findings"] {
  return outcome.kind === "refused" ? outcome.findings : [];
}

/** One objection for each finding, each flow in use, or each subject. */
function split(row: Omit<ObjectionRow<never>, "find">, outcome: AdverseOutcome): readonly Raised[] {
  const isRefusal = outcome.kind === "refused";
  const leadsTo = row.leadsTo === "guardable" ? row.leadsTo : outcome.kind;
  const whole = {
    leadsTo,
    why: outcome.why,
    isWaivable: row.isCheck === true,
    row: row.name,
    ...(outcome.lines && { lines: outcome.lines }),
  };
  if (isRefusal && row.isCheck && outcome.findings.length > 0)
    return outcome.findings.map((finding) => {
      const objection = { ...whole, name: nameOfFinding(finding), why: finding.message };
      return { objection, outcome: { ...outcome, findings: [finding] } };
    });
  const inUse = isRefusal ? outcome.broken.filter(({ waiver }) => waiver !== undefined) : [];
  if (inUse.length > 0)
    return inUse.map(({ waiver = "", why }) => ({
      objection: { ...whole, name: waiver, why: `${why}.`, isWaivable: true },
      outcome,
    }));
  const names = outcome.subjects?.map((subject) => `${row.name}:${subject}`) ?? [row.name];
  return names.map((name) => ({ objection: { ...whole, name }, outcome }));
}

/** None of them keeps the plain name, which the operator may have accepted while there was only one. */
function numberNamesakes(raised: readonly Raised[]): readonly Raised[] {
  const numbers = new Map(
    grouped(raised, ({ objection }) => objection.name)
      .filter(({ length }) => length > 1)
      .flatMap((same) => same.map((each, index) => [each, index + 1] as const)),
  );
  return raised.map((each) => {
    const { objection } = each;
    return numbers.has(each)
      ? { ...each, objection: { ...objection, name: `${objection.name}:${numbers.get(each)}` } }
      : each;
  });
}

/** The objections that the operator has waived. */
export function listWaived({ objections }: Pick<Objected, "objections">): readonly Objection[] {
  return objections.filter(({ isWaived }) => isWaived);
}

/** The others. */
export function listStanding({ objections }: Pick<Objected, "objections">): readonly Objection[] {
  return objections.filter(({ isWaived }) => !isWaived);
}

/** Whether an objection refuses the change, instead of leaving it unknown. */
export function isRefusal({ leadsTo }: Objection): boolean {
  return leadsTo === "refused";
}

/**
 * The objections that the outcome of a search stands for. None if a table has raised it.
 *
 * @objection `no-proof`: The change cannot be proved. Read why, or [guard it](plan.md#guarded).
 */
export function listOwnObjections({ outcome, objections }: Objected): readonly Objection[] {
  if (outcome.kind === "impossible" || outcome.kind === "gave-up") {
    const { name, leadsTo, why } = NO_ORDER[outcome.kind];
    return [{ name, leadsTo, why, isWaivable: false, row: name }];
  }
  if (outcome.kind !== "refused" && outcome.kind !== "unknown") return [];
  const { kind: leadsTo, name = leadsTo === "refused" ? "broken-flows" : "no-proof" } = outcome;
  if (objections.some(({ row, isWaived }) => row === name && !isWaived)) return [];
  return split({ name, leadsTo }, outcome).map(({ objection }) => objection);
}

/**
 * @objection `no-safe-order`: Every order breaks traffic. [Split the change](troubleshooting.md#no-order-is-safe).
 * @objection `search-limit`: The search [gave up](troubleshooting.md#the-search-gave-up). A safe order may still exist.
 */
const NO_ORDER = {
  impossible: {
    name: "no-safe-order",
    leadsTo: "refused",
    why: "Every order of the commands breaks traffic, even with the temporary settings that were tried.",
  },
  "gave-up": {
    name: "search-limit",
    leadsTo: "unknown",
    why: "The search reached its limit without finding a safe order. One may still exist.",
  },
} as const;
