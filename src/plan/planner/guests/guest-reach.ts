import {
  type Host,
  isIsolated,
  type Link,
  type LinkName,
  linkOf,
  mayHaveRole,
  type Port,
  type PortVlans,
  portsOfLink,
  type SegmentId,
  vlansOfLink,
} from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import {
  isNativeTagged,
  isVlanAware,
  type StackHop,
  tagOnEgress,
  vlanOnIngress,
  walkStack,
} from "#model/stack/index.js";

/** One state of a host, and the segments that the wiring names for its links. */
export interface WiredHost {
  readonly host: Host;
  readonly portOf: (link: LinkName) => WiredPort | undefined;
}

/** A switch port, with its segment. */
export interface WiredPort extends Port {
  readonly segment: SegmentId;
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

/** The same for a guest that might be on a bridge, behind a port with these VLANs. */
export function findBridgeExits(
  wired: WiredHost,
  bridge: Link,
  guest: { readonly port: PortVlans; readonly tag: number },
): readonly GuestExit[] {
  const trace: Trace = { ...wired, passed: new Set(), exits: [], locals: [] };
  forward(
    trace,
    { bridge, from: { ...bridge, bridgeVlans: guest.port } },
    { tag: guest.tag, mtu: bridge.mtu },
  );
  return trace.exits;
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
  const vlan = isVlanAware(bridge) ? vlanOnIngress(from, frame.tag) : frame.tag;
  if (!bridge.isUp || vlan === null || trace.passed.has(`${bridge.name} ${vlan}`)) return;
  trace.passed.add(`${bridge.name} ${vlan}`);
  const mtu = Math.min(frame.mtu, bridge.mtu);
  const ports = [bridge, ...portsOfLink(trace.host, bridge.name)];
  for (const port of ports.filter((each) => each !== from && !isGuestPort(trace, each))) {
    const tag = isVlanAware(bridge) ? tagOnEgress(port, vlan) : vlan;
    if (tag === null || (isIsolated(from) && isIsolated(port))) continue;
    if (port === bridge) receive(trace, bridge, { tag, mtu });
    else send(trace, port, { tag, mtu });
  }
}

function vlanOn({ host }: Trace, { name }: Link, tag: number): Link | undefined {
  return vlansOfLink(host, name).find(({ type }) => type.kind === "vlan" && type.id === tag);
}

/** Sends a frame from a port of a bridge. No reply gets back to a bridge or bond if a VLAN link on its port takes it. */
function send(trace: Trace, port: Link, frame: Frame): void {
  const isExit = ({ link: { name, type }, tag }: StackHop): boolean =>
    (trace.portOf(name) !== undefined && type.kind !== "bridge") ||
    (type.kind === "vlan" ? tag !== 0 : type.kind !== "bond" && type.kind !== "bridge");
  const passes = ({ link, tag, above }: StackHop): boolean => {
    if (tag === null || !link.hasCarrier || isGuestPort(trace, link) || (above && isExit(above)))
      return false;
    return above?.link.type.kind === "vlan" || vlanOn(trace, link, tag) === undefined;
  };
  const mtuAt = (hop: StackHop | null): number =>
    hop ? Math.min(hop.link.mtu, mtuAt(hop.above)) : frame.mtu;
  for (const hop of walkStack(trace.host, port, passes, frame.tag).filter(isExit)) {
    const uplink = hop.above?.link.type.kind === "bond" ? hop.above.link : hop.link;
    const place = placeOf(trace, hop);
    if (place !== null) trace.exits.push({ place, uplink: uplink.name, mtu: mtuAt(hop) });
  }
}

/** A port that follows its host drops its native VLAN in the form that the host does not use. */
function placeOf({ host, portOf }: WiredHost, { link, tag }: StackHop): string | null {
  const port = portOf(link.name);
  const place = port === undefined ? `the network at ${link.name}` : `segment ${port.segment}`;
  if (port?.followsHost && (tag === 0 || tag === port.vlan))
    return isNativeTagged(host, port) === (tag !== 0) ? place : null;
  return tag === 0 ? place : `VLAN ${tag} of ${place}`;
}

function isGuestPort({ portOf }: WiredHost, { name, type }: Link): boolean {
  return type.kind === "ethernet" && mayHaveRole(name, "guest", "veth") && portOf(name) === undefined;
}

function isLive({ isUp, hasCarrier }: Link): boolean {
  return isUp && hasCarrier;
}
