import { z } from "zod";
import { hostId, linkName } from "#model/index.js";
import { formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { asText } from "./operation-schema.js";

const address = asText<Ip>("an address", parseIp, formatIp);

/** A `VrrpInstance` in a plan file. */
export const vrrpSchema = z.strictObject({
  host: asText("a host", hostId),
  link: asText("an interface", linkName).nullable(),
  addresses: z.array(address).readonly(),
  peers: z.array(address).readonly().nullable(),
  sender: address.nullable(),
});
