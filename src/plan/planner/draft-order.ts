import { type PlanProblem, type Prove, searchFirst } from "#plan/search/index.js";
import { listUplinks, proveWithTrial, type SwitchedOrder } from "./involve-switches.js";
import type { PlanCounterexample } from "./proof.js";
import type { MeasuredChange } from "./rate-measured.js";

type Proving = Prove<unknown, PlanCounterexample>;

/**
 * A trial changes every host's history, so all phases after it need a proof of their own. To prove them only once, this drafts a `live`
 * order from the counterexamples of its first phase alone, adds the trial, and proves the result in full.
 *
 * @returns null if the change gets no trial or the draft is not safe. The full search must then decide.
 */
export function proveDraft(
  asked: MeasuredChange,
  { helpers, ...problem }: PlanProblem<unknown, PlanCounterexample>,
): (SwitchedOrder & { readonly attempts: number }) | null {
  if (!helpers?.kinds.length) return null;
  const uplinks = listUplinks(asked);
  if (uplinks.length === 0) return null;
  const judge: typeof helpers.judge = (changes) => {
    const { rate, prove } = helpers.judge(changes);
    return { rate, prove: firstPhaseOnly(prove) };
  };
  const draft = searchFirst({
    ...problem,
    prove: firstPhaseOnly(problem.prove),
    helpers: { ...helpers, judge },
  });
  if (draft?.kind !== "proved") return null;
  const { changes, phases, attempts } = draft;
  const order = proveWithTrial({ ...asked, changes, phases, strategy: "live", mayTry: true }, uplinks);
  return order && { ...order, attempts };
}

function firstPhaseOnly(prove: Proving): Proving {
  return (question) =>
    question.hosts.some(({ way }) => way?.left.length) ? { kind: "proved", proof: null } : prove(question);
}
