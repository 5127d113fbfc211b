import { z } from "zod";
import { DOTTED_QUAD, LENGTH, text, VALUES } from "#formats/document/index.js";
import { FLANNEL_BACKENDS, HOLDER_PROGRAMS } from "#model/index.js";
import { parseCidr, parseIPv4 } from "#model/ip/index.js";
import { parseForwarded } from "./forwarded-network.js";
import { EXPECTED } from "./messages.js";

const { link, address, network } = VALUES;
const withLength = text((value) => parseCidr(value) !== null, EXPECTED.cidr, `^${DOTTED_QUAD}/${LENGTH}$`);
const maybeLength = text(
  (value) => parseCidr(value) !== null || parseIPv4(value) !== null,
  EXPECTED.addressOrCidr,
  `^${DOTTED_QUAD}(/${LENGTH})?$`,
);
const name = z.string().min(1);
const route = z.string().min(1);

function oneOrMore<T extends z.ZodType>(one: T): z.ZodUnion<readonly [T, z.ZodArray<T>]> {
  return z.union([one, z.array(one).min(1)]);
}

const renumber = z.union([
  z.strictObject({ from: maybeLength, to: maybeLength }),
  z.record(name, maybeLength).refine((value) => Object.keys(value).length > 0, { error: EXPECTED.renumber }),
]);

const entry = z.strictObject({
  hosts: oneOrMore(name)
    .optional()
    .describe("Who: all, role=node, cluster=NAME, segment=NAME, names of hosts, or a list of these."),
  cluster: name
    .optional()
    .describe("The cluster whose back end or virtual address changes; stands in the place of hosts."),
  link: oneOrMore(link).optional().describe("Only these links of each host."),
  segment: name.optional().describe("Only the link of each host that is plugged into this segment."),
  within: network.optional().describe("Only the addresses of each host that lie in this network."),
  renumber: renumber.optional().describe("New addresses: from one network into another, or host by host."),
  prefix: z.int().min(1).max(32).optional().describe("The prefix length of the addresses."),
  addresses: z
    .strictObject({
      remove: z.array(maybeLength).min(1).optional(),
      add: z.array(withLength).min(1).optional(),
    })
    .optional(),
  gateway: z
    .union([address, z.literal("none")])
    .optional()
    .describe("The default gateway; none takes the default route away."),
  onlink: z
    .boolean()
    .optional()
    .describe("Whether the gateway is taken to be on the link; with gateway only."),
  routes: z
    .strictObject({ remove: z.array(route).min(1).optional(), add: z.array(route).min(1).optional() })
    .optional()
    .describe("Static routes, written as behind `ip route add`: 10.20.0.0/16 via 10.0.0.1 onlink."),
  mtu: z.int().min(68).max(65535).optional().describe("Bytes of payload of the links."),
  flannelBackend: z.enum(FLANNEL_BACKENDS).optional().describe("The back end of flannel; with cluster only."),
  vip: address.optional().describe("A virtual address for the control plane; with cluster only."),
  vipHolder: z
    .enum(HOLDER_PROGRAMS)
    .optional()
    .describe("What keeps it on one server; keepalived where this is missing."),
});

const forwarded = text(
  (value) => parseForwarded(value) !== null,
  EXPECTED.forwarded,
  `^(default|${DOTTED_QUAD}/${LENGTH})( +via +${DOTTED_QUAD})?$`,
);

const router = z.strictObject({
  forwards: oneOrMore(forwarded).describe(
    "What it passes on: default for the internet, and each other network by name; with `via` where the next hop is a host of the fleet.",
  ),
  answers: z
    .boolean()
    .optional()
    .describe("Whether it answers an echo request; it does where this is missing."),
});

/** The shape of a change file, version 1. */
export const changeSchema = z
  .strictObject({
    $schema: z.string().optional(),
    version: z.literal(1),
    changes: z.array(entry).min(1),
    routers: z
      .record(maybeLength, router)
      .optional()
      .describe("What is known of routers that nobody logs in to, by the address that hosts send to."),
  })
  .meta({
    title: "Pointsman change file",
    description: "What is to be different in the network of a fleet, in the operator's terms.",
  });

/** A change file whose shape is right. */
export type ChangeDocument = z.infer<typeof changeSchema>;
/** One item of `changes`. */
export type EntryDocument = ChangeDocument["changes"][number];
