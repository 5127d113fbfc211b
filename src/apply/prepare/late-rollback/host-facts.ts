import {
  type Address,
  addressText,
  type Host,
  isCniLink,
  isIpv6Read,
  type Link,
  LOCAL_TABLE,
  MAIN_TABLE,
  networkOf,
  ownedPart,
  type Route,
  type Rule,
  routeText,
  ruleText,
  viewOf,
} from "#model/index.js";
import { type Family, IPV4, IPV6, isLinkLocalIp, prefixKey, samePrefix } from "#model/ip/index.js";
import { parentOf } from "#model/stack/index.js";
import { isSet } from "#simulate/live/index.js";

/** One thing that a host has. `key` is the same however a daemon spells it; `text` names it in a sentence. */
export type HostFact = { readonly key: string; readonly text: string; readonly family: Family } & (
  | { readonly kind: "link" | "port"; readonly item: Link }
  | { readonly kind: "address"; readonly item: Address }
  | { readonly kind: "route"; readonly item: Route }
  | { readonly kind: "rule"; readonly item: Rule }
);

/** A host's interfaces, their places in bridges and bonds, and the addresses, routes and rules that no software keeps up by itself. */
export function listFacts(host: Host): readonly HostFact[] {
  const families = isIpv6Read(host) ? [IPV4, IPV6] : [IPV4];
  return [
    ...host.links.flatMap(factsOfLink),
    ...families.flatMap((family) => factsIn(viewOf(host, family), family)),
  ];
}

/** The facts that are not among the others. */
export function withoutFacts(facts: readonly HostFact[], others: readonly HostFact[]): readonly HostFact[] {
  const keys = new Set(others.map(({ key }) => key));
  return facts.filter(({ key }) => !keys.has(key));
}

function factsOfLink(item: Link): readonly HostFact[] {
  const { name, type, master } = item;
  const lower = ("lower" in type ? type.lower : null) ?? parentOf(item);
  const text = `the interface \`${name}\`${lower === null ? "" : ` on \`${lower}\``}`;
  const link = { kind: "link", item, family: IPV4, key: `link ${name} ${lower}`, text } as const;
  if (master === null) return [link];
  return [
    link,
    { ...link, kind: "port", key: `port ${name} ${master}`, text: `the port \`${name}\` of \`${master}\`` },
  ];
}

function factsIn(view: Host, family: Family): readonly HostFact[] {
  const owned = ownedPart(view);
  const ofPods = [...view.addresses, ...view.routes].filter(({ link }) => link !== null && isCniLink(link));
  const others = new Set<Address | Route | Rule>([
    ...owned.addresses,
    ...owned.routes,
    ...owned.rules,
    ...ofPods,
  ]);
  const addresses = view.addresses.filter(
    (item) => !others.has(item) && item.origin === undefined && !isLinkLocalIp(item.ip),
  );
  const routes = view.routes.filter(
    (item) =>
      !others.has(item) &&
      isSet(item) &&
      item.protocol !== "dhcp" &&
      item.protocol !== "ra" &&
      !isImplied(item, view),
  );
  const rules = view.rules.filter((item) => !others.has(item));
  return [
    ...addresses.map((item): HostFact => {
      const text = addressText(item);
      return { kind: "address", item, family, key: `address ${text}`, text: `the address \`${text}\`` };
    }),
    ...routes.map((item): HostFact => {
      const key = `route ${item.table} ${item.type} ${prefixKey(item.destination)} ${item.gateway} ${item.link}`;
      return { kind: "route", item, family, key, text: `the route \`${routeText(item)}\`` };
    }),
    ...rules.map((item): HostFact => {
      const text = ruleText(item);
      return { kind: "rule", item, family, key: `rule ${family.name} ${text}`, text: `the rule \`${text}\`` };
    }),
  ];
}

/** A route that comes with an address, whatever protocol it shows, or NetworkManager's route to the gateway of another. */
function isImplied({ table, gateway, link, destination }: Route, { addresses, routes }: Host): boolean {
  if (table === LOCAL_TABLE) return true;
  if (gateway !== null || table !== MAIN_TABLE) return false;
  return (
    addresses.some((address) => address.link === link && samePrefix(networkOf(address), destination)) ||
    routes.some((route) => route.link === link && route.gateway === destination.address)
  );
}
