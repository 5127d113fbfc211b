import type { HostName } from "./hosts.js";
import type { JobEffect } from "./jobs.js";
import {
  differences,
  type Facts,
  has,
  isAttribute,
  isFile,
  isLeftover,
  type SiteState,
  select,
} from "./state.js";
import type { Planted } from "./untidy.js";

/** The README says what each of them demands. */
export type Condition =
  | "login"
  | "lock"
  | "names"
  | "clients"
  | "effect"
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

/** A run that is done, and what it may change. */
export interface RunScope {
  readonly before: SiteState;
  readonly hosts: readonly HostName[];
  readonly planted: readonly Planted[];
  /** What `plan` printed. */
  readonly plan: string;
}

/** Changes that the plan did not state: on other hosts, and to what was planted. Pods and flannel follow their nodes. */
export function sideEffects({ before, hosts, planted, plan }: RunScope, after: SiteState): Facts {
  const others = [...before.keys()].filter((host) => !hosts.includes(host));
  const changes = [...differences(select(before, others), after, ["flannel.1", "cni0"])];
  changes.push(...differences(select(before, hosts, isAttribute), select(after, hosts, isAttribute)));
  for (const { host, marker } of planted) {
    if (others.includes(host) || plan.includes(marker)) continue;
    const isAbout = (fact: string): boolean => fact.includes(marker) && !isFile(fact);
    changes.push(...differences(select(before, [host], isAbout), select(after, [host], isAbout)));
  }
  return changes;
}
