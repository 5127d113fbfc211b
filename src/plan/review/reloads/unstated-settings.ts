import {
  addressText,
  EMPTY_PART,
  type Host,
  isOneWay,
  ownerOfRule,
  routeText,
  ruleText,
  viewOf,
  withOwnedPart,
  withoutAutomatic,
} from "#model/index.js";
import { FAMILIES, familyOf, IPV4 } from "#model/ip/index.js";

/**
 * Lists what a host has beyond its files, and so may lose when they are loaded. Single addresses are virtual ones, which their holder
 * restores, and the host itself restores routes that were added by hand. Tailscale restores its rules; wgengine/router, onIPRuleDeleted.
 */
export function findUnstated(live: Host, booted: Host): readonly string[] {
  const families = live.ipv6 && booted.ipv6 ? FAMILIES : [IPV4];
  return [
    ...new Set(families.flatMap((family) => listUnstated(viewOf(live, family), viewOf(booted, family)))),
  ];
}

function listUnstated(live: Host, booted: Host): readonly string[] {
  const { addresses, routes, rules } = withoutAutomatic(withOwnedPart(live, EMPTY_PART));
  const configured = new Set(booted.addresses.flatMap(({ link, source }) => (source === null ? [] : link)));
  const statedAddresses = new Set(booted.addresses.map(addressText));
  const statedRules = new Set(booted.rules.map(ruleText));
  const ownAddresses = addresses.filter(
    ({ link, ip, length, scope }) => configured.has(link) && scope === "global" && length < familyOf(ip).bits,
  );
  const staticRoutes = live.hasGuessedProtocols ? [] : routes.filter(({ protocol }) => protocol === "static");
  return [
    ...ownAddresses.map(addressText).filter((text) => !statedAddresses.has(text)),
    ...staticRoutes
      .filter((route) => route.link !== null && configured.has(route.link))
      .filter((route) => !booted.routes.some((one) => isOneWay(one, route)))
      .map(routeText),
    ...rules
      .filter((rule) => ownerOfRule(rule, live) !== "VPN")
      .map(ruleText)
      .filter((text) => !statedRules.has(text)),
  ];
}
