import { type Case, isInside, type Packet, type Site } from "./case.js";
import { type Flow, isExcused, isFreedBy } from "./flows.js";
import { type End, endsOf, hostOf } from "./packets.js";
import type { Plan } from "./plan-file.js";
import type { Violation } from "./violations.js";

/** A packet that was answered before the change, with the source that arrived on each side. null: no answer. */
export interface Compared {
  readonly packet: Packet;
  readonly before: string;
  readonly after: string | null;
  /** Whether the planner's snapshot was collected while this connection was open. */
  readonly isUsed: boolean;
}

/** What can excuse a loss. */
export interface Excuses {
  readonly site: Site;
  readonly plan: Plan;
  readonly freed: Case["freed"];
  /** The addresses that the change takes from their hosts. */
  readonly removed: readonly string[];
  /** Those of them whose hosts get no new address. Missing: none. */
  readonly ended?: readonly string[];
}

type NamedPackets = NonNullable<Plan["caveats"][number]["packets"]>[number];
/** Replies go to a port like this one. */
const CLIENT_PORT = 45678;

/** The losses and new sources that the verdict should have refused or named; the first of each kind. */
export function findLosses(all: readonly Compared[], excuses: Excuses): readonly Violation[] {
  const ends = endsOf(excuses.site);
  const wrong = all.filter((each) => each.before !== each.after && !isAllowed(each, excuses));
  const kindOf = ({ packet, after, isUsed }: Compared): string => {
    const sender = ends.find(({ name }) => name === packet.from)?.kind;
    return `${after === null ? "loss" : "new source"} ${isUsed ? "in use" : "not named"}: from ${sender}`;
  };
  const kinds = wrong.map(kindOf);
  return [...new Set(kinds)].map((kind) => {
    const alike = wrong.filter((_, place) => kinds[place] === kind);
    const examples = alike.slice(0, 3).map(describe).join("; ");
    return { kind, message: `after a cold start: ${examples} (${alike.length} in all)`, spoilsSite: false };
  });
}

export function flowOf({ packet, before }: Pick<Compared, "packet" | "before">): Flow {
  const { from, to, address, source = before } = packet;
  return { from, to, address, source, version: 4, probe: "packet", packet };
}

function isAllowed(compared: Compared, { site, plan, freed, removed, ended = [] }: Excuses): boolean {
  const { packet, before, after, isUsed } = compared;
  const flow = flowOf(compared);
  if (freed.some((invariant) => isFreedBy(invariant, flow))) return true;
  if (isUsed && ended.includes(packet.address)) return false;
  if (removed.includes(packet.address) || (after !== null && removed.includes(before))) return true;
  if (isExcused(flow, { ...plan, strategy: "live" }, plan.phases.length + 1)) return true;
  return !isUsed && (isNamed(compared, site, plan) || isOnlyByDefault(packet, site));
}

/** A packet is also lost if its reply is, or if one of its ends loses its bridge. */
function isNamed({ packet, before, after }: Compared, site: Site, { caveats }: Plan): boolean {
  const ends = endsOf(site);
  const from = ends.find(({ name }) => name === packet.from);
  const to = ends.find(({ name }) => name === packet.to);
  const leavesOutPods = caveats.some(
    ({ kind, notCovered }) => kind === "distribution" && notCovered !== undefined,
  );
  if (leavesOutPods && [from?.kind, to?.kind].includes("pods")) return true;
  const request = { source: before, ...packet };
  const reply = {
    from: packet.to,
    to: packet.from,
    source: packet.address,
    address: before,
    port: packet.port.replace(/\d+/, `${CLIENT_PORT}`),
  };
  const packets = caveats
    .flatMap((caveat) => caveat.packets ?? [])
    .filter(({ effect }) => effect !== "interrupted");
  if (after !== null) return packets.some((named) => covers(named, request, from, site));
  const frames = caveats.flatMap((caveat) => caveat.frames ?? []);
  if (frames.some((named) => isOnBridge(from, named) || isOnBridge(to, named))) return true;
  return packets
    .filter(({ effect }) => effect !== "new-source")
    .some((named) => covers(named, request, from, site) || covers(named, reply, to, site));
}

function covers(named: NamedPackets, packet: Required<Packet>, sender: End | undefined, site: Site): boolean {
  const routers = routersOf(site);
  const entries = named.sender === "others" ? [packet.from, packet.to, ...routers] : [packet.from];
  const [protocol, number] = packet.port.split("/");
  const hasPort = (ports: string): boolean => {
    const [own, range] = ports.split("/");
    return own === protocol && (range === undefined || isInRanges(Number(number), range));
  };
  return (
    named.sender === sender?.kind &&
    entries.some((name) => named.hosts.includes(hostOf(name))) &&
    (named.sources?.some((prefix) => isInside(packet.source, prefix)) ?? true) &&
    named.to.some((prefix) => isInside(packet.address, prefix)) &&
    (named.ports?.some(hasPort) ?? true)
  );
}

function isOnBridge(
  end: End | undefined,
  named: NonNullable<Plan["caveats"][number]["frames"]>[number],
): boolean {
  if (end?.plug?.host !== named.host || end.plug.bridge !== named.bridge) return false;
  return named.vlans === undefined || isInRanges(end.vlan ?? 1, named.vlans);
}

function isInRanges(number: number, ranges: string): boolean {
  return [...ranges.matchAll(/(\d+)(?:-(\d+))?/g)].some(
    ([, low, high = low]) => Number(low) <= number && number <= Number(high),
  );
}

/** Whether one end is in a far network for which neither the other end's host nor a router has a route. */
function isOnlyByDefault({ from, to, source, address }: Packet, site: Site): boolean {
  const path = [hostOf(from), hostOf(to)];
  const routes = site.hosts
    .filter(({ name, role }) => role === "router" || path.includes(name))
    .flatMap(({ links }) => links.flatMap((link) => link.routes))
    .filter((route) => route.to !== "default");
  return (site.surroundings?.outsiders ?? [])
    .flatMap(({ behind = [] }) => behind)
    .some((far) => [source, address].includes(far) && !routes.some((route) => isInside(far, route.to)));
}

function routersOf({ hosts }: Site): readonly string[] {
  return hosts.flatMap(({ name, role }) => (role === "router" ? name : []));
}

function describe({ packet, before, after }: Compared): string {
  const { from, source = before, to, address, port } = packet;
  const effect = after === null ? "gets no answer" : `arrives from ${after}, not ${before}`;
  return `${port} from ${from} (${source}) to ${to} (${address}) ${effect}`;
}
