import { familyOf, isPublicIp } from "#model/ip/index.js";
import type { Exchange, PacketEnd } from "#simulate/dataplane/index.js";
import { compareArrivals, isSameBorder } from "./borders.js";
import type { AddressClass, BothSides, Harm, PacketClass } from "./packet-class.js";
import { explainEnd, longestRoute, sendAll, stateIn, type Walked } from "./send.js";
import type { ComparedSides } from "./sides.js";

/** One class of packets to one port, on both sides. */
export interface Trial extends BothSides<readonly Walked[]> {
  /** `idle`: they do not work now, or nothing shows that their address exists. */
  readonly result: Harm | "kept" | "idle";
}

/** Sends one packet of a class before and after the change, and compares what becomes of it. */
export function tryClass(sides: ComparedSides, packets: PacketClass, port: Exchange["port"]): Trial {
  const exchange = { ...packets.exchanges.after, port };
  const before = [...sendAll(sides.before.world, { ...packets.exchanges.before, port })];
  const working = before.filter((outcome) => mayWork(packets, outcome));
  if (working.length === 0) return { before, after: [], result: "idle" };
  const after = [...sendAll(sides.after.world, exchange)];
  const results = after.map((later) => {
    const all = working.map((now) => judge({ sides, packets, exchange, before: now, after: later }));
    return all.find((result) => typeof result === "string") ?? all[0] ?? "idle";
  });
  const harm = results.find((result) => typeof result !== "string");
  // What works only by the kernel's choice is no worse off as long as some choice works.
  const isAsBefore = working.length < before.length && results.includes("kept");
  return { before, after, result: isAsBefore ? "idle" : (harm ?? results[0] ?? "idle") };
}

function mayWork({ use, to }: PacketClass, { verdict, request }: Walked): boolean {
  // If a packet for a pod or a Service leaves the fleet, the model lacks what really carries it.
  if (to.kind === "pods" && request?.nextHop !== null) return false;
  return (verdict === "delivered" || verdict === "unknown") && (request !== null || use !== undefined);
}

interface Compared extends BothSides<Walked> {
  readonly sides: ComparedSides;
  readonly packets: PacketClass;
  readonly exchange: Exchange;
}

function judge(compared: Compared): Trial["result"] {
  const harm =
    findFailure(compared) ?? findDetour(compared) ?? findNewSource(compared) ?? findNewDoubt(compared);
  if (harm === null) return "kept";
  return isNegligible(harm, compared) ? "idle" : harm;
}

function findFailure({ sides, exchange, before, after }: Compared): Harm | null {
  if (after.verdict === "delivered") return null;
  const getsAsFar = before.request === null || after.request !== null;
  if (getsAsFar && before.verdict === after.verdict) return null;
  return {
    kind: after.verdict === "unknown" ? "unmodelled" : "dropped",
    why: () => explainEnd(sides.after.world, exchange),
  };
}

function findDetour({ sides, before, after }: Compared): Harm | null {
  const compare = (was: PacketEnd | null, is: PacketEnd | null): Harm | null =>
    was && is && compareArrivals(sides, { before: was, after: is });
  return compare(before.request, after.request) ?? compare(before.reply, after.reply);
}

/** Beyond another router, the source is that router's business. */
function findNewSource({
  sides,
  before: { request: before, source },
  after: { request: after, source: chosen },
}: Compared): Harm | null {
  if (before === null || after === null) return null;
  const was = before.packet.source;
  const is = after.packet.source;
  if (was === is || was === before.packet.destination) return null;
  const isRenumbered = sides.before.world.owners.has(was) && !sides.after.world.owners.has(was);
  if (isRenumbered || sides.moves.byOldIp.has(was) || sides.moves.byOldIp.has(before.packet.destination))
    return null;
  const isOfRouter = source === chosen && before.nextHop !== null && !isSameBorder(sides, { before, after });
  return isOfRouter && is !== chosen ? null : { kind: "new-source", was, is };
}

function findNewDoubt({ before, after }: Compared): Harm | null {
  const known = new Set(before.walk.questions.map(({ reason }) => reason));
  const met = after.walk.questions.find(({ reason }) => !known.has(reason));
  if (met === undefined) return null;
  return { kind: "unmodelled", why: () => `on \`${met.state.host.id}\`, ${met.reason.replace(/\.$/, "")}` };
}

/**
 * Nothing shows that an unused address exists if only default routes cover it, so a new subnet or route may take it. The internet does
 * exist, but any default route is taken to lead there, from any source that is still translated if it was.
 */
function isNegligible(harm: Harm, compared: Compared): boolean {
  const { sides, packets, before, after } = compared;
  const hosts = [packets.exchanges.before.host, ...before.path];
  const isUnrouted = ({ kind, sample }: AddressClass): boolean =>
    kind === "others" && hosts.every((host) => longestRoute(sides.before.world, host, sample) <= HALF);
  const unrouted = [packets.from ?? [], packets.to].flat().filter(isUnrouted);
  const isFiltered = harm.kind === "dropped" && after.walk.isDroppedByRule;
  if (harm.kind === "other-router" && isOverInternet(compared)) return true;
  if (unrouted.length === 0 || isFiltered) return false;
  if (!unrouted.every((end) => isInternet(end, packets))) return packets.use === undefined;
  if (harm.kind === "new-source") return harm.was === before.source || harm.is !== after.source;
  return harm.kind === "other-router" && ![after.request, after.reply].some((end) => isDeadEnd(sides, end));
}

/** The public subnet of the old gateway's uplink is on the internet too. */
function isOverInternet({ sides, packets: { from, to, exchanges }, after }: Compared): boolean {
  const isInbound = from?.kind === "others" && to.kind === "host";
  const far = isInbound ? from : to;
  const near = isInbound ? after.request?.host : exchanges.before.host;
  if (near === undefined || far.kind !== "others" || !isPublicIp(far.sample)) return false;
  const isByDefault = [sides.before, sides.after].every(
    ({ world }) => longestRoute(world, near, far.sample) === 0,
  );
  return isByDefault && !isDeadEnd(sides, isInbound ? after.reply : after.request);
}

/** A device whose routes are stated, and lead elsewhere. */
function isDeadEnd({ after, networks }: ComparedSides, end: PacketEnd | null): boolean {
  if (end?.nextHop == null || longestRoute(after.world, end.host, end.packet.destination) >= 0) return false;
  const { id } = stateIn(after.world, end.host).host;
  const routes = networks.after.fleet?.hosts.find((host) => host.id === id)?.device?.routes ?? [];
  return routes.some(({ destination }) => familyOf(destination.address) === after.world.family);
}

/** VPNs replace the default route by its two halves. */
const HALF = 1;

function isInternet({ sample, networks }: AddressClass, { use }: PacketClass): boolean {
  return use === undefined ? networks.some(({ length }) => length <= HALF) : isPublicIp(sample);
}
