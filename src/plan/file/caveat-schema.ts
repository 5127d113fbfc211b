import { z } from "zod";
import { frameLossSchema, packetLossSchema } from "./losses.js";
import { lostUseSchema } from "./lost-uses.js";
import { pinGroup } from "./pins.js";
import { toldSchema } from "./told.js";

/** One sentence on something that a plan's headline does not cover, printed directly below it. */
export const caveatSchema = z.strictObject({
  kind: z.enum([
    "distribution",
    "restart",
    "setting",
    "known-setting",
    "unmodelled",
    "lease",
    "freed",
    "quorum",
    "packet-filter",
    "rules",
    "pins",
    "outside",
    "measured",
    "unused-route",
    "by-hand",
    "ipv6",
    "way-back",
    "source-address",
    "runbook-only",
    "pod-gap",
    "partly-read",
    "policy-gap",
    "failed-starts",
    "backend",
    "no-spare",
    "api-away",
    "datastore",
    "unsupported",
    "hosts",
    "mtu",
    "dns",
    "request",
    "ha",
    "quorum-moves",
    "cut-off",
    "loss",
    "owner",
  ]),
  message: z.string().min(1),
  /** It only says how a change file was applied, and has no bearing on the verdict. */
  isRemark: z.literal(true).exactOptional(),
  /** For kind `pins`: all locations. The message names only the first. */
  pins: pinGroup.exactOptional(),
  /** For kind `owner`: all values to set in the sources of generated files. The message has only the first. */
  values: z.array(z.string()).exactOptional(),
  /** The part of the network that the proof leaves out, in a few words. With it, a plan is proved only in part. */
  notCovered: z.string().min(1).exactOptional(),
  /** The fleet file accepts that, so `--strict` does too. */
  isAccepted: z.literal(true).exactOptional(),
  /** For kind `freed`: the name with which `--accept` allowed the loss. */
  waiver: z.string().min(1).exactOptional(),
  /** What may be lost; mostly for kind `loss`. */
  packets: z.array(packetLossSchema).exactOptional(),
  frames: z.array(frameLossSchema).exactOptional(),
  /** The part of that which is known to be in use. Missing if there is none, and in older plans. */
  uses: z.array(lostUseSchema).exactOptional(),
  /** The part of it that is lost for certain, in a few words, if nothing is known to use it. */
  unreachable: z.string().min(1).exactOptional(),
  /** What servers of the fleet start to tell their clients. */
  told: z.array(toldSchema).exactOptional(),
});
