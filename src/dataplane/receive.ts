import { formatIPv4 } from "#ip/index.js";
import type { Route } from "#model/index.js";
import type { CompiledLink } from "./compiled-host.js";
import { departBalanced } from "./depart.js";
import { describeRoute } from "./describe-route.js";
import { type InputRoute, routeInput } from "./input-route.js";
import { passUp } from "./netfilter/bridge.js";
import type { Held } from "./netfilter/held.js";
import { hold, release } from "./netfilter/hold.js";
import { passHook } from "./netfilter/hook.js";
import { passLink } from "./netfilter/link-hooks.js";
import { chooseNextHop, choosePath } from "./next-hop.js";
import type { Arrived, Packet, Place } from "./packet.js";
import { ask, undoMasquerade } from "./question.js";
import { isRedirecting } from "./redirect-rules.js";
import type { Egress } from "./resolve.js";
import { isLocalAddress, type PickPath } from "./route-lookup.js";
import { note, type Run, stateOf } from "./run.js";
import { nextHopGateway } from "./source-address.js";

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

/** What the host does with a packet that arrived on one of its links: accepts, drops or forwards it. The route is that of what PREROUTING made of it. */
export function receivePacket(run: Run, place: Arrived, arrived: Packet): Received {
  const { host, link } = place;
  const state = stateOf(run, host);
  const incoming = state.linkByName.get(link);
  if (state.isUncertain || incoming === undefined) {
    return stop(run, place, {
      kind: "unknown",
      why: state.host.unmodelled[0]?.message ?? "the link is not known",
    });
  }
  let packet =
    run.translations.length === 0 ? arrived : { ...arrived, destination: undoMasquerade(run, host, arrived) };
  const held = place.held ?? hold(run, host, packet);
  if (held !== null) {
    if (packet !== arrived) held.tuple = { ...held.tuple, destination: packet.destination };
    if (!passPrerouting(run, held, incoming)) return LOST;
    packet = release(held);
  }
  const { source, destination } = packet;
  const pick: PickPath = (paths) => choosePath(run, { host, source, destination }, paths);
  const input = routeInput(state, {
    incoming,
    source,
    destination,
    isArp: false,
    mark: held?.mark ?? 0,
    pick,
  });
  const bridged = held?.isDiverted === true ? bridgeOn(run, held, incoming, input) : null;
  if (bridged !== null) return bridged;
  if (input.kind === "forward") return forwardPacket(run, place, { packet, incoming, input, held });
  ask(run, host, { hook: "in", source, destination, incoming });
  return input.kind === "local"
    ? deliver(run, host, { incoming, route: input.route, held })
    : stop(run, place, input);
}

function passPrerouting(run: Run, held: Held, incoming: CompiledLink): boolean {
  if (!passLink(run, held, incoming, "ingress")) return false;
  return (
    held.incomingPort !== null ||
    passHook(run, held, { family: "ip", hook: "prerouting", incoming, outgoing: null }) === "passed"
  );
}

function stop(
  run: Run,
  { host, link }: Place,
  input: Extract<InputRoute, { readonly why: string }>,
): Received {
  note(run, host, {
    link,
    decision: input.kind,
    rule: input.kind === "drop" ? input.rule : "not modelled",
    why: input.why,
  });
  return input.kind === "drop" ? LOST : { kind: "end", end: "unknown" };
}

/** What DNAT leads back into its bridge stays a frame of it, and all else goes up to be routed; br_nf_pre_routing_finish. */
function bridgeOn(run: Run, held: Held, bridge: CompiledLink, input: InputRoute): Received | null {
  const { host, state, tuple } = held;
  if (input.kind !== "forward" || input.out !== bridge) {
    held.isDiverted = false;
    return passUp(run, held, state.links.find(({ name }) => name === held.incomingPort) ?? null)
      ? null
      : LOST;
  }
  ask(run, host, { hook: "bridge", source: tuple.source, destination: tuple.destination, incoming: bridge });
  const nextHop = chooseNextHop(run, host, input.route, tuple.destination);
  return {
    kind: "forward",
    packet: release(held),
    isRedirecting: false,
    egress: { host, link: bridge, nextHop, packetSource: tuple.source, held },
  };
}

function deliver(
  run: Run,
  host: number,
  { incoming, route, held }: Pick<Routed, "incoming" | "held"> & { readonly route: Route },
): Received {
  const result = held && passHook(run, held, { family: "ip", hook: "input", incoming, outgoing: null });
  if (result === "dropped") return LOST;
  if (held !== null && result === "balanced" && !isLocalAddress(held.state, held.tuple.destination)) {
    const departure = departBalanced(run, held);
    if (departure.kind === "leaves") return { ...departure, kind: "forward", isRedirecting: false };
    return { kind: "end", end: departure.way.end === "unknown" ? "unknown" : "lost" };
  }
  if (run.hops !== null)
    note(run, host, {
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

function forwardPacket(run: Run, place: Place, { packet, incoming, input, held }: Routed): Received {
  const { route, isDirectSource, out } = input;
  noteForward(run, place, { packet, route, isDirectSource });
  const nextHop = chooseNextHop(run, place.host, route, packet.destination);
  const passes = (hook: "forward" | "postrouting"): boolean =>
    held === null ||
    passHook(run, held, { family: "ip", hook, incoming, outgoing: out, nextHop }) === "passed";
  const isPassed = passes("forward") && passes("postrouting");
  const sent = held === null ? packet : release(held);
  const source = ask(run, place.host, {
    hook: "forward",
    source: sent.source,
    destination: sent.destination,
    incoming,
    outgoing: out,
    nextHop,
  });
  if (!isPassed) return LOST;
  const gateway = nextHopGateway(stateOf(run, place.host), route);
  return {
    kind: "forward",
    packet: source === sent.source ? sent : { ...sent, source },
    isRedirecting: isDirectSource && isRedirecting(incoming, out, packet.source, gateway),
    egress: { host: place.host, link: out, nextHop, packetSource: source, held },
  };
}

interface Forwarding {
  readonly packet: Packet;
  readonly route: Route;
  readonly isDirectSource: boolean;
}

/** Forwards, and says so where the kernel would send a redirect; net/ipv4/route.c, __mkroute_input and ip_rt_send_redirect. */
function noteForward(run: Run, place: Place, { packet, route, isDirectSource }: Forwarding): void {
  if (run.hops === null) return;
  note(run, place.host, {
    link: route.link,
    decision: "forward",
    rule: describeRoute(route),
    why: `\`${formatIPv4(packet.destination)}\` from \`${formatIPv4(packet.source)}\` came in by \`${place.link}\``,
  });
  const incoming = stateOf(run, place.host).linkByName.get(place.link);
  if (route.link === place.link && isDirectSource && incoming?.sendsRedirects === true) {
    const name = run.world.hosts[place.host]?.id ?? "";
    const better = formatIPv4(route.gateway ?? packet.destination);
    run.findings.add(
      `\`${name}\` sends a redirect to \`${formatIPv4(packet.source)}\`: new next hop \`${better}\` for \`${formatIPv4(packet.destination)}\``,
    );
  }
}
