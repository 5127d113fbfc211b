import type { RunProgram } from "#apply/engine/index.js";
import {
  distinctBy,
  err,
  type Failure,
  type Host,
  type HostId,
  ok,
  type Result,
  type Snapshot,
  viewOf,
  withView,
} from "#model/index.js";
import { FAMILIES, type Family, formatIp, IPV4, parseIp } from "#model/ip/index.js";
import { type Cell, nameOfCell } from "#model/probes/index.js";
import { openingStepsOf, provesIpv6 } from "#plan/file/index.js";
import type { BrokenFlow } from "#plan/planner/index.js";
import { checkOrder, type OrderCheck, orderOf } from "#plan/safety/index.js";
import { describePackets, evaluateFlow } from "#simulate/dataplane/index.js";
import { buildWorlds, expectCells } from "../program/expected-cells.js";
import { mapGates } from "../program/gates.js";
import { afterManualSteps } from "../program/manual-steps.js";
import { openMeasured } from "../program/measured-cells.js";
import { say } from "../program/messages.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import type { PreflightFinding } from "./checks/check.js";
import { failed, nameOf, warning } from "./checks/finding.js";

interface Evaluated {
  readonly ready: ReadyPlan;
  readonly program: RunProgram;
  /** Why the plan is neither proved nor refuted under these rules. */
  readonly ofFirewalls?: readonly PreflightFinding[];
}

/** What a part of the proof has against the plan, as clauses. */
interface Objections {
  readonly problems: readonly string[];
  readonly doubts: readonly Doubt[];
}

interface Doubt {
  /** The host on which the model stops, or else the sender or the phase. */
  readonly subject: string;
  readonly why: string;
}

const NONE: Objections = { problems: [], doubts: [] };

/**
 * Re-evaluates a plan under the hosts' current rules: those it was made with may be gone, have come from files, or never have been
 * inspected. The plan is proved again with them, and its gates expect their results. Anything they leave unknown is an
 * objection, as it would be to a new plan. A host whose firewall the plan opens first keeps the plan's rules from then on.
 */
export function evaluateLiveFilters(given: Evaluated, live: Snapshot): Result<Evaluated, Failure> {
  const { plan } = given.ready;
  const opened = new Set(openingStepsOf(plan).map(({ host }) => host));
  const others = new Map([...live.hosts].filter(([id]) => !opened.has(id)));
  const ready = withRulesOf({ ...live, hosts: others }, given.ready);
  if (ready === given.ready && opened.size === 0) return ok(given);
  const { problems, doubts } = ready === given.ready ? NONE : proveAgain(ready);
  if (problems.length > 0) return err(say.otherRules(problems));
  const [unopened] = opened.size === 0 ? ready.states : withRulesOf(live, given.ready).states;
  const program = mapGates(given.program, ({ kind, phase, cells }) => {
    if (kind === "manual") return expectAgain(cells, afterManualSteps(ready, phase - 1));
    if (phase === 0) return expectAgain(cells, unopened);
    const expected = expectAgain(cells, ready.states[phase] ?? ready.states.at(-1));
    const isHalfOpen = phase < (plan.guarded?.first?.length ?? 0);
    return isHalfOpen ? keepAgreed(expected, expectAgain(cells, unopened)) : expected;
  });
  const ofFirewalls = distinctBy(doubts, ({ subject }) => subject).map(({ subject, why }) =>
    // A fix is for a network that is broken already.
    plan.fix === undefined
      ? failed(say.unprovedUnderRules(why), say.unprovedHint, nameOf("unmodelled-rule", subject))
      : warning(say.unprovedUnderRules(why), ""),
  );
  return ok({ ready, program: openMeasured(program, ready), ofFirewalls });
}

/** Expects nothing of the cells for which the two lists expect different things. */
function keepAgreed(cells: readonly Cell[], others: readonly Cell[]): readonly Cell[] {
  return cells.map((cell, index) =>
    cell.expected === others[index]?.expected ? cell : { ...cell, expected: "any" },
  );
}

/** If the rules cannot be read now, the plan's are kept. */
function withRulesOf(live: Snapshot, ready: ReadyPlan): ReadyPlan {
  const [first, ...later] = ready.states;
  const rulesOf = (id: HostId, family: Family): Pick<Host, "firewall"> | null => {
    const [now, planned] = [live.hosts.get(id), first.hosts.get(id)].map((host) =>
      family === IPV4 ? host : host?.ipv6,
    );
    if (now === undefined || planned === undefined || now.filter !== undefined) return null;
    if (now.firewall !== undefined) return { firewall: now.firewall };
    return planned.firewall === undefined ? null : {};
  };
  const families = provesIpv6(ready.plan) ? FAMILIES : [IPV4];
  if (![...first.hosts.keys()].some((id) => families.some((family) => rulesOf(id, family)))) return ready;
  const swap = (host: Host): Host =>
    families.reduce((now, family) => {
      const { firewall: _, filter: __, ...rest } = viewOf(now, family);
      const rules = rulesOf(host.id, family);
      return rules === null ? now : withView(now, { ...rest, ...rules });
    }, host);
  const swapAll = (state: Snapshot): Snapshot => ({
    ...state,
    hosts: new Map([...state.hosts].map(([id, host]) => [id, swap(host)])),
  });
  return {
    ...ready,
    ends: { before: swapAll(ready.ends.before), after: swapAll(ready.ends.after) },
    states: [swapAll(first), ...later.map(swapAll)],
    changes: new Map(
      [...ready.changes].map(([id, change]) => [id, { ...change, stages: change.stages.map(swap) }]),
    ),
  };
}

function proveAgain({ plan, states, phases, changes }: ReadyPlan): Objections {
  const ends = { before: states[0], after: states.at(-1) ?? states[0] };
  const found: Objections[] = [];
  for (const check of checkOrder(orderOf(plan, { ...ends, changes: [...changes.values()], phases }))) {
    const objections = check.kind === "ends" ? judgeEnds(check, ends.after) : judgePhase(check);
    // A flow that the target loses fails in the last phase too.
    if (check.kind === "ends" && objections.problems.length > 0) return objections;
    found.push(objections);
  }
  return {
    problems: [...new Set(found.flatMap(({ problems }) => problems))],
    doubts: found.flatMap(({ doubts }) => doubts),
  };
}

function judgeEnds({ broken, unknown }: Extract<OrderCheck, { kind: "ends" }>, end: Snapshot): Objections {
  const lost = broken.filter(
    (flow) =>
      (!flow.after.includes("unknown") && String(flow.before) !== String(flow.after)) ||
      flow.outsideLoss === "filter",
  );
  const unsure = [...unknown, ...broken.filter(({ after }) => after.includes("unknown"))];
  return {
    problems: lost.map((flow) =>
      say.brokenByRules(
        `\`${flow.from}\` to \`${flow.to}\`${describePackets(flow)}`,
        "after the change",
        flow.rule,
      ),
    ),
    doubts: unsure.map((flow) => ({
      subject: findUnknownHost(flow, end),
      why: say.meetsUnknownRule(flow.from, flow.to),
    })),
  };
}

function findUnknownHost({ from, to, port, size }: BrokenFlow, state: Snapshot): string {
  const ip = parseIp(to);
  const world = ip === null ? null : buildWorlds(state)(ip);
  const host = world?.indexOf.get(from);
  if (ip === null || world === null || host === undefined) return from;
  const { hops } = evaluateFlow(world, { host, to: ip, ...(port && { port }), ...(size && { size }) }, true);
  return hops.find(({ decision }) => decision === "unknown")?.host ?? from;
}

function judgePhase({ phase, answer }: Exclude<OrderCheck, { kind: "ends" }>): Objections {
  if (answer.kind === "proved") return NONE;
  if (answer.kind === "gave-up")
    return { ...NONE, doubts: [{ subject: `phase-${phase + 1}`, why: say.tooManyStates(phase + 1) }] };
  const { flow, hops } = answer.witness;
  if (answer.kind === "unknown") {
    const subject = hops.find(({ decision }) => decision === "unknown")?.host ?? flow.from;
    return { ...NONE, doubts: [{ subject, why: say.meetsUnknownRule(flow.from, formatIp(flow.to)) }] };
  }
  const last = hops.at(-1);
  const problem = say.brokenByRules(
    `\`${flow.from}\` to \`${formatIp(flow.to)}\`${describePackets(flow)}`,
    `in phase ${phase + 1}`,
    last && `${last.host}: ${last.rule}`,
  );
  return { ...NONE, problems: [problem] };
}

function expectAgain(cells: readonly Cell[], state: Snapshot | undefined): readonly Cell[] {
  const pairs = cells.flatMap(({ from, to }) =>
    [parseIp(to) ?? []].flat().map((address) => ({ from, to: address })),
  );
  const known = (state === undefined ? [] : expectCells(state, pairs)).filter(
    ({ expected }) => expected !== "any",
  );
  const byName = new Map(known.map((cell) => [nameOfCell(cell), cell]));
  return cells.map((cell) => byName.get(nameOfCell(cell)) ?? cell);
}
