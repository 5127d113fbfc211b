import type { JournalNote, NoteKind } from "#apply/engine/index.js";

/**
 * The one place where a run shows a note; the audit log has them all. A `warning` or a `remark` is part of the summary. A `question` is
 * logged unless a prompt asks it. A `standing` remark is the same in every run, and a change of routes goes without.
 */
type Place = "audit" | "progress" | "question" | "remark" | "standing" | "warning";

/** A journal note in plain words. A note from a newer version is shown by its detail. */
export function describeNote(note: JournalNote): { readonly place: Place; readonly text: string } {
  const [, kind = "", phase = ""] = /^(\S*?)(?:-(\d+))?(?: |$)/.exec(note.what) ?? [];
  const [place, text] = BY_KIND.get(kind) ?? ["remark", asIs];
  const isRoutine = note.data?.kind === "health-before" && note.data.isMeasured;
  return { place: isRoutine ? "audit" : place, text: text(note.detail, phase, note) };
}

type Wording = readonly [Place, (detail: string, phase: string, note: JournalNote) => string];

const asIs = (detail: string): string => detail;

const NOTES: Readonly<Record<NoteKind, Wording>> = {
  asked: ["audit", (detail) => `Asked for ${detail}`],
  "asked-by-hand-back": ["question", asIs],
  "asked-by-hand-there": ["question", asIs],
  "asked-if-ready": ["question", asIs],
  "at-switch-back": ["progress", asIs],
  "at-switch-there": ["progress", asIs],
  "ready-at-switch": ["audit", (by) => `Ready at the switch${by && ` (${by})`}`],
  "asked-to-confirm": ["question", (detail) => `Waiting for ${detail}`],
  attempt: ["audit", asIs],
  "awaited-pod": ["audit", describeAwaitedPod],
  "baseline-excused": ["warning", asIs],
  workloads: ["standing", asIs],
  "workloads-covered": ["audit", asIs],
  "workloads-gone": ["warning", asIs],
  "begins-again": ["progress", (why) => `${why}. Rolling that phase back to repeat it`],
  "boot-begun": ["progress", asIs],
  "boot-given-up": ["warning", asIs],
  "boot-passed": ["remark", asIs],
  "boot-untested": ["warning", asIs],
  "by-hand-done": ["progress", (by, phase) => `Phase ${phase}: manual steps done${by && ` (${by})`}`],
  "by-hand-undone": ["progress", (by, phase) => `Phase ${phase}: manual steps undone${by && ` (${by})`}`],
  check: [
    "audit",
    (detail, _phase, { what }) => `Pre-flight (${what.slice(what.indexOf(" ") + 1)}): ${detail}`,
  ],
  "clients-unknown": ["warning", asIs],
  "cluster-on-way-back": ["progress", asIs],
  cordoned: ["progress", (node) => `Cordoned node \`${node}\``],
  cordoning: ["audit", (node) => `Cordoning node \`${node}\``],
  disconnected: ["progress", asIs],
  "ending-connections": ["progress", asIs],
  "etcd-snapshot": ["remark", asIs],
  evicted: ["progress", (pod) => `Evicted pod ${pod}`],
  evicting: ["audit", (pod) => `Evicting pod ${pod}`],
  "hosts-down": ["warning", asIs],
  "files-not-written": ["warning", (detail) => `These files were not written: ${detail}`],
  "final-matrix": ["audit", (result) => `Final connectivity test: ${result}`],
  forced: ["warning", (harm) => `The rollback went ahead because of \`--force\`. ${harm}`],
  "health-before": ["progress", (health) => `Cluster health before the change: ${health}`],
  "hook-after": ["remark", (detail) => `Hook after ${detail}`],
  "hook-before": ["remark", (detail) => `Hook before ${detail}`],
  "kubernetes-not-measured": ["warning", asIs],
  "log-watch": ["progress", (detail) => `Log watch ${detail}`],
  "logs-healthy": ["progress", () => "No etcd errors in the service logs"],
  "logs-not-measured": ["remark", (why) => `The service logs were not checked: ${why}`],
  "logs-unhealthy": ["warning", asIs],
  "matrix-after-take-back": ["audit", (result) => `Connectivity test after the rollback: ${result}`],
  "matrix-at-resume": ["audit", (result) => `Connectivity test before resuming: ${result}`],
  "matrix-by-hand": ["audit", (result) => `Connectivity test after the manual steps: ${result}`],
  "matrix-on-way-back": ["progress", (result, phase) => `Phase ${phase}: test after the rollback: ${result}`],
  "no-node": ["remark", asIs],
  "activation-output": ["warning", asIs],
  "settings-loaded": ["warning", asIs],
  "not-audited": ["warning", asIs],
  "other-changes": ["warning", asIs],
  "probes-failed": ["audit", (probes) => `These probes must pass again after the rollback: ${probes}`],
  "not-flushed": ["warning", asIs],
  "not-followed": ["warning", asIs],
  "pods-seen": ["audit", asIs],
  "pods-left": ["warning", asIs],
  "probes-outdated": ["remark", asIs],
  renewed: [
    "audit",
    (_detail, _phase, { data }) => `Replaced a pod${data && "node" in data ? ` on \`${data.node}\`` : ""}`,
  ],
  "restarted-again": ["audit", asIs],
  "restarting-again": ["progress", asIs],
  "services-left": ["warning", asIs],
  "services-run": ["warning", (why) => `Services may have been running during the rollback. ${why}`],
  "sources-admitted": ["progress", asIs],
  "sources-admitting": ["audit", asIs],
  "sources-left": ["warning", asIs],
  "sources-restored": ["progress", asIs],
  "still-claimed": ["warning", asIs],
  "take-all-back": ["audit", (why) => `Rolling back all phases. ${why}`],
  unlocked: ["audit", (by) => `The run was given up and its hosts were unlocked${by && ` (${by})`}`],
  uncordoned: ["progress", (node) => `Uncordoned node \`${node}\``],
};

const BY_KIND = new Map(Object.entries(NOTES));

function describeAwaitedPod(detail: string, _phase: string, { data }: JournalNote): string {
  if (data?.kind !== "awaited-pod") return `Pod being replaced: ${detail}`;
  if (data.awaited === null) return "The replacement pod is ready";
  const { namespace, name, node } = data.awaited.pod;
  return `Replacing pod \`${namespace}/${name}\` on \`${node}\``;
}
