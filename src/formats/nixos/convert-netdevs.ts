import { newLink } from "#formats/systemd/index.js";
import {
  attributeOfWord,
  type LinkAttributes,
  type LinkType,
  linkName,
  readAttributes,
} from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import { addStep, type BootPlan, NETWORKD_UNIT, scriptUnit, type Unit } from "./boot-plan.js";
import {
  child,
  children,
  items,
  type NixFact,
  readBoolean,
  readInteger,
  readText,
  reportUnmodelled,
} from "./fact.js";
import { interfacesOf, textsOf } from "./interface-facts.js";

/** A link that a `LINK-netdev.service` creates. */
export interface Netdev {
  readonly fact: NixFact;
  readonly kind: "bridge" | "bond" | "vlan" | "macvlan" | "sit" | "virtual";
  /** Its lower links: the ports of a bridge or bond, or the parent of a VLAN. */
  readonly lower: readonly string[];
  readonly hasPorts: boolean;
}

interface Creation {
  readonly plan: BootPlan;
  readonly isNetworkd: boolean;
  /** What `40-NAME.link` sets; udev applies it as soon as the link is there. */
  readonly hardwareOf: (name: string) => Hardware;
}

/** The MAC address and MTU that an interface's options set, or null. */
export interface Hardware {
  readonly mac: Mac | null;
  readonly mtu: number | null;
}

const UNMODELLED = ["greTunnels", "ipips", "ipvlans", "vswitches"];

/** The netdevs by name: bonds, bridges, macvlans, VLANs, and interfaces with `virtual`; tunnels and Open vSwitch are reported. */
export function netdevsOf(networking: NixFact): ReadonlyMap<string, Netdev> {
  for (const option of UNMODELLED) {
    for (const [, fact] of children(child(networking, option))) {
      reportUnmodelled(fact, "tunnels, IPVLAN and Open vSwitch are not modelled");
    }
  }
  const netdevs = new Map<string, Netdev>();
  for (const [name, fact] of children(child(networking, "bonds"))) netdevs.set(name, withPorts("bond", fact));
  for (const [name, fact] of children(child(networking, "bridges")))
    netdevs.set(name, withPorts("bridge", fact));
  for (const [name, fact] of children(child(networking, "macvlans")))
    netdevs.set(name, onLower("macvlan", fact));
  for (const [name, fact] of children(child(networking, "vlans"))) netdevs.set(name, onLower("vlan", fact));
  for (const [name, fact] of children(child(networking, "sits")))
    netdevs.set(name, { fact, kind: "sit", lower: [], hasPorts: false });
  for (const [name, fact] of interfacesOf(networking)) {
    // The unit of a bridge, bond or VLAN replaces that of a tap with its name.
    if (readBoolean(child(fact, "virtual")) === true && !netdevs.has(name))
      netdevs.set(name, { fact, kind: "virtual", lower: [], hasPorts: false });
  }
  return netdevs;
}

function withPorts(kind: "bond" | "bridge", fact: NixFact): Netdev {
  const lower = textsOf(child(fact, "interfaces"));
  return { fact, kind, lower, hasPorts: true };
}

function onLower(kind: "vlan" | "macvlan", fact: NixFact): Netdev {
  const lower = readText(child(fact, "interface"));
  return { fact, kind, lower: lower === null ? [] : [lower], hasPorts: false };
}

/** The steps of one `NAME-netdev.service`. */
export function addNetdev(creation: Creation, name: string, netdev: Netdev): void {
  const { plan } = creation;
  const unit: Unit = creation.isNetworkd ? NETWORKD_UNIT : scriptUnit(`${name}-netdev.service`);
  const type = typeOf(netdev, name);
  const { source } = netdev.fact;
  if (type === null) return;
  const { mac, mtu } = creation.hardwareOf(name);
  const attributes = attributesOf(netdev, creation.isNetworkd);
  const link = newLink(name, type, { source, mac, mtu: mtu ?? lowerMtu(plan, netdev), attributes });
  addStep(plan, { kind: "link-add", link }, source, unit);
  if (netdev.kind === "virtual") return;
  const up = { kind: "link-up", link: link.name } as const;
  if (netdev.kind === "bond") addStep(plan, up, source, unit);
  if (netdev.hasPorts) addPorts(plan, name, netdev, unit);
  if (netdev.kind === "bond") return;
  const isTolerant = netdev.kind === "vlan";
  addStep(plan, up, source, isTolerant ? { ...unit, onRefusal: "continue" } : unit);
}

/**
 * `driverOptions` are arguments to `ip link add`, and three also have a legacy option. `rstp` hands STP to a daemon (`stp_state 2`),
 * which no plan starts. `primary` is not passed to networkd (network-interfaces-systemd.nix).
 */
function attributesOf({ kind, fact, lower: [parent] }: Netdev, isNetworkd: boolean): LinkAttributes {
  if (kind === "macvlan" && parent !== undefined) return { "link.link": parent };
  if (kind === "bridge") return readBoolean(child(fact, "rstp")) === true ? { "bridge.stp_state": "2" } : {};
  if (kind !== "bond") return {};
  const stated = [
    ["miimon", readInteger(child(fact, "miimon"))] as const,
    ...["lacp_rate", "xmit_hash_policy"].map((word) => [word, readText(child(fact, word))] as const),
    ...[...children(child(fact, "driverOptions"))].map(([word, value]) => [word, readText(value)] as const),
  ];
  return readAttributes(
    stated.flatMap(([word, value]) =>
      value === null || word === "mode" || (isNetworkd && word === "primary")
        ? []
        : [[attributeOfWord("bond", word), String(value)] as const],
    ),
  );
}

/** A bond takes only ports that are down and brings them up itself (drivers/net/bonding/bond_main.c, bond_enslave). */
function addPorts(plan: BootPlan, name: string, netdev: Netdev, unit: Unit): void {
  for (const port of items(child(netdev.fact, "interfaces"))) {
    const text = readText(port);
    if (text === null) continue;
    const link = linkName(text);
    if (netdev.kind === "bond") addStep(plan, { kind: "link-down", link }, port.source, unit);
    addStep(plan, { kind: "link-master", link, master: linkName(name) }, port.source, unit);
    addStep(plan, { kind: "link-up", link }, port.source, unit);
  }
}

function typeOf(netdev: Netdev, name: string): LinkType | null {
  const { fact } = netdev;
  switch (netdev.kind) {
    case "bridge":
      return { kind: "bridge", isVlanAware: false };
    case "bond":
      return {
        kind: "bond",
        mode: readText(child(fact, "driverOptions", "mode")) ?? readText(child(fact, "mode")) ?? "balance-rr",
      };
    case "vlan":
      return vlanType(netdev);
    case "macvlan":
      return readText(child(fact, "mode")) === "bridge"
        ? { kind: "ethernet" }
        : { kind: "other", name: "macvlan" };
    case "sit":
      return { kind: "other", name: "sit" };
    case "virtual":
      return virtualType(fact, name);
    default:
      return netdev.kind satisfies never;
  }
}

function vlanType({ fact, lower }: Netdev): LinkType | null {
  const id = readInteger(child(fact, "id"));
  const [link] = lower;
  if (id !== null && link !== undefined) return { kind: "vlan", id, lower: linkName(link) };
  const missing = [...(id === null ? ["`id`"] : []), ...(link === undefined ? ["`interface`"] : [])].join(
    " and ",
  );
  reportUnmodelled(fact, `its ${missing} cannot be determined from the files, so the interface is ignored`);
  return null;
}

function virtualType(fact: NixFact, name: string): LinkType {
  const written = readText(child(fact, "virtualType"));
  const type = written ?? (name.startsWith("tun") ? "tun" : "tap");
  return type === "tap" ? { kind: "ethernet" } : { kind: "other", name: type };
}

/** A VLAN takes the MTU of its lower link, which udev has set by then. */
function lowerMtu(plan: BootPlan, netdev: Netdev): number | null {
  const [lower] = netdev.lower;
  return netdev.hasPorts || lower === undefined ? null : (plan.firstMtus.get(lower) ?? null);
}
