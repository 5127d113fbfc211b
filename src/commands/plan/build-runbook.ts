import {
  buildRunbookProgram,
  probeInRunbook,
  type RunbookOptions,
  readHostProgram,
  replayWhole,
} from "#apply/prepare/index.js";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { isFromUtf16, isSlowDigest, need } from "#model/index.js";
import {
  describeStaleFiles,
  type NewText,
  type RunbookFile,
  renderRunbook,
  viewPlan,
} from "#output/results/index.js";
import {
  describeOlder,
  lastingStepsOf,
  type PlanFile,
  type PlannedText,
  parsePlanFile,
  renderPlanFile,
} from "#plan/file/index.js";
import { readGuardedTexts, readPackageVersion, readPlannedTexts } from "#workspace/index.js";

/** A runbook and the warning at its top. */
export interface Runbook {
  readonly text: string;
  readonly warning: string | null;
}

/**
 * Builds a plan's runbook, which also needs the networks and the new file contents. These are regenerated from the fleet file, as in
 * `apply`. A file that is missing or does not match the plan is left to the reader, with a warning.
 */
export function buildRunbook(plan: PlanFile, fleetFile: string): string {
  return buildWarnedRunbook(plan, fleetFile).text;
}

/** The same, but also returns the warning separately. */
export function buildWarnedRunbook(plan: PlanFile, fleetFile: string, options: RunbookOptions = {}): Runbook {
  const stored = renderPlanFile(plan);
  const read = need(parsePlanFile(stored, "", readPackageVersion()));
  const { before, after } = read;
  const ready = replayWhole(read, stored);
  const found = readPlannedTexts(plan, fleetFile, before);
  const files = listFiles(plan, found.ok ? found.value : [], readGuardedTexts(plan, fleetFile, before).texts);
  const ofFiles = found.ok ? describeStaleFiles(found.value) : `${NO_TEXTS} ${found.error.message}`;
  const warning = [describeOlder(read), ofFiles].filter(Boolean).join(" ") || null;
  const text = renderRunbook(viewPlan(read.plan, ready), {
    program: probeInRunbook(buildRunbookProgram(ready, options), ready),
    hostProgramSha256: readHostProgram().sha256,
    fileOf: (host, at) => files.get(`${host} ${at}`),
    warning,
    before,
    after,
  });
  return { text, warning };
}

/** Every file that the plan changes, by host and path. `guardedTexts` has only those without secrets. */
function listFiles(
  plan: PlanFile,
  texts: readonly PlannedText[],
  guardedTexts: ReadonlyMap<string, string>,
): ReadonlyMap<string, RunbookFile> {
  const known = new Map(texts.map((text) => [text.file, text]));
  const files = new Map<string, RunbookFile>();
  for (const file of plan.files) {
    const found = known.get(file);
    const content = newTextOf(file, found);
    const mayBeMasked = found?.before?.includes(SECRET_MARK) ?? content.kind === "hidden";
    files.set(`${file.host} ${file.at}`, { content, mayBeMasked });
  }
  for (const { host, files: written } of lastingStepsOf(plan))
    for (const { at, source } of written) {
      if (source === null) continue;
      const key = `${host} ${at}`;
      files.set(key, guardedFileOf(source.path, guardedTexts.get(source.path), files.get(key)));
    }
  return files;
}

/** `config` is what is known of it as one of the host's config files. */
function guardedFileOf(
  source: string,
  text: string | undefined,
  config: RunbookFile | undefined,
): RunbookFile {
  if (config?.content.kind === "marked") return config;
  if (text !== undefined)
    return { content: { kind: "whole", text }, mayBeMasked: config?.mayBeMasked ?? false };
  if (config?.content.kind === "missing") return config;
  return { content: { kind: "hidden", source }, mayBeMasked: config?.mayBeMasked ?? true };
}

/** For a file with a secret, the runbook shows the lines to edit, if they describe the whole change. */
function newTextOf(
  { path: source, after: sha256 }: PlanFile["files"][number],
  found: PlannedText | undefined,
): NewText {
  if (found?.after == null && sha256 !== null && !isSlowDigest(sha256))
    return { kind: "missing", source, sha256 };
  if (found === undefined || found.after === null || isFromUtf16(found.after))
    return { kind: "hidden", source };
  const { before, after: text, hasNewSecret } = found;
  if (!text.includes(SECRET_MARK)) return { kind: "whole", text };
  return hasNewSecret || !before ? { kind: "hidden", source } : { kind: "marked", before, text };
}

const NO_TEXTS =
  "The new config files were not found, so the runbook asks you for them. Pass `--fleet` with the fleet file of their checkout.";
