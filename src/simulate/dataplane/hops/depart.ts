import { PROTOCOL } from "#model/filter/index.js";
import { formatIp, IPV6, type Ip, isLinkLocalIp, UNSPECIFIED } from "#model/ip/index.js";
import { hold, release } from "../netfilter/hold.js";
import { passHook } from "../netfilter/hook.js";
import { askAboutSocket, passLink } from "../netfilter/link-hooks.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { describeRoute } from "../routing/describe-route.js";
import { type OutputRoute, routeOutput, vrfIsDown } from "../routing/output-route.js";
import { ECHO_REQUEST } from "../walk/header.js";
import type { Held, Station } from "../walk/held.js";
import { noteStop } from "../walk/note-stop.js";
import { ended, type Packet, type PacketWay, type Sending } from "../walk/packet.js";
import { note, stateOf, type Walk } from "../walk/walk.js";
import { selectDefault } from "./default-route.js";
import type { Egress } from "./egress.js";
import { chooseNextHop, choosePath } from "./next-hop.js";
import { receiveGateways } from "./receive-peer.js";
import { ask } from "./unread-filters.js";
import { doubtOwn, doubtRules } from "./vrf-doubts.js";

/** What a host does with a packet of its own: it ends there, or it leaves. */
export type Departure =
  | { readonly kind: "ended"; readonly way: PacketWay }
  | {
      readonly kind: "leaves";
      readonly egress: Egress;
      readonly packet: Packet /** Before any rule changed it. */;
      readonly source: Ip;
    };

type Usable = Extract<OutputRoute, { readonly source: Ip }>;

/**
 * The first half of a hop: route, source address, rules and next hop for a locally generated packet. Without a route, no rule is
 * evaluated.
 */
export function departPacket(walk: Walk, sending: Sending): Departure {
  const { host, destination, header = ECHO_REQUEST, mark = 0 } = sending;
  const sender = stateOf(walk, host);
  if (sender.doubt !== null) return stop(walk, host, sender.doubt);
  const route = routeOwnPacket(walk, sending);
  if (!("source" in route)) return stop(walk, host, route);
  const packet = { source: route.source, destination, isError: sending.isError ?? false, header };
  const held = hold(walk, host, packet, mark);
  if (held === null) return leave(walk, { host, route, packet, held });
  held.hasOwner = header.type !== "echo-reply" && !packet.isError;
  held.tunnel = sending.tunnel ?? null;
  return passOutput(walk, held, route);
}

/** A connecting IPv4 socket repeats the lookup with the source that it was given; include/net/route.h, ip_route_connect. */
export function routeOwnPacket(walk: Walk, sending: Sending): OutputRoute {
  const { source, header = ECHO_REQUEST } = sending;
  const route = findRoute(walk, sending);
  const connects = source === null && walk.world.family !== IPV6 && header.protocol !== PROTOCOL.icmp;
  return connects && "source" in route ? findRoute(walk, { ...sending, source: route.source }) : route;
}

/** A packet that IPVS took from INPUT continues like a locally generated one; net/netfilter/ipvs/ip_vs_xmit.c, ip_vs_nat_xmit. */
export function departBalanced(walk: Walk, held: Held): Departure {
  const route = findRoute(walk, { host: held.host, source: null, destination: held.tuple.destination });
  return "source" in route ? passOutput(walk, held, route) : stop(walk, held.host, route);
}

function findRoute(walk: Walk, sending: Sending): OutputRoute {
  const { host, source, destination, answering, mark = 0 } = sending;
  const state = stateOf(walk, host);
  const asked = answering === undefined ? undefined : state.linkByName.get(answering);
  const found = routeOutput(state, source, destination, {
    vrf: asked?.vrf,
    preferred: state.family === IPV6 && namesLink(sending) ? asked : undefined,
    mark,
    select: (competitors) => selectDefault(walk, host, competitors),
    pick: (paths) => choosePath(walk, { host, source: source ?? UNSPECIFIED, destination }, paths, true),
    hear: receiveGateways(walk, host),
  });
  if (!("source" in found)) return found;
  if (found.kind !== "local") return doubtRules(state, found.out) ?? dropInVrf(found.out) ?? found;
  return (found.route.link && doubtOwn(state.linkByName.get(found.route.link))) || found;
}

/** Whether IPv6 routes the packet with its link `answering`; vxlan6_get_route, icmpv6_echo_reply and ndisc_send_redirect. */
function namesLink({ destination, header, tunnel }: Sending): boolean {
  return (
    tunnel !== undefined ||
    header?.type === "echo-reply" ||
    header?.type === "redirect" ||
    isLinkLocalIp(destination)
  );
}

/** A host's own packet passes through the VRF of its link, whichever table led it there; drivers/net/vrf.c, vrf_ip_out. */
function dropInVrf({ vrf }: CompiledLink): OutputRoute | null {
  return vrf?.isUp === false ? vrfIsDown(vrf) : null;
}

/** All OUTPUT rules see the first route's link, and the packet keeps that route's source; net/ipv4/netfilter.c, ip_route_me_harder. */
function passOutput(walk: Walk, held: Held, first: Usable): Departure {
  const { host, state } = held;
  const last: { route: OutputRoute } = { route: first };
  const reroute = (): boolean => {
    const { source, destination } = held.tuple;
    last.route = findRoute(walk, {
      host,
      source: state.family === IPV6 || state.ownAddresses.has(source) ? source : null,
      answering: state.family === IPV6 && first.kind === "out" ? first.out.name : undefined,
      destination,
      mark: held.mark,
    });
    return "source" in last.route;
  };
  const station: Station = {
    family: "ip",
    hook: "output",
    incoming: null,
    outgoing: first.kind === "local" ? loopbackOf(state) : first.out,
    reroute,
  };
  const result = passHook(walk, held, station);
  const { route } = last;
  if (!("source" in route)) return stop(walk, host, route);
  if (result === "dropped") return lost();
  askAboutSocket(walk, held, station);
  return leave(walk, { host, route, packet: release(held), held });
}

interface Routed {
  readonly host: number;
  readonly route: Usable;
  readonly packet: Packet;
  readonly held: Held | null;
}

function leave(walk: Walk, routed: Routed): Departure {
  const { host, route, held } = routed;
  if (route.kind === "local") return acceptOwn(walk, routed);
  const { out } = route;
  const { destination } = routed.packet;
  if (walk.hops !== null) {
    const why = `\`${formatIp(destination)}\` from \`${formatIp(routed.packet.source)}\`${held?.mark ? ` with mark 0x${held.mark.toString(16)}` : ""}`;
    note(walk, host, { link: out.name, decision: "send", rule: describeRoute(route.route), why });
  }
  const nextHop = chooseNextHop(walk, host, route.route, destination);
  if (
    held !== null &&
    passHook(walk, held, {
      family: "ip",
      hook: "postrouting",
      incoming: held.tunnel,
      outgoing: out,
      nextHop,
    }) !== "passed"
  )
    return lost();
  const packet = held === null ? routed.packet : release(held);
  const source = ask(walk, host, { hook: "out", source: packet.source, destination, outgoing: out, nextHop });
  return {
    kind: "leaves",
    source: routed.packet.source,
    egress: { host, link: out, nextHop, packetSource: source, held },
    packet: source === packet.source ? packet : { ...packet, source },
  };
}

function acceptOwn(walk: Walk, { host, held, packet: sent }: Routed): Departure {
  const loopback = loopbackOf(stateOf(walk, host));
  const why = "the destination is a local address";
  if (loopback?.link.isUp !== true) {
    note(walk, host, {
      link: loopback?.name ?? null,
      decision: "drop",
      rule: "table local",
      why: `${why}, but the loopback interface is down`,
    });
    return lost();
  }
  if (held !== null && !passLoopback(walk, held, loopback)) return lost();
  const packet = held === null ? sent : release(held);
  const { source, destination } = packet;
  ask(walk, host, { hook: "own", source, destination, outgoing: loopback });
  note(walk, host, { link: loopback.name, decision: "accept", rule: "table local", why });
  return {
    kind: "ended",
    way: {
      end: "accepted",
      path: [host],
      at: { host, link: loopback.name },
      source: sent.source,
      isLocal: true,
      out: null,
      packet,
    },
  };
}

/** The packet keeps its route, mark and connection through the loopback. */
function passLoopback(walk: Walk, held: Held, link: CompiledLink): boolean {
  const out: Station = {
    family: "ip",
    hook: "postrouting",
    incoming: null,
    outgoing: link,
    nextHop: held.tuple.destination,
  };
  const passIn = (hook: "prerouting" | "input"): boolean =>
    passHook(walk, held, { family: "ip", hook, incoming: link, outgoing: null }) !== "dropped";
  return (
    passHook(walk, held, out) === "passed" &&
    passLink(walk, held, link, "egress") &&
    passLink(walk, held, link, "ingress") &&
    passIn("prerouting") &&
    passIn("input")
  );
}

function loopbackOf({ links }: CompiledHost): CompiledLink | null {
  return links.find(({ link }) => link.type.kind === "loopback") ?? null;
}

function stop(walk: Walk, host: number, route: Exclude<OutputRoute, Usable>): Departure {
  noteStop(walk, host, null, route);
  return route.kind === "drop" ? lost() : { kind: "ended", way: ended("unknown") };
}

function lost(): Departure {
  return { kind: "ended", way: ended("lost") };
}
