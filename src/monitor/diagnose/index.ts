/**
 * Diagnoses faults from pasted output and log lines, or from the state and measurements of a fleet.
 *
 * For: reading what `ip`, `ping`, `tcpdump` and daemons print, with the rules that explain it; hypotheses that the simulator weighs.
 * Not for: asking hosts, or what is wrong in a network that works (`checks`).
 * Law: every cause shows its evidence and an alternative; an uncertain cause lists the missing data; no fix does harm in the model.
 *
 * Folders:
 * - `catalog`: every class of fault, with its title, checks, alternative cause and confirming command.
 * - `paste`: splits a paste by host and command, reads its lines as facts, and builds a partial snapshot for the checks.
 * - `rules`: one rule for each class of fault, in files by subject.
 * - `scene`: a fleet as it was found, and its symptoms.
 * - `hypotheses`: its possible causes, in files by subject.
 * - `fleet`: weighs them with the simulator, chooses the causes, tests fixes and makes their plan.
 */

export { CLUSTER_FAULTS } from "./catalog/cluster.js";
export { faultIn } from "./catalog/faults.js";
export { LINK_FAULTS } from "./catalog/links.js";
export { ROUTE_FAULTS } from "./catalog/routes.js";
export type { FaultDescription, FaultTable } from "./catalog/terms.js";
export { diagnosePaste } from "./diagnose.js";
export type { Cause, Diagnosis, Symptom, WayOut } from "./diagnosis.js";
export { chooseArpQuestions, chooseServiceQuestions } from "./fleet/arp-questions.js";
export { type Diagnosed, diagnoseNetwork } from "./fleet/diagnose-network.js";
export { findNewCause } from "./fleet/find-new-cause.js";
export { describeStop } from "./fleet/fix.js";
export { buildFixPlan, describeFix } from "./fleet/fix-plan.js";
export type { PastedText } from "./paste/pieces.js";
export { RULES } from "./rules/all.js";
export { reviseExpectations } from "./scene/revise-expectations.js";
