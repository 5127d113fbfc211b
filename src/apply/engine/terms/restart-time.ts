import type { HostStep } from "./run-program.js";

/** The longest that the host program waits in one step: 90 s for etcd's answer, 40 s for the unit to stop and 180 s for it to be ready. */
export const RESTART_SECONDS = 310;

/** For saving a host's state before an activation, and for restoring it after one. */
const RESTORE_SECONDS = 30;

/** The commands of the host program that take time. */
const WAITS = [
  { commands: ["node-restart", "etcd-urls"], seconds: RESTART_SECONDS },
  { commands: ["node-system"], seconds: 240 },
  { commands: ["node-pods", "lease-renew", "lease-gateway"], seconds: 60 },
];

interface TimedPhase {
  readonly steps: readonly Pick<HostStep, "forward" | "revert" | "guarded">[];
}

/** How long hosts of a phase may wait for their unit, for etcd or for an activation. 0 if their commands return at once. */
export function waitSecondsOf({ steps }: TimedPhase): number {
  return steps.reduce((longest, { forward, revert, guarded }) => {
    const names = new Set([...forward, ...revert].map(([first]) => first));
    const waits = WAITS.filter(({ commands }) => commands.some((name) => names.has(name)));
    return Math.max(
      longest,
      waits.reduce((sum, { seconds }) => sum + seconds, guarded?.timeoutSeconds ?? 0),
    );
  }, 0);
}

/** How long hosts may take to apply or roll back a phase; undefined: as long as any request. */
export function patienceMsOf(phase: TimedPhase): number | undefined {
  const isGuarded = phase.steps.some(({ guarded }) => guarded !== undefined);
  const seconds = waitSecondsOf(phase) + (isGuarded ? RESTORE_SECONDS : 0);
  return seconds > 0 ? seconds * 1000 : undefined;
}
