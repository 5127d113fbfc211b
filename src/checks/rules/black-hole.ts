import {
  type Address,
  type Group,
  grouped,
  type Host,
  type HostId,
  type LinkName,
  type Route,
  type Source,
} from "#model/index.js";
import { FAMILIES, familyOf, formatIp, parseIp } from "#model/ip/index.js";
import { plural } from "#model/text/index.js";
import { describeRoute, HOP_RULE, topologyOf } from "#simulate/dataplane/index.js";
import { type FailedFlow, failedFlows, flowLine, severityOfLoss, unicastRoute } from "../facts/flow-cause.js";
import { adviseOnStranger } from "../facts/stranger.js";
import { unroutedAddresses } from "../facts/unrouted-networks.js";
import { fewLines, partsOfFlows } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";
import { wordsOf } from "../findings/words.js";

/**
 * @check A host has a route to another host, but the request or reply is dropped. It is an error if the sender has a
 * specific route to the destination, and a warning if it has only a default route. The check ignores:
 *
 * - `blackhole`, `unreachable` and `prohibit` routes, isolated bridge ports, and drops that
 *   [`rp-filter-drop`](#rp-filter-drop) reports;
 * - pod and Service addresses, for senders outside the cluster;
 * - tunnels, private bridges and unrouted storage networks, for senders with only a default route;
 * - drops by a firewall, which count as intended. But if a specific route leads through a host whose FORWARD chain
 *   drops the traffic, the check warns.
 *
 * **Fix:** Run `pointsman trace FROM TO`, then correct the route. If the loss is intended, add a `blackhole` route.
 *
 * A gateway that is not in the fleet never replies in the simulation, so it looks like a black hole. Add it with
 * `pointsman init root@ADDRESS`, or as a [device](fleet.md#device). If the sender has only /32 addresses, as at a
 * hosting provider, the check only warns that the path through its gateway is not known.
 */
export const blackHole = defineRule({
  name: "black-hole",
  families: FAMILIES,
  harm: "drops",
  title: "Routed traffic is dropped",
  explanation:
    "The sender has a route to another host, but the request or its reply is dropped. Blackhole, unreachable and prohibit routes count as intentional. So do firewall drops, unless a specific route points through that firewall. Drops by `rp_filter` have their own check.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const dropped = failedFlows(input)
    .filter(isHole)
    .filter(({ route, to }) => route.destination.length > 0 || !unroutedAddresses(input.snapshot).has(to));
  const places = grouped(
    dropped,
    ({ flow, drop }) => `${drop.host} ${drop.link ?? ""} ${drop.rule} ${flow.verdict}`,
  );
  return places.map((failed) => {
    const found = describe(input, failed);
    const advice = adviseOnStranger(input.snapshot, failed);
    if (advice === null) return found;
    return isAtProvider(input, failed[0])
      ? asUnknown(found, failed[0], advice)
      : { ...found, wayOut: `${advice} ${found.wayOut}` };
  });
}

/** A rented server has a single address, and a gateway outside it that only its provider knows. */
function isAtProvider({ snapshot }: CheckInput, { drop }: FailedFlow): boolean {
  const own = snapshot.hosts
    .get(drop.host)
    ?.addresses.filter(({ link, scope }) => link === drop.link && scope === "global");
  return own !== undefined && own.length > 0 && own.every(({ ip, length }) => length === familyOf(ip).bits);
}

function asUnknown({ shared: _, ...found }: Found, { drop }: FailedFlow, wayOut: string): Found {
  const message = `It is not known whether packets that \`${drop.host}\` sends to other hosts through \`${drop.unanswered}\` arrive: the fleet file does not list that gateway.`;
  return { ...found, severity: "warning", message, wayOut };
}

/** A firewall drop counts as intended, unless a specific route leads through the firewall. */
function isHole({ drop: { rule, filter }, route }: FailedFlow): boolean {
  if (filter === undefined) return !rule.startsWith("rp_filter");
  return (
    filter.hook === "forward" &&
    filter.carrying !== "tunnel" &&
    filter.failedReversePath !== true &&
    route.gateway !== null &&
    route.destination.length > 0
  );
}

function describe(input: CheckInput, failed: Group<FailedFlow>): Found {
  const worst = failed.find(({ route }) => route.destination.length > 0) ?? failed[0];
  const { flow, drop, route, to } = worst;
  const isReply = flow.verdict === "lost-reply";
  const here = isReply ? null : unicastRoute(input, drop.host, to);
  const place = drop.link === null ? `by \`${drop.host}\`` : `at \`${drop.link}\` on \`${drop.host}\``;
  const count = failed.length === 1 ? "" : ` (${failed.length} flows)`;
  const may = flow.verdicts.includes("delivered") ? "may be dropped" : "are dropped";
  const dead = findDeadLink(input, worst);
  const source = dead?.source ?? routeToSilent(input, worst)?.source ?? here?.source ?? route.source;
  return {
    severity: drop.filter === undefined ? severityOfLoss(failed) : "warning",
    parts: partsOfFlows(input, failed),
    subject: `${flow.to} ${drop.unanswered ?? ""}`,
    message: `${isReply ? "Replies to packets" : "Packets"} from \`${flow.from}\` to \`${flow.to}\` ${may} ${place}: ${drop.why}${count}.`,
    host: drop.host,
    ...(dead && { cause: `${drop.host} ${dead.host} ${dead.link}` }),
    source: drop.filter?.source ?? source,
    evidence: [
      `\`${flow.from}\` uses the route \`${describeRoute(route)}\``,
      ...fewLines(failed.map((one) => flowLine(input, one.flow))),
    ],
    shared: {
      fault: `${isReply ? "Replies" : "Packets"} ${may}: ${drop.unanswered === undefined ? drop.why : `no ${wordsOf(input.family).discovery} reply for \`${drop.unanswered}\``}.`,
      cells: [
        drop.link ?? "",
        `${flow.from} to ${flow.to}${failed.length === 1 ? "" : ` and ${plural(failed.length - 1, "more flow")}`}`,
      ],
      fix: suggestFix(worst, isReply, dead, "FROM TO"),
    },
    wayOut: suggestFix(worst, isReply, dead, `${flow.from} ${flow.to}`),
  };
}

/** A link that is down or has no carrier, with the line that gives it an address. */
interface DeadLink {
  readonly host: HostId;
  readonly link: LinkName;
  readonly source: Source;
}

/** Returns the packet's outgoing link, or the link with the unanswered address, if it is dead. */
function findDeadLink({ snapshot }: CheckInput, { drop }: FailedFlow): DeadLink | undefined {
  const deadOn = ({ id, links, addresses }: Host, isMeant: (address: Address) => boolean): DeadLink[] =>
    addresses.filter(isMeant).flatMap(({ link, source }) => {
      const isDead = links.some(({ name, isUp, hasCarrier }) => name === link && !(isUp && hasCarrier));
      return isDead && source !== null ? [{ host: id, link, source }] : [];
    });
  const [own, asked] = [snapshot.hosts.get(drop.host), parseIp(drop.unanswered ?? "")];
  const owners = asked === null ? [] : topologyOf(snapshot).ownersOf(asked);
  return [
    ...(own === undefined ? [] : deadOn(own, ({ link }) => link === drop.link)),
    ...owners.flatMap((owner) => deadOn(owner, ({ ip }) => ip === asked)),
  ][0];
}

/** The route whose next hop does not answer. For a packet in a tunnel, or a reply, it is not the route to the flow's address. */
function routeToSilent(input: CheckInput, { drop, to }: FailedFlow): Route | undefined {
  const leadsThere = ({ link, gateway }: Route): boolean =>
    link === drop.link && gateway !== null && formatIp(gateway) === drop.unanswered;
  const routes = [
    unicastRoute(input, drop.host, to) ?? [],
    input.snapshot.hosts.get(drop.host)?.routes ?? [],
  ];
  return routes.flat().find(leadsThere);
}

/** None of these suggests a specific change: the right one depends on the intent, and `plan` tests it. */
function suggestFix(
  { drop }: FailedFlow,
  isReply: boolean,
  dead: DeadLink | undefined,
  ends: string,
): string {
  const trace = `To see each hop, run \`pointsman trace ${ends}\``;
  if (drop.filter !== undefined)
    return `Check whether ${drop.rule} should drop this traffic, or whether the route should use a different gateway. ${trace}.`;
  if (dead !== undefined)
    return `Check \`${dead.link}\` on \`${dead.host}\`: it is down or has no carrier, and may be the wrong interface. ${trace}.`;
  if (drop.rule === HOP_RULE.noRoute)
    return `Check whether \`${drop.host}\` needs a route ${isReply ? "back to the sender" : "to the destination"}, or whether the traffic should take a different path. ${trace}.`;
  if (drop.rule === HOP_RULE.noNeighbour)
    return `Check that the next hop is correct, up, and connected to that segment. ${trace}.`;
  if (drop.rule === HOP_RULE.notLocal)
    return `Check whether \`${drop.host}\` should forward packets, or whether the route should use a different gateway. ${trace}.`;
  return `Find the cause with \`pointsman trace ${ends}\`.`;
}
