import type { Software } from "./software.js";

/** https://github.com/antrea-io/antrea */
export const ANTREA = {
  name: "Antrea",
  links: [[/^antrea-/, "cni", "reserved"]],
  onHost: { untracked: ["antrea-*"] },
  firewall: { oldAddresses: "updated", chains: ["ANTREA"], sets: ["ANTREA-"] },
  podNetwork: { proxyLink: "antrea-gw0" },
} as const satisfies Software;
