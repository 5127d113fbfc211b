import { z } from "zod";
import { TEMPORARY_KINDS } from "#plan/search/index.js";
import { caveatSchema } from "./caveat-schema.js";
import { changedFile } from "./changed-file-schema.js";
import { clientInUseSchema } from "./clients-in-use.js";
import { downHostSchema } from "./down-hosts.js";
import { fixSchema } from "./fix-schema.js";
import { gapSchema } from "./gaps.js";
import { guardedSchema } from "./guarded-schema.js";
import { lostUseSchema } from "./lost-uses.js";
import { leaseSchema, operationSchema } from "./operation-schema.js";
import { peerInUseSchema } from "./peers-in-use.js";
import { quorumSchema } from "./quorum-schema.js";
import { hostIpv6Schema } from "./released-ipv6-schema.js";
import { storedClusterSchema } from "./stored-clusters.js";
import { storedOverlaysSchema, storedPartSchema } from "./stored-overlays.js";
import { storedRulesSchema } from "./stored-rules.js";
import { switchStepSchema } from "./switch-steps.js";
import { waiverSchema } from "./waivers.js";

const verdicts = z.array(z.enum(["delivered", "unknown", "lost-reply", "lost", "loop"]));
const strategy = z.enum(["live", "rolling-stop", "full-stop"]);
const count = z.number().int().min(0);

const step = z.strictObject({
  host: z.string().min(1),
  /** What the step does, in order; each operation but a second restart ends in a stage of its own. */
  operations: z
    .array(
      z.strictObject({
        command: z.string(),
        operation: operationSchema,
        /** The host's table once flannel has acted; `operation.expected` contains the rest. */
        overlay: storedPartSchema.exactOptional(),
        ipv6Overlay: storedPartSchema.exactOptional(),
        /** Adds or removes the temporary setting at this index in `helpers`; missing for operations of the change itself. */
        helper: z.strictObject({ place: count, does: z.enum(["make", "unmake"]) }).exactOptional(),
      }),
    )
    .min(1),
  /** Brings the host back to where it was before the step. */
  revert: z.array(z.string()),
});

const expectedFlow = z.strictObject({
  from: z.string(),
  to: z.string(),
  count: count.optional(),
  during: verdicts,
  after: verdicts,
});

const gate = z.strictObject({
  /** How many consecutive measurements must match `expected` before the next phase. */
  consecutive: count,
  settleSeconds: count,
  timeoutSeconds: count,
});

const phase = z.strictObject({
  /** Its gate runs the probes of `switchSteps`. */
  isTrial: z.literal(true).exactOptional(),
  steps: z.array(step),
  gate,
  proof: z.strictObject({ states: z.string().regex(/^\d+$/), flows: count, classes: count, walks: count }),
  expected: z.array(expectedFlow),
  /** The same for IPv6; missing unless it was proved. */
  expectedIpv6: z.array(expectedFlow).exactOptional(),
  /** In the file, both contain only the lines that differ from the previous phase; after reading, they contain all of them. */
  expectedIsDifference: z.literal(true).exactOptional(),
});

/** Settings that a host has only during the change. */
const temporarySetting = z.strictObject({
  kind: z.enum([...TEMPORARY_KINDS, "trial"]),
  host: z.string().min(1),
  why: z.string(),
});

const end = z.union([
  z.strictObject({ kind: z.literal("any") }),
  z.strictObject({ kind: z.literal("host"), host: z.string() }),
  z.strictObject({ kind: z.literal("prefix"), prefix: z.string() }),
]);

const invariant = z.strictObject({
  from: z.union([
    ...end.options,
    z.strictObject({ kind: z.literal("guests"), of: z.string(), link: z.string() }),
  ]),
  to: end,
  expect: z.enum(["delivered", "lost", "free"]),
  why: z.string(),
});

/** A flow that was measured on the current network and does not behave as modelled. */
const measuredFlow = z.strictObject({
  from: z.string().min(1),
  to: z.ipv4(),
  /** Set for full-size packets; missing for small ones. */
  size: z.literal("full").exactOptional(),
  observed: z.enum(["delivered", "lost"]),
});

/** The files of a snapshot directory by path, JSON as JSON. */
const snapshot = z.record(z.string(), z.unknown());

/** The unmodelled parts of each host, which no file in a snapshot directory records. */
const unmodelled = z.record(
  z.string(),
  z.array(
    z.strictObject({
      code: z.string(),
      message: z.string(),
      /** It concerns only the host's IPv6. */
      isIpv6: z.literal(true).exactOptional(),
      /** Only for unknown firewalls. */
      seesBridged: z.boolean().exactOptional(),
      /** It concerns only the packets that take one route, or those that the host may forward. */
      concerns: z.enum(["route", "forwarding"]).exactOptional(),
      /** Only for links that get their address at run time; without it or `concerns`, all of the host's behaviour is unknown. */
      lease: leaseSchema.exactOptional(),
    }),
  ),
);

/** A finding in the target that the current network does not have. */
const finding = z.strictObject({
  severity: z.string(),
  rule: z.string(),
  host: z.string().nullable(),
  message: z.string(),
  /** The location in the target's files, relative to the config directory; null if it comes from no such file. Missing in older plans. */
  source: z.strictObject({ file: z.string(), line: count, column: count }).nullable().exactOptional(),
});

const commit = z.string().regex(/^[0-9a-f]{40,64}$/);

/** What every release's plan file has. */
export const writerSchema = z.object({ tool: z.object({ version: z.string().regex(/^\d[\w.+-]{0,40}$/) }) });

/** A plan file: everything that `prove` needs to check it from scratch, and that the operator needs to apply it. */
export const planFileSchema = z.strictObject({
  schemaVersion: z.literal(1),
  tool: z.strictObject({ name: z.literal("pointsman"), version: z.string() }),
  /** SHA-256 of the canonical JSON of all other fields except `fleetFile` and `unreadFiles`. */
  digest: z.string().regex(/^sha256:[0-9a-f]{64}$/),
  fleet: z.string(),
  /** A path relative to the fleet file's directory, or `git:` and a commit prefix. Older plans store both ends as typed. */
  from: z.string(),
  to: z.string(),
  /** The snapshot directory of a live start, relative to the fleet file's directory. Older plans name it only in their assumptions. */
  snapshot: z.string().min(1).exactOptional(),
  /**
   * The fleet file as the author named it, if it was outside the working directory. If no fleet file is given, both ends are resolved
   * relative to it.
   */
  fleetFile: z.string().min(1).exactOptional(),
  /** The options with which the ends were read; missing in older plans. `snapshots`: both ends are snapshot directories. */
  readWith: z
    .strictObject({
      toFleet: z.string().min(1).exactOptional(),
      ownFleets: z.literal(true).exactOptional(),
      noNix: z.literal(true).exactOptional(),
      snapshots: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  /** The commits that `from` and `to` resolved to when the plan was made; missing if neither is a git revision. */
  commits: z.strictObject({ from: commit.exactOptional(), to: commit.exactOptional() }).exactOptional(),
  result: z.enum(["proved", "guarded", "nothing-to-do"]),
  strategy: strategy.nullable(),
  assumptions: z.array(z.string()),
  /** The assumptions stated in the fleet file. Missing if there are none, and in older plans. */
  fleetAssumptions: z.array(z.string()).exactOptional(),
  /** Missing in plans that predate caveats; what those left out is unknown. */
  caveats: z.array(caveatSchema).exactOptional(),
  /** What the verdict leaves out, from `down` and `caveats`; missing if nothing, and in older plans. */
  notCovered: z.array(z.string()).exactOptional(),
  /** The worst that the plan does, from `caveats`: what it cuts off or takes over, and then what it loses besides. */
  lostUses: z.array(lostUseSchema).exactOptional(),
  unreachable: z.array(z.string()).exactOptional(),
  /** What `--accept` or the fleet file's `accept` let pass; missing if nothing, and in older plans. */
  waived: z.array(waiverSchema).exactOptional(),
  /** Missing if the plan has none, and in older plans. */
  gaps: z.array(gapSchema).exactOptional(),
  /** Missing if the change introduces none, and in older plans. */
  findings: z.array(finding).exactOptional(),
  /** The check name of each error present both before and after the change; missing if there are none, and in older plans. */
  unmended: z.array(z.string()).exactOptional(),
  /** The host that the operator works from, if it is in the fleet. */
  operator: z.string().min(1).nullable(),
  clusters: z.array(storedClusterSchema),
  /** Corosync and Ceph; missing if none was found. */
  quorums: z.array(quorumSchema).exactOptional(),
  invariants: z.array(invariant),
  /** Missing if nothing was measured, or all measurements match the model. */
  measured: z.array(measuredFlow).exactOptional(),
  measuredIpv6: z.array(measuredFlow.extend({ to: z.ipv6() })).exactOptional(),
  /** Temporary settings; missing in plans that predate them. */
  helpers: z.array(temporarySetting).default([]),
  phases: z.array(phase),
  /** Missing if the change needs nothing of a switch, and in older plans. */
  switchSteps: z.array(switchStepSchema).exactOptional(),
  /** Only if the result is `guarded`. */
  guarded: guardedSchema.exactOptional(),
  /** The hosts that did not answer or were left out; missing if there are none. */
  down: z.array(downHostSchema).exactOptional(),
  /** What the gates connect to besides the fleet's own ports; missing if there is nothing, and in older plans. */
  peersInUse: z.array(peerInUseSchema).exactOptional(),
  /** The connections to hosts with a guarded step; missing if there are none, and in older plans. */
  clientsInUse: z.array(clientInUseSchema).exactOptional(),
  /** Only in plans from `diagnose`. */
  fix: fixSchema.exactOptional(),
  /** The configuration files to write to the hosts; missing in plans that predate this. */
  files: z.array(changedFile).default([]),
  /**
   * Files that differ between the two config directories and that no host reads: their count and the first paths. Missing if there are
   * none.
   */
  unreadFiles: z.strictObject({ count, paths: z.array(z.string()) }).exactOptional(),
  /** Only in older plans: the hosts with static IPv6. */
  ipv6: z.array(hostIpv6Schema).exactOptional(),
  network: z.strictObject({ before: snapshot, after: snapshot }),
  /** Missing if no host has a flannel table, as in older plans, which list the entries in full. */
  overlays: storedOverlaysSchema.exactOptional(),
  ipv6Overlays: storedOverlaysSchema.exactOptional(),
  /** Missing if no firewall rules were read. */
  rules: storedRulesSchema.exactOptional(),
  unmodelled: z.strictObject({ before: unmodelled, after: unmodelled }),
  /** Where each host's configuration is and how to reach the host; used by the runbook. */
  hosts: z.array(
    z.strictObject({
      name: z.string(),
      role: z.string(),
      os: z.string(),
      ssh: z.string().nullable(),
      /** It has no login, so its steps are manual. */
      device: z.literal(true).exactOptional(),
    }),
  ),
});

/** A plan file as read. */
export type PlanFile = z.infer<typeof planFileSchema>;
/** One phase of a plan file. */
export type PlanFilePhase = PlanFile["phases"][number];
/** What a headline does not cover. */
export type Caveat = z.infer<typeof caveatSchema>;
/** One changed configuration file of a plan file. */
export type ChangedFile = PlanFile["files"][number];
