import { IPV4 } from "#model/ip/index.js";
import { child, children, items, type NixFact, readText } from "./fact.js";

/** `networking.interfaces` by link name, which is the attribute name unless `name` overrides it. */
export function interfacesOf(networking: NixFact | null): ReadonlyMap<string, NixFact> {
  const named = children(child(networking, "interfaces"));
  return new Map(named.map(([key, fact]) => [readText(child(fact, "name")) ?? key, fact]));
}

/** The addresses of an interface, also under the older names that NixOS still takes: `ip4`, and `ipAddress` with `prefixLength`. */
export function addressesOf(fact: NixFact, family = IPV4): readonly NixFact[] {
  const [group, list, address, length] =
    family === IPV4
      ? (["ipv4", "ip4", "ipAddress", "prefixLength"] as const)
      : (["ipv6", "ip6", "ipv6Address", "ipv6PrefixLength"] as const);
  const listed = [...items(child(fact, group, "addresses")), ...items(child(fact, list))];
  return child(fact, address) === null || child(fact, length) === null ? listed : [...listed, fact];
}

/** The texts of a list. */
export function textsOf(list: NixFact | null): readonly string[] {
  return items(list).flatMap((item) => readText(item) ?? []);
}

/** The links that are ports of a bridge or bond. */
export function portsOf(networking: NixFact | null): readonly string[] {
  const masters = [...children(child(networking, "bridges")), ...children(child(networking, "bonds"))];
  return masters.flatMap(([, fact]) => textsOf(child(fact, "interfaces")));
}
