import { z } from "zod";
import { type LinkName, linkName } from "#model/index.js";

const link: z.ZodType<LinkName> = z.codec(z.string().min(1), z.custom<LinkName>(), {
  decode: linkName,
  encode: String,
});
const count = z.number().int().min(0);

const setting = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("address"), link, address: z.ipv6(), length: count.max(128) }),
  z.strictObject({
    kind: z.literal("route"),
    link,
    destination: z.union([z.literal("default"), z.cidrv6()]),
    gateway: z.ipv6().nullable(),
    metric: count,
    table: count.nullable(),
    isOnlink: z.boolean(),
    protocol: z.enum(["boot", "kernel", "static"]),
  }),
  z.strictObject({
    kind: z.literal("sysctl"),
    link,
    key: z.enum(["accept_ra", "autoconf", "disable_ipv6", "forwarding"]),
    value: count,
  }),
]);

/** A host's static IPv6 before and after the change, with its forward and rollback commands. Only releases up to 0.4.0 wrote it. */
export const hostIpv6Schema = z.strictObject({
  host: z.string().min(1),
  /** It only repeats `network` and `phases`. Without this mark, nothing else has these settings and commands. */
  isSummary: z.literal(true).exactOptional(),
  before: z.array(setting),
  after: z.array(setting),
  commands: z.array(z.string()),
  revert: z.array(z.string()),
  /** The commands that end each phase (1-based), unless those above end the host's last step. */
  steps: z
    .array(
      z.strictObject({ phase: count.min(1), commands: z.array(z.string()), revert: z.array(z.string()) }),
    )
    .exactOptional(),
});

/** The IPv6 of one host in a plan file. */
export type HostIpv6 = z.infer<typeof hostIpv6Schema>;

/** One of its addresses, routes or sysctls. */
export type StoredSetting = z.infer<typeof setting>;
