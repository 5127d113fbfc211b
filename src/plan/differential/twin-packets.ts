import { groupBy, grouped, type HostId } from "#model/index.js";
import type { AddressSpace } from "./address-classes.js";
import type { HostKinds } from "./host-kinds.js";
import { buildNamePackets, type NamePackets, type PacketEnds } from "./name-packets.js";
import type { ComparedSides } from "./sides.js";

/** Chooses the classes of packets that a pass tries. */
export interface Selection {
  readonly isOpen: (ends: PacketEnds) => boolean;
  /** Tells what became of the class that was last found open. */
  readonly settle: (result: { readonly isHarmed: boolean; readonly isWatched: boolean }) => void;
}

/** Leaves nothing out. */
export const EVERY_CLASS: Selection = { isOpen: () => true, settle: () => undefined };

/** Selections by twins: classes of packets that an exchange of hosts of one kind turns into each other. */
interface Twins {
  /** Tries one of all twins. The others follow only if it is harmed, so that each loss is listed with its own hosts and ports. */
  readonly skipHarmless: (space: AddressSpace) => Selection;
  /**
   * After that pass, selects what the intermediate states need in addition. Hosts of one kind are alike at both ends,
   * but may move in different phases, so one cannot stand for another in between. `labelOf` tells when a host moves. If
   * the first or last host of a kind moves at another time than the one that was tried, its twins of the watched
   * classes are selected. null if there is no such host.
   */
  readonly selectApart: (labelOf: (host: HostId) => string) => (() => Selection) | null;
}

/** Opens the selections for one pass over the groups of these hosts. */
export function openTwins(sides: ComparedSides, kinds: HostKinds): Twins {
  const [tried, harmed, watched] = [new Set<string>(), new Set<string>(), new Set<string>()];
  let nameOf: NamePackets = () => null;
  return {
    skipHarmless: (space) => {
      nameOf = buildNamePackets(sides, kinds, space);
      let last: string | null = null;
      return {
        isOpen: (ends) => {
          last = nameOf(ends);
          return last !== null && (isFirst(tried, last) || harmed.has(last));
        },
        settle: ({ isHarmed, isWatched }) => {
          if (last !== null && isHarmed) harmed.add(last);
          if (last !== null && isWatched) watched.add(last);
        },
      };
    },
    selectApart: (labelOf) => {
      const late = findLate(sides, kinds, labelOf);
      const seen = new Set<string>();
      const isOpen = (ends: PacketEnds): boolean => {
        const marks = [ends.host.index, kinds.classes.homes.homeOf(ends.to.sample)?.host ?? -1].map(
          (host) => late.get(host) ?? null,
        );
        const name = marks.some((mark) => mark !== null) ? nameOf(ends) : null;
        return name !== null && watched.has(name) && isFirst(seen, `${name} ${JSON.stringify(marks)}`);
      };
      return late.size === 0 ? null : () => ({ ...EVERY_CLASS, isOpen });
    },
  };
}

function isFirst(seen: Set<string>, name: string): boolean {
  return seen.size < seen.add(name).size;
}

/**
 * The first and the last host of each kind, with their labels, if a host that was tried in their place has another
 * label.
 */
function findLate(
  { hosts }: ComparedSides,
  { kinds, main }: HostKinds,
  labelOf: (host: HostId) => string,
): ReadonlyMap<number, string> {
  const wider = groupBy(hosts, ({ index }) => (main?.kinds ?? kinds)[index]);
  const late = grouped(hosts, ({ index }) => kinds[index]).flatMap((alike) => {
    const [first] = alike;
    const tried = [first, wider.get((main?.kinds ?? kinds)[first.index])?.[0] ?? first];
    return [first, alike.at(-1) ?? first].filter(({ id }) =>
      tried.some((each) => labelOf(each.id) !== labelOf(id)),
    );
  });
  return new Map(late.map(({ index, id }) => [index, labelOf(id)]));
}
