import { hex, type Software } from "./software.js";

/** What runs containers and virtual machines. */
export const RUNTIMES = [
  {
    name: "Docker",
    links: [
      [/^(?:docker\d|docker_gwbridge$|br-[\da-f]{12}$)/, "container-bridge", "reserved"],
      [/^docker/, "container-bridge", "guess"],
    ],
    onHost: { untracked: ["docker*"], trackedIfNamed: [`br-${hex(12)}`] },
    firewall: {
      oldAddresses: "kept",
      chains: ["DOCKER"],
      operatorChains: ["DOCKER-USER"],
      tables: ["docker-bridges"],
      bridges: ["docker0", `br-${hex(12)}`],
    },
  },
  {
    name: "Podman",
    links: [
      [/^podman\d/, "container-bridge", "reserved"],
      [/^cni-podman\d/, "container-bridge", "usual"],
    ],
    onHost: { trackedIfNamed: ["podman*"] },
    firewall: {
      oldAddresses: "kept",
      chains: ["NETAVARK"],
      exact: { chains: ["NETAVARK[-_]"] },
      tables: ["netavark"],
    },
  },
  {
    name: "Proxmox VE",
    links: [
      [/^(?:veth\d+i\d+$|fwpr)/, "guest", "usual"],
      [/^fw(?:br|ln)/, "guest-firewall", "usual"],
    ],
    onHost: {
      trackedIfNamed: ["fwbr[0-9]*", "fwpr[0-9]*", "fwln[0-9]*"],
      numerous: ["fwbr*", "fwpr*", "fwln*"],
      guestPorts: ["fwpr*"],
    },
    firewall: {
      oldAddresses: "configured",
      comments: ["PVESIG"],
      compiledChains: ["PVEFW-", "GROUP-", "(tap|veth)[0-9]+i[0-9]+-"],
      tables: ["proxmox-firewall"],
    },
  },
  {
    name: "QEMU",
    links: [
      [/^(?:tap(?:\d|[\da-f]{8})|vnet\d|macvtap)/, "guest", "usual"],
      [/^(?:tap|vnet)/, "guest", "guess"],
    ],
    onHost: {
      trackedIfNamed: ["tap[0-9]*", `tap${hex(8)}*`, "vnet[0-9]*", "macvtap[0-9]*"],
      numerous: ["tap*"],
      guestPorts: ["tap*", "vnet*"],
    },
  },
  {
    name: "Xen",
    links: [[/^vif\d+\.\d/, "guest", "usual"]],
    onHost: { trackedIfNamed: ["vif[0-9]*.*"], guestPorts: ["vif*"] },
  },
  {
    name: "systemd",
    links: [[/^v[bem]-/, "guest", "guess"]],
  },
  {
    name: "libvirt",
    links: [[/^virbr\d+$/, "guest-bridge", "usual"]],
    onHost: { trackedIfNamed: ["virbr[0-9]*"] },
    firewall: {
      oldAddresses: "kept",
      chains: ["LIBVIRT"],
      exact: { chains: ["LIBVIRT_(INP|OUT|FW[IOX]|PRT)"] },
      tables: ["libvirt_"],
    },
  },
  {
    name: "LXC",
    links: [[/^lxcbr/, "guest-bridge", "usual"]],
    onHost: { trackedIfNamed: ["lxcbr*"] },
  },
  {
    name: "Incus",
    links: [[/^(?:lxd|incus)br\d+$/, "guest-bridge", "usual"]],
    onHost: { trackedIfNamed: ["lxdbr[0-9]*", "incusbr[0-9]*"] },
  },
] as const satisfies readonly Software[];
