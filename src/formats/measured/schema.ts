import { z } from "zod";
import { type IPv4, parseIPv4 } from "#model/ip/index.js";
import { EXPECTED } from "./messages.js";

const OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";

const address = z
  .string()
  .refine((value) => parseIPv4(value) !== null, { error: EXPECTED.address })
  .meta({ pattern: `^${OCTET}(\\.${OCTET}){3}$` });

const shared = {
  from: z.string().min(1).describe("The host that asked."),
  to: address.describe("The address that it asked."),
  observed: z.enum(["delivered", "lost", "not-measured"]),
  why: z
    .string()
    .optional()
    .describe("What was heard instead of an answer, or why it could not be measured."),
};

const pair = z.discriminatedUnion("probe", [
  z.strictObject({ ...shared, probe: z.literal("echo") }).describe("A small echo request."),
  z
    .strictObject({
      ...shared,
      probe: z.literal("full-size"),
      bytes: z.int().min(28).max(65535).describe("Length of the IP packet, which must not be cut."),
    })
    .describe("An echo request as large as both ends send them."),
  z
    .strictObject({ ...shared, probe: z.literal("tcp"), port: z.int().min(1).max(65535) })
    .describe("A TCP connection."),
]);

/** The shape of `measured.json`, version 1. */
export const measurementSchema = z
  .strictObject({
    version: z.literal(1),
    at: z.iso.datetime().describe("When it was measured, UTC."),
    pairs: z.array(pair),
  })
  .meta({
    title: "Pointsman measurement",
    description: "What worked between the hosts of a snapshot: measured.json beside it.",
  });

/** One pair as the file has it. */
export type PairDocument = z.infer<typeof pair>;

/** An address that the schema has let through. */
export function addressOf(text: string): IPv4 {
  const parsed = parseIPv4(text);
  if (parsed === null) throw new RangeError("the schema lets addresses alone through");
  return parsed;
}
