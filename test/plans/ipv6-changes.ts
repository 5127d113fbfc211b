import { ADDRESS_CHANGES } from "./address-changes.js";
import { isIPv6, type Link, linkOn, withoutLength } from "./case.js";
import { type ChangeKind, linksOn, namesOf, numberOf, renumber, setGateway } from "./change-kind.js";
import { ROUTER_LINK_LOCAL, twinOf } from "./ipv6-site.js";

const LAN = "fd00:10::";

// All add the new address, then all replace their routes, then all delete the old address.
const newPrefix: ChangeKind = ({ site, random }) => {
  const hosts = site.hosts.filter((host) => linkOn(host, "lan")?.addresses.some(isIPv6));
  if (hosts.some(({ tool }) => tool === "device")) return null;
  const to = random.pick(["fd00:11::", "2001:db8:11::"]);
  for (const host of hosts) renumber(host, LAN, to);
  return {
    safety: "safe",
    entries: [{ hosts: namesOf(hosts), renumber: { from: `${LAN}/64`, to: `${to}/64` } }],
  };
};

// The same without routes.
const newStoragePrefix: ChangeKind = ({ servers }) => {
  if (linksOn(servers, "storage").length === 0) return null;
  for (const host of servers) renumber(host, "fd00:30::", "fd00:31::");
  return {
    safety: "safe",
    entries: [{ hosts: namesOf(servers), renumber: { from: "fd00:30::/64", to: "fd00:31::/64" } }],
  };
};

// Add the new address, delete the old one.
const newAddress: ChangeKind = ({ host, lan }) => {
  const [from, to] = [`${LAN}${numberOf(lan)}`, `${LAN}${numberOf(lan) + 20}`];
  renumber(host, `${from}/`, `${to}/`);
  return { safety: "safe", entries: [{ hosts: host.name, renumber: { from, to } }] };
};

// Replace the route; it is the same router.
const otherGateway: ChangeKind = ({ some, named, random }) => {
  if (named("gw") === undefined) return null;
  const gateway = random.pick([`${LAN}2`, ROUTER_LINK_LOCAL]);
  const links = linksOn(some, "lan");
  if (links.every(({ routes }) => routes.some(({ to, via }) => to === "default" && via === gateway)))
    return null;
  for (const link of links) setGateway(link, gateway);
  return { safety: "safe", entries: [{ hosts: namesOf(some), gateway }] };
};

/** Changes of the sites of `withRoutedIPv6`. The comment above each safe one gives a safe order. */
export const IPV6_CHANGES: Readonly<Record<string, ChangeKind>> = {
  "ipv6-prefix": newPrefix,
  "ipv6-storage-prefix": newStoragePrefix,
  "ipv6-address": newAddress,
  "ipv6-gateway": otherGateway,
  "both-prefixes": withIPv4(newPrefix, "renumber-lan"),
  "both-storage-prefixes": withIPv4(newStoragePrefix, "renumber-storage"),
  "both-addresses": withIPv4(newAddress, "renumber-host"),
  "both-gateways": withIPv4(otherGateway, "other-gateway"),
  // One command. The address may become the source, and its subnet is routed.
  "ipv6-add-address": ({ host, lan }) => {
    const address = `${LAN}${numberOf(lan) + 80}/64`;
    lan.addresses.push(address);
    return { safety: "safe", entries: [{ hosts: host.name, link: lan.name, addresses: { add: [address] } }] };
  },
  // One command; the host keeps its first address.
  "ipv6-remove-address": ({ host, lan }) => {
    const [, second] = lan.addresses.filter(isIPv6);
    if (second === undefined) return null;
    lan.addresses = lan.addresses.filter((address) => address !== second);
    return {
      safety: "safe",
      entries: [{ hosts: host.name, addresses: { remove: [withoutLength(second)] } }],
    };
  },
  // Any order: both routers forward.
  "ipv6-add-route": ({ some, named }) => {
    if (named("gw") === undefined) return null;
    const [to, via] = named("gw2") === undefined ? ["fd00:91::/48", `${LAN}2`] : ["fd00:20::/64", `${LAN}3`];
    for (const link of linksOn(some, "lan")) link.routes.push({ to, via });
    return { safety: "safe", entries: [{ hosts: namesOf(some), routes: { add: [`${to} via ${via}`] } }] };
  },
  // One command; the default route has the same next hop.
  "ipv6-remove-route": ({ host, lan }) => {
    const route = lan.routes.find(({ to }) => isIPv6(to));
    if (route === undefined) return null;
    lan.routes = lan.routes.filter((each) => each !== route);
    return { safety: "safe", entries: [{ hosts: host.name, routes: { remove: [route.to] } }] };
  },
  // A link has an address only once, so it is deleted and added in one batch.
  "ipv6-length": ({ some, random }) => {
    const length = random.pick([56, 80, 112]);
    for (const link of linksOn(some, "lan")) setLength(link, length);
    return { safety: "cutover" };
  },
  // Any order: the address, then the gateway. Nothing used them.
  "ipv6-enable": ({ named }) => {
    for (const link of named("desk")?.links.filter(({ addresses }) => !addresses.some(isIPv6)) ?? []) {
      link.addresses.push(...link.addresses.map(twinOf));
      link.routes.push(...link.routes.map(({ to, via }) => ({ to, via: twinOf(via) })));
    }
    return { safety: "safe" };
  },
  // Any order: IPv4 is not affected.
  "ipv6-disable": ({ some, lan }) => {
    if (lan.addresses.every(isIPv6)) return null;
    for (const link of some.flatMap(({ links }) => links)) {
      link.addresses = link.addresses.filter((address) => !isIPv6(address));
      link.routes = link.routes.filter(({ via }) => !isIPv6(via));
    }
    return { safety: "safe", freed: [{ from: "any", to: "::/0" }] };
  },
  "ipv6-remove-gateway": ({ lan }) => {
    setGateway(lan, null, true);
    return { safety: "disruptive", takesOffer: true };
  },
  // If only the internet is behind the router, this is proved with a caveat; see `leftToApply`.
  "ipv6-wrong-gateway": ({ lan, named, random }) => {
    if (named("gw") === undefined) return null;
    setGateway(lan, random.pick([`${LAN}99`, `${LAN}9`, "fe80::99"]));
    return { safety: "unsafe" };
  },
  // The new address may become the source of packets whose replies no router can deliver. Neighbours get the old one, which is closer.
  "ipv6-unrouted-source": ({ lan, named }) => {
    lan.addresses.push(`2001:db8:60::${numberOf(lan)}/64`);
    return { safety: named("gw") === undefined ? "safe" : "unsafe" };
  },
  // The router forwards to the former neighbours, if it is still a valid next hop. Both ifupdowns add `gateway` with `onlink`.
  "ipv6-narrow-prefix": ({ host, lan }) => {
    setLength(lan, 127);
    const routes = lan.routes.filter(({ via }) => isIPv6(via));
    const keepsRouter = routes.every(
      ({ to, via }) => via === ROUTER_LINK_LOCAL || (to === "default" && host.tool.startsWith("ifupdown")),
    );
    return { safety: routes.length > 0 && keepsRouter ? "disruptive" : "unsafe" };
  },
  "ipv6-duplicate": ({ lan, servers }) => {
    lan.addresses.push(
      ...linksOn(servers.slice(1, 2), "lan").flatMap(({ addresses }) => addresses.filter(isIPv6)),
    );
    return { safety: "unsafe" };
  },
  "ipv6-leave-the-subnet": ({ host }) => {
    renumber(host, LAN, "fd00:11::");
    return { safety: "unsafe" };
  },
  "ipv6-router-alone": ({ named }) => {
    const router = named("gw");
    if (router === undefined || router.tool === "device") return null;
    renumber(router, LAN, "fd00:11::");
    return { safety: "unsafe" };
  },
};

/** The families do not depend on each other, so one safe order after the other is safe. */
function withIPv4(ofIPv6: ChangeKind, kind: string): ChangeKind {
  return (draft) => {
    const six = draft.lan.addresses.every(isIPv6) ? null : ofIPv6(draft);
    const four = six && ADDRESS_CHANGES[kind]?.(draft);
    return four ? { safety: "safe", entries: [...(six.entries ?? []), ...(four.entries ?? [])] } : null;
  };
}

function setLength(link: Link, length: number): void {
  link.addresses = link.addresses.map((each) => (isIPv6(each) ? `${withoutLength(each)}/${length}` : each));
}
