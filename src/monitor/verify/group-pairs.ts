import { type Group, grouped, type HostId } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import type { Probe } from "#model/probes/index.js";
import type { EvaluatedPair } from "./evaluate-pairs.js";

/** A group of pairs: each of these hosts saw the same result for each of these destinations. */
export interface PairGroup {
  readonly observed: EvaluatedPair<Ip>["observed"];
  readonly senders: readonly HostId[];
  /**
   * Whether there are several senders and they are all that probed the destination, apart from its owner. If so, the destination is at
   * fault.
   */
  readonly isEverySender: boolean;
  readonly destinations: readonly PairDestination[];
  /**
   * Whether there are several destinations and they are all the remote ones that the single sender probed. If so, the sender is at
   * fault.
   */
  readonly isEveryDestination: boolean;
  /** What one of the senders received instead of a reply; empty if a reply arrived. */
  readonly why: string;
}

/** One address and probe type. */
export type PairDestination = Pick<EvaluatedPair<Ip>, "to" | "owners" | "probe">;

/**
 * Groups the pairs that `isWanted` selects, largest group first. Pass all pairs: whether a host is unreachable from everywhere depends
 * on which other hosts probed it.
 */
export function groupPairs(
  pairs: readonly EvaluatedPair<Ip>[],
  isDesired: (pair: EvaluatedPair<Ip>) => boolean,
): readonly PairGroup[] {
  const asked = countAsked(pairs);
  const columns = grouped(pairs.filter(isDesired), (pair) => `${outcomeOf(pair)} ${keyOf(pair)}`);
  return grouped(columns, (column) => `${outcomeOf(column[0])} ${sendersOf(column).toSorted().join(" ")}`)
    .map((group) => describe(group, asked))
    .sort((a, b) => sizeOf(b) - sizeOf(a));
}

function sizeOf({ senders, destinations }: PairGroup): number {
  return senders.length * destinations.length;
}

/** The source of an ICMP error is ignored: if ARP fails, each sender generates the error itself. */
function outcomeOf({ observed, icmpError, why }: EvaluatedPair<Ip>): string {
  return `${observed} ${icmpError ?? why}`;
}

/** The pairs that saw the same result for one destination. */
type Column = Group<EvaluatedPair<Ip>>;

function sendersOf(column: Column): readonly HostId[] {
  return [...new Set(column.map(({ from }) => from))];
}

function keyOf({ to, probe }: { readonly to: PairDestination["to"]; readonly probe: Probe }): string {
  return `${formatIp(to)} ${probe.kind} ${probe.kind === "tcp" ? probe.port : ""}`;
}

/** The number of senders per destination and of destinations per sender, excluding a host's probes of itself. */
interface Asked {
  readonly senders: ReadonlyMap<string, number>;
  readonly destinations: ReadonlyMap<HostId, number>;
}

function countAsked(pairs: readonly EvaluatedPair<Ip>[]): Asked {
  const senders = new Map<string, number>();
  const destinations = new Map<HostId, number>();
  for (const pair of pairs) {
    if (pair.owners.includes(pair.from) || pair.observed === "not-measured") continue;
    const key = keyOf(pair);
    senders.set(key, (senders.get(key) ?? 0) + 1);
    destinations.set(pair.from, (destinations.get(pair.from) ?? 0) + 1);
  }
  return { senders, destinations };
}

function describe(columns: Group<Column>, asked: Asked): PairGroup {
  const [[{ observed, why }]] = columns;
  const senders = sendersOf(columns[0]);
  const [only] = senders;
  const destinations = columns.map(([{ to, owners, probe }]) => ({ to, owners, probe }));
  return {
    observed,
    senders,
    isEverySender:
      senders.length > 1 && destinations.every((one) => asked.senders.get(keyOf(one)) === senders.length),
    destinations,
    isEveryDestination:
      senders.length === 1 &&
      only !== undefined &&
      destinations.length > 1 &&
      asked.destinations.get(only) === destinations.length,
    why,
  };
}
