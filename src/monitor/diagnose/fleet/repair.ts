import {
  applyOperation,
  err,
  grouped,
  type Host,
  type HostId,
  hostId,
  type Invariant,
  isUnread,
  type Operation,
  ok,
  type Result,
} from "#model/index.js";
import { formatIp, hostPrefix, type Ip, parseIp, parseIpPrefix } from "#model/ip/index.js";
import { few } from "#model/text/index.js";
import { type BrokenFlow, type PlanOutcome, planIntent } from "#plan/planner/index.js";
import { checkChange } from "#plan/review/index.js";
import { findSafeOrder, listDoubtedFlows } from "#plan/safety/index.js";
import { changeBetween, type Network, type OpenedChange } from "#simulate/boot/index.js";
import { withoutPods } from "#simulate/live/index.js";
import { type FixStep, fixed, type Hypothesis } from "../hypotheses/hypothesis.js";

/** Commands that undo faults, and what the planner says about them. */
export interface TestedRepair extends Searched {
  readonly before: Network;
  readonly after: Network;
  /** In the proved order, if there is one. */
  readonly steps: readonly RepairStep[];
}

/** What one host does, and its state before that. */
export interface RepairStep extends FixStep {
  readonly start: Host;
}

interface Searched {
  readonly outcome: PlanOutcome;
  readonly invariants: readonly Invariant[];
  /** The traffic that the proof leaves out, as a clause; null if there is none. */
  readonly gap: string | null;
}

const SOURCE = { file: "way-out.yaml", line: 1, column: 1 };

/** Tests the commands of these faults together. Fails, with the reason, if the model knows that they do harm. */
export function findRepair(found: Network, faults: readonly Hypothesis[]): Result<TestedRepair, string> {
  const mend = faults.flatMap((fault) => fault.mend ?? []);
  // The measurement describes the current network, not the future one.
  const { measurement: _, ...rest } = found;
  const before = { ...rest, snapshot: withoutPods(found.snapshot) };
  const after = { ...before, snapshot: fixed(before.snapshot, { mend }) };
  const own = grouped(mend, ({ host }) => host).flatMap((same): readonly RepairStep[] => {
    const start = before.snapshot.hosts.get(same[0].host);
    const all = same.flatMap(({ operations }) => operations);
    return start === undefined ? [] : [{ host: start.id, start, operations: keepAccepted(start, all) }];
  });
  const lost = own.find(({ start }) => isUnread(start));
  if (lost !== undefined) return err(`The fix must run on \`${lost.host}\`, which was not reached.`);
  const stuck = own.find(({ operations }) => operations.length === 0);
  if (stuck !== undefined) return err(`The kernel on \`${stuck.host}\` would refuse the obvious fix.`);
  // One fault may hide a part of another, which then has a new message but is not new.
  const [error] = checkChange(before, after, ({ rule, host }) => `${rule} ${host}`).newErrors;
  if (error !== undefined)
    return err(`The obvious fix would cause a new \`${error.rule}\` error in \`pointsman check\`.`);
  const searched = search(before, after, faults);
  const [broken] = searched.outcome.kind === "refused" ? searched.outcome.broken : [];
  if (broken !== undefined)
    return err(`The obvious fix would break the traffic from \`${broken.from}\` to \`${broken.to}\`.`);
  if (searched.outcome.kind === "refused" || searched.outcome.kind === "impossible")
    return err("No order of the required commands could be proved safe.");
  return ok({ ...searched, before, after, steps: orderSteps(searched.outcome, own) });
}

/** Two faults may call for the same command. */
function keepAccepted(start: Host, operations: readonly Operation[]): readonly Operation[] {
  let host = start;
  return operations.filter((operation) => {
    const applied = applyOperation(host, operation);
    if (applied.ok) host = applied.value;
    return applied.ok;
  });
}

function search(before: Network, after: Network, faults: readonly Hypothesis[]): Searched {
  const change = changeBetween(before, after);
  const intent = planIntent(change);
  const plan = (invariants: readonly Invariant[], gap: string | null): Searched =>
    searchPastDoubts(change, invariants, gap === null ? [] : [gap]);
  const disputed = faults.flatMap((fault) => fault.disputed ?? []);
  if (disputed.length > 0)
    return plan(
      [...disputed.map(exemptAddress), ...intent.invariants],
      `traffic to ${disputed.map(formatIp).join(", ")} may be interrupted briefly`,
    );
  const strict = plan(intent.invariants, null);
  const shared = faults.flatMap(({ hosts, parts }) => (parts === undefined ? [] : exemptPairs(hosts)));
  if (strict.outcome.kind !== "impossible" || shared.length === 0) return strict;
  // The final state is safe, but hosts with the same wrong value disagree while only some are fixed.
  return plan(
    [...intent.invariants, ...shared],
    "traffic between these hosts may be interrupted until the last command has run",
  );
}

/** One search may doubt a router, the next the connections at the target, and the third those in between. */
const ROUNDS_OF_DOUBT = 3;

/** A fix moves traffic on purpose, often during an outage. So only a certain loss refuses it, and what may be lost is named. */
function searchPastDoubts(
  ends: OpenedChange,
  stated: readonly Invariant[],
  gaps: readonly string[],
): Searched {
  const doubted: BrokenFlow[] = [];
  for (let round = 0; ; round += 1) {
    const invariants = [...doubted.flatMap(exemptFlow), ...stated];
    const intent = { ...planIntent(ends), invariants };
    const order = findSafeOrder(ends, intent, { strategy: "live", helpers: [] });
    const more = round < ROUNDS_OF_DOUBT ? listDoubtedFlows(ends, intent, order) : [];
    if (more.length === 0) {
      const all = [...gaps, ...describeDoubted(doubted)];
      return { outcome: order.outcome, invariants, gap: all.length === 0 ? null : all.join(", and ") };
    }
    doubted.push(...more);
  }
}

function describeDoubted(flows: readonly BrokenFlow[]): readonly string[] {
  const peers = [...new Set(flows.map(({ to }) => to))];
  return peers.length === 0 ? [] : [`traffic to ${few(peers)} takes another way and may be lost`];
}

function exemptFlow({ from, to }: BrokenFlow): readonly Invariant[] {
  const address = parseIp(to);
  const prefix = address === null ? parseIpPrefix(to) : hostPrefix(address);
  if (prefix === null) return [];
  const flow = { from: { kind: "host", host: hostId(from) }, to: { kind: "prefix", prefix } } as const;
  return [{ ...flow, expect: "free", why: "The fix gives it another way.", source: SOURCE }];
}

function exemptAddress(address: Ip): Invariant {
  const to = { kind: "prefix", prefix: hostPrefix(address) } as const;
  return { from: { kind: "any" }, to, expect: "free", why: "Two hosts have the address.", source: SOURCE };
}

function exemptPairs(hosts: readonly HostId[]): readonly Invariant[] {
  const ends = hosts.map((host) => ({ kind: "host", host }) as const);
  const why = "Both hosts have the fault.";
  return ends.flatMap((from) =>
    ends.map((to): Invariant => ({ from, to, expect: "free", why, source: SOURCE })),
  );
}

function orderSteps(outcome: PlanOutcome, own: readonly RepairStep[]): readonly RepairStep[] {
  // One setting is one step. A plan also writes out all that the kernel changes with it.
  const [only, ...more] = own.flatMap(({ operations }) => operations);
  if (
    outcome.kind !== "proved" ||
    ((only?.kind === "ipv6" ? only.operation : only)?.kind === "sysctl" && more.length === 0)
  )
    return own;
  const planned = outcome.phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ host, fromStage, toStage }) => {
      const { stages = [], operations = [] } =
        outcome.change.changes.find((each) => each.host === host) ?? {};
      const start = stages[fromStage];
      return start === undefined ? [] : [{ host, start, operations: operations.slice(fromStage, toStage) }];
    });
  // A plan cannot express entries that hosts have learnt.
  return [...planned, ...own.filter(({ host }) => !planned.some((step) => step.host === host))];
}
