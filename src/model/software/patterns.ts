import { SOFTWARE } from "./all.js";
import type { FirewallNames, LinkGlobs } from "./software.js";

type NameList = Exclude<keyof FirewallNames, "oldAddresses" | "exact" | "hasOnlyPodRules">;

/** One regular expression for a kind of firewall name of all programs. It has no anchors. */
export function firewallPattern(list: NameList): string {
  return anyPattern(SOFTWARE.flatMap(({ firewall }) => firewall?.[list] ?? []));
}

/** A group that matches what any of the patterns does. An empty group would match everything, so this then matches nothing. */
export function anyPattern(patterns: readonly string[]): string {
  return patterns.length === 0 ? "(.^)" : `(${patterns.join("|")})`;
}

/** The shell patterns of all programs in these lists. */
export function linkGlobs(...lists: readonly (keyof LinkGlobs)[]): readonly string[] {
  return SOFTWARE.flatMap(({ onHost }) => lists.flatMap((list) => onHost?.[list] ?? []));
}

/** The same as one regular expression for grep and awk. */
export function linkPattern(...lists: readonly (keyof LinkGlobs)[]): string {
  const patterns = linkGlobs(...lists).map((glob) => glob.replaceAll(".", "[.]").replaceAll("*", ".*"));
  return `^${anyPattern(patterns)}$`;
}
