import type { Software } from "./software.js";

/** What blocks the addresses of attackers. */
export const BLOCKERS = [
  {
    name: "fail2ban",
    firewall: { chains: ["f2b-"], tables: ["f2b-"] },
  },
  {
    name: "CrowdSec",
    firewall: { tables: ["crowdsec"] },
  },
] as const satisfies readonly Software[];
