import type { Network } from "#derive/index.js";
import type { Caveat } from "#plan-file/index.js";
import { keepFilters, type PlanOutcome, planIntent } from "#planning/index.js";
import { byHosts } from "./by-hosts.js";
import { findNewlyClosed } from "./closed-ports.js";
import { findRuleDifferences, type RuleDifference } from "./differences.js";
import { findLostEchoes, findLostFlows, MAX_COMPARED_HOSTS } from "./lost-flows.js";
import { say } from "./messages.js";
import { findRenumbering } from "./moves.js";
import { findFollowers, findPins } from "./pins.js";
import { findRuledHosts, withRulesOf } from "./with-rules.js";

/** A change, with what came of planning it under the rules of today. */
export interface PlannedChange {
  readonly before: Network;
  readonly after: Network;
  readonly outcome: PlanOutcome;
  readonly overridesChecks: boolean;
  /** Checks and plans another one. */
  readonly hasPlan: (before: Network, after: Network) => boolean;
}

/** Says which rules name an address that goes, and what becomes of rules that differ. It never makes a plan of what was none. */
export function judgeRules(change: PlannedChange): {
  readonly outcome: PlanOutcome;
  readonly caveats: readonly Caveat[];
} {
  const { before, after, outcome } = change;
  const differences = findRuleDifferences(before, after);
  const messages = [
    ...namePins(before, after),
    ...byHosts(differences, ({ kind, text }) => `${kind} ${text}`).map((group) => say.differs(...group)),
    ...(differences.length === 0 ? [] : advise(change, differences)),
  ];
  return {
    outcome: differences.length === 0 ? outcome : reconsider(change, buildLoad(change, differences)),
    caveats: messages.map((message) => ({ kind: "rules", message })),
  };
}

/** The checks of a live target see the rules of today, and so nothing of what the new files will close. */
function reconsider({ before, after, outcome, overridesChecks }: PlannedChange, load: Load): PlanOutcome {
  if (outcome.kind === "nothing-to-do") return { kind: "unknown", why: say.onlyRules, flows: [], tried: [] };
  if (outcome.kind !== "proved" || overridesChecks) return outcome;
  const loaded = ({ configurations }: Network): Network =>
    withRulesOf(after, configurations, findRuledHosts(before, after));
  const closes = findNewlyClosed(loaded(before), loaded(after)).length > 0;
  if (closes) return { kind: "refused", why: say.closesPort, findings: [], broken: [] };
  if (before.snapshot.hosts.size > MAX_COMPARED_HOSTS) return outcome;
  const lost = findLostEchoes(load(after, before), load(after, after), planIntent(before, after).invariants);
  const broken = lost.filter((flow) => !flow.after.includes("unknown"));
  return broken.length === 0 ? outcome : { kind: "refused", why: say.dropsFlows, findings: [], broken };
}

const MAX_PINS = 40;

function namePins(before: Network, after: Network): readonly string[] {
  const hosts = [...before.snapshot.hosts.values()].filter(({ firewall }) => firewall !== undefined);
  if (hosts.length === 0) return [];
  const renumbering = findRenumbering(before.snapshot, after.snapshot);
  const pins = hosts
    .flatMap((host) => findPins(host, renumbering).map((pin) => ({ ...pin, host: host.id })))
    .sort((a, b) => Math.sign(b.open.length) - Math.sign(a.open.length));
  const groups = byHosts(pins, ({ rule, open }) => `${rule.within} ${rule.text} ${open.length}`);
  const followers = findFollowers(hosts, renumbering);
  return [
    ...groups.slice(0, MAX_PINS).map(([ids, pin]) => say.pin(ids, pin, before.placeOf(pin.rule.source))),
    ...(groups.length > MAX_PINS ? [say.morePins(groups.length - MAX_PINS)] : []),
    ...(followers.length > 0 ? [say.followers(followers)] : []),
  ];
}

/** Gives a network the rules of one end; `files` in the place of that end's own. */
type Load = (network: Network, end: Network, files?: Network["configurations"]) => Network;

function buildLoad({ before, after }: PlannedChange, differences: readonly RuleDifference[]): Load {
  const isOfFiles = differences.some((each) => each.isOfFiles);
  return (network, end, files = end.configurations) =>
    isOfFiles
      ? withRulesOf(network, files, findRuledHosts(before, after))
      : { ...network, snapshot: keepFilters(end.snapshot, network.snapshot) };
}

function advise(change: PlannedChange, differences: readonly RuleDifference[]): readonly string[] {
  const { before, after, outcome } = change;
  const isOfFiles = differences.some((each) => each.isOfFiles);
  const load = buildLoad(change, differences);
  const how = describeReload(after, differences);
  const isSmall = before.snapshot.hosts.size <= MAX_COMPARED_HOSTS;
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do")
    return [isSmall ? tryFirst(change, load, how) : say.notInForce];
  const lost = isSmall ? findLostFlows(load(after, before), load(after, after)) : null;
  const effect = lost === null ? [say.notCompared] : lost.length > 0 ? [say.lost(lost)] : [];
  if (outcome.kind === "nothing-to-do") return effect.length > 0 ? effect : [say.byHand(how)];
  const first = after.rulesFirst === undefined ? [] : [say.betterFirst];
  return [[say.notInForce, ...(isOfFiles ? [say.written(how)] : []), ...first].join(" "), ...effect];
}

/** Live rules cannot be edited here, so those of the files stand in; that says something only where the old files stand in the way too. */
function tryFirst({ before, after, hasPlan }: PlannedChange, load: Load, how: string): string {
  const [old, start] = [load(before, before), load(before, after, after.rulesFirst)];
  const lost = findLostFlows(old, start);
  if (lost.length > 0) return say.notFirst(lost);
  const helps =
    hasPlan(start, load(after, after)) && (before.booted === undefined || !hasPlan(old, load(after, before)));
  return helps ? say.first(how, after.rulesFirst !== undefined) : say.notEnough;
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
