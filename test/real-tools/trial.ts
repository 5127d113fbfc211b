import type { ConfigFormat, HostFacts } from "#model/index.js";

/** A real program that applies files of one config format. */
export interface RealTool {
  readonly name: string;
  readonly dialect: ConfigFormat;
  /** What the reader is given, as a path in the host's root: `etc/network/interfaces`, `etc/netplan`. */
  readonly entry: string;
  /** What the reader is told of the host. */
  readonly host: Pick<HostFacts, "os" | "versions">;
  /** Debian's packages that the lab's root lacks; they are unpacked over it, without dependencies and scripts. */
  readonly packages?: readonly string[];
  /** Lines of `sh` that start the tool in the host's root. Daemons go to the background; they end with the trial. */
  readonly start: string;
  /** How long the state must stay the same after `start` has ended; missing: it is read at once. */
  readonly quietMs?: number;
  /** systemd waits for udev unless /sys is read-only. */
  readonly hasReadOnlySys?: boolean;
  /** Rewrites a line of both states, or drops it with null: for what is not to be compared. */
  readonly normalise?: (line: string) => string | null;
}

/** One set of files for a tool. */
export interface Trial {
  readonly name: string;
  /** Texts by their paths in the host's root, without the first slash. */
  readonly files: Readonly<Record<string, string>>;
  /** Ethernet links, down, with a carrier once they are up. The first has `02:00:00:00:00:01`, and so on. */
  readonly ports: readonly string[];
  /** It runs under `tools/full-kernel.sh`, which has VLANs and bonds. */
  readonly hasFullKernel?: boolean;
}

/** The MAC address of a trial's port, by index. */
export function portMac(index: number): string {
  return `02:00:00:00:00:${(index + 1).toString(16).padStart(2, "0")}`;
}
