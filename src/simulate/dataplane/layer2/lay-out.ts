import { cached, type Segment, type WorkMeter } from "#model/index.js";
import type { CompiledHost, WorldHost } from "../routing/compiled-host.js";
import { findLeaves, type Leaves } from "./find-leaves.js";
import { type Layer2, shareLayer2 } from "./layer2.js";
import { buildTrunk, hangLeaves } from "./leaf-hosts.js";
import { findPlugSwitches, plugIn, readPlugs } from "./plug-switch.js";

/** The broadcast domains with each varying host in the given stage (by host index). */
export type Layout = (stageOf: (host: number) => number) => Layer2;

interface LayoutOptions {
  readonly leavesOf?: () => Leaves;
  readonly work?: WorkMeter | undefined;
}

/** The stages of moving switch ports, or else of leaves, are queried only when needed. All other varying hosts are queried up front. */
export function layOut(
  hosts: readonly WorldHost[],
  segments: readonly Segment[],
  varying: readonly number[],
  { leavesOf = () => findLeaves(hosts, segments, varying), work }: LayoutOptions = {},
): Layout {
  const askAll = perStages(hosts, varying, work, (states) => shareLayer2(states, segments));
  const switches = new Map(
    findPlugSwitches(hosts, segments, varying).map((each) => [each.host, each] as const),
  );
  if (switches.size === 0) return askLeavesLate(hosts, segments, varying, { askAll, leavesOf, work });
  const others = varying.filter((host) => !switches.has(host));
  const unpluggedAt = perStages(hosts, others, work, (states) => {
    const pulled = states.map((state, host) => switches.get(host)?.unplugged ?? state);
    return readPlugs(shareLayer2(pulled, segments), [...switches.values()]);
  });
  return (stageOf) => {
    const unplugged = unpluggedAt(stageOf);
    return unplugged === null ? askAll(stageOf) : plugIn(unplugged, stageOf);
  };
}

/** The domains of so few hosts are quickly built again for each stage of one of them. */
const FEW_HOSTS = 16;

/** Returns `askAll` itself if leaves would save nothing. */
function askLeavesLate(
  hosts: readonly WorldHost[],
  segments: readonly Segment[],
  varying: readonly number[],
  { askAll, leavesOf, work }: Required<LayoutOptions> & { readonly askAll: Layout },
): Layout {
  // A sample of a fleet has all its cables.
  const isLarge = hosts.length > FEW_HOSTS || segments.some(({ ports }) => ports.length > FEW_HOSTS);
  if (varying.length < (isLarge ? 1 : 2)) return askAll;
  const leaves = leavesOf();
  if (leaves.hosts.size === 0) return askAll;
  const others = varying.filter((host) => !leaves.hosts.has(host));
  const trunkAt = perStages(hosts, others, work, (states) => buildTrunk(states, segments, leaves));
  const isVarying = new Set(varying);
  return (stageOf) => {
    const trunk = trunkAt(stageOf);
    if (trunk === null) return askAll(stageOf);
    return hangLeaves(trunk, (host) => (isVarying.has(host) ? stageOf(host) : 0));
  };
}

/** Bounds the memory of the results that are kept. */
const MAX_KEPT_LINKS = 200_000;

/** Builds once for each combination of the stages of the `asked` hosts; the others are in their first. */
function perStages<T>(
  hosts: readonly WorldHost[],
  asked: readonly number[],
  work: WorkMeter | undefined,
  build: (states: readonly CompiledHost[]) => T,
): (stageOf: (host: number) => number) => T {
  const known = new Map<string, T>();
  const isAsked = new Set(asked);
  return (stageOf) =>
    cached(known, asked.map(stageOf).join(), () => {
      const states = hosts.flatMap(({ stages }, host) => stages[isAsked.has(host) ? stageOf(host) : 0] ?? []);
      const links = states.reduce((sum, { host }) => sum + host.links.length, 0);
      if (work !== undefined) work.left -= links;
      if (known.size * links > MAX_KEPT_LINKS) known.clear();
      return build(states);
    });
}
