import { matchesGlob } from "#formats/reading/index.js";
import {
  type Address,
  cached,
  fixedAddresses,
  type HostId,
  holdsIp,
  networkOf,
  type Snapshot,
  type StatedDnsmasq,
} from "#model/index.js";
import { contains, formatIp, IPV4, type Ip, LIMITED_BROADCAST, UNSPECIFIED } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { buildWorldIn, keepFilters } from "#plan/planner/index.js";
import { type LeaseUse, listClientsOf, listOffers, type Offer } from "#plan/uses/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type DhcpMessage, type Hop, probeDhcp, type World } from "#simulate/dataplane/index.js";
import type { Judge, JudgedChange } from "./judge.js";

type End = "before" | "after";

/**
 * Whether a change stops the DHCP messages on a link. They are broadcasts with fixed ports, for which no compared packet can stand. A
 * client starts through a raw socket, so its own firewall can stop only its renewals.
 */
export function judgeLeases(change: JudgedChange): Judge<"lease"> {
  const { before, after, loadRules } = change;
  const worlds = new Map<End, World>();
  const openWorld = (end: End): World =>
    buildWorldIn(
      end === "before" ? before.snapshot : (loadRules?.() ?? keepFilters(before.snapshot, after.snapshot)),
      IPV4,
    );
  const findCause = (use: LeaseUse, end: End): string | null => {
    const { host, role, own } = use;
    const dnsmasq = dnsmasqOf(change[end], host);
    if (role === "server" && dnsmasq.length > 0 && !servesDhcp(dnsmasq, own[end]))
      return "dnsmasq no longer serves that interface";
    const drop = findDrop(cached(worlds, end, openWorld), use, own[end], dnsmasq.length > 0);
    return drop && `${drop.rule} drops the messages`;
  };
  return (use) => {
    const { host, role, own } = use;
    const cause = findCause(use, "after");
    if (cause === null || findCause(use, "before") !== null) return null;
    const { link } = own.after;
    const name = `dhcp-${role}:${host}:${link}`;
    if (role === "client") {
      const why = `\`${host}\` cannot renew its DHCP lease on \`${link}\`: ${cause}. Its client may lose the address until it has asked again by broadcast.`;
      return { name, effect: "may-cut-off", what: `the DHCP lease of \`${host}:${link}\``, why };
    }
    const why = `The DHCP server on \`${host}:${link}\` no longer answers: ${cause}. Its clients lose their addresses when their leases end, or when they restart.`;
    return { name, effect: "cuts-off", what: `the DHCP clients on \`${host}:${link}\``, why };
  };
}

/**
 * Whether a DHCP server stops serving hosts that go on asking, or leaves out the router or the DNS servers.
 *
 * @accept `dhcp-server:HOST:INTERFACE`: The clients of the DHCP server there are cut off from it.
 */
export function judgeOffers({ after: target }: JudgedChange): Judge<"offer"> {
  return ({ host, before, after, clients }) => {
    const { link } = before.own;
    const [name, what] = [`dhcp-server:${host}:${link}`, `the DHCP clients on \`${host}:${link}\``];
    if (after === null) {
      const served = listOffers(target).flatMap((offer) => listClientsOf(target, offer));
      const left = clients.filter((id) => !served.includes(id));
      if (left.length === 0) return null;
      const why = `\`${host}\` no longer leases addresses on \`${link}\`, and no other server is known to serve ${fewQuoted(left)}.`;
      return { name, effect: "cuts-off", what, why };
    }
    const fault = findOfferFault(before, after, target.snapshot);
    const why = `\`${host}\` ${fault} on \`${link}\`. Clients fail when they renew their leases.`;
    return fault === null ? null : { name, effect: "cuts-off", what, why };
  };
}

/** A client may reach a router outside its subnet by ARP, so one that a host has is left to the judge of answers. */
function findOfferFault(before: Offer, after: Offer, { hosts }: Snapshot): string | null {
  if (before.servers?.length && after.servers?.length === 0) return "no longer hands out a DNS server";
  const [was = [], is] = [before, after].map(({ gateways, routers }) => gateways ?? routers);
  if (was.length === 0 || is === undefined) return null;
  if (is.length === 0)
    return after.gateways === undefined
      ? "no longer hands out a router"
      : "replaces the router with classless routes that lack `0.0.0.0/0`";
  const isNear = ({ own }: Offer, ip: Ip): boolean => contains(networkOf(own), ip);
  const isUsable = (ip: Ip): boolean =>
    isNear(after, ip) || [...hosts.values()].some((each) => holdsIp(each, ip));
  if (!was.some((ip) => isNear(before, ip)) || is.some(isUsable)) return null;
  return `hands out the router \`${is.map(formatIp).join(", ")}\`, which is outside the subnet`;
}

/** A client whose renewal is dropped asks by broadcast, so only that decides for a server. dnsmasq also answers through its UDP socket. */
function findDrop(
  world: World,
  { host: id, role, peer }: LeaseUse,
  own: Address,
  isDnsmasq: boolean,
): Hop | null {
  const host = world.indexOf.get(id);
  if (host === undefined || !world.hasRules) return null;
  const send = (...messages: readonly DhcpMessage[]): Hop | null =>
    probeDhcp(world, { host, link: own.link }, messages);
  const out = (destination: Ip): DhcpMessage => ({
    direction: "out",
    sender: role,
    source: own.ip,
    destination,
  });
  if (role === "client")
    return send(out(peer), { direction: "in", sender: "server", source: peer, destination: own.ip });
  return (
    send({ direction: "in", sender: "client", source: UNSPECIFIED, destination: LIMITED_BROADCAST }) ??
    (isDnsmasq ? send(out(LIMITED_BROADCAST)) && send(out(peer)) : null)
  );
}

/**
 * Whether dnsmasq stops answering queries on the link of a client. Its packets still arrive, so no simulated one shows that.
 *
 * @accept `dns-server:HOST:INTERFACE`: dnsmasq no longer answers the queries of its clients there.
 */
export function judgeQueries({ before, after }: JudgedChange): Judge<"flow"> {
  const left = [...after.snapshot.hosts.values()].flatMap((host) => {
    const [old, next] = [dnsmasqOf(before, host.id), dnsmasqOf(after, host.id)];
    if (old.length === 0 || next.length === 0) return [];
    return fixedAddresses(before.snapshot.hosts.get(host.id)).flatMap((was) => {
      const is = fixedAddresses(host).find(({ ip }) => ip === was.ip);
      return is && servesDns(old, was) && !servesDns(next, is) ? { server: host.id, own: is } : [];
    });
  });
  return ({ host, from, to, port }) => {
    const found = left.find(({ own }) => to.kind === "address" && to.ip === own.ip);
    if (found === undefined || port?.number !== 53) return null;
    const { server, own } = found;
    const sender = host === null || host === server ? undefined : after.snapshot.hosts.get(host);
    const clients = from.kind === "address" ? [from] : fixedAddresses(sender);
    // Without `bind-interfaces`, the interface on which a query arrives decides, not that of its address.
    if (!clients.some(({ ip }) => ip !== own.ip && contains(networkOf(own), ip))) return null;
    const why = `dnsmasq on \`${server}\` no longer answers on \`${own.link}\`, but \`${formatIp(own.ip)}\` is in use as a DNS server there.`;
    const what = `the DNS clients on \`${server}:${own.link}\``;
    return { name: `dns-server:${server}:${own.link}`, effect: "cuts-off", what, why };
  };
}

function dnsmasqOf({ configurations }: Network, host: HostId): readonly StatedDnsmasq[] {
  return configurations.get(host)?.dnsmasq ?? [];
}

function servesDhcp(parts: readonly StatedDnsmasq[], own: Address): boolean {
  return listensAt(parts, own) && !parts.some(({ noDhcpLinks }) => isAmong(noDhcpLinks, own));
}

function servesDns(parts: readonly StatedDnsmasq[], own: Address): boolean {
  return listensAt(parts, own) && parts.every((part) => part.servesDns);
}

/** `iface_check` in dnsmasq's network.c. */
function listensAt(parts: readonly StatedDnsmasq[], own: Address): boolean {
  if (parts.some(({ addresses }) => addresses.includes(formatIp(own.ip)))) return true;
  const isEverywhere = parts.every(({ links, addresses }) => links.length + addresses.length === 0);
  return (
    (isEverywhere || parts.some(({ links }) => isAmong(links, own))) &&
    !parts.some(({ exceptLinks }) => isAmong(exceptLinks, own))
  );
}

function isAmong(patterns: readonly string[], { link }: Address): boolean {
  return patterns.some((pattern) => matchesGlob(pattern, link));
}
