import { groupBy } from "#model/index.js";
import { FAILED_SETUP, type FactName, factOfKey, isAutomaticAddress, subjectOf, wordAfter } from "./fact.js";
import type { FactChange, HostHistory } from "./history.js";
import type { PlannedChanges } from "./planned-changes.js";

/** A fact with two values. null: the host does not have it. */
export interface AuditedChange extends FactName {
  readonly from: string | null;
  readonly to: string | null;
}

/** How a host differs from its first reading. */
export interface HostDifferences {
  /** What the run has changed on purpose, and is still in effect. */
  readonly intended: readonly AuditedChange[];
  /** What a step has changed beyond the plan, or a rollback has not restored. */
  readonly stray: readonly AuditedChange[];
  /** What a trial boot has lost. */
  readonly lostAtBoot: readonly AuditedChange[];
  /** What someone else has changed against the run. */
  readonly undone: readonly AuditedChange[];
  /** What else others have changed. */
  readonly foreign: readonly AuditedChange[];
  /** What others had changed, until a step took it back. */
  readonly takenBack: readonly AuditedChange[];
}

type Verdict = readonly [keyof HostDifferences, AuditedChange];

/**
 * Sorts all that has changed on a host. `start`: the host is to be as at its first reading. `plan`: it is to differ from that by the
 * plan, which may also have run backwards.
 */
export function judgeHistory(
  history: HostHistory,
  planned: PlannedChanges,
  goal: "start" | "plan",
): HostDifferences {
  const byKey = [...groupBy(history.changes, ({ key }) => key)];
  const ofFacts = byKey.flatMap(([key, changes]): readonly Verdict[] => {
    const fact = factOfKey(key);
    if (fact.kind === "file" && planned.files.has(fact.name)) return [];
    if (!history.isFromStart && isOverrideGone(fact, changes)) return [];
    return goal === "start" ? judgeRestored(fact, changes, planned) : judgeChanged(fact, changes, planned);
  });
  const verdicts = [...ofFacts, ...judgeFiles(history, planned, goal)];
  const of = (kind: keyof HostDifferences): readonly AuditedChange[] =>
    verdicts.flatMap(([each, difference]) => (each === kind ? difference : []));
  const intended = of("intended");
  const undone = of("undone");
  const overriding = of("foreign").filter((other) => intended.some((own) => isPreferred(other, own)));
  return {
    intended,
    stray: of("stray"),
    lostAtBoot: of("lostAtBoot"),
    undone: [...undone, ...overriding, ...findMissing(history, planned, undone)],
    foreign: of("foreign").filter((other) => !overriding.includes(other)),
    takenBack: of("takenBack"),
  };
}

type Changes = readonly [FactChange, ...FactChange[]];

/**
 * While a step is applied but not confirmed, the host overrides its daemon's files in `/run`. A controller that takes over then has those
 * in its first reading, and both a confirmation and a rollback remove them.
 */
function isOverrideGone({ kind, name }: FactName, changes: Changes): boolean {
  return kind === "file" && name.startsWith("/run/") && changes.at(-1)?.to === null;
}

function judgeRestored(fact: FactName, changes: Changes, planned: PlannedChanges): readonly Verdict[] {
  const [first] = changes;
  const last = changes.at(-1) ?? first;
  const whole = { ...fact, from: first.from, to: last.to };
  if (whole.from === whole.to) {
    const wasOfOthers = first.by === "others" && isOwn(last) && !comesByItself(fact);
    return wasOfOthers ? [["takenBack", { ...fact, from: first.from, to: first.to }]] : [];
  }
  if (changes.some((each) => !isOwn(each) && each.to === last.to)) return [["foreign", whole]];
  return blame(whole, last, planned);
}

function judgeChanged(fact: FactName, changes: Changes, planned: PlannedChanges): readonly Verdict[] {
  const [first] = changes;
  const last = changes.at(-1) ?? first;
  const whole = { ...fact, from: first.from, to: last.to };
  const isStated = planned.states(fact);
  const meant = changes.findLast(
    ({ by }) => by === "guarded" || ((by === "proved" || by === "unknown") && isStated),
  );
  if (meant !== undefined) {
    const settled = findSettled(fact, meant, changes);
    if (isUndone(fact, settled, last)) return [["undone", { ...fact, from: settled.to, to: last.to }]];
    return whole.from === whole.to ? [] : [["intended", whole]];
  }
  if (!isOwn(last)) return whole.from === whole.to ? [] : [["foreign", whole]];
  const expected = changes.findLast((each) => !isOwn(each)) ?? { to: first.from };
  return expected.to === last.to || isStated ? [] : blame({ ...whole, from: expected.to }, last, planned);
}

function isOwn({ by }: FactChange): boolean {
  return by !== "others" && by !== "unknown";
}

/**
 * Whether a fact may come some time after its cause, as when a restarted program opens its ports or a link gets a
 * lease. The reading in which such a fact changes does not tell whose doing that was.
 */
function comesByItself(fact: FactName): boolean {
  return fact.kind === "listener" || isAutomaticAddress(fact);
}

/**
 * Sorts a difference that the plan does not state, and that appeared during a step or a trial boot. It counts against
 * the run, except where it could as well have happened without it: a lease that arrives, a program that opens a port,
 * or an election that moves an address. A boot is blamed only for what it loses or alters, and not for what it adds.
 */
function blame(difference: AuditedChange, { by }: FactChange, planned: PlannedChanges): readonly Verdict[] {
  const isNew = difference.from === null;
  if (isNew ? isAutomaticAddress(difference) : difference.name === FAILED_SETUP) return [];
  // keepalived and kube-vip add a single address, and remove it, whenever an election says so.
  const mayBeElected =
    difference.kind === "address" && difference.name.endsWith("/32") && !planned.isStatic(difference);
  if (mayBeElected || (isNew && (by === "boot" || difference.kind === "listener")))
    return [["foreign", difference]];
  if (by !== "boot") return [["stray", difference]];
  return isOnlyRewritten(difference) ? [] : [["lostAtBoot", difference]];
}

/** A daemon that starts afresh may give the same address or route other attributes. */
function isOnlyRewritten({ kind, from, to }: AuditedChange): boolean {
  return (kind === "address" || kind === "route") && from !== null && to !== null;
}

/**
 * The change `meant`, which a step has made on purpose, with the value that it came to.
 *
 * An activation may return before its daemon has finished, so the reading right after a guarded step can show a passing
 * state. If the fact has changed again by the next reading, which follows the gate, that is taken for the daemon's
 * work. There are two exceptions: a file that is back at its old content, and a fact that returns to the step's value.
 */
function findSettled(fact: FactName, meant: FactChange, changes: Changes): FactChange {
  const next = changes.find(({ reading }) => reading === meant.reading + 1);
  if (meant.by !== "guarded" || next === undefined || isOwn(next)) return meant;
  const isOldFile = fact.kind === "file" && next.to === meant.from;
  const hasReturned = meant.to !== null && changes.at(-1)?.to === meant.to;
  return isOldFile || hasReturned ? meant : { ...next, by: "guarded" };
}

/**
 * Whether the last change of a fact has undone what a step made on purpose. A trial boot compares the interfaces,
 * addresses and routes itself, and follows NICs that get new names. So after a boot only the settings of the whole host
 * count here.
 */
function isUndone(fact: FactName, meant: FactChange, last: FactChange): boolean {
  if (last.to === meant.to || comesByItself(fact)) return false;
  if (isOnlyRewritten({ ...fact, from: meant.to, to: last.to })) return false;
  if (last.by === "boot") return fact.link === "" && fact.kind !== "rule";
  if (isOwn(last)) return false;
  return meant.by === "guarded" || !isSettling(fact, meant);
}

/** udev and daemons go on setting up a link that a command has created. */
function isSettling({ kind, link, name }: FactName, { from }: FactChange): boolean {
  if (kind === "link") return !["mtu", "master", "flags"].includes(name);
  return link !== "" && from === null && ["sysctl", "option", "resolver"].includes(kind);
}

/**
 * The addresses and routes that the plan adds, and that the last reading lacks. The history alone can miss them: if the
 * reading after a step fails, and someone removes the new route before the next one, no reading has ever shown it.
 */
function findMissing(
  { facts }: HostHistory,
  { added }: PlannedChanges,
  known: readonly FactName[],
): readonly AuditedChange[] {
  const gistOf = (fact: FactName): string =>
    `${fact.kind} ${subjectOf(fact)} ${wordAfter(fact.name.split(" "), "via")}`;
  const seen = new Set([...facts.map(([key]) => factOfKey(key)), ...known].map(gistOf));
  return added.filter((fact) => !seen.has(gistOf(fact))).map((fact) => ({ ...fact, from: "", to: null }));
}

/** Whether a new route takes the packets of one that the run has added. */
function isPreferred(other: AuditedChange, own: AuditedChange): boolean {
  if (other.kind !== "route" || own.kind !== "route" || other.to === null || own.to === null) return false;
  const [theirs, ours] = [other.name.split(" "), own.name.split(" ")];
  const isSamePlace =
    subjectOf(other) === subjectOf(own) && wordAfter(theirs, "table") === wordAfter(ours, "table");
  return isSamePlace && Number(wordAfter(theirs, "metric")) <= Number(wordAfter(ours, "metric"));
}

/**
 * Judges the files that the plan writes. A host writes them when a phase is confirmed, which is outside any step, so
 * their time would make them someone else's change. Their content decides instead: a file with the planned digest is
 * the run's.
 */
function judgeFiles(
  history: HostHistory,
  { files }: PlannedChanges,
  goal: "start" | "plan",
): readonly Verdict[] {
  const now = new Map(history.facts);
  return [...files].flatMap(([name, written]): readonly Verdict[] => {
    const key = `file\t\t${name}`;
    const to = now.get(key) ?? null;
    const first = history.changes.find((change) => change.key === key);
    const difference = { ...factOfKey(key), from: first === undefined ? to : first.from, to };
    if (goal === "plan")
      return [to === written ? ["intended", difference] : ["undone", { ...difference, from: written }]];
    return difference.from === to ? [] : [[to === written ? "stray" : "foreign", difference]];
  });
}
