import { type Ip, isIPv6 } from "#model/ip/index.js";
import type { Hop } from "../walk/explanation.js";
import { firstTo } from "../walk/header.js";
import type { Place } from "../walk/packet.js";
import type { World } from "../walk/world.js";
import { passDiscovery } from "./discovery.js";
import { findDrop, linkAt } from "./icmpv6-probes.js";

/** A DHCP message that a host sends or receives through a UDP socket. */
export interface DhcpMessage {
  readonly direction: "in" | "out";
  readonly sender: "client" | "server";
  readonly source: Ip;
  readonly destination: Ip;
}

/** RFC 2131, 4.1. */
const HEADERS = {
  client: firstTo({ protocol: "udp", number: 67 }, 68),
  server: firstTo({ protocol: "udp", number: 68 }, 67),
};

/** RFC 8415, 7.2. */
const HEADERS6 = {
  client: firstTo({ protocol: "udp", number: 547 }, 546),
  server: firstTo({ protocol: "udp", number: 546 }, 547),
};

/** The rule of a host that is sure to drop one of these messages, which follow each other on a link; otherwise null. */
export function probeDhcp(
  world: World,
  { host, link: name }: Place,
  messages: readonly DhcpMessage[],
): Hop | null {
  return findDrop(world, (walk) => {
    const link = linkAt(walk, host, name);
    const end = link && { host, link };
    return messages.every(({ direction, sender, source, destination }) =>
      passDiscovery(
        walk,
        { source, destination, isError: false, header: (isIPv6(source) ? HEADERS6 : HEADERS)[sender] },
        { from: direction === "out" ? end : null, passes: [], to: direction === "in" ? end : null },
      ),
    );
  });
}
