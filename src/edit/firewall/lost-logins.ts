import {
  type Flow,
  type Host,
  type HostId,
  isDevice,
  networkOf,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { formatIp, formatPrefix, IPV6, type Ip } from "#model/ip/index.js";
import { SSH_PORT } from "#model/nodes/index.js";
import {
  type BrokenFlow,
  findInvariant,
  findRule,
  isDelivered,
  isLost,
  ownAddresses,
  type PlanIntent,
} from "#plan/planner/index.js";
import { withoutAccepted } from "#plan/uses/index.js";
import { buildSnapshotWorld, evaluateFlow, type World } from "#simulate/dataplane/index.js";

/** The SSH connections that a change breaks. */
export interface LostLogins {
  /** The operator's connections. Without an operator: those to hosts that no host of the fleet can log in to afterwards. */
  readonly needed: readonly BrokenFlow[];
  /** Without an operator: the rest. Any of them may be the one used for access. */
  readonly others: readonly BrokenFlow[];
}

/** Finds the hosts that can open SSH to another one at some address now, and are dropped by a rule at all of its addresses later. */
export function findLostLogins(now: Snapshot, later: Snapshot, intent: PlanIntent): LostLogins {
  const hasIpv6 = [...now.hosts.values()].some(({ ipv6 }) =>
    ipv6?.addresses.some(({ scope }) => scope === "global"),
  );
  const ofIpv4 = findLostIn(now, later, intent);
  const ofIpv6 = hasIpv6 ? findLostIn(snapshotIn(now, IPV6), snapshotIn(later, IPV6), intent) : [];
  // SSH falls back on IPv4.
  const open = new Set(ofIpv4.flatMap(({ id, isShutOut }) => (isShutOut ? [] : id)));
  const isNeeded = ({ id, isShutOut }: Logins): boolean =>
    isShutOut && (ofIpv4.length === 0 ? ownAddresses(later.hosts.get(id)).length === 0 : !open.has(id));
  const all = [...ofIpv4, ...ofIpv6];
  return {
    needed: all.flatMap((each) => (isNeeded(each) ? each.lost : [])),
    others: all.flatMap((each) => (isNeeded(each) ? [] : each.lost)),
  };
}

/** The logins to one host in one family. */
interface Logins {
  readonly id: HostId;
  readonly isShutOut: boolean;
  readonly lost: readonly BrokenFlow[];
}

function findLostIn(now: Snapshot, later: Snapshot, intent: PlanIntent): readonly Logins[] {
  if ([...later.hosts.values()].every(({ firewall }) => firewall === undefined)) return [];
  const [first, second] = [buildSnapshotWorld(now), buildSnapshotWorld(later)];
  const { operator } = intent;
  const hosts = [...later.hosts.values()].filter((host) => !isDevice(host));
  const senders = operator === null ? pickSenders(hosts) : [operator];
  return hosts.map((host) => {
    const ends = { first, second, old: now.hosts.get(host.id), host };
    const logins = senders.flatMap((from) => (from === host.id ? [] : [evaluateLogin(from, ends, intent)]));
    return {
      id: host.id,
      isShutOut: !logins.includes("open"),
      lost: logins.filter((each) => typeof each === "object"),
    };
  });
}

/** Each is tried with every host. */
const MAX_SENDERS = 16;

/** In a large fleet, picks the first host of every network before the second of any. */
function pickSenders(hosts: readonly Host[]): readonly HostId[] {
  const counts = new Map<string, number>();
  const ranked = hosts.map((host) => {
    const networks = String(ownAddresses(host).map((address) => formatPrefix(networkOf(address))));
    counts.set(networks, (counts.get(networks) ?? 0) + 1);
    return { id: host.id, rank: counts.get(networks) ?? 0 };
  });
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(0, MAX_SENDERS)
    .map(({ id }) => id);
}

interface Ends {
  readonly first: World;
  readonly second: World;
  readonly old: Host | undefined;
  readonly host: Host;
}

/** `open`: it may work later. `no-loss`: it does not work now, an invariant allows it to break, or no rule blocks it. */
function evaluateLogin(
  from: HostId,
  { first, second, old, host }: Ends,
  { sshPorts, invariants }: PlanIntent,
): BrokenFlow | "open" | "no-loss" {
  const port = { protocol: "tcp", number: sshPorts.get(host.id) ?? SSH_PORT } as const;
  const evaluate = (world: World, to: Ip) => {
    const index = world.indexOf.get(from);
    return index === undefined ? [] : evaluateFlow(world, { host: index, to, port }, false).verdicts;
  };
  const addresses = ownAddresses(host).map(({ ip }) => ip);
  if (addresses.some((to) => !isLost(evaluate(second, to)))) return "open";
  const isOwed = (to: Ip): boolean =>
    (findInvariant(withoutAccepted(invariants), { from, to }, new Map([[to, host.id]]))?.expect ??
      "delivered") === "delivered";
  const oldIp = ownAddresses(old).find(({ ip }) => isOwed(ip) && isDelivered(evaluate(first, ip)))?.ip;
  if (oldIp === undefined) return "no-loss";
  for (const to of addresses.filter(isOwed)) {
    const flow: Flow = { from, to, port };
    const rule = findRule([second], flow);
    if (rule === null) continue;
    const moved = to === oldIp ? {} : { follows: { host: host.id, addresses: [oldIp, to].map(formatIp) } };
    return {
      from,
      to: formatIp(oldIp),
      port,
      ...moved,
      rule,
      before: ["delivered"],
      after: evaluate(second, to),
      why: null,
    };
  }
  return "no-loss";
}
