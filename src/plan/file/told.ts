import { z } from "zod";

/** Something that hosts are meant to be told differently, once they renew a lease, hear an advertisement or look up a name. */
export const toldSchema = z.strictObject({
  /** The first three are options of DHCP. `prefix` is advertised, and `record` is the answer for `name`. */
  kind: z.enum(["router", "dns", "search", "prefix", "record"]),
  /** The host that tells it. */
  server: z.string().min(1),
  name: z.string().min(1).exactOptional(),
  /** Addresses, domains or prefixes: all that it tells now, and all that it tells afterwards. */
  before: z.array(z.string().min(1)),
  after: z.array(z.string().min(1)),
  /** The hosts of the fleet that are known to ask it. Other machines may too. */
  hosts: z.array(z.string().min(1)),
});

/** A planned change of an option, a prefix or an answer. */
export type Told = z.infer<typeof toldSchema>;
