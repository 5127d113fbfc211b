import { z } from "zod";

const attributes = z.record(z.string(), z.unknown());

/** What `ip -d -j`, `bridge -j vlan` and /proc/sys say of a host. */
export const hostStateSchema = z.object({
  links: z.array(
    z.looseObject({
      ifname: z.string(),
      linkinfo: z.looseObject({ info_data: attributes.optional() }).optional(),
      addr_info: z.array(z.looseObject({ local: z.string(), prefixlen: z.number(), scope: z.string() })),
    }),
  ),
  routes: z.array(z.looseObject({ dst: z.string() })),
  rules: z.array(attributes),
  vlans: z.array(z.looseObject({ ifname: z.string() })),
  sysctls: z.record(z.string(), z.string()),
});

export type HostState = z.infer<typeof hostStateSchema>;

/** One attribute in which two states differ; undefined if a state lacks it. */
export interface Difference {
  /** Such as `link br0 mtu`. */
  readonly fact: string;
  readonly found: string | undefined;
  readonly wanted: string | undefined;
}

/** Attributes that the kernel numbers, counts or elects by itself. All others are compared, even unknown ones. */
const OF_THE_KERNEL = new Set([
  ...["ifindex", "link_index", "link_netnsid", "operstate", "no", "id.port", "ad_info"],
  ...["bridge_id", "root_id", "designated_port", "designated_cost", "config_pending", "topology_change_ack"],
  ...["topology_change", "topology_change_detected", "state", "tentative"],
  ...["active_slave", "mii_status", "link_failure_count", "ad_aggregator_id"],
  // No command sets them: a bridge or bond works them out from its ports whenever one joins (br_set_gso_limits, bond_compute_features).
  ...["tso_max_size", "tso_max_segs"],
  // No site states the cost of a bridge port. It follows the speed that a bond reports at the moment of its carrier (br_port_carrier_check).
  "cost",
]);
const OF_THE_KERNEL_BY_FORM = /_timer$|^ad_(actor|partner)_oper_/;
const CARRIER_FLAGS = new Set(["LOWER_UP", "NO-CARRIER", "M-DOWN", "linkdown"]);

/** Plans add some IPv6 addresses without duplicate address detection, so that they work at once. The flag has no effect after that. */
const OF_THE_PLAN = "nodad";

/** flannel's part, which the pod probes check. */
const POD_NETWORK =
  /^\w+ (flannel\.1|cni0|veth-standin)[ .]|^route \w+ 10\.42\.| dev (flannel\.1|cni0|veth-standin)\b/;

/** All differences. A link, address or route missing from one state counts as one. */
export function compareStates(found: HostState, wanted: HostState): readonly Difference[] {
  const [ours, theirs] = [factsOf(found), factsOf(wanted)];
  const differences = [...new Set([...ours.keys(), ...theirs.keys()])]
    .filter((fact) => ours.get(fact) !== theirs.get(fact) && !POD_NETWORK.test(`${fact} `))
    .map((fact) => ({ fact, found: ours.get(fact), wanted: theirs.get(fact) }));
  const absent = differences.filter((each) => each.found === "there" || each.wanted === "there");
  return differences.filter(({ fact }) => !absent.some((whole) => fact.startsWith(`${whole.fact} `)));
}

/** The addresses that other hosts can reach, without prefix lengths. */
export function addressesOf({ links }: HostState): readonly string[] {
  return links
    .filter(({ ifname }) => ifname !== "wan")
    .flatMap((link) => link.addr_info.filter(({ scope }) => scope === "global").map(({ local }) => local));
}

function factsOf(state: HostState): ReadonlyMap<string, string> {
  const facts = new Map<string, string>();
  const add = (name: string, values: object): void => {
    facts.set(name, "there");
    for (const [key, value] of flatten(values)) facts.set(`${name} ${key}`, value);
  };
  for (const { addr_info: addresses, ...link } of withCountsOfBonds(state.links)) {
    // A link gets its queueing discipline when it is first set up, and keeps it.
    add(`link ${link.ifname}`, link["qdisc"] === "noop" ? { ...link, qdisc: "noqueue" } : link);
    // Link-local addresses of IPv6 follow from the MAC address and the carrier.
    for (const address of addresses.filter(({ local }) => !local.startsWith("fe80:")))
      add(`address ${link.ifname} ${address.local}/${address.prefixlen}`, address);
  }
  for (const route of state.routes.filter(({ dst }) => !/^(fe80|ff00):/.test(dst))) {
    const { table, dst, gateway, dev, metric = 0 } = route;
    add(
      `route ${table} ${dst}${gateway === undefined ? "" : ` via ${gateway}`} dev ${dev} metric ${metric}`,
      route,
    );
  }
  // systemd-networkd labels its rules `static`, and a plan does not. No lookup reads the label.
  for (const { protocol: _, ...rule } of state.rules) add(`rule ${JSON.stringify(rule)}`, {});
  for (const { ifname, vlans } of state.vlans) facts.set(`link ${ifname} vlans`, JSON.stringify(vlans));
  for (const [key, value] of Object.entries(state.sysctls))
    facts.set(key.replace(/^(.*)\.(\w+)$/, "link $1 sysctl.$2"), value);
  return facts;
}

/** A bond passes these counts on to the port that it has elected (bond_set_promiscuity): only their sum over its ports is compared. */
function withCountsOfBonds(links: HostState["links"]): HostState["links"] {
  const isPort = z.object({ linkinfo: z.object({ info_slave_kind: z.literal("bond") }) });
  const ports = links.filter((link) => isPort.safeParse(link).success);
  return links.map((link) => {
    if (!ports.includes(link)) return link;
    const sum = (key: string): number =>
      ports.reduce(
        (total, port) => total + (port["master"] === link["master"] ? Number(port[key] ?? 0) : 0),
        0,
      );
    return { ...link, promiscuity: sum("promiscuity"), allmulti: sum("allmulti") };
  });
}

function flatten(values: object, path = ""): readonly (readonly [string, string])[] {
  return Object.entries(values).flatMap(([key, value]): readonly (readonly [string, string])[] => {
    const name = path === "info_slave_data." && key === "id" ? "id.port" : key;
    if (OF_THE_KERNEL.has(name) || name === OF_THE_PLAN || OF_THE_KERNEL_BY_FORM.test(name)) return [];
    if (Array.isArray(value))
      return [[path + key, JSON.stringify(value.filter((flag) => !CARRIER_FLAGS.has(flag)))]];
    if (typeof value !== "object" || value === null) return [[path + key, String(value)]];
    return flatten(value, key === "linkinfo" ? "" : `${path}${key}.`);
  });
}
