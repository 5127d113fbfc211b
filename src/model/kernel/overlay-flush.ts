import type { Host } from "../host.js";
import { linkOf } from "../link-lookup.js";

/** The routes of a link go when it goes down or away, or loses its last address (net/ipv4/fib_frontend.c, fib_disable_ip): flannel's too. */
export function dropFlushedOverlay(host: Host): Host {
  if (host.overlay === undefined) return host;
  const { overlay, ...rest } = host;
  const isRouting =
    linkOf(host, overlay.link)?.isUp === true && host.addresses.some(({ link }) => link === overlay.link);
  return isRouting ? host : rest;
}
