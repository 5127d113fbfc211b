import { z } from "zod";

/** A TCP port that a host had connected to when it was read. The gates connect to it too. */
export const peerInUseSchema = z.strictObject({
  host: z.string().min(1),
  address: z.union([z.ipv4(), z.ipv6()]),
  port: z.int().min(1).max(65_535),
});

/** A peer that the gates connect to. */
export type PeerInUse = z.infer<typeof peerInUseSchema>;

/** No host connects to more peers in a run. */
export const MAX_PEERS_IN_USE = 8;
