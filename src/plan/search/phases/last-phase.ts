/** Phases by the hosts that have a step in them; those of a plan file too. */
export type PhaseHosts = readonly { readonly steps: readonly { readonly host: string }[] }[];

/**
 * The phase, by index, with which a change of a host ends: that of its last step, or the last of all where it has none. What is no part of
 * the data plane, and the files, come with it.
 */
export function lastPhaseOf(phases: PhaseHosts, host: string): number {
  const last = phases.findLastIndex(({ steps }) => steps.some((step) => step.host === host));
  return last < 0 ? phases.length - 1 : last;
}
