import type { Issue, Source } from "#model/index.js";
import { FAMILIES, familyOf, formatIp, type Ip, isIPv6, isUnicastIp, type Prefix } from "#model/ip/index.js";
import type { Wish } from "./change.js";
import { say } from "./messages.js";

/** An issue if addresses that belong together are of different families. */
export function checkFamilies(
  source: Source,
  addresses: readonly (Ip | null | undefined)[],
): readonly Issue[] {
  const [ipv4, ipv6] = FAMILIES.map((family) =>
    addresses.flatMap((ip) => ip ?? []).find((ip) => familyOf(ip) === family),
  );
  return ipv4 === undefined || ipv6 === undefined
    ? []
    : [say.mixedFamilies(source, formatIp(ipv4), formatIp(ipv6))];
}

/** An issue for an IPv6 address that no interface can have, such as `::1` or `ff02::1`. */
export function checkUnicast(source: Source, ip: Ip | null): readonly Issue[] {
  const isUsable = ip === null || !isIPv6(ip) || (isUnicastIp(ip) && !ip.startsWith("::"));
  return isUsable ? [] : [say.notUnicast(source, formatIp(ip))];
}

/** Both checks for a request, in an entry that selects the addresses `within` a network. */
export function checkWish(wish: Wish, within: Prefix | null): readonly Issue[] {
  const { source } = wish;
  switch (wish.kind) {
    case "renumber":
      return [
        ...checkFamilies(source, [wish.from.address, wish.to.address, within?.address]),
        ...checkUnicast(source, wish.to.address),
      ];
    case "network":
      return checkUnicast(source, wish.network.address);
    case "address-add":
      return checkUnicast(source, wish.address.address);
    case "gateway":
      return checkUnicast(source, wish.gateway);
    case "route-add":
      return checkUnicast(source, wish.route.gateway);
    case "prefix":
      return wish.length > wish.family.bits ? [say.longPrefix(source, wish.length)] : [];
    default:
      return [];
  }
}
