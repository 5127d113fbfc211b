import { configuredAddresses, type Host, type LinkName, lastingIpv6, memoized } from "#model/index.js";

/** The lists from which discovery learns who is next to whom. */
export type SeenTables = Pick<Host, "addresses" | "routes" | "neighbours">;

/** A host's tables, IPv4 first. IPv6 counts only on links with a routable address: every link has link-local neighbours. */
export const inBothFamilies = memoized((state: Host): SeenTables => {
  const used = new Set<LinkName | null>(lastingIpv6(state.ipv6?.addresses).map(({ link }) => link));
  if (state.ipv6 === undefined || used.size === 0) return state;
  return {
    addresses: configuredAddresses(state).filter(
      (own) => own.scope !== "link" || state.addresses.includes(own),
    ),
    routes: [...state.routes, ...state.ipv6.routes.filter(({ link }) => used.has(link))],
    neighbours: [...state.neighbours, ...state.ipv6.neighbours.filter(({ link }) => used.has(link))],
  };
});
