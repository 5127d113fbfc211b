import {
  type DynamicLink,
  distinctBy,
  type Host,
  isMadeByVpn,
  isOfIpv4,
  type LinkName,
  networkOf,
  type StatedTunnel,
} from "#model/index.js";
import { contains, formatIp, type Ip, isSharedIp } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { CheckInput } from "../findings/rule.js";
import type { MemberView } from "./cluster-view.js";
import { addressesOf, type PlacedAddress } from "./topology.js";

/** The addresses that k3s may choose as the node address. */
export interface NodeCandidates {
  readonly placed: readonly PlacedAddress[];
  /** Links that get an address at run time. It is unknown, but still counts as a candidate. */
  readonly leased: readonly DynamicLink[];
}

/** Finds the candidates on all links except the loopback and those that the cluster creates. */
export function nodeCandidates(input: CheckInput, { host }: MemberView): NodeCandidates {
  const links = host.links.filter((link) => link.type.kind !== "loopback" && !isClusterLink(link));
  const placed = addressesOf(links.map((link) => ({ host, link }))).filter(
    ({ address }) => address.scope === "global",
  );
  const dynamic = input.configurations.get(host.id)?.dynamicLinks ?? [];
  // A live snapshot contains leased addresses, so the link already has its address.
  const isHeld = (name: LinkName): boolean => placed.some(({ link }) => link.name === name);
  const leased = dynamic.filter((each) => !host.isIpv6View && isOfIpv4(each) && !isHeld(each.link));
  return { placed, leased: distinctBy(leased, ({ link }) => link) };
}

/** The tunnels that a host has only in its files. A snapshot shows which are up. */
export function tunnelsOf({ booted, configurations }: CheckInput, { id }: Host): readonly StatedTunnel[] {
  return booted === null ? (configurations.get(id)?.tunnels ?? []) : [];
}

/** Whether a VPN provides an address that a member uses and that a boot does not give it, or may do so. A snapshot would show it. */
export function mayBeOfVpn(input: CheckInput, { host, k3s }: MemberView, ip: Ip): boolean {
  const tunnels = tunnelsOf(input, host);
  if (tunnels.some(({ addresses }) => addresses.some(({ address }) => address === ip))) return true;
  if (input.booted !== null || host.addresses.some((own) => contains(networkOf(own), ip))) return false;
  const named = k3s?.flannelLink ?? null;
  if (tunnels.some(({ isOpen }) => isOpen)) return true;
  if (tunnels.some(({ link }) => link === named)) return false;
  return isMadeByVpn(host, named) || isSharedIp(ip);
}

/** The candidates that k3s may choose by accident. Some addresses are used only if set explicitly. */
export function withoutSpecial(
  { placed, leased }: NodeCandidates,
  isSpecial: (ip: Ip) => boolean,
): NodeCandidates {
  return { placed: placed.filter(({ address }) => !isSpecial(address.ip)), leased };
}

/** How many there are. */
export function countCandidates({ placed, leased }: NodeCandidates): number {
  return placed.length + leased.length;
}

/** One line for each. */
export function candidateLines({ placed, leased }: NodeCandidates): readonly string[] {
  return [
    ...placed.map(({ link, address }) => `\`${formatIp(address.ip)}/${address.length}\` on \`${link.name}\``),
    ...leased.map(({ link, protocol }) => `a dynamic address (\`${protocol}\`) on \`${link}\``),
  ];
}
