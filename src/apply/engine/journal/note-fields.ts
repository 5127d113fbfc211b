import { z } from "zod";

const pod = z.object({
  namespace: z.string(),
  name: z.string(),
  uid: z.string(),
  node: z.string(),
  controller: z.object({ kind: z.string(), uid: z.string() }).nullable(),
});

/** The fields of the notes that are read again. The `detail` of a note is for people only. */
export const noteData = z.discriminatedUnion("kind", [
  /** A preflight check that was not passed. */
  z.object({ kind: z.literal("check") }),
  z.object({ kind: z.literal("health-before"), isMeasured: z.boolean() }),
  /** `isAsked`: by `pointsman rollback`, and not after a failure or an abort. */
  z.object({ kind: z.literal("take-all-back"), isAsked: z.boolean() }),
  /** `given-up`: the host has been told to boot its old files, or has not answered in time. */
  z.object({
    kind: z.literal("trial-boot"),
    host: z.string(),
    step: z.enum(["begun", "passed", "given-up"]),
  }),
  /** Each as its sender, a space and its target. */
  z.object({ kind: z.literal("probes-failed"), probes: z.array(z.string()) }),
  z.object({ kind: z.literal("no-kubectl"), servers: z.array(z.string()) }),
  /** The pod being replaced, and how many ready pods its controller had; null once it is replaced. */
  z.object({ kind: z.literal("awaited-pod"), awaited: z.object({ pod, wanted: z.int() }).nullable() }),
  z.object({
    kind: z.literal("restarted-again"),
    hosts: z.array(z.string()),
    side: z.enum(["before", "after"]),
  }),
  /** The pods that use a node's address, at the start of the run or when the node has reached one side of its move. */
  z.object({
    kind: z.literal("pods-seen"),
    node: z.string(),
    at: z.enum(["start", "before", "after"]),
    uids: z.array(z.string()),
  }),
  /** `owner`: the UID of the pod's controller. `for`: the direction of the run. Only older versions wrote `pod-renewed`, with an address. */
  z.object({
    kind: z.enum(["pod-renewed", "cilium-renewed"]),
    owner: z.string(),
    node: z.string(),
    for: z.string(),
  }),
]);

/** See `noteData`. */
export type NoteData = Readonly<z.infer<typeof noteData>>;

type RunNote =
  | "asked"
  | "asked-to-confirm"
  | "attempt"
  | "awaited-pod"
  | "baseline-excused"
  | "workloads"
  | "workloads-covered"
  | "workloads-gone"
  | "begins-again"
  | "boot-begun"
  | "boot-given-up"
  | "boot-passed"
  | "boot-untested"
  | "clients-unknown"
  | "cordoned"
  | "cordoning"
  | "disconnected"
  | "ending-connections"
  | "etcd-snapshot"
  | "evicted"
  | "evicting"
  | "files-not-written"
  | "hosts-down"
  | "final-matrix"
  | "forced"
  | "health-before"
  | "hook-after"
  | "hook-before"
  | "kubernetes-not-measured"
  | "log-watch"
  | "logs-healthy"
  | "logs-not-measured"
  | "logs-unhealthy"
  | "matrix-after-take-back"
  | "matrix-at-resume"
  | "matrix-by-hand"
  | "ready-at-switch"
  | "no-node"
  | "activation-output"
  | "not-audited"
  | "not-flushed"
  | "not-followed"
  | "other-changes"
  | "pods-left"
  | "pods-seen"
  | "probes-failed"
  | "probes-outdated"
  | "restarted-again"
  | "restarting-again"
  | "services-left"
  | "services-run"
  | "settings-loaded"
  | "sources-admitted"
  | "sources-admitting"
  | "sources-left"
  | "sources-restored"
  | "still-claimed"
  | "take-all-back"
  | "uncordoned"
  | "unlocked";

type PhaseNote =
  | "asked-by-hand-back"
  | "asked-by-hand-there"
  | "asked-if-ready"
  | "at-switch-back"
  | "at-switch-there"
  | "by-hand-done"
  | "by-hand-undone"
  | "cluster-on-way-back"
  | "matrix-on-way-back";

type SubjectNote = "check" | "renewed";

/** The `what` of a new note: its kind, followed for some kinds by a phase or a subject. */
export type NoteName = RunNote | `${PhaseNote}-${number}` | `${SubjectNote} ${string}`;

/** Every kind of note. The output has a text for each. */
export type NoteKind = RunNote | PhaseNote | SubjectNote;
