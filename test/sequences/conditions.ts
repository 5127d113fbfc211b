import type { FactSubject } from "./job-parts.js";
import type { JobAllowance, JobEffect } from "./jobs.js";
import { differences, type Facts, has, isFile, isLeftover, type SiteState } from "./state.js";
import type { Planted } from "./untidy.js";

/** The README says what each of them demands. */
export type Condition =
  | "login"
  | "lock"
  | "names"
  | "clients"
  | "renewal"
  | "effect"
  | "other-tool"
  | "side-effect"
  | "reboot"
  | "restored"
  | "failed-run";

export interface SequenceViolation {
  readonly condition: Condition;
  readonly details: Facts;
}

/** None if there are no details. */
export function violated(condition: Condition, details: Facts): readonly SequenceViolation[] {
  return details.length === 0 ? [] : [{ condition, details }];
}

/** Locks, timers and open records on the hosts. */
export function leftovers(state: SiteState): Facts {
  return [...state].flatMap(([host, facts]) => facts.filter(isLeftover).map((fact) => `${host}: ${fact}`));
}

/** The effects that the running hosts do not show. */
export function missingEffects(effects: readonly JobEffect[], state: SiteState): Facts {
  return effects
    .filter(({ host, start, isPresent }) => state.has(host) && has(state.get(host), start) !== isPresent)
    .map(({ host, start, isPresent }) => `${host}: ${isPresent ? "lacks" : "still has"} ${start}`);
}

/** The addresses that cannot be used yet, or that another machine has. */
export function tentativeAddresses(state: SiteState): Facts {
  return [...state].flatMap(([host, facts]) =>
    facts.filter((fact) => /^address .* tentative/.test(fact)).map((fact) => `${host}: ${fact}`),
  );
}

/** The new routes, rules and static addresses that no file of their host has. The files of NixOS are not on the host. */
export function unwrittenEffects(effects: readonly JobEffect[], state: SiteState): Facts {
  return effects.flatMap(({ host, start, isPresent }) => {
    const [, subject] = /^(?:route6?|address|rule \d+: from) ([\da-f.:]+)\//.exec(start) ?? [];
    const isLearnt = /dynamic|ff:fe/.test(start);
    if (!isPresent || subject === undefined || isLearnt || host === "nix") return [];
    const isWritten = state.get(host)?.some((fact) => isFile(fact) && fact.includes(subject)) ?? true;
    return isWritten ? [] : [`${host}: no file has ${start}`];
  });
}

/** A run that is done, and what it may change. */
export interface RunScope {
  readonly before: SiteState;
  readonly allowances: readonly JobAllowance[];
  /** It may change too if the plan names it. */
  readonly planted: readonly Planted[];
  /** What `plan` printed. */
  readonly plan: string;
}

/** All that differs on any host, and that the job did not ask for. Its files may change in all but their comments, modes and owners. */
export function sideEffects({ before, allowances, planted, plan }: RunScope, after: SiteState): Facts {
  const named = planted.filter(({ marker }) => plan.includes(marker));
  const all = [...allowances, ...named.map(({ host, marker }) => ({ host, about: [marker], writes: [] }))];
  return differences(before, after, (fact, host) => {
    const own = all.filter((allowance) => (allowance.host ?? host) === host);
    const [, kind, path, rest = ""] = /^(?:detail )?(file|digest|entry) (\S+) ?(.*)/.exec(fact) ?? [];
    if (path === undefined) return own.some(({ about }) => about.some((subject) => isAbout(fact, subject)));
    const old = before.get(host) ?? [];
    if (kind === "file" && /^\s*#/.test(rest) && old.includes(fact)) return false;
    if (kind === "entry" && has(old, `entry ${path}`) && rest.startsWith("-")) return false;
    return own.some(({ writes }) => writes.some((start) => path.startsWith(start)));
  });
}

function isAbout(fact: string, subject: FactSubject): boolean {
  return typeof subject === "string" ? fact.includes(subject) : subject.test(fact);
}

/** Whether what another tool added during a run is still there, and the run's output names it. */
export function toolTraces({ host, marker }: Planted, state: SiteState, output: string): Facts {
  const isKept = state.get(host)?.some((fact) => fact.includes(marker)) ?? true;
  return [
    ...(isKept ? [] : [`${host}: ${marker} of the other tool is gone`]),
    ...(output.includes(marker) ? [] : [`${host}: the output does not name ${marker}`]),
  ];
}
