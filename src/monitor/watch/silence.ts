import type { AlarmKind } from "./event.js";
import type { WatchFinding } from "./finding.js";

/** A period in which alerts are recorded but no notifications are sent. */
export interface Silence {
  readonly id: string;
  readonly untilMs: number;
  /** Empty: all. */
  readonly hosts: readonly string[];
  /** Empty: all. */
  readonly kinds: readonly AlarmKind[];
  readonly summary: string;
}

/** Whether a silence covers this finding. A quorum involves all its hosts, so silencing one does not hide its loss. */
export function isSilencedBy(
  { hosts, kinds }: Silence,
  finding: Pick<WatchFinding, "kind" | "hosts">,
): boolean {
  if (kinds.length > 0 && !kinds.includes(finding.kind)) return false;
  const isNamed = (host: string): boolean => hosts.includes(host);
  if (hosts.length === 0) return true;
  return finding.kind === "quorum" ? finding.hosts.every(isNamed) : finding.hosts.some(isNamed);
}
