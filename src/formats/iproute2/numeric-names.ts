import type { Route } from "#model/index.js";

/** `RTN_*` of include/uapi/linux/rtnetlink.h. `ip` names the actions of rules by the same table. */
const ROUTE_TYPES =
  namesOf(`1=unicast 2=local 3=broadcast 4=anycast 5=multicast 6=blackhole 7=unreachable 8=prohibit 9=throw 10=nat
  11=xresolve`);

/** `RTPROT_*` of the same file, as /etc/iproute2/rt_protos names them. */
const PROTOCOLS =
  namesOf(`0=unspec 1=redirect 2=kernel 3=boot 4=static 8=gated 9=ra 10=mrt 11=zebra 12=bird 13=dnrouted 14=xorp 15=ntk
  16=dhcp 18=keepalived 42=babel 99=openr 186=bgp 187=isis 188=ospf 189=rip 192=eigrp`);

/** `ARPHRD_*` of if_arp.h, and the protocols of VLANs from if_ether.h. */
const LINK_WORDS =
  namesOf(`[1]=ether [32]=infiniband [512]=ppp [768]=ipip [769]=tunnel6 [772]=loopback [776]=sit [778]=gre [823]=gre6
  [65534]=none [65535]=void [33024]=802.1Q [34984]=802.1ad`);

/** The name of a route type or rule action that `ip -N` prints as a number. Any other word is unchanged. */
export function nameRouteType(word: string): string {
  return ROUTE_TYPES.get(word) ?? word;
}

/** The same for the type of a link or the protocol of a VLAN. */
export function nameLinkWord(word: string): string {
  return LINK_WORDS.get(word) ?? word;
}

/** The same for the protocol of a route. */
export function nameProtocol(word: string): string {
  return PROTOCOLS.get(word) ?? word;
}

/**
 * Names the protocols of a host's routes if they come from `ip -N`, which the kernel's own routes show. Otherwise a number stays: the host's
 * `ip` has no name for it, and would reject ours in a command.
 */
export function nameProtocols(routes: readonly Route[]): readonly Route[] {
  const has = (word: string): boolean => routes.some(({ protocol }) => protocol === word);
  if (has("kernel") || !has("2")) return routes;
  return routes.map((route) => ({ ...route, protocol: nameProtocol(route.protocol) }));
}

function namesOf(pairs: string): ReadonlyMap<string, string> {
  return new Map([...pairs.matchAll(/(\S+)=(\S+)/g)].map(([, number = "", name = ""]) => [number, name]));
}
