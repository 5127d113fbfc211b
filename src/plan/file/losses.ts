import { z } from "zod";

/** Packets that work now and that the change affects. The networks are the smallest named ones that hold them. */
export const packetLossSchema = z.strictObject({
  /** `unsure`: they go where they are not known to get through. `interrupted`: they are lost only while the change runs. */
  effect: z.enum(["lost", "unsure", "new-source", "interrupted"]),
  /** The senders; for `pods` their nodes; for `others` the hosts that the packets enter first. */
  hosts: z.array(z.string()),
  /** `others`: guests and machines that the fleet file does not list. */
  sender: z.enum(["host", "pods", "others"]),
  /** The networks of `others`. */
  sources: z.array(z.string()).exactOptional(),
  to: z.array(z.string()),
  /** Such as `icmp`, `tcp/2049` or `udp/1-52`; missing: all. */
  ports: z.array(z.string()).exactOptional(),
});

/** Ports that a bridge no longer joins to its guests and its other ports. */
export const frameLossSchema = z.strictObject({
  host: z.string(),
  bridge: z.string(),
  ports: z.array(z.string()),
  /** As in `20 30-39`; missing if untagged guests are affected too. */
  vlans: z.string().exactOptional(),
});
