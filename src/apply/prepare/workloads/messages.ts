/** Why a probe of workloads has no result, and what the operator is told before a run. */
export const say = {
  noApi: "kubectl got no answer on the servers",
  noBalancer: "it has no address",
  gone: "the pods or the Service are gone",
  isolated: "a pod has ended, and a network policy may isolate the others",
  measured: (kinds: readonly string[], missing: readonly string[]): string =>
    [
      ...(kinds.length === 0 ? [] : [`The gates cover ${kinds.join(", ")}.`]),
      ...(missing.length === 0
        ? []
        : [`Not covered by the gates, because no reliable probe was found: ${missing.join(", ")}.`]),
    ].join(" "),
} as const;
