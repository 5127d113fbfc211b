import { groupBy, type Host, type LinkName, type Segment } from "#model/index.js";
import type { HostChange } from "../phases/plan.js";

/**
 * Whether the only wired link of some host becomes a port, and gives up its addresses. Until that command the link above reaches nobody, and
 * behind it the answers to the port's own ARP requests go to the link above. With no second way, the host would need a pinned entry for every
 * neighbour, and the search for helper stages adds them one set at a time.
 */
export function enslavesOnlyLink(changes: readonly HostChange[], segments: readonly Segment[]): boolean {
  const wired = groupBy(
    segments.flatMap(({ ports }) => ports),
    ({ host }) => host,
  );
  return changes.some(({ host, stages }) => {
    const [only, more] = wired.get(host) ?? [];
    if (only === undefined || more !== undefined) return false;
    const [first, last] = [stages[0], stages.at(-1)];
    const isAddressed = first?.addresses.some(({ link }) => link === only.link) === true;
    return isAddressed && !isPort(first, only.link) && isPort(last, only.link);
  });
}

function isPort(host: Host | undefined, link: LinkName): boolean {
  return host?.links.some(({ name, master }) => name === link && master !== null) === true;
}
