import type { Link } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { Header } from "../walk/header.js";
import { note, stateOf, type Walk } from "../walk/walk.js";
import type { Egress } from "./egress.js";
import { type Carried, type SendUnderlay, sendOuter } from "./tunnel.js";

/** RFC 2003. */
const IPIP_BYTES = 20;
const HEADER: Header = { type: "datagram", protocol: 4, sourcePort: 0, destinationPort: 0, about: null };

/** The kernel's built-in IPIP link, which Calico uses. It has no fixed endpoints. */
export function isOpenIpip({ name, type }: Link): boolean {
  return name === "tunl0" && type.kind === "other" && type.name === "ipip";
}

/** The route's next hop is the other end; net/ipv4/ip_tunnel.c, ip_tunnel_xmit. */
export function carryIpip(walk: Walk, { host, link, nextHop, held }: Egress, send: SendUnderlay): Carried {
  note(walk, host, {
    link: link.name,
    decision: "send",
    rule: "ipip",
    why: `encapsulated and sent to \`${formatIp(nextHop)}\``,
  });
  const outer = sendOuter(
    walk,
    send,
    { host, source: null, destination: nextHop, header: HEADER, tunnel: link, mark: held?.mark ?? 0 },
    IPIP_BYTES,
  );
  if (outer.kind !== "arrived") return outer;
  const end = stateOf(walk, outer.host).host.links.find((each) => each.isUp && isOpenIpip(each));
  if (end !== undefined) return { ...outer, link: end.name };
  note(walk, outer.host, { link: outer.link, decision: "drop", rule: "ipip", why: "`tunl0` is not up here" });
  return { kind: "lost" };
}
