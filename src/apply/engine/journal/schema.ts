import { z } from "zod";
import {
  ACTIVATION_TOOLS,
  ACTIVATION_VARIANTS,
  CHECKING_TOOLS,
  err,
  type HostId,
  ok,
  type Result,
} from "#model/index.js";
import { AWAITED_KINDS } from "../terms/awaited.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import type { HostStep, RunPhase, RunPolicy, RunProgram } from "../terms/run-program.js";
import type { JournalEntry } from "./entry.js";
import { noteData } from "./note-fields.js";

const host = z
  .string()
  .min(1)
  .transform((name) => name as HostId);
const words = z.tuple([z.string()], z.string());
const probePath = z.object({
  namespace: z
    .string()
    .regex(/^[\w-]+$/)
    .exactOptional(),
  address: z.union([z.ipv4(), z.ipv6()]),
  port: z.number().exactOptional(),
  bytes: z.number().exactOptional(),
});
const cell = z.object({
  from: host,
  to: z.string(),
  expected: z.enum(["delivered", "lost", "any"]),
  servers: z.array(host).exactOptional(),
  path: probePath.exactOptional(),
  controls: z.array(host).exactOptional(),
  asked: z.array(host).exactOptional(),
});

const early = { isEarly: z.literal(true).exactOptional() };
const strings = z.array(z.string());

const persistItem = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("file"),
    path: z.string(),
    before: z.string().nullable(),
    text: z.string(),
    written: z.string().exactOptional(),
    ...early,
  }),
  z.object({ kind: z.literal("file-delete"), path: z.string(), before: z.string(), ...early }),
  z.object({ kind: z.literal("nixos-system"), system: z.string() }),
  z.object({
    kind: z.literal("check"),
    platform: z.enum(CHECKING_TOOLS.toSorted()),
  }),
]);

const guardedWork = z.object({
  files: z.array(
    z.object({
      path: z.string(),
      before: z.string().nullable().exactOptional(),
      text: z.string().nullable(),
      mode: z.string().exactOptional(),
      owner: z.string().exactOptional(),
    }),
  ),
  activations: z.array(
    z.object({
      tool: z.enum(ACTIVATION_TOOLS),
      variant: z.enum(ACTIVATION_VARIANTS).exactOptional(),
      deletesLinks: z.literal(true).exactOptional(),
      save: z.string().exactOptional(),
      activate: z.string(),
      undo: z.string(),
      confirm: z.string().exactOptional(),
    }),
  ),
  checks: strings,
  timeoutSeconds: z.number(),
});

const step = z.object({
  host,
  forward: z.array(words),
  revert: z.array(words),
  persist: z.array(persistItem),
  atSwitch: z.strictObject({ there: strings, back: strings }).exactOptional(),
  released: strings.exactOptional(),
  isWaiting: z.literal(true).exactOptional(),
  guarded: guardedWork.exactOptional(),
  endedPodRoute: z.object({ to: z.string(), via: z.string() }).exactOptional(),
} satisfies Record<keyof HostStep, z.ZodType>);

const addresses = z.object({
  address: z.string(),
  announced: z.string().nullable(),
  second: z.object({ address: z.string(), announced: z.string().nullable() }).exactOptional(),
  backend: z.string().exactOptional(),
});
const restarts = z.array(z.object({ host, unit: z.string(), before: addresses, after: addresses }));

const restartBatch = z.object({
  servers: z.array(z.object({ host, unit: z.string() })),
  members: z.array(host),
  restarts,
  restartsBack: restarts.exactOptional(),
  virtualAddress: z.string().exactOptional(),
  tunnelSources: strings.exactOptional(),
  following: z
    .object({
      name: z.string(),
      detectionSeconds: z.number(),
      settleSeconds: z.number(),
      leaves: z.object({ before: strings, after: strings }),
    })
    .exactOptional(),
  peers: z.array(z.object({ host, before: strings, after: strings })).exactOptional(),
  flannelNodes: z.array(host).exactOptional(),
} satisfies Record<keyof ClusterBatch, z.ZodType>);

const switchTest = z.object({
  fix: z.string(),
  segment: z.string(),
  ports: z.array(z.object({ host, link: z.string(), name: z.string().exactOptional() })),
  probes: z.array(
    z.object({ from: host, to: z.string(), peer: z.string(), unless: z.string().exactOptional() }),
  ),
});

const phase = z.object({
  number: z.int().positive(),
  steps: z.array(step),
  gate: z.object({ consecutive: z.number(), settleSeconds: z.number(), timeoutSeconds: z.number() }),
  awaited: z
    .array(
      z.object({
        kind: z.enum(AWAITED_KINDS),
        hosts: z.array(host),
        podNetworks: strings.exactOptional(),
        networks: strings.exactOptional(),
      }),
    )
    .exactOptional(),
  expected: z.array(cell),
  handwork: z
    .object({
      hosts: z.array(host),
      steps: z.array(z.string()),
      undo: z.array(z.string()),
      expected: z.array(cell),
      signs: z.array(cell).exactOptional(),
    })
    .exactOptional(),
  turns: z.array(restartBatch).exactOptional(),
  isTrial: z.literal(true).exactOptional(),
  switchTests: z.array(switchTest).exactOptional(),
  isGuarded: z.literal(true).exactOptional(),
} satisfies Record<keyof RunPhase, z.ZodType>);

const policy = z.object({
  onFailure: z.enum(["revert-all", "keep-confirmed"]),
  order: z.enum(["lock-step", "one-by-one"]),
  pauses: z.boolean(),
  awaitsConfirmation: z.boolean(),
  persist: z.enum(["on-confirm", "never"]),
  deadlineSeconds: z.number(),
  confirmMarginSeconds: z.number(),
  requestTimeoutMs: z.number(),
  healthTimeoutSeconds: z.number(),
  logWatchSeconds: z.number(),
  readsLogs: z.literal(true).exactOptional(),
  allPairs: z.literal(true).exactOptional(),
  drains: z.literal(true).exactOptional(),
  reboots: z.enum(["first", "all"]).exactOptional(),
  rebootSeconds: z.number().exactOptional(),
  restartSeconds: z.number().exactOptional(),
  manualSeconds: z.number().exactOptional(),
  evictionSeconds: z.number().exactOptional(),
  checkSeconds: z.number().exactOptional(),
  hookSeconds: z.number().exactOptional(),
  gateSeconds: z.number().exactOptional(),
  activationSeconds: z.number().exactOptional(),
} satisfies Record<keyof RunPolicy, z.ZodType>);

const phasedAddresses = z.array(z.object({ phase: z.int(), address: z.string() }));

const quorum = z.object({
  kind: z.enum(["corosync", "ceph"]),
  hosts: z.array(host),
  votes: z.int(),
  down: strings,
  leaves: phasedAddresses,
  exposure: z.object({ spareRings: strings, beyond: strings }).exactOptional(),
  gains: phasedAddresses,
});

const program = z.object({
  runId: z.string().regex(/^[A-Za-z0-9-]+$/),
  fleet: z.string(),
  planDigest: z.string(),
  strategy: z.enum(["live", "rolling-stop", "full-stop"]),
  hosts: z.array(host),
  baseline: z.array(cell),
  passedBefore: strings.exactOptional(),
  sample: z.object({ pairs: z.int(), allPairs: z.int() }).exactOptional(),
  phases: z.array(phase),
  services: z.array(z.object({ host, units: z.array(z.string()) })),
  starts: z.array(restartBatch).exactOptional(),
  boots: z.array(z.object({ host, turn: restartBatch.exactOptional() })).exactOptional(),
  movingAddresses: z.array(z.string()),
  elected: z.array(z.object({ hosts: z.array(host), addresses: strings })).exactOptional(),
  podNetworks: strings.exactOptional(),
  tightClusters: strings.exactOptional(),
  quorums: z.array(quorum).exactOptional(),
  haHosts: z.array(host).exactOptional(),
  policy,
  isOfRoutes: z.literal(true).exactOptional(),
  unseenHarm: z.enum(["arp-entry", "firewall"]).exactOptional(),
  light: z.object({ endsWatchEarly: z.boolean() }).exactOptional(),
  fix: z.object({ keepsQuorum: z.boolean() }).exactOptional(),
  stateFolders: z.array(z.object({ host, folder: z.string() })).exactOptional(),
} satisfies Record<keyof RunProgram, z.ZodType>);

const outcome = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("done") }),
  z.object({ kind: z.literal("rolled-back"), why: z.string(), hasLoaded: z.literal(true).exactOptional() }),
  z.object({ kind: z.literal("kept"), phases: z.number(), why: z.string() }),
  z.object({ kind: z.literal("rollback-incomplete"), why: z.string(), hosts: z.array(host) }),
  z.object({ kind: z.literal("unknown"), why: z.string(), hosts: z.array(host) }),
  z.object({ kind: z.literal("refused"), why: z.string(), hint: z.string() }),
  z.object({ kind: z.literal("taken-over"), by: z.string() }),
  z.object({ kind: z.literal("locked"), by: z.string() }),
  z.object({
    kind: z.literal("left"),
    why: z.string().exactOptional(),
    armed: z.array(z.object({ host, secondsLeft: z.number() })),
  }),
]);

const verb = z.enum(["claim", "arm", "switch", "extend", "confirm", "revert", "release", "unclaim", "flush"]);

const result = z.object({
  host,
  result: z.enum(["done", "refused", "failed", "unknown", "unreachable"]),
  note: z.string(),
});

const place = {
  seq: z.int().positive(),
  time: z.string(),
  previous: z.string().regex(/^[0-9a-f]{64}$/),
  hash: z.string().regex(/^[0-9a-f]{64}$/),
};

const beginning = { by: z.string(), controller: z.string().exactOptional() };

/** The fields of an entry in this version. An unknown key would be dropped, and the hash would then not match. */
export const entrySchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("begin"), program, ...beginning, ...place }),
  z.object({ kind: z.literal("resume"), ...beginning, ...place }),
  z.object({ kind: z.literal("intent"), verb, record: z.string(), hosts: z.array(host), ...place }),
  z.object({ kind: z.literal("result"), verb, record: z.string(), hosts: z.array(result), ...place }),
  z.object({
    kind: z.literal("decision"),
    phase: z.int().positive(),
    decision: z.enum(["confirm", "take-back"]),
    why: z.string(),
    ...place,
  }),
  z.object({
    kind: z.literal("gate"),
    phase: z.int().nonnegative(),
    passed: z.boolean(),
    what: z.array(z.string()),
    ...place,
  }),
  z.object({
    kind: z.literal("note"),
    what: z.string(),
    detail: z.string(),
    data: noteData.exactOptional(),
    ...place,
  }),
  z.object({ kind: z.literal("end"), outcome, ...place }),
]);

/** Reads a value as an entry of a journal, or says in words what is not as expected. */
export function parseEntry(value: unknown): Result<JournalEntry, string> {
  const parsed = entrySchema.safeParse(value);
  if (parsed.success) return ok(parsed.data);
  const [first] = parsed.error.issues;
  return err(`\`${first?.path.join(".") ?? ""}\`: ${first?.message ?? "not an entry"}`);
}
