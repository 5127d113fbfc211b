import type { Software } from "./software.js";

/** https://github.com/flannel-io/flannel. Its pods are on the bridge of the CNI plugins. */
export const FLANNEL = {
  name: "flannel",
  links: [
    [/^flannel[.-]/, "pod-gateway", "reserved"],
    [/^flannel/, "pod-gateway", "usual"],
  ],
  onHost: { untracked: ["flannel*"] },
  firewall: {
    oldAddresses: "updated",
    chains: ["FLANNEL"],
    tables: ["flannel-ip"],
    comments: ["flanneld"],
    lastingChains: [".* FLANNEL-"],
  },
  podNetwork: {},
} as const satisfies Software;

/** The interfaces of a pod network that plans themselves change, as a regular expression. */
export const PLANNED_POD_LINKS = "flannel|cni0";

/** flannel's VXLAN interface for IPv6, as a shell pattern. */
export const FLANNEL_IPV6_TUNNEL = "flannel-v6.*";
