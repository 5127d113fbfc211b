import { type Ip, type Prefix, prefix } from "#model/ip/index.js";
import { familyOfHost } from "../family-view.js";
import { type Host, MAIN_TABLE, type Route } from "../host.js";
import type { LinkName } from "../identifiers.js";
import { findLeftOvers, findSlices } from "../left-overs.js";
import type { Link } from "../link.js";
import { isFlannelVxlanName } from "../link-role.js";
import type { OverlayNode } from "../overlay.js";
import { findIpv6Gateways, routedAddress } from "./address.js";

/** A host on which flannel runs, with what it would tell the others, and the link of its entries. */
export interface OverlayEnd {
  readonly state: Host;
  readonly node: OverlayNode;
  readonly link: LinkName;
}

const BRIDGE = "cni0";

/** The hosts of a snapshot that are set up as by flannel's `vxlan` or `host-gw`. A link that merely has flannel's name does not count. */
export function findEnds(hosts: readonly Host[]): readonly OverlayEnd[] {
  const bridged = hosts.flatMap((host) => bridgeNetworkOf(host) ?? []);
  const subnets = new Map(bridged.map((subnet) => [subnet.address, subnet]));
  const lengths = new Set(bridged.map(({ length }) => length));
  const [usualLength = null] = lengths.size === 1 ? lengths : [];
  const [slices, gateways] = [findSlices(hosts), findIpv6Gateways(hosts)];
  return hosts.flatMap((host) => {
    const left = findLeftOvers(host, slices);
    const tunnel = host.links.find(
      ({ name }) => isFlannelVxlanName(name, familyOfHost(host)) && !left.has(name),
    );
    const isUsed = host.routes.some(({ link, gateway }) => link === tunnel?.name && gateway !== null);
    const routed = isUsed ? null : gatewayEnd(host, subnets, gateways);
    const end = routed ?? (tunnel === undefined ? null : tunnelEnd(host, tunnel, usualLength));
    const announced = host.owners === undefined ? end?.node.address : host.owners.announced?.ip;
    return end !== null && announced === end.node.address ? [end] : [];
  });
}

function bridgeNetworkOf(host: Host): Prefix | null {
  const address = host.addresses.find(({ link, scope }) => link === BRIDGE && scope === "global");
  return address === undefined || findLeftOvers(host).has(address.link)
    ? null
    : prefix(address.ip, address.length);
}

/** A node that has not run a pod has no bridge yet: all pod networks of a cluster have one length. */
function tunnelEnd(host: Host, { name, type, mac, isUp }: Link, length: number | null): OverlayEnd | null {
  if (type.kind !== "vxlan" || type.isLearning || type.local === null || type.lower === null) return null;
  const own = host.addresses.find(({ link, scope }) => link === name && scope === "global")?.ip;
  if (!isUp || mac === null || own === undefined) return null;
  const subnet = bridgeNetworkOf(host) ?? prefix(own, length ?? lengthOfRoutes(host, name));
  if (subnet.address !== own) return null;
  return { state: host, link: name, node: { host: host.id, subnet, mac, address: type.local } };
}

function lengthOfRoutes(host: Host, link: LinkName): number {
  return (
    host.routes.find((route) => route.link === link && route.gateway !== null)?.destination.length ??
    familyOfHost(host).bits
  );
}

/** flannel announces the first address of the link by which it routes to the pods of others. */
function gatewayEnd(
  host: Host,
  subnets: ReadonlyMap<Ip, Prefix>,
  gateways: ReadonlySet<Ip>,
): OverlayEnd | null {
  const subnet = bridgeNetworkOf(host);
  if (subnet === null) return null;
  const leadsToPods = ({ table, gateway, destination }: Route): boolean =>
    table === MAIN_TABLE &&
    gateway !== null &&
    subnets.get(destination.address)?.length === destination.length;
  const link = host.routes.find(leadsToPods)?.link;
  const first = routedAddress(host, link, gateways);
  if (first === undefined) return null;
  return { state: host, link: first.link, node: { host: host.id, subnet, mac: null, address: first.ip } };
}
