import { cached, type HostId, type Segment } from "#model/index.js";
import type { CompiledHost } from "../routing/compiled-host.js";
import { type Layer2, shareLayer2 } from "./layer2.js";
import { buildTrunk, findLeaves, hangLeaves, type Trunk } from "./leaf-hosts.js";
import { findPlugSwitches, plugIn, readPlugs, type UnpluggedLayer2 } from "./plug-switch.js";

/** The broadcast domains with each varying host in the given stage (by host index). */
export type Layout = (stageOf: (host: number) => number) => Layer2;

interface LaidHost {
  readonly id: HostId;
  readonly stages: readonly CompiledHost[];
}

/** Switch ports that move, or else leaves, are asked for their stage only where that matters; all other varying hosts are asked at once. */
export function layOut(
  hosts: readonly LaidHost[],
  segments: readonly Segment[],
  varying: readonly number[],
): Layout {
  const askAll = cacheLayer2(hosts, segments, varying);
  const switches = new Map(
    findPlugSwitches(hosts, segments, varying).map((each) => [each.host, each] as const),
  );
  if (switches.size === 0) return askLeavesLate(hosts, segments, varying) ?? askAll;
  const others = varying.filter((host) => !switches.has(host));
  const isVarying = new Set(others);
  const known = new Map<string, UnpluggedLayer2 | null>();
  return (stageOf) => {
    const key = others.map(stageOf).join();
    let unplugged = known.get(key);
    if (unplugged === undefined) {
      const states = hosts.flatMap(
        ({ stages }, host) =>
          switches.get(host)?.unplugged ?? stages[isVarying.has(host) ? stageOf(host) : 0] ?? [],
      );
      unplugged = readPlugs(shareLayer2(states, segments), [...switches.values()]);
      known.set(key, unplugged);
    }
    return unplugged === null ? askAll(stageOf) : plugIn(unplugged, stageOf);
  };
}

/** null where too few hosts are leaves for it to save any walk. */
function askLeavesLate(
  hosts: readonly LaidHost[],
  segments: readonly Segment[],
  varying: readonly number[],
): Layout | null {
  const leaves = varying.length < 2 ? [] : findLeaves(hosts, segments, varying);
  if (leaves.length === 0) return null;
  const askAll = cacheLayer2(hosts, segments, varying);
  const others = new Set(varying);
  for (const { host } of leaves) others.delete(host);
  const known = new Map<string, Trunk | null>();
  return (stageOf) => {
    const trunk = cached(known, [...others].map(stageOf).join(), () => {
      const states = hosts.flatMap(({ stages }, host) => stages[others.has(host) ? stageOf(host) : 0] ?? []);
      return buildTrunk(states, segments, leaves);
    });
    return trunk === null ? askAll(stageOf) : hangLeaves(trunk, stageOf);
  };
}

function cacheLayer2(
  hosts: readonly LaidHost[],
  segments: readonly Segment[],
  varying: readonly number[],
): Layout {
  const known = new Map<string, Layer2>();
  const isVarying = new Set(varying);
  return (stageOf) => {
    const key = varying.map(stageOf).join();
    const found = known.get(key);
    if (found !== undefined) return found;
    const states = hosts.flatMap(
      (host, index) => host.stages[isVarying.has(index) ? stageOf(index) : 0] ?? [],
    );
    const built = shareLayer2(states, segments);
    known.set(key, built);
    return built;
  };
}
