import { type Family, IPV4 } from "#model/ip/index.js";
import {
  type LinkRole,
  type NameCertainty,
  POD_NETWORKS,
  SOFTWARE,
  type SoftwareName,
} from "#model/software/index.js";
import { memoized } from "./memoized.js";

/** What the name of an interface says about it. */
interface KnownName {
  /** null: several programs use such names. */
  readonly software: SoftwareName | null;
  readonly role: LinkRole;
  readonly certainty: NameCertainty;
}

const ROWS = SOFTWARE.flatMap(({ name, links = [] }) =>
  links.map(([pattern, role, certainty]) => ({ pattern, software: name, role, certainty })),
);

/** Most names are in no row. */
const ANY_ROW = new RegExp(ROWS.map(({ pattern }) => pattern.source).join("|"));

/** Which software gives an interface this name, and what for; null for a host's own interface. */
export function roleOfLink(name: string | null): KnownName | null {
  return name === null ? null : findRow(name);
}

const findRow = memoized(
  (name: string): KnownName | null =>
    (ANY_ROW.test(name) && ROWS.find(({ pattern }) => pattern.test(name))) || null,
);

/** Whether an interface has one of these roles. A guess does not count, so this may decide what to leave out. */
export function hasRole(name: string | null, ...roles: readonly LinkRole[]): boolean {
  const known = roleOfLink(name);
  return known !== null && known.certainty !== "guess" && roles.includes(known.role);
}

/** As `hasRole`, with guesses: for callers that must miss none. */
export function mayHaveRole(name: string | null, ...roles: readonly LinkRole[]): boolean {
  const known = roleOfLink(name);
  return known !== null && roles.includes(known.role);
}

/** Whether the name is one that only this software uses. */
export function isReservedBy(name: string | null, software: SoftwareName): boolean {
  const known = roleOfLink(name);
  return known?.software === software && known.certainty === "reserved";
}

/** The pod networks that these interfaces show, in the order of the records. */
export function detectPodNetworks(links: readonly { readonly name: string }[]): typeof POD_NETWORKS {
  const known = links.filter(({ name }) => roleOfLink(name) !== null);
  return POD_NETWORKS.filter(({ name: software, podNetwork }) =>
    known.some(
      ({ name }) => roleOfLink(name)?.software === software && (podNetwork?.detectedBy?.test(name) ?? true),
    ),
  );
}

/** Whether a CNI or Kubernetes creates the interface. */
export function isCniLink(name: string): boolean {
  return hasRole(name, "pod", "pod-bridge", "pod-gateway", "pod-tunnel", "cni", "service");
}

/** Whether the interface belongs to a network of pods or containers. */
export function isContainerNetworkLink(name: string): boolean {
  return isCniLink(name) || hasRole(name, "container-bridge");
}

/** Whether the interface comes and goes with one pod, container or guest. */
export function isTransientLink(name: string): boolean {
  return hasRole(name, "pod", "veth", "guest", "guest-firewall");
}

/** Whether the interface is flannel's tunnel, or the bridge that it has made for its pods. */
export function isFlannelLink(name: string): boolean {
  return roleOfLink(name)?.software === "flannel" || isReservedBy(name, "CNI bridge");
}

/** Whether this is flannel's VXLAN interface for a family, which is named after its VNI; flannel, pkg/backend/vxlan/vxlan.go. */
export function isFlannelVxlanName(name: string, family: Family = IPV4): boolean {
  return (family === IPV4 ? /^flannel\.\d+$/ : /^flannel-v6\.\d+$/).test(name);
}

/**
 * Whether a VPN may create this link, which a boot does not show: it is one of the host's `tunnels`, or has a VPN's name. If the host
 * has another like it, the name is a mistake.
 */
export function isMadeByVpn(
  { links }: { readonly links: readonly { readonly name: string }[] },
  name: string | null,
  tunnels: readonly { readonly link: string }[] = [],
): boolean {
  if (tunnels.some(({ link }) => link === name)) return true;
  return (
    hasRole(name, "vpn", "mesh-vpn") && !links.some((link) => roleOfLink(link.name) === roleOfLink(name))
  );
}
