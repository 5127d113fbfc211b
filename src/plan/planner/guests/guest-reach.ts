import {
  DEFAULT_PORT_VLANS,
  type Host,
  isClusterLink,
  isIsolated,
  type Link,
  type LinkName,
  linkOf,
  mayHaveRole,
  type PortVlans,
  portsOfLink,
  type SegmentId,
  vlansOfLink,
} from "#model/index.js";

/** One state of a host, and the segments that the wiring names for its links. */
export interface WiredHost {
  readonly host: Host;
  readonly segmentOf: (link: LinkName) => SegmentId | undefined;
}

/** A place where a guest's frames leave its host. */
export interface GuestExit {
  /** The segment and the frames' VLAN on it, or the link if the wiring names no segment. */
  readonly place: string;
  /** The bond that it is a port of, else the link itself: one port of a bond is enough. */
  readonly uplink: LinkName;
  /** The smallest MTU on the path. */
  readonly mtu: number;
}

/** What a guest's frames reach within its host. */
export interface GuestReach {
  /** Whether its bridge takes them at all. */
  readonly isBridged: boolean;
  readonly exits: readonly GuestExit[];
  /** The links on which the host itself receives them, each with the smallest MTU on the path. */
  readonly locals: readonly { readonly link: LinkName; readonly mtu: number }[];
}

/** The ports of guests that are not fleet hosts. Pods are excluded. */
export function findGuestPorts(wired: WiredHost): readonly Link[] {
  return wired.host.links.filter((link) => {
    const bridge = link.master === null || !isGuestPort(wired, link) ? null : linkOf(wired.host, link.master);
    return bridge?.type.kind === "bridge" && !isClusterLink(bridge) && isLive(link);
  });
}

/** Follows a frame with this tag (0: none) from a guest's port through the bridges, VLANs and bonds of its host. */
export function findReach(wired: WiredHost, port: LinkName, tag: number): GuestReach {
  const trace: Trace = { ...wired, passed: new Set(), exits: [], locals: [] };
  const link = linkOf(wired.host, port);
  if (link !== null) receive(trace, link, { tag, mtu: link.mtu });
  return { isBridged: trace.passed.size > 0, exits: trace.exits, locals: trace.locals };
}

interface Trace extends WiredHost {
  /** Each bridge and VLAN that the frame has passed through. */
  readonly passed: Set<string>;
  readonly exits: GuestExit[];
  readonly locals: GuestReach["locals"][number][];
}

interface Frame {
  readonly tag: number;
  readonly mtu: number;
}

/** A VLAN link takes its frames before a bridge sees them: `vlan_do_receive` in net/core/dev.c. */
function receive(trace: Trace, link: Link, frame: Frame): void {
  if (!link.isUp) return;
  const [{ tag }, mtu] = [frame, Math.min(frame.mtu, link.mtu)];
  const vlan = vlanOn(trace, link, tag);
  const master = link.master === null ? null : linkOf(trace.host, link.master);
  if (vlan !== undefined) receive(trace, vlan, { tag: 0, mtu });
  else if (master?.type.kind === "bridge") forward(trace, { bridge: master, from: link }, { tag, mtu });
  else if (tag === 0) trace.locals.push({ link: link.name, mtu });
}

/** The bridge itself is one of its ports. */
function forward(
  trace: Trace,
  { bridge, from }: { readonly bridge: Link; readonly from: Link },
  frame: Frame,
): void {
  const vlan = bridge.isUp ? vlanIn(bridge, from, frame.tag) : null;
  if (vlan === null || trace.passed.has(`${bridge.name} ${vlan}`)) return;
  trace.passed.add(`${bridge.name} ${vlan}`);
  const mtu = Math.min(frame.mtu, bridge.mtu);
  const ports = [bridge, ...portsOfLink(trace.host, bridge.name)];
  for (const port of ports.filter((each) => each !== from && !isGuestPort(trace, each))) {
    const tag = isVlanAware(bridge) ? tagAt(port, vlan) : vlan;
    if (tag === null || (isIsolated(from) && isIsolated(port))) continue;
    if (port === bridge) receive(trace, bridge, { tag, mtu });
    else sendFromPort(trace, port, { tag, mtu }, port.name);
  }
}

/**
 * The VLAN that a bridge assigns to a frame from a port, or null if it drops the frame. A bridge that is not VLAN-aware leaves the tag
 * unchanged.
 */
function vlanIn(bridge: Link, port: Link, tag: number): number | null {
  if (!isVlanAware(bridge)) return tag;
  const vlan = tag === 0 ? vlansOf(port).pvid : tag;
  return vlan === null || tagAt(port, vlan) === null ? null : vlan;
}

/** No reply gets back to the port's bridge or bond if a VLAN link on the port takes it. */
function sendFromPort(trace: Trace, port: Link, frame: Frame, uplink: LinkName): void {
  if (vlanOn(trace, port, frame.tag) === undefined) send(trace, port, frame, uplink);
}

function vlanOn({ host }: Trace, { name }: Link, tag: number): Link | undefined {
  return vlansOfLink(host, name).find(({ type }) => type.kind === "vlan" && type.id === tag);
}

function send(trace: Trace, link: Link, frame: Frame, uplink: LinkName): void {
  if (!isLive(link)) return;
  const [{ tag }, mtu] = [frame, Math.min(frame.mtu, link.mtu)];
  const { type, name } = link;
  const segment = trace.segmentOf(name);
  if (segment !== undefined) leave(trace, `segment ${segment}`, { tag, mtu }, uplink);
  else if (type.kind === "vlan" && tag === 0) sendTagged(trace, type.lower, { tag: type.id, mtu });
  else if (type.kind !== "bond") leave(trace, `the network at ${name}`, { tag, mtu }, uplink);
  else for (const port of portsOfLink(trace.host, name)) sendFromPort(trace, port, { tag, mtu }, name);
}

function sendTagged(trace: Trace, name: LinkName, frame: Frame): void {
  const lower = linkOf(trace.host, name);
  if (lower?.type.kind === "bridge") forward(trace, { bridge: lower, from: lower }, frame);
  else if (lower !== null) send(trace, lower, frame, name);
}

function leave({ exits }: Trace, place: string, { tag, mtu }: Frame, uplink: LinkName): void {
  exits.push({ place: tag === 0 ? place : `VLAN ${tag} of ${place}`, uplink, mtu });
}

function isVlanAware({ type }: Link): boolean {
  return type.kind === "bridge" && type.isVlanAware;
}

/** A VLAN's egress tag on a port (0: none), or null if the port is not a member. */
function tagAt(port: Link, vlan: number): number | null {
  const { untagged, tagged } = vlansOf(port);
  if (untagged.includes(vlan)) return 0;
  return tagged.includes(vlan) ? vlan : null;
}

function vlansOf({ bridgeVlans }: Link): PortVlans {
  return bridgeVlans ?? DEFAULT_PORT_VLANS;
}

function isGuestPort({ segmentOf }: WiredHost, { name, type }: Link): boolean {
  return type.kind === "ethernet" && mayHaveRole(name, "guest", "veth") && segmentOf(name) === undefined;
}

function isLive({ isUp, hasCarrier }: Link): boolean {
  return isUp && hasCarrier;
}
