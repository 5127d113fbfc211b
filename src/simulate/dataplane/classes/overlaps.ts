import { firstPlace } from "#model/index.js";
import { comparePrefixes, overlaps, type Prefix } from "#model/ip/index.js";

/** Tells whether a network overlaps any of these. */
export function buildOverlaps(networks: readonly Prefix[]): (network: Prefix) => boolean {
  const widest: Prefix[] = [];
  // A network sorts before those inside it.
  for (const network of networks.toSorted(comparePrefixes)) {
    const last = widest.at(-1);
    if (last === undefined || !overlaps(last, network)) widest.push(network);
  }
  return (network) => {
    const at = firstPlace(widest, (other) => comparePrefixes(other, network) >= 0);
    return [widest[at - 1], widest[at]].some((other) => other !== undefined && overlaps(other, network));
  };
}
