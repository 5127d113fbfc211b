import { covers, type Ip, type Prefix, prefix } from "#model/ip/index.js";
import { POD_NETWORKS, type SoftwareName } from "#model/software/index.js";
import { podLengthsOf } from "./cluster-families.js";
import { familyOfHost } from "./family-view.js";
import { type Host, MAIN_TABLE, type Route } from "./host.js";
import type { LinkName } from "./identifiers.js";
import type { Link } from "./link.js";
import { hasRole, isReservedBy } from "./link-role.js";
import { memoized } from "./memoized.js";

/** The pod networks of the existing nodes, by their first address. */
export type Slices = ReadonlyMap<Ip, Prefix>;

/** flanneld names its links after the VNI or its backend; flannel, pkg/backend/vxlan/vxlan.go and wireguard/wireguard.go. */
const VXLAN = /^flannel(?:-v6)?[.]\d+$/;
const WIREGUARD = /^flannel-wg(?:-v6)?$/;
const BRIDGE = "cni0";

const NO_SLICES: Slices = new Map();
const leftOversOf = memoized((slices: Slices) =>
  memoized(
    (host: Host) =>
      new Set(host.links.filter((link) => isLeftOver(host, link, slices)).map(({ name }) => name)),
  ),
);

/**
 * The links that an earlier pod network or backend has left on a host: only a reboot removes them, not a restart. A link counts as left
 * over only if something else is seen to do its work. With `slices`, a route to a node that no longer exists is not a sign of use.
 */
export function findLeftOvers(host: Host, slices: Slices = NO_SLICES): ReadonlySet<LinkName> {
  return leftOversOf(slices)(host);
}

/** The links of a host, except leftovers. */
export function linksInUse(host: Host, slices: Slices = NO_SLICES): readonly Link[] {
  const left = findLeftOvers(host, slices);
  return left.size === 0 ? host.links : host.links.filter(({ name }) => !left.has(name));
}

/** The routes that `host-gw` had to nodes which no longer exist, on a host that uses VXLAN: that backend replaces only the others. */
export function findLeftRoutes(host: Host, slices: Slices): readonly Route[] {
  const routes = findPodRoutes(host);
  const isTunnelled = ({ link }: Route): boolean => VXLAN.test(link ?? "");
  const current = routes.filter(({ destination }) => slices.has(destination.address));
  if (current.length === 0 || !current.every(isTunnelled)) return [];
  return routes.filter((route) => !isTunnelled(route) && route.protocol === "boot");
}

/** The pod networks of these hosts, as flannel's links have them. A node that has run no pod has no bridge, and one of the usual length. */
export function findSlices(hosts: Iterable<Host>): Slices {
  return new Map([...hosts].flatMap((host) => sliceOf(host) ?? []).map((slice) => [slice.address, slice]));
}

function sliceOf(host: Host): Prefix | null {
  const addresses = host.addresses.filter(({ scope }) => scope === "global");
  const own = addresses.find(({ link }) => link === BRIDGE) ?? addresses.find(({ link }) => VXLAN.test(link));
  return own === undefined
    ? null
    : prefix(own.ip, own.link === BRIDGE ? own.length : podLengthsOf(familyOfHost(host)).slice);
}

function isLeftOver(host: Host, { name, hasCarrier, isUp }: Link, slices: Slices): boolean {
  // Loading the `ipip` module creates this link, whichever program loads it.
  if (name === "tunl0") return !isUp || (hasBridgedPods(host) && !hasPods(host, "Calico"));
  // kube-proxy in IPVS mode has at least the Service `kubernetes`.
  if (name === "kube-ipvs0") return host.firewall?.virtualServers?.length === 0;
  if (name === BRIDGE) return !hasCarrier && POD_NETWORKS.some((cni) => hasPods(host, cni.name));
  if (!VXLAN.test(name) && !WIREGUARD.test(name)) return false;
  if (hasOtherCni(host)) return true;
  const ways = findWays(host, slices);
  // WireGuard has one route for all nodes, which stays; the other backends have narrower ones.
  if (WIREGUARD.test(name)) return ways.length > 0;
  if (ways.some((link) => VXLAN.test(link))) return false;
  return ways.length > 0 || host.routes.some(({ link }) => WIREGUARD.test(link ?? ""));
}

function hasPods({ links }: Host, cni: SoftwareName | null): boolean {
  return cni !== null && links.some(({ name }) => isReservedBy(name, cni) && hasRole(name, "pod"));
}

/** A bridge has a carrier while it has a port. */
function hasBridgedPods({ links }: Host): boolean {
  return links.some(({ name, hasCarrier }) => name === BRIDGE && hasCarrier);
}

/** Whether another CNI has the pods of a host. Canal has Calico's pods on flannel's tunnel, so Calico needs a tunnel or routes of its own. */
export function hasOtherCni(host: Host): boolean {
  if (hasBridgedPods(host)) return false;
  const isCalico =
    host.addresses.some(({ link }) => link === "vxlan.calico" || link === "tunl0") ||
    host.routes.some(({ protocol }) => protocol === "bird");
  return POD_NETWORKS.some(({ name }) => (name !== "Calico" || isCalico) && hasPods(host, name));
}

/** The links of flannel's routes to the pods of other nodes. */
function findWays(host: Host, slices: Slices): readonly LinkName[] {
  if (host.overlay !== undefined) return [host.overlay.link];
  const all = findPodRoutes(host);
  const current = all.filter(({ destination }) => slices.has(destination.address));
  return (current.length > 0 ? current : all).flatMap(({ link }) => link ?? []);
}

/** The routes of a host to networks like its own slice: of that length, and in the pod network, else in flannel's usual /16. */
export function findPodRoutes(host: Host): readonly Route[] {
  const slice = sliceOf(host);
  if (slice === null) return [];
  const networks = host.owners?.podNetworks ?? [
    prefix(slice.address, Math.min(podLengthsOf(familyOfHost(host)).network, slice.length)),
  ];
  const isToPods = ({ destination, link }: Route): boolean =>
    VXLAN.test(link ?? "") ||
    (destination.length === slice.length && networks.some((network) => covers(network, destination)));
  return host.routes.filter(
    (route) => route.table === MAIN_TABLE && route.gateway !== null && isToPods(route),
  );
}
