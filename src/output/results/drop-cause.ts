import { type CheckInput, sourceOfMtu } from "#checks/index.js";
import {
  findPlug,
  type Host,
  type HostId,
  indexSockets,
  type LinkName,
  linkOf,
  networkOf,
  type Route,
  routeText,
  type Snapshot,
  type Source,
} from "#model/index.js";
import { contains, formatIp, type Ip, isIPv6, parseIp } from "#model/ip/index.js";
import { list } from "#model/text/index.js";
import { type BrokenFlow, routeTo } from "#plan/planner/index.js";
import { compileHost, type FlowResult, HOP_RULE, type Hop, topologyOf } from "#simulate/dataplane/index.js";
import { changed, listInterfaceChanges, type ValueChange } from "./host-changes.js";
import { findLoneAddress } from "./lone-address.js";

/** The two states of a change that has no plan. */
export interface RefusedChange extends Pick<CheckInput, "configurations"> {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** `after` with its new firewall rules loaded, if the flows fail only then. */
  readonly reloaded?: Snapshot | undefined;
  readonly placeOf: (source: Source) => Source;
  /** Hosts with the same label are interchangeable, and only one of them is among the flows. */
  readonly labels?: ReadonlyMap<HostId, string> | undefined;
}

/** Why a packet is dropped. */
export interface DropCause {
  /** Equal for the same fault, also on different hosts. */
  readonly key: string;
  /** The host at fault, if there is a single one. */
  readonly host?: HostId;
  readonly text: string;
  readonly fix?: string;
  readonly source?: Source | null | undefined;
  /** A gateway that no host has or had. */
  readonly mistypedGateway?: string | undefined;
  readonly isGatewayRemoved?: boolean;
}

interface Drop extends RefusedChange {
  readonly flow: BrokenFlow;
  readonly traced: FlowResult;
  readonly drop: Hop;
}

/** Names the setting that makes a host drop a packet, and its fix. */
export function explainDrop(found: Drop): DropCause {
  const { host, rule, why, filter, unanswered } = found.drop;
  const cause = (text: string, fix: string): DropCause => ({ key: rule, host, text, fix });
  const place = placeOf(found.drop);
  const asked = parseIp(unanswered ?? "");
  if (filter !== undefined)
    return {
      key: found.drop.ruleKey ?? rule,
      host,
      text: `The firewall on \`${host}\` drops the packets (${rule}): ${why}.`,
      fix: `Allow this traffic in ${found.reloaded === undefined ? "the firewall first" : "the new rules"}.`,
    };
  if (asked !== null) return explainSilence(found, asked);
  if (rule === "MTU") return explainMtu(found);
  if (rule === HOP_RULE.noRoute) return explainLoneAddress(found) ?? explainNoRoute(found);
  if (rule === HOP_RULE.notLocal)
    return cause(
      `Packets are routed through \`${host}\`, but forwarding is off on its \`${found.drop.link}\`.`,
      `Use a different gateway, or set \`${found.flow.to.includes(":") ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward"}=1\` on \`${host}\`.`,
    );
  if (rule.startsWith("rp_filter"))
    return cause(
      `Reverse path filtering (${rule}) drops packets at ${place}: ${why}.`,
      "Route both directions over the same interface, or relax `rp_filter`.",
    );
  return (
    explainLoneAddress(found) ??
    cause(
      `Packets are dropped at ${place}: ${why}.`,
      `Correct the config of \`${host}\`, or route around it.`,
    )
  );
}

function explainLoneAddress({ before, after, flow, traced }: Drop): DropCause | null {
  const lone = findLoneAddress({ before, after }, flow.from, parseIp(traced.to));
  if (lone === null) return null;
  const { host, address } = lone;
  return {
    key: `lone address ${host}`,
    host,
    source: address.source,
    text: `\`${host}\` gets the address \`${formatIp(address.ip)}/${address.length}\`, and no other host is in that subnet.`,
    fix: "Correct the address, or give a router an address in that subnet.",
  };
}

function placeOf({ host, link }: Pick<Hop, "host" | "link">): string {
  return link === null ? `\`${host}\`` : `\`${link}\` on \`${host}\``;
}

function explainMtu({ drop, after, traced, flow, configurations }: Drop): DropCause {
  const host = after.hosts.get(drop.host);
  const link = host === undefined || drop.link === null ? null : linkOf(host, drop.link);
  const port = link?.master == null ? "" : `, a port of \`${link.master}\`,`;
  const isTunnelled = traced.hops.some(({ rule }) => rule === HOP_RULE.vxlan || rule === HOP_RULE.wireguard);
  const size =
    // The reply to a pod may be larger than the request, whose size this is.
    traced.bytes === undefined || (flow.keptMtus !== undefined && traced.verdict === "lost-reply")
      ? "larger packets"
      : `packets of ${traced.bytes} bytes${isTunnelled ? " plus tunnel headers" : ""}`;
  return {
    key: `mtu ${link?.mtu} ${link?.master == null ? "" : drop.link}`,
    host: drop.host,
    source: link && sourceOfMtu({ configurations }, drop.host, link),
    text: `${placeOf(drop)}${port} has MTU ${link?.mtu} and drops ${size}.`,
    // For running pods the verdict has the fix.
    ...(flow.keptMtus === undefined && {
      fix: `Use the same MTU along the path: raise it on \`${drop.link}\`, or lower it on the senders.`,
    }),
  };
}

function explainNoRoute({ drop: { host }, before, after, traced, flow }: Drop): DropCause {
  const isReply = traced.verdict === "lost-reply";
  const targets = isReply
    ? (after.hosts.get(flow.from)?.addresses ?? []).flatMap(({ ip, scope }) => (scope === "global" ? ip : []))
    : [parseIp(traced.to) ?? []].flat();
  const [route] = targets.flatMap((to) =>
    routeOn(after, host, to) === null ? (routeOn(before, host, to) ?? []) : [],
  );
  if (route !== undefined)
    return {
      key: `route ${routeText({ ...route, link: null, preferredSource: null })}`,
      host,
      text: `\`${host}\` loses the route \`${routeText(route)}\`, and no other route replaces it.`,
      fix: adviseOnLostRoute(route),
    };
  const target = isReply ? `back to \`${flow.from}\`` : `to \`${traced.to}\``;
  return {
    key: `no route ${isReply}`,
    host,
    text: `\`${host}\` has no route ${target}.`,
    fix: `Add that route on \`${host}\`.`,
  };
}

function routeOn({ hosts }: Snapshot, id: HostId, to: Ip): Route | null {
  const host = hosts.get(id);
  return host === undefined ? null : routeTo(compileHost(host), to);
}

/** An ARP request or a neighbour solicitation has no answer. */
function explainSilence(found: Drop, asked: Ip): DropCause {
  const { drop, before, after } = found;
  const [[owner], [former]] = [topologyOf(after).ownersOf(asked), topologyOf(before).ownersOf(asked)];
  const address = `\`${drop.unanswered}\``;
  const { host } = drop;
  const isGateway = after.hosts.get(host)?.routes.some(({ gateway }) => gateway === asked) === true;
  if (owner === undefined && (isGateway || former !== undefined)) {
    const start = `\`${host}\` ${isGateway ? "uses the gateway" : "sends to"} ${address}`;
    const key = `unowned ${asked}`;
    return former === undefined
      ? {
          key,
          host,
          mistypedGateway: drop.unanswered,
          text: `${start}, but no host has that address.`,
          fix: "Correct the gateway, or add that router to the fleet file.",
        }
      : {
          key,
          host,
          isGatewayRemoved: isGateway,
          text: `${start}, but the change removes that address from \`${former.id}\`.`,
          fix: "Keep the address, or update its users in the same change.",
        };
  }
  const route = isGateway ? null : routeOn(after, host, asked);
  const reason =
    route === null
      ? "as its gateway"
      : `because of the route \`${routeText({ ...route, preferredSource: null })}\``;
  return (
    explainOtherRoute(found, asked) ??
    (owner && explainLayer2(found, owner)) ?? {
      key: `off link ${isGateway && asked}`,
      host,
      source: route?.source,
      text: `${nameFailure(found)}: ${placeOf(drop)} looks for ${address}${owner === undefined ? "" : ` (\`${owner.id}\`)`} on its own segment ${reason}, and gets no ${isIPv6(asked) ? "neighbour advertisement" : "ARP reply"}.`,
      fix: `Check the ${isGateway ? "gateway" : "prefix length, the routes"} and the VLAN of \`${host}\`.`,
    }
  );
}

/** The place of such a drop may be far from both ends. */
function nameFailure({ flow, traced }: Drop): string {
  return `\`${flow.from}\` ${traced.verdict === "lost-reply" ? "gets no replies from" : "cannot reach"} \`${traced.to}\``;
}

/** A router that is asked for an address is not at fault if the packet only reaches it because an earlier host takes another route. */
function explainOtherRoute(found: Drop, to: Ip): DropCause | null {
  const { before, after, drop, traced } = found;
  const [turn] = traced.hops.flatMap(({ host }) => {
    const [old, now] = [routeOn(before, host, to), routeOn(after, host, to)];
    return old === null || now === null || old.destination.length === now.destination.length
      ? []
      : { host, old, now };
  });
  if (turn === undefined || turn.host === drop.host) return null;
  const { host, old, now } = turn;
  const [was, is] = [old, now].map((route) => routeText({ ...route, preferredSource: null }));
  const isAdded = now.destination.length > old.destination.length;
  return (
    explainLoneAddress(found) ?? {
      key: `other route ${routeText({ ...(isAdded ? now : old), link: null, preferredSource: null })}`,
      host,
      source: isAdded ? now.source : undefined,
      text: `\`${host}\` uses the route \`${is}\` instead of \`${was}\`, and those packets are dropped at ${placeOf(drop)}.`,
      fix: isAdded ? "Correct the new route." : adviseOnLostRoute(old),
    }
  );
}

function adviseOnLostRoute({ protocol }: Route): string {
  return protocol === "kernel"
    ? "Keep the address and its prefix length, or add a route via a gateway."
    : "Keep that route, or add one via a different gateway.";
}

/** Blames the changed interfaces of the two hosts, or else those of bridges that may lie between them. */
function explainLayer2({ drop, before, after }: Drop, owner: Host): DropCause | null {
  const sender = after.hosts.get(drop.host);
  if (sender === undefined || drop.link === null) return null;
  const neighbours = topologyOf(after).neighboursOf(sender, drop.link);
  if (neighbours.some(({ host }) => host === owner))
    return {
      key: "no ARP reply",
      host: owner.id,
      text: `\`${owner.id}\` is on the same segment as \`${drop.host}\`, but does not answer ${owner.isIpv6View ? "neighbour discovery" : "ARP"} for \`${drop.unanswered}\`.`,
      fix: `Check ${owner.isIpv6View ? "the firewall" : "`arp_ignore`, `arp_filter` and `rp_filter`"} on \`${owner.id}\`, and which interface has the address.`,
    };
  const changesOf = (host: Host): readonly Layer2Change[] => listLayer2Changes(host, before, after);
  const bridges = [...after.hosts.values()].filter(({ links }) =>
    links.some(({ type }) => type.kind === "bridge"),
  );
  const ofEnds = [sender, owner].flatMap(changesOf);
  const changes = ofEnds.length > 0 ? ofEnds : bridges.flatMap(changesOf);
  const [first] = changes;
  if (first === undefined) return null;
  return {
    key: `layer 2 ${changes.map(({ subject, after: value }) => `${subject} ${value}`).sort()}`,
    ...(changes.every(({ host }) => host === first.host) && { host: first.host.id }),
    source: first.host.links.find(({ name }) => name === (first.interfaces[0] ?? drop.link))?.source,
    text: `${list(changes.map(describeLayer2), 3)}. After that, \`${drop.host}\` and \`${owner.id}\` are not on the same segment or VLAN.`,
    fix:
      adviseOnTags(sender, owner, after) ??
      "Both ends, and every port between them, must be up and carry the same VLAN in the same bridge.",
  };
}

/** The ways out if one of two hosts has its address on a VLAN that the other, or its own switch port, does not tag. */
function adviseOnTags(one: Host, other: Host, { segments }: Snapshot): string | null {
  const sockets = indexSockets(segments);
  const vlanOf = (host: Host, link: LinkName): number | null => findPlug(host, link, sockets)?.vlan ?? null;
  const advise = (host: Host, peer: Host): readonly string[] =>
    host.addresses.flatMap((address) => {
      const type = linkOf(host, address.link)?.type;
      const near = peer.addresses.find(({ ip }) => contains(networkOf(address), ip));
      if (type?.kind !== "vlan" || near === undefined) return [];
      const plug = findPlug(host, type.lower, sockets);
      if (plug?.vlan === type.id && !plug.followsHost)
        return `The switch port of \`${host.id}\` carries VLAN ${type.id} untagged. To change host and port together, with a gap, give that port \`nativeVlan: ${type.id}\` instead of \`vlan\` in the fleet file.`;
      return vlanOf(peer, near.link) === null
        ? `Move \`${peer.id}\` to VLAN ${type.id} in the same change, or give the VLAN its own subnet and gateway. If the switch carries this network as VLAN ${type.id} already, add \`nativeVlan: ${type.id}\` to its segment in the fleet file.`
        : [];
    });
  return [...advise(one, other), ...advise(other, one)][0] ?? null;
}

interface Layer2Change extends ValueChange {
  readonly host: Host;
}

function listLayer2Changes(host: Host, before: Snapshot, after: Snapshot): readonly Layer2Change[] {
  const segmentsIn = ({ segments }: Snapshot): string =>
    list(segments.flatMap(({ id, ports }) => (ports.some((port) => port.host === host.id) ? id : []))) ||
    "none";
  return [
    ...changed("segment", segmentsIn(before), segmentsIn(after)),
    ...listInterfaceChanges(before.hosts.get(host.id) ?? host, host),
  ].map((change) => ({ ...change, host }));
}

function describeLayer2({ host, subject, before, after, interfaces: [link] }: Layer2Change): string {
  const place = `${link === undefined ? "" : `\`${link}\` on `}\`${host.id}\``;
  if (before === null) return `${place} gets the new interface ${after}`;
  return after === null
    ? `${place} loses the interface ${before}`
    : `${place} changes its ${subject} (${before} -> ${after})`;
}
