import { z } from "zod";
import { HOST_NAMES } from "./hosts.js";
import { RUNTIME_TOOLS } from "./runtime-settings.js";

export const WAYS_IN = ["direct", "jump", "node"] as const;

/** What the router of the branch gives its client. */
export const SERVICES = [
  "dhcp-port",
  "advertisements",
  "dns-port",
  "gateway",
  "dns-server",
  "prefix",
  "record",
] as const;

export const HARMLESS_DEEDS = ["adds-route", "adds-interface", "adds-table", "adds-file"] as const;

export const MOMENTS = ["before", "gate", "after"] as const;

const host = z.enum(HOST_NAMES);

/** Most jobs switch between two settings, so that any part of a sequence can run. */
const job = z.strictObject({
  kind: z.literal("job"),
  what: z.enum([
    "route",
    "gateway",
    "address",
    "policy-rule",
    "dns",
    "sysctl",
    "firewall",
    "bridge",
    "dhcp",
    "prefix",
    "renumber",
    "mtu",
    "harmful-firewall",
    "ufw",
    "harmful-ufw",
    "router",
    "harmful-router",
  ]),
  /** For the jobs on the router. */
  service: z.enum(SERVICES).optional(),
  hosts: z.array(host).min(1).readonly(),
  family: z.literal([4, 6]).default(4),
  /** Chooses among a few routes, addresses or ports. */
  slot: z.int().min(1).max(3).default(1),
  /** A change file, or edits in git. A job that has only one of the forms ignores this. */
  form: z.enum(["change", "git"]).default("change"),
  /** What the operator runs before `plan`. */
  first: z.enum(["nothing", "collect", "init"]).default("nothing"),
  /** `apply --sync`, or else `sync` afterwards. */
  syncsAtOnce: z.boolean().default(true),
  /** The controller is killed when it has announced this many actions. The operator then runs `recovery`. */
  kill: z.strictObject({ after: z.int().min(1), recovery: z.enum(["resume", "rollback"]) }).optional(),
  /** Another tool acts on one of the hosts during the run. */
  otherTool: z
    .strictObject({
      what: z.enum([...HARMLESS_DEEDS, "restores-file", "deletes-route", "overrides"]),
      host,
      moment: z.enum(MOMENTS).default("after"),
    })
    .optional(),
  /** `apply --reboot all`, if nothing that a boot would lose or load is planted on its hosts. */
  hasTrialBoot: z.literal(true).optional(),
  /** Chooses the changed host that reboots. */
  reboot: z.int().min(0).default(0),
});

/** `age` 0 is the newest run that is still in effect. */
const rollback = z.strictObject({ kind: z.literal("rollback"), age: z.int().min(0) });

const untidy = z.strictObject({
  kind: z.literal("untidy"),
  what: z.enum([
    "unloaded-lock-out",
    "unloaded-route",
    "unloaded-address",
    "unloaded-option",
    "client-connects",
    "server-is-used",
    "touched-file",
    "route-by-hand",
    "edited-file",
    "runtime-rule",
    "runtime-settings",
    "restarted-daemon",
    "switched-off",
    "switched-on",
  ]),
  host,
  /** For `unloaded-option`: one of `listOptions`. */
  option: z.string().optional(),
  /** For `runtime-settings`: the program, and the seed that chooses among its settings. */
  tool: z.enum(RUNTIME_TOOLS).optional(),
  draw: z.int().min(0).optional(),
});

/** A case file: all that a replay needs. */
export const sequenceSchema = z.strictObject({
  suite: z.string(),
  hasSudo: z.boolean(),
  /** The operator connects from the office, through a jump host, or works on a node in an SSH session. */
  wayIn: z.enum(WAYS_IN).default("direct"),
  /** The site also has `gw` and `pc`. */
  hasBranch: z.boolean().default(false),
  steps: z.array(z.discriminatedUnion("kind", [job, rollback, untidy])).readonly(),
});

export type JobStep = z.infer<typeof job>;
export type UntidyStep = z.infer<typeof untidy>;
export type Sequence = z.infer<typeof sequenceSchema>;
export type SequenceStep = Sequence["steps"][number];

/** A few words for the log. */
export function describeStep(step: SequenceStep): string {
  if (step.kind === "untidy")
    return [step.what, "on", step.host, step.option ?? step.tool ?? []].flat().join(" ");
  if (step.kind === "rollback") return `rollback of the run of age ${step.age}`;
  const boot = step.hasTrialBoot ? ", with a trial boot" : "";
  const kill = step.kill === undefined ? "" : `, killed, then ${step.kill.recovery}`;
  const { otherTool } = step;
  const tool =
    otherTool === undefined
      ? ""
      : `, while a tool on ${otherTool.host} ${otherTool.what} (${otherTool.moment})`;
  const detail = step.service ?? (step.family === 6 ? "IPv6" : null);
  return `${step.what}${detail === null ? "" : ` (${detail})`} on ${step.hosts.join(" ")}, ${step.form}${boot}${kill}${tool}`;
}
