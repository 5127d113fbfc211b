import type { LinkName } from "#model/index.js";
import { type Ip, ipv6 } from "#model/ip/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { isOpen } from "../walk/asked.js";
import { buildChooser } from "../walk/chooser.js";
import type { Hop } from "../walk/explanation.js";
import { ECHO_REQUEST, errorAbout, firstTo } from "../walk/header.js";
import type { Station } from "../walk/held.js";
import type { Packet, Place } from "../walk/packet.js";
import { startWalk, stateOf, type Walk } from "../walk/walk.js";
import type { World } from "../walk/world.js";
import { buildDiscovery, passDiscovery } from "./discovery.js";
import { hold, release } from "./hold.js";
import { passHook } from "./hook.js";

/** A link of a host with the host's address there, and another address on or behind that link. */
export interface ProbedSide {
  readonly link: LinkName;
  readonly own: Ip;
  readonly other: Ip;
}

/** The rule by which a host is sure to keep itself and a neighbour from finding each other, whichever asks; otherwise null. */
export function probeDiscovery(
  world: World,
  host: number,
  { link: name, own, other }: ProbedSide,
): Hop | null {
  return findDrop(world, (walk) => {
    const link = linkAt(walk, host, name);
    const end = link && { host, link };
    return [...buildDiscovery(other, own), ...buildDiscovery(own, other)].every((packet) =>
      passDiscovery(
        walk,
        packet,
        packet.source === own ? { from: end, passes: [], to: null } : { from: null, passes: [], to: end },
      ),
    );
  });
}

/** ff02::1; RFC 4861, 4.2. */
const ALL_NODES = ipv6((0xff02n << 112n) | 1n);

/** The rule by which a host is sure to drop the router advertisements that it sends or receives on a link; otherwise null. */
export function probeAdvertisement(
  world: World,
  { host, link: name }: Place,
  direction: "in" | "out",
  source: Ip,
): Hop | null {
  const header = { ...ECHO_REQUEST, type: "router-advertisement" } as const;
  return findDrop(world, (walk) => {
    const link = linkAt(walk, host, name);
    const end = link && { host, link };
    return passDiscovery(
      walk,
      { source, destination: ALL_NODES, isError: false, header },
      { from: direction === "out" ? end : null, passes: [], to: direction === "in" ? end : null },
    );
  });
}

/**
 * The rule by which a host is sure to drop "packet too big" for an HTTPS connection that it allows; otherwise null. The connection is
 * its own, or comes from the side `from`. The error comes from the far end's network, and for a forwarded connection from the host too.
 */
export function probeTooBig(world: World, host: number, from: ProbedSide | null, to: ProbedSide): Hop | null {
  return findDrop(world, (walk) => {
    const [inner, outer] = [from && linkAt(walk, host, from.link), linkAt(walk, host, to.link)];
    const header = firstTo({ protocol: "tcp", number: 443 });
    const first = { source: from?.other ?? to.own, destination: to.other, isError: false, header };
    const sent = passHost(walk, host, first, { incoming: inner, outgoing: outer });
    if (sent?.destination !== to.other) return true;
    const passesBack = (source: Ip, quoted: Packet, incoming: CompiledLink | null): boolean => {
      const error = {
        source,
        destination: quoted.source,
        isError: true,
        header: errorAbout("too-long", quoted),
      };
      return passHost(walk, host, error, { incoming, outgoing: inner }) !== null;
    };
    return passesBack(to.other, sent, outer) && (from === null || passesBack(from.own, first, null));
  });
}

/** The rule that ends a walk whatever is chosen on the way; null if the packet may pass. */
export function findDrop(world: World, passes: (walk: Walk) => boolean): Hop | null {
  const chooser = buildChooser();
  let drop: Hop | undefined;
  do {
    const walk = startWalk(world, chooser, true);
    if (passes(walk) || walk.questions.some(isOpen)) return null;
    drop ??= walk.hops?.findLast(({ decision }) => decision === "drop");
  } while (chooser.advance());
  return drop ?? null;
}

/** A link of a host in a walk. */
export function linkAt(walk: Walk, host: number, name: LinkName): CompiledLink | null {
  return stateOf(walk, host).linkByName.get(name) ?? null;
}

/** A packet after the IP hooks between two links, or null if it is dropped. A link is null for the host itself. */
function passHost(
  walk: Walk,
  host: number,
  packet: Packet,
  { incoming, outgoing }: Pick<Station, "incoming" | "outgoing">,
): Packet | null {
  const held = hold(walk, host, packet);
  if (held === null) return packet;
  held.hasOwner = incoming === null && !packet.isError;
  held.sourceMac = incoming && "unknown";
  const passes = (hook: Station["hook"], out = outgoing): boolean =>
    passHook(walk, held, { family: "ip", hook, incoming, outgoing: out }) !== "dropped";
  const isRouted =
    incoming === null
      ? passes("output")
      : passes("prerouting", null) && passes(outgoing ? "forward" : "input");
  return isRouted && (outgoing === null || passes("postrouting")) ? release(held) : null;
}
