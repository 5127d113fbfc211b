import { evaluateRules, findRuleDifferences, keepOpen } from "#edit/firewall/index.js";
import { findRewritingHosts } from "#edit/pins/index.js";
import {
  err,
  fixedIpv6,
  type HostId,
  hostId,
  isWrittenFormat,
  linkOf,
  ok,
  type Result,
} from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { findInterruptions, listWatchedIn } from "#plan/differential/index.js";
import { findChangedFiles, provesIpv6 } from "#plan/file/index.js";
import {
  buildGuardedSteps,
  buildNameSteps,
  findDnsmasqEdits,
  findStaleFiles,
  type GuardedChange,
  type Obstacle,
  type PlannedWork,
  placeWork,
} from "#plan/guarded/index.js";
import { type RefusedOutcome, refuseGap, surveyUnknown } from "#plan/planner/index.js";
import {
  findBusyboxHosts,
  findNewWireguard,
  findOtherClients,
  findRestarted,
  findTunedHosts,
  findUnreadK3s,
} from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";
import { listWaived, raise, UNOPPOSED } from "./objection.js";
import { TO_RULES } from "./objections-to-rest.js";
import { hasFile, placeEnds } from "./request.js";
import { searchChange } from "./search-change.js";
import type { SearchedChange } from "./stages.js";

/** The part of a change that is left to the proof. */
interface Part {
  readonly part: SearchedChange;
  /** The hosts that it leaves out. */
  readonly held: readonly HostId[];
}

/** The result of trying to guard what is not proved. */
export type Guarding =
  | (Part & { readonly kind: "guarded"; readonly work: PlannedWork })
  /** The known part of the change is harmful. */
  | (Part & { readonly kind: "refused" })
  | { readonly kind: "unguardable"; readonly obstacle: Obstacle }
  /** There is nothing to write or run. */
  | { readonly kind: "idle" };

/** Splits a change into a part that is proved, and guarded steps for the rest. */
export function guardChange(whole: SearchedChange, loose: GuardedChange["loose"]): Guarding {
  const { before, after, intent } = whole;
  if (before.tree === null || after.tree === null) return { kind: "idle" };
  const found = findProvedPart(whole);
  if (!found.ok) return found.error;
  const { part, held } = found.value;
  const { outcome, packets, lines } = part;
  const change = {
    ...whole,
    loose,
    unwritten: findStaleFiles(whole, outcome),
    dnsmasq: findDnsmasqEdits(whole, outcome),
    display: whole.request.ports.display,
    proved: part.after,
    isLive: outcome.kind === "proved" && outcome.strategy === "live",
    restarted: findRestarted(outcome.kind === "proved" ? outcome.change.changes : []),
    rules: findChangedRules(whole),
  };
  const names = buildNameSteps(change, outcome, {
    intent,
    keepsUses: (order) => findInterruptions(order, listWatchedIn(packets, order.phases), intent).length === 0,
  });
  const work = buildGuardedSteps({ ...change, names });
  if (!work.ok) return { kind: "unguardable", obstacle: work.error };
  if (work.value.steps.length === 0) return { kind: "idle" };
  const placed = placeWork({ outcome: names.outcome, work: work.value, namesAt: names.index }, whole);
  if (placed === null) return { kind: "unguardable", obstacle: NOT_FIRST };
  // The operator need not deploy a file of dnsmasq that one of these steps writes.
  const last = [...change.dnsmasq].flatMap(([host, files]) => files.map(({ path }) => `${host} ${path}`));
  const written = new Set([...names.settled, ...last]);
  const dns = lines.dns.filter(
    ({ dialect, hosts, file }) => isWrittenFormat(dialect) || !written.has(`${hosts[0]} ${file}`),
  );
  const proved = {
    ...part,
    outcome: placed.outcome,
    lines: { ...lines, dns },
    guardedSteps: placed.work.steps,
  };
  return { kind: "guarded", part: proved, held, work: placed.work };
}

const NOT_FIRST: Obstacle = {
  message: "The new rules of firewalld cannot be loaded before the proved phases of this change.",
  hint: "Add the new sources, interfaces and ports in a change of their own first.",
};

/** The hosts whose config files change their firewall rules, each with the file of the first such rule. firewalld's are apart from those. */
function findChangedRules({ before, after }: SearchedChange): GuardedChange["rules"] {
  const withoutFirewalld = (network: Network): Network => {
    const configurations = [...network.configurations].map(([host, own]) => {
      const rules = own.rules?.filter(({ source }) => !/(?:^|\/)firewalld\//.test(source.file));
      return [host, rules === undefined ? own : { ...own, rules }] as const;
    });
    return { ...network, configurations: new Map(configurations) };
  };
  const differences = findRuleDifferences(withoutFirewalld(before), withoutFirewalld(after)).filter(
    ({ isOfFiles }) => isOfFiles,
  );
  return new Map(differences.toReversed().map(({ host, source }) => [host, source.file]));
}

function findProvedPart(whole: SearchedChange): Result<Part, Guarding> {
  const { before, after, measured, outcome } = whole;
  // The target has no pod network in the model, so a survey would find every pod lost.
  if (findNewWireguard(before, after) !== null) return holdMoreHosts(whole, [...after.snapshot.hosts.keys()]);
  const ends = { before: before.snapshot, after: after.snapshot };
  const survey = hasFile(outcome) ? null : surveyUnknown({ ...whole.intent, ...ends, measured });
  if (survey?.refusal) return err({ kind: "refused", part: { ...whole, outcome: survey.refusal }, held: [] });
  const ruled = raiseToRules(whole);
  if (ruled.outcome.kind === "refused") return err({ kind: "refused", part: ruled, held: [] });
  if (isProved(ruled)) return ok({ part: ruled, held: [] });
  const found = holdMoreHosts(ruled, survey?.hosts ?? []);
  const gap = found.ok && survey?.gaps?.find(({ cut }) => found.value.held.includes(cut));
  return gap
    ? err({ kind: "refused", part: { ...whole, outcome: refuseGap(gap, "guarded") }, held: [] })
    : found;
}

/** Leaves out more and more hosts until the rest is proved, first those that are known to be unprovable. */
function holdMoreHosts(whole: SearchedChange, suspects: readonly HostId[]): Result<Part, Guarding> {
  const misled = new Set(findMisledHosts(whole));
  const choices = [
    misled,
    new Set([...misled, ...suspects, ...findRewiredHosts(whole)]),
    new Set(whole.after.snapshot.hosts.keys()),
  ];
  for (const [...held] of choices.filter(({ size }, index) => size > (choices[index - 1]?.size ?? 0))) {
    const rest = whole.request.ports.holdHosts(whole.opened, held);
    if (!rest.ok) return err({ kind: "unguardable", obstacle: { message: rest.error.message, hint: "" } });
    const searched = searchChange(whole.request, keepOpen(rest.value));
    const part = { ...searched, objections: [...listWaived(whole), ...searched.objections] };
    if (isProved(part)) return ok({ part, held });
    if (part.outcome.kind === "impossible") return err({ kind: "refused", part, held });
    if (part.outcome.kind === "refused")
      return err({
        kind: "refused",
        part: { ...part, outcome: blameOrder(part.outcome, held, whole) },
        held,
      });
  }
  const message = "Part of what is unknown is in no file that a guarded step can write.";
  return err({ kind: "unguardable", obstacle: { message, hint: "Change cables and devices separately." } });
}

/**
 * The proved part does harm only because the held hosts change after it. If they merely end a lease, that step can go first.
 *
 * @objection `two-runs`: A host must leave DHCP before the rest can change. Apply that first.
 */
function blameOrder(refused: RefusedOutcome, held: readonly HostId[], ends: SearchedChange): RefusedOutcome {
  const countLeases = ({ configurations }: SearchedChange["before"], host: HostId): number =>
    configurations.get(host)?.dynamicLinks.filter(({ protocol }) => protocol === "dhcp").length ?? 0;
  const leaving = held.filter((host) => countLeases(ends.after, host) < countLeases(ends.before, host));
  if (leaving.length === 0 || leaving.length < held.length) {
    const why = `${refused.why} That is before the guarded steps of ${fewQuoted(held)}, which run last. If the rest depends on them, apply them first.`;
    return { ...refused, why };
  }
  const why = `This change needs two runs. The end of the DHCP lease on ${fewQuoted(leaving)} is a guarded step, which would run last, but the rest needs a static address there. First apply only \`{ hosts: [${leaving.join(", ")}], dhcp: false }\`, which keeps the present address. Then plan the rest.`;
  return { kind: "refused", name: "two-runs", why, findings: [], broken: [] };
}

/** New rules are judged on the target, whether or not there is a proved way to it. */
function raiseToRules(whole: SearchedChange): SearchedChange {
  const { request } = whole;
  const placed = placeEnds(request, whole);
  const unordered = { ...UNOPPOSED, objections: whole.objections };
  const rules = evaluateRules({ ...placed, ...unordered, isGuarded: true, hasPlan: () => false });
  const { outcome, objections } = raise(TO_RULES, { ...whole, ...unordered, rules }, request);
  return { ...whole, objections, ...(outcome.kind === "refused" && { outcome }) };
}

function isProved(change: SearchedChange): boolean {
  return (
    hasFile(findUnreadK3s(change.outcome, change.given) ?? change.outcome) &&
    findMisledHosts(change).length === 0
  );
}

/** Hosts for which proved commands would be wrong: they would drop or change a setting that is not modelled, or work against a DHCP client. */
function findMisledHosts(change: SearchedChange): readonly HostId[] {
  const { lines, before, after, requested, opening } = change;
  return [
    ...lines.unmodelled.flatMap(({ change, hosts }) => (change === "affected" ? hosts : [])),
    ...findOtherClients({ before, after }),
    ...findTunedHosts(change),
    ...findRewritingHosts(change),
    ...findChangedFiles(change)
      .map(({ host }) => hostId(host))
      .filter((host) => requested.get(host)?.isUnproved || opening.get(host)?.needsProfile),
    ...findStrandedIpv6(change),
    ...findUnequippedHosts(change),
  ];
}

/** Without a proof of IPv6, a plan may leave it on a port for a phase. If guarding is asked for, such a host changes in one step. */
export function findStrandedIpv6(change: SearchedChange): readonly HostId[] {
  const { request, outcome, before } = change;
  if (request.guarded !== true || (outcome.kind === "proved" && provesIpv6(outcome))) return [];
  return findRewiredHosts(change).filter((host) => fixedIpv6(before.snapshot.hosts.get(host)).length > 0);
}

/** If guarding is allowed, a host whose `ip` lacks a proved command has its daemon make the change. */
export function findUnequippedHosts({
  request,
  isWorkRequested,
  outcome,
}: SearchedChange): readonly HostId[] {
  const mayGuard = request.guarded === true || isWorkRequested;
  if (!mayGuard || outcome.kind !== "proved") return [];
  return findBusyboxHosts(outcome.change.changes).map(({ host }) => host);
}

/** The hosts on which an interface joins or leaves a bridge or bond. */
function findRewiredHosts({ before, after }: SearchedChange): readonly HostId[] {
  return [...after.snapshot.hosts.values()].flatMap(({ id, links }) => {
    const old = before.snapshot.hosts.get(id);
    return links.some((link) => ((old && linkOf(old, link.name)) ?? link).master !== link.master) ? id : [];
  });
}
