import { readFileSync } from "node:fs";
import { join } from "node:path";
import { maskSecrets } from "#formats/secrets/index.js";
import { copyOf, describeState, type HostSurvey, withPorts } from "#hosts/discover/index.js";
import { type HostId, type Snapshot, sha256Of, tryRead } from "#model/index.js";
import { lastingStepsOf, listWritten, type PlanFile } from "#plan/file/index.js";
import { loadSnapshot } from "#workspace/index.js";
import { closeCopies, listPrivateCopies } from "../init/close-copies.js";
import { findKnownFindings, type InitFindings } from "../init/findings.js";
import type { DifferingFile, RunEnd } from "./sync-files.js";
import { updateFindings } from "./update-findings.js";

/** The hosts that a run has changed, as they describe themselves afterwards, and the directory that `init` wrote. */
export interface SurveyedRun {
  readonly directory: string;
  readonly plan: PlanFile;
  readonly end: RunEnd;
  readonly surveys: ReadonlyMap<HostId, HostSurvey>;
}

/** A run may edit these on the host itself, so that its plan has no text for them. */
const EDITED_ON_HOST = ["/etc/keepalived/keepalived.conf", "/etc/hosts"];

/** The copies in `hosts/` that lack what a run wrote on its hosts besides the plan's own edits. A copy that was edited is left out. */
export function findStaleCopies({ directory, plan, surveys }: SurveyedRun): readonly DifferingFile[] {
  const digests = findKnownFindings(directory)?.digests;
  if (digests === undefined) return [];
  const steps = lastingStepsOf(plan);
  const planned = listWritten(plan);
  return [...surveys].flatMap(([host, { files, unread }]) => {
    const written = steps.flatMap((step) => (step.host === host ? step.files : []));
    return [...new Set([...EDITED_ON_HOST, ...written.map(({ at }) => at)])].flatMap((at) => {
      const path = copyOf(host, at);
      const text = files.get(at) ?? null;
      const own = readCopy(directory, path);
      if (own === text || planned.has(path) || unread.includes(at)) return [];
      const isUnedited = own === null || sha256Of(own) === digests[path];
      return isUnedited ? [{ kind: "behind", path, text } as const] : [];
    });
  });
}

/** Adds a run's effects to the findings of the last `init`, so that the next one reports only what happened without Pointsman. */
export async function recordRun(
  run: SurveyedRun,
  snapshots: Readonly<Record<"old" | "now", string>>,
): Promise<void> {
  const findings = findKnownFindings(run.directory);
  if (findings === null) return;
  closeCopies(run.directory, listPrivateCopies(run.surveys));
  const old = loadSnapshot(snapshots.old);
  const now = loadSnapshot(snapshots.now);
  const states = old.ok && now.ok ? followStates(run, findings, old.value.snapshot, now.value.snapshot) : {};
  await updateFindings(run.directory, { digests: findDigests(run), states });
}

/** Only the difference counts: what was changed by hand before the run is still news. */
function followStates(
  { surveys }: SurveyedRun,
  { states }: InitFindings,
  old: Snapshot,
  now: Snapshot,
): InitFindings["states"] {
  const followed: Record<string, readonly string[]> = {};
  for (const [id, survey] of surveys) {
    const before = factsOf(old, id, survey);
    const after = factsOf(now, id, survey);
    const known = states[id];
    if (known === undefined || after.length === 0) continue;
    const kept = known.filter((fact) => after.includes(fact) || !before.includes(fact));
    followed[id] = [...new Set([...kept, ...after.filter((fact) => !before.includes(fact))])].sort();
  }
  return followed;
}

function factsOf({ hosts }: Snapshot, id: HostId, survey: HostSurvey): readonly string[] {
  const host = hosts.get(id);
  return host === undefined ? [] : describeState({ state: withPorts(host, survey), survey });
}

/** A copy that equals its host's file holds no edit. After a rollback, the operator's own edits count as edits again. */
function findDigests({ directory, plan, end, surveys }: SurveyedRun): InitFindings["digests"] {
  const ownEdits = end === "before" && plan.to === "." ? listWritten(plan) : new Set();
  const digests: Record<string, string> = {};
  for (const [host, { files }] of surveys) {
    for (const [at, text] of files) {
      const path = copyOf(host, at);
      if (ownEdits.has(path) || readCopy(directory, path) === text) digests[path] = sha256Of(text);
    }
  }
  return digests;
}

function readCopy(directory: string, path: string): string | null {
  const text = tryRead(() => readFileSync(join(directory, path), "utf8"));
  return text === null ? null : maskSecrets(path, text);
}
