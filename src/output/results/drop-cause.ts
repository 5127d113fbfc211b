import { sourceOfMtu } from "#checks/index.js";
import {
  type Host,
  type HostId,
  linkOf,
  networkOf,
  type Route,
  routeText,
  type Snapshot,
} from "#model/index.js";
import { formatIp, formatPrefix, type Ip, isIPv6, parseIp } from "#model/ip/index.js";
import { routeTo } from "#plan/planner/index.js";
import { compileHost, HOP_RULE, type Hop, topologyOf } from "#simulate/dataplane/index.js";
import type { Drop, DropCause } from "./dropped-flow.js";
import { explainLayer2 } from "./layer2-cause.js";
import { findLoneAddress } from "./lone-address.js";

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
  // The routes are the same with the old rules, under which the packets arrive.
  if (found.reloaded !== undefined)
    return {
      key: "new rules",
      text: `${nameFailure(found)}: the new firewall rules translate or mark the packets differently, so they are lost at ${place}.`,
      fix: "Keep the rule that masquerades, forwards or marks this traffic.",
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
  const ofOwner = owner && (explainLayer2(found, owner) ?? explainNewSubnet(found, owner, asked));
  return explainOtherRoute(found, asked) ?? ofOwner ?? explainOffLink(found, asked, isGateway);
}

function explainOffLink(found: Drop, asked: Ip, isGateway: boolean): DropCause {
  const { drop, after } = found;
  const { host } = drop;
  const [owner] = topologyOf(after).ownersOf(asked);
  const route = isGateway ? null : routeOn(after, host, asked);
  const reason =
    route === null
      ? "as its gateway"
      : `because of the route \`${routeText({ ...route, preferredSource: null })}\``;
  return {
    key: `off link ${isGateway && asked}`,
    host,
    source: route?.source,
    text: `${nameFailure(found)}: ${placeOf(drop)} looks for \`${drop.unanswered}\`${owner === undefined ? "" : ` (\`${owner.id}\`)`} on its own segment ${reason}, and gets no ${isIPv6(asked) ? "neighbour advertisement" : "ARP reply"}.`,
    fix: `Check the ${isGateway ? "gateway" : "prefix length, the routes"} and the VLAN of \`${host}\`.`,
  };
}

/** A router that sends a host's new address along its default route has not changed, and its own settings are not at fault. */
function explainNewSubnet({ drop, before, after }: Drop, owner: Host, asked: Ip): DropCause | null {
  const address = owner.addresses.find(({ ip }) => ip === asked);
  if (address === undefined || topologyOf(before).ownersOf(asked).length > 0) return null;
  if (routeOn(after, drop.host, asked)?.destination.length !== 0) return null;
  const subnet = formatPrefix(networkOf(address));
  return {
    key: `new subnet ${subnet} ${drop.host}`,
    host: owner.id,
    source: address.source,
    text: `\`${owner.id}\` moves to \`${subnet}\`, but \`${drop.host}\` has no address in that subnet and no route to it.`,
    fix: `Correct the new address, or give \`${drop.host}\` an address in that subnet or a route to it.`,
  };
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
