import { type Host, type LinkName, memoized, readSysctl } from "#model/index.js";
import { isIPv6, isLinkLocalIp, type Prefix } from "#model/ip/index.js";

/**
 * The links that may lend their address to a packet which leaves by another link: in IPv4 the first link that has one, in IPv6 any.
 * The stages between rounds mix the real ones, so a borrower in one stage counts for all.
 */
export function findLenders(stages: readonly Host[]): readonly LinkName[] {
  return stages.some(mayBorrow) ? [...new Set(stages.flatMap(listLenders))] : [];
}

/** Each link has these IPv6 addresses for itself. */
export function isOfOneLink({ address }: Prefix): boolean {
  return isIPv6(address) && isLinkLocalIp(address);
}

const suppliedLinks = memoized((addresses: Host["addresses"]): ReadonlySet<LinkName> => {
  const usable = addresses.filter((each) => each.scope === "global" && !each.isDeprecated && !each.dad);
  return new Set(usable.map(({ link }) => link));
});

const mayBorrow = memoized((host: Host): boolean => {
  const supplied = suppliedLinks(host.addresses);
  const lacks = (link: LinkName | null): boolean => link !== null && !supplied.has(link);
  if (host.isIpv6View && mayBorrowInIpv6(host, lacks)) return true;
  return host.routes.some(
    ({ type, link, nextHops, destination }) =>
      (lacks(link) || nextHops?.some((hop) => lacks(hop.link))) &&
      type === "unicast" &&
      !isOfOneLink(destination),
  );
});

/**
 * IPv6 chooses the source before it looks at routes and rules that match on it, and prefers a fitting scope to the outgoing link. A
 * router's ICMPv6 error takes the source for the incoming link, which needs no route.
 */
function mayBorrowInIpv6(host: Host, lacks: (link: LinkName) => boolean): boolean {
  const isRouter = readSysctl(host.sysctls, "conf.all.forwarding") !== 0;
  return (
    host.routes.some(({ from }) => from !== undefined) ||
    host.rules.some(({ from, action }) => from !== null || action.kind === "unmodelled") ||
    host.addresses.some(
      ({ scope, link }) => scope === "site" || (isRouter && scope === "link" && lacks(link)),
    )
  );
}

/** If no link is sure to lend an address, the borrower itself must be among them. */
function listLenders({ links, addresses, isIpv6View }: Host): readonly LinkName[] {
  const supplied = suppliedLinks(addresses);
  const first = links.findIndex(
    ({ name, master, type }) => supplied.has(name) && !master && type.kind !== "vrf",
  );
  if (first < 0) return links.map(({ name }) => name);
  const asked = new Set(links.slice(0, isIpv6View ? undefined : first + 1).map(({ name }) => name));
  return addresses.filter(({ link, scope }) => scope !== "link" && asked.has(link)).map(({ link }) => link);
}
