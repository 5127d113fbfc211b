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
import { formatIPv4, parseIPv4 } from "#model/ip/index.js";
import { describeRoute, HOP_RULE, topologyOf } from "#simulate/dataplane/index.js";
import { type FailedFlow, failedFlows, flowLine, severityOfLoss, unicastRoute } from "../facts/flow-cause.js";
import { adviseOnStranger } from "../facts/stranger.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Places where packets for addresses of the fleet end although the sender has a route. */
export const blackHole = defineRule({
  name: "black-hole",
  title: "A black hole: a route leads nowhere",
  explanation:
    "The sender has a route for an address that a host of the fleet owns, and yet the packet or its reply is dropped on the way. Routes of type blackhole, unreachable and prohibit are taken as wanted and not reported, and so are firewalls unless a route leads through one; drops by source validation have a rule of their own.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const dropped = failedFlows(input).filter(isHole);
  const places = grouped(
    dropped,
    ({ flow, drop }) => `${drop.host} ${drop.link ?? ""} ${drop.rule} ${flow.verdict}`,
  );
  return places.map((failed) => {
    const found = describe(input, failed);
    const advice = adviseOnStranger(input.snapshot, failed);
    return advice === null ? found : { ...found, wayOut: `${advice} ${found.wayOut}` };
  });
}

/** What a firewall drops somebody wants dropped, unless a route of its own leads through it. */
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
  const place = drop.link === null ? `on \`${drop.host}\`` : `on \`${drop.link}\` of \`${drop.host}\``;
  const count = failed.length === 1 ? "" : `; this affects ${failed.length} flows`;
  const may = flow.verdicts.includes("delivered") ? "may end" : "ends";
  const dead = findDeadLink(input, worst);
  const source = dead?.source ?? routeToSilent(input, worst)?.source ?? here?.source ?? route.source;
  return {
    severity: drop.filter === undefined ? severityOfLoss(failed) : "warning",
    message: `The ${isReply ? "reply to a packet" : "packet"} from \`${flow.from}\` to \`${flow.to}\` ${may} ${place}: ${drop.why}${count}.`,
    host: drop.host,
    source: drop.filter?.source ?? source,
    evidence: [
      `\`${flow.from}\` sends by \`${describeRoute(route)}\``,
      ...fewLines(failed.map((one) => flowLine(input, one.flow))),
    ],
    wayOut: wayOut(worst, isReply, dead),
  };
}

/** A link that is down or has no carrier, with the line that gives it an address. */
interface DeadLink {
  readonly host: HostId;
  readonly link: LinkName;
  readonly source: Source;
}

/** The link by which the packet should leave, or the one that has the address which nobody answers for, if it is dead. */
function findDeadLink({ snapshot }: CheckInput, { drop }: FailedFlow): DeadLink | undefined {
  const deadOn = ({ id, links, addresses }: Host, isMeant: (address: Address) => boolean): DeadLink[] =>
    addresses.filter(isMeant).flatMap(({ link, source }) => {
      const isDead = links.some(({ name, isUp, hasCarrier }) => name === link && !(isUp && hasCarrier));
      return isDead && source !== null ? [{ host: id, link, source }] : [];
    });
  const [own, asked] = [snapshot.hosts.get(drop.host), parseIPv4(drop.unanswered ?? "")];
  const owners = asked === null ? [] : topologyOf(snapshot).ownersOf(asked);
  return [
    ...(own === undefined ? [] : deadOn(own, ({ link }) => link === drop.link)),
    ...owners.flatMap((owner) => deadOn(owner, ({ ip }) => ip === asked)),
  ][0];
}

/** The route whose next hop does not answer. For a packet in a tunnel, or a reply, it is not the route to the flow's address. */
function routeToSilent(input: CheckInput, { drop, to }: FailedFlow): Route | undefined {
  const leadsThere = ({ link, gateway }: Route): boolean =>
    link === drop.link && gateway !== null && formatIPv4(gateway) === drop.unanswered;
  const routes = [
    unicastRoute(input, drop.host, to) ?? [],
    input.snapshot.hosts.get(drop.host)?.routes ?? [],
  ];
  return routes.flat().find(leadsThere);
}

/** None of these names a change: which one is right hangs on what was meant, and it is tried by `plan`. */
function wayOut({ flow, drop }: FailedFlow, isReply: boolean, dead: DeadLink | undefined): string {
  const trace = `\`pointsman trace ${flow.from} ${flow.to}\` shows each hop, and \`pointsman plan\` tries what you want to change`;
  if (drop.filter !== undefined)
    return `Check whether ${drop.rule} should drop it, or whether the route should use another host; ${trace}.`;
  if (dead !== undefined)
    return `Check whether \`${dead.link}\` is the right link of \`${dead.host}\`: it is down or has no cable; ${trace}.`;
  if (drop.rule === HOP_RULE.noRoute)
    return `Check whether \`${drop.host}\` should have a route ${isReply ? "back" : "there"}, or whether the packet should take another path; ${trace}.`;
  if (drop.rule === HOP_RULE.noNeighbour)
    return `Check whether the next hop is the right one, is up, and is plugged into that segment; ${trace}.`;
  if (drop.rule === HOP_RULE.notLocal)
    return `Check whether \`${drop.host}\` should forward, or whether the packet should use another host; ${trace}.`;
  return `Find out why \`${drop.host}\` does this with the packet (\`${drop.rule}\`); ${trace}.`;
}
