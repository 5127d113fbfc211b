import { PROTOCOL } from "#model/filter/index.js";
import type { Ip } from "#model/ip/index.js";
import type { Hop } from "../walk/explanation.js";
import type { Header } from "../walk/header.js";
import type { Place } from "../walk/packet.js";
import type { World } from "../walk/world.js";
import { passDiscovery } from "./discovery.js";
import { findDrop, linkAt } from "./icmpv6-probes.js";

/** A VRRP advertisement between two neighbours. */
export interface ProbedAdvertisement {
  readonly from: Place;
  readonly to: Place;
  readonly source: Ip;
  readonly destination: Ip;
}

/** A backup never answers, so conntrack sees each advertisement as the first packet of a connection. */
const HEADER: Header = {
  type: "datagram",
  protocol: PROTOCOL.vrrp,
  sourcePort: 0,
  destinationPort: 0,
  about: null,
};

/** The rule of the sender or the receiver that is sure to drop an advertisement; otherwise null. */
export function probeVrrp(world: World, { from, to, source, destination }: ProbedAdvertisement): Hop | null {
  return findDrop(world, (walk) => {
    const out = linkAt(walk, from.host, from.link);
    const into = linkAt(walk, to.host, to.link);
    if (out === null || into === null) return true;
    const way = { from: { host: from.host, link: out }, passes: [], to: { host: to.host, link: into } };
    return passDiscovery(walk, { source, destination, isError: false, header: HEADER }, way);
  });
}
