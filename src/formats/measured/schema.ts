import { z } from "zod";
import { VALUES } from "#formats/document/index.js";
import { parseIPv6 } from "#model/ip/index.js";

const shared = {
  from: z.string().min(1).describe("The source host."),
  to: VALUES.address.describe("The destination address."),
  observed: z.enum(["delivered", "lost", "not-measured"]),
  why: z
    .string()
    .optional()
    .describe("The error received instead of a reply, or why it could not be measured."),
};

const pair = z.discriminatedUnion("probe", [
  z.strictObject({ ...shared, probe: z.literal("echo") }).describe("A small ping."),
  z
    .strictObject({
      ...shared,
      probe: z.literal("full-size"),
      bytes: z.int().min(28).max(65535).describe("Length of the IP packet, sent without fragmentation."),
    })
    .describe("A ping of the largest size that both ends can send."),
  z
    .strictObject({ ...shared, probe: z.literal("tcp"), port: z.int().min(1).max(65535) })
    .describe("A TCP connection."),
]);

const to = z
  .string()
  .refine((text) => parseIPv6(text) !== null, "Expected an IPv6 address")
  .describe("The destination address.");
const ipv6Pair = z.discriminatedUnion("probe", [
  pair.options[0].extend({ to }),
  pair.options[1].extend({ to }),
  pair.options[2].extend({ to }),
]);

/** The shape of `measured.json`, version 1. */
export const measurementSchema = z
  .strictObject({
    version: z.literal(1),
    at: z.iso.datetime().describe("When it was measured, UTC."),
    pairs: z.array(pair),
    ipv6: z.array(ipv6Pair).exactOptional().describe("The probes over IPv6."),
  })
  .meta({
    title: "Pointsman measurement",
    description: "Measured connectivity between the hosts of a snapshot (measured.json).",
  });

/** One pair as the file has it. */
export type PairDocument = z.infer<typeof pair>;
