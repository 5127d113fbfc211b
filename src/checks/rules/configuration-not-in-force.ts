import {
  type Address,
  type Host,
  isSameAddress,
  isUnread,
  type LinkName,
  linkOf,
  MAIN_TABLE,
  type Route,
  viewOf,
  withoutAutomatic,
} from "#model/index.js";
import { formatIp, IPV6, samePrefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { quotedAnd } from "#model/text/index.js";
import { describeRoute } from "#simulate/dataplane/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Items that the configuration files define and the live host lacks. */
export const configurationNotInForce = defineRule({
  name: "configuration-not-in-force",
  title: "A configured address or route is not active",
  explanation:
    "A config file was edited but not applied, or the host was changed manually. The network will change at the next reboot or link flap, and a plan made from the files starts from the wrong state.",
  check,
});

function check({ snapshot, booted }: CheckInput): readonly Found[] {
  if (booted === null) return [];
  return [...snapshot.hosts.values()].flatMap((host) => {
    const expected = booted.hosts.get(host.id);
    // The state of an unread host is unknown.
    if (expected === undefined || isUnread(host)) return [];
    // Even a snapshot that lacks the rest of IPv6 lists its addresses.
    const ipv6 = expected.ipv6 ? findMissing(viewOf(host, IPV6), viewOf(expected, IPV6)) : [];
    return [...findMissing(host, expected), ...ipv6];
  });
}

function findMissing(host: Host, booted: Host): readonly Found[] {
  const { addresses, routes } = withoutAutomatic(booted);
  const isDue = ({ link }: Address | Route): boolean =>
    link === null || (isOwn(booted, link) && !isWaiting(host, booted, link));
  const hasRoutes = !host.isIpv6View || host.routes.length > 0;
  return [
    ...addresses.filter(isDue).flatMap((wanted) => missingAddress(host, wanted)),
    ...(hasRoutes ? routes : []).filter(isDue).flatMap((wanted) => missingRoute(host, wanted)),
  ];
}

function missingAddress(host: Host, wanted: Address): readonly Found[] {
  const same = host.addresses.find((one) => isSameAddress(one, wanted));
  if (same !== undefined && same.dad !== "failed") return [];
  const held = host.addresses
    .filter(({ link, origin }) => link === wanted.link && origin !== "kernel")
    .map(text);
  const has =
    held.length === 0 ? `no ${host.isIpv6View ? "IPv6 " : ""}address on that interface` : quotedAnd(held);
  const found = same ? "it is `dadfailed`: another host had it first" : `the host has ${has}`;
  return [describe(host, wanted, `\`${text(wanted)}\` on \`${wanted.link}\``, found)];
}

/** `route-not-from-cold-boot` reports a route that has replaced the missing one, but not one that an IPv6 router advertises. */
function missingRoute(host: Host, wanted: Route): readonly Found[] {
  if (wanted.table !== MAIN_TABLE || (wanted.gateway === null && wanted.protocol === "kernel")) return [];
  const held = host.routes.filter(
    ({ table, destination }) => table === MAIN_TABLE && samePrefix(destination, wanted.destination),
  );
  if (held.some(({ gateway }) => !host.isIpv6View || gateway === wanted.gateway)) return [];
  const has = held.length === 0 ? "no route to that network" : quotedAnd(held.map(describeRoute));
  const what = `the ${host.isIpv6View ? "IPv6 " : ""}route \`${describeRoute(wanted)}\``;
  const found = describe(host, wanted, what, `the host has ${has}`);
  if (held.length === 0) return [found];
  const wayOut =
    "If the network works as it is, correct this line to match the host. Otherwise the next reload or reboot may replace the working route.";
  return [{ ...found, wayOut }];
}

/** Daemons wait for a carrier before they set IPv6. */
function isWaiting(host: Host, booted: Host, name: LinkName): boolean {
  const live = linkOf(host, name);
  return (
    host.isIpv6View === true && (!linkOf(booted, name)?.isUp || (live?.isUp === true && !live.hasCarrier))
  );
}

function isOwn(host: Host, name: Address["link"]): boolean {
  const link = linkOf(host, name);
  return link !== null && link.type.kind !== "loopback" && !isClusterLink(link);
}

function text({ ip, length }: Address): string {
  return `${formatIp(ip)}/${length}`;
}

function describe(host: Host, { source }: Pick<Address, "source">, what: string, found: string): Found {
  return {
    severity: "warning",
    message: `The config files of \`${host.id}\` set ${what}, but it is not active.`,
    host: host.id,
    source,
    evidence: [found],
    wayOut:
      "Apply the config, or edit it to match the host. Otherwise the next reboot will change the network.",
  };
}
