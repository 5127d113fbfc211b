import type { FormatSamples } from "../format-contract.js";

const SAMPLE = `[OPTIONS]
enable: 1

[ALIASES]
desk 10.0.0.9

[IPSET admins]
10.0.0.0/24

[group web]
IN ACCEPT -p tcp -dport 80,443

[RULES]
GROUP web
IN SSH(ACCEPT) -source +admins
`;

export const PROXMOX: FormatSamples = {
  reader: { paths: ["pve/firewall/cluster.fw"], samples: [SAMPLE], isFirewall: true },
};
