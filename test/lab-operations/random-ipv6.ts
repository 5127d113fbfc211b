import { deleteRoute } from "#model/difference/index.js";
import { type Host, inFamily, linkName, type Operation, viewOf } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { ipv6Operation } from "../builders/ipv6-builder.js";
import { one, type Random } from "./random-operations.js";

const LINKS = ["e0", "e0", "e0", "e1", "e1", "e2"];
const ADDRESSES = ["fd00::1", "fd00::2", "fd00:0:0:1::1", "2001:db8::1", "fe80::1"];
const GATEWAYS = ["fd00::9", "fd00::8", "fd00::1", "fd00:0:0:1::9", "2001:db8::9", "fe80::9", "fe80::8"];
const DESTINATIONS = ["default", "default", "fd00::/48", "fd00::/64", "fd09::/32", "fd00::9/128"];

/** One IPv6 command, or one on a link. Few values, so that they collide. */
export function randomIpv6Operation(random: Random, host: Host): Operation {
  const down = host.links.find(({ name, isUp }) => !isUp && name !== "e2");
  if (down !== undefined && random() < 0.7) return { kind: "link-up", link: down.name };
  const make = one(random, [
    addAddress,
    addAddress,
    changeAddress,
    addRoute,
    addRoute,
    addRoute,
    removeRoute,
    changeLink,
  ]);
  return inFamily(make(random, viewOf(host, IPV6)), IPV6);
}

function maybe(random: Random, share: number, words: string): string {
  return random() < share ? ` ${words}` : "";
}

function addAddress(random: Random): Operation {
  const flags = maybe(random, 0.2, "deprecated") + maybe(random, 0.1, "noprefixroute");
  const address = one(random, ADDRESSES);
  const length = address.startsWith("fe80") ? 64 : one(random, [64, 64, 64, 48, 128]);
  return ipv6Operation(`addr ${address}/${length} dev ${one(random, LINKS)}${flags}`);
}

function changeAddress(random: Random, { addresses }: Host): Operation {
  const own = addresses.filter(({ origin }) => origin === undefined);
  if (own.length === 0) return addAddress(random);
  const { isDeprecated, ...address } = one(random, own);
  if (random() < 0.4)
    return { kind: "address-change", address: { ...address, ...(!isDeprecated && { isDeprecated: true }) } };
  return {
    kind: "address-delete",
    link: address.link,
    ip: address.ip,
    length: random() < 0.9 ? address.length : 56,
  };
}

function addRoute(random: Random): Operation {
  const via = maybe(random, 0.8, `via ${one(random, GATEWAYS)}${maybe(random, 0.2, "onlink")}`);
  const hop =
    via +
    maybe(random, 0.85, `dev ${one(random, LINKS)}`) +
    maybe(random, 0.1, `src ${one(random, ADDRESSES)}`);
  const way = maybe(random, 0.08, one(random, ["blackhole", "unreachable"])) || hop;
  const place = maybe(random, 0.2, `metric ${one(random, [100, 256])}`) + maybe(random, 0.1, "table 100");
  const made = ipv6Operation(`route ${one(random, DESTINATIONS)}${way}${place}`);
  const kind = one(random, ["route-add", "route-append", "route-replace"] as const);
  return made.kind === "route-append" ? { kind, route: made.route } : made;
}

function removeRoute(random: Random, { routes }: Host): Operation {
  const own = routes.filter(({ type, destination }) => type !== "local" && destination.address !== "fe80::");
  return own.length === 0 ? addRoute(random) : deleteRoute(one(random, own));
}

function changeLink(random: Random): Operation {
  const link = linkName(one(random, LINKS));
  const key = `conf.${one(random, [link, link, "all", "default"])}.${one(random, ["forwarding", "disable_ipv6", "keep_addr_on_down"])}`;
  return one<Operation>(random, [
    { kind: "link-down", link },
    { kind: "link-up", link },
    { kind: "link-mtu", link, mtu: one(random, [1279, 1280, 1500]) },
    { kind: "sysctl", key, value: one(random, [0, 1]) },
  ]);
}
