import { formatVlans } from "#formats/editing/index.js";
import {
  DEFAULT_PORT_VLANS,
  groupBy,
  type Host,
  type Link,
  linkOf,
  linksBelow,
  portsOfLink,
} from "#model/index.js";
import { isNic, isVlanAware } from "#model/stack/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { HostChange } from "#plan/search/index.js";
import { caveat } from "./messages.js";

/**
 * Bridges that lose their last NIC, and their cabled ports that lose a VLAN. The proof does not know who else uses them: files show no
 * guests, and a snapshot neither stopped guests nor the machines behind a port.
 */
export function findNarrowedBridges(changes: readonly HostChange[]): readonly Caveat[] {
  const losses = changes.flatMap(({ host, stages }) => {
    const [first, last] = [stages[0], stages.at(-1)];
    if (first === undefined || last === undefined) return [];
    return first.links
      .filter(({ type }) => type.kind === "bridge")
      .flatMap((bridge) => findLosses(first, last, bridge))
      .map(({ link, vlans }) => ({ place: `${host}:${link}`, vlans }));
  });
  return [...groupBy(losses, ({ vlans }) => vlans)].map(([vlans, same]) => {
    const places = same.map(({ place }) => place);
    return vlans === null ? caveat.uncabledBridges(places) : caveat.droppedVlans(places, vlans);
  });
}

/** `vlans` is null for a bridge that loses its last NIC. */
function findLosses(
  first: Host,
  last: Host,
  bridge: Link,
): readonly { readonly link: string; readonly vlans: string | null }[] {
  const kept = linkOf(last, bridge.name);
  if (kept === null || !hasNic(first, bridge)) return [];
  if (!hasNic(last, kept)) return [{ link: bridge.name, vlans: null }];
  if (!isVlanAware(bridge) || !isVlanAware(kept)) return [];
  return portsOfLink(first, bridge.name).flatMap((port) => {
    const now = linkOf(last, port.name);
    if (now?.master !== bridge.name || !hasNic(first, port)) return [];
    const left = new Set(vlansOf(now));
    const lost = vlansOf(port).filter((vlan) => !left.has(vlan));
    return lost.length === 0 ? [] : { link: port.name, vlans: formatVlans(lost) };
  });
}

function hasNic({ links }: Host, link: Link): boolean {
  return [link, ...linksBelow(links, link)].some(isNic);
}

function vlansOf({ bridgeVlans = DEFAULT_PORT_VLANS }: Link): readonly number[] {
  return [...bridgeVlans.untagged, ...bridgeVlans.tagged].toSorted((a, b) => a - b);
}
