import { formatIp } from "#model/ip/index.js";
import { routeOwnPacket } from "../hops/depart.js";
import { firstTo } from "../walk/header.js";
import { noteStop } from "../walk/note-stop.js";
import { stateOf, type Walk } from "../walk/walk.js";
import type { Asking, Ping, Verdict } from "./ping.js";

/**
 * Whether a host can connect to a Service address. `connect` needs a route before any kube-proxy rule translates the address, and fails
 * without one; net/ipv4/tcp_ipv4.c, tcp_v4_connect. Any route will do, since the packet is routed again to a pod.
 */
export function walkToService(walk: Walk, asking: Asking): Ping {
  return { verdict: lookUp(walk, asking), path: [], back: [], outs: [null, null], accepted: null };
}

function lookUp(walk: Walk, { host, to, port = { protocol: "tcp", number: 443 } }: Asking): Verdict {
  const route =
    stateOf(walk, host).doubt ??
    routeOwnPacket(walk, { host, source: null, destination: to, header: firstTo(port) });
  if (route.kind === "unknown") {
    noteStop(walk, host, null, route);
    return "unknown";
  }
  if (route.kind !== "drop") return "delivered";
  const why = `${route.why}, so kube-proxy never sees a packet for \`${formatIp(to)}\``;
  noteStop(walk, host, null, { ...route, why });
  return "lost";
}
