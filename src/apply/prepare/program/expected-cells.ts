import {
  cached,
  fixedIpv6,
  type Host,
  type HostId,
  hostId,
  isDevice,
  isFlannelVxlanName,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { type Family, familyOf, formatIp, IPV6, type Ip, parseIp } from "#model/ip/index.js";
import type { Cell } from "#model/probes/index.js";
import { flowsOfPhase, type PlanFile, provesIpv6 } from "#plan/file/index.js";
import { buildWorldIn } from "#plan/planner/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { listTrialAddresses } from "#plan/steps/index.js";
import { findFarAddresses } from "#simulate/boot/index.js";
import { evaluateFlow, ownedAddresses, type Verdict, type World } from "#simulate/dataplane/index.js";

/** One directed pair that is measured all along a run. */
export interface GatePair {
  readonly from: HostId;
  readonly to: Ip;
}

/** Beyond this many pairs those of the plan's own matrix are measured, one for each kind of flow. */
const MAX_PAIRS = 20_000;

/**
 * Chooses the pairs to measure: every host of the fleet to every address that any of them owns at some point of the change, including
 * added and removed ones. Addresses that the fleet does not own, and those on the far side of devices, are not probed: their replies
 * cannot be guaranteed. Devices have no login, so they send no probes.
 */
export function choosePairs(plan: PlanFile, states: readonly Snapshot[]): readonly GatePair[] {
  const hosts = [...(states[0]?.hosts.values() ?? [])].flatMap((host) =>
    isWiringHost(host.id) || isDevice(host) ? [] : [host.id],
  );
  const pairs = chooseInFamily(plan, states, hosts);
  if (!provesIpv6(plan)) return pairs;
  // What routers hand out may be gone by the time of the run, and a host without an address may have IPv6 turned off.
  const all = states
    .flatMap((state) => [...state.hosts.values()])
    .filter((host) => fixedIpv6(host).length > 0);
  const [having, fixed] = [
    new Set(all.map(({ id }) => id)),
    new Set(all.flatMap(fixedIpv6).map(({ ip }) => ip)),
  ];
  const ofIpv6 = chooseInFamily(
    plan,
    states.map((state) => snapshotIn(state, IPV6)),
    hosts.filter((host) => having.has(host)),
  );
  return [...pairs, ...ofIpv6.filter(({ to }) => fixed.has(to))];
}

function chooseInFamily(
  plan: PlanFile,
  states: readonly Snapshot[],
  hosts: readonly HostId[],
): readonly GatePair[] {
  const all = states.flatMap((state) => [...state.hosts.values()]);
  const outside = findFarAddresses(all, states[0]?.segments ?? []);
  const left = new Set(all.flatMap((host) => tunnelEndsThatMayStay(host, states)));
  const lent = listTrialAddresses(plan.switchSteps);
  const targets = ownedAddresses(all).filter(
    (ip) => !outside.has(ip) && !left.has(ip) && !lent.has(formatIp(ip)),
  );
  if (hosts.length * targets.length <= MAX_PAIRS)
    return hosts.flatMap((from) => targets.map((to) => ({ from, to })));
  const owned = new Set(targets);
  const askable = new Set<string>(hosts);
  const pairs = new Map<string, GatePair>();
  for (const { from, to } of plan.phases.flatMap(flowsOfPhase)) {
    const address = parseIp(to);
    if (address !== null && owned.has(address) && askable.has(from))
      pairs.set(`${from} ${to}`, { from: hostId(from), to: address });
  }
  return [...pairs.values()];
}

/** A tunnel stays when its backend is replaced or rolled back. The pod bridges answer over the same routes. */
function tunnelEndsThatMayStay(
  { id, owners, overlay, addresses }: Host,
  states: readonly Snapshot[],
): readonly Ip[] {
  const isSame = [states[0], states.at(-1)].every(
    (end) => end?.hosts.get(id)?.overlay?.table.backend === overlay?.table.backend,
  );
  if (isSame && owners?.settings?.kind !== "backend") return [];
  return addresses.flatMap(({ link, ip }) => (isFlannelVxlanName(link, familyOf(ip)) ? [ip] : []));
}

/** The kernel model's prediction for each pair in one state of the network. */
export function expectCells(state: Snapshot, pairs: readonly GatePair[]): readonly Cell[] {
  const worldOf = buildWorlds(state);
  return pairs.flatMap(({ from, to }) => {
    const world = worldOf(to);
    const host = world.indexOf.get(from);
    if (host === undefined) return [];
    const { verdicts } = evaluateFlow(world, { host, to }, false);
    return [{ from, to: formatIp(to), expected: expectationOf(verdicts) }];
  });
}

/** The world of an address's family in one state, built when it is first needed. */
export function buildWorlds(state: Snapshot): (to: Ip) => World {
  const worlds = new Map<Family, World>();
  return (to) => cached(worlds, familyOf(to), (family) => buildWorldIn(state, family));
}

/** If the kernel may choose or something is not modelled, nothing is expected; a ping lost in either direction is lost. */
function expectationOf(verdicts: readonly Verdict[]): Cell["expected"] {
  const [only, ...others] = verdicts;
  if (only === undefined || only === "unknown" || others.length > 0) return "any";
  return only === "delivered" ? "delivered" : "lost";
}
