import { OF_WORKLOADS, readNamedTarget } from "./named-target.js";

/** A target with a pod or a Service at one of its ends. */
export interface WorkloadTarget {
  readonly kind: (typeof OF_WORKLOADS)[number] | "address";
  readonly subject: string;
  readonly isFromPod: boolean;
}

/** Reads a cell's `to`; null if no pod and no Service takes part. */
export function readWorkloadTarget(to: string): WorkloadTarget | null {
  const named = readNamedTarget(to);
  if (named === null) return null;
  const { subject } = named;
  if (named.kind === "from-pod")
    return { kind: "address", subject, ...readWorkloadTarget(subject), isFromPod: true };
  const kind = OF_WORKLOADS.find((each) => each === named.kind);
  return kind === undefined ? null : { kind, subject, isFromPod: false };
}
