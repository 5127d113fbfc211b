import { configuresNetwork } from "#plan/activation/index.js";
import { changesStoredData, findOtherFlags, type GuardedChange } from "#plan/guarded/index.js";
import { findOtherClients, findRestarted } from "#plan/review/index.js";
import type { Guarding } from "./guard-change.js";
import { UNMODELLED_FILE } from "./loose-files.js";
import { listStanding } from "./objection.js";
import { hasFile } from "./request.js";
import type { SearchedChange } from "./stages.js";

/** The objections that only say that a guarded step is needed. The files and lines behind them decide. */
const OF_WORK = [UNMODELLED_FILE, "unmodelled-lines", "changed-rules", "ended-leases"];

/**
 * Whether all that the proof leaves is work of a known kind, which needs no option: firewall rules, sysctls, a DHCP client that starts or
 * stops, pools, virtual IPs, and the files of other programs. A change that may do anything to the network is not.
 */
export function isKnownWork(
  whole: SearchedChange,
  loose: GuardedChange["loose"],
  guarding: Guarding,
): boolean {
  return (
    (hasFile(whole.outcome) || isProvedBesideClients(whole, guarding)) &&
    listStanding(whole).every(({ row }) => OF_WORK.includes(row)) &&
    whole.underNewRules?.hasDoubts !== true &&
    whole.lines.unmodelled.every(({ dialect }) => dialect === "sysctl") &&
    !listOtherFlags(whole).some(changesStoredData) &&
    ![...loose.values()].flat().some(({ at }) => configuresNetwork(at))
  );
}

/** The changed flags of k3s that are not about the network, and that only a guarded restart would load. */
export function listOtherFlags(whole: SearchedChange): readonly string[] {
  const { outcome } = whole;
  const restarted = findRestarted(outcome.kind === "proved" ? outcome.change.changes : []);
  return [...new Set([...findOtherFlags(whole, restarted).values()].flat())];
}

/**
 * Whether the proof has left out only hosts that turn DHCP on or off. What a lease will bring cannot be proved, so
 * those hosts keep their old files in the proof. That is known work as long as no other host had to be left out.
 */
function isProvedBesideClients(whole: SearchedChange, guarding: Guarding): boolean {
  const clients = findOtherClients(whole);
  const held = "held" in guarding ? guarding.held : [];
  return held.length > 0 && held.every((host) => clients.includes(host));
}
