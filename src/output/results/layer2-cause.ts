import {
  findPlug,
  type Host,
  type HostId,
  indexSockets,
  type Link,
  type LinkName,
  linkOf,
  linksBelow,
  mapHosts,
  memoized,
  networkOf,
  type Snapshot,
  vlansOfLink,
} from "#model/index.js";
import { contains, type Ip, parseIp } from "#model/ip/index.js";
import { list } from "#model/text/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { Drop, DropCause, RefusedChange } from "./dropped-flow.js";
import { listInterfaceChanges } from "./host-changes.js";
import { changed, type ValueChange } from "./value-change.js";

/** Blames the changed interfaces that carry the two ends, or else those of a bridge between them. null if the ends were never neighbours. */
export function explainLayer2(found: Drop, owner: Host): DropCause | null {
  const { drop, before, after } = found;
  const [sender, asked] = [after.hosts.get(drop.host), parseIp(drop.unanswered ?? "")];
  if (sender === undefined || drop.link === null || asked === null) return null;
  const near = { host: sender, link: drop.link };
  if (meets(after, near, owner.id))
    return {
      key: "no ARP reply",
      host: owner.id,
      text: `\`${owner.id}\` is on the same segment as \`${drop.host}\`, but does not answer ${owner.isIpv6View ? "neighbour discovery" : "ARP"} for \`${drop.unanswered}\`.`,
      fix: `Check ${owner.isIpv6View ? "the firewall" : "`arp_ignore`, `arp_filter` and `rp_filter`"} on \`${owner.id}\`, and which interface has the address.`,
    };
  if (!expectsOnLink(near, asked) && !meets(before, near, owner.id)) return null;
  const far = owner.addresses.flatMap(({ ip, link }) => (ip === asked ? { host: owner, link } : []));
  const ofEnds = [near, ...far].flatMap((end) => listChangesOfEnd(end, asked, found));
  const bridges = ofEnds.length > 0 ? [] : findBridgesBetween(near, owner.id, found);
  const changes = [
    ...ofEnds,
    ...bridges.flatMap((bridge) => listLayer2Changes(bridge.host, [bridge.link], found)),
  ];
  const [first] = changes;
  if (first === undefined) return null;
  return {
    key: `layer 2 ${changes.map(({ subject, after: value }) => `${subject} ${value}`).sort()}`,
    ...(changes.every(({ host }) => host === first.host) && { host: first.host.id }),
    source: first.host.links.find(({ name }) => name === (first.interfaces[0] ?? drop.link))?.source,
    text: `${list(changes.map(describeLayer2), 3)}. After that, \`${drop.host}\` and \`${owner.id}\` are not on the same segment or VLAN.`,
    fix:
      (ofEnds.length > 0 ? adviseOnTags(sender, owner, after) : adviseOnBridge([first.host], before)) ??
      "Both ends, and every port between them, must be up and carry the same VLAN in the same bridge.",
  };
}

interface Interface {
  readonly host: Host;
  readonly link: LinkName;
}

function meets(state: Snapshot, { host: { id }, link }: Interface, other: HostId): boolean {
  const own = state.hosts.get(id);
  return (
    own !== undefined &&
    topologyOf(state)
      .neighboursOf(own, link)
      .some(({ host }) => host.id === other)
  );
}

/** Unlike a default route into a device's external side, these say that the address is a neighbour. */
function expectsOnLink({ host, link }: Interface, ip: Ip): boolean {
  return host.routes.some(
    ({ link: own, gateway, destination }) =>
      own === link &&
      (gateway === null ? destination.length > 0 && contains(destination, ip) : gateway === ip),
  );
}

/** The changes to the interface of one end, and to the one that it replaces: that has had its addresses, or the way to the asked one. */
function listChangesOfEnd(
  { host, link }: Interface,
  asked: Ip,
  ends: RefusedChange,
): readonly Layer2Change[] {
  const own = [asked, ...host.addresses.flatMap((address) => (address.link === link ? address.ip : []))];
  const former = (ends.before.hosts.get(host.id)?.addresses ?? []).flatMap((address) =>
    own.some((ip) => contains(networkOf(address), ip)) ? address.link : [],
  );
  return listLayer2Changes(host, [link, ...former], ends);
}

/** Each is tried with a network of its own. */
const MAX_BRIDGING_HOSTS = 8;

/** The bridges of the first host whose change alone separates the two. A bridge with one cable lies between no other hosts. */
function findBridgesBetween(
  near: Interface,
  other: HostId,
  { before, after }: RefusedChange,
): readonly Interface[] {
  const sockets = indexSockets(before.segments);
  const suspects = [...before.hosts.values()].flatMap((old) => {
    const host = after.hosts.get(old.id) ?? old;
    const isWired = ({ name }: Link): boolean => sockets.has(`${old.id} ${name}`);
    const bridges = old.links
      .filter((link) => link.type.kind === "bridge" && linksBelow(old.links, link).filter(isWired).length > 1)
      .filter(({ name }) => listLayer2Changes(host, [name], { before, after }).length > 0)
      .map(({ name }) => ({ host, link: name }));
    return bridges.length === 0 ? [] : { old, bridges };
  });
  const found = suspects
    .slice(0, MAX_BRIDGING_HOSTS)
    .find(({ old }) => meets(withOldHost(after)(old), near, other));
  return (found ?? suspects.find(({ old }) => meets(before, near, old.id)))?.bridges ?? [];
}

const withOldHost = memoized((after: Snapshot) =>
  memoized((old: Host) => mapHosts(after, (host) => (host.id === old.id ? old : host))),
);

/** The ways out if one of two hosts has its address on a VLAN that the other, or its own switch port, does not tag. */
function adviseOnTags(one: Host, other: Host, { segments }: Snapshot): string | null {
  const sockets = indexSockets(segments);
  const vlanOf = (host: Host, link: LinkName): number | null => findPlug(host, link, sockets)?.vlan ?? null;
  const advise = (host: Host, peer: Host): readonly string[] =>
    host.addresses.flatMap((address) => {
      const type = linkOf(host, address.link)?.type;
      const near = peer.addresses.find(({ ip }) => contains(networkOf(address), ip));
      if (type?.kind !== "vlan" || near === undefined) return [];
      const plug = findPlug(host, type.lower, sockets);
      if (plug?.vlan === type.id && !plug.followsHost)
        return `The switch port of \`${host.id}\` carries VLAN ${type.id} untagged. To change host and port together, with a gap, give that port \`nativeVlan: ${type.id}\` instead of \`vlan\` in the fleet file.`;
      return vlanOf(peer, near.link) === null
        ? `Move \`${peer.id}\` to VLAN ${type.id} in the same change, or give the VLAN its own subnet and gateway. If the switch carries this network as VLAN ${type.id} already, add \`nativeVlan: ${type.id}\` to its segment in the fleet file.`
        : [];
    });
  return [...advise(one, other), ...advise(other, one)][0] ?? null;
}

/** The way out if a new VLAN interface is on a bridge's port. The kernel tries VLANs first: net/core/dev.c, `vlan_do_receive`. */
function adviseOnBridge(hosts: readonly Host[], before: Snapshot): string | null {
  const advise = (host: Host): readonly string[] =>
    host.links.flatMap(({ name, type, master }) => {
      const isNew = linkOf(before.hosts.get(host.id) ?? host, name) === null;
      if (!isNew || type.kind !== "vlan" || master !== null) return [];
      const bridge = host.links.find((link) => link.name === linkOf(host, type.lower)?.master);
      return bridge?.type.kind === "bridge"
        ? `Put the VLAN on the bridge, as \`${bridge.name}.${type.id}\`. On the port \`${type.lower}\`, it takes all frames of VLAN ${type.id} before the bridge gets them.`
        : [];
    });
  return hosts.flatMap(advise)[0] ?? null;
}

interface Layer2Change extends ValueChange {
  readonly host: Host;
}

/** The changes to these interfaces, to those below them, and to the VLANs that take frames from their ports. */
function listLayer2Changes(
  host: Host,
  tops: readonly LinkName[],
  { before, after }: Pick<RefusedChange, "before" | "after">,
): readonly Layer2Change[] {
  const old = before.hosts.get(host.id) ?? host;
  const below = [old, host].flatMap(({ links }) =>
    links.flatMap((link) => (tops.includes(link.name) ? linksBelow(links, link) : [])),
  );
  const ports = below.flatMap(({ name, master }) => (master === null ? [] : name));
  const vlans = ports.flatMap((port) => vlansOfLink(host, port));
  const stack = new Set([...tops, ...[...below, ...vlans].map(({ name }) => name)]);
  const carriers = (end: Host): Host => ({ ...end, links: end.links.filter(({ name }) => stack.has(name)) });
  const segmentsIn = ({ segments }: Snapshot): string =>
    list(
      segments.flatMap(({ id, ports: all }) =>
        all.some((port) => port.host === host.id && stack.has(port.link)) ? id : [],
      ),
    ) || "none";
  return [
    ...changed("segment", segmentsIn(before), segmentsIn(after)),
    ...listInterfaceChanges(carriers(old), carriers(host)),
  ].map((change) => ({ ...change, host }));
}

function describeLayer2({ host, subject, before, after, interfaces: [link] }: Layer2Change): string {
  const place = `${link === undefined ? "" : `\`${link}\` on `}\`${host.id}\``;
  if (before === null) return `${place} gets the new interface ${after}`;
  return after === null
    ? `${place} loses the interface ${before}`
    : `${place} changes its ${subject} (${before} -> ${after})`;
}
