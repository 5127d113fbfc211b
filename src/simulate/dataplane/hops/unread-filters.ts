import { IPV6, type Ip } from "#model/ip/index.js";
import type { PortOnWay } from "../layer2/port-paths.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { selectAddress } from "../routing/source-address.js";
import { HOP_RULE } from "../routing/stop.js";
import type { Question } from "../walk/asked.js";
import type { Packet, Place } from "../walk/packet.js";
import { domainOf, note, stateOf, type Walk } from "../walk/walk.js";
import { ownLeg } from "./resolve-neighbour.js";

type Asked = Pick<Question, "hook" | "source" | "destination"> & Partial<Question>;

/**
 * Passes the current packet to a host's firewall. If that is unknown, its effect is recorded as a question.
 *
 * @returns the packet's source from here on
 */
export function ask(walk: Walk, host: number, asked: Asked): Ip {
  const state = stateOf(walk, host);
  const { filter } = state.host;
  const isOfPod = asked.source === walk.exchange?.masqueraded;
  if (isOfPod) return masquerade(walk, host, asked, findMasquerade(state, asked));
  if (filter === undefined) return asked.source;
  const nowhere = { incoming: null, outgoing: null, nextHop: null, ports: [] };
  const offered = offerMasquerade(walk, state, asked);
  const isTranslated = offered !== null && walk.chooser.choose(2) === 1;
  walk.questions.push({
    ...nowhere,
    ...asked,
    host,
    state,
    carrying: walk.carrying,
    offered,
    isTranslated,
    reason: filter.issue.message,
  });
  const link = asked.outgoing ?? asked.incoming;
  const why = `${filter.issue.message} Assuming that the packet passes unchanged`;
  note(walk, host, { link: link?.name ?? null, decision: "unknown", rule: HOP_RULE.unreadFilter, why });
  return masquerade(walk, host, asked, isTranslated ? offered : null);
}

function masquerade(walk: Walk, host: number, asked: Asked, offered: Ip | null): Ip {
  if (offered === null) return asked.source;
  walk.translations.push({
    host,
    source: asked.source,
    masquerade: offered,
    destination: asked.destination,
  });
  return offered;
}

/** If all firewall behaviours are explored, a request may leave with an address of the forwarding host. Only a flow's first packet is evaluated. */
function offerMasquerade(walk: Walk, state: CompiledHost, asked: Asked): Ip | null {
  const isNew = walk.followsFilters && walk.carrying === "request" && asked.hook !== "own";
  return isNew ? findMasquerade(state, asked) : null;
}

/** The outgoing link's first primary address whose subnet contains the next hop; net/netfilter/nf_nat_masquerade.c. */
function findMasquerade(state: CompiledHost, asked: Asked): Ip | null {
  const { source, outgoing, nextHop } = asked;
  if (outgoing === undefined || outgoing === null) return null;
  const own = selectAddress(
    state,
    outgoing,
    state.family === IPV6 ? asked.destination : (nextHop ?? null),
    "global",
  );
  return own === source || own === state.family.unspecified ? null : own;
}

/** The packet after the host has reversed its translation of the request. Conntrack does this before the route lookup. */
export function undoMasquerade(walk: Walk, host: number, packet: Packet): Packet {
  if (walk.translations.length === 0) return packet;
  const { source, destination } = packet;
  const done = walk.translations.find(
    (each) => each.host === host && each.masquerade === destination && each.destination === source,
  );
  return { ...packet, destination: walk.carrying === "reply" && done ? done.source : destination };
}

interface Crossing {
  readonly from: { readonly host: number; readonly link: CompiledLink };
  readonly to: Place;
  readonly packet: Packet;
}

/** The same for the bridges that a frame crossed, if their firewalls see bridged traffic. */
export function askBridges(walk: Walk, { from, to, packet }: Crossing): void {
  if (!walk.world.hasFilteredBridges) return;
  const ports = portsOnWay(walk, from, to);
  for (const host of new Set(ports.map((port) => port.host))) {
    askOfBridge(
      walk,
      host,
      packet,
      ports.filter((port) => port.host === host).map(({ link }) => link),
    );
  }
}

/** The same for one host's bridges. */
export function askOfBridge(
  walk: Walk,
  host: number,
  { source, destination }: Packet,
  ports: Question["ports"],
): void {
  if (stateOf(walk, host).host.filter?.seesBridged === true)
    ask(walk, host, { hook: "bridge", source, destination, ports });
}

/** The ports of bridges and bonds between two links of one domain. */
export function portsOnWay(walk: Walk, { host, link }: Crossing["from"], to: Place): readonly PortOnWay[] {
  const domain = domainOf(walk, host, link.name);
  if (domain === null) return [];
  const start = ownLeg(domain, host, link);
  const end = domain.byHost.get(to.host)?.find((leg) => leg.link === to.link);
  return start === null || end === undefined ? [] : domain.portsBetween(start, end);
}
