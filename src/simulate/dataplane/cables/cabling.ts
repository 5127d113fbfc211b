import { groupBy, type Host, type HostId, type Link, linkOf, type Snapshot } from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import { readBondEnd } from "../layer2/bond-ends.js";
import { DomainGraph, type HostStates } from "../layer2/domain-graph.js";
import { cableIsolatedGuests, findGuests } from "../layer2/guests.js";

/** An interface with its host, and that host's index. */
export interface CabledLink {
  readonly index: number;
  readonly host: Host;
  readonly link: Link;
}

/** A port, and the tag that a frame has there; 0 for none. */
interface TaggedPort {
  readonly at: CabledLink;
  readonly tag: number;
}

/** Each frame visits every port of its segments, so the time for a matrix would grow with the cube of their size. */
const MOST_PORTS = 100;

/** The cables of a snapshot, indexed for following single frames. */
export class Cabling {
  readonly graph: DomainGraph;
  readonly bondPorts: Snapshot["bondPorts"];
  readonly byMac: ReadonlyMap<Mac | null, readonly CabledLink[]>;
  /** The ports on which switches may have learnt each address, filled on demand; null if that is unknown. */
  readonly learnt = new Map<Mac, ReadonlySet<string> | null>();
  readonly #hosts: ReadonlyMap<HostId, Omit<CabledLink, "link">>;
  /** Guests and their taps, where the segments do not show the cable between them. */
  readonly #guessed: ReadonlySet<string>;

  constructor(states: HostStates, { segments, bondPorts }: Snapshot) {
    this.graph = new DomainGraph(states, [...segments, ...cableIsolatedGuests(states, segments)]);
    this.bondPorts = bondPorts;
    this.byMac = groupBy(
      states.flatMap(({ host }, index) => host.links.map((link) => ({ index, host, link }))),
      ({ link }) => link.mac,
    );
    this.#hosts = new Map(states.map(({ host }, index) => [host.id, { host, index }]));
    this.#guessed = new Set(
      findGuests(states, this.graph.isWired).flatMap(({ hypervisor, tap, host, links }) => [
        `${hypervisor} ${tap}`,
        ...links.map((link) => `${host} ${link}`),
      ]),
    );
  }

  /** Whether the wiring leaves open which cable an interface sends on. */
  isVague({ index, link }: CabledLink): boolean {
    return this.#guessed.has(`${index} ${link.name}`) || this.graph.isPlugged(index, link);
  }

  /** The ports to which a NIC's segment floods its frame, or null if that is unknown. A segment's switch suits its bonds. */
  listPeers({ index, host, link }: CabledLink, tag: number): readonly TaggedPort[] | null {
    const place = this.graph.plugOf(index, link.name, tag);
    const listed = this.graph.segmentOf(host.id, link.name)?.ports ?? [];
    if (listed.length > MOST_PORTS) return null;
    const ports = listed.flatMap((port) => {
      const owner = this.#hosts.get(port.host);
      const found = owner && linkOf(owner.host, port.link);
      return found ? { ...owner, link: found } : [];
    });
    const mayBeBundle = ports.length > 2 && new Set(ports.map((port) => port.index)).size === 2;
    if (mayBeBundle && ports.every(bondOf)) return null;
    const bond = bondOf({ index, host, link });
    const isGrouped = bond !== null && readBondEnd(host, bond).grouping !== "none";
    const tags = [0, Number(place?.split(" ").at(-1))];
    return ports.flatMap((at) => {
      if (at.index === index && (at.link.name === link.name || (isGrouped && bondOf(at) === bond))) return [];
      const there = tags.find((each) => this.graph.plugOf(at.index, at.link.name, each) === place);
      return there === undefined ? [] : { at, tag: there };
    });
  }
}

/** The bond that an interface is a port of, or null. */
export function bondOf({ host, link }: CabledLink): Link | null {
  const master = link.master === null ? null : linkOf(host, link.master);
  return master?.type.kind === "bond" ? master : null;
}

/** Whether a host's firewall may see what crosses this interface, as the port of a bridge. */
export function isScreened(host: Host, port: Link | null): boolean {
  if (!port?.master || !(host.firewall || host.filter?.seesBridged)) return false;
  return linkOf(host, port.master)?.type.kind === "bridge";
}
