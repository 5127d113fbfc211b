import type { Ip } from "#model/ip/index.js";
import type { ReadCandidate } from "./read-candidate.js";

/** What is known of a machine that was seen on the network. */
export interface SeenMachine {
  /** Its host name; null if it gave no login. */
  readonly hostname: string | null;
  /** Its name in the fleet, or the name at which it was reached. */
  readonly name: string | null;
  readonly addresses: readonly Ip[];
}

/**
 * For each machine, the host of a repository that describes it, if there is one. A shared name counts, and so does a static address
 * unless the files state another host name. Each host is used once, and a tie matches nothing.
 */
export function matchHosts(
  machines: readonly SeenMachine[],
  hosts: readonly ReadCandidate[],
): readonly (ReadCandidate | undefined)[] {
  const scores = machines.map((machine) => hosts.map((host) => scoreOf(machine, host)));
  return scores.map((row) => {
    const index = indexOfBest(row);
    const column = scores.map((other) => other[index] ?? 0);
    return scores[indexOfBest(column)] === row ? hosts[index] : undefined;
  });
}

function scoreOf({ hostname, name, addresses }: SeenMachine, host: ReadCandidate): number {
  const own = hostname?.split(".")[0];
  const isNamed = own !== undefined && (own === host.name || own === host.hostName);
  const isOtherName = own !== undefined && typeof host.hostName === "string" && !isNamed;
  const hasAddress = host.legs.some(
    (leg) => leg.nics.length > 0 && leg.addresses.some(({ ip }) => addresses.includes(ip)),
  );
  return Number(isNamed) + Number(name === host.name) + Number(hasAddress && !isOtherName);
}

/** -1 unless one score is higher than all others and than 0. */
function indexOfBest(scores: readonly number[]): number {
  const best = Math.max(0, ...scores);
  return best > 0 && scores.indexOf(best) === scores.lastIndexOf(best) ? scores.indexOf(best) : -1;
}
