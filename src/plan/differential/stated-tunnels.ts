import {
  type Host,
  type Link,
  type LinkType,
  linkOf,
  mapHosts,
  operation,
  type Route,
  type Snapshot,
  type StatedTunnel,
} from "#model/index.js";
import { isIPv6, samePrefix } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";

const STATED: LinkType = { kind: "other", name: "wg-quick" };

/**
 * No boot creates the tunnels of wg-quick, so packets for their networks would seem to fail already. This gives each an interface with
 * its IPv4 routes, where packets leave the fleet.
 */
export function withStatedTunnels(snapshot: Snapshot, { configurations }: Network): Snapshot {
  return mapHosts(snapshot, (host) => (configurations.get(host.id)?.tunnels ?? []).reduce(addTunnel, host));
}

function addTunnel(host: Host, { link, networks }: StatedTunnel): Host {
  // wg-quick's routes come after those of the boot, and have the best metric.
  const isFree = ({ destination, table, metric }: Route): boolean =>
    !host.routes.some(
      (own) => own.table === table && own.metric === metric && samePrefix(own.destination, destination),
    );
  const routes = networks
    .filter(({ address }) => !isIPv6(address))
    .map((destination) => operation.route({ destination, link }))
    .filter(isFree);
  if (routes.length === 0 || linkOf(host, link) !== null) return host;
  const made = operation.link({ name: link, type: STATED, isUp: true, hasCarrier: true });
  return { ...host, links: [...host.links, made], routes: [...host.routes, ...routes] };
}

/** Whether only the comparison has this interface, and the states of a plan lack it. */
export function isStatedTunnel({ type }: Link): boolean {
  return type === STATED;
}
