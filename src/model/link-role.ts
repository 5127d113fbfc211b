import { type Family, IPV4 } from "#model/ip/index.js";
import { cached } from "./maps.js";

/** What an interface is for. */
export type LinkRole =
  /** The node's end of one pod's interface. */
  | "pod"
  /** The host's end of a veth pair: only its bridge tells a pod from a guest. */
  | "veth"
  | "pod-bridge"
  /** Leads to the pods of other nodes. It has the node's address in the pod network, and the pods' MTU. */
  | "pod-gateway"
  /** A CNI's tunnel that has neither. */
  | "pod-tunnel"
  /** Any other interface of a CNI. */
  | "cni"
  /** Holds the addresses of Services. */
  | "service"
  /** Created and removed with a network of containers. */
  | "container-bridge"
  /** The host's end of a virtual machine's or system container's interface. */
  | "guest"
  /** Between a guest and its port on the host's bridge. */
  | "guest-firewall"
  /** A hypervisor's default bridge, which exists with or without guests. */
  | "guest-bridge"
  /** A VPN in which all members reach each other. */
  | "mesh-vpn"
  | "vpn"
  /** Appears when a kernel module is loaded. */
  | "fallback";

/**
 * How much a name proves. `reserved`: only the software uses it, so no plan may touch the interface. `usual`: the software's convention.
 * `guess`: people also give such names to a host's own interfaces.
 */
type Certainty = "reserved" | "usual" | "guess";

/** The first row that matches counts. Saved plans depend on which names are reserved. */
const NAMES = [
  [/^flannel[.-]/, "flannel", "pod-gateway", "reserved"],
  [/^flannel/, "flannel", "pod-gateway", "usual"],
  [/^cni\d+$/, "CNI bridge", "pod-bridge", "reserved"],
  [/^cbr\d+$/, "kubenet", "pod-bridge", "guess"],
  [/^cali[\da-f]{11}$/, "Calico", "pod", "reserved"],
  [/^cali/, "Calico", "pod", "usual"],
  [/^(?:tunl0|vxlan\.calico|wireguard\.cali)$/, "Calico", "pod-gateway", "reserved"],
  [/^bpf(?:in|out)\.cali$/, "Calico", "cni", "reserved"],
  [/^.*\.cali(?:co)?$/, "Calico", "pod-tunnel", "usual"],
  [/^cilium_host$/, "Cilium", "pod-gateway", "reserved"],
  [/^cilium_(?:vxlan|geneve|wg)/, "Cilium", "pod-tunnel", "reserved"],
  [/^cilium_/, "Cilium", "cni", "reserved"],
  [/^lxc(?:_health|[\da-f]{12})$/, "Cilium", "pod", "reserved"],
  [/^lxc(?!br)/, "Cilium", "pod", "usual"],
  [/^antrea-/, "Antrea", "cni", "reserved"],
  [/^ovn-k8s-/, "OVN-Kubernetes", "cni", "reserved"],
  [/^ovn0$/, "Kube-OVN", "cni", "guess"],
  [/^genev_sys_/, "Open vSwitch", "pod-tunnel", "reserved"],
  [/^weave$/, "Weave Net", "cni", "reserved"],
  [/^kube-bridge$/, "kube-router", "pod-bridge", "reserved"],
  [/^(?:kube-ipvs0|kube-dummy-if|dummy-if-kube|nodelocaldns)$/, "Kubernetes", "service", "reserved"],
  [/^eni[\da-f]{11}$/, "Amazon VPC CNI", "pod", "usual"],
  [/^azv/, "Azure CNI", "pod", "usual"],
  [/^gke[\da-f]{11}$/, "GKE", "pod", "usual"],

  [/^(?:docker\d|docker_gwbridge$|br-[\da-f]{12}$)/, "Docker", "container-bridge", "reserved"],
  [/^docker/, "Docker", "container-bridge", "guess"],
  [/^podman\d/, "Podman", "container-bridge", "reserved"],
  [/^cni-podman\d/, "Podman", "container-bridge", "usual"],
  [/^(?:veth\d+i\d+$|fwpr)/, "Proxmox VE", "guest", "usual"],
  [/^fw(?:br|ln)/, "Proxmox VE", "guest-firewall", "usual"],
  [/^veth[\da-f]{7,8}$/, null, "veth", "reserved"],
  [/^veth/, null, "veth", "usual"],
  [/^(?:tap(?:\d|[\da-f]{8})|vnet\d|macvtap)/, "QEMU", "guest", "usual"],
  [/^(?:tap|vnet)/, "QEMU", "guest", "guess"],
  [/^vif\d+\.\d/, "Xen", "guest", "usual"],
  [/^v[bem]-/, "systemd", "guest", "guess"],
  [/^(?:vif|vm[_\d]|ct[-_\d]|guest)/, null, "guest", "guess"],
  [/^virbr\d+$/, "libvirt", "guest-bridge", "usual"],
  [/^lxcbr/, "LXC", "guest-bridge", "usual"],
  [/^(?:lxd|incus)br\d+$/, "Incus", "guest-bridge", "usual"],

  [/^tailscale\d/, "Tailscale", "mesh-vpn", "reserved"],
  [/^tailscale/, "Tailscale", "mesh-vpn", "usual"],
  [/^zt[a-z\d]{8}$/, "ZeroTier", "mesh-vpn", "reserved"],
  [/^zt/, "ZeroTier", "mesh-vpn", "usual"],
  [/^nebula\d/, "Nebula", "mesh-vpn", "reserved"],
  [/^nebula/, "Nebula", "mesh-vpn", "usual"],
  [/^wt0$/, "NetBird", "mesh-vpn", "reserved"],
  [/^wt\d/, "NetBird", "mesh-vpn", "usual"],
  [/^nordlynx$/, "NordVPN", "vpn", "reserved"],
  [/^wg/, "WireGuard", "vpn", "usual"],
  [/^ppp/, "pppd", "vpn", "usual"],
  [/^(?:tun|cscotun|gpd\d)/, null, "vpn", "usual"],
  [/^vpn/, null, "vpn", "guess"],
  [/^(?:ifb|(?:ip6)?(?:tnl|sit|gre|gretap|erspan|_?vti)0$)/, null, "fallback", "usual"],
] as const satisfies readonly (readonly [RegExp, string | null, LinkRole, Certainty])[];

/** What the name of an interface says about it. */
interface KnownName {
  /** null: several programs use such names. */
  readonly software: (typeof NAMES)[number][1];
  readonly role: LinkRole;
  readonly certainty: Certainty;
}

const ROWS = NAMES.map(([pattern, software, role, certainty]) => ({ pattern, software, role, certainty }));

/** Planning asks about each name many times. But pods bring new names for as long as `watch` runs. */
const LOOKED_UP = new Map<string, KnownName | null>();
const MAX_NAMES = 50_000;

/** Most names are in no row. */
const ANY_ROW = new RegExp(NAMES.map(([{ source }]) => source).join("|"));

/** Which software gives an interface this name, and what for; null for a host's own interface. */
export function roleOfLink(name: string | null): KnownName | null {
  if (LOOKED_UP.size > MAX_NAMES) LOOKED_UP.clear();
  return name === null ? null : cached(LOOKED_UP, name, findRow);
}

function findRow(name: string): KnownName | null {
  return (ANY_ROW.test(name) && ROWS.find(({ pattern }) => pattern.test(name))) || null;
}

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
export function isReservedBy(name: string | null, software: NonNullable<KnownName["software"]>): boolean {
  const known = roleOfLink(name);
  return known?.software === software && known.certainty === "reserved";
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

/** Whether a VPN's daemon may create this link, which the files do not show. If they have one like it, the name is a mistake. */
export function isMadeByVpn(
  { links }: { readonly links: readonly { readonly name: string }[] },
  name: string | null,
): boolean {
  return (
    hasRole(name, "vpn", "mesh-vpn") && !links.some((link) => roleOfLink(link.name) === roleOfLink(name))
  );
}
