import { type Group, groupBy, grouped } from "#model/index.js";
import { contains, type Ip, type Prefix } from "#model/ip/index.js";
import type { Evidence } from "../paste/evidence.js";
import type { Line } from "../paste/pieces.js";
import { addressesIn } from "../paste/words.js";

/** Finds one class of fault in a paste. */
export type PasteRule = (evidence: Evidence) => readonly Suspicion[];

/** What a rule has found. */
export interface Suspicion {
  /**
   * `proof`: the lines show the fault and that it does harm. `fault`: they show the fault, or a symptom that seldom has another cause.
   * `sign`: they fit it, and other causes too.
   */
  readonly basis: "proof" | "fault" | "sign";
  readonly summary: string;
  readonly lines: readonly Line[];
  /** Where the fault is, if not on the hosts that printed the lines. */
  readonly hosts?: readonly string[];
  /** The evidence against the alternative cause. */
  readonly against?: string;
  /** The catalogue's confirming command with the values of this paste. */
  readonly command?: string;
  /** What that command shows, if it differs from the catalogue's. */
  readonly shows?: string;
  /** Values for the command's placeholders. Interfaces are filled in from the host's own output. */
  readonly values?: Readonly<Record<string, Ip | string | null | undefined>>;
  /** The hosts to run the command on. Defaults to the hosts of the fault. */
  readonly runOn?: readonly string[];
}

/**
 * A rule whose findings also quote those of its possible effects on the same host. It then explains at least as much of the paste as
 * they do, and ranks above them if it is equally certain.
 */
export function bringing(cause: PasteRule, ...effects: readonly PasteRule[]): PasteRule {
  const hostsOf = ({ hosts, lines }: Suspicion): readonly string[] =>
    hosts ?? distinct(lines.flatMap(({ piece }) => (piece.isGood ? [] : piece.host)));
  return (evidence) => {
    const own = cause(evidence);
    const brought = own.length === 0 ? [] : effects.flatMap((each) => each(evidence).slice(0, 3));
    const shown = brought.map((each) => ({
      hosts: new Set(hostsOf(each)),
      lines: distinct(each.lines, by("piece")).slice(0, 8),
    }));
    return own.map((each) => {
      const hosts = hostsOf(each);
      const more = shown.filter((effect) => hosts.some((host) => effect.hosts.has(host)));
      return { ...each, hosts, lines: [...each.lines, ...more.flatMap(by("lines"))] };
    });
  };
}

interface Fact {
  readonly line: Line;
}

/** The host that printed a fact. */
export function hostOf({ line }: Fact): string {
  return line.piece.host;
}

/** The lines of facts. */
export function linesOf(facts: readonly Fact[]): readonly Line[] {
  return facts.map(({ line }) => line);
}

/** Without the facts that were pasted for comparison. */
export function suspect<T extends Fact>(facts: readonly T[]): readonly T[] {
  return facts.filter(({ line }) => !line.piece.isGood);
}

/** The first few facts whose address is in a network. */
export function within<T extends { readonly ip: Ip }>(network: Prefix, facts: readonly T[]): readonly T[] {
  return facts.filter(({ ip }) => contains(network, ip)).slice(0, 3);
}

/** The facts of each host. */
export function byHost<T extends Fact>(facts: readonly T[]): ReadonlyMap<string, Group<T>> {
  return groupBy(facts, hostOf);
}

/** The first of each kind. */
export function distinct<T>(
  values: readonly T[],
  keyOf: (value: T) => unknown = (value) => value,
): readonly T[] {
  return grouped(values, keyOf).map(([first]) => first);
}

/** Groups that share a key but differ in another value, with one member per distinct value. */
export function conflicts<T>(
  values: readonly T[],
  keyOf: (value: T) => unknown,
  otherOf: (value: T) => unknown,
): readonly (readonly [T, T, ...T[]])[] {
  const all = grouped(values, keyOf).flatMap((group) => {
    const [one, other, ...more] = distinct(group, otherOf);
    return one === undefined || other === undefined ? [] : [[one, other, ...more] as const];
  });
  return all.slice(0, MAX_CONFLICTS);
}

/** The first few groups that a check has found, with one member for each host. */
export function oncePerHost<T extends Fact>(groups: readonly Group<T>[]): readonly Group<T>[] {
  return groups.slice(0, MAX_CONFLICTS).map((all) => [all[0], ...distinct(all, hostOf).slice(1)]);
}

/** A rule may scan the entire paste for each. */
const MAX_CONFLICTS = 50;

/** A single suspicion covering all findings, if there are any. */
export function given<T>(found: readonly T[], make: (first: T) => Suspicion): readonly Suspicion[] {
  return found.slice(0, 1).map(make);
}

/** Returns a getter for one property. */
export function by<K extends string>(
  key: K,
): <T extends { readonly [key in K]?: unknown }>(value: T) => T[K] {
  return (value) => value[key];
}

/** What the first group of a pattern finds in each line. */
export function captured(lines: readonly Line[], pattern: RegExp): readonly string[] {
  return lines.flatMap(({ text }) => pattern.exec(text)?.[1] ?? []);
}

/** What a reader finds in all lines. */
export function gathered<T>(lines: readonly Line[], read: (text: string) => readonly T[]): readonly T[] {
  return lines.flatMap(({ text }) => read(text));
}

/** Each line with its first address, or with the first one from where a pattern matches. Lines without one are left out. */
export function withAddress(lines: readonly Line[], from = /^/): readonly (Fact & { readonly ip: Ip })[] {
  return lines.flatMap((line) => {
    const [ip] = addressesIn(line.text.slice(line.text.search(from)));
    return ip === undefined ? [] : { line, ip };
  });
}
