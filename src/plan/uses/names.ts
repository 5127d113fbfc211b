import { type HostId, hasRole } from "#model/index.js";
import {
  formatIp,
  formatPrefix,
  hostPrefix,
  type Ip,
  type Prefix,
  parseIp,
  samePrefix,
} from "#model/ip/index.js";
import { ANY_HOST } from "#plan/planner/index.js";

/**
 * The name by which `--accept` waives the traffic between a host and one address, such as `n1-to-10.6.1.5`. null stands for any host.
 *
 * @accept `HOST-to-ADDRESS`: The host loses traffic in use, another host, or a machine that a file names, as in
 * `n1-to-10.6.1.5`.
 */
export function nameOfFlow(host: HostId | null, peer: Ip): string {
  return `${host ?? ANY_HOST}-to-${formatIp(peer)}`;
}

/**
 * The same for an address or a whole network, as in `n1-to-10.6.1.0/28`.
 *
 * @accept `HOST-to-NETWORK`: The host loses many hosts in that network, as in `n1-to-10.6.1.0/28`.
 */
export function nameOfFlowTo(host: HostId, network: Prefix): string {
  const isOne = samePrefix(network, hostPrefix(network.address));
  return isOne ? nameOfFlow(host, network.address) : `${host}-to-${formatPrefix(network)}`;
}

/**
 * The name of the same flow, or of the same new DNS server, for any host; null for a name of another kind.
 *
 * @accept `any-to-ADDRESS`: The same as `HOST-to-ADDRESS`, for every host.
 * @accept `any-dns-ADDRESS`: The same as `HOST-dns-ADDRESS`, for every host.
 */
export function nameForAnyHost(name: string): string | null {
  const [, kind, address = ""] = /.-(to|dns)-([^-]+)$/.exec(name) ?? [];
  return parseIp(address) === null ? null : `${ANY_HOST}-${kind}-${address}`;
}

/** A use that a plan loses, with its evidence. */
interface NamedUse {
  readonly name: string;
  readonly place: string;
  readonly line?: number;
}

/**
 * All names that accept the loss of a use.
 *
 * @accept `ADDRESS`: An address that a file or a Kubernetes object names is removed or taken over.
 * @accept `INTERFACE`: An interface that a file or a Kubernetes object names is removed.
 * @accept `HOST-PROTOCOL-PORT`: Other machines no longer reach a program that listens there, as in `n1-tcp-9100`. Only
 * `--strict` stops for this.
 * @accept `HOST-NETWORK`: The host loses a network that it uses, as in `n1-10.5.0.0/24`.
 * @accept `HOST-BRIDGE.VLAN`: A guest on that bridge loses its VLAN. For untagged traffic, the name is `HOST-BRIDGE`.
 * @accept `HOST-GUEST-BRIDGE-mtu`: The bridge or its uplink no longer carries the large packets of that guest.
 */
export function namesOfUse(use: NamedUse): readonly string[] {
  return [use.name, nameForAnyHost(use.name), nameOfWhole(use)].filter((name) => name !== null);
}

/**
 * The name of all that a file names, as in `file:/etc/hosts`, or of all pods, on every host; null for other evidence.
 *
 * @accept `file:PATH`: Several lines of this file name something that is lost, on any host, as in `file:/etc/hosts`.
 * @accept `pods:BRIDGE`: The pods of several nodes are cut off, as in `pods:cni0`.
 */
export function nameOfWhole({ place, line }: NamedUse): string | null {
  if (line !== undefined) return `file:${place.replace(/^.*?(?=\/etc\/)/, "")}`;
  return hasRole(place, "pod-bridge") ? `pods:${place}` : null;
}

/** The name of the pings to an address that new firewall rules drop. */
export function nameOfDroppedPings(address: string): string {
  return `${DROPPED_FLOWS}:${address}`;
}

/** The kind of that name. */
export const DROPPED_FLOWS = "dropped-flows";

/**
 * The name of an SSH login, such as `n1-ssh-from-10.6.1.5`. It is not that of the flow, so that accepting another port locks no one out.
 *
 * @accept `HOST-ssh-from-ADDRESS`: An open SSH session is cut. No other name covers that.
 */
export function nameOfLogin(host: HostId, client: Ip): string {
  return `${host}-ssh-from-${formatIp(client)}`;
}

/** Whether `nameOfLogin` could give this name. */
export function isNameOfLogin(name: string): boolean {
  return parseIp(/.-ssh-from-([^-]+)$/.exec(name)?.[1] ?? "") !== null;
}
