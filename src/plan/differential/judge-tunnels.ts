import { cached, type HostId, holdsIp, linkOf, routeText, type StatedTunnel, viewOf } from "#model/index.js";
import {
  contains,
  type Family,
  familyOf,
  formatIp,
  formatPrefix,
  type Ip,
  type Prefix,
} from "#model/ip/index.js";
import { buildWorldIn, type PlanIntent, withoutAccepted } from "#plan/planner/index.js";
import { type FlowUse, nameOfFlow, nameOfLogin } from "#plan/uses/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { World } from "#simulate/dataplane/index.js";
import { type Harmed, isFreed, type Judge, type JudgedChange } from "./judge.js";
import { sendAll } from "./send.js";
import { isCollected } from "./sides.js";

/** A network that a tunnel routes, or accepts from one of its peers. */
interface Carried {
  readonly host: HostId;
  readonly tunnel: StatedTunnel;
  readonly network: Prefix;
}

/**
 * Whether the file of a tunnel loses the peer or the network of a client or server in use. No proved command does that, so no simulated
 * packet shows it.
 */
export function judgeTunnels(change: JudgedChange): Judge<"flow"> {
  const findLost = buildFindLost(change);
  const judgeEnd = (use: FlowUse, side: "from" | "to"): Harmed | null => {
    const end = use[side];
    if (end.kind !== "address" || end.among !== undefined) return null;
    const lost = findLost(use.host, end.ip);
    if (lost === undefined || hasNewWay(change, end.ip)) return null;
    const { name, need, invariants } = (side === "from" ? asClient : asServer)(use, end.ip, change.intent);
    if (isFreed({ ...change.intent, invariants }, use.host ?? lost.host, end.ip)) return null;
    const what = formatIp(end.ip);
    const why = `The tunnel \`${lost.tunnel.link}\` of \`${lost.host}\` no longer carries \`${formatPrefix(lost.network)}\`, but \`${what}\` ${need}.`;
    return { name, effect: "cuts-off", what, why };
  };
  return (use) =>
    use.evidence.kind === "file" || use.evidence.kind === "connection"
      ? (judgeEnd(use, "to") ?? judgeEnd(use, "from"))
      : null;
}

/** How the loss of one end of a flow is named, and what may allow it. */
interface LostEnd extends Pick<PlanIntent, "invariants"> {
  readonly name: string;
  readonly need: string;
}

function asServer({ host }: FlowUse, ip: Ip, { invariants }: PlanIntent): LostEnd {
  return { name: nameOfFlow(host, ip), need: "is in use", invariants };
}

/** A client loses all its servers at once. Only its own name waives a login. */
function asClient({ host, to, port, wayIn }: FlowUse, ip: Ip, { invariants }: PlanIntent): LostEnd {
  const need =
    to.kind === "address" && port
      ? `is a client of \`${formatIp(to.ip)}\`, port ${port.number}`
      : "is in use";
  return wayIn !== undefined && host !== null
    ? { name: nameOfLogin(host, ip), need, invariants: withoutAccepted(invariants) }
    : { name: nameOfFlow(null, ip), need, invariants };
}

/** Finds what carries the packets between a host and an address now, and no longer does afterwards. */
function buildFindLost({
  before,
  after,
}: JudgedChange): (user: HostId | null, ip: Ip) => Carried | undefined {
  // A file that only one side has may just be left out of a copy.
  const carried = [...before.snapshot.hosts.values()].flatMap((host) =>
    tunnelsOf(before, host.id)
      .filter(({ link }) => tunnelsOf(after, host.id).some((each) => each.link === link))
      .filter(({ link }) => !isCollected(before) || linkOf(host, link) !== null)
      .flatMap((tunnel) =>
        [...(tunnel.allowed ?? []), ...tunnel.networks].map((network) => ({
          host: host.id,
          tunnel,
          network,
        })),
      ),
  );
  const worlds = new Map<Family, World>();
  const bypasses = (user: HostId | null, to: Ip, router: HostId): boolean => {
    const world = cached(worlds, familyOf(to), (family) => buildWorldIn(before.snapshot, family));
    const host = user === null || user === router ? undefined : world.indexOf.get(user);
    const [first] = host === undefined ? [] : sendAll(world, { host, to });
    const isDirect = first?.request != null && (first.request.nextHop ?? to) === to;
    return isDirect && world.owners.has(to) && !first.path.includes(world.indexOf.get(router) ?? -1);
  };
  return (user, ip) =>
    carried.find(
      (each) =>
        contains(each.network, ip) &&
        !mayCarry(after, each.host, ip) &&
        carries(before, each, ip) &&
        !bypasses(user, ip, each.host),
    );
}

/** Whether a host routes an address into the tunnel, and a peer takes it. */
function carries(network: Network, { host: id, tunnel }: Carried, ip: Ip): boolean {
  const host = network.snapshot.hosts.get(id);
  if (host === undefined || holdsIp(host, ip) || tunnel.addresses.some(({ address }) => address === ip))
    return false;
  const routes = viewOf(host, familyOf(ip)).routes.filter(({ destination }) => contains(destination, ip));
  const lengthsOn = (isTunnel: boolean): readonly number[] =>
    routes.flatMap(({ link, destination }) =>
      (link === tunnel.link) === isTunnel ? destination.length : [],
    );
  const stated = tunnel.networks.flatMap((each) => (contains(each, ip) ? each.length : []));
  const longest = Math.max(0, ...stated, ...lengthsOn(true));
  return longest > 0 && lengthsOn(false).every((length) => length <= longest) && mayAllow(tunnel, ip);
}

function tunnelsOf({ configurations }: Network, host: HostId): readonly StatedTunnel[] {
  return configurations.get(host)?.tunnels ?? [];
}

function mayCarry(network: Network, host: HostId, ip: Ip): boolean {
  return tunnelsOf(network, host).some(
    (tunnel) =>
      mayAllow(tunnel, ip) && (tunnel.mayCarryMore || tunnel.networks.some((each) => contains(each, ip))),
  );
}

/** WireGuard drops a packet for or from an address that no peer has, also in the interface's own subnet. */
function mayAllow({ allowed }: StatedTunnel, ip: Ip): boolean {
  return allowed === null || allowed.some((each) => contains(each, ip));
}

/** Whether some host gets a route or a tunnel to an address. A default route covers every address, and so says nothing of this one. */
function hasNewWay({ before, after }: JudgedChange, ip: Ip): boolean {
  const listRoutes = ({ snapshot }: Network, id: HostId): readonly string[] => {
    const host = snapshot.hosts.get(id);
    return (host === undefined ? [] : viewOf(host, familyOf(ip)).routes)
      .filter(
        ({ type, destination }) => type === "unicast" && destination.length > 0 && contains(destination, ip),
      )
      .map((route) => routeText(route));
  };
  return [...after.snapshot.hosts.keys()].some(
    (host) =>
      (mayCarry(after, host, ip) && !mayCarry(before, host, ip)) ||
      listRoutes(after, host).some((route) => !listRoutes(before, host).includes(route)),
  );
}
