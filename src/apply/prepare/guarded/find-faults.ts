import { describeReadings } from "#apply/engine/index.js";
import { buildCheckInput, type Finding, nameOfFinding, runChecks } from "#checks/index.js";
import { attempt, grouped, type HostId, ok, type Snapshot } from "#model/index.js";
import { type Ip, parseIp } from "#model/ip/index.js";
import type { VrrpInstance } from "#model/pools/index.js";
import { type Cell, readCellTarget } from "#model/probes/index.js";
import { buildStraightEvaluator, isDelivered, isLost } from "#plan/planner/index.js";
import { type FindStated, mayStop } from "#plan/review/index.js";
import { evaluateFlow, type FlowResult, type World } from "#simulate/dataplane/index.js";
import { buildWorlds } from "../program/expected-cells.js";
import { say } from "./messages.js";

/** What is known once the hosts of a guarded phase have been read. */
export interface Lesson {
  readonly before: Snapshot;
  readonly now: Snapshot;
  /** With the effect carried to the hosts that will do the same; `now` itself if there are none. */
  readonly later: Snapshot;
  /** The cells of this gate, if it has failed. */
  readonly failed: readonly Cell[];
  /** The cells of the gates that follow. */
  readonly ahead: readonly Cell[];
  /** The name that waives a forecast. */
  readonly waiver: string;
  readonly findStated: FindStated;
  /** The names of the objections that the operator has accepted. Missing: none. */
  readonly accepted?: readonly string[];
  /** The peers whose advertisements the hosts' rules must pass; missing if none is known. */
  readonly vrrp?: readonly VrrpInstance[] | undefined;
}

const MAX_LINES = 3;

/** The faults that a phase has brought, or else those that the following phases would bring. */
export function findFaults(lesson: Lesson): readonly string[] {
  const found = attempt(() => ok(compareStates(lesson)));
  if (found.ok) return found.value;
  // Hosts have changed by now, so a fleet that is too large to check must fail the gate, and not end the program.
  return lesson.failed.length > 0 ? [] : [found.error.message.replace(/\.$/, "")];
}

function compareStates(lesson: Lesson): readonly string[] {
  const { before, now, later, failed, ahead } = lesson;
  const known = new Set(findErrors(before, lesson).map(identityOf));
  const newIn = (state: Snapshot): readonly Finding[] =>
    withoutAccepted(
      findErrors(state, lesson).filter((error) => !known.has(identityOf(error))),
      lesson,
    );
  const present = newIn(now);
  const coming = later === now ? present : newIn(later);
  // An error that ends when the others follow, such as a differing MTU, is left to the measurements.
  const lasting = present.filter(({ rule }) => coming.some((error) => error.rule === rule));
  if (lasting.length > 0) return describeErrors(lasting);
  if (failed.length > 0)
    return [...new Set(findLost(failed, before, now).flatMap(({ cause }) => cause || []))].slice(
      0,
      MAX_LINES,
    );
  if (coming.length > 0) return [say.forecast(describeErrors(coming), lesson.waiver)];
  const lost = findLost(later === now ? [] : ahead, now, later);
  const readings = lost.map(({ cell, cause }) => ({ cell, observed: "lost" as const, why: cause }));
  return lost.length === 0 ? [] : [say.forecast(describeReadings(readings, MAX_LINES), lesson.waiver)];
}

function findErrors(snapshot: Snapshot, { findStated, vrrp }: Lesson): readonly Finding[] {
  const isExempt = (from: HostId, to: string): boolean => mayStop(findStated(from, to));
  const given = { snapshot, fleet: null, configurations: new Map(), issues: [], booted: null, isExempt };
  const input = buildCheckInput({ ...given, vrrp }, buildStraightEvaluator);
  return runChecks(input).filter(({ severity }) => severity === "error");
}

/**
 * As in a plan, errors that would have the same name are numbered, and the plain name covers none of them, unless it is that of one loss.
 * A gate may meet only the first of those that the plan has numbered.
 */
function withoutAccepted(errors: readonly Finding[], { accepted = [] }: Lesson): readonly Finding[] {
  return grouped(errors, nameOfFinding).flatMap((same) => {
    const name = nameOfFinding(same[0]);
    if ((same.length === 1 || same[0].objection !== undefined) && accepted.includes(name)) return [];
    return same.filter((_, index) => !accepted.includes(`${name}:${index + 1}`));
  });
}

function identityOf({ rule, host, subject, message }: Finding): string {
  return `${rule} ${host} ${subject ?? message}`;
}

/** One line for each check. */
function describeErrors(errors: readonly Finding[]): readonly string[] {
  return grouped(errors, ({ rule }) => rule)
    .slice(0, MAX_LINES)
    .map((same) => say.newError(same[0], same.length - 1));
}

/** The cells that work in one state of the model and certainly not in the other, with the firewall rule that drops them, if any. */
function findLost(
  cells: readonly Cell[],
  one: Snapshot,
  other: Snapshot,
): readonly { readonly cell: Cell; readonly cause: string }[] {
  const [was, is] = [buildWorlds(one), buildWorlds(other)];
  return cells.flatMap((cell) => {
    const after = cell.expected === "delivered" ? follow(is, cell, false) : null;
    if (after === null || !isLost(after.verdicts) || !isDelivered(follow(was, cell, false)?.verdicts ?? []))
      return [];
    const drop = follow(is, cell, true)?.hops.findLast(({ decision }) => decision === "drop");
    return { cell, cause: drop?.filter === undefined ? "" : say.dropped(drop.host, drop.rule) };
  });
}

function follow(worldOf: (to: Ip) => World, cell: Cell, withHops: boolean): FlowResult | null {
  const { address, probe } = readCellTarget(cell.to);
  const to = parseIp(address);
  const host = to === null ? undefined : worldOf(to).indexOf.get(cell.from);
  if (host === undefined || to === null) return null;
  const port = probe.kind === "tcp" && ({ port: { protocol: "tcp", number: probe.port } } as const);
  const size = probe.kind === "full-size" && ({ size: "full" } as const);
  return evaluateFlow(worldOf(to), { host, to, ...port, ...size }, withHops);
}
