import { grouped } from "#model/index.js";
import {
  type CellReading,
  isOfHolder,
  type NamedTarget,
  nameTarget,
  readCellTarget,
  readNamedTarget,
  readWorkloadTarget,
} from "#model/probes/index.js";
import { fewQuoted, plural } from "#model/text/index.js";

/** Describes probes that differ from the plan, in at most `most` lines and a count of the rest. Hosts with the same result share a line. */
export function describeReadings(readings: readonly CellReading[], most: number): readonly string[] {
  const byTarget = grouped(
    withoutImplied(readings),
    ({ cell, observed, why }) => `${cell.to} ${observed} ${why}`,
  );
  const groups = grouped(
    byTarget,
    (same) =>
      `${sendersOf(same)} ${same[0].observed} ${same[0].why} ${kindOf(same[0])} ${kindOf(same[0]) && innerKindOf(same[0].cell.to)}`,
  );
  const lines = groups.slice(0, most).map((group) => {
    const [first] = group[0];
    if (first.observed === "lost" && isOfHolder(first.cell.to)) return first.why;
    const result = describeResult(
      first,
      group.map(([{ cell }]) => cell.to),
    );
    return `${fewQuoted(sendersOf(group[0]))} ${result}${first.why && ` (${first.why})`}`;
  });
  const rest = groups.slice(most).flat(2).length;
  return rest === 0 ? lines : [...lines, `and ${plural(rest, "more probe")}`];
}

/** If a small ping is lost, the loss of a large one or of a pod's adds nothing. Likewise for names if no DNS server answers. */
function withoutImplied(readings: readonly CellReading[]): readonly CellReading[] {
  const lost = new Set(
    readings.flatMap(({ cell, observed }) => (observed === "lost" ? `${cell.from} ${cell.to}` : [])),
  );
  return readings.filter(
    ({ cell: { from, to } }) => basisOf(to) === to || !lost.has(`${from} ${basisOf(to)}`),
  );
}

function basisOf(to: string): string {
  const [named, { address, probe }] = [readNamedTarget(to), readCellTarget(to)];
  if (named?.kind === "own-dns" || named?.kind === "names") return nameTarget("own-dns", "any");
  if (named?.kind === "to-pod-port") return nameTarget("to-pod", named.subject);
  if (named?.kind === "to-pod-full") return nameTarget("to-pod-port", named.subject);
  if (named?.kind === "from-pod")
    return innerKindOf(to) === "to-pod-full" ? nameTarget("from-pod", basisOf(named.subject)) : named.subject;
  return probe.kind === "full-size" ? address : to;
}

/** What a silent host could not test shares one line. */
function kindOf({ cell, observed }: CellReading): NamedTarget["kind"] | undefined {
  return observed === "lost" ? readNamedTarget(cell.to)?.kind : undefined;
}

/** The kind of target to which a pod sends. */
function innerKindOf(to: string): NamedTarget["kind"] | undefined {
  const target = readWorkloadTarget(to);
  return target?.isFromPod && target.kind !== "address" ? target.kind : undefined;
}

function describeResult(first: CellReading, targets: readonly string[]): string {
  const kind = kindOf(first);
  if (kind === undefined) return `${RESULTS[first.observed]} ${fewQuoted(targets)}`;
  const inner = innerKindOf(first.cell.to);
  const names = fewQuoted(
    targets.flatMap((to) => (readWorkloadTarget(to) ?? readNamedTarget(to))?.subject ?? []),
  );
  const subjects = inner === undefined ? names : nameTarget(inner, names);
  return `${kind === "names" ? "cannot resolve" : RESULTS.lost} ${kind === "own-dns" ? first.cell.to : nameTarget(kind, subjects)}`;
}

const RESULTS: Readonly<Record<CellReading["observed"], string>> = {
  delivered: "can unexpectedly reach",
  lost: "cannot reach",
  "not-measured": "could not test",
};

function sendersOf(readings: readonly CellReading[]): readonly string[] {
  return readings.map(({ cell }) => cell.from);
}
