/** The config format of a host. The two ifupdowns share a syntax, but not their behaviour. */
export type SiteFormat =
  "netplan" | "networkd" | "networkmanager" | "ifupdown" | "ifupdown2" | "uci" | "nixos";

/** What the jobs know of a host. */
export interface SiteHost {
  readonly format: SiteFormat;
  /** The last part of its addresses: 10.7.0.11 and fd00:7::11. Renumbering adds 100 to the first. */
  readonly number: number;
  /** Its interface in the LAN. */
  readonly link: string;
  /** Its network file, on the host. */
  readonly file: string;
  /** Its Kubernetes unit. */
  readonly unit?: string;
}

/** The hosts of every site. */
export const MAIN_HOSTS = ["s1", "a1", "a2", "deb", "hv", "nix", "wrt"] as const;

/** A site with a branch also has its router `gw`, and `pc` behind that. */
export const HOST_NAMES = [...MAIN_HOSTS, "gw", "pc"] as const;

export type HostName = (typeof HOST_NAMES)[number];

/** The main hosts that run Debian itself, and no stand-in. */
export const DEBIAN = ["s1", "a1", "a2", "deb", "hv"] as const;

const INTERFACES = "/etc/network/interfaces";

export const HOSTS: Readonly<Record<HostName, SiteHost>> = {
  s1: { format: "netplan", number: 11, link: "eth0", file: "/etc/netplan/50-lan.yaml", unit: "k3s" },
  a1: {
    format: "networkd",
    number: 12,
    link: "eth0",
    file: "/etc/systemd/network/10-lan.network",
    unit: "k3s-agent",
  },
  a2: {
    format: "networkmanager",
    number: 13,
    link: "eth0",
    file: "/etc/NetworkManager/system-connections/lan.nmconnection",
    unit: "k3s-agent",
  },
  deb: { format: "ifupdown", number: 14, link: "eth0", file: INTERFACES },
  hv: { format: "ifupdown2", number: 20, link: "br0", file: INTERFACES },
  nix: { format: "nixos", number: 15, link: "eth0", file: "/etc/nixos/networking.nix" },
  wrt: { format: "uci", number: 1, link: "br-lan", file: "/etc/config/network" },
  gw: { format: "ifupdown2", number: 30, link: "eth0", file: INTERFACES },
  pc: { format: "networkd", number: 50, link: "eth0", file: "/etc/systemd/network/10-lan.network" },
};

/** The hosts of a site that have a login. */
export function hostsOf({ hasBranch }: { readonly hasBranch: boolean }): readonly HostName[] {
  return hasBranch ? HOST_NAMES : MAIN_HOSTS;
}

/** Where the operator logs in to a host that no job renumbers, and to any other at first. */
export function firstAddressOf(host: HostName): string {
  return host === "wrt" ? "10.9.0.1" : `10.${host === "pc" ? 6 : 7}.0.${HOSTS[host].number}`;
}

/** The path of a host's file in the operator's directory. */
export function copyOf(host: HostName, file = HOSTS[host].file): string {
  return host === "nix" ? "machines/nix/networking.nix" : `hosts/${host}${file}`;
}

/** The router that gets a host's static routes. */
export function nextHopOf(host: HostName, family: 4 | 6): string {
  if (host === "pc") return family === 4 ? "10.6.0.2" : "fd00:60::1";
  if (family === 6) return "fd00:7::2";
  return host === "wrt" ? "203.0.113.9" : "10.7.0.2";
}

/** Logs in as `ops` if the site uses sudo. OpenWrt has only root. */
export function userOf(host: HostName, hasSudo: boolean): string {
  return hasSudo && host !== "wrt" ? "ops" : "root";
}

/** A script that waits for a host's Kubernetes unit. On `a2` that fails until the lease has come. */
export function awaitUnit(host: HostName): string {
  const { unit } = HOSTS[host];
  return unit === undefined ? ":" : `timeout 180 sh -c 'until systemctl start ${unit}; do sleep 2; done'`;
}
