import { fixedAddresses, grouped, type HostId, type Snapshot, snapshotIn } from "#model/index.js";
import { familyOf, formatIp, IPV4, IPV6, type Ip, parseIp } from "#model/ip/index.js";
import { sentence } from "#model/text/index.js";
import { type BrokenFlow, isLost, keepFilters } from "#plan/planner/index.js";
import {
  evaluateFlow,
  type FlowResult,
  packetsOf,
  topologyOf,
  type Verdict,
} from "#simulate/dataplane/index.js";
import { explainDrop } from "./drop-cause.js";
import type { DropCause, RefusedChange } from "./dropped-flow.js";

/** One reason why flows fail or are unknown. */
export interface RefusalCause extends DropCause {
  /** Other hosts with the same fault. */
  readonly others: readonly HostId[];
  readonly flows: readonly [BrokenFlow, ...BrokenFlow[]];
}

/** Groups flows by where and why their packets are dropped in the desired state. The cause with the most flows comes first. */
export function findRefusalCauses(
  flows: readonly BrokenFlow[],
  given: RefusedChange | undefined,
): readonly RefusalCause[] {
  const change = given && { ...given, after: given.reloaded ?? keepFilters(given.before, given.after) };
  const explained = flows.map((flow) => ({
    flow,
    cause: (change && flow.fix === undefined ? traceCause(flow, change) : null) ?? statedCause(flow),
  }));
  return grouped(explained, ({ cause }) => cause.key)
    .map(([first, ...rest]): RefusalCause => {
      const hosts = [first, ...rest].flatMap(({ cause }) => cause.host ?? []);
      // A host's connections say nothing of like hosts.
      const labels = new Set(first.flow.waiver ? [] : hosts.map((host) => change?.labels?.get(host)));
      const alike = [...(change?.labels ?? [])].flatMap(([host, label]) => (labels.has(label) ? host : []));
      const others = [...new Set([...hosts, ...alike])].filter((host) => host !== first.cause.host);
      const source = first.cause.source && change?.placeOf(first.cause.source);
      return { ...first.cause, source, others, flows: [first.flow, ...rest.map(({ flow }) => flow)] };
    })
    .sort((a, b) => b.flows.length - a.flows.length);
}

/** Enough to find the causes; a full matrix of a large fleet takes too long. */
const MAX_SENDERS = 16;
const MAX_FLOWS_EACH = 32;

/** Pings that work now and fail afterwards, for a change that a check refused before any flow was rated. `suspects` are asked first. */
export function sampleLostFlows(
  { before, after }: RefusedChange,
  suspects: readonly HostId[],
): readonly BrokenFlow[] {
  const targets = [...after.hosts.values()].flatMap((host) =>
    fixedAddresses(host).flatMap(({ ip, scope }) => (scope === "global" ? ip : [])),
  );
  const verdictIn = (state: Snapshot, from: HostId, to: Ip): Verdict => {
    const { world } = topologyOf(snapshotIn(state, familyOf(to)));
    const host = world.indexOf.get(from);
    return host === undefined ? "unknown" : evaluateFlow(world, { host, to }, false).verdict;
  };
  return [...new Set([...suspects, ...after.hosts.keys()])].slice(0, MAX_SENDERS).flatMap((from) =>
    targets
      .flatMap((to): readonly BrokenFlow[] => {
        const verdict = verdictIn(after, from, to);
        if (!isLost([verdict]) || verdictIn(before, from, to) !== "delivered") return [];
        return [{ from, to: formatIp(to), before: ["delivered"], after: [verdict], why: null }];
      })
      .slice(0, MAX_FLOWS_EACH),
  );
}

function traceCause(flow: BrokenFlow, given: RefusedChange): DropCause | null {
  if (flow.guest !== undefined || flow.outsideLoss === "replies" || flow.after.includes("unknown"))
    return null;
  const family = flow.to.includes(":") ? IPV6 : IPV4;
  const change = {
    ...given,
    before: snapshotIn(given.before, family),
    after: snapshotIn(given.after, family),
  };
  const traced = trace(flow, change.after);
  if (traced === null) return null;
  if (traced.verdict === "loop") return explainLoop(traced);
  const drop = traced.hops.findLast(({ decision }) => decision === "drop");
  return drop === undefined || traced.verdict === "delivered"
    ? null
    : explainDrop({ flow, traced, drop, ...change });
}

function trace({ from, to, pod, follows, ...packets }: BrokenFlow, state: Snapshot): FlowResult | null {
  const { world } = topologyOf(state);
  const [host, address] = [world.indexOf.get(from), parseIp(follows?.addresses.at(-1) ?? to)];
  if (host === undefined || address === null) return null;
  const source = parseIp(pod ?? "");
  return evaluateFlow(
    world,
    { host, to: address, ...packetsOf(packets), ...(source !== null && { pod: source }) },
    true,
  );
}

function explainLoop({ from, path, back }: FlowResult): DropCause {
  const way = back.length > 0 ? back : path;
  const hosts = [...new Set(way.slice(way.indexOf(way.at(-1) ?? from)))].sort();
  return {
    key: `loop ${hosts}`,
    text: `Packets loop between ${hosts.join(" and ")}.`,
    fix: "Correct the route on one of these hosts.",
  };
}

/** The reason that the planner gave, for flows that no simulated drop explains. */
function statedCause({ from, port, waiver, guest, rule, why, fix, before, after }: BrokenFlow): DropCause {
  const key = `${rule} ${why}`;
  if (fix !== undefined && waiver !== undefined && port !== undefined)
    return { key: `${waiver} ${port.protocol} ${port.number}`, host: from, text: sentence(why ?? ""), fix };
  if (fix !== undefined) return { key, text: sentence(why ?? ""), fix };
  if (guest !== undefined)
    return {
      key,
      host: from,
      text: `On \`${from}\`, ${why}.`,
      fix: "Keep what the guests use, or move or stop them first.",
    };
  const text = [rule ?? [], why ?? []].flat().map(sentence).join(" ");
  if ([...before, ...after].includes("unknown"))
    return { key, text: text || "Part of the path is not modelled." };
  if (after.every((verdict) => verdict === "delivered"))
    return {
      key,
      text: `Traffic gets through that an invariant requires to be blocked. ${text}`,
      fix: "Keep it blocked, or change the invariant in the fleet file.",
    };
  return { key, text: text || "The commands leave a state in which these packets are lost." };
}
