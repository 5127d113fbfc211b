import {
  findPlug,
  type Host,
  indexSockets,
  type LinkName,
  linkOf,
  networkOf,
  type Snapshot,
} from "#model/index.js";
import { contains } from "#model/ip/index.js";
import { list } from "#model/text/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { Drop, DropCause } from "./dropped-flow.js";
import { listInterfaceChanges } from "./host-changes.js";
import { changed, type ValueChange } from "./value-change.js";

/** Blames the changed interfaces of the two hosts, or else those of bridges that may lie between them. */
export function explainLayer2({ drop, before, after }: Drop, owner: Host): DropCause | null {
  const sender = after.hosts.get(drop.host);
  if (sender === undefined || drop.link === null) return null;
  const neighbours = topologyOf(after).neighboursOf(sender, drop.link);
  if (neighbours.some(({ host }) => host === owner))
    return {
      key: "no ARP reply",
      host: owner.id,
      text: `\`${owner.id}\` is on the same segment as \`${drop.host}\`, but does not answer ${owner.isIpv6View ? "neighbour discovery" : "ARP"} for \`${drop.unanswered}\`.`,
      fix: `Check ${owner.isIpv6View ? "the firewall" : "`arp_ignore`, `arp_filter` and `rp_filter`"} on \`${owner.id}\`, and which interface has the address.`,
    };
  const changesOf = (host: Host): readonly Layer2Change[] => listLayer2Changes(host, before, after);
  const bridges = [...after.hosts.values()].filter(({ links }) =>
    links.some(({ type }) => type.kind === "bridge"),
  );
  const ofEnds = [sender, owner].flatMap(changesOf);
  const changes = ofEnds.length > 0 ? ofEnds : bridges.flatMap(changesOf);
  const [first] = changes;
  if (first === undefined) return null;
  return {
    key: `layer 2 ${changes.map(({ subject, after: value }) => `${subject} ${value}`).sort()}`,
    ...(changes.every(({ host }) => host === first.host) && { host: first.host.id }),
    source: first.host.links.find(({ name }) => name === (first.interfaces[0] ?? drop.link))?.source,
    text: `${list(changes.map(describeLayer2), 3)}. After that, \`${drop.host}\` and \`${owner.id}\` are not on the same segment or VLAN.`,
    fix:
      (ofEnds.length > 0 ? adviseOnTags(sender, owner, after) : adviseOnBridge(bridges, before)) ??
      "Both ends, and every port between them, must be up and carry the same VLAN in the same bridge.",
  };
}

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

function listLayer2Changes(host: Host, before: Snapshot, after: Snapshot): readonly Layer2Change[] {
  const segmentsIn = ({ segments }: Snapshot): string =>
    list(segments.flatMap(({ id, ports }) => (ports.some((port) => port.host === host.id) ? id : []))) ||
    "none";
  return [
    ...changed("segment", segmentsIn(before), segmentsIn(after)),
    ...listInterfaceChanges(before.hosts.get(host.id) ?? host, host),
  ].map((change) => ({ ...change, host }));
}

function describeLayer2({ host, subject, before, after, interfaces: [link] }: Layer2Change): string {
  const place = `${link === undefined ? "" : `\`${link}\` on `}\`${host.id}\``;
  if (before === null) return `${place} gets the new interface ${after}`;
  return after === null
    ? `${place} loses the interface ${before}`
    : `${place} changes its ${subject} (${before} -> ${after})`;
}
