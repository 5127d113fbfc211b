import { dnsPortOf } from "#model/dns/index.js";
import { cached, type Host, hasRole, type ServicePort } from "#model/index.js";
import { type Family, familyOf, formatIp, type Ip } from "#model/ip/index.js";
import { buildWorldIn, keepFilters } from "#plan/planner/index.js";
import type { Use } from "#plan/uses/index.js";
import type { World } from "#simulate/dataplane/index.js";
import type { Harmed, Judge, JudgedChange } from "./judge.js";
import { explainEnd, listOutcomes } from "./send.js";

type ResolverUse = Extract<Use, { kind: "resolver" }>;

/** Whether a host turns to a DNS server in the fleet that will not answer it. Nothing works there now that a comparison could miss later. */
export function judgeResolvers(change: JudgedChange): Judge<"resolver"> {
  const { before, after, loadRules } = change;
  const worlds = new Map<Family, World>();
  const openWorld = (family: Family): World => {
    const target = loadRules?.() ?? keepFilters(before.snapshot, after.snapshot);
    return buildWorldIn({ ...target, bondPorts: undefined }, family);
  };
  return (use) => {
    const { host, server, owner, isOnly } = use;
    const port = dnsPortOf(server);
    const world = cached(worlds, familyOf(server.ip), openWorld);
    const sender = world.indexOf.get(host);
    if (sender === undefined) return null;
    const exchange = { host: sender, to: server.ip, port };
    const outcomes = listOutcomes(world, exchange) ?? [];
    if (outcomes.length === 0) return null;
    const isDropped = outcomes.every(({ verdict, walk }) => verdict === "lost" && walk.isDroppedByRule);
    const isForwarded = outcomes.some(({ request }) => request && request.packet.destination !== server.ip);
    const running = before.snapshot.hosts.get(owner);
    if (
      !isDropped &&
      (isForwarded || running === undefined || use.mayStart || !isDeafAt(running, server.ip, port))
    )
      return null;
    const harm = describeSilence(use, isDropped ? explainEnd(world, exchange) : null);
    const isCertain = isOnly && (isDropped || !mayPublishPorts(running));
    return { ...harm, effect: isCertain ? "cuts-off" : "may-cut-off" };
  };
}

/**
 * `drop` names the rule; null if the queries arrive.
 *
 * @accept `HOST-dns-ADDRESS`: The host gets a DNS server that cannot answer it.
 */
function describeSilence({ host, server, owner }: ResolverUse, drop: string | null): Omit<Harmed, "effect"> {
  const [address, { protocol, number }] = [formatIp(server.ip), dnsPortOf(server)];
  const cause = drop ?? `no program on \`${owner}\` listens on ${protocol}/${number} at that address`;
  return {
    name: `${host}-dns-${address}`,
    what: `DNS on \`${host}\`, whose new server \`${address}\` ${drop === null ? "does not listen" : "is blocked by a firewall"}`,
    why: `\`${host}\` gets the DNS server \`${address}\` (\`${owner}\`), but ${cause}.`,
    at: { place: `${protocol} port ${number}`, hosts: [owner] },
  };
}

/** Whether no program listens there. Every host that was read listens for SSH, so an empty list says nothing. */
export function isDeafAt({ traffic }: Host, ip: Ip, { protocol, number }: ServicePort): boolean {
  if (traffic === undefined || traffic.listeners.length === 0) return false;
  return !traffic.listeners.some(
    ({ address, port }) => port.protocol === protocol && port.number === number && (address ?? ip) === ip,
  );
}

/** The port of a container or pod needs no socket on its host. */
export function mayPublishPorts(host: Host | undefined): boolean {
  return (host?.links ?? []).some(
    ({ name }) => hasRole(name, "container-bridge") || hasRole(name, "pod-bridge"),
  );
}
