import {
  type EditedKeys,
  formatVlans,
  type LinkEditOf,
  type Rewrites,
  type StepwiseWays,
} from "#formats/editing/index.js";
import { DEFAULT_PORT_VLANS, type Link, type LinkName, linkName, type PortVlans } from "#model/index.js";
import { netdevOptions } from "./parse-attributes.js";

/** A section of the `.network` or `.netdev` unit of a link. */
export type UnitPlace = readonly [link: LinkName, unit: "network" | "netdev", section: string];

/** The VLANs of a bridge or port; `ranges` are the tagged ones, as `VLAN=` takes them. */
export type UnitVlans = PortVlans & { readonly ranges: readonly string[] };

/** Rewrites networkd's units where a host keeps them: in files, or in NixOS options. */
export interface UnitWriter {
  /** The interfaces that the units describe now. */
  readonly links: () => readonly Link[];
  /** Gives a link a `.network` unit that matches no other, unless it has one. */
  readonly own: (link: LinkName) => Rewrites;
  readonly create: (link: LinkName, sections: Readonly<Record<string, EditedKeys>>) => Rewrites;
  readonly remove: (link: LinkName) => Rewrites;
  /** null removes the whole section. */
  readonly set: (place: UnitPlace, keys: EditedKeys | null) => Rewrites;
  /** Adds or removes one `VLAN=` of `[Network]`. */
  readonly stack: (lower: LinkName, vlan: LinkName, isOn: boolean) => Rewrites;
  readonly setVlans: (link: LinkName, vlans: UnitVlans) => Rewrites;
  readonly move: (from: LinkName, to: LinkName) => Rewrites;
}

/** The sections that move with an interface's addresses. */
export const IP_SECTIONS = /^(?:Address|Route|RoutingPolicyRule|NextHop|Neighbor|DHCP|IPv6)/i;

/** The keys of `[Network]` that do. */
export const IP_KEYS =
  /^(?:Address|Gateway|DefaultRoute|DHCP|DNS|Domains|UseDomains|NTP|LLMNR|MulticastDNS|IP(?!oIB|VLAN|VTAP)|ProxyARP|LinkLocal|KeepConfiguration)/i;

/** Those that the old interface keeps as well, or it would start to configure IPv6 by itself. */
export const COPIED_KEYS = ["LinkLocalAddressing", "IPv6AcceptRA"];

/** The steps that change VLANs, bonds and bridges, in terms of units. */
export function unitWays<Files>(writerFor: (now: () => Files) => UnitWriter): StepwiseWays<Files> {
  const by =
    <Step>(way: (units: UnitWriter, edit: Step) => Rewrites) =>
    (now: () => Files, edit: Step) =>
      way(writerFor(now), edit);
  return {
    ...{ add: by(add), remove: by(remove), options: by(options), join: by(join), leave: by(leave) },
    ...{ parent: by(parent), vlans: by(vlans), move: by(move) },
  };
}

/** The number that a new unit's name starts with. The first match wins, so it must sort before the units in `rivals`. */
export function prefixBefore(rivals: readonly string[]): string {
  const least = Math.min(21, ...rivals.map((name) => Number(/^\d\d?/.exec(name)?.[0].padEnd(2, "0") ?? 21)));
  return least === 0 ? "0" : String(least - 1).padStart(2, "0");
}

function* add(units: UnitWriter, { link, type, attributes, mac, mtu }: LinkEditOf<"add">): Rewrites {
  // Once the link exists, another link's pattern may match it.
  yield* units.own(link);
  if (type.kind !== "ethernet")
    yield* units.create(link, {
      NetDev: { Name: link, Kind: type.kind, MACAddress: mac },
      ...(type.kind === "vlan" && { VLAN: { Id: type.id } }),
      ...(type.kind === "bond" && { Bond: netdevOptions({ "bond.mode": type.mode, ...attributes }) }),
      ...(type.kind === "bridge" && { Bridge: netdevOptions(attributes) }),
    });
  if (type.kind === "ethernet")
    yield* units.set([link, "network", "Link"], {
      ActivationPolicy: null,
      Unmanaged: null,
      ...(mac && { MACAddress: mac }),
    });
  if (type.kind === "vlan") yield* stack(units, type.lower, link);
  if (mtu !== null) yield* units.set([link, "network", "Link"], { MTUBytes: mtu });
  yield* setPrimary(units, attributes["bond.primary"], "true");
}

function* stack(units: UnitWriter, lower: LinkName, vlan: LinkName): Rewrites {
  yield* units.own(lower);
  yield* units.stack(lower, vlan, true);
}

function* setOwn(units: UnitWriter, link: LinkName, keys: EditedKeys): Rewrites {
  yield* units.own(link);
  yield* units.set([link, "network", "Network"], keys);
}

function setPrimary(units: UnitWriter, port: string | null | undefined, value: "true" | null): Rewrites {
  return port ? setOwn(units, linkName(port), { PrimarySlave: value }) : [];
}

function find(units: UnitWriter, link: LinkName): Link | undefined {
  return units.links().find(({ name }) => name === link);
}

/** Both the section of a master's options and the key that its ports name it by. */
function kindOf(units: UnitWriter, master: LinkName): "Bond" | "Bridge" {
  return find(units, master)?.type.kind === "bond" ? "Bond" : "Bridge";
}

function* remove(units: UnitWriter, { link }: LinkEditOf<"remove">): Rewrites {
  const type = find(units, link)?.type;
  yield* units.remove(link);
  if (type?.kind === "vlan") yield* units.stack(type.lower, link, false);
}

function* options(units: UnitWriter, { link, to }: LinkEditOf<"options">): Rewrites {
  if ("bond.primary" in to) yield* setPrimary(units, find(units, link)?.attributes?.["bond.primary"], null);
  yield* setPrimary(units, to["bond.primary"], "true");
  yield* units.set([link, "netdev", kindOf(units, link)], netdevOptions(to));
}

function join(units: UnitWriter, { link, master }: LinkEditOf<"join">): Rewrites {
  return setOwn(units, link, { [kindOf(units, master)]: master });
}

function* leave(units: UnitWriter, { link, master }: LinkEditOf<"leave">): Rewrites {
  const isBond = kindOf(units, master) === "Bond";
  yield* setOwn(
    units,
    link,
    isBond ? { Bond: null, PrimarySlave: null, ActiveSlave: null } : { Bridge: null },
  );
  for (const section of ["Bridge", "BridgeVLAN"]) yield* units.set([link, "network", section], null);
}

function* parent(units: UnitWriter, { link, from, to }: LinkEditOf<"parent">): Rewrites {
  yield* units.stack(from, link, false);
  yield* stack(units, to, link);
}

function* vlans(units: UnitWriter, { link, isVlanAware, ports, tagged, own }: LinkEditOf<"vlans">): Rewrites {
  const { type, bridgeVlans } = find(units, link) ?? {};
  if (type?.kind !== "bridge" || type.isVlanAware !== isVlanAware)
    yield* units.set([link, "netdev", "Bridge"], { VLANFiltering: isVlanAware ? "true" : null });
  if (!isVlanAware) {
    for (const { name, master } of units.links())
      if (name === link || master === link) yield* units.set([name, "network", "BridgeVLAN"], null);
    return;
  }
  for (const port of ports) yield* setTagged(units, port, tagged);
  yield* setTagged(units, link, [...(bridgeVlans?.tagged ?? []), ...own]);
}

function* setTagged(units: UnitWriter, link: LinkName, ids: readonly number[]): Rewrites {
  const old = find(units, link)?.bridgeVlans ?? DEFAULT_PORT_VLANS;
  const text = formatVlans(
    [...new Set(ids)].filter((id) => !old.untagged.includes(id)).sort((a, b) => a - b),
  );
  if (text === formatVlans(old.tagged)) return;
  yield* units.own(link);
  yield* units.setVlans(link, { ...old, ranges: text.match(/\S+/g) ?? [] });
}

function* move(units: UnitWriter, { link, to }: LinkEditOf<"move">): Rewrites {
  yield* units.own(link);
  yield* setOwn(units, to, Object.fromEntries(["DHCP", ...COPIED_KEYS].map((key) => [key, null])));
  yield* units.move(link, to);
}
