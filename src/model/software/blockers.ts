import type { Software } from "./software.js";

/** What blocks the addresses of attackers. */
export const BLOCKERS = [
  {
    name: "fail2ban",
    firewall: { oldAddresses: "kept", chains: ["f2b-"], sets: ["f2b-"], tables: ["f2b-"] },
  },
  {
    name: "CrowdSec",
    firewall: { oldAddresses: "kept", tables: ["crowdsec"] },
  },
] as const satisfies readonly Software[];
