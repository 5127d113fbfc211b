import { type Flow, type HostId, type Snapshot, snapshotIn } from "#model/index.js";
import { quoted } from "#model/text/index.js";
import { formatFlow } from "#simulate/dataplane/index.js";
import { followHost } from "./moving-hosts.js";
import type { BrokenFlow } from "./plan-outcome.js";
import { type EndVerdicts, isDelivered, isLost, type RatedChange } from "./rate-flows.js";
import { familiesOf } from "./rate-measured.js";

/** Explains why a flow to an outside address counts as broken, although it was not explicitly requested. */
const OUTSIDE_LOSSES = {
  route: "the host loses its route to networks outside the fleet; this address is an example",
  replies: "the router has no route to or from the host's source address; this address is an example",
  filter: "a firewall rule drops traffic to this network; this address is an example",
};

/** Why a change with flows of `findUnknownFlows` is not proved. */
export const UNKNOWN_FLOWS = "Some traffic depends on settings that are not modelled.";

/**
 * Finds the flows that:
 * - work before and not after, go to an address that is still owned, and are not exempted by an invariant;
 * - end up violating an invariant;
 * - loop after and not before;
 * - leave the fleet, and lose their route or their replies, or are newly dropped by a rule;
 * - go to a host that is unreachable at all of its final addresses.
 */
export function findBrokenFlows(rated: RatedChange, target: Snapshot): readonly BrokenFlow[] {
  return familiesOf(rated).flatMap(([family, own]) => findBrokenIn(own, snapshotIn(target, family)));
}

/** Whether a flow's outcome is known both before and after the change. */
export function isCertain({ before, after }: BrokenFlow): boolean {
  return !before.includes("unknown") && !after.includes("unknown");
}

function lossOf(exits: EndVerdicts["exits"]): keyof typeof OUTSIDE_LOSSES | null {
  if (exits?.losesRoute) return "route";
  if (exits?.getsFiltered) return "filter";
  return exits?.losesReplies ? "replies" : null;
}

function findBrokenIn(rated: RatedChange, target: Snapshot): readonly BrokenFlow[] {
  const owned = new Set(
    [...target.hosts.values()].flatMap((host) => host.addresses.map((address) => address.ip)),
  );
  const isThere = ({ to, pod, isService }: Flow): boolean =>
    isService === true || owned.has(to) || (pod !== undefined && rated.outside.includes(to));
  const toAddresses = rated.kinds.flatMap(({ flow }): readonly BrokenFlow[] => {
    const { stated } = rated.rate(flow);
    const ends = rated.verdicts(flow);
    const desired = desiredAtEnd(rated, flow, isThere(flow));
    if (ends === null || isKept(ends, desired, stated !== null)) return [];
    const { before, after, exits } = ends;
    const broken = { ...nameFlow(flow, rated), before, after, why: null };
    if (stated !== null) return [{ ...broken, why: rated.invariantOf(flow)?.why ?? null }];
    const outsideLoss = lossOf(exits);
    if (outsideLoss === null) return [broken];
    return [{ ...broken, why: OUTSIDE_LOSSES[outsideLoss], outsideLoss }];
  });
  return [...toAddresses, ...findUnreachedHosts(rated).filter(({ after }) => !after.includes("unknown"))];
}

function desiredAtEnd(rated: RatedChange, flow: Flow, isThere: boolean): "delivered" | "lost" | "free" {
  const { worksBefore, stated } = rated.rate(flow);
  if (stated === null) return worksBefore && isThere ? "delivered" : "free";
  // An invariant about a host does not apply to an address that the host gives up.
  const isGone = !isThere && rated.moves.byOldIp.has(flow.to);
  return stated === "delivered" && isGone && rated.invariantOf(flow)?.to.kind !== "prefix" ? "free" : stated;
}

function findUnreachedHosts(rated: RatedChange): readonly BrokenFlow[] {
  if (rated.moves.byOldIp.size === 0) return [];
  return rated.kinds.flatMap((kind) => {
    const found = followHost(rated, kind.flow);
    if (found === null || isDelivered(found.after)) return [];
    const { flow, after, successor } = found;
    const { rule } = nameFlow(successor, rated);
    const why = after.includes("unknown") ? sayDoubt(successor, rule, rated) : null;
    return [
      { ...formatFlow(flow), ...(rule === undefined ? {} : { rule }), before: ["delivered"], after, why },
    ];
  });
}

function isKept(
  { before, after, exits }: EndVerdicts,
  desired: "delivered" | "lost" | "free",
  isStated: boolean,
): boolean {
  if (after.includes("loop") && !before.includes("loop")) return false;
  if (!isStated && lossOf(exits) !== null) return false;
  if (desired === "free") return true;
  return desired === "delivered" ? isDelivered(after) : isLost(after);
}

/** Flows whose outcome is unknown before or after the change. A plan that depends on them is not proved. */
export function findUnknownFlows(rated: RatedChange): readonly BrokenFlow[] {
  return familiesOf(rated).flatMap(([, own]) => findUnknownIn(own));
}

function findUnknownIn(rated: RatedChange): readonly BrokenFlow[] {
  const toAddresses = findUnknownAddresses(rated);
  // Unknown flows to addresses, if there are any, explain the cause better.
  return toAddresses.length > 0
    ? toAddresses
    : findUnreachedHosts(rated).filter(({ after }) => after.includes("unknown"));
}

function findUnknownAddresses(rated: RatedChange): readonly BrokenFlow[] {
  return rated.kinds.flatMap(({ flow }) => {
    const ends = rated.verdicts(flow);
    if (ends === null || rated.rate(flow).stated === "free") return [];
    const { before, after, unread, touchedBy, exits } = ends;
    const isUnknown = [...before, ...after].includes("unknown");
    // Outside addresses never reply, but a new firewall on the path still matters.
    const isCutOff = exits !== null && unread.length > 0;
    const isBroken = !isDelivered(before) && !before.includes("unknown") && !isCutOff;
    if (!isUnknown || isBroken) return [];
    const cause = touchedBy === undefined ? sayUnread(unread, rated) : sayUnexplained(touchedBy);
    const why = isCutOff ? `${cause}; this address is an example of those outside the fleet` : cause;
    const named = nameFlow(flow, rated);
    return [{ ...named, before, after, why: why ?? sayDoubt(flow, named.rule, rated) }];
  });
}

/** The reason of the walk, unless the flow's `rule` has it already. */
function sayDoubt(flow: Flow, rule: string | undefined, { doubtOf }: RatedChange): string | null {
  const doubt = doubtOf(flow);
  return doubt === null || rule?.includes(doubt) === true ? null : doubt;
}

function sayUnexplained(host: HostId): string {
  return `the traffic works when measured, but the model has no path for it, and \`${host}\` would route it differently; add the device that carries it to the fleet file`;
}

function sayUnread(unread: readonly HostId[], { alike }: RatedChange): string | null {
  if (unread.length === 0) return null;
  const hosts = quoted(unread);
  const [issue] = alike.staged.flatMap(({ id, stages }) =>
    unread.includes(id) ? (stages[0]?.filter?.issue ?? []) : [],
  );
  const lack =
    issue === undefined
      ? "the rules that it would match are not modelled"
      : `its rules were not read (${issue.message.replace(/\.$/, "")})`;
  return `the firewall on ${hosts} would see this traffic differently, and ${lack}`;
}

function nameFlow(flow: Flow, { ruleOf }: RatedChange): Omit<BrokenFlow, "before" | "after" | "why"> {
  const rule = ruleOf(flow);
  return { ...formatFlow(flow), ...(rule === null ? {} : { rule }) };
}
