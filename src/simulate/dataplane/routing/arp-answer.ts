import { scopeNumber } from "#model/index.js";
import { IPV6, type Ip, isLoopbackIp, isMulticastIp, UNSPECIFIED } from "#model/ip/index.js";
import { type CompiledHost, type CompiledLink, neighbourKey } from "./compiled-host.js";
import { routeInput } from "./input-route.js";
import { answerSolicitation, solicitationSource } from "./ipv6-neighbours.js";
import { routeOutput } from "./output-route.js";
import { isLocalAddress, type PickPath, preferLink } from "./route-lookup.js";
import { isOnlink, localScope, matches, selectAddress } from "./source-address.js";

/** Whether and how a host answers an ARP request. `withheld` means that it owns the target address but does not reply. */
export type ArpAnswer = "own" | "proxy" | "withheld" | "silent" | "unknown";

/** An ARP request or neighbour solicitation as a link receives it. */
export interface ArpRequest {
  readonly link: CompiledLink;
  readonly sender: Ip;
  readonly target: Ip;
}

/** net/ipv4/arp.c, arp_process: the target is routed as a packet from the sender, so source validation comes before the answer. */
export function answerArp(host: CompiledHost, request: ArpRequest): ArpAnswer {
  const answer =
    host.family === IPV6
      ? answerSolicitation(host, request.link, request.target)
      : answerOnLink(host, request);
  return answer !== "own" && isOfMacvlan(host, request.target) ? "unknown" : answer;
}

/** Such a link receives what its lower link receives, and the model does not know which link that is. */
function isOfMacvlan({ links }: CompiledHost, target: Ip): boolean {
  return links.some(
    ({ link: { type }, addresses }) =>
      type.kind === "other" && type.name === "macvlan" && addresses.some(({ ip }) => ip === target),
  );
}

function answerOnLink(host: CompiledHost, request: ArpRequest): ArpAnswer {
  const { link, sender, target } = request;
  if (link.link.isNoArp || isMulticastIp(target)) return "silent";
  if (isLoopbackIp(target) && !link.routesLocalnet) return "silent";
  if (sender === UNSPECIFIED)
    return isLocalAddress(host, target, link) && !ignores(host, request) ? "own" : "silent";
  const input = routeInput(host, {
    incoming: link,
    source: sender,
    destination: target,
    isArp: true,
    pick: pickForArp(host, link),
  });
  switch (input.kind) {
    case "unknown":
      return "unknown";
    case "drop":
      return "silent";
    case "local":
      return ignores(host, request) || isFiltered(host, request) ? "withheld" : "own";
    case "forward":
      return isProxyFor(host, request, input.out) ? "proxy" : "silent";
  }
}

/**
 * Whether others on the link may learn this local address from the host, through its replies or as the sender of its requests. Its
 * routes to the requester are ignored.
 */
export function mayClaim(host: CompiledHost, link: CompiledLink, address: Ip): boolean {
  if (host.family === IPV6) return answerSolicitation(host, link, address) === "own";
  if (link.link.isNoArp || link.link.mac === null || !isOwnOn(host, link, address)) return false;
  return (
    !ignores(host, { link, sender: UNSPECIFIED, target: address }) ||
    link.arpAnnounce === 0 ||
    link.addresses.some(({ ip }) => ip === address)
  );
}

/** Rules may lead a request on a VRF's port to table `local` as well. */
function isOwnOn(host: CompiledHost, link: CompiledLink, address: Ip): boolean {
  return isLocalAddress(host, address) || (link.vrf !== null && isLocalAddress(host, address, link));
}

/** The sender address of a host's own request; net/ipv4/arp.c, arp_solicit. `packetSource` is the source of the packet that waits. */
export function arpSender(host: CompiledHost, link: CompiledLink, target: Ip, packetSource: Ip): Ip {
  if (host.family === IPV6) return solicitationSource(link, packetSource);
  const isOwn = isLocalAddress(host, packetSource, link);
  if (link.arpAnnounce === 0 && isOwn) return packetSource;
  if (link.arpAnnounce === 1 && isOwn && isOnlink(link, target, packetSource)) return packetSource;
  return selectAddress(host, link, target, "link");
}

/** net/ipv4/arp.c, arp_ignore. */
function ignores(host: CompiledHost, { link, sender, target }: ArpRequest): boolean {
  switch (link.arpIgnore) {
    case 1:
      return !confirmsAddress(link, null, target, scopeNumber("host"));
    case 2:
      return !confirmsAddress(link, sender, target, scopeNumber("host"));
    case 3:
      return !host.links.some((any) => confirmsAddress(any, null, target, scopeNumber("link")));
    case 8:
      return true;
    default:
      return false;
  }
}

/** net/ipv4/devinet.c, confirm_addr_indev, for a given local address. */
function confirmsAddress(link: CompiledLink, peer: Ip | null, local: Ip, limit: number): boolean {
  const isHere = link.addresses.some((address) => address.ip === local && localScope(address, link) <= limit);
  const isSame = link.addresses.some(
    (address) => matches(address, local) && (peer === null || peer === UNSPECIFIED || matches(address, peer)),
  );
  return isHere && isSame;
}

/** net/ipv4/arp.c, arp_filter: reply only if the return path to the sender uses this link. */
function isFiltered(host: CompiledHost, { link, sender, target }: ArpRequest): boolean {
  if (!link.filtersArp) return false;
  const back = routeOutput(host, target, sender, { vrf: link.vrf });
  return (back.kind !== "out" && back.kind !== "broadcast") || back.out !== link;
}

/** net/ipv4/arp.c, arp_fwd_proxy, arp_fwd_pvlan and the entries of `ip neigh add proxy`. */
function isProxyFor(host: CompiledHost, { link, sender, target }: ArpRequest, out: CompiledLink): boolean {
  if (out === link) return link.isPvlanProxy && sender !== target;
  if (host.proxyEntries.has(neighbourKey(link.name, target))) return true;
  if (!link.isArpProxy || link.mediumId === -1) return false;
  return link.mediumId === 0 || (out.mediumId !== link.mediumId && out.mediumId !== -1);
}

/** The choice among several next hops matters only to a proxy. */
function pickForArp(host: CompiledHost, link: CompiledLink): PickPath | undefined {
  return link.isArpProxy || link.isPvlanProxy || host.proxyEntries.size > 0 ? undefined : preferLink(link);
}
