/** What is known of a change that nothing has refused. */
export interface UnprovedPart {
  /**
   * What the proof leaves. `optional`: parts that a proved plan can write without testing them. `required`: work that only a guarded
   * step does. `unknown`: the effect of some part is not known.
   */
  readonly rest: "optional" | "required" | "unknown";
  /** What guarded steps for it would lead to. `idle`: they have nothing to write or run. */
  readonly guarding: "guarded" | "refused" | "unguardable" | "idle";
  /** The rest is work of a known kind, or the operator has asked for guarded steps. */
  readonly mayGuard: boolean;
}

/** The verdict on a change with a part that is not proved. */
export function choose({
  rest,
  guarding,
  mayGuard,
}: UnprovedPart): "proved" | "guarded" | "refused" | "unknown" {
  if (rest === "unknown" && !mayGuard) return "unknown";
  switch (guarding) {
    case "guarded":
    case "refused":
      return guarding;
    case "unguardable":
      return rest === "optional" ? "proved" : "unknown";
    case "idle":
      return rest === "unknown" ? "unknown" : "proved";
  }
}
