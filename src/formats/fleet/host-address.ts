import { familyOf, type Ip, networkPart, parseIpCidr } from "#model/ip/index.js";

/**
 * Reads an address of a link, such as `10.0.0.1/24`.
 *
 * @returns null also for `10.0.0.0/24`: the network address is not a host address, unless the network is too small to reserve it.
 */
export function parseHostAddress(text: string): { readonly ip: Ip; readonly length: number } | null {
  const cidr = parseIpCidr(text);
  if (cidr === null) return null;
  const { address: ip, length } = cidr;
  return length < familyOf(ip).bits - 1 && networkPart(ip, length) === ip ? null : { ip, length };
}
