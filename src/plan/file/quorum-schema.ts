import { z } from "zod";
import { hostId } from "#model/index.js";
import { formatIp, formatPrefix, type Ip, parseIPv4, parsePrefix } from "#model/ip/index.js";
import { asText } from "./operation-schema.js";

const count = z.number().int().min(0);
const named = { name: z.string(), host: asText("a host", hostId).nullable() };

const links = z
  .array(
    z.strictObject({
      id: z.string(),
      ports: z.array(z.strictObject({ protocol: z.enum(["tcp", "udp"]), number: count })).readonly(),
      ends: z
        .array(
          z.strictObject({
            ...named,
            ip: asText<Ip>("an IPv4 address", parseIPv4, formatIp).nullable(),
            ipv6: z.string().exactOptional(),
          }),
        )
        .readonly(),
      networks: z
        .array(asText("a prefix", parsePrefix, formatPrefix))
        .readonly()
        .exactOptional(),
    }),
  )
  .readonly();

/** A `Quorum` in a plan file. */
export const quorumSchema = z.strictObject({
  kind: z.enum(["corosync", "ceph"]),
  name: z.string(),
  file: z.string(),
  members: z.array(z.strictObject({ ...named, votes: count })).readonly(),
  spareVotes: count,
  links,
  target: links.exactOptional(),
  hasFixedLink: z.literal(true).exactOptional(),
  hasHa: z.boolean().nullable(),
  movesIn: count.min(1).exactOptional(),
  stopsHa: z.literal(true).exactOptional(),
});
