/**
 * Results as text, JSON, SARIF, JUnit XML and Markdown.
 *
 * For: anything that shows a result to the operator or to another program.
 * Not for: producing results, files, terminals or the choice of colours.
 * Law: a renderer is a function of its result alone, its output ends with a newline, and its JSON matches the published schema.
 *
 * Folders:
 * - `run`: progress, status and the audit of a run.
 * - `runbook`: a plan as a page for the operator.
 * - `counterexample-script`: a script that reproduces a counterexample on a real kernel.
 */

export { CAVEATS_ARE, caveatLines, isInterruption } from "./caveat-text.js";
export { type CheckResult, countFindings, type Unchecked } from "./check-result.js";
export { renderWitnessScript } from "./counterexample-script/render-script.js";
export { downLines } from "./down-text.js";
export { escapeXml } from "./escape-xml.js";
export { fixLines } from "./fix-text.js";
export { gapLines } from "./gap-text.js";
export { isClusterEvaluated } from "./guarantee-text.js";
export { describeGuardedOrder, listGuardedEntries, renderGuardedText } from "./guarded-text.js";
export { listHolderCommands, listHolderFiles } from "./holder-files.js";
export { editJsonSchema, noPlanJsonSchema, planJsonSchema, proofJsonSchema } from "./json-schemas.js";
export { wrap } from "./layout.js";
export { listManualSteps, listSwitchSteps } from "./manual-steps.js";
export { codeBlock, escapeMarkdown, markdownCell, markdownItem, splitValues } from "./markdown.js";
export { type ChangeGroup, listPlanChanges, rankChanges, renderPlanChanges } from "./plan-changes.js";
export { listScripts } from "./plan-commands.js";
export {
  commitLines,
  FINDINGS_ARE,
  findingLines,
  promiseLines,
  renderPlanVerdict,
  verdictLines,
  wordVerdict,
} from "./plan-headline.js";
export { describeProof } from "./plan-phases.js";
export { summarizePlan } from "./plan-summary.js";
export type { NoPlanView } from "./plan-view.js";
export { type PlanView, viewPlan } from "./plan-view.js";
export { renderCheckJson } from "./render-check-json.js";
export { renderCheckJUnit } from "./render-check-junit.js";
export { renderCheckMarkdown } from "./render-check-markdown.js";
export { renderCheckSarif } from "./render-check-sarif.js";
export { renderCheckText } from "./render-check-text.js";
export { renderCounterexample } from "./render-counterexample-text.js";
export { renderDiagnosisText } from "./render-diagnosis-text.js";
export { diffLines, renderDiff } from "./render-diff.js";
export { type EditView, renderEditJson, renderEditText, renderRefusal } from "./render-edit.js";
export {
  type FlowDestination,
  type MatrixHosts,
  renderMatrixJson,
  renderTraceJson,
} from "./render-flow-json.js";
export { renderGuideRunbook } from "./render-guide.js";
export { renderJson } from "./render-json.js";
export { renderMatrixText } from "./render-matrix-text.js";
export { needsInvariants, renderNoPlanText } from "./render-no-plan-text.js";
export { counterexampleJson, renderNoPlanJson } from "./render-plan-json.js";
export { type PlanDetails, renderPlanText } from "./render-plan-text.js";
export { renderTraceText, type TraceResult } from "./render-trace-text.js";
export { renderVerifyJson } from "./render-verify-json.js";
export { renderVerifyJUnit } from "./render-verify-junit.js";
export { renderVerifyText, renderVerifyVerdict } from "./render-verify-text.js";
export { describeBlastRadius, shortDigest } from "./run/blast-radius.js";
export { describeEntry } from "./run/describe-entry.js";
export { renderAudit } from "./run/render-audit.js";
export { openRecords, renderByHand } from "./run/render-by-hand.js";
export {
  describeActivity,
  describeObstacle,
  type HostProgress,
  type RunActivity,
  renderHostLines,
  renderLogLine,
} from "./run/render-progress.js";
export { renderRollback } from "./run/render-rollback.js";
export { renderEventLine, renderRunJson, renderStatusJson } from "./run/render-run-json.js";
export { renderRunList, renderRunListJson } from "./run/render-run-list.js";
export { describeChecks, renderRunText } from "./run/render-run-text.js";
export { renderStatus } from "./run/render-status-text.js";
export { describePosition, findPosition, type RunOutline, type RunPosition } from "./run/run-position.js";
export type { NewText, RunbookFile } from "./runbook/facts.js";
export { renderRunbook } from "./runbook/render-runbook.js";
export {
  describeDuration,
  describeRecreatedPods,
  renderStages,
  summarizeStage,
  tellEffects,
} from "./stage-text.js";
export { describeStaleFiles } from "./stale-files.js";
export { colouredStyle, PLAIN, type TextStyle } from "./style-text.js";
export { describeTemporarySetting } from "./temporary-setting-text.js";
export { listUnreadFiles } from "./unaccounted-text.js";
export type { VerifyView } from "./verify-view.js";
