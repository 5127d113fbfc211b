import type { Software } from "./software.js";

/** https://github.com/antrea-io/antrea */
export const ANTREA = {
  name: "Antrea",
  links: [[/^antrea-/, "cni", "reserved"]],
  onHost: { untracked: ["antrea-*"] },
  firewall: {
    oldAddresses: "updated",
    chains: ["ANTREA"],
    exact: { chains: ["ANTREA-"] },
    sets: ["ANTREA-"],
  },
  podNetwork: {
    // The defaults in Antrea's network-requirements.md.
    modes: [
      {
        name: "Geneve",
        ports: [{ protocol: "udp", number: 6081, purpose: "Antrea's Geneve tunnel" }],
        shownBy: /^genev_sys_6081$/,
      },
      {
        name: "VXLAN",
        ports: [{ protocol: "udp", number: 4789, purpose: "Antrea's VXLAN tunnel" }],
        shownBy: /^vxlan_sys_4789$/,
      },
      {
        name: "agents",
        ports: [
          { protocol: "tcp", number: 10349, purpose: "Antrea's controller" },
          { protocol: "tcp", number: 10350, purpose: "Antrea's agents" },
          { protocol: "tcp", number: 10351, purpose: "Antrea's agents" },
          { protocol: "udp", number: 10351, purpose: "Antrea's agents" },
        ],
        shownBy: /^antrea-/,
      },
    ],
    // build/charts/antrea/templates/agent/daemonset.yaml
    agents: ["component=antrea-agent"],
    proxyLink: "antrea-gw0",
  },
} as const satisfies Software;
