import type { HostId, Invariant } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import { findInvariant, nameOfInvariant, type PlanIntent, withoutAccepted } from "#plan/planner/index.js";
import { isMutual, isNameOfLogin } from "#plan/uses/index.js";
import type { ClassResult } from "./compare-class.js";
import type { PacketClass } from "./packet-class.js";
import { listClusterNetworks } from "./prefix-mentions.js";
import { stateIn } from "./send.js";
import type { ComparedSides } from "./sides.js";
import { isClusterPort } from "./use-packets.js";
import { loginOf } from "./word-harms.js";

/** Chooses the harms that count as losses. Classes must come in their order: a host is tried before its pods, which lose what it loses. */
export function buildChooseHarms(
  sides: ComparedSides,
): (packets: PacketClass, result: ClassResult) => ClassResult["harms"] {
  const leftToPlanner = new Set<string>();
  return (packets, result) => {
    if (result.harms.length === 0) return [];
    const ends = `${packets.host} ${packets.to.sample}`;
    if (isLeftToPlanner(sides, packets, result)) leftToPlanner.add(ends);
    const isLeft = leftToPlanner.has(ends) && packets.use === undefined && packets.from?.kind !== "others";
    return isLeft ? [] : result.harms.filter((each) => matters(sides, packets, each));
  };
}

/**
 * Whether the planner reports this loss, so that it must not be reported twice. The proof covers pings between hosts,
 * and the planner also knows which of them were measured to fail already.
 *
 * Two lost pings stay here. The planner exempts the ping of a retired router. And it knows only the present firewall
 * rules, so it misses a ping that new ones drop. The comparison under new rules is the one that has pings among its
 * uses.
 */
function isLeftToPlanner(
  { before: { world }, mutual }: ComparedSides,
  { from, to, use }: PacketClass,
  { losesPing, harms }: ClassResult,
): boolean {
  if (harms.some(({ harm }) => harm.kind === "retired-router")) return false;
  const answers = world.owners.get(to.sample)?.every((owner) => !stateIn(world, owner).ignoresEcho) === true;
  const isProved = use === undefined && from === null && losesPing && answers;
  return isProved && mutual.every(({ evidence }) => evidence.kind !== "ping");
}

/**
 * Whether a harm counts for these packets. If a file names a machine but no port, only the loss of all ports counts.
 *
 * A harm with `was` is a new source address. It matters because a server may admit its clients by address, as storage
 * does. So it counts for an open connection and for a mount. It does not count for the cluster's ports, which use
 * certificates. Nor does it for a use such as a DNS server, since the class of that address reports it anyway.
 */
function matters(
  sides: ComparedSides,
  { to, use }: PacketClass,
  { harm, ports }: ClassResult["harms"][number],
): boolean {
  if (use?.evidence.kind === "file")
    return (
      (ports === null || use.port !== undefined) && (!("was" in harm) || use.evidence.purpose === "storage")
    );
  if (!("was" in harm) && harm.kind !== "taken") return true;
  if (to.kind === "pods") {
    // flannel's backend decides whether a node sends from its address in the pod network.
    const isOfHost = (ip: Ip): boolean =>
      !listClusterNetworks(sides).some((network) => contains(network, ip));
    return use === undefined && "was" in harm && isOfHost(harm.was) && isOfHost(harm.is);
  }
  if (use?.evidence.kind !== "connection") return use === undefined;
  return !isClusterPort(sides, to.sample, use.port?.number);
}

/** Invariants name no sender outside the fleet, so the one for the opposite direction counts. */
export function findAllowance(
  intent: PlanIntent,
  packets: PacketClass,
  owner: HostId | undefined,
): Invariant | null {
  const { host, from, to, exchanges } = packets;
  if (packets.use?.evidence.kind === "quorum") return null;
  const owners = new Map(owner === undefined ? [] : [[to.sample, owner]]);
  const flows = [
    { from: host, to: to.sample },
    { from: host, to: exchanges.after.to },
  ];
  if (from?.kind === "others")
    flows.push({ from: owner ?? host, to: from.sample }, { from: host, to: from.sample });
  const ofGuests = intent.invariants.filter(
    ({ from: guests }) =>
      guests.kind === "guests" && guests.of === host && guests.link === exchanges.before.incoming,
  );
  const login = loginOf({ ...packets, owner });
  // The name of a login and that of other traffic never waive each other.
  const invariants = intent.invariants.filter((each) => {
    const name = nameOfInvariant(each);
    return name === null || packets.use === undefined || (login === null && !isNameOfLogin(name));
  });
  const stated = packets.use && isMutual(packets.use) ? withoutAccepted(invariants) : invariants;
  const found = [...flows.flatMap((flow) => findInvariant(stated, flow, owners) ?? []), ...ofGuests];
  if (found.length === 0 && login !== null)
    return intent.invariants.find((each) => nameOfInvariant(each) === login) ?? null;
  return found.find(({ expect }) => expect !== "delivered") ?? null;
}
