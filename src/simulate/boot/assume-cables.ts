import {
  type FleetSegment,
  groupBy,
  type Host,
  linkOf,
  linksBelow,
  networkOf,
  type Port,
  segmentId,
} from "#model/index.js";
import { contains, formatPrefix, type IPv4, type Prefix } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type Network, nodeAddressOf } from "./network.js";

type Ends = Readonly<Record<"before" | "after", Network>>;

/** A NIC, and a network in which it carries an address. */
interface Member {
  readonly port: Port;
  readonly network: Prefix;
}

/**
 * Nobody can see where a NIC that is down is plugged in. If a change gives it an address, it is taken to be connected to the other
 * hosts of that network, unless existing traffic could come to depend on that guess.
 *
 * @returns `files` with one more such network in their fleets and a caveat; null if there is none.
 */
export function assumeCables(files: Ends, live: Ends): Ends | null {
  const segments = files.after.fleet?.segments ?? [];
  const wired = new Map(
    [...(files.before.fleet?.segments ?? []), ...segments].flatMap((segment) =>
      segment.ports.map((port) => [nameOf(port), segment] as const),
    ),
  );
  const isSpare = (port: Port): boolean => {
    const host = live.before.snapshot.hosts.get(port.host);
    return !wired.has(nameOf(port)) && host !== undefined && linkOf(host, port.link)?.isUp === false;
  };
  const all = [...live.after.snapshot.hosts.values()].flatMap(listMembers);
  for (const [network, members] of groupBy(all, (member) => formatPrefix(member.network))) {
    const ports = [...new Map(members.map(({ port }) => [nameOf(port), port])).values()];
    const spare = ports.filter(isSpare);
    const [home, ...others] = new Set(ports.flatMap((port) => wired.get(nameOf(port)) ?? []));
    const source = segments[0]?.source;
    if (source === undefined || spare.length === 0 || others.length > 0 || isInUse(members, live)) continue;
    const id = home?.id ?? segmentId(`net-${network.replaceAll(/\D/g, "-")}`);
    const added = { id, ports: spare, mtu: null, source };
    const caveat = `The cabling of ${fewQuoted(spare.map(nameOf))} is unknown. The plan assumes that the hosts of ${network} share a segment. If they do not, edit \`segments\` in the fleet file.`;
    const after = { ...files.after, caveats: [...(files.after.caveats ?? []), caveat] };
    return { before: withPorts(files.before, added), after: withPorts(after, added) };
  }
  return null;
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
    return nics.map(({ name }) => ({ port: { host: host.id, link: name }, network: networkOf(address) }));
  });
}

/** Whether the network has a gateway, a tunnel's end or a node's address, or an address that moves to another NIC. */
function isInUse(members: readonly Member[], { before, after }: Ends): boolean {
  return members.some(({ port, network }) => {
    const isInside = (ip: IPv4 | null): boolean => ip !== null && contains(network, ip);
    const [old, host] = [before, after].map(({ snapshot }) => snapshot.hosts.get(port.host));
    if (old === undefined || host === undefined) return true;
    return (
      host.routes.some(({ gateway }) => isInside(gateway)) ||
      host.links.some(({ type }) => type.kind === "vxlan" && isInside(type.local)) ||
      isInside(nodeAddressOf(after, host.id)) ||
      (linkOf(old, port.link)?.isUp === false && old.addresses.some(({ ip }) => isInside(ip)))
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
