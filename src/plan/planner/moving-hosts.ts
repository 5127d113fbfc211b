import {
  type Address,
  cached,
  type Flow,
  grouped,
  type Host,
  type HostId,
  linkOf,
  memoized,
  ownerOfAddress,
  ownerOfLink,
  type StagedHost,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { RateFlow } from "#plan/search/index.js";
import { type ConnectionsOf, sortVerdicts, type Verdict } from "#simulate/dataplane/index.js";

/** An address that a host gives up. */
export interface AddressMove {
  readonly host: HostId;
  readonly oldIp: Ip;
  /** Where others may find the host afterwards, the likeliest first: the new addresses of the same link, all new ones, all that it has. */
  readonly successors: readonly (readonly Ip[])[];
}

/** The addresses that hosts give up. */
export interface AddressMoves {
  readonly byOldIp: ReadonlyMap<Ip, AddressMove>;
  /** All moves of the hosts that have this address at either end. */
  readonly byAnyIp: ReadonlyMap<Ip, readonly AddressMove[]>;
}

/** Finds the addresses that hosts give up. An address that two hosts share at the start identifies neither. */
export function findAddressMoves(staged: readonly StagedHost[]): AddressMoves {
  const holders = new Map<Ip, number>();
  for (const { stages } of staged)
    for (const ip of new Set(stages[0]?.addresses.map(({ ip }) => ip)))
      holders.set(ip, (holders.get(ip) ?? 0) + 1);
  const byOldIp = new Map<Ip, AddressMove>();
  const byAnyIp = new Map<Ip, readonly AddressMove[]>();
  for (const { id, stages } of staged.filter(({ stages }) => stages.length > 1)) {
    const [was, is] = [ownAddresses(stages[0]), ownAddresses(stages.at(-1))];
    const added = missingIn(was, is);
    const moves = missingIn(is, was)
      .filter(({ ip }) => holders.get(ip) === 1)
      .map(({ ip, link }): AddressMove => {
        const groups = [added.filter((each) => each.link === link), added, is];
        return { host: id, oldIp: ip, successors: groups.filter(({ length }) => length > 0).map(ipsOf) };
      });
    for (const move of moves) byOldIp.set(move.oldIp, move);
    if (moves.length > 0)
      for (const ip of ipsOf([...was, ...added])) byAnyIp.set(ip, [...(byAnyIp.get(ip) ?? []), ...moves]);
  }
  return { byOldIp, byAnyIp };
}

/** The addresses by which other hosts know a host: not those of pods, containers or a VPN, and no virtual address. */
export function ownAddresses(host: Host | undefined): readonly Address[] {
  if (host === undefined) return [];
  return host.addresses.filter((address) => {
    const link = linkOf(host, address.link);
    if (link === null || address.scope !== "global") return false;
    return !isClusterLink(link) && ownerOfLink(link) === null && ownerOfAddress(address, host) === null;
  });
}

function missingIn(have: readonly Address[], asked: readonly Address[]): readonly Address[] {
  const known = new Set(have.map(({ ip }) => ip));
  return asked.filter(({ ip }) => !known.has(ip));
}

function ipsOf(addresses: readonly Address[]): readonly Ip[] {
  return [...new Set(addresses.map(({ ip }) => ip))];
}

/** What is needed of a rated change. */
interface Rated {
  readonly moves: AddressMoves;
  readonly isSized: boolean;
  readonly connectionsOf: ConnectionsOf | null;
  readonly rate: RateFlow;
  readonly verdicts: (flow: Flow) => { readonly after: readonly Verdict[] } | null;
}

/** A flow to a host at whichever address it has, with its verdicts after the change. */
export interface HostFlow {
  readonly flow: Flow;
  readonly after: readonly Verdict[];
  /** The same packets to the address that stands for the host after the change. */
  readonly successor: Flow;
}

/**
 * Given a ping to any address of a host, returns that sender's flows, for each size and port, that reach the host before and after its
 * moves.
 */
export function findHostFlows(rated: Rated, { from, to }: Flow): readonly Flow[] {
  return (rated.moves.byAnyIp.get(to) ?? []).flatMap(({ oldIp }) => recallHostFlows(rated, from, oldIp));
}

/** The groups of addresses that such flows try in turn. Of two equivalent senders, at least one is not the target itself. */
export function listFollowed(
  rated: Rated & { readonly labels: ReadonlyMap<HostId, string> },
): readonly (readonly Ip[])[] {
  const senders = grouped(rated.labels, ([, label]) => label).flatMap((alike) => alike.slice(0, 2));
  return [...rated.moves.byOldIp.keys()]
    .flatMap((oldIp) => senders.flatMap(([from]) => recallHostFlows(rated, from, oldIp)))
    .map(({ follows }) => follows?.addresses ?? []);
}

function recallHostFlows(rated: Rated, from: HostId, to: Ip): readonly Flow[] {
  return cached(hostFlowsOf(rated.rate), `${from} ${to}`, () => followAll(rated, { from, to }));
}

/** Cached, because every phase of every candidate plan asks again. */
const hostFlowsOf = memoized((_rate: RateFlow) => new Map<string, readonly Flow[]>());

function followAll(rated: Rated, ping: Flow): readonly Flow[] {
  const connections = (rated.connectionsOf?.(ping) ?? []).map((each): Flow => ({ ...ping, ...each }));
  return [ping, ...(rated.isSized ? [{ ...ping, size: "full" } as const] : []), ...connections]
    .flatMap((flow) => followHost(rated, flow) ?? [])
    .filter(({ after }) => after.length === 1 && after[0] === "delivered")
    .map(({ flow }) => flow);
}

/**
 * Replaces a working flow to an address that a host gives up with a flow to that host. null if the flow need not be kept: an invariant
 * exempts the old or new addresses, or the sender reaches the host at an address that stays.
 */
export function followHost({ moves, rate, verdicts }: Rated, flow: Flow): HostFlow | null {
  const move = moves.byOldIp.get(flow.to);
  if (move === undefined || move.host === flow.from) return null;
  const isFreed = (to: Ip): boolean => ["free", "lost"].includes(rate({ ...flow, to }).stated ?? "");
  if (!rate(flow).worksBefore || isFreed(flow.to) || move.successors[0]?.every(isFreed) === true) return null;
  const following = (ips: readonly Ip[], after: readonly Verdict[]): HostFlow => ({
    flow: { ...flow, follows: { host: move.host, addresses: [flow.to, ...ips] } },
    after,
    successor: { ...flow, to: ips[0] ?? flow.to },
  });
  for (const group of move.successors) {
    const working = group.filter((to) => rate({ ...flow, to }).worksAfter);
    const isKept = working.some(
      (to) => !moves.byOldIp.has(to) && rate({ ...flow, to }).worksBefore && !isFreed(to),
    );
    if (working.length > 0) return isKept ? null : following(working, ["delivered"]);
  }
  const afterOf = (to: Ip): readonly Verdict[] => verdicts({ ...flow, to })?.after ?? [];
  const isUnknown = (to: Ip): boolean => afterOf(to).includes("unknown");
  const unknown = move.successors.flat().find(isUnknown);
  if (unknown !== undefined) return following([unknown], ["unknown"]);
  const [likeliest] = move.successors;
  if (likeliest === undefined) return following([], ["lost"]);
  const after = sortVerdicts(likeliest.flatMap(afterOf));
  // No verdict: the new addresses are outside the proof.
  return after.length === 0 ? null : following(likeliest, after);
}
