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
    if (first === undefined || last === undefined || first.links === last.links) return [];
    return first.links
      .filter(({ type }) => type.kind === "bridge")
      .flatMap((bridge) => findLosses(first, last, bridge))
      .map(({ link, vlans }) => ({ place: `${host}:${link}`, vlans }));
  });
  return [...groupBy(losses, ({ vlans }) => vlans)].map(([vlans, same]) => {
    const places = [...new Set(same.map(({ place }) => place))];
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
  if (!isVlanAware(kept)) return [];
  const [was, is] = [listCarried(first, bridge), listCarried(last, kept)];
  // A port that is replaced loses only what no port carries afterwards.
  const anywhere = [...is.values()].flat();
  return [...was].flatMap(([port, vlans]) => {
    const left = new Set(is.get(port) ?? anywhere);
    const lost = vlans.filter((vlan) => !left.has(vlan));
    return lost.length === 0 ? [] : { link: is.has(port) ? port : bridge.name, vlans: formatVlans(lost) };
  });
}

const ALL_VLANS = Array.from({ length: 4094 }, (_, index) => index + 1);

/** The VLANs of each cabled port. A bridge that does not filter them passes all. */
function listCarried(host: Host, bridge: Link): ReadonlyMap<string, readonly number[]> {
  const cabled = portsOfLink(host, bridge.name).filter((port) => hasNic(host, port));
  return new Map(cabled.map((port) => [port.name, isVlanAware(bridge) ? vlansOf(port) : ALL_VLANS]));
}

function hasNic({ links }: Host, link: Link): boolean {
  return [link, ...linksBelow(links, link)].some(isNic);
}

function vlansOf({ bridgeVlans = DEFAULT_PORT_VLANS }: Link): readonly number[] {
  return [...bridgeVlans.untagged, ...bridgeVlans.tagged].toSorted((a, b) => a - b);
}
