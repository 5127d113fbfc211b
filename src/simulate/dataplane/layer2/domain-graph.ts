import {
  cached,
  DisjointSets,
  type HostId,
  isIsolated,
  type Link,
  type LinkName,
  linksBelow,
  type Port,
  type Segment,
  standsOnPorts,
  VXLAN_BYTES,
  vlansOfLink,
} from "#model/index.js";
import { isNativeTagged } from "#model/stack/index.js";
import type { CompiledHost } from "../routing/compiled-host.js";
import { groupLeaks, type Leak, type LeakGroup } from "./leaks.js";
import { oneWayVlan, tagOf, unknownVlans } from "./port-tag.js";

/** The hosts in index order, each in one state. */
export type HostStates = readonly CompiledHost[];

/** The size of a flow's ping: an IP packet with 56 bytes of payload, as ping(8) sends it. */
export const PING_BYTES = 84;
/** The largest packet of a flow: the request inside a tunnel. */
export const TUNNEL_BYTES = PING_BYTES + VXLAN_BYTES;

/** An edge between two places where frames meet; `port` is the bridge port that it uses. */
export interface DomainEdge {
  readonly to: string;
  readonly port: LinkName | null;
  readonly isIsolated?: true;
  /** The places behind a bond's other ports, if a frame may take those instead. */
  readonly forks?: readonly string[];
  /** The active port of a `balance-tlb` bond. The others receive nothing, and send no ARP; bond_alb.c, bond_xmit_tlb_slave_get. */
  readonly isMain?: boolean;
  readonly doubt?: BondDoubt;
}

/**
 * The frames that may be lost at a bond: the packets that it sends, those that its host bridges, or any that it spreads to a cable that is
 * ignored. `echoed` is for a bridge port behind a `bridged` bond.
 */
export interface BondDoubt {
  readonly frames: "sent" | "bridged" | "echoed" | "spread";
  readonly why: string;
}

/** The unknowns of each domain, keyed by the root of its places. */
export interface DomainMarks {
  readonly unknown: ReadonlyMap<string, string>;
  readonly fog: ReadonlyMap<string, string>;
  /** For fog that comes from leaks alone: finds the domains that they lead to. */
  readonly leaking: ReadonlyMap<string, LeakGroup["reach"]>;
  readonly guessed: ReadonlySet<string>;
}

/**
 * A union-find over the places where frames meet (segments, bridges and bonds, per VLAN), with the edges that joined them. It is filled
 * while one `Layer2` is built, and then serves its lookups.
 */
export class DomainGraph {
  readonly #sets = new DisjointSets();
  readonly #wires = new Map<string, Segment>();
  readonly #untagged = new Map<string, Port>();
  readonly #edges = new Map<string, DomainEdge[]>();
  readonly #unknown = new Map<string, string>();
  readonly #fog = new Map<string, string>();
  readonly #leaks: Leak[] = [];
  readonly #guessed: string[] = [];
  readonly #hosts: HostStates;
  readonly tags: readonly number[];
  /** The ports that led back into their own domain. */
  readonly loops = new Set<Link>();
  /** A bridge port also accepts its untagged VLAN with a tag: from the place of such frames to that of the untagged ones. */
  readonly sameOnIngress = new Map<string | null, string | null>();

  constructor(hosts: HostStates, segments: readonly Segment[]) {
    this.#hosts = hosts;
    for (const segment of segments) {
      for (const port of segment.ports) {
        const { host, link, vlan } = port;
        this.#wires.set(`${host} ${link}`, segment);
        // A guest's cable to its tap replaces its place in an earlier segment.
        if (vlan) this.#untagged.set(`${host} ${link}`, port);
        else this.#untagged.delete(`${host} ${link}`);
      }
    }
    this.tags = this.#tags();
  }

  find(node: string): string {
    return this.#sets.find(node);
  }

  readonly isWired = (host: HostId, link: LinkName): boolean => this.#wires.has(`${host} ${link}`);

  segmentOf(host: HostId, link: LinkName): Segment | undefined {
    return this.#wires.get(`${host} ${link}`);
  }

  readonly edgesOf = (node: string): readonly DomainEdge[] => this.#edges.get(node) ?? [];

  marks(): DomainMarks {
    const byRoot = (marks: ReadonlyMap<string, string>): Map<string, string> =>
      new Map([...marks].map(([node, why]) => [this.find(node), why]));
    const guessed = new Set(this.#guessed.map((node) => this.find(node)));
    const [unknown, fog] = [byRoot(this.#unknown), byRoot(this.#fog)];
    const leaking = new Map<string, LeakGroup["reach"]>();
    const leaks = this.#leaks.map((leak) => ({
      ...leak,
      from: this.find(leak.from),
      to: this.find(leak.to),
    }));
    for (const { places, reach, why } of groupLeaks(leaks)) {
      if (!places.some((root) => fog.has(root))) for (const root of places) leaking.set(root, reach);
      for (const root of places) fog.set(root, fog.get(root) ?? why);
    }
    return { unknown, fog, leaking, guessed };
  }

  /** Where frames sent on the link with this VLAN tag (0: none) go; null if nowhere. */
  plugOf(host: number, name: LinkName, tag = 0): string | null {
    const link = this.#hosts[host]?.linkByName.get(name)?.link;
    if (link === undefined || !link.isUp || !link.hasCarrier) return null;
    if (this.isPlugged(host, link)) return this.#wire(host, name, tag);
    switch (link.type.kind) {
      case "bridge":
        return link.type.isVlanAware ? this.#plugOfAware(host, link, tag) : `bridge ${host} ${name} ${tag}`;
      case "bond":
        return `bond ${host} ${name} ${tag}`;
      case "vlan":
        return tag === 0 ? this.plugOf(host, link.type.lower, link.type.id) : this.#stacked(host, name, tag);
      case "ethernet":
        return this.#wire(host, name, tag);
      case "loopback":
      case "dummy":
      case "vxlan":
      case "vrf":
      case "other":
        return null;
    }
  }

  /**
   * The place from which a port's bridge or bond gets frames with this tag. A VLAN link on the port takes its frames first, and drops
   * them while it is down; net/8021q/vlan_core.c, vlan_do_receive.
   */
  behindPort(host: number, port: LinkName, tag: number): string | null {
    const own = this.#hosts[host]?.host;
    const vlans = own === undefined || tag === 0 ? [] : vlansOfLink(own, port);
    const isTaken = vlans.some(({ type }) => type.kind === "vlan" && type.id === tag);
    return isTaken ? null : this.plugOf(host, port, tag);
  }

  /** A bridge, bond or VLAN listed in a segment is a port of that segment, unless the wiring lists a host port that it may represent. */
  isPlugged(index: number, link: Link): boolean {
    const host = this.#hosts[index]?.host;
    if (host === undefined || !standsOnPorts(link)) return false;
    const segmentOf = ({ name }: Link): string | undefined => this.segmentOf(host.id, name)?.id;
    const own = segmentOf(link);
    return (
      own !== undefined &&
      !host.links.some((other) => other.type.kind === "ethernet" && segmentOf(other) === own) &&
      linksBelow(host.links, link).every((lower) => segmentOf(lower) === undefined)
    );
  }

  #wire(host: number, name: LinkName, tag: number): string {
    const port = `${this.#hosts[host]?.host.id} ${name}`;
    const [segment, native] = [this.#wires.get(port), this.#untagged.get(port)];
    const dropped = native && isNativeTagged(this.#hosts[host]?.host, native) ? 0 : native?.vlan;
    if (segment === undefined || tag === dropped) return `unwired ${host} ${name} ${tag}`;
    return `segment ${segment.id} ${tag || (native?.vlan ?? 0)}`;
  }

  #stacked(host: number, name: LinkName, tag: number): string {
    const node = `stacked ${host} ${name} ${tag}`;
    this.#unknown.set(node, `a VLAN nested in the VLAN interface \`${name}\` is not modelled`);
    return node;
  }

  /** The bridge is one of its own ports: its untagged frames use its own PVID. */
  #plugOfAware(host: number, { name, bridgeVlans }: Link, tag: number): string | null {
    if (bridgeVlans === undefined) {
      const node = `bridge ${host} ${name} with unknown VLANs`;
      this.#unknown.set(node, unknownVlans(name));
      return node;
    }
    const vlan = tag === 0 ? bridgeVlans.pvid : tag;
    if (vlan === null || tagOf(bridgeVlans, vlan) === "none") return null;
    const node = `bridge ${host} ${name} ${vlan}`;
    if (tagOf(bridgeVlans, vlan) === tag) return node;
    const apart = `one-way ${host} ${name} ${tag}`;
    this.markUnknown(apart, oneWayVlan(name, vlan));
    this.leak(node, apart, oneWayVlan(name, vlan));
    this.leak(apart, node, oneWayVlan(name, vlan));
    return apart;
  }

  /** No frame of the place's domain can be followed. */
  markUnknown(node: string, why: string): void {
    this.#unknown.set(node, why);
  }

  /** The place's domain may have further receivers. */
  cloud(node: string | null, why: string): void {
    if (node !== null) this.#fog.set(node, why);
  }

  leak(from: string | null, to: string | null, why: string, bond?: Omit<Leak, "from" | "to" | "why">): void {
    if (from !== null && to !== null) this.#leaks.push({ from, to, why, ...bond });
  }

  /** The edges of the place's domain are not all the real ones. */
  markGuessed(node: string): void {
    this.#guessed.push(node);
  }

  join(
    inside: string,
    outside: string | null,
    link: Link,
    bond?: Pick<DomainEdge, "forks" | "isMain" | "doubt">,
  ): void {
    const port = link.name;
    if (outside === null) return;
    const [from, to] = [this.find(inside), this.find(outside)];
    if (from === to) {
      this.loops.add(link);
      this.#unknown.set(inside, `frames can loop through \`${port}\`: spanning tree is not modelled`);
      return;
    }
    this.#sets.join(from, to);
    const traits = { ...(isIsolated(link) && { isIsolated: true as const }), ...bond };
    cached(this.#edges, inside, (): DomainEdge[] => []).push({ to: outside, port, ...traits });
    cached(this.#edges, outside, (): DomainEdge[] => []).push({ to: inside, port: null, ...traits });
  }

  /** The tags that some host sends with; a trunk may carry all 4094. */
  #tags(): readonly number[] {
    const ids = this.#hosts.flatMap((host) =>
      host.links.flatMap(({ link: { type, bridgeVlans } }) => [
        ...(type.kind === "vlan" ? [type.id] : []),
        ...(bridgeVlans?.pvid == null ? [] : [bridgeVlans.pvid]),
      ]),
    );
    return [...new Set([0, ...ids, ...[...this.#untagged.values()].map(({ vlan }) => vlan ?? 0)])];
  }
}
