import type { Route } from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { passUp } from "../netfilter/bridge.js";
import { hold, release } from "../netfilter/hold.js";
import { passHook } from "../netfilter/hook.js";
import { passPrerouting } from "../netfilter/link-hooks.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { describeRoute } from "../routing/describe-route.js";
import { type InputRoute, routeInput } from "../routing/input-route.js";
import { isRedirecting } from "../routing/redirect-rules.js";
import { isLocalAddress, type PickPath } from "../routing/route-lookup.js";
import { nextHopGateway } from "../routing/source-address.js";
import type { Dropped, UnknownWay } from "../routing/stop.js";
import type { Held } from "../walk/held.js";
import { noteStop } from "../walk/note-stop.js";
import type { Arrived, Packet, Place } from "../walk/packet.js";
import { note, stateOf, type Walk } from "../walk/walk.js";
import { departBalanced } from "./depart.js";
import type { Egress } from "./egress.js";
import { chooseNextHop, choosePath } from "./next-hop.js";
import { receiveGateways } from "./receive-peer.js";
import { ask, undoMasquerade } from "./unread-filters.js";
import { doubtRules, doubtSocket } from "./vrf-doubts.js";

/** What a host does with a packet that arrived. */
export type Received =
  | {
      readonly kind: "end";
      readonly end: "accepted" | "lost" | "unknown";
      /** As the host's rules left it. */
      readonly held?: Held;
    }
  | {
      readonly kind: "forward";
      readonly egress: Egress;
      /** The packet as it goes on. */
      readonly packet: Packet;
      readonly isRedirecting: boolean;
    };

const LOST: Received = { kind: "end", end: "lost" };

/** Accepts, drops or forwards a packet that arrived on one of the host's links. Routing uses the packet as PREROUTING left it. */
export function receivePacket(walk: Walk, place: Arrived, arrived: Packet): Received {
  const { host, link } = place;
  const state = stateOf(walk, host);
  const incoming = state.linkByName.get(link);
  if (state.isUncertain || incoming === undefined)
    return stop(walk, place, state.doubt ?? { kind: "unknown", why: "the interface is unknown" });
  const doubt = doubtRules(state, incoming);
  return doubt === null ? routePacket(walk, place, incoming, arrived) : stop(walk, place, doubt);
}

function routePacket(walk: Walk, place: Arrived, incoming: CompiledLink, arrived: Packet): Received {
  const { host } = place;
  const state = stateOf(walk, host);
  let packet = undoMasquerade(walk, host, arrived);
  const held = place.held ?? hold(walk, host, packet);
  if (held !== null) {
    if (packet !== arrived) held.tuple = { ...held.tuple, destination: packet.destination };
    if (!passPrerouting(walk, held, incoming)) return LOST;
    packet = release(held);
  }
  const { source, destination } = packet;
  const pick: PickPath = (paths) => choosePath(walk, { host, source, destination }, paths);
  const input = routeInput(state, {
    incoming,
    source,
    destination,
    isArp: false,
    isDiverted: held?.isDiverted === true,
    mark: held?.mark ?? 0,
    pick,
    hear: receiveGateways(walk, host),
  });
  const bridged = held?.isDiverted === true ? bridgeOn(walk, held, incoming, input) : null;
  if (bridged !== null) return bridged;
  if (input.kind === "forward") return forwardPacket(walk, place, { packet, incoming, input, held });
  ask(walk, host, { hook: "in", source, destination, incoming });
  if (input.kind !== "local") return stop(walk, place, input);
  const doubt = doubtSocket(state, incoming, packet);
  return doubt === null
    ? deliver(walk, host, { incoming, route: input.route, held })
    : stop(walk, place, doubt);
}

function stop(walk: Walk, { host, link }: Place, input: Dropped | UnknownWay): Received {
  noteStop(walk, host, link, input);
  return input.kind === "drop" ? LOST : { kind: "end", end: "unknown" };
}

/** A packet that DNAT sends back into its bridge stays bridged; all others are passed up for routing; br_nf_pre_routing_finish. */
function bridgeOn(walk: Walk, held: Held, bridge: CompiledLink, input: InputRoute): Received | null {
  const { host, state, tuple } = held;
  if (input.kind !== "forward" || input.out !== bridge) {
    held.isDiverted = false;
    return passUp(walk, held, state.links.find(({ name }) => name === held.incomingPort) ?? null)
      ? null
      : LOST;
  }
  ask(walk, host, { hook: "bridge", source: tuple.source, destination: tuple.destination, incoming: bridge });
  const nextHop = chooseNextHop(walk, host, input.route, tuple.destination);
  return {
    kind: "forward",
    packet: release(held),
    isRedirecting: false,
    egress: { host, link: bridge, nextHop, packetSource: tuple.source, held },
  };
}

function deliver(
  walk: Walk,
  host: number,
  { incoming, route, held }: Pick<Routed, "incoming" | "held"> & { readonly route: Route },
): Received {
  const result = held && passHook(walk, held, { family: "ip", hook: "input", incoming, outgoing: null });
  if (result === "dropped") return LOST;
  if (held !== null && result === "balanced" && !isLocalAddress(held.state, held.tuple.destination)) {
    const departure = departBalanced(walk, held);
    if (departure.kind === "leaves") return { ...departure, kind: "forward", isRedirecting: false };
    return { kind: "end", end: departure.way.end === "unknown" ? "unknown" : "lost" };
  }
  if (walk.hops !== null)
    note(walk, host, {
      link: incoming.name,
      decision: "accept",
      rule: describeRoute(route),
      why: "the destination is local",
    });
  return held === null ? { kind: "end", end: "accepted" } : { kind: "end", end: "accepted", held };
}

interface Routed {
  readonly packet: Packet;
  readonly incoming: CompiledLink;
  readonly input: Extract<InputRoute, { readonly kind: "forward" }>;
  readonly held: Held | null;
}

function forwardPacket(walk: Walk, place: Place, { packet, incoming, input, held }: Routed): Received {
  const { route, isDirectSource, out } = input;
  noteForward(walk, place, packet, input);
  const nextHop = chooseNextHop(walk, place.host, route, packet.destination);
  const passes = (hook: "forward" | "postrouting"): boolean =>
    held === null ||
    passHook(walk, held, { family: "ip", hook, incoming, outgoing: out, nextHop }) === "passed";
  const isPassed = passes("forward") && passes("postrouting");
  const sent = held === null ? packet : release(held);
  const source = ask(walk, place.host, {
    hook: "forward",
    source: sent.source,
    destination: sent.destination,
    incoming,
    outgoing: out,
    nextHop,
  });
  if (!isPassed) return LOST;
  const gateway = nextHopGateway(stateOf(walk, place.host), route);
  return {
    kind: "forward",
    packet: source === sent.source ? sent : { ...sent, source },
    isRedirecting: isDirectSource && isRedirecting(incoming, out, packet.source, gateway),
    egress: { host: place.host, link: out, nextHop, packetSource: source, held },
  };
}

/** Records the forwarding, and any redirect that the kernel would send; net/ipv4/route.c, __mkroute_input and ip_rt_send_redirect. */
function noteForward(
  walk: Walk,
  place: Place,
  packet: Packet,
  { route, isDirectSource, out }: Routed["input"],
): void {
  if (walk.hops === null) return;
  note(walk, place.host, {
    link: route.link,
    decision: "forward",
    rule: describeRoute(route),
    why: `\`${formatIp(packet.destination)}\` from \`${formatIp(packet.source)}\` arrived on \`${place.link}\``,
  });
  const sends =
    walk.world.family === IPV6 ? isRedirecting(out, out, packet.source, route.gateway) : out.sendsRedirects;
  if (route.link === place.link && isDirectSource && sends) {
    const name = stateOf(walk, place.host).host.id;
    const better = formatIp(route.gateway ?? packet.destination);
    const text = `\`${name}\` sends a redirect to \`${formatIp(packet.source)}\`: new next hop \`${better}\` for \`${formatIp(packet.destination)}\``;
    walk.findings.add(text);
    walk.redirects.push({ host: name, text });
  }
}
