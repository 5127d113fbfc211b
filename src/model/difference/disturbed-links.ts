import { addressesOfLink, type Host, type LinkName, linkOf, portsOfLink } from "#model/index.js";

/** The interfaces on which a static IPv6 address would be removed by the kernel, or left on a port, during these stages. */
export function findDisturbedLinks(stages: readonly Host[]): ReadonlySet<LinkName> {
  const [start, end] = [stages[0], stages.at(-1)];
  const disturbed = (start?.links ?? []).filter(
    ({ name, master }) => isFlushed(name, stages) || (master === null && end && linkOf(end, name)?.master),
  );
  return new Set(disturbed.map(({ name }) => name));
}

/** Whether traffic has moved away from an interface: it is gone, down or a port now, or has lost a port or all its IPv4 addresses. */
export function isLinkLeft(name: LinkName, start: Host, now: Host): boolean {
  const [old, link] = [linkOf(start, name), linkOf(now, name)];
  if (old === null) return false;
  if (link === null || (old.isUp && !link.isUp) || old.master !== link.master) return true;
  const hasLostPort = portsOfLink(start, name).some((port) => linkOf(now, port.name)?.master !== name);
  return hasLostPort || (addressesOfLink(start, name).length > 0 && addressesOfLink(now, name).length === 0);
}

/** An interface loses its IPv6 addresses when it goes down; net/ipv6/addrconf.c, addrconf_ifdown. */
function isFlushed(name: LinkName, stages: readonly Host[]): boolean {
  const links = stages.map((stage) => linkOf(stage, name));
  return links.some((link, place) => link === null || (!link.isUp && links[place - 1]?.isUp === true));
}
