import { err, type Failure, ok, type Result } from "#model/index.js";
import { type Diagnosed, type Diagnosis, diagnoseNetwork, diagnosePaste } from "#monitor/diagnose/index.js";
import type { Network } from "#simulate/boot/index.js";
import {
  isSnapshotFolder,
  type LiveSource,
  openNetwork,
  readArpAnswers,
  readPastes,
  say,
  withOtherInputs,
} from "#workspace/index.js";
import { planChange } from "../plan/plan-change.js";

/** Command output and log lines: in files and directories, as text, or both. */
export interface DiagnoseRequest {
  readonly paths?: readonly string[];
  readonly text?: string;
}

/** Diagnoses faults from command output. A snapshot directory is treated as a snapshot. Contacts no host. */
export function diagnose({ paths = [], text }: DiagnoseRequest): Result<Diagnosis, Failure> {
  const directory = paths.find(isSnapshotFolder);
  if (directory !== undefined)
    return paths.length === 1 && text === undefined
      ? diagnoseSnapshot({ kind: "snapshot", directory })
      : err(say.snapshotAmongPastes(directory));
  const read = readPastes(paths, text);
  return read.ok ? ok(diagnosePaste(read.value)) : read;
}

/** A snapshot directory, with its fleet or without. */
export type StateSource = LiveSource | { readonly kind: "snapshot"; readonly directory: string };

/** Explains the failures in a snapshot, using the measurements stored with it or else the model. Contacts no host. */
export function diagnoseSnapshot(source: StateSource): Result<Diagnosis, Failure> {
  const found = investigate(source);
  return found.ok ? ok(found.value.diagnosis) : found;
}

/** A diagnosis with all that a plan for its fix needs. */
export interface Investigation extends Diagnosed {
  readonly source: StateSource;
  readonly network: Network;
}

/** Like `diagnoseSnapshot`, for a caller that goes on to the fix. */
export function investigate(source: StateSource): Result<Investigation, Failure> {
  const network = openNetwork(source);
  if (!network.ok) return network;
  const answers = readArpAnswers(source.directory);
  if (!answers.ok) return answers;
  const tryChange = (text: string): boolean => source.kind === "live" && isProved(source, text);
  const { balancers } = withOtherInputs(network.value);
  const diagnosed = diagnoseNetwork({ network: network.value, answers: answers.value, balancers, tryChange });
  return ok({ ...diagnosed, source, network: network.value });
}

function isProved(from: LiveSource, text: string): boolean {
  const planned = planChange({ from, change: "way-out.yaml", text });
  return planned.ok && planned.value.plan?.outcome.kind === "proved";
}
