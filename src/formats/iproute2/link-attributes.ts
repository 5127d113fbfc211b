import { wordSet } from "#formats/reading/index.js";
import {
  ATTRIBUTE_RULES,
  attributeOf,
  attributesWhere,
  fitsMode,
  isOfPort,
  type Link,
  readAttributes,
  scopeOf,
  withAttributes,
  wordOf,
} from "#model/index.js";
import { linkSchema, type RawLink } from "./schema.js";

type Fields = Readonly<Record<string, unknown>>;
type Stated = readonly (readonly [string, string])[];

/**
 * Keys that are not attributes, by scope: fields of `Link` itself, counters and timers, protocol state, and offload limits, which
 * follow the ports. Every other key is an attribute, whether or not it is known here.
 */
const NO_ATTRIBUTES: Readonly<Record<string, ReadonlySet<string>>> = {
  link: wordSet(`ifindex ifname flags mtu master link link_index link_netnsid link_type address permaddr broadcast linkinfo addr_info
    operstate linkmode promiscuity allmulti min_mtu max_mtu num_tx_queues num_rx_queues stats stats64 netns-immutable netns_immutable
    gso_max_size gso_max_segs gso_ipv4_max_size tso_max_size tso_max_segs gro_max_size gro_ipv4_max_size inet6_addr_gen_mode`),
  bond: wordSet("mode active_slave ad_info"),
  bond_slave:
    wordSet(`state mii_status link_failure_count perm_hwaddr ad_aggregator_id ad_actor_oper_port_state
    ad_actor_oper_port_state_str ad_partner_oper_port_state ad_partner_oper_port_state_str actor_port_prio`),
  bridge:
    wordSet(`vlan_filtering bridge_id root_id root_port root_path_cost topology_change topology_change_detected hello_timer
    tcn_timer topology_change_timer gc_timer mcast_hash_elasticity fdb_n_learned`),
  bridge_slave:
    wordSet(`state id no designated_port designated_cost bridge_id root_id hold_timer message_age_timer
    forward_delay_timer topology_change_ack config_pending group_fwd_mask_str mcast_n_groups`),
  vlan: wordSet("protocol id flags"),
  vxlan: wordSet("id local link port learning localbypass"),
};

/** The kinds of link that a plan can delete and create again. */
const CREATED = wordSet("bond bridge vlan vxlan dummy");

/** For each kind, the key whose presence shows that the output includes all options. Busybox and older plan files lack it. */
const PROOF: Readonly<Record<string, string>> = { bond: "miimon", bridge: "stp_state" };

/** Adds the attributes that `ip -d -j` prints beyond the model's fields, limited to those that a plan can destroy. */
export function addAttributes(link: Link, raw: RawLink): Link {
  const { kind } = link.type;
  const { info_data: own = {}, info_slave_kind: master, info_slave_data: port = {} } = raw.linkinfo ?? {};
  const lacksOptions = isUnread(kind, own);
  const stated = [
    ...(CREATED.has(kind) && !lacksOptions ? [...ofLink(raw), ...ofKind(link, own)] : []),
    ...(master === "bridge" || master === "bond" ? ofPort(master, port) : []),
    ...lowerOf(link, raw),
  ];
  const read = withAttributes(link, readAttributes(stated));
  return lacksOptions ? { ...read, hasUnreadAttributes: true } : read;
}

function isUnread(kind: string, own: Fields): boolean {
  const proof = PROOF[kind];
  return proof !== undefined && !(proof in own);
}

function ofLink(raw: RawLink): Stated {
  const flags = { promisc: raw.flags.includes("PROMISC"), allmulticast: raw.flags.includes("ALLMULTI") };
  const hasOwnQueue = raw["qdisc"] !== "noqueue" && raw["qdisc"] !== "noop";
  // `ip -N` prints the default group by its number.
  const group = raw["group"] === "0" ? null : raw["group"];
  return ofScope("link", { ...flags, ...raw, group, qdisc: hasOwnQueue ? raw["qdisc"] : null });
}

function ofKind({ type }: Link, own: Fields): Stated {
  const listed = own["flags"];
  const flags = Array.isArray(listed) ? listed.map((flag) => [String(flag).toLowerCase(), true]) : [];
  const all = { ...own, ...(Array.isArray(listed) && { reorder_hdr: false }), ...Object.fromEntries(flags) };
  const isBound = type.kind === "vxlan" && type.local !== null;
  return ofScope(type.kind, isBound ? { ...all, local6: null } : all).filter(([name]) =>
    fitsMode(type, name),
  );
}

/** The costs that the kernel gives a port by its speed; net/bridge/br_if.c, port_cost. */
const COSTS = wordSet("1 2 3 4 5 19 100");

/** `ip` prints a cost for every port, with its state; a plan file has one only if it was set. */
function ofPort(master: string, port: Fields): Stated {
  const isAutomatic = "state" in port && COSTS.has(String(port["cost"]));
  return ofScope(`${master}_slave`, isAutomatic ? { ...port, cost: null } : port);
}

/** Macvlans and similar links are deleted with their lower link; for a veth, `link` is its peer. */
function lowerOf({ type }: Link, { link, link_netnsid: elsewhere, linkinfo, promiscuity }: RawLink): Stated {
  const isUpper = typeof link === "string" && elsewhere === undefined && promiscuity !== undefined;
  return isUpper && type.kind !== "vlan" && linkinfo?.info_kind !== "veth" ? [["link.link", link]] : [];
}

function ofScope(scope: string, fields: Fields): Stated {
  return Object.entries(fields).flatMap(([key, value]) => {
    const name = `${scope}.${key}`;
    const isUnset = value === null || value === undefined || (!ATTRIBUTE_RULES.has(name) && isZero(value));
    return isUnset || NO_ATTRIBUTES[scope]?.has(key) ? [] : [[name, textOf(value)] as const];
  });
}

/** The default of an attribute that is newer than this program is taken to be zero, as it is for nearly all. */
function isZero(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.values(value).every(isZero);
  return value === false || value === 0 || value === "0" || value === "";
}

function textOf(value: unknown): string {
  if (typeof value === "boolean") return value ? "on" : "off";
  if (Array.isArray(value)) return value.map(textOf).join(",");
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

/** A link's attributes in the form that `addAttributes` reads: at the top level, in `info_data`, and for a port. */
export function renderAttributes(link: Link): Readonly<Record<"top" | "own" | "port", Fields>> {
  const { kind } = link.type;
  const proof = link.hasUnreadAttributes ? undefined : PROOF[kind];
  const state = link.bondState && { "bond_slave.state": link.bondState.toUpperCase() };
  const port = { ...attributesWhere(link, isOfPort), ...state };
  const [first] = Object.keys(port);
  const inScope = (scope: string): Fields =>
    fieldsOf(attributesWhere(link, (name) => scopeOf(name) === scope));
  return {
    top: inScope("link"),
    own: { ...(proof && { [proof]: Number(attributeOf(link, `${kind}.${proof}`)) }), ...inScope(kind) },
    port:
      first === undefined
        ? {}
        : { info_slave_kind: scopeOf(first).replace("_slave", ""), info_slave_data: fieldsOf(port) },
  };
}

function fieldsOf(attributes: Readonly<Record<string, string>>): Fields {
  const jsonOf = (text: string): unknown => {
    if (text === "on" || text === "off") return text === "on";
    return /^(?:0|[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
  };
  return Object.fromEntries(
    Object.entries(attributes).map(([name, text]) => [
      name.slice(name.indexOf(".") + 1),
      name === "link.link" ? text : jsonOf(text),
    ]),
  );
}

/** An element of `addr.json` as it is rendered if the state of a bond's port is not known. */
export function withoutBondState(element: unknown): unknown {
  const linkinfo = linkSchema.safeParse(element).data?.linkinfo;
  const { info_slave_kind: master, info_slave_data: { state, ...port } = {}, ...own } = linkinfo ?? {};
  if (master !== "bond" || state === undefined) return element;
  const rest = Object.keys(port).length === 0 ? own : { ...linkinfo, info_slave_data: port };
  return { ...Object(element), linkinfo: Object.keys(rest).length === 0 ? undefined : rest };
}

/** The `ip link` arguments that set an attribute of a link. */
export function attributeWords(link: string, attribute: string, value: string): readonly string[] {
  // `ip` rejects an empty name or list. A name that is not a port leaves a bond without a primary.
  const none = attribute === "bond.primary" ? link : ",";
  return [wordOf(attribute), value === "" ? none : value];
}
