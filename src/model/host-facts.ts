import type { Mac } from "#model/ip/index.js";
import type { ConfigFormat } from "./format-facts.js";
import type { HostId, LinkName } from "./identifiers.js";
import type { OperatingSystem, Program } from "./platform.js";

/** The fleet's facts about a host on which the meaning of its files depends. */
export interface HostFacts {
  readonly id: HostId;
  readonly os: OperatingSystem;
  /** As the programs print them, such as `252` or `23.05.3`; missing if not stated. */
  readonly versions: Readonly<Partial<Record<Program, string>>>;
  /** The links that the wiring or `macs` name. The host may have more, and its files may make some of these. */
  readonly ports: readonly KnownPort[];
  /** The entries of its `configuration`, where it has several: a default of the platform holds only if none of them says otherwise. */
  readonly entries?: readonly { readonly dialect: ConfigFormat; readonly path: string }[];
  /** That of the fleet. */
  readonly noNetworkSettings?: readonly string[];
}

/** One link of a host; null means not stated. */
export interface KnownPort {
  readonly name: LinkName;
  readonly mac: Mac | null;
  readonly driver: string | null;
}

/** Whether a host has a program in this version or a later one; null where that is not known. */
export function isAtLeast(host: HostFacts | undefined, program: Program, version: string): boolean | null {
  const own = host?.versions[program];
  return own === undefined ? null : own.localeCompare(version, "en", { numeric: true }) >= 0;
}
