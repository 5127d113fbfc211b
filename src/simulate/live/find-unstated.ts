import {
  type Address,
  addressText,
  EMPTY_PART,
  type Host,
  isOneWay,
  type Link,
  linkOf,
  type Route,
  type Rule,
  routeText,
  ruleText,
  viewOf,
  withOwnedPart,
  withoutAutomatic,
} from "#model/index.js";
import { FAMILIES, IPV4 } from "#model/ip/index.js";
import { findLackingAddresses, isSet } from "./lacking.js";

/** An address, route, rule or MTU that a live host has, and that no boot of its files gives it. */
export type UnstatedSetting = {
  /** As `ip` prints it. */
  readonly text: string;
  /** The live host and the booted one, in the family of the setting. */
  readonly live: Host;
  readonly booted: Host;
} & (
  | { readonly kind: "address"; readonly address: Address }
  | { readonly kind: "route"; readonly route: Route }
  | { readonly kind: "rule"; readonly rule: Rule }
  /** `link` is the booted interface. */
  | { readonly kind: "mtu"; readonly link: Link }
);

/**
 * The other direction of `findUnloaded`. Leases and the parts of other software do not count. Nor does a route that the files state with
 * another metric: `findUnloaded` has that one.
 */
export function findUnstated(live: Host, booted: Host): readonly UnstatedSetting[] {
  const families = live.ipv6 && booted.ipv6 ? FAMILIES : [IPV4];
  return [
    ...families.flatMap((family) => compareFamily(viewOf(live, family), viewOf(booted, family))),
    ...compareMtus(live, booted),
  ];
}

function compareMtus(live: Host, booted: Host): readonly UnstatedSetting[] {
  return withOwnedPart(booted, EMPTY_PART).links.flatMap((link) => {
    const { mtu } = linkOf(live, link.name) ?? link;
    const text = `mtu ${mtu} dev ${link.name}`;
    return link.name === "lo" || mtu === link.mtu ? [] : [{ kind: "mtu", link, text, live, booted } as const];
  });
}

function compareFamily(live: Host, booted: Host): readonly UnstatedSetting[] {
  const { addresses, routes, rules } = withoutAutomatic(withOwnedPart(live, EMPTY_PART));
  const statedRules = new Set(booted.rules.map(ruleText));
  const views = { live, booted };
  return [
    ...findLackingAddresses(booted, addresses)
      .filter(({ scope }) => scope === "global")
      .map((address) => ({ kind: "address", address, text: addressText(address), ...views }) as const),
    ...routes
      .filter((route) => isSet(route) && !booted.routes.some((one) => isOneWay(one, route)))
      .map((route) => ({ kind: "route", route, text: routeText(route), ...views }) as const),
    ...rules
      .filter((rule) => !statedRules.has(ruleText(rule)))
      .map((rule) => ({ kind: "rule", rule, text: ruleText(rule), ...views }) as const),
  ];
}
