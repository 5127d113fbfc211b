import { z } from "zod";
import { hostSettingSchema } from "#formats/iproute2/index.js";
import { canSet, linkName, type Operation, ROUTE_TYPES, type Source } from "#model/index.js";
import { formatIp, formatPrefix, parseIp, parseIpPrefix, parseMac } from "#model/ip/index.js";

/** A model value stored as text. A value that is already text is written unchanged. */
export function asText<T>(
  what: string,
  parse: (text: string) => T | null,
  format: (value: T) => string = String,
): z.ZodType<T> {
  return z.codec(z.string(), z.any(), {
    decode: (text, { issues }) => {
      const value = parse(text);
      if (value === null)
        issues.push({ code: "custom", input: text, message: `expected ${what}, found \`${text}\`` });
      return value;
    },
    // zod also calls this for a missing optional key, and then drops the result.
    encode: (value: T | string = "") => (typeof value === "string" ? value : format(value)),
  });
}

const ip = asText("an IP address", parseIp, formatIp);
const network = asText("a prefix", parseIpPrefix, formatPrefix);
const macAddress = asText("a MAC address", parseMac);
const name = asText("an interface name", (text) => (text === "" ? null : linkName(text)));
const count = z.number().int().min(0);
const scope = z.enum(["global", "site", "link", "host", "nowhere"]);
/** Source locations are not stored. */
const source = z
  .codec(z.null().optional(), z.custom<Source | null>(), { decode: () => null, encode: () => undefined })
  .prefault(null);

/** The unknown parts of a lease. */
export const leaseSchema = z.strictObject({
  link: name,
  kind: z.enum(["wired", "uplink", "way-out", "reserved"]),
  routes: z.array(z.strictObject({ table: count, destination: network, metric: count })),
  isTried: z.literal(true).exactOptional(),
  networkRule: z.strictObject({ priority: count, table: count }).exactOptional(),
});

const linkType = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("loopback") }),
  z.strictObject({ kind: z.literal("ethernet") }),
  z.strictObject({ kind: z.literal("bridge"), isVlanAware: z.boolean() }),
  z.strictObject({ kind: z.literal("vlan"), id: count, lower: name }),
  z.strictObject({ kind: z.literal("bond"), mode: z.string() }),
  z.strictObject({ kind: z.literal("dummy") }),
  z.strictObject({
    kind: z.literal("vxlan"),
    id: count,
    local: ip.nullable(),
    lower: name.nullable(),
    port: count,
    isLearning: z.boolean(),
  }),
  z.strictObject({ kind: z.literal("vrf"), table: count }),
  z.strictObject({ kind: z.literal("other"), name: z.string() }),
]);

const portVlans = z.strictObject({
  pvid: count.nullable(),
  untagged: z.array(count),
  tagged: z.array(count),
});

const link = z.strictObject({
  name,
  type: linkType,
  mac: macAddress.nullable(),
  permanentMac: macAddress.exactOptional(),
  mtu: count,
  isUp: z.boolean(),
  hasCarrier: z.boolean(),
  master: name.nullable(),
  bondState: z.enum(["active", "backup"]).exactOptional(),
  isNoArp: z.boolean(),
  bridgeVlans: portVlans.exactOptional(),
  attributes: z.record(z.string(), z.string()).exactOptional(),
  hasUnreadAttributes: z.literal(true).exactOptional(),
  source,
});

const address = z.strictObject({
  link: name,
  ip,
  length: count.max(128),
  peer: ip.nullable(),
  broadcast: ip.nullable(),
  scope,
  isSecondary: z.boolean(),
  hasNoPrefixRoute: z.boolean(),
  origin: z.enum(["kernel", "dynamic", "temporary"]).exactOptional(),
  dad: z.enum(["tentative", "failed"]).exactOptional(),
  isDeprecated: z.literal(true).exactOptional(),
  source,
});

const routeType = z.enum(ROUTE_TYPES);

const route = z.strictObject({
  table: count,
  type: routeType,
  destination: network,
  from: network.exactOptional(),
  gateway: ip.nullable(),
  link: name.nullable(),
  metric: count,
  scope,
  preferredSource: ip.nullable(),
  nextHops: z
    .array(z.strictObject({ gateway: ip.nullable(), link: name.nullable(), isOnlink: z.boolean() }))
    .readonly()
    .exactOptional(),
  isOnlink: z.boolean(),
  isDead: z.boolean(),
  options: z.record(z.string(), z.string()).exactOptional(),
  protocol: z.string(),
  source,
});

const routeKey = z.strictObject({
  table: count,
  destination: network,
  from: network.exactOptional(),
  type: routeType.nullable(),
  gateway: ip.nullable(),
  link: name.nullable(),
  metric: count.nullable(),
  scope: scope.nullable(),
});

const ruleAction = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("lookup"), table: count, suppressPrefixLength: count.nullable() }),
  z.strictObject({ kind: z.literal("blackhole") }),
  z.strictObject({ kind: z.literal("unreachable") }),
  z.strictObject({ kind: z.literal("prohibit") }),
  z.strictObject({ kind: z.literal("l3mdev") }),
  z.strictObject({
    kind: z.literal("unmodelled"),
    text: z.string(),
    isOfVrf: z.literal(true).exactOptional(),
  }),
]);

const rule = z.strictObject({
  priority: count,
  isInverted: z.boolean(),
  from: network.nullable(),
  to: network.nullable(),
  incoming: name.nullable(),
  outgoing: name.nullable(),
  mark: z.strictObject({ value: count, mask: count }).nullable(),
  action: ruleAction,
});

const neighbour = z.strictObject({
  link: name,
  ip,
  mac: macAddress.nullable(),
  state: z.string(),
  isProxy: z.boolean(),
});

const fdbEntry = z.strictObject({
  mac: macAddress,
  link: name,
  master: name.nullable(),
  vlan: count.nullable(),
  remote: ip.nullable(),
  isPermanent: z.boolean(),
  isStatic: z.boolean().exactOptional(),
  isSticky: z.boolean().exactOptional(),
});

const announced = z.strictObject({ link: name, ip });

const settingsStep = z
  .strictObject({ from: hostSettingSchema, to: hostSettingSchema })
  .refine(({ from, to }) => from.kind === to.kind, "`from` and `to` are settings of different kinds");

/** The part of the network that other software sets up. */
const ownedPart = z.strictObject({
  links: z.array(link),
  addresses: z.array(address),
  routes: z.array(route),
  rules: z.array(rule),
  neighbours: z.array(neighbour),
  fdb: z.array(fdbEntry),
});

const ofStack = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("address-add"), address }),
  z.strictObject({
    kind: z.literal("address-delete"),
    link: name,
    ip,
    length: count.max(128),
    peer: ip.nullable(),
  }),
  z.strictObject({ kind: z.literal("route-add"), route }),
  z.strictObject({ kind: z.literal("route-append"), route }),
  z.strictObject({ kind: z.literal("route-replace"), route }),
  z.strictObject({ kind: z.literal("route-delete"), route: routeKey }),
  z.strictObject({ kind: z.literal("rule-add"), rule }),
  z.strictObject({ kind: z.literal("rule-delete"), rule }),
  z.strictObject({ kind: z.literal("neighbour-replace"), neighbour }),
  z.strictObject({ kind: z.literal("neighbour-delete"), link: name, ip, isProxy: z.boolean() }),
  z.strictObject({ kind: z.literal("neighbour-flush"), link: name.nullable() }),
  z.strictObject({ kind: z.literal("route-cache-flush") }),
  z.strictObject({ kind: z.literal("address-wait"), link: name, ip }),
  z.strictObject({ kind: z.literal("address-change"), address }),
  z.strictObject({ kind: z.literal("sysctl"), key: z.string().min(1), value: z.number().int() }),
]);

/** Reads and writes one kernel operation in a plan file: addresses and prefixes as text, no source locations. */
const simulated = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("link-add"), link }),
  z.strictObject({ kind: z.literal("link-delete"), link: name }),
  z.strictObject({ kind: z.literal("link-up"), link: name }),
  z.strictObject({ kind: z.literal("link-down"), link: name }),
  z.strictObject({ kind: z.literal("link-mtu"), link: name, mtu: count }),
  z.strictObject({ kind: z.literal("link-mac"), link: name, mac: macAddress }),
  z.strictObject({ kind: z.literal("link-master"), link: name, master: name.nullable() }),
  z
    .strictObject({ kind: z.literal("link-set"), link: name, attribute: z.string(), value: z.string() })
    .refine(
      ({ attribute, value }) => canSet(attribute, value),
      "no command sets this attribute to this value",
    ),
  ...ofStack.options,
  z.strictObject({ kind: z.literal("ipv6"), operation: ofStack }),
  z.strictObject({ kind: z.literal("cutover-begin") }),
  z.strictObject({ kind: z.literal("cutover-end"), links: z.array(name), awaitsOwner: z.boolean() }),
  z.strictObject({ kind: z.literal("fdb-append"), entry: fdbEntry }),
  z.strictObject({ kind: z.literal("fdb-delete"), entry: fdbEntry }),
  z.strictObject({ kind: z.literal("fdb-flush"), link: name }),
  z.strictObject({
    kind: z.literal("bridge-vlan-add"),
    link: name,
    vlan: count,
    lastVlan: count,
    isPvid: z.boolean(),
    isUntagged: z.boolean(),
    isSelf: z.boolean(),
  }),
  z.strictObject({
    kind: z.literal("bridge-vlan-delete"),
    link: name,
    vlan: count,
    lastVlan: count,
    isSelf: z.boolean(),
  }),
  z.strictObject({ kind: z.literal("etcd-peer"), ip }),
  z.strictObject({
    kind: z.literal("etcd-certificates"),
    oldIp: ip,
    newIp: ip,
    names: z.enum(["old", "both"]),
  }),
  z.strictObject({
    kind: z.literal("etcd-urls"),
    oldIp: ip,
    newIp: ip,
    names: z.enum(["old", "both", "new"]),
  }),
  z.strictObject({ kind: z.literal("etcd-restart"), ip }),
  z.strictObject({ kind: z.literal("address-last"), address, routes: z.array(route) }),
  z.strictObject({
    kind: z.literal("owner-acts"),
    service: z.string().min(1).nullable(),
    isRestart: z.boolean(),
    isLease: z.literal(true).exactOptional(),
    keepsFiles: z.literal(true).exactOptional(),
    etcdPeer: ip.exactOptional(),
    nodeIp: ip.exactOptional(),
    serversAt: z.enum(["old", "new"]).exactOptional(),
    settings: settingsStep.exactOptional(),
    announced: announced.nullable(),
    expected: ownedPart,
    ipv6: z
      .strictObject({ nodeIp: ip.exactOptional(), announced: announced.nullable(), expected: ownedPart })
      .exactOptional(),
  }),
]) satisfies z.ZodType<Operation>;

/** Listed for readers of the file. It follows from the other operations, so a run also does it for a plan that predates it. */
const secondRestart = z.strictObject({
  kind: z.literal("second-restart"),
  isRestart: z.literal(true),
  nodeIp: ip,
});

/** What a step lists. */
export const operationSchema: z.ZodType<Operation | z.infer<typeof secondRestart>> = z.discriminatedUnion(
  "kind",
  [...simulated.options, secondRestart],
);
