import type { Software } from "./software.js";

/** VPNs, and other daemons that create a tunnel. */
export const VPNS = [
  {
    name: "Tailscale",
    links: [
      [/^tailscale\d/, "mesh-vpn", "reserved"],
      [/^tailscale/, "mesh-vpn", "usual"],
    ],
    onHost: { trackedIfNamed: ["tailscale*"] },
    firewall: {
      oldAddresses: "kept",
      chains: ["ts-"],
      exact: { chains: ["ts-(input|forward|postrouting)$"] },
    },
    routing: { tables: [52], marks: [[0x80000, 0xff0000]] },
  },
  {
    name: "ZeroTier",
    links: [
      [/^zt[a-z\d]{8}$/, "mesh-vpn", "reserved"],
      [/^zt/, "mesh-vpn", "usual"],
    ],
    onHost: { trackedIfNamed: [`zt${"[0-9a-z]".repeat(8)}`] },
  },
  {
    name: "Nebula",
    links: [
      [/^nebula\d/, "mesh-vpn", "reserved"],
      [/^nebula/, "mesh-vpn", "usual"],
    ],
    onHost: { trackedIfNamed: ["nebula[0-9]*"] },
  },
  {
    name: "NetBird",
    links: [
      [/^wt0$/, "mesh-vpn", "reserved"],
      [/^wt\d/, "mesh-vpn", "usual"],
    ],
    onHost: { trackedIfNamed: ["wt0"] },
  },
  {
    name: "NordVPN",
    links: [[/^nordlynx$/, "vpn", "reserved"]],
    onHost: { trackedIfNamed: ["nordlynx"] },
  },
  {
    name: "WireGuard",
    links: [[/^wg/, "vpn", "usual"]],
    // No `onHost`: guarded steps configure these interfaces, so a rollback restores them.
  },
  {
    name: "pppd",
    links: [[/^ppp/, "vpn", "usual"]],
    onHost: { trackedIfNamed: ["ppp[0-9]*", "pppoe-*"] },
  },
] as const satisfies readonly Software[];
