import {
  type FlowKey,
  type FlowKind,
  judgeFlow,
  packetsOf,
  type Verdict,
  type World,
} from "#dataplane/index.js";
import type { Flow, HostId } from "#model/index.js";
import { buildReach, type Reach, type Relation } from "#prove/index.js";

/** Judges single flows; where few hosts are alike, all senders of a destination at once before that. */
export function buildEndJudge(
  kinds: readonly FlowKind<true>[],
  relation: Relation | null,
): (world: World, kind: FlowKind<true>) => readonly Verdict[] {
  const reaches = new Map<World, Reach>();
  return (world, { key }) => {
    if (kinds.length >= world.hosts.length && key.pod === undefined) {
      const reach = reaches.get(world) ?? buildReach(world);
      reaches.set(world, reach);
      if (reach.isDelivered(key)) return ["delivered"];
    }
    return relation?.judge(world, key) ?? judgeFlow(world, key, false).verdicts;
  };
}

/** The hosts whose packet filters would have to be read before it is known what becomes of a flow in these worlds. */
export function findUnread(
  relation: Relation | null,
  worlds: readonly World[],
  key: FlowKey,
): readonly HostId[] {
  const hosts = worlds.flatMap((end) =>
    (relation?.findUnread(end, key) ?? []).flatMap((host) => end.hosts[host]?.id ?? []),
  );
  return [...new Set(hosts)];
}

/** The host and rule that drop a flow in one of these worlds, or what is not known of rules on its way; null where it is no matter of rules. */
export function findRule(worlds: readonly World[], flow: Flow): string | null {
  for (const world of worlds.filter(({ hasRules }) => hasRules)) {
    const key = { host: world.indexOf.get(flow.from) ?? 0, to: flow.to, ...packetsOf(flow) };
    const { hops, reasons } = judgeFlow(world, key, true);
    const drop = hops.findLast(({ decision, filter }) => decision === "drop" && filter !== undefined);
    if (reasons?.[0] !== undefined) return reasons.join("; ");
    if (drop !== undefined) return `${drop.host}: ${drop.rule}: ${drop.why}`;
  }
  return null;
}
