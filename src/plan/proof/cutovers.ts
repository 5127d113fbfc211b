import type { Requirement } from "#model/index.js";
import type { FlowKey, FlowKind, FlowOutcome, Walk, World } from "#simulate/dataplane/index.js";

/**
 * Whether a cutover explains the outcome. A host's gap may lose any packet that needs the host. But it does not excuse a loop or an
 * unknown between other hosts, as when its bridge has two uplinks for a moment.
 */
export function isInGap({ world, support, stageOf }: Walk, { to }: FlowKey, outcome: FlowOutcome): boolean {
  const { verdict, path, back } = outcome;
  const isCutOff = (host: number): boolean =>
    world.hosts[host]?.stages[stageOf[host] ?? 0]?.host.isInCutover === true;
  const cutOff = support.filter(isCutOff);
  if (verdict !== "loop" && verdict !== "unknown") return cutOff.length > 0;
  return [...path, ...back, ...(world.owners.get(to) ?? [])].some((host) => cutOff.includes(host));
}

/** Two views of a world in which an end of a flow has a cutover. */
interface AroundGaps {
  /** The ends are never in their cutovers. */
  readonly outside: World;
  /** All states, but walks begin in the middle of the cutovers, where a loss is most likely. */
  readonly lossFirst: World;
}

/** Returns null if no end of the flow has a cutover. */
export function viewAroundGaps(world: World, { key, demand }: FlowKind<Requirement>): AroundGaps | null {
  const exits = typeof demand === "string" ? [] : demand.exits;
  const targets =
    world.owners.get(key.to) ??
    exits.flatMap((exit) => (exit === "self" ? [] : (world.indexOf.get(exit) ?? [])));
  let [outside, lossFirst] = [world.hosts, world.hosts];
  for (const end of new Set([key.host, ...targets])) {
    const own = world.hosts[end];
    if (own === undefined || !own.stages.some(({ host }) => host.isInCutover)) continue;
    const all = [...own.stages.keys()];
    const only = all.filter((stage) => !own.stages[stage]?.host.isInCutover);
    outside = outside.with(end, { ...own, only });
    lossFirst = lossFirst.with(end, {
      ...own,
      only: all.map((stage) => (stage + (all.length >> 1)) % all.length),
    });
  }
  return outside === world.hosts
    ? null
    : { outside: { ...world, hosts: outside }, lossFirst: { ...world, hosts: lossFirst } };
}
