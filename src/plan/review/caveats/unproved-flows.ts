import { type Flow, groupBy, hostId, type Snapshot } from "#model/index.js";
import { type Family, IPV4, IPV6, parseIp } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import {
  buildWorldIn,
  type ExpectedFlow,
  type FlowReach,
  findReach,
  stagedIn,
  stageHosts,
} from "#plan/planner/index.js";
import type { HostChange } from "#plan/search/index.js";
import { findUnstatedExit, findUnstatedFlows } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

interface StagedEnds {
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
}

/** The fields that a plan file also stores. */
type Line = Pick<ExpectedFlow, "to" | "during"> & { readonly from: string };

/** Names the tunnels and other sites whose traffic a proved plan can affect and has left out. */
export function findUnprovedFlows({
  change,
  phases,
}: {
  readonly change: StagedEnds;
  readonly phases: readonly { readonly expected: readonly Line[]; readonly expectedIpv6?: readonly Line[] }[];
}): readonly Caveat[] {
  const affected = listAffected(change, phases[0]?.expected ?? [], IPV4);
  const ofIpv6 = listAffected(change, phases[0]?.expectedIpv6 ?? [], IPV6);
  if (affected.length + ofIpv6.length === 0) return [];
  const world = buildWorldIn(change.before, IPV4);
  const isUnasked = findUnstatedFlows(stageHosts(change.before, []), change.before.segments);
  const asked = affected.filter((flow) => !isUnasked(flow));
  const tunnels = [...asked, ...ofIpv6].flatMap(({ reach }) => (reach.kind === "tunnel" ? reach : []));
  const exits = asked.flatMap((flow) =>
    flow.reach.kind === "flow" ? (findUnstatedExit(world, flow) ?? []) : [],
  );
  return [
    ...[...groupBy(tunnels, ({ tunnel }) => tunnel)].map(([tunnel, ends]) =>
      caveat.tunnel(tunnel, [...new Set(ends.map(({ host }) => host))]),
    ),
    ...(exits.length === 0 ? [] : [caveat.unstatedRoutes([...new Set(exits)])]),
  ];
}

/** The unknown flows of a matrix that the change can affect. */
export function listAffected(
  { before, changes }: StagedEnds,
  lines: readonly Line[],
  family: Family,
): readonly (Flow & { readonly reach: FlowReach })[] {
  const unknown = lines.filter(({ during }) => during.includes("unknown"));
  if (unknown.length === 0) return [];
  const reachOf = findReach(stagedIn(stageHosts(before, changes), family), before.segments);
  return unknown.flatMap((line) => {
    const to = parseIp(line.to);
    if (to === null) return [];
    const flow = { from: hostId(line.from), to };
    const reach = reachOf(flow);
    return reach.kind === "none" ? [] : { ...flow, reach };
  });
}
