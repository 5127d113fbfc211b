import {
  distinctBy,
  findNewNextHops,
  fixedAddresses,
  type HostId,
  linkOf,
  type Route,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";

/** What a host's new files change on purpose that pre-flight can test, or a gate would otherwise take for a loss. */
export function findIntendedChanges(
  id: HostId,
  before: Network,
  after: Network,
): Pick<GuardedStep, "addresses" | "vips" | "gateways" | "loweredMtu"> {
  const [old, young] = [addressesOf(id, before), addressesOf(id, after)];
  const removed = old.filter((address) => !young.includes(address));
  const added = young.filter((address) => !old.includes(address));
  const host = before.snapshot.hosts.get(id);
  const lowered = (after.snapshot.hosts.get(id)?.links ?? [])
    .filter((link) => !isClusterLink(link) && link.mtu < ((host && linkOf(host, link.name)?.mtu) ?? 0))
    .map(({ mtu }) => mtu);
  const swaps = findNewNextHops(routesOf(id, before), routesOf(id, after));
  const gateways = [...distinctBy(swaps, ({ old, next }) => `${old} ${next}`)];
  const vips = { removed: listVipsOnlyIn(id, before, after), added: listVipsOnlyIn(id, after, before) };
  return {
    ...(vips.removed.length + vips.added.length > 0 && { vips }),
    ...(gateways.length > 0 && { gateways }),
    ...(removed.length + added.length > 0 && { addresses: { removed, added } }),
    ...(lowered.length > 0 && { loweredMtu: Math.min(...lowered) }),
  };
}

function listVipsOnlyIn(id: HostId, { vrrp = [] }: Network, other: Network): string[] {
  const known = new Set(other.vrrp?.flatMap(({ addresses }) => addresses));
  return vrrp
    .flatMap(({ host, addresses }) => (host === id ? addresses : []))
    .flatMap((ip) => (known.has(ip) ? [] : formatIp(ip)));
}

function routesOf(id: HostId, { snapshot }: Network): readonly Route[] {
  const { routes = [], ipv6 } = snapshot.hosts.get(id) ?? {};
  return [...routes, ...(ipv6?.routes ?? [])];
}

/** The pod network is left out: it is missing from the model of a node whose lease is not known. */
function addressesOf(id: HostId, { snapshot }: Network): readonly string[] {
  const host = snapshot.hosts.get(id);
  const ofPods = new Set(host?.links.filter(isClusterLink).map(({ name }) => name));
  return fixedAddresses(host)
    .filter(({ scope, link }) => scope === "global" && !ofPods.has(link))
    .map(({ ip, length }) => `${formatIp(ip)}/${length}`);
}
