import { IPV6, type Ip, networkPart, type Prefix } from "#model/ip/index.js";
import type { Address, Host, Route } from "../host.js";
import { addTo } from "../maps.js";

/** Whether a router advertisement or DHCPv6 gave an address. */
function isLeasedAddress({ origin }: Pick<Address, "origin">): boolean {
  return origin === "dynamic" || origin === "temporary";
}

/**
 * What routers have given the IPv6 view of a host: addresses, their routes, and advertised routes. Empty for IPv4, whose leased addresses
 * look like any other. It is not in `ownedPart`, because it changes while no software on the host acts.
 */
export function leasedPart(view: Host): Pick<Host, "addresses" | "routes"> {
  if (!view.isIpv6View) return { addresses: [], routes: [] };
  const own = new Map<Ip, Address[]>();
  for (const address of view.addresses.filter((each) => !isLeasedAddress(each))) {
    addTo(own, address.ip, address);
    addTo(own, networkPart(address.ip, address.length), address);
    if (address.peer !== null) addTo(own, address.peer, address);
  }
  const leadsTo = ({ address: to, length }: Prefix, address: Address): boolean =>
    length === IPV6.bits
      ? to === address.ip || to === address.peer
      : length === address.length && to === networkPart(address.ip, length);
  const isLeased = ({ protocol, gateway, link, destination }: Route): boolean => {
    if (protocol !== "kernel") return protocol === "ra" || protocol === "dhcp";
    // The kernel signs the route of an advertised prefix itself.
    return (
      gateway === null &&
      !own.get(destination.address)?.some((each) => each.link === link && leadsTo(destination, each))
    );
  };
  return { addresses: view.addresses.filter(isLeasedAddress), routes: view.routes.filter(isLeased) };
}

/** A view without its `leasedPart` and the addresses that the kernel chooses. No file states those, and no command may touch them. */
export function withoutAutomatic(view: Host): Host {
  if (!view.isIpv6View) return view;
  const leased = new Set(leasedPart(view).routes);
  return {
    ...view,
    addresses: view.addresses.filter(({ origin }) => origin === undefined),
    routes: view.routes.filter((route) => !leased.has(route)),
  };
}
