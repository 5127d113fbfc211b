import type { ConfigFormat, HostId } from "#model/index.js";

/** A line in which the two sides differ, and which the proof does not cover. It never has the line's value: that may be a secret. */
export interface ChangedLine {
  /** The hosts that read it. */
  readonly hosts: readonly HostId[];
  readonly dialect: ConfigFormat;
  /** Relative to the config directory. */
  readonly file: string;
  /** The line number in the target, or in the start if the line is `removed`. */
  readonly line: number;
  readonly key: string;
  /** `affected`: the line is the same on both sides, and the change of another one alters what it does. */
  readonly change: "added" | "changed" | "removed" | "affected";
}

/** `n1/interfaces:7: iface eth0 post-up (added)`. */
export function describeLine({ file, line, key, change }: ChangedLine): string {
  return `${file}:${line}: ${key} (${change === "affected" ? "affected by the change" : change})`;
}
