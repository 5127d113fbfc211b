import {
  familyOfRule,
  type Host,
  type HostId,
  isDefaultRoute,
  isIpv6Read,
  leasesOf,
  type RuleCommand,
  type Source,
  snapshotIn,
} from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { listChains, listRules } from "./held-rules.js";

/** How the rules of a host differ in one family between two networks. */
export interface RuleDifference {
  readonly host: HostId;
  /** What becomes of the first rule that differs. */
  readonly kind: "new" | "gone" | "moved";
  readonly text: string;
  readonly source: Source;
  readonly count: number;
  /** True if the files differ; false if the rules loaded in two states do. */
  readonly isOfFiles: boolean;
  /** A source NAT rule that is removed without a replacement. */
  readonly lostTranslation: Pick<Entry, "text" | "source"> | null;
}

interface Entry {
  readonly key: string;
  readonly text: string;
  readonly source: Source;
}

/** Compares the rules in files, else those loaded on hosts. Ignores locations, counters, handles and the rules of other software. */
export function findRuleDifferences(before: Network, after: Network): readonly RuleDifference[] {
  const inIpv6 = (network: Network): Network => ({
    ...network,
    snapshot: snapshotIn(network.snapshot, IPV6),
  });
  return [...after.snapshot.hosts.keys()].flatMap((host): readonly RuleDifference[] => {
    const isSame = hasSameRules(before, after, host);
    const inFiles = (family: Family): Sides =>
      isSame ? [[], []] : [written(before, host, family), written(after, host, family)];
    const uplinks = listUplinks(after.snapshot.hosts.get(host));
    const ofFiles = compareFamilies(
      inFiles(IPV4),
      inFiles(IPV6),
      ({ source }) => JSON.stringify(source),
      uplinks,
    );
    if (ofFiles.length > 0) return ofFiles.map((each) => ({ host, ...each, isOfFiles: true }));
    const ends = [before, after].flatMap(({ snapshot }) => snapshot.hosts.get(host) ?? []);
    const hasIpv6 = ends.every(isIpv6Read) && ends[0]?.ipv6?.firewall !== ends[1]?.ipv6?.firewall;
    const six: Sides = hasIpv6 ? listHeld(inIpv6(before), inIpv6(after), host) : [[], []];
    const ofState = compareFamilies(
      listHeld(before, after, host),
      six,
      ({ text, source }) => `${source.file} ${text}`,
      uplinks,
    );
    return ofState.map((each) => ({ host, ...each, isOfFiles: false }));
  });
}

type Sides = readonly [old: readonly Entry[], young: readonly Entry[]];
type Found = Omit<RuleDifference, "host" | "isOfFiles">;

/** Most lines make rules for both families, and must count once: IPv6 has only the changes of other origins. */
function compareFamilies(
  four: Sides,
  six: Sides,
  originOf: (entry: Entry) => string,
  uplinks: readonly string[],
): readonly Found[] {
  const first = compare(...four, uplinks);
  const untold = (side: 0 | 1, other: 0 | 1): readonly Entry[] => {
    const told = new Set(
      (first?.kind === "moved" ? four[side] : only(four[side], four[other])).map(originOf),
    );
    const changed = new Set(first?.kind === "moved" ? six[side] : only(six[side], six[other]));
    return six[side].filter((entry) => !changed.has(entry) || !told.has(originOf(entry)));
  };
  const second = first === null ? compare(...six, []) : compare(untold(0, 1), untold(1, 0), []);
  return [first, second].filter((found) => found !== null);
}

function only(own: readonly Entry[], others: readonly Entry[]): readonly Entry[] {
  const keys = new Set(others.map(({ key }) => key));
  return own.filter(({ key }) => !keys.has(key));
}

/** A list of blocked networks is long, and seldom edited. */
function hasSameRules(before: Network, after: Network, id: HostId): boolean {
  const [old = [], young = []] = [before, after].map(({ configurations }) => configurations.get(id)?.rules);
  const keyOf = (rule: RuleCommand | undefined): string => JSON.stringify({ ...rule, source: null });
  return (
    old.length === young.length &&
    old.every((rule, at) => rule === young[at] || keyOf(rule) === keyOf(young[at]))
  );
}

function written({ configurations, placeOf }: Network, id: HostId, family: Family): readonly Entry[] {
  return (configurations.get(id)?.rules ?? [])
    .filter(({ verb, isImplicit }) => verb !== "new-chain" && verb !== "see-bridged" && !isImplicit)
    .filter((rule) => familyOfRule(rule) === family)
    .map(({ source, issue: _, ...rule }) => ({
      key: JSON.stringify(rule),
      text: `${rule.name} ${rule.text || rule.verb}`,
      source: placeOf(source),
    }));
}

/** Lists of blocked networks are long, and mostly the same text on both sides. */
function listHeld(before: Network, after: Network, id: HostId): Sides {
  const [old, young] = [before, after].map(({ snapshot }) => snapshot.hosts.get(id));
  const isUnread = (old?.filter === undefined) !== (young?.filter === undefined);
  if (old?.firewall === young?.firewall || isUnread) return [[], []];
  const list =
    old?.firewall?.files.get("ipset.txt") === young?.firewall?.files.get("ipset.txt")
      ? listChains
      : listRules;
  return [held(before, id, list), held(after, id, list)];
}

/** Order matters only within a chain. */
function held({ snapshot, placeOf }: Network, id: HostId, list: typeof listRules): readonly Entry[] {
  const host = snapshot.hosts.get(id);
  return [...(host === undefined ? [] : list(host, null))]
    .map(({ within, text, source, named }) => ({
      order: within.startsWith("ipset ") ? `${within} ${text}` : within,
      key: `${within} ${text.replace(/ # handle \d+$/, "")} ${named.map((spans) => spans.map(({ from, to }) => `${from}-${to}`)).join(" ")}`,
      text: `${within} ${text}`,
      source: placeOf(source),
    }))
    .sort((a, b) => Number(a.order > b.order) - Number(a.order < b.order));
}

function compare(old: readonly Entry[], young: readonly Entry[], uplinks: readonly string[]): Found | null {
  const [added, gone] = [only(young, old), only(old, young)];
  const first =
    added[0] ?? gone[0] ?? young.find(({ key }, index) => key !== old[index]?.key) ?? old[young.length];
  if (first === undefined) return null;
  const kind = added.length > 0 ? "new" : gone.length > 0 ? "gone" : "moved";
  const isReplaced = (rule: Entry): boolean => {
    const link = outLinkOf(rule);
    // A rule for another interface replaces one for an uplink only if the uplink moves too.
    if (link === null || !uplinks.includes(link)) return added.some(translatesSource);
    return added.some((other) => translatesSource(other) && (outLinkOf(other) ?? link) === link);
  };
  const lostTranslation = gone.find((rule) => translatesSource(rule) && !isReplaced(rule)) ?? null;
  const count = Math.max(1, added.length, gone.length);
  return { kind, text: first.text, source: first.source, count, lostTranslation };
}

function translatesSource({ text }: Entry): boolean {
  return /-j (?:MASQUERADE|SNAT)\b| (?:masquerade|snat)(?: |$)/.test(text);
}

/** The one outgoing interface that a rule names, or null. */
function outLinkOf({ text }: Entry): string | null {
  return /(?<!!) (?:-o|oif(?:name)?) "?([\w.-]+)"?(?= |$)/.exec(text)?.[1] ?? null;
}

/** The interfaces that have an IPv4 default route, or may get one from a lease. */
function listUplinks(host: Host | undefined): readonly string[] {
  if (host === undefined) return [];
  return [...host.routes.filter(isDefaultRoute), ...leasesOf(host)].flatMap(({ link }) => link ?? []);
}
