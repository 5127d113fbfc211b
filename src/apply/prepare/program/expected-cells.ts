import {
  cached,
  distinctBy,
  fixedIpv6,
  groupBy,
  type Host,
  type HostId,
  isDevice,
  isFlannelVxlanName,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { compareIps, type Family, familyOf, formatIp, IPV6, type Ip, parseIp } from "#model/ip/index.js";
import type { Cell } from "#model/probes/index.js";
import { flowsOfPhase, type PlanFile, provesIpv6 } from "#plan/file/index.js";
import { buildWorldIn } from "#plan/planner/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { listTrialAddresses } from "#plan/steps/index.js";
import { findFarAddresses } from "#simulate/boot/index.js";
import { evaluateFlow, ownedAddresses, type Verdict, type World } from "#simulate/dataplane/index.js";
import type { GatePeers } from "./peers.js";

/** One directed pair that is measured all along a run. */
export interface GatePair {
  readonly from: HostId;
  readonly to: Ip;
}

/**
 * Chooses the pairs to measure: every host of the fleet to every address that one of its peers owns at some point of the change, including
 * added and removed ones. Addresses that the fleet does not own, and those on the far side of devices, are not probed: their replies
 * cannot be guaranteed. Devices have no login, so they send no probes.
 */
export function choosePairs(
  plan: PlanFile,
  states: readonly Snapshot[],
  peers: GatePeers,
): readonly GatePair[] {
  const hosts = [...(states[0]?.hosts.values() ?? [])].flatMap((host) =>
    isWiringHost(host.id) || isDevice(host) ? [] : [host.id],
  );
  const pairs = chooseInFamily(plan, states, hosts, peers);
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
    peers,
  );
  return [...pairs, ...ofIpv6.filter(({ to }) => fixed.has(to))];
}

function chooseInFamily(
  plan: PlanFile,
  states: readonly Snapshot[],
  hosts: readonly HostId[],
  peers: GatePeers,
): readonly GatePair[] {
  const all = [...new Set(states.flatMap((state) => [...state.hosts.values()]))];
  const outside = findFarAddresses(all, states[0]?.segments ?? []);
  const left = new Set(all.flatMap((host) => tunnelEndsThatMayStay(host, states)));
  const lent = listTrialAddresses(plan.switchSteps);
  const targets = ownedAddresses(all).filter(
    (ip) => !outside.has(ip) && !left.has(ip) && !lent.has(formatIp(ip)),
  );
  const probed = new Set(targets);
  const owned = new Map([...groupBy(all, ({ id }) => id)].map(([id, own]) => [id, ownedAddresses(own)]));
  const kinds = listKinds(plan, hosts.length * KINDS_PER_HOST);
  return hosts.flatMap((from) => {
    const ofPeers = [...(peers.get(from) ?? [])].flatMap((peer) => owned.get(peer) ?? []);
    const ofKinds = kinds.get(from)?.flatMap(({ to }) => parseIp(to) ?? []) ?? [];
    return [...new Set([...ofPeers, ...ofKinds])]
      .filter((to) => probed.has(to))
      .sort(compareIps)
      .map((to) => ({ from, to }));
  });
}

/** If the proof finds few hosts alike, its kinds of flows are nearly all pairs. */
const KINDS_PER_HOST = 10;

/** One flow of each kind that the proof tells apart, by sender. Of too many, an even selection. */
function listKinds(
  { phases }: PlanFile,
  most: number,
): ReadonlyMap<string, readonly { readonly to: string }[]> {
  const flows = distinctBy(phases.flatMap(flowsOfPhase), ({ from, to }) => `${from} ${to}`);
  const step = Math.ceil(flows.length / most);
  return groupBy(
    flows.filter((_, index) => index % step === 0),
    ({ from }) => from,
  );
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
