import { type Ip, ipv4 } from "#model/ip/index.js";
import { MAX_HOPS } from "#simulate/dataplane/index.js";
import type { Arrival, Crossing, Edge, GraphPort, Router } from "./router.js";
import { Reading, type Trail } from "./trail.js";

/** A packet that a host originates. */
export interface Sent {
  readonly from: Router;
  readonly to: Ip;
  readonly source: Ip;
  /** The host selected the source, and thus the exits that yield it; otherwise it is replying from that address. */
  readonly isChosen: boolean;
  /** 0 for a packet that fits every link. */
  readonly bytes: number;
  readonly mayFragment: boolean;
}

/** An over-approximation of where the packet may end, over all stages and kernel choices. */
export interface Ends {
  readonly accepted: readonly Router[];
  /** The last hosts that it may reach if it is lost. */
  readonly lost: readonly Router[];
  /** The links that it may be too long for. */
  readonly tooLong: readonly GraphPort[];
  /** The links by which it may leave its sender. */
  readonly outs: readonly GraphPort[];
  /** If set, the other fields are incomplete. */
  readonly mayLoop: boolean;
}

/** Follows all edges at once, hop by hop, until the TTL expires. The result is meaningless if the trail is odd afterwards. */
export function spread(trail: Trail, sent: Sent): Ends {
  return new Spreading(trail, sent).run();
}

/** The longest ICMP error fits every link that is followed; net/ipv4/icmp.c, icmp_send. */
export const LEAST_MTU = 576;
/** Room for a VLAN tag; include/linux/netdevice.h, is_skb_forwardable. */
const TAG_BYTES = 4;
const IP_HEADER_BYTES = 20;
const NOT_OWN = ipv4(0);

type Lengths = Pick<Arrival, "leastBytes" | "mostBytes">;

class Spreading implements Ends {
  readonly accepted: Router[] = [];
  readonly lost: Router[] = [];
  readonly tooLong: GraphPort[] = [];
  readonly outs: GraphPort[] = [];
  readonly #trail: Trail;
  readonly #sent: Sent;
  readonly #reading: Reading;
  readonly #arrivals: Arrival[] = [];
  /** The arrival being forwarded. */
  #current: Arrival | null = null;
  #isCircling = false;
  #isRepeated = false;
  #isExpired = false;

  constructor(trail: Trail, sent: Sent) {
    this.#trail = trail;
    this.#sent = sent;
    this.#reading = new Reading(trail, sent.to, sent.source);
  }

  /** A loop brings the packet to the same port repeatedly, until its TTL expires or the loop is detected. */
  get mayLoop(): boolean {
    return this.#isCircling || (this.#isRepeated && this.#isExpired);
  }

  run(): Ends {
    this.#leave();
    for (const arrival of this.#arrivals) if (!this.#trail.isOdd) this.#receive(arrival);
    return this;
  }

  #leave(): void {
    const { from, source, isChosen, bytes, mayFragment } = this.#sent;
    const cell = this.#reading.cellAt(from);
    this.#trail.isRecalled ||= cell.isRecalled;
    if (cell.mayBeOwn) note(this.accepted, from);
    if (cell.mayDrop) note(this.lost, from);
    for (const edge of cell.edges) {
      // A sender sizes an unfragmentable packet to fit its outgoing link.
      if ((isChosen && edge.source !== source) || (!mayFragment && bytes > edge.out.mostMtu)) continue;
      note(this.outs, edge.out);
      const whole = { leastBytes: bytes, mostBytes: bytes };
      const crossing = this.#trail.graphs.ownCrossingOf(edge, source);
      this.#cross(edge, crossing, mayFragment ? cut(whole, edge.out) : whole);
    }
  }

  #receive(arrival: Arrival): void {
    const { port } = arrival;
    const { router } = port;
    const cell = this.#reading.cellAt(router);
    const isAlwaysRefused = this.#reading.refusingAt(router)?.get(port.link);
    if (isAlwaysRefused !== undefined) note(this.lost, router);
    if (isAlwaysRefused === true) return;
    if (cell.mayBeOwn) note(this.accepted, router);
    if (cell.mayDrop || (port.mayNotForward && cell.edges.length > 0)) note(this.lost, router);
    if (!port.mayForward) return;
    this.#trail.isRecalled ||= cell.isRecalled;
    for (const edge of cell.edges) this.#forward(arrival, edge);
  }

  #forward(arrival: Arrival, edge: Edge): void {
    const { out } = edge;
    if (arrival.hops >= MAX_HOPS) {
      this.#isExpired = true;
      note(this.lost, out.router);
      return;
    }
    this.#trail.isHandedBack ||= out === arrival.port;
    const isTooLong = arrival.mostBytes > out.leastMtu;
    if (isTooLong && !this.#sent.mayFragment) note(this.tooLong, out);
    if (!this.#sent.mayFragment && arrival.leastBytes > out.mostMtu) return;
    this.#current = arrival;
    edge.crossing ??= this.#trail.graphs.crossingOf(out.router, edge, NOT_OWN);
    this.#cross(edge, edge.crossing, isTooLong && this.#sent.mayFragment ? cut(arrival, out) : arrival);
  }

  #cross({ out }: Edge, crossing: Crossing, lengths: Lengths): void {
    const { crossed, ports } = crossing;
    const trail = this.#trail;
    trail.isOdd ||= crossed.isOdd || out.leastMtu < LEAST_MTU;
    if (crossed.isDecidedBy !== null) note(trail.unsteady, crossing);
    if (crossed.mayBeLost) note(this.lost, out.router);
    for (let at = 0; at < ports.length; at += 1) {
      const port = ports[at];
      if (port === undefined) continue;
      // The port's MTU is read too, even for a packet that is not accepted.
      if (lengths.mostBytes > 0 || port.leastMtu < LEAST_MTU) this.#reading.cellAt(port.router);
      const narrowest = crossed.landings[at]?.narrowest ?? 0;
      trail.isOdd ||= port.leastMtu < LEAST_MTU || narrowest < Math.max(LEAST_MTU, lengths.mostBytes);
      if (lengths.mostBytes > port.leastMtu + TAG_BYTES) note(this.lost, out.router);
      if (lengths.leastBytes <= port.mostMtu + TAG_BYTES) this.#arrive(port, lengths);
    }
  }

  #arrive(port: GraphPort, { leastBytes, mostBytes }: Lengths): void {
    const hops = (this.#current?.hops ?? 0) + 1;
    const last = port.last?.spreading === this.#reading.number ? port.last : null;
    if (last?.hops === hops) {
      last.leastBytes = Math.min(last.leastBytes, leastBytes);
      last.mostBytes = Math.max(last.mostBytes, mostBytes);
      return;
    }
    this.#isRepeated ||= last !== null;
    if (last !== null && (this.#isCircling || hasPassed(this.#current, port))) {
      this.#isCircling = true;
      note(this.lost, port.router);
      return;
    }
    port.last = { port, before: this.#current, spreading: this.#reading.number, hops, leastBytes, mostBytes };
    this.#arrivals.push(port.last);
  }
}

function hasPassed(last: Arrival | null, port: GraphPort): boolean {
  for (let arrival = last; arrival !== null; arrival = arrival.before) if (arrival.port === port) return true;
  return false;
}

function note<T>(list: T[], value: T): void {
  if (!list.includes(value)) list.push(value);
}

/** The length range of the longest fragment after a link. */
function cut({ leastBytes, mostBytes }: Lengths, { leastMtu, mostMtu }: GraphPort): Lengths {
  return {
    leastBytes: mostBytes > leastMtu ? Math.min(leastBytes, longestFragment(leastMtu)) : leastBytes,
    mostBytes: leastBytes > mostMtu ? longestFragment(mostMtu) : Math.min(mostBytes, mostMtu),
  };
}

/** The payload of every fragment but the last is a multiple of eight bytes; RFC 791. */
function longestFragment(mtu: number): number {
  return IP_HEADER_BYTES + Math.floor((mtu - IP_HEADER_BYTES) / 8) * 8;
}
