import type { RunProgram } from "#apply/engine/index.js";
import { askResolver, type HostResolver, inParallel, type SessionOf } from "#hosts/probe/index.js";
import {
  err,
  type Failure,
  failure,
  type Host,
  type HostId,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { isOfNames, type PlanFile } from "#plan/file/index.js";
import { listReloadedHosts } from "#plan/review/index.js";

/** What a host has before a run, of which its plan may know only a part. */
export interface SurveyedHost {
  readonly state: Host;
  /** null if it has none, or no gate tests it. */
  readonly resolver: HostResolver | null;
}

/** By host. */
export type FleetSurvey = ReadonlyMap<HostId, SurveyedHost>;

const AT_ONCE = 32;

/**
 * Adds the resolvers that a run can affect to the hosts' live state. A host that does not answer would go unprotected by guarded gates,
 * so it stops such a run. Only a fix goes on without it.
 */
export async function surveyFleet(
  sessionOf: SessionOf,
  live: Snapshot,
  plan: PlanFile,
  program: RunProgram,
): Promise<Result<FleetSurvey, Failure>> {
  const isGuarded =
    program.phases.some((phase) => phase.isGuarded) || plan.guarded?.between?.some(isOfNames) === true;
  const reloads = findReloads(plan, program);
  const states = program.hosts
    .flatMap((id) => live.hosts.get(id) ?? [])
    .filter(({ addresses }) => addresses.length > 0);
  const silent: { host: HostId; why: string }[] = [];
  const surveyed = await inParallel(states, AT_ONCE, async (state) => {
    const resolver = isGuarded || reloads.has(state.id) ? await askResolver(sessionOf, state.id) : ok(null);
    if (!resolver.ok && !resolver.error.hasNone) silent.push({ host: state.id, why: resolver.error.why });
    return [state.id, { state, resolver: resolver.ok ? resolver.value : null }] as const;
  });
  if (silent.length === 0 || !isGuarded || program.fix !== undefined) return ok(new Map(surveyed));
  const message = `Cannot read what works on ${fewQuoted(silent.map(({ host }) => host))}: ${silent[0]?.why}. Nothing was changed.`;
  const hint = "The gates of a guarded change need this. Try again once the host answers.";
  return err(failure("unreadable", message, { hint }));
}

/** The proved phase in which each host's network daemon reads its files. */
export function findReloads(plan: PlanFile, { phases, policy }: RunProgram): ReadonlyMap<HostId, number> {
  const writing = phases
    .filter(({ isGuarded }) => !isGuarded && policy.persist !== "never")
    .flatMap(({ number, steps }) =>
      steps.flatMap(({ host, persist }) => (persist.length > 0 ? { host, number } : [])),
    );
  if (writing.length === 0) return new Map();
  const reloaded = listReloadedHosts(plan);
  return new Map(writing.flatMap(({ host, number }) => (reloaded.has(host) ? [[host, number]] : [])));
}
