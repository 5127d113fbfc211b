import type { HostStep } from "./run-program.js";

/** How long a unit may take to be ready, unless its step has a `start-timeout`. The host program has the same default. */
export const START_SECONDS = 180;

/** The longest that the host program waits in one step: half a start for etcd's answer, 40 s for the unit to stop, and the start. */
export function restartSeconds(startSeconds: number): number {
  return Math.ceil(1.5 * startSeconds) + 40;
}

/**
 * The time limit for something that took this long last time: three times as much, up to half an hour. What took more than an hour was
 * waiting for something else, such as a quorum.
 */
export function limitAfter(lastSeconds: number): number {
  return lastSeconds > 3600 ? 0 : Math.min(Math.ceil(3 * lastSeconds), 1800);
}

/** For saving a host's state before an activation, and for restoring it after one. */
const RESTORE_SECONDS = 30;

/** For an operator who is ready at the switch, and for STP on the port. */
const SWITCH_SECONDS = 120;

/** The commands of the host program that take time. */
const WAITS = [
  { commands: ["node-restart", "kubeadm-move", "kubeadm-certify", "etcd-urls"], seconds: restartSeconds },
  // The kubelet may take two minutes to hand over a ConfigMap.
  { commands: ["node-flannel"], seconds: (start: number) => restartSeconds(start) + 120 },
  { commands: ["node-system", "node-backend", "kubeadm-cluster"], seconds: (start: number) => start + 60 },
  { commands: ["node-pods", "node-cni", "lease-renew", "lease-gateway"], seconds: () => 60 },
  // Up to three kube-vips in turn: those of the Services, and of an old and a new virtual IP. The clients of the last two then reconnect.
  { commands: ["kubeadm-handover"], seconds: () => 220 },
  { commands: ["address-wait"], seconds: () => 60 },
];

interface TimedPhase {
  readonly steps: readonly Pick<HostStep, "forward" | "revert" | "guarded" | "atSwitch">[];
}

/** How long hosts of a phase may wait for their unit, etcd, the switch or an activation. 0 if their commands return at once. */
export function waitSecondsOf({ steps }: TimedPhase): number {
  return steps.reduce((longest, { forward, revert, guarded, atSwitch }) => {
    const names = new Set([...forward, ...revert].map(([first]) => first));
    const start = startSecondsOf({ forward });
    const waits = WAITS.filter(({ commands }) => commands.some((name) => names.has(name)));
    return Math.max(
      longest,
      waits.reduce((sum, { seconds }) => sum + seconds(start), guarded?.timeoutSeconds ?? 0) +
        (atSwitch ? SWITCH_SECONDS : 0),
    );
  }, 0);
}

/** How long a unit may take to be ready in a step. */
export function startSecondsOf({ forward }: Pick<HostStep, "forward">): number {
  return Number(forward.find(([first]) => first === "start-timeout")?.[1] ?? START_SECONDS);
}

/** How long hosts may take to apply or roll back a phase; undefined: as long as any request. */
export function patienceMsOf(phase: TimedPhase): number | undefined {
  const activates = phase.steps.some(({ guarded }) => guarded !== undefined);
  const seconds = waitSecondsOf(phase) + (activates ? RESTORE_SECONDS : 0);
  return seconds > 0 ? seconds * 1000 : undefined;
}

/** The hosts of a phase work at the same moment, and virtual ones may share their CPUs and disks. */
export const REQUEST_MS_PER_HOST = 500;

/**
 * How long to wait for the answer of a host that applies a phase. After a timeout, it would be polled over a new login for as long again.
 * In a large phase that slows all hosts down, so the request itself may take that time.
 */
export function answerMsOf(phase: TimedPhase, requestTimeoutMs: number): number {
  const neededMs = Math.max(requestTimeoutMs, phase.steps.length * REQUEST_MS_PER_HOST);
  return patienceMsOf(phase) ?? Math.min(neededMs, 2 * requestTimeoutMs);
}
