/**
 * What is asked of a running network, and what it answers: probes, their targets and measurements.
 *
 * For: `verify`, `watch` and the gates, which store and compare them.
 * Not for: sending probes (`hosts/probe`), or predicting them (`simulate/dataplane`).
 * Law: a target is plain data, so a journal can store it.
 */
export { type Cell, type CellReading, nameOfCell, type ProbePath } from "./cell.js";
export { countHolders, type HolderCount, type HolderSighting, isUnanswered } from "./holders.js";
export {
  type ArpAnswers,
  type ArpProgram,
  type ArpReplies,
  formatProbe,
  type KubeVipManifest,
  type MeasuredPair,
  type Measurement,
  type Probe,
  type ProbedPair,
  type ProbeKind,
  parseProbe,
  SIMULATED,
  withoutTargets,
} from "./measurement.js";
export {
  isOfHolder,
  type NamedTarget,
  nameTarget,
  OVER,
  PUBLIC_DOMAIN,
  readNamedTarget,
} from "./named-target.js";
export { readCellTarget, sizedCell } from "./released-cell-target.js";
export { isUnforgivingPort } from "./unforgiving-port.js";
export { readWorkloadTarget, type WorkloadTarget } from "./workload-target.js";
