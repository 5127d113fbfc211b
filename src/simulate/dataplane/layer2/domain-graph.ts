import {
  cached,
  type Host,
  type HostId,
  type Link,
  type LinkName,
  linksBelow,
  portsOfLink,
  type Segment,
  standsOnPorts,
  VXLAN_BYTES,
  vlansOfLink,
} from "#model/index.js";
import type { CompiledHost } from "../routing/compiled-host.js";
import { oneWayVlan, tagOf, unknownVlans } from "./port-tag.js";

/** The hosts in index order, each in one state. */
export type HostStates = readonly CompiledHost[];

/** The size of a flow's ping: an IP packet with 56 bytes of payload, as ping(8) sends it. */
export const PING_BYTES = 84;
/** The largest packet of a flow: the request inside a tunnel. */
export const TUNNEL_BYTES = PING_BYTES + VXLAN_BYTES;

const FRAME_TUNNELS: ReadonlySet<string> = new Set([
  "batadv",
  "gretap",
  "grev6tap",
  "tap",
  "vxlan",
  "vxlan6",
]);

/** An edge between two places where frames meet; `port` is the bridge port that it uses. */
export interface DomainEdge {
  readonly to: string;
  readonly port: LinkName | null;
}

/** The unknowns of each domain, keyed by the root of its places. */
export interface DomainMarks {
  readonly unknown: ReadonlyMap<string, string>;
  readonly fog: ReadonlyMap<string, string>;
}

/**
 * A union-find over the places where frames meet (segments, bridges and bonds, per VLAN), with the edges that joined them. It is filled
 * while one `Layer2` is built, and then serves its lookups.
 */
export class DomainGraph {
  readonly #parents = new Map<string, string>();
  readonly #wires = new Map<string, string>();
  readonly #untagged = new Map<string, number>();
  readonly #edges = new Map<string, DomainEdge[]>();
  readonly #unknown = new Map<string, string>();
  readonly #fog = new Map<string, string>();
  readonly #hosts: HostStates;

  constructor(hosts: HostStates, segments: readonly Segment[]) {
    this.#hosts = hosts;
    for (const segment of segments) {
      for (const port of segment.ports) this.#wires.set(`${port.host} ${port.link}`, segment.id);
      for (const { host, link, vlan } of segment.ports) if (vlan) this.#untagged.set(`${host} ${link}`, vlan);
    }
  }

  find(node: string): string {
    let root = node;
    for (let up = this.#parents.get(root); up !== undefined; up = this.#parents.get(root)) root = up;
    for (let at = node; at !== root; ) {
      const up = this.#parents.get(at) ?? root;
      this.#parents.set(at, root);
      at = up;
    }
    return root;
  }

  readonly isWired = (host: HostId, link: LinkName): boolean => this.#wires.has(`${host} ${link}`);

  readonly edgesOf = (node: string): readonly DomainEdge[] => this.#edges.get(node) ?? [];

  marks(): DomainMarks {
    const byRoot = (marks: ReadonlyMap<string, string>): ReadonlyMap<string, string> =>
      new Map([...marks].map(([node, why]) => [this.find(node), why]));
    return { unknown: byRoot(this.#unknown), fog: byRoot(this.#fog) };
  }

  /** Where frames sent on the link with this VLAN tag (0: none) go; null if nowhere. */
  plugOf(host: number, name: LinkName, tag = 0): string | null {
    const link = this.#hosts[host]?.linkByName.get(name)?.link;
    if (link === undefined || !link.isUp || !link.hasCarrier) return null;
    if (this.#isPlugged(host, link)) return this.#wire(host, name, tag);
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

  joinPorts(): void {
    const tags = this.#tags();
    this.#hosts.forEach((host, index) => {
      const tagsByBridge = new Map<Link, readonly number[]>();
      const tagsAt = (bridge: Link): readonly number[] =>
        cached(tagsByBridge, bridge, () => (this.#seesTags(host.host, bridge) ? tags : [0]));
      for (const { link } of host.links) {
        const master = link.master === null ? undefined : host.linkByName.get(link.master)?.link;
        // It is unknown which of its ports has the cable, and the others lead nowhere.
        if (master === undefined || this.#isPlugged(index, master)) continue;
        if (master.type.kind === "bond") this.#joinBond(index, { port: link, bond: master, tags });
        if (master.type.kind === "bridge")
          this.#joinBridge(index, { port: link, bridge: master, tags: tagsAt(master) });
      }
    });
  }

  /**
   * Whether a tagged frame can reach a bridge. It cannot if the bridge connects VLAN links to guests that have no VLAN links
   * themselves.
   */
  #seesTags(host: Host, bridge: Link): boolean {
    const isEnd = ({ name, type }: Link): boolean =>
      (type.kind === "vlan" || type.kind === "ethernet") && !this.isWired(host.id, name);
    const ports = portsOfLink(host, bridge.name);
    const isPlain = bridge.type.kind === "bridge" && !bridge.type.isVlanAware && bridge.master === null;
    return (
      !isPlain ||
      !ports.every(isEnd) ||
      [bridge, ...ports].some(({ name }) => vlansOfLink(host, name).length > 0)
    );
  }

  /** A bridge, bond or VLAN listed in a segment is a port of that segment, unless the wiring lists a host port that it may represent. */
  #isPlugged(index: number, link: Link): boolean {
    const host = this.#hosts[index]?.host;
    if (host === undefined || !standsOnPorts(link)) return false;
    const segmentOf = ({ name }: Link): string | undefined => this.#wires.get(`${host.id} ${name}`);
    const own = segmentOf(link);
    return (
      own !== undefined &&
      !host.links.some((other) => other.type.kind === "ethernet" && segmentOf(other) === own) &&
      linksBelow(host.links, link).every((lower) => segmentOf(lower) === undefined)
    );
  }

  #wire(host: number, name: LinkName, tag: number): string {
    const port = `${this.#hosts[host]?.host.id} ${name}`;
    const [segment, untagged] = [this.#wires.get(port), this.#untagged.get(port)];
    if (segment === undefined || tag === untagged) return `unwired ${host} ${name} ${tag}`;
    return `segment ${segment} ${tag || (untagged ?? 0)}`;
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
    if (tagOf(bridgeVlans, vlan) !== tag) this.#unknown.set(node, oneWayVlan(name, vlan));
    return node;
  }

  #joinBridge(host: number, { port, bridge, tags }: Joining & { readonly bridge: Link }): void {
    this.#markUnmodelled(host, { port, bridge, tags });
    if (bridge.type.kind === "bridge" && bridge.type.isVlanAware) {
      this.#joinAware(host, { port, bridge, tags });
      return;
    }
    if (port.mtu < TUNNEL_BYTES) {
      this.#unknown.set(`bridge ${host} ${bridge.name} 0`, `port \`${port.name}\` has an MTU of ${port.mtu}`);
    }
    const taken = this.#ownTags(host, port);
    for (const tag of tags) {
      const inside = this.plugOf(host, bridge.name, tag);
      if (inside === null) continue;
      if (taken.has(tag)) {
        this.#unknown.set(inside, `\`${port.name}\` has its own VLAN interface for tag ${tag}`);
        continue;
      }
      this.join(inside, this.plugOf(host, port.name, tag), port.name);
    }
  }

  /** A mesh or layer 2 tunnel adds receivers to a bridge, and removes none. */
  #markUnmodelled(host: number, { port, bridge, tags }: Joining & { readonly bridge: Link }): void {
    const why = `port \`${port.name}\` of \`${bridge.name}\` is not modelled`;
    if (port.type.kind === "other" && FRAME_TUNNELS.has(port.type.name)) {
      for (const tag of tags) this.#cloud(`bridge ${host} ${bridge.name} ${tag}`, why);
    } else if (port.type.kind === "vxlan" || port.type.kind === "other") {
      this.#unknown.set(`bridge ${host} ${bridge.name} 0`, why);
      // A VLAN-aware bridge has a place for each VLAN.
      for (const tag of tags)
        if (port.bridgeVlans !== undefined && tagOf(port.bridgeVlans, tag) !== "none")
          this.#cloud(`bridge ${host} ${bridge.name} ${tag}`, why);
    }
  }

  /**
   * Frames with these tags go to the port's own VLAN links, so its bridge does not see them (net/core/dev.c, vlan_do_receive comes
   * first).
   */
  #ownTags(host: number, port: Link): ReadonlySet<number> {
    const own = this.#hosts[host]?.host;
    const vlans = own === undefined ? [] : vlansOfLink(own, port.name);
    return new Set(vlans.flatMap(({ type, isUp }) => (type.kind === "vlan" && isUp ? [type.id] : [])));
  }

  #joinAware(host: number, { port, bridge, tags }: Joining & { readonly bridge: Link }): void {
    const vlans = port.bridgeVlans;
    if (vlans === undefined || bridge.bridgeVlans === undefined) {
      for (const tag of tags) this.#cloud(this.plugOf(host, port.name, tag), unknownVlans(bridge.name));
      return;
    }
    if (!bridge.isUp) return;
    for (const vlan of new Set([...vlans.untagged, ...tags.filter((tag) => vlans.tagged.includes(tag))])) {
      const tag = tagOf(vlans, vlan);
      const inside = `bridge ${host} ${bridge.name} ${vlan}`;
      if (tag === "one-way" || tag === "none") {
        this.#unknown.set(inside, oneWayVlan(port.name, vlan));
        this.#cloud(this.plugOf(host, port.name), oneWayVlan(port.name, vlan));
      } else {
        this.join(inside, this.plugOf(host, port.name, tag), port.name);
      }
      if (port.mtu < TUNNEL_BYTES)
        this.#unknown.set(inside, `port \`${port.name}\` has an MTU of ${port.mtu}`);
    }
  }

  #cloud(node: string | null, why: string): void {
    if (node !== null) this.#fog.set(node, why);
  }

  /** A bond does not forward between slaves. Two slaves on one segment are one leg; on two segments, the active one is unknown. */
  #joinBond(host: number, { port, bond, tags }: Joining & { readonly bond: Link }): void {
    for (const tag of tags) {
      const [inside, outside] = [this.plugOf(host, bond.name, tag), this.plugOf(host, port.name, tag)];
      if (inside === null || outside === null) continue;
      const joined = this.#edges.get(inside)?.find((edge) => edge.port !== null)?.to;
      if (joined === undefined) this.join(inside, outside, port.name);
      else if (joined !== outside) {
        const why = `\`${bond.name}\` has ports on several segments`;
        for (const node of [inside, outside]) this.#unknown.set(node, why);
      }
    }
  }

  join(inside: string, outside: string | null, port: LinkName): void {
    if (outside === null) return;
    const [from, to] = [this.find(inside), this.find(outside)];
    if (from === to) {
      this.#unknown.set(inside, `frames can loop through \`${port}\`: spanning tree is not modelled`);
      return;
    }
    this.#parents.set(from, to);
    cached(this.#edges, inside, (): DomainEdge[] => []).push({ to: outside, port });
    cached(this.#edges, outside, (): DomainEdge[] => []).push({ to: inside, port: null });
  }

  /** The tags that some host sends with; a trunk may carry all 4094. */
  #tags(): readonly number[] {
    const ids = this.#hosts.flatMap((host) =>
      host.links.flatMap(({ link: { type, bridgeVlans } }) => [
        ...(type.kind === "vlan" ? [type.id] : []),
        ...(bridgeVlans?.pvid == null ? [] : [bridgeVlans.pvid]),
      ]),
    );
    return [...new Set([0, ...ids, ...this.#untagged.values()])];
  }
}

interface Joining {
  readonly port: Link;
  readonly tags: readonly number[];
}
