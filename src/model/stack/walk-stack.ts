import {
  DEFAULT_PORT_VLANS,
  type Host,
  isTransientLink,
  type Link,
  type LinkName,
  linkName,
  linkOf,
  portsOfLink,
} from "#model/index.js";

/** A frame on its way from an interface to the wire. */
export interface StackHop {
  readonly link: Link;
  /** Its outer tag on this link. 0: none; null: a VLAN-aware bridge above does not pass it. */
  readonly tag: number | null;
  readonly above: StackHop | null;
}

/** Real stacks are a few links high; the limit stops on damaged input. */
const HIGHEST = 8;

/** Follows a frame down from a VLAN to its parent, and from a bridge or bond to its ports, for as long as it `passes`. */
export function walkStack(
  host: Pick<Host, "links">,
  top: Link | null,
  passes: (hop: StackHop) => boolean,
  tag = 0,
): readonly StackHop[] {
  const hops: StackHop[] = [];
  const visit = (hop: StackHop, depth: number): void => {
    if (depth === HIGHEST || !hop.link.isUp || !passes(hop)) return;
    hops.push(hop);
    const { name, type } = hop.link;
    if (type.kind === "ethernet") return;
    for (const link of type.kind === "vlan" ? [linkOf(host, type.lower)] : portsOfLink(host, name))
      if (link !== null) visit({ link, tag: tagBelow(hop, link), above: hop }, depth + 1);
  };
  if (top !== null) visit({ link: top, tag, above: null }, 0);
  return hops;
}

/** Each NIC through which the frames of an interface leave the host, with their tag. */
export function listExits(host: Pick<Host, "links">, name: LinkName): readonly string[] {
  return walkStack(host, linkOf(host, name), ({ tag }) => tag !== null).flatMap(({ link, tag }) =>
    isNic(link) ? `${link.name} ${tag}` : [],
  );
}

/** The interface that a macvlan or a similar link is created on, and deleted with. A VLAN has it in its type. */
export function parentOf(link: Link | null): LinkName | null {
  const name = link?.attributes?.["link.link"];
  return name === undefined ? null : linkName(name);
}

/** Whether an interface may have a cable, unlike the port of a guest. */
export function isNic({ type, name }: Link): boolean {
  return type.kind === "ethernet" && !isTransientLink(name);
}

function tagBelow({ link, tag }: StackHop, lower: Link): number | null {
  if (tag === null) return null;
  if (link.type.kind === "vlan") return link.type.id;
  if (!isVlanAware(link) || lower.bridgeVlans === undefined) return tag;
  const vlan = vlanOnIngress(link, tag);
  return vlan === null ? null : tagOnEgress(lower, vlan);
}

/** Whether a frame gets this far, and its reply would get back to the link above with the tag that the frame had there. */
export function isTwoWay({ link, tag, above }: StackHop): boolean {
  if (tag === null) return false;
  if (above === null || !isVlanAware(above.link) || link.bridgeVlans === undefined) return true;
  const vlan = vlanOnIngress(link, tag);
  return vlan !== null && tagOnEgress(above.link, vlan) === above.tag;
}

/** Whether an interface is a bridge that filters VLANs. */
export function isVlanAware(link: Link | null): boolean {
  return link?.type.kind === "bridge" && link.type.isVlanAware;
}

/** The VLAN that a VLAN-aware bridge assigns to a frame from a port, or from itself; null if it drops the frame. */
export function vlanOnIngress(port: Link, tag: number): number | null {
  const vlan = tag === 0 ? (port.bridgeVlans ?? DEFAULT_PORT_VLANS).pvid : tag;
  return vlan === null || tagOnEgress(port, vlan) === null ? null : vlan;
}

/** A VLAN's tag outside a port (0: none), or null if the port is not a member. */
export function tagOnEgress({ bridgeVlans = DEFAULT_PORT_VLANS }: Link, vlan: number): number | null {
  if (bridgeVlans.untagged.includes(vlan)) return 0;
  return bridgeVlans.tagged.includes(vlan) ? vlan : null;
}
