import { type Host, isDescribedByFacts, memoized, networkOf, roleOf } from "#model/index.js";
import { contains, formatIp, type Ip, isPublicIp } from "#model/ip/index.js";
import { findRetiredFlows } from "#plan/planner/index.js";
import type { Exchange, PacketEnd } from "#simulate/dataplane/index.js";
import { compareArrivals, isSameBorder, losesWire } from "./borders.js";
import { findLeftSite, findLeftTunnel } from "./left-networks.js";
import { findLostGateway, findLostWayBack } from "./lost-gateways.js";
import { type Compared, isNegligible } from "./negligible.js";
import type { BothSides, Harm, PacketClass } from "./packet-class.js";
import { listClusterNetworks } from "./prefix-mentions.js";
import {
  countHops,
  explainEnd,
  findBlockedPort,
  listOutcomes,
  longestRoute,
  stateIn,
  type Walked,
} from "./send.js";
import type { ComparedSides, Side } from "./sides.js";

/** One class of packets to one port, on both sides. */
export interface Trial extends BothSides<readonly Walked[]> {
  /** `idle`: they do not work now, or nothing shows that their address exists. */
  readonly result: Harm | "kept" | "idle";
  /** The work that it took. */
  readonly hops: number;
}

/** The trial of packets whose outcomes cannot all be listed. */
export const TOO_MANY_PATHS: Trial = {
  before: [],
  after: [],
  result: { kind: "unmodelled", why: () => "it has too many paths to try" },
  hops: countHops(null),
};

/** Sends one packet of a class before and after the change, and compares what becomes of it. */
export function tryClass(sides: ComparedSides, packets: PacketClass, port: Exchange["port"]): Trial {
  const exchange = { ...packets.exchanges.after, port };
  const before = listOutcomes(sides.before.world, { ...packets.exchanges.before, port });
  if (before === null) return TOO_MANY_PATHS;
  const modelled = before.filter((outcome) => mayWork(packets, outcome));
  const working = modelled.length === 0 && isSeen(packets) ? before : modelled;
  if (working.length === 0) return { before, after: [], result: "idle", hops: countHops(before) };
  const after = listOutcomes(sides.after.world, exchange);
  if (after === null) return TOO_MANY_PATHS;
  const results = after.map((later) => {
    let first: Harm | undefined;
    for (const now of working) {
      const result = judge({ sides, packets, exchange, before: now, after: later });
      if (typeof result === "string") return result;
      first ??= result;
    }
    return first ?? "idle";
  });
  const harm = results.find((result) => typeof result !== "string");
  // What works only by the kernel's choice is no worse off as long as some choice works.
  const isAsBefore = working.length < before.length && results.includes("kept");
  const hops = countHops(before) + countHops(after);
  return { before, after, hops, result: isAsBefore ? "idle" : (harm ?? results[0] ?? "idle") };
}

function mayWork({ use, to }: PacketClass, { verdict, request }: Walked): boolean {
  // If a packet for a pod or a Service leaves the fleet, the model lacks what really carries it.
  if (to.kind === "pods" && request?.nextHop !== null) return false;
  return (verdict === "delivered" || verdict === "unknown") && (request !== null || use !== undefined);
}

/** What was seen to work, works, even if the model lacks a route of a device. Only the pod network is left to the gates. */
function isSeen({ use, to }: PacketClass): boolean {
  return use?.evidence.kind === "connection" && to.kind !== "pods";
}

function judge(compared: Compared): Trial["result"] {
  if (!mayWork(compared.packets, compared.before)) return findOtherWay(compared) ?? "kept";
  const harm =
    findRetirement(compared) ??
    findFailure(compared) ??
    findUnmasqueraded(compared) ??
    findLeftTunnel(compared) ??
    findLeftSite(compared) ??
    findDetour(compared) ??
    findGuessedRouter(compared) ??
    findLostWire(compared) ??
    findNewSource(compared) ??
    findLostGateway(compared) ??
    findLostWayBack(compared) ??
    findNewDoubt(compared);
  if (harm === null) return "kept";
  return isNegligible(harm, compared) ? "idle" : harm;
}

/** The model cannot follow these packets to their end, so they must keep the part of their way that it does know. */
function findOtherWay(compared: Compared): Harm | null {
  const { sides, exchange, before, after } = compared;
  const hopOf = (transfer: Walked["transfers"][number] | undefined): string | undefined =>
    transfer && (transfer.receiver === null ? formatIp(transfer.nextHop) : `host ${transfer.receiver.host}`);
  const parting = before.transfers.findIndex((each, at) => hopOf(each) !== hopOf(after.transfers[at]));
  if (parting === -1) return findNewSource(compared);
  const [was, is] = [before.transfers[parting], after.transfers[parting]];
  if (is === undefined) return { kind: "dropped", why: () => explainEnd(sides.after.world, exchange) };
  if (is.receiver !== null && after.verdict === "delivered") return null;
  if (is.nextHop !== is.packet.destination) return { kind: "other-router", router: formatIp(is.nextHop) };
  return {
    kind: "on-link",
    host: stateIn(sides.after.world, is.host).host.id,
    gateway: was?.nextHop ?? null,
  };
}

function findRetirement({ sides, packets, after }: Compared): Harm | null {
  if (after.verdict === "delivered" || packets.from?.kind === "others") return null;
  const router = retiredFlowsOf(sides)({ from: packets.host, to: packets.to.sample });
  return router === null || router === packets.host ? null : { kind: "retired-router", router };
}

const retiredFlowsOf = memoized(({ hosts, intent }: ComparedSides) => {
  const endOf = (end: "before" | "after") => ({ hosts: new Map(hosts.map((host) => [host.id, host[end]])) });
  return findRetiredFlows({ ...intent, before: endOf("before"), after: endOf("after") });
});

function findFailure({ sides, exchange, before, after }: Compared): Harm | null {
  if (after.verdict === "delivered") return null;
  const getsAsFar = before.request === null || after.request !== null;
  if (getsAsFar && before.verdict === after.verdict) return null;
  const why = (): string => explainEnd(sides.after.world, exchange);
  return after.verdict === "unknown"
    ? { kind: "unmodelled", why }
    : { kind: "dropped", why, blocked: () => findBlockedPort(sides.after.world, exchange) };
}

/** A private source that is no longer translated on its way to the internet. That its replies go astray is only the result. */
function findUnmasqueraded({ sides, before, after }: Compared): Harm | null {
  if (!before.request || !after.request) return null;
  const [was, { source: is, destination }] = [before.request.packet.source, after.request.packet];
  if (was === before.source || is !== after.source || isPublicIp(is) || !isPublicIp(destination)) return null;
  const ends = { before: before.request, after: after.request };
  if (!isSameBorder(sides, ends)) return null;
  // A private router may translate it later. A provider does not.
  const { nextHop } = after.request;
  return nextHop !== null && nextHop !== destination && isPublicIp(nextHop)
    ? { kind: "dropped", why: () => `it leaves for the provider with the private source \`${formatIp(is)}\`` }
    : { kind: "no-way-back", was, is };
}

function findDetour({ sides, before, after }: Compared): Harm | null {
  const compare = (was: PacketEnd | null, is: PacketEnd | null): Harm | null =>
    was && is && compareArrivals(sides, { before: was, after: is });
  return compare(before.request, after.request) ?? compare(before.reply, after.reply);
}

/** `init` gives a device the gateway that its own packets take. A VPN box has one too, and need not pass others' packets on to it. */
function findGuessedRouter({ sides: { after: side, networks }, before, after }: Compared): Harm | null {
  const isGuessed = (host: Host): boolean =>
    isDescribedByFacts(host) &&
    !networks.after.fleet?.hosts.some(({ id, device }) => id === host.id && device?.isStatedByChange);
  const back = after.transfers.find(
    ({ host, link, nextHop, packet: { destination } }) =>
      nextHop !== destination &&
      isGuessed(stateIn(side.world, host).host) &&
      longestRoute(side.world, host, destination) === 0 &&
      before.transfers.every((each) => each.host !== host) &&
      after.transfers.some(
        ({ receiver, packet }) =>
          receiver?.host === host && receiver.link === link.name && packet.destination === destination,
      ),
  );
  return back === undefined
    ? null
    : { kind: "guessed-router", router: stateIn(side.world, back.host).host.id };
}

/** The frames that a bridge loses are named anyway. A machine that a file names is worth its own word. */
function findLostWire({
  sides,
  packets,
  before: { request: before },
  after: { request: after },
}: Compared): Harm | null {
  if (packets.use?.evidence.kind !== "file" || before === null || after === null) return null;
  return losesWire(sides, { before, after }) ? { kind: "fewer-segments", host: packets.host } : null;
}

/** Beyond another router, the source is that router's business. */
function findNewSource(compared: Compared): Harm | null {
  const { sides } = compared;
  const { request: before, source } = compared.before;
  const { request: after, source: chosen } = compared.after;
  if (before === null || after === null) return null;
  const was = before.packet.source;
  const is = after.packet.source;
  if (was === is || was === before.packet.destination || isRelayedToPod(compared)) return null;
  const isRenumbered = sides.before.world.owners.has(was) && !sides.after.world.owners.has(was);
  if (isRenumbered || sides.moves.byOldIp.has(was) || sides.moves.byOldIp.has(before.packet.destination))
    return null;
  const isOfRouter = source === chosen && before.nextHop !== null && !isSameBorder(sides, { before, after });
  if (isOfRouter && is !== chosen) return null;
  return { kind: hasWayBack(sides.after, after, was) ? "new-source" : "no-way-back", was, is };
}

/** A node masquerades the client of a Service on its way to a pod. That leg is the cluster's own, and the pod never sees the client. */
function isRelayedToPod({ sides, exchange, before, after }: Compared): boolean {
  const isRelayed = ({ request, source }: Walked, { world }: Side): boolean => {
    if (request === null) return false;
    const { source: seen, destination } = request.packet;
    const isOfNode = (owner: number): boolean =>
      sides.intent.clusters.some((cluster) => roleOf(cluster, stateIn(world, owner).host.id) !== null);
    return (
      seen !== source &&
      destination !== exchange.to &&
      (world.owners.get(seen) ?? []).some(isOfNode) &&
      listClusterNetworks(sides).some((network) => contains(network, destination))
    );
  };
  return isRelayed(before, sides.before) && isRelayed(after, sides.after);
}

/** Replies are simulated only inside the fleet. A private machine beyond it is known to reach its own subnet, and that of the old source. */
function hasWayBack({ world }: Side, { nextHop, packet }: PacketEnd, was: Ip): boolean {
  const { source, destination } = packet;
  if (nextHop === null || (nextHop !== destination && isPublicIp(destination))) return true;
  return (world.owners.get(source) ?? [])
    .flatMap((owner) => stateIn(world, owner).host.addresses)
    .some((own) => own.ip === source && [was, destination].some((ip) => contains(networkOf(own), ip)));
}

function findNewDoubt({ before, after }: Compared): Harm | null {
  const known = new Set(before.walk.questions.map(({ reason }) => reason));
  const met = after.walk.questions.find(({ reason }) => !known.has(reason));
  if (met === undefined) return null;
  return { kind: "unmodelled", why: () => `on \`${met.state.host.id}\`, ${met.reason.replace(/\.$/, "")}` };
}
