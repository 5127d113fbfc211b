import { type Group, grouped, type HostId, type Probe } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import type { JudgedPair } from "./judge-pairs.js";

/** Pairs that belong together: each of these hosts saw the same of each of these destinations. */
export interface PairGroup {
  readonly observed: JudgedPair["observed"];
  readonly senders: readonly HostId[];
  /** Whether these are all hosts that asked there, the owner left out, and more than one: then it is the destination that is at fault. */
  readonly isEverySender: boolean;
  readonly destinations: readonly PairDestination[];
  /** Whether these are all destinations on other hosts that the one sender asked for, and more than one: then it is the sender. */
  readonly isEveryDestination: boolean;
  /** What was heard instead of an answer, by one of them; empty where an answer came. */
  readonly why: string;
}

/** One address in one way. */
export type PairDestination = Pick<JudgedPair, "to" | "owners" | "probe">;

/**
 * Groups those pairs that `isWanted` picks, the largest group first. All pairs have to be given: whether a host is reached by nobody depends
 * on who else asked.
 */
export function groupPairs(
  pairs: readonly JudgedPair[],
  isWanted: (pair: JudgedPair) => boolean,
): readonly PairGroup[] {
  const asked = countAsked(pairs);
  const columns = grouped(pairs.filter(isWanted), (pair) => `${fateOf(pair)} ${keyOf(pair)}`);
  return grouped(columns, (column) => `${fateOf(column[0])} ${sendersOf(column).toSorted().join(" ")}`)
    .map((group) => describe(group, asked))
    .sort((a, b) => sizeOf(b) - sizeOf(a));
}

function sizeOf({ senders, destinations }: PairGroup): number {
  return senders.length * destinations.length;
}

/** Who sent an ICMP error does not count: if ARP gets no answer, it is each sender itself. */
function fateOf({ observed, icmpError, why }: JudgedPair): string {
  return `${observed} ${icmpError ?? why}`;
}

/** The pairs that saw the same of one destination. */
type Column = Group<JudgedPair>;

function sendersOf(column: Column): readonly HostId[] {
  return [...new Set(column.map(({ from }) => from))];
}

function keyOf({ to, probe }: { readonly to: PairDestination["to"]; readonly probe: Probe }): string {
  return `${formatIPv4(to)} ${probe.kind} ${probe.kind === "tcp" ? probe.port : ""}`;
}

/** How many hosts asked for each destination, and for how many each host asked; what a host asks of itself left out. */
interface Asked {
  readonly senders: ReadonlyMap<string, number>;
  readonly destinations: ReadonlyMap<HostId, number>;
}

function countAsked(pairs: readonly JudgedPair[]): Asked {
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
