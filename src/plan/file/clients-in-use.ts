import { z } from "zod";

const ip = z.union([z.ipv4(), z.ipv6()]);

/** A machine that was connected to a port of a host. The gate of a guarded phase simulates a new connection. */
export const clientInUseSchema = z.strictObject({
  host: z.string().min(1),
  client: ip,
  server: ip,
  port: z.strictObject({ protocol: z.enum(["tcp", "udp"]), number: z.int().min(1).max(65_535) }),
  /** Only for SSH. `login`: Pointsman's own. `session`: the one in which it ran on that host. */
  wayIn: z.enum(["login", "session", "recorded"]).exactOptional(),
});

/** A client whose connection a guarded step must keep possible. */
export type ClientInUse = z.infer<typeof clientInUseSchema>;
