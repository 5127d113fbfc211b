import {
  addressText,
  EMPTY_PART,
  type Host,
  isOneWay,
  isUnread,
  linkOf,
  MAIN_TABLE,
  roleOfLink,
  routeText,
  ruleText,
  type Snapshot,
  viewOf,
  withOwnedPart,
  withoutAutomatic,
} from "#model/index.js";
import { FAMILIES, type Family, formatIp, IPV4 } from "#model/ip/index.js";
import type { Conflict } from "./carry-over.js";
import { isSet } from "./drift.js";

/**
 * Finds where hosts differ from a boot of their files: addresses, static routes, MTUs, and a default route that is in no file. Ignores
 * state owned by other software, route metrics, and any other extra state.
 */
export function findUnheld(live: Snapshot, booted: Snapshot): readonly Conflict[] {
  return [...live.hosts.values()].flatMap((host) => {
    const whole = booted.hosts.get(host.id);
    if (whole === undefined || isUnread(host)) return [];
    const reasons = listUnheld(host, whole);
    return reasons.length === 0 ? [] : [{ host: host.id, reasons }];
  });
}

/** Whether a host has all that its files set, and no other rule, MTU, address or route, except on the interfaces of known software. */
export function matchesFiles(host: Host, whole: Host): boolean {
  const own = withOwnedPart(whole, EMPTY_PART);
  const links = new Set(
    [...own.links, ...host.links.filter(({ name }) => roleOfLink(name) === null)].map(({ name }) => name),
  );
  const differs = (family: Family): boolean => {
    const held = withoutAutomatic(withOwnedPart(viewOf(host, family), EMPTY_PART));
    const stated = viewOf(whole, family);
    const addresses = new Set(stated.addresses.map(addressText));
    return (
      rulesOf(held) !== rulesOf(withOwnedPart(stated, EMPTY_PART)) ||
      held.addresses.some(
        (one) => one.scope === "global" && links.has(one.link) && !addresses.has(addressText(one)),
      ) ||
      held.routes.some(
        (route) =>
          isSet(route) &&
          (route.link === null || links.has(route.link)) &&
          !stated.routes.some((one) => isOneWay(one, route)),
      )
    );
  };
  return (
    whole.addresses.every(({ link, source }) => source === null || linkOf(host, link) !== null) &&
    own.links.every(({ name, mtu }) => name === "lo" || (linkOf(host, name)?.mtu ?? mtu) === mtu) &&
    listUnheld(host, whole).length === 0 &&
    !(host.ipv6 ? FAMILIES : [IPV4]).some(differs)
  );
}

function rulesOf({ rules }: Host): string {
  return rules.map(ruleText).join("\n");
}

function listUnheld(host: Host, whole: Host): readonly string[] {
  return [
    ...(whole.ipv6 && host.ipv6 ? FAMILIES : [IPV4]).flatMap((family) => {
      const [held, stated] = [viewOf(host, family), viewOf(whole, family)];
      const files = withoutAutomatic(withOwnedPart(stated, EMPTY_PART));
      return [...unheldAddresses(held, files), ...unheldRoutes(withoutAutomatic(held), files, stated)];
    }),
    ...otherMtus(host, withOwnedPart(whole, EMPTY_PART)),
  ];
}

function unheldAddresses(host: Host, files: Host): readonly string[] {
  const links = new Set(host.links.map(({ name }) => name));
  const held = new Set(host.addresses.map(addressText));
  return files.addresses
    .filter(
      (address) => address.source !== null && links.has(address.link) && !held.has(addressText(address)),
    )
    .map((address) => {
      const others = host.addresses.filter(({ link, scope }) => link === address.link && scope === "global");
      const found = others.map(({ ip, length }) => `${formatIp(ip)}/${length}`).join("`, `");
      return `its config files set \`${addressText(address)}\`, but the interface has ${found === "" ? "no address" : `\`${found}\``}`;
    });
}

/** `whole` also has the routes of leases. */
function unheldRoutes(host: Host, files: Host, whole: Host): readonly string[] {
  const stated = files.routes.filter(
    (route) => isSet(route) && route.source !== null && route.table === MAIN_TABLE,
  );
  const missing = stated.filter((route) => !host.routes.some((one) => isOneWay(one, route)));
  const hasDefault = whole.routes.some(({ destination }) => destination.length === 0);
  const besides = host.routes.filter(
    (route) => !hasDefault && route.table === MAIN_TABLE && route.destination.length === 0,
  );
  return [
    ...missing.map((route) => `its config files set \`${routeText(route)}\`, but it has no such route`),
    ...besides.map((route) => `it has \`${routeText(route)}\`, but its config files have no default route`),
  ];
}

function otherMtus(host: Host, files: Host): readonly string[] {
  return files.links.flatMap(({ name, mtu, source }) => {
    const found = host.links.find((link) => link.name === name);
    return source === null || found === undefined || found.mtu === mtu
      ? []
      : [`its config files set MTU ${mtu} on \`${name}\`, but the interface has ${found.mtu}`];
  });
}
