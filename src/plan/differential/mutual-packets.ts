import { cached, grouped, type HostId, memoized } from "#model/index.js";
import { familyOf, IPV4, type Ip } from "#model/ip/index.js";
import { buildWorldIn, ownAddresses } from "#plan/planner/index.js";
import type { FlowUse, MutualUse } from "#plan/uses/index.js";
import type { World } from "#simulate/dataplane/index.js";
import { classOf, fromHost, sendTo } from "./list-classes.js";
import type { PacketClass } from "./packet-class.js";
import { listOutcomes } from "./send.js";
import { type ComparedSides, type HostPair, pairOf } from "./sides.js";

/**
 * The packets of what hosts need of each other. Trying every pair would take too long, so only the first and the last
 * client of each group send.
 *
 * Of the servers that are alike, only the first is tried at first. If it loses nothing, neither do the others. If it
 * does, which shows in `countLosses`, the others are tried too, because each lost address needs its own name for
 * `--accept`. So the caller must judge each packet before it takes the next.
 */
export function* listMutualPackets(
  sides: ComparedSides,
  groups: readonly (readonly HostPair[])[],
  countLosses: () => number,
): Generator<PacketClass, void> {
  const groupOf = new Map(groups.flatMap((group, index) => group.map(({ id }) => [id, index] as const)));
  const senders = new Map<MutualUse["clients"], readonly HostPair[]>();
  const pickSenders = (clients: readonly HostId[]): readonly HostPair[] =>
    grouped(clients, (id) => groupOf.get(id)).flatMap((same) =>
      [...new Set([same[0], same.at(-1)])].flatMap((id) => pairOf(sides, id) ?? []),
    );
  const keyOf = ({ host, addresses, port, evidence }: MutualUse): string => {
    const held = pairOf(sides, host)?.before.addresses.map(({ ip }) => ip) ?? [];
    return `${groupOf.get(host)} ${addresses.map((ip) => held.indexOf(ip))} ${evidence.kind} ${port?.number}`;
  };
  for (const use of sides.mutual.filter(isLogin)) yield* listLoginPackets(sides, use);
  for (const alike of grouped(
    sides.mutual.filter((use) => !isLogin(use)),
    keyOf,
  )) {
    const known = countLosses();
    for (const use of alike) {
      for (const sender of cached(senders, use.clients, pickSenders)) yield* send(sides, use, sender);
      if (countLosses() === known) break;
    }
  }
}

function isLogin({ evidence }: MutualUse): boolean {
  return evidence.kind === "login";
}

/** `instead` takes the place of an address that its host gives up without a successor. */
function send(sides: ComparedSides, use: MutualUse, sender: HostPair, instead?: Ip): readonly PacketClass[] {
  const { port, evidence } = use;
  const addresses = use.addresses.filter(
    (ip) => familyOf(ip) === sides.family && sides.before.world.owners.has(ip),
  );
  return addresses.flatMap((ip) => {
    const ends = { from: { kind: "self" }, to: { kind: "address", ip } } as const;
    const flow: FlowUse = { kind: "flow", host: sender.id, ...ends, ...(port && { port }), evidence };
    const packets = sendTo(sides, fromHost(sender), [classOf("host", ip)], instead);
    return packets.map((each) => ({ ...each, use: flow }));
  });
}

/** One way in is enough, so the logins to a host are tried only if rules block all of them afterwards. */
function listLoginPackets(sides: ComparedSides, use: MutualUse): readonly PacketClass[] {
  const clients = use.clients.filter((id) => id !== use.host);
  const later = ownAddresses(pairOf(sides, use.host)?.after).map(({ ip }) => ip);
  const mayWork = (world: World, addresses: readonly Ip[], from = clients): boolean =>
    from.some((id) => {
      const host = world.indexOf.get(id);
      return (
        host !== undefined &&
        addresses.some((to) => {
          const outcomes = listOutcomes(world, { host, to, port: use.port });
          return outcomes?.some(({ verdict }) => verdict === "delivered" || verdict === "unknown") ?? true;
        })
      );
    });
  if (later.length === 0 || mayWork(sides.after.world, later)) return [];
  // SSH falls back on IPv4. If that is lost too, it has the name.
  const ofIpv4 = use.addresses.filter((ip) => familyOf(ip) === IPV4);
  // SSH falls back on IPv4, so a login that works there is not lost with IPv6. If IPv4 is lost too, the comparison of
  // that family names the loss.
  if (sides.family !== IPV4 && mayWork(ipv4StartOf(sides), ofIpv4)) return [];
  // Only a loss by firewall rules is reported here. The planner reports a client that has no route left.
  const routed = clients.filter((id) => mayWork(sides.after.routing, later, [id]));
  return routed.flatMap((id) => {
    const sender = pairOf(sides, id);
    return sender === undefined ? [] : send(sides, use, sender, later[0]);
  });
}

const ipv4StartOf = memoized(({ networks }: ComparedSides) => buildWorldIn(networks.before.snapshot, IPV4));
