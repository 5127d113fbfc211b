import {
  type FdbEntry,
  groupBy,
  type HostId,
  isIsolated,
  type Link,
  type LinkName,
  linkOf,
  type Segment,
  segmentId,
} from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import type { DomainGraph, HostStates } from "./domain-graph.js";

/** A fleet host that another host's bridge has learnt, untagged, on a port that is in no segment. That port is its tap. */
interface Guest {
  readonly hypervisor: number;
  readonly tap: LinkName;
  readonly host: number;
  /** The guest's links with that MAC address. */
  readonly links: readonly LinkName[];
}

/**
 * Joins each guest's domain with its tap's, if the segments leave them separate. Segments cannot express that a hypervisor tags a
 * guest's frames, or that a guest is on a bridge without a cable. Only the first tap joins two domains, so a frame's path between them
 * is a guess.
 */
export function joinGuests(hosts: HostStates, graph: DomainGraph): void {
  for (const { hypervisor, tap, host, links } of findGuests(hosts, graph.isWired)) {
    const [plug, other] = links.flatMap((link) => graph.plugOf(host, link) ?? []);
    const bridge = graph.edgesOf(graph.plugOf(hypervisor, tap) ?? "")[0]?.to;
    const port = hosts[hypervisor]?.linkByName.get(tap)?.link;
    if (plug === undefined || other !== undefined || bridge === undefined || port === undefined) continue;
    if (graph.find(plug) === graph.find(bridge)) continue;
    graph.join(bridge, plug, port);
    graph.markGuessed(plug);
  }
}

/** A cable from each isolated tap to its guest. The segments put a guest next to its hypervisor, where its frames would miss the tap. */
export function cableIsolatedGuests(hosts: HostStates, segments: readonly Segment[]): readonly Segment[] {
  if (!hosts.some(({ host }) => host.links.some(isIsolated))) return [];
  const wired = new Set(segments.flatMap(({ ports }) => ports.map(({ host, link }) => `${host} ${link}`)));
  return findGuests(hosts, (host, link) => wired.has(`${host} ${link}`)).flatMap(
    ({ hypervisor, tap, host, links }) => {
      const [outer, inner] = [hosts[hypervisor]?.host, hosts[host]?.host];
      const port = outer && linkOf(outer, tap);
      const link = inner && links.find((name) => linkOf(inner, name)?.type.kind === "ethernet");
      if (!port || !link || !isIsolated(port)) return [];
      const ports = [
        { host: outer.id, link: tap },
        { host: inner.id, link },
      ];
      return [{ id: segmentId(`${outer.id} ${tap}`), ports }];
    },
  );
}

/** The guests among these hosts, by their indexes. The list may have holes, and several stages of one host. */
export function findGuests(
  hosts: HostStates,
  isWired: (host: HostId, link: LinkName) => boolean,
): readonly Guest[] {
  const learnt = hosts.flatMap(({ host, linkByName }, hypervisor) =>
    host.fdb
      .filter((entry) => isOnTap(entry, linkByName.get(entry.link)?.link) && !isWired(host.id, entry.link))
      .map(({ link, mac }) => ({ hypervisor, tap: link, mac })),
  );
  if (learnt.length === 0) return [];
  const macs = new Set<Mac | null>(learnt.map(({ mac }) => mac));
  const owners = groupBy(
    hosts.flatMap(({ host: { links } }, host) =>
      links.filter(({ mac }) => macs.has(mac)).map((link) => ({ host, link })),
    ),
    ({ link }) => link.mac,
  );
  return learnt.flatMap(({ hypervisor, tap, mac }) => {
    const found = owners.get(mac) ?? [];
    const ids = new Set(found.map(({ host }) => hosts[host]?.host.id));
    if (ids.size !== 1 || ids.has(hosts[hypervisor]?.host.id)) return [];
    return [...groupBy(found, ({ host }) => host)].map(([host, own]) => ({
      hypervisor,
      tap,
      host,
      links: own.filter(({ link }) => link.master === null).map(({ link }) => link.name),
    }));
  });
}

function isOnTap({ master, isPermanent, vlan }: FdbEntry, port: Link | undefined): boolean {
  if (master === null || isPermanent || port?.type.kind !== "ethernet") return false;
  return vlan === null || vlan === port.bridgeVlans?.pvid;
}
