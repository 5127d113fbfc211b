import { cached, type LinkName, type Segment } from "#model/index.js";
import { findLeaves, type Leaves } from "../layer2/find-leaves.js";
import { type Layout, layOut } from "../layer2/lay-out.js";
import { buildLayer2, type Layer2, layer2Shape, variesInLayer2 } from "../layer2/layer2.js";
import type { CompiledHost } from "../routing/compiled-host.js";
import type { Ages } from "./ages.js";

/** The broadcast domains as they may have been. */
export interface PastLayer2 {
  readonly isVarying: boolean;
  /** Whether a link is known never to have reached another host. */
  readonly isInner: (link: LinkOf) => boolean;
  /** Includes all links of a host that have ever shared a domain with this one. */
  readonly linksMet: (one: LinkOf, host: number) => ReadonlySet<LinkName>;
  /** Whether two links may have shared a domain while each host was in one of its stages `from(host)` to `to(host)`. */
  readonly haveMet: (one: LinkOf, other: LinkOf, span: StageSpan) => boolean;
}

/** A link of a host, by index. */
export interface LinkOf {
  readonly host: number;
  readonly link: LinkName;
}

/** Stages of each host, both ends included, numbered over the whole change. */
export interface StageSpan {
  readonly from: (host: number) => number;
  readonly to: (host: number) => number;
}

/**
 * Beyond this many stage combinations of the hosts that affect layer 2, links count as having met if any of their stages would allow
 * it.
 */
const MAX_COMBINATIONS = 64;

/** Builds the past domains, once for each combination of stages. */
export function buildPastLayer2({ ids, stages }: Ages, segments: readonly Segment[]): PastLayer2 {
  const varying = [...stages.keys()].filter((host) => variesInLayer2(stages[host] ?? []));
  const isVarying = new Set(varying);
  const shaped = new Map<number, readonly string[]>();
  const shapes: Shaped["shapes"] = (host) =>
    cached(shaped, host, () => stages[host]?.map(isVarying.has(host) ? layer2Shape : () => "") ?? []);
  let joined: PastLayer2["linksMet"] | null = null;
  const linksMet: PastLayer2["linksMet"] = (one, host) => {
    joined ??= joinAll({ stages, shapes, segments });
    return joined(one, host);
  };
  const couldMeet = (one: LinkOf, other: LinkOf): boolean => linksMet(one, other.host).has(other.link);
  let joining: readonly number[] | null = null;
  const hosts = ids.map((id, host) => ({ id, stages: stages[host] ?? [] }));
  let leaves: Leaves | null = null;
  const leavesOf = (): Leaves => (leaves ??= findLeaves(hosts, segments, varying));
  let layout: Layout | null = null;
  /** The domains with some hosts in the chosen stages, and all others in their first. */
  const layer2Of = (chosen: ReadonlyMap<number, number>): Layer2 => {
    layout ??= layOut(hosts, segments, varying, { leavesOf });
    return layout((host) => chosen.get(host) ?? 0);
  };
  const known = new Map<string, boolean>();
  return {
    isVarying: varying.length > 0,
    isInner: ({ host, link }) => varying.length > 0 && leavesOf().isInner(host, link),
    linksMet,
    haveMet: (one, other, span) => {
      joining ??= varying.filter((host) => !leavesOf().hosts.has(host));
      if (joining.length > 0 && !couldMeet(one, other)) return false;
      // A leaf joins no links of other hosts.
      const ends = [one.host, other.host].filter((host) => isVarying.has(host));
      const asked = [...new Set([...joining, ...ends])].sort((a, b) => a - b);
      const times = asked.map((host) => `${span.from(host)}-${span.to(host)}`).join();
      return cached(
        known,
        `${one.host} ${one.link} ${other.host} ${other.link} ${times}`,
        () =>
          combine(shapes, asked, span)?.some((chosen) => areJoined(layer2Of(chosen), one, other)) ??
          couldMeet(one, other),
      );
    },
  };
}

interface Shaped {
  readonly stages: Ages["stages"];
  readonly shapes: (host: number) => readonly string[];
  readonly segments: readonly Segment[];
}

function combine(
  shapes: Shaped["shapes"],
  varying: readonly number[],
  { from, to }: StageSpan,
): readonly ReadonlyMap<number, number>[] | null {
  let all: readonly ReadonlyMap<number, number>[] = [new Map()];
  for (const host of varying) {
    const own = shapes(host);
    const distinct = new Map(own.slice(from(host), to(host) + 1).map((shape) => [shape, own.indexOf(shape)]));
    if (all.length * distinct.size > MAX_COMBINATIONS) return null;
    all = all.flatMap((chosen) => [...distinct.values()].map((stage) => new Map([...chosen, [host, stage]])));
  }
  return all;
}

/** The links that are joined if every host is in all its stages at once: an over-approximation. */
function joinAll({ stages, shapes, segments }: Shaped): PastLayer2["linksMet"] {
  const numbers: number[][] = [];
  const states: CompiledHost[] = [];
  stages.forEach((own, host) => {
    const distinct = new Map(shapes(host).map((shape, stage) => [shape, own[stage]]));
    for (const state of distinct.values()) {
      if (state === undefined) continue;
      numbers[host] = [...(numbers[host] ?? []), states.length];
      states.push(state);
    }
  });
  const layer2 = buildLayer2(states, segments);
  const known = new Map<string, ReadonlySet<LinkName>>();
  return (one, host) =>
    cached(known, `${one.host} ${one.link} ${host}`, () => {
      const domains = new Set(numbers[one.host]?.map((here) => layer2.domainOf(here, one.link)));
      const legs = [...domains].flatMap((domain) =>
        (numbers[host] ?? []).flatMap((there) => domain?.byHost.get(there) ?? []),
      );
      return new Set(legs.map(({ link }) => link));
    });
}

function areJoined(layer2: Layer2, one: LinkOf, other: LinkOf): boolean {
  const legs = layer2.domainOf(one.host, one.link)?.byHost.get(other.host) ?? [];
  return legs.some(({ link }) => link === other.link);
}
