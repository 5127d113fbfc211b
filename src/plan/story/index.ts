/**
 * What a run of a plan will be like: its named stages, what restarts, what is interrupted, and about how long it takes.
 *
 * For: the plan's text, its review, and the progress of `apply`.
 * Not for: the order of phases (`plan/search`), or time limits (`apply/prepare`).
 * Law: all of it is derived from a plan file and none is stored, so plans of older releases have it too.
 */

export { buildDelayFinder } from "./delays.js";
export { estimateRun, NODE_MONITOR_SECONDS, SETTLE_SECONDS } from "./duration.js";
export { findStages, type NamedStage } from "./find-stages.js";
export { cutsNodeLink, type HolderLoss, listHolderLosses } from "./holder-losses.js";
export { findEffects, type Interruption, type PhaseEffects } from "./phase-effects.js";
export { findRecreatedPods } from "./recreated-pods.js";
export { listPhases } from "./stepped-plan.js";
export { findUnseenHarm } from "./unseen-harm.js";
