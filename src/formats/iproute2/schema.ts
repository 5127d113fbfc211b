import { z } from "zod";
import {
  COMPONENT_NAMES,
  COMPONENT_STATES,
  FLANNEL_ANNOTATIONS,
  FLANNEL_BACKENDS,
  isFlannelPattern,
  linkName,
} from "#model/index.js";
import { parseIp, parseIpPrefix } from "#model/ip/index.js";
import { nameLinkWord, nameRouteType } from "./numeric-names.js";
import { hostSettingSchema } from "./settings-schema.js";

/** `ip` prints some numbers as strings, which ones depends on its version. */
const text = z.union([z.string(), z.number()]).transform(String);
const flags = z.array(z.string()).default([]);
const vlanId = z.number().int().min(0).max(4095);

const linkDetails = z.object({
  info_kind: z.string().optional(),
  info_data: z
    .looseObject({
      id: z.number().optional(),
      protocol: z.string().optional(),
      mode: z.string().optional(),
      type: z.string().optional(),
      vlan_filtering: z.number().optional(),
      nf_call_iptables: z.number().optional(),
      nf_call_ip6tables: z.number().optional(),
      local: z.string().optional(),
      local6: z.string().optional(),
      link: z.string().optional(),
      port: z.number().optional(),
      table: z.number().optional(),
      learning: z.boolean().optional(),
      /** The `DF` setting of a tunnel's outer packet: `unset`, `set` or `inherit`. */
      df: z.string().optional(),
    })
    .optional(),
  info_slave_kind: z.string().optional(),
  info_slave_data: z
    .looseObject({ hairpin: z.boolean().optional(), perm_hwaddr: z.string().optional() })
    .optional(),
});

/** One element of `addr_info` in `ip -j addr show`. */
export const addressSchema = z.object({
  family: z.string(),
  local: z.string(),
  address: z.string().optional(),
  prefixlen: z.number(),
  broadcast: z.string().optional(),
  scope: text,
  secondary: z.boolean().default(false),
  noprefixroute: z.boolean().default(false),
  /** It has a lifetime: a router or a lease gave it. */
  dynamic: z.boolean().optional(),
  temporary: z.boolean().optional(),
  deprecated: z.boolean().optional(),
  tentative: z.boolean().optional(),
  dadfailed: z.boolean().optional(),
  /** Who added it; only newer versions print that. */
  protocol: text.optional(),
});

/** One element of `ip -j -d addr show`; keys that are not named here are kept, because each is one more attribute. */
export const linkSchema = z.looseObject({
  ifname: z.string(),
  flags,
  mtu: z.number(),
  max_mtu: z.number().optional(),
  link_type: z.string().overwrite(nameLinkWord).optional(),
  address: z.string().optional(),
  permaddr: z.string().optional(),
  master: z.string().optional(),
  link: z.string().nullable().optional(),
  link_netnsid: z.number().optional(),
  /** Printed only with `-d`, for every link: tells whether a missing `linkinfo` means "plain". */
  promiscuity: z.number().optional(),
  linkinfo: linkDetails.optional(),
  addr_info: withoutEmpty(addressSchema).default([]),
});

const nextHopSchema = z.object({
  gateway: z.string().optional(),
  via: z.object({ family: z.string(), host: z.string() }).optional(),
  dev: z.string().optional(),
  flags,
});

/** One element of `ip -j -d route show table all`. */
export const routeSchema = nextHopSchema.extend({
  type: z.string().overwrite(nameRouteType).default("unicast"),
  dst: z.string(),
  table: text.optional(),
  protocol: text.default("boot"),
  scope: text.default("global"),
  prefsrc: z.string().optional(),
  metric: z.number().default(0),
  tos: text.optional(),
  pref: z.string().optional(),
  /** Only IPv6 routes can depend on the source. */
  from: z.string().optional(),
  encap: z.string().optional(),
  metrics: z.array(z.unknown()).default([]),
  nhid: text.optional(),
  /** The realms. */
  flow: z.unknown().optional(),
  nexthops: withoutEmpty(nextHopSchema).default([]),
});

/** One element of `ip -j rule show`; keys that are not named here are kept, because each is one more selector. */
export const ruleSchema = z.looseObject({
  priority: z.number(),
  not: z.null().optional(),
  src: z.string().default("all"),
  srclen: z.number().optional(),
  dst: z.string().optional(),
  dstlen: z.number().optional(),
  iif: z.string().optional(),
  oif: z.string().optional(),
  fwmark: text.optional(),
  fwmask: text.optional(),
  table: text.optional(),
  action: z.string().overwrite(nameRouteType).optional(),
  suppress_prefixlen: z.number().optional(),
});

/** One element of `ip -j neigh show` and of `ip -j neigh show proxy`. */
export const neighbourSchema = z.object({
  dst: z.string(),
  dev: z.string(),
  lladdr: z.string().optional(),
  state: z.array(z.string()).default([]),
  proxy: z.null().optional(),
});

/** One element of `bridge -j fdb show`. */
export const fdbSchema = z.object({
  mac: z.string(),
  ifname: z.string(),
  dst: z.string().optional(),
  vlan: z.number().optional(),
  master: z.string().optional(),
  state: z.string().default(""),
  flags,
});

/** One element of `bridge -j vlan show`. */
export const portVlansSchema = z.object({
  ifname: z.string(),
  vlans: z.array(z.object({ vlan: vlanId, vlanEnd: vlanId.optional(), flags })).default([]),
});

/** `wiring.json`. */
export const wiringSchema = z.object({
  segments: z.record(
    z.string(),
    z.array(
      z.tuple([z.string(), z.string(), z.int().min(1).max(4094).optional(), z.literal("native").optional()]),
    ),
  ),
});

function parsedText<T>(parse: (text: string) => T | null, message: string): z.ZodType<T, string> {
  return z.string().transform((text, context) => {
    const value = parse(text);
    if (value !== null) return value;
    context.addIssue({ code: "custom", message });
    return z.NEVER;
  });
}

/** An address of either family. */
export const addressText = parsedText(parseIp, "expected an IP address");
const networkText = parsedText(parseIpPrefix, "expected a network");

/** etcd.json: facts about an embedded etcd member that iproute2 cannot provide. */
export const etcdSchema = z.object({
  /** The address at which the other members connect to this one. */
  peer: addressText,
});

/** etcd-health.json: the health that the member reported. */
export const etcdHealthSchema = z.object({
  hasLeader: z.boolean(),
  isLeader: z.boolean(),
  activePeers: z.number().int().min(0),
});

/** dns.json. */
export const dnsSchema = z.object({
  servers: z.array(z.object({ address: z.string(), answers: z.boolean() })),
});

const nodeMove = z.object({ oldIp: addressText, newIp: addressText });

const ownersOfFamily = {
  podNetworks: z.array(networkText),
  statedPodRoutes: z.array(networkText).exactOptional(),
  announced: z.object({ link: z.string().transform(linkName), ip: addressText }).nullable(),
  nodeIp: addressText.exactOptional(),
};

/** owners.json: the software that manages parts of this host's network. */
export const ownersSchema = z.object({
  service: z.string().nullable(),
  ...ownersOfFamily,
  tunnelNetworks: z.array(networkText).exactOptional(),
  virtualAddresses: z.array(addressText),
  podMtu: z.number().int().positive().exactOptional(),
  moves: z
    .object({ own: nodeMove, second: nodeMove.exactOptional(), servers: z.array(nodeMove) })
    .exactOptional(),
  serversAt: z.enum(["old", "new"]).exactOptional(),
  configFile: z
    .string()
    .regex(/^\/[^\n]+$/)
    .exactOptional(),
  flannelPod: z
    .object({
      configMap: z.string().regex(/^[a-z0-9][a-z0-9-]*\/[a-z0-9][a-z0-9.-]*$/),
      mtu: z.number().int().positive().exactOptional(),
    })
    .exactOptional(),
  settings: hostSettingSchema.exactOptional(),
  ipv6: z.object(ownersOfFamily).exactOptional(),
  isIpv6First: z.literal(true).exactOptional(),
});

/** elected.json: the addresses that a program may give this host. */
export const electedSchema = z.array(
  z.object({
    ip: addressText,
    program: z.enum(["keepalived", "kube-vip"]).exactOptional(),
    isStaticPod: z.literal(true).exactOptional(),
    isAlone: z.literal(true).exactOptional(),
  }),
);

/** An array of `element` in which the empty objects of old `ip` versions are left out. */
export function withoutEmpty<T extends z.ZodType>(element: T): z.ZodType<z.output<T>[], unknown> {
  return z.preprocess(dropEmpty, z.array(element));
}

function dropEmpty(value: unknown): unknown {
  return Array.isArray(value) ? value.filter((entry) => !isEmptyObject(entry)) : value;
}

function isEmptyObject(value: unknown): boolean {
  return (
    typeof value === "object" && value !== null && !Array.isArray(value) && Object.keys(value).length === 0
  );
}

/** One link as `ip` prints it. */
export type RawLink = z.output<typeof linkSchema>;
/** One address as `ip` prints it. */
export type RawAddress = z.output<typeof addressSchema>;
/** One route as `ip` prints it. */
export type RawRoute = z.output<typeof routeSchema>;
/** One rule as `ip` prints it. */
export type RawRule = z.output<typeof ruleSchema>;
/** One neighbour as `ip` prints it. */
export type RawNeighbour = z.output<typeof neighbourSchema>;
/** The VLANs of one port as `bridge` prints them. */
export type RawPortVlans = z.output<typeof portVlansSchema>;
/** One forwarding entry as `bridge` prints it. */
export type RawFdbEntry = z.output<typeof fdbSchema>;

/** listening.json. */
export const listeningSchema = z.object({ tcp: z.array(z.number()) });

const tcpPort = z.int().min(1).max(65_535);

/** `components.json`. */
export const componentsSchema = z.array(
  z.object({
    name: z.enum(COMPONENT_NAMES),
    state: z.enum(COMPONENT_STATES),
    pid: z.int().min(1).exactOptional(),
    port: tcpPort.exactOptional(),
    endpointPort: tcpPort.exactOptional(),
    nodeIp: z.ipv4().exactOptional(),
    isService: z.literal(true).exactOptional(),
    nodeIpv6: z.ipv6().exactOptional(),
    movedTo: z
      .string()
      .regex(/^\/[!-~]+$/)
      .exactOptional(),
  }),
);

/** `cni.json`. */
export const cniSchema = z.object({ bridge: z.string().transform(linkName), mtu: z.int().exactOptional() });

/** `pod-network.json`, which only plans have. */
export const podNetworkSchema = z.object({
  name: z.string(),
  origin: z.string(),
  modes: z.array(z.string()),
  isPartlyRead: z.literal(true).exactOptional(),
  ports: z.record(z.string(), z.int()).exactOptional(),
  mtu: z.int().exactOptional(),
  detection: z.string().exactOptional(),
  devices: z.array(z.string()).exactOptional(),
  sources: z.array(z.string()).exactOptional(),
});

const flagValues = z.array(z.string().min(1)).exactOptional();

/** `flannel.json`. */
export const flannelSchema = z.object({
  daemonSet: z
    .object({
      namespace: z.string(),
      name: z.string(),
      selector: z.string(),
      flags: z
        .object({
          iface: flagValues,
          "iface-regex": z.array(z.string().refine(isFlannelPattern)).exactOptional(),
          "iface-can-reach": flagValues,
          "public-ip": flagValues,
          "public-ipv6": flagValues,
        })
        .exactOptional(),
      configMap: z.string().exactOptional(),
      backend: z.enum(FLANNEL_BACKENDS).exactOptional(),
      mtu: z.number().int().positive().exactOptional(),
      routesDirectly: z.literal(true).exactOptional(),
      enablesIpv6: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  nodes: z.array(
    z.object({
      name: z.string(),
      addresses: z.array(z.string()),
      annotations: z.partialRecord(z.enum(FLANNEL_ANNOTATIONS), z.string()),
    }),
  ),
});

/** `resolver.json`. */
export const resolverSchema = z.object({ isGenerated: z.boolean(), text: z.string() });
