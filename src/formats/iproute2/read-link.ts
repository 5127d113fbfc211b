import type { HostId, Link, LinkType, Segment, Source } from "#model/index.js";
import { linkName, segmentId } from "#model/index.js";
import { parseIp, parseMac } from "#model/ip/index.js";
import { addAttributes } from "./link-attributes.js";
import { nameLinkWord } from "./numeric-names.js";
import type { RawLink } from "./schema.js";

/** What must be known of the other links to tell the type of one. */
export interface LinkSurroundings {
  /** The output has the details of `-d`; without them a link's type is a guess or unknown. */
  readonly hasDetails: boolean;
  /** The plan files of earlier versions have no IPv6 addresses, and hold a tunnel's IPv6 end as an attribute. */
  readonly hasIpv6: boolean;
  readonly masters: ReadonlySet<string>;
  /** The `active_slave` of each bond that has one. */
  readonly activePorts: ReadonlyMap<string | undefined, unknown>;
  /** Links that wiring.json plugs into a segment. */
  readonly wired: ReadonlySet<string>;
}

/** The links that others name as their master, and whether `-d` was given. */
export function surroundingsOf(raw: readonly RawLink[], wired: ReadonlySet<string>): LinkSurroundings {
  return {
    hasDetails: raw.some((link) => link.promiscuity !== undefined || link.linkinfo !== undefined),
    hasIpv6: raw.some(({ addr_info: own }) => own.some(({ family }) => family === "inet6")),
    masters: new Set(raw.flatMap((link) => (link.master === undefined ? [] : [link.master]))),
    activePorts: new Map(raw.map((link) => [link.ifname, link.linkinfo?.info_data?.["active_slave"]])),
    wired,
  };
}

/** Veth pairs with both ends on one host, as between the bridges of a guest with a firewall (Proxmox VE). */
export function findPairs(
  host: HostId,
  links: readonly RawLink[],
  wired: ReadonlySet<string>,
): readonly Segment[] {
  const peers = new Map(
    links.flatMap(({ ifname, link, link_netnsid: elsewhere, linkinfo }) =>
      linkinfo?.info_kind === "veth" && typeof link === "string" && elsewhere === undefined
        ? [[ifname, link] as const]
        : [],
    ),
  );
  return [...peers].flatMap(([one, other]) => {
    const isPair = one < other && peers.get(other) === one && !wired.has(one) && !wired.has(other);
    const ports = [one, other].map((name) => ({ host, link: linkName(name) }));
    return isPair ? [{ id: segmentId(`${host} ${one} ${other}`), ports }] : [];
  });
}

/** One element of `ip -j addr show` as a link of the model. */
export function readLink(raw: RawLink, surroundings: LinkSurroundings, source: Source): Link {
  const type = linkType(raw, surroundings);
  const permanentMac = parseMac(raw.permaddr ?? raw.linkinfo?.info_slave_data?.perm_hwaddr ?? "");
  const bondState = bondStateOf(raw, surroundings);
  const link: Link = {
    name: linkName(raw.ifname),
    type,
    mac: type.kind === "loopback" ? null : parseMac(raw.address ?? ""),
    ...(permanentMac === null ? {} : { permanentMac }),
    mtu: raw.mtu,
    ...(type.kind === "ethernet" && isLimit(raw.max_mtu) && { maxMtu: raw.max_mtu }),
    isUp: raw.flags.includes("UP"),
    hasCarrier: raw.flags.includes("LOWER_UP"),
    master: raw.master === undefined ? null : linkName(raw.master),
    ...(bondState === undefined ? {} : { bondState }),
    isNoArp: raw.flags.includes("NOARP"),
    source,
  };
  return addAttributes(link, raw);
}

/** 0 means that the driver states none. Virtual interfaces state nearly the size of the largest IP packet. */
function isLimit(mtu: number | undefined): mtu is number {
  return mtu !== undefined && mtu > 0 && mtu < 65_000;
}

/** In the modes `balance-tlb` and `balance-alb` every port is `ACTIVE`, and only the bond names the one that gets broadcasts. */
function bondStateOf(
  { ifname, master, linkinfo }: RawLink,
  { activePorts }: LinkSurroundings,
): Link["bondState"] {
  const state = linkinfo?.info_slave_data?.["state"];
  if (state !== "ACTIVE" && state !== "BACKUP") return undefined;
  return state === "ACTIVE" && (activePorts.get(master) ?? ifname) === ifname ? "active" : "backup";
}

function linkType(raw: RawLink, surroundings: LinkSurroundings): LinkType {
  if (raw.link_type === "loopback" || raw.flags.includes("LOOPBACK")) return { kind: "loopback" };
  const kind = raw.linkinfo?.info_kind;
  if (kind === "vxlan") return vxlanType(raw, surroundings);
  if (kind !== undefined) return typeOfKind(raw, kind);
  if (raw.link_type !== undefined && raw.link_type !== "ether") return { kind: "other", name: raw.link_type };
  return surroundings.hasDetails ? { kind: "ethernet" } : guessType(raw, surroundings);
}

function typeOfKind(raw: RawLink, kind: string): LinkType {
  const given = raw.linkinfo?.info_data ?? {};
  switch (kind) {
    case "veth":
      return { kind: "ethernet" };
    case "tun":
      return given.type === "tap" ? { kind: "ethernet" } : { kind: "other", name: kind };
    case "macvlan":
      return given.mode === "bridge" ? { kind: "ethernet" } : { kind: "other", name: kind };
    case "dummy":
      return { kind: "dummy" };
    case "bridge":
      return { kind: "bridge", isVlanAware: given.vlan_filtering === 1 };
    case "bond":
      return { kind: "bond", mode: given.mode ?? "balance-rr" };
    case "vrf":
      return given.table === undefined ? { kind: "other", name: kind } : { kind, table: given.table };
    case "vlan":
      return vlanType(raw, kind);
    default:
      return { kind: "other", name: kind };
  }
}

function vlanType(raw: RawLink, kind: string): LinkType {
  const given = raw.linkinfo?.info_data;
  const isPlain = given?.protocol === undefined || nameLinkWord(given.protocol) === "802.1Q";
  if (given?.id === undefined || typeof raw.link !== "string" || !isPlain)
    return { kind: "other", name: kind };
  return { kind: "vlan", id: given.id, lower: linkName(raw.link) };
}

function vxlanType(raw: RawLink, { hasIpv6 }: LinkSurroundings): LinkType {
  const given = raw.linkinfo?.info_data;
  if (given?.id === undefined) return { kind: "other", name: "vxlan" };
  return {
    kind: "vxlan",
    id: given.id,
    local: parseIp(given.local ?? (hasIpv6 ? given.local6 : null) ?? ""),
    lower: given.link === undefined ? null : linkName(given.link),
    port: given.port ?? 8472,
    isLearning: given.learning ?? true,
  };
}

/** Without `-d` only the name and role are known; if neither reveals the type, it stays unknown. */
function guessType(raw: RawLink, { masters, wired }: LinkSurroundings): LinkType {
  if (raw.flags.includes("MASTER") && raw.flags.includes("NOARP")) return { kind: "other", name: "vrf" };
  if (masters.has(raw.ifname)) {
    return raw.flags.includes("MASTER")
      ? { kind: "bond", mode: "unknown" }
      : { kind: "bridge", isVlanAware: false };
  }
  const id = /\.(\d{1,4})$/.exec(raw.ifname)?.[1];
  if (id !== undefined && typeof raw.link === "string" && raw.ifname === `${raw.link}.${id}`) {
    return { kind: "vlan", id: Number(id), lower: linkName(raw.link) };
  }
  const isPlain = wired.has(raw.ifname) || raw.master !== undefined;
  return isPlain ? { kind: "ethernet" } : { kind: "other", name: "unknown" };
}
