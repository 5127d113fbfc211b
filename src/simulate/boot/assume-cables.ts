import { listNicStanzas } from "#formats/ifupdown/index.js";
import {
  type FleetSegment,
  groupBy,
  grouped,
  type Host,
  indexSockets,
  isSpareNic,
  linkOf,
  linksBelow,
  networkOf,
  type Plug,
  type Port,
  plugText,
  portsOfLink,
  type Segment,
  type Sockets,
  segmentId,
} from "#model/index.js";
import { contains, formatPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { NetworkEnds, OpenedChange } from "./change.js";
import { bootAgain, type Network, nodeAddressOf } from "./network.js";
import { shareNics } from "./share-nics.js";

/** A NIC, and a network in which it carries an address. */
interface Member {
  readonly port: Port;
  readonly network: Prefix;
  readonly tag: number | null;
}

/** Spare NICs, the segment that they are taken to be on, and the assumption in words. */
interface Guess extends Segment {
  readonly assumption: string;
}

/**
 * No host can see where a spare NIC is plugged in. If a change adds it to a bond, it is taken to be connected like the bond's other
 * ports. If it gets an address, it is taken to reach the other hosts of that network, unless existing traffic could come to depend on
 * that guess.
 *
 * @returns `files` with one more such guess in their fleets and a caveat; null if there is none.
 */
export function assumeCables(
  files: OpenedChange,
  live: NetworkEnds,
  exists = (_: Port) => true,
): OpenedChange | null {
  const segments = files.after.fleet?.segments ?? [];
  const source = segments[0]?.source;
  const sockets = indexSockets([...(files.before.fleet?.segments ?? []), ...segments]);
  const isSpare = ({ host, link }: Port): boolean =>
    !sockets.has(`${host} ${link}`) &&
    isSpareNic(live.before.snapshot.hosts.get(host), link) &&
    exists({ host, link });
  const guess = guessByBond(live, sockets, isSpare) ?? guessByNetwork(live, sockets, isSpare);
  if (guess === null || source === undefined) return null;
  const added = { id: guess.id, ports: guess.ports, mtu: null, source };
  const caveat = `The cabling of ${fewQuoted(guess.ports.map(nameOf))} is unknown. The plan assumes that ${guess.assumption} share a segment. If they do not, edit \`segments\` in the fleet file.`;
  return {
    ...files,
    before: withPorts(files.before, added),
    after: withPorts(files.after, added),
    caveats: [...files.caveats, caveat],
  };
}

/** The same without a snapshot, for the NICs that the current files name. A new name may be a typo. */
export function cableSpareNics(ends: OpenedChange): OpenedChange {
  if (ends.before.directory !== undefined) return ends;
  const wired = assumeCables(ends, shareNics(ends), (port) => isNamed(ends.before, port));
  if (wired === null) return ends;
  return cableSpareNics({ ...wired, before: bootAgain(wired.before), after: bootAgain(wired.after) });
}

function isNamed({ snapshot, fleet, tree }: Network, { host, link }: Port): boolean {
  if (snapshot.hosts.get(host)?.links.some(({ name }) => name === link)) return true;
  const entries = fleet?.hosts.find(({ id }) => id === host)?.configuration ?? [];
  return entries.some(
    ({ dialect, path }) =>
      tree !== null && dialect === "ifupdown" && listNicStanzas(tree, path).includes(link),
  );
}

function guessByBond(
  { after }: NetworkEnds,
  sockets: Sockets,
  isSpare: (port: Port) => boolean,
): Guess | null {
  const joining = [...after.snapshot.hosts.values()].flatMap((host) =>
    host.links.flatMap(({ name, type }) => {
      const nics = type.kind === "bond" ? portsOfLink(host, name) : [];
      const plug = onlyPlug(nics.flatMap((nic) => sockets.get(`${host.id} ${nic.name}`) ?? []));
      const spare = nics.map((nic) => ({ host: host.id, link: nic.name })).filter(isSpare);
      return plug === null ? [] : spare.map((port) => ({ id: plug.segment, port: inVlan(port, plug) }));
    }),
  );
  const [same] = grouped(joining, ({ id }) => id);
  if (same === undefined) return null;
  return { id: same[0].id, ports: same.map(({ port }) => port), assumption: "the ports of a bond" };
}

function guessByNetwork(live: NetworkEnds, sockets: Sockets, isSpare: (port: Port) => boolean): Guess | null {
  const all = [...live.after.snapshot.hosts.values()].flatMap(listMembers);
  for (const [network, members] of groupBy(all, (member) => formatPrefix(member.network))) {
    const nics = [...new Map(members.map((member) => [nameOf(member.port), member])).values()];
    const spare = nics.filter(({ port }) => isSpare(port));
    const plugs = nics.flatMap(({ port, tag }) => {
      const socket = sockets.get(`${port.host} ${port.link}`);
      return socket === undefined ? [] : [{ ...socket, vlan: tag ?? socket.vlan }];
    });
    const home = onlyPlug(plugs);
    if (spare.length === 0 || (home === null && plugs.length > 0) || isInUse(members, live)) continue;
    return {
      id: home?.segment ?? segmentId(`net-${network.replaceAll(/\D/g, "-")}`),
      ports: spare.map(({ port, tag }) => (tag === null ? inVlan(port, home) : port)),
      assumption: `the hosts of ${network}`,
    };
  }
  return null;
}

function onlyPlug(plugs: readonly Plug[]): Plug | null {
  return new Set(plugs.map(plugText)).size === 1 ? (plugs[0] ?? null) : null;
}

function inVlan(port: Port, plug: Plug | null): Port {
  return plug?.vlan ? { ...port, vlan: plug.vlan, ...(plug.followsHost && { followsHost: true }) } : port;
}

function nameOf({ host, link }: Port): string {
  return `${host}:${link}`;
}

/** A bridge with several NICs is left out: they lead to different segments. */
function listMembers(host: Host): readonly Member[] {
  return host.addresses.flatMap((address) => {
    const top = linkOf(host, address.link);
    const stack = top === null || address.length === 32 ? [] : [top, ...linksBelow(host.links, top)];
    const nics = stack.filter(({ type }) => type.kind === "ethernet");
    const bond = stack.find(({ type }) => type.kind === "bond");
    if (nics.length > 1 && nics.some(({ master }) => master !== bond?.name)) return [];
    const [tag = null] = stack.flatMap(({ type }) => (type.kind === "vlan" ? [type.id] : []));
    return nics.map(({ name }) => ({
      port: { host: host.id, link: name },
      network: networkOf(address),
      tag,
    }));
  });
}

/** Whether the network has a gateway, a tunnel's end or a node's address, or an address that moves to another NIC. */
function isInUse(members: readonly Member[], { before, after }: NetworkEnds): boolean {
  return members.some(({ port, network }) => {
    const isInside = (ip: Ip | null): boolean => ip !== null && contains(network, ip);
    const [old, host] = [before, after].map(({ snapshot }) => snapshot.hosts.get(port.host));
    if (old === undefined || host === undefined) return true;
    return (
      host.routes.some(({ gateway }) => isInside(gateway)) ||
      host.links.some(({ type }) => type.kind === "vxlan" && isInside(type.local)) ||
      isInside(nodeAddressOf(after, host.id)) ||
      (isSpareNic(old, port.link) && old.addresses.some(({ ip }) => isInside(ip)))
    );
  });
}

function withPorts(network: Network, added: FleetSegment): Network {
  const { fleet } = network;
  if (fleet === null) return network;
  const segments = fleet.segments.some(({ id }) => id === added.id)
    ? fleet.segments.map((own) =>
        own.id === added.id ? { ...own, ports: [...own.ports, ...added.ports] } : own,
      )
    : [...fleet.segments, added];
  return { ...network, fleet: { ...fleet, segments } };
}
