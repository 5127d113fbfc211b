import { addressOfDnsServer } from "#model/dns/index.js";
import { fixedAddresses } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { fewQuoted, list } from "#model/text/index.js";
import type { FoundGap } from "#plan/file/index.js";
import type { PlannedSteps } from "./planned-steps.js";

/** A renumbered DNS server loses its old address in a proved phase, before the guarded steps of some clients give them the new one. */
export function findDnsGaps({ changes, phases, guarded = [] }: PlannedSteps): readonly FoundGap[] {
  if (guarded.length === 0) return [];
  return changes.flatMap(({ host, stages }): readonly FoundGap[] => {
    const heldAt = (stage: number): readonly string[] =>
      fixedAddresses(stages.at(stage)).map(({ ip }) => formatIp(ip));
    const [old, young] = [heldAt(0), heldAt(-1)];
    const addresses = old.filter((ip) => !young.includes(ip));
    const index = phases.findIndex(({ steps }) =>
      steps.some((step) => step.host === host && addresses.some((ip) => !heldAt(step.toStage).includes(ip))),
    );
    const clients = guarded.filter(({ newDnsServers }) =>
      newDnsServers?.map(addressOfDnsServer).some((ip) => young.includes(ip) && !old.includes(ip)),
    );
    const early = new Set(clients.flatMap((step) => ((step.inPhase ?? index + 1) <= index ? step.host : [])));
    const hosts = [...new Set(clients.map((step) => step.host))].filter((client) => !early.has(client));
    if (hosts.length === 0 || addresses.length === 0) return [];
    const message = `DNS queries from ${fewQuoted(hosts)} to \`${host}\` (${list(addresses)}) fail until each host's guarded phase gives it the new address.`;
    return [
      {
        kind: "interruption",
        cause: "dns-server-moves",
        hosts,
        addresses,
        phase: index + 1,
        seconds: null,
        message,
      },
    ];
  });
}
