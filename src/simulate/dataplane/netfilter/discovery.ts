import { type Ip, ipv6, isLinkLocalIp, isMulticastIp, moveIp, type Prefix } from "#model/ip/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { routeOutput } from "../routing/output-route.js";
import { ECHO_REQUEST } from "../walk/header.js";
import type { Held, Station } from "../walk/held.js";
import type { Packet } from "../walk/packet.js";
import type { Walk } from "../walk/walk.js";
import type { BridgePass } from "./bridge.js";
import { crossBridges } from "./crossing.js";
import { askAbout } from "./explain.js";
import { hold } from "./hold.js";
import { passHook } from "./hook.js";
import { passLink, passPrerouting } from "./link-hooks.js";

/** ff02::1:ff00:0/104; RFC 4291, 2.7.1. */
export const SOLICITED_NODES: Prefix = { address: ipv6((0xff02n << 112n) | 0x1ff000000n), length: 104 };

/** The two packets by which `sender` learns where `target` is; RFC 4861, 7.2. */
export function buildDiscovery(
  sender: Ip,
  target: Ip,
  answerer = target,
): readonly [solicitation: Packet, advertisement: Packet] {
  const group = moveIp(target, SOLICITED_NODES.length, SOLICITED_NODES.address);
  return [
    {
      source: sender,
      destination: group,
      isError: false,
      header: { ...ECHO_REQUEST, type: "neighbour-solicitation" },
    },
    {
      source: answerer,
      destination: sender,
      isError: false,
      header: { ...ECHO_REQUEST, type: "neighbour-advertisement" },
    },
  ];
}

/** The way of such a packet. An end is null if its rules do not count, as for a pod. */
export interface DiscoveryWay {
  readonly from: { readonly host: number; readonly link: CompiledLink } | null;
  readonly passes: readonly BridgePass[];
  readonly to: DiscoveryWay["from"];
}

/** Whether the packet passes all rules on its way. Unlike ARP it meets the IP hooks; net/ipv6/ndisc.c, ndisc_send_skb. */
export function passDiscovery(walk: Walk, packet: Packet, { from, passes, to }: DiscoveryWay): boolean {
  const held = from && hold(walk, from.host, packet);
  if (from && held && !passOut(walk, held, from.link)) return false;
  const sourceMac = from === null ? "unknown" : from.link.link.mac;
  const crossed = crossBridges(walk, { packet, held, sourceMac, passes });
  if (crossed === null || to === null) return crossed !== null;
  const { taken, marked } = crossed;
  const arrived = taken?.held ?? hold(walk, to.host, packet, marked?.host === to.host ? marked.mark : 0);
  if (arrived === null) return true;
  arrived.sourceMac = sourceMac;
  const input: Station = { family: "ip", hook: "input", incoming: to.link, outgoing: null };
  return passPrerouting(walk, arrived, to.link) && passHook(walk, arrived, input) === "passed";
}

/** The kernel chooses the link without a route, but looks for one if a rule changes the mark. */
function passOut(walk: Walk, held: Held, link: CompiledLink): boolean {
  const { source, destination } = held.tuple;
  const station: Station = { family: "ip", hook: "output", incoming: null, outgoing: link };
  const reroute = (): boolean => {
    if (isMulticastIp(destination)) return true;
    const found = routeOutput(held.state, source, destination, {
      mark: held.mark,
      preferred: isLinkLocalIp(destination) ? link : undefined,
    });
    if (found.kind === "drop") return false;
    if (found.kind !== "out" || found.out !== link || found.route.gateway !== null)
      askAbout(
        { walk, held, station },
        { rule: "a mark on neighbour discovery", what: "it takes the packet off its link" },
      );
    return true;
  };
  return (
    passHook(walk, held, { ...station, reroute }) === "passed" &&
    passHook(walk, held, { ...station, hook: "postrouting", incoming: link }) === "passed" &&
    passLink(walk, held, link, "egress")
  );
}
