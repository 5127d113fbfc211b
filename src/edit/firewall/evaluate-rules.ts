import { HOST_WORD, type HostId } from "#model/index.js";
import type { Caveat } from "#plan/file/index.js";
import {
  keepFilters,
  type NetworkEnds,
  type PlanOutcome,
  type UnknownOutcome,
  unproved,
} from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { listBlocked } from "./blocked-needs.js";
import { byHosts } from "./by-hosts.js";
import { runOwnCommands } from "./commanded-rules.js";
import { withCopiedRules, withoutStaleRules } from "./copied-rules.js";
import { findRuleDifferences, type RuleDifference } from "./differences.js";
import { findMovedNodes } from "./local-network.js";
import { say } from "./messages.js";
import { findAllMoves } from "./moves.js";
import { findFollowers, findPins, namesNoHost } from "./pins.js";
import { findRuleHarms, type RuleHarms } from "./rule-harms.js";
import { withRunningRules } from "./running-rules.js";
import { findRuledHosts, shareUnread, withRulesOf } from "./with-rules.js";

/** Loads the rules of one end of the change into a network; `files` overrides that end's files. */
type Load = (network: Network, end: Network, files?: Network["configurations"]) => Network;

interface PlannedChange extends OpenedChange {
  /** The result of planning it under the current rules. */
  readonly outcome: PlanOutcome;
  /** Guarded steps will load the new rules. */
  readonly isGuarded: boolean;
  /** What the comparison of packets has found under the new rules. */
  readonly hasLosses?: boolean;
  readonly hasDoubts?: boolean;
  /** Checks and plans another change. */
  readonly hasPlan: (before: Network, after: Network) => boolean;
}

/** What speaks against the firewall rules of a change, and what there is to say about them. */
export interface EvaluatedRules extends Partial<RuleHarms> {
  /** The new rules need a guarded step. */
  readonly unloaded: UnknownOutcome | null;
  /** `isRefused`: one of these refusals stands. */
  readonly listCaveats: (isRefused: boolean) => readonly Caveat[];
}

/** Finds what the new rules would break, which rules refer to a removed address, and what happens to rules that differ. */
export function evaluateRules(given: PlannedChange): EvaluatedRules {
  const change = withCopiedRules(given);
  const { before, after, outcome } = change;
  const differences = findRuleDifferences(before, after);
  const hasOtherRules = differences.length > 0;
  // Without a known order, the rules are judged when the change is guarded.
  const isJudged = hasOtherRules && ["proved", "nothing-to-do", "refused"].includes(outcome.kind);
  return {
    ...(isJudged && findRuleHarms(change)),
    // A copied file has its guarded step anyway.
    unloaded: findUnloaded(
      outcome,
      change === given ? differences : findRuleDifferences(given.before, given.after),
    ),
    listCaveats: (isRefused) => [
      ...namePins(change),
      ...byHosts(change.isGuarded ? [] : differences, ({ kind, text }) => `${kind} ${text}`).map((group) =>
        asCaveat(say.differs(...group)),
      ),
      ...(hasOtherRules
        ? (adviseOnNodes(change, differences) ?? advise(change, differences, isRefused))
        : []
      ).map(asCaveat),
    ],
  };
}

function findUnloaded({ kind }: PlanOutcome, differences: readonly RuleDifference[]): UnknownOutcome | null {
  if (differences.length === 0) return null;
  if (kind === "nothing-to-do") return unproved(say.onlyRules);
  return kind === "proved" && differences.some(({ isOfFiles }) => isOfFiles) ? unproved(say.alsoRules) : null;
}

/** Both ends of a change, each with its own rules loaded; null if neither a file nor a known command changes any. */
export function loadChangedRules(change: OpenedChange): NetworkEnds | null {
  return runOwnCommands(change, loadRuleFiles(change)).ends;
}

/** The hosts that get other rules. */
export function listRuledHosts(change: OpenedChange): readonly HostId[] {
  const { before, after } = withCopiedRules(change);
  const ofFiles = findRuleDifferences(before, after).map(({ host }) => host);
  return [...new Set([...ofFiles, ...runOwnCommands(change, loadRuleFiles(change)).changed])];
}

/** The caveat for the operator's own commands that change rules in a way that is not known. */
export function findUnfollowedCommands(change: OpenedChange): readonly Caveat[] {
  if (!change.isWorkRequested) return [];
  const { unfollowed } = runOwnCommands(change, loadRuleFiles(change));
  return unfollowed.length === 0 ? [] : [asCaveat(say.unfollowed(unfollowed))];
}

/** New rules that are not understood hide the old. */
function loadRuleFiles(change: OpenedChange): NetworkEnds | null {
  const ends = withCopiedRules(change);
  const { before, after } = ends;
  const differences = findRuleDifferences(before, after);
  const load = buildLoad(ends, differences);
  if (differences.length === 0) return null;
  const target = load(after, after);
  const loaded = { before: shareUnread(load(before, withoutStaleRules(change)), target), after: target };
  return differences.some(({ isOfFiles }) => isOfFiles) ? withRunningRules(loaded, change) : loaded;
}

/**
 * The same for rules that change although no file does: the daemon of Proxmox VE looks its network up once, at its start (`local_network`
 * in PVE/Firewall.pm). null if there are none.
 */
export function loadRestartedRules({ before, after }: NetworkEnds): NetworkEnds | null {
  const rules = [...after.configurations.values()].flatMap((own) => own.rules ?? []);
  if (!rules.some(({ text }) => text.includes(HOST_WORD.network))) return null;
  const ruled = findRuledHosts(before, after);
  return {
    before: withRulesOf(before, before.configurations, ruled),
    after: withRulesOf(after, after.configurations, ruled),
  };
}

/** Known faults in the target's rules that no evaluated flow reveals, one sentence each. */
export function findRuleFaults(before: Network, after: Network): readonly string[] {
  const differences = findRuleDifferences(before, after);
  const target = buildLoad({ before, after }, differences)(after, after);
  const renumbering = findAllMoves(before.snapshot, after.snapshot);
  const stale = [...target.snapshot.hosts.values()].flatMap((host) =>
    findPins(host, renumbering).filter((pin) => namesNoHost(pin, renumbering)),
  );
  return [
    ...byHosts(stale, ({ rule }) => `${rule.within} ${rule.text}`).map(([ids, pin]) =>
      say.stale(ids, pin, after.placeOf(pin.rule.source)),
    ),
    ...nameUntranslated(differences),
  ];
}

function asCaveat(message: string): Caveat {
  return { kind: "rules", message };
}

const MAX_PINS = 40;

function namePins({ before, after, opening }: OpenedChange): readonly Caveat[] {
  // A host that is opened first ends with the rules of the target.
  const hosts = [...before.snapshot.hosts.values()]
    .map((host) => (opening.has(host.id) ? (after.snapshot.hosts.get(host.id) ?? host) : host))
    .filter(({ firewall, ipv6 }) => (firewall ?? ipv6?.firewall) !== undefined);
  if (hosts.length === 0) return [];
  const renumbering = findAllMoves(before.snapshot, after.snapshot);
  const pins = hosts
    .flatMap((host) => findPins(host, renumbering))
    .sort((a, b) => Math.sign(b.open.length) - Math.sign(a.open.length));
  const groups = byHosts(pins, ({ rule, open }) => `${rule.within} ${rule.text} ${open.length}`);
  const followers = findFollowers(hosts, renumbering);
  return [
    ...groups.slice(0, MAX_PINS).map(([ids, pin]) => ({
      ...asCaveat(say.pin(ids, pin, before.placeOf(pin.rule.source))),
      ...(pin.open.length > 0 && { notCovered: "firewall rules that name a removed address" }),
    })),
    ...(groups.length > MAX_PINS ? [asCaveat(say.morePins(groups.length - MAX_PINS))] : []),
    ...(followers.length > 0 ? [asCaveat(say.followers(followers))] : []),
  ];
}

function buildLoad(
  { before, after }: Pick<PlannedChange, "before" | "after">,
  differences: readonly RuleDifference[],
): Load {
  const isOfFiles = differences.some((each) => each.isOfFiles);
  return (network, end, files = end.configurations) =>
    isOfFiles
      ? withRulesOf(network, files, findRuledHosts(before, after))
      : { ...network, snapshot: keepFilters(end.snapshot, network.snapshot) };
}

/** Rules that differ only because a node's network does are in no file, so they cannot be loaded first. */
function adviseOnNodes(
  change: NetworkEnds,
  differences: readonly RuleDifference[],
): readonly string[] | null {
  const moved = differences.some(({ isOfFiles }) => isOfFiles) ? [] : findMovedNodes(change);
  return moved.length > 0 ? [say.localNetwork(moved)] : null;
}

/** The advice plans the change up to twice more. */
const MAX_ADVISED_HOSTS = 128;

function advise(
  change: PlannedChange,
  differences: readonly RuleDifference[],
  isRefused: boolean,
): readonly string[] {
  const { before, after, outcome } = change;
  const isOfFiles = differences.some((each) => each.isOfFiles);
  const load = buildLoad(change, differences);
  const how = describeReload(after, differences);
  const isSmall = before.snapshot.hosts.size <= MAX_ADVISED_HOSTS;
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do")
    return [isSmall ? tryFirst(change, load, how) : say.notInForce];
  const effect = nameUntranslated(differences);
  if (isRefused) return effect;
  if (change.isGuarded)
    return outcome.kind === "proved" && change.rulesFirst.size > 0 && !isAllOpened(change, differences)
      ? [say.betterFirst, ...effect]
      : effect;
  if (outcome.kind === "proved" && !isOfFiles) return [say.notInForce, ...effect];
  if (effect.length > 0 || change.hasLosses) return effect;
  const { hosts } = load(after, after).snapshot;
  return [
    say.byHand(
      how,
      change.hasDoubts === true || differences.some(({ host }) => hosts.get(host)?.filter !== undefined),
    ),
  ];
}

function isAllOpened({ opening }: OpenedChange, differences: readonly RuleDifference[]): boolean {
  return differences.every(({ host }) => opening.has(host));
}

function nameUntranslated(differences: readonly RuleDifference[]): readonly string[] {
  const lost = differences.flatMap(({ host, lostTranslation: rule }) =>
    rule === null ? [] : [{ host, ...rule }],
  );
  return byHosts(lost, ({ text }) => text).map((group) => say.untranslated(...group));
}

/**
 * Live rules cannot be edited here, so the rules in the files are used instead. That is meaningful only if the old files also block the
 * change.
 */
function tryFirst(change: PlannedChange, load: Load, how: string): string {
  const { before, after, rulesFirst, hasPlan } = change;
  const first = rulesFirst.size > 0 ? rulesFirst : after.configurations;
  const [old, start] = [load(before, before), load(before, after, first)];
  const lost = listBlocked(change, old, start);
  if (lost.length > 0) return say.notFirst(lost);
  const helps =
    hasPlan(start, load(after, after)) && (before.booted === undefined || !hasPlan(old, load(after, before)));
  return helps ? say.first(how, rulesFirst.size > 0) : say.notEnough;
}

function describeReload({ fleet }: Network, differences: readonly RuleDifference[]): string {
  const ways = differences.map(({ host, source }) => ({
    host,
    how: say.reload(fleet?.hosts.find(({ id }) => id === host)?.os, source.file),
  }));
  return byHosts(ways, ({ how }) => how)
    .map(([hosts, { how }]) => say.reloadOn(how, hosts))
    .join(" and ");
}
