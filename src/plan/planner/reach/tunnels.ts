import { hasRole, isUnstatedWay, type Link } from "#model/index.js";

/** Whether the packets of an interface may travel inside others: it is a VXLAN, or of a kind that is not modelled. */
export function mayBeTunnel(link: Link | null): boolean {
  return (
    link !== null && (link.type.kind === "vxlan" || (link.type.kind === "other" && !isUnstatedWay(link)))
  );
}

/** As `ip link` and config files name them. `none` is the link type of `tun` and WireGuard. */
const IP_TUNNELS =
  /^(?:none|tun|wireguard|vxlan|geneve|ipip6?|sit|xfrm|vti6?|(?:ip6)?gre(?:tap)?6?|ip6tnl|tunnel6?)$/;

/** Whether an interface is known to send IP packets that its host routes. A macvlan or PPPoE sends frames on another interface instead. */
export function isIpTunnel(link: Link): boolean {
  const { type } = link;
  return type.kind === "vxlan" || roams(link) || (type.kind === "other" && IP_TUNNELS.test(type.name));
}

/** Whether a tunnel finds its peers again by itself. Any other may have a fixed endpoint, or be bound to an interface. */
export function roams({ name }: Link): boolean {
  return hasRole(name, "mesh-vpn");
}
