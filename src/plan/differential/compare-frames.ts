import { formatVlans } from "#formats/editing/index.js";
import {
  DEFAULT_PORT_VLANS,
  type Group,
  grouped,
  type Host,
  type Invariant,
  isIsolated,
  isSameValue,
  type Link,
  type LinkName,
  linkOf,
  type PortVlans,
  portsOfLink,
  type Snapshot,
  vlansOfLink,
} from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { isVlanAware } from "#model/stack/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import { buildWire, findBridgeExits, type NetworkEnds, type WiredHost } from "#plan/planner/index.js";
import type { Use } from "#plan/uses/index.js";
import type { BothSides } from "./packet-class.js";
import { isCollected } from "./sides.js";

type FrameLoss = NonNullable<Caveat["frames"]>[number];

/**
 * Names the ports and VLANs that a bridge joins now and not afterwards. Nothing shows who needs them: config files list no guests, and a
 * snapshot neither stopped guests nor the machines behind a port.
 */
export function findFrameLosses(ends: NetworkEnds, invariants: readonly Invariant[]): readonly Caveat[] {
  const wireBefore = buildCabled(ends.before.snapshot, isCollected(ends.before));
  const wireAfter = buildCabled(ends.after.snapshot, isCollected(ends.before));
  const losses = [...ends.before.snapshot.hosts.values()].flatMap((host) => {
    const target = ends.after.snapshot.hosts.get(host.id) ?? host;
    const bridges = host.links.filter((link) => link.type.kind === "bridge" && !isClusterLink(link));
    if (bridges.length === 0 || isSameValue(host.links, target.links)) return [];
    return bridges.flatMap((bridge) =>
      compareBridge({ before: wireBefore(host), after: wireAfter(target) }, bridge),
    );
  });
  const isAllowed = ({ host, bridge }: FrameLoss): boolean => allowsLoss(invariants, host, bridge);
  return grouped(losses, (loss) => `${loss.vlans} ${isAllowed(loss)}`).map((frames) => {
    const { vlans } = frames[0];
    const what =
      vlans === undefined
        ? "Frames"
        : `${/\D/.test(vlans) ? "VLANs" : "VLAN"} ${vlans.replaceAll(" ", ", ")}`;
    const bridges = fewQuoted([...new Set(frames.map(({ host, bridge }) => `${host}:${bridge}`))]);
    const ports = fewQuoted([...new Set(frames.flatMap((each) => each.ports))]);
    const loss = `${what} will no longer pass between ${bridges} and the network at ${ports}.`;
    if (isAllowed(frames[0]))
      return { kind: "freed", message: `${loss} An invariant allows this.`, frames: [...frames] };
    const message = `${loss} Check that no guest or machine outside the fleet file needs that.`;
    const notCovered = `guests and machines on ${bridges}`;
    const unreachable = `${vlans === undefined ? "the network" : what} at ${ports} from ${bridges}`;
    return { kind: "outside", message, notCovered, unreachable, frames: [...frames] };
  });
}

/** Whether a guest loses every port through which its VLAN leaves a bridge that stays. A deleted bridge is an interface that a file names. */
export function buildLosesVlan(
  ends: NetworkEnds,
  invariants: readonly Invariant[],
): (use: Extract<Use, { kind: "vlan" }>) => boolean {
  const wireBefore = buildCabled(ends.before.snapshot, isCollected(ends.before));
  const wireAfter = buildCabled(ends.after.snapshot, isCollected(ends.before));
  return ({ host: id, bridge: name, vlan }) => {
    const [host, target] = [ends.before.snapshot.hosts.get(id), ends.after.snapshot.hosts.get(id)];
    if (!host || !target || host.links === target.links || allowsLoss(invariants, id, name)) return false;
    const [old, next] = [wireBefore(host), wireAfter(target)].map((wired) =>
      listGuestExits(wired, name, vlan)?.map(({ place }) => place),
    );
    return old != null && next != null && old.length > 0 && !old.some((place) => next.includes(place));
  };
}

/** The smallest MTU on a guest's way through a bridge that stays, if that falls below the guest's own; otherwise null. */
export function buildFindNarrowed(
  ends: NetworkEnds,
  invariants: readonly Invariant[],
): (use: Extract<Use, { kind: "mtu" }>) => number | null {
  const wireBefore = buildCabled(ends.before.snapshot, isCollected(ends.before));
  const wireAfter = buildCabled(ends.after.snapshot, isCollected(ends.before));
  return ({ host: id, bridge: name, vlan, mtu }) => {
    const [host, target] = [ends.before.snapshot.hosts.get(id), ends.after.snapshot.hosts.get(id)];
    if (!host || !target || host.links === target.links || allowsLoss(invariants, id, name)) return null;
    const limitOn = (wired: WiredHost): number => {
      const exits = listGuestExits(wired, name, vlan) ?? [];
      return Math.min(mtu, linkOf(wired.host, name)?.mtu ?? mtu, ...exits.map((exit) => exit.mtu));
    };
    const limit = limitOn(wireAfter(target));
    return limit < limitOn(wireBefore(host)) ? limit : null;
  };
}

/** On a bridge that filters no VLANs, Proxmox VE tags a guest's frames on the bridge's port. */
function listGuestExits(
  wired: WiredHost,
  name: LinkName,
  vlan: number | null,
): ReturnType<typeof findBridgeExits> | null {
  const bridge = linkOf(wired.host, name);
  if (bridge?.type.kind !== "bridge") return null;
  const guest = vlan === null ? UNTAGGED : guestOf(bridge, [vlan]);
  return findBridgeExits(wired, bridge, guest);
}

function allowsLoss(invariants: readonly Invariant[], host: string, bridge: string): boolean {
  return invariants.some(({ from }) => from.kind === "guests" && from.of === host && from.link === bridge);
}

/** A NIC in a config file is taken to have a cable, even if the fleet file has it on no segment. */
function buildCabled({ segments }: Snapshot, showsCarriers: boolean): (host: Host) => WiredHost {
  const wire = buildWire(segments);
  return showsCarriers
    ? wire
    : (host) => wire({ ...host, links: host.links.map((link) => ({ ...link, hasCarrier: link.isUp })) });
}

/** A guest of some VLANs that the bridge treats alike; an untagged one has none. */
interface Guest {
  readonly vlans: readonly number[];
  readonly port: PortVlans;
  readonly tag: number;
}

function compareBridge(sides: BothSides<WiredHost>, bridge: Link): readonly FrameLoss[] {
  const lost = listGuests(sides, bridge).flatMap((guest) =>
    findLostPorts(sides, bridge, guest).map((port) => ({ port, vlans: guest.vlans })),
  );
  const byPort = grouped(lost, ({ port }) => port).map((same) => ({
    port: same[0].port,
    vlans: same.some(({ vlans }) => vlans.length === 0)
      ? undefined
      : formatVlans(same.flatMap(({ vlans }) => vlans).sort((a, b) => a - b)),
  }));
  return grouped(byPort, ({ vlans }) => vlans).map((same) => ({
    host: sides.before.host.id,
    bridge: bridge.name,
    ports: same.map(({ port }) => port),
    ...(same[0].vlans !== undefined && { vlans: same[0].vlans }),
  }));
}

const UNTAGGED: Guest = { vlans: [], port: DEFAULT_PORT_VLANS, tag: 0 };
const TAGS = Array.from({ length: 4093 }, (_, index) => index + 2);

/** A VLAN-aware bridge tags for its guests. On another one, they send their tags themselves. */
function listGuests({ before, after }: BothSides<WiredHost>, bridge: Link): readonly Guest[] {
  if (!isVlanAware(bridge) && !isVlanAware(linkOf(after.host, bridge.name) ?? bridge)) return [UNTAGGED];
  const lists = [before.host, after.host].flatMap((host) => listVlanSets(host, bridge.name));
  const alike = grouped(TAGS, (vlan) => lists.map((list) => Number(list.has(vlan))).join(""));
  return [UNTAGGED, ...alike.map((vlans) => guestOf(bridge, vlans))];
}

function guestOf(bridge: Link, vlans: Group<number>): Guest {
  const [vlan] = vlans;
  return isVlanAware(bridge)
    ? { vlans, port: { pvid: vlan, untagged: [vlan], tagged: [] }, tag: 0 }
    : { vlans, port: { ...DEFAULT_PORT_VLANS, tagged: [vlan] }, tag: vlan };
}

/** A VLAN interface on a port takes its frames from the bridge. */
function listVlanSets(host: Host, bridge: LinkName): readonly ReadonlySet<number>[] {
  return portsOfLink(host, bridge).flatMap(({ name, bridgeVlans = DEFAULT_PORT_VLANS }) => [
    new Set(bridgeVlans.untagged),
    new Set(bridgeVlans.tagged),
    new Set(vlansOfLink(host, name).flatMap(({ type }) => (type.kind === "vlan" ? type.id : []))),
  ]);
}

/** A bridge that is deleted has no guests afterwards, but another may join its ports. One port of a bond is enough. */
function findLostPorts(
  { before, after }: BothSides<WiredHost>,
  bridge: Link,
  guest: Guest,
): readonly LinkName[] {
  const exits = findBridgeExits(before, bridge, guest);
  const uplinks = grouped(exits, ({ uplink }) => uplink);
  const lostOn = (successor: Link): readonly LinkName[] => {
    const kept = new Set(findBridgeExits(after, successor, guest).map(({ place }) => place));
    return uplinks.flatMap((same) => (same.some(({ place }) => kept.has(place)) ? [] : same[0].uplink));
  };
  const same = linkOf(after.host, bridge.name);
  const names = uplinks.map(([{ uplink }]) => uplink);
  if (same?.type.kind === "bridge")
    return [...new Set([...lostOn(same), ...findNewlyIsolated({ before, after }, names)])];
  const isReplaced = after.host.links.some(
    (link) => link.type.kind === "bridge" && lostOn(link).length === 0,
  );
  return uplinks.length < 2 || isReplaced ? [] : names;
}

/** Isolated ports still reach the guests, but not each other. */
function findNewlyIsolated(
  { before, after }: BothSides<WiredHost>,
  ports: readonly LinkName[],
): readonly LinkName[] {
  const isolatedIn = ({ host }: WiredHost): readonly LinkName[] =>
    host.links.flatMap((link) => (ports.includes(link.name) && isIsolated(link) ? link.name : []));
  const later = isolatedIn(after);
  return later.length > 1 && later.some((port) => !isolatedIn(before).includes(port)) ? later : [];
}
