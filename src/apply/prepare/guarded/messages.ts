import type { Finding } from "#checks/index.js";
import { fewQuoted } from "#model/text/index.js";

/** Why a guarded phase does not begin or is not confirmed, worded to follow a colon. */
export const say = {
  newError: ({ rule, message, evidence: [first] }: Finding, more: number): string =>
    `${message.replace(/\.$/, "")} (${rule}${more > 0 ? `, and ${more} more` : ""}${first === undefined ? "" : `: ${first}`})`,
  dropped: (host: string, rule: string): string => `\`${host}\` drops packets by ${rule}`,
  forecast: (faults: readonly string[], waiver: string): string =>
    `the same change would break the hosts that follow: ${faults.join("; ")}. If it has a different effect there, pass \`--accept ${waiver}\``,
  narrowed: (why: string, waiver: string): string => `${why} To go on anyway, pass \`--accept ${waiver}\``,
  notRead: (hosts: readonly string[]): string => `the state of ${fewQuoted(hosts)} could not be read`,
  untracked: (host: string, server: string, waiver: string): string =>
    `\`${host}\` does not track its connections yet, so a stateful firewall would stall the idle ones, such as one to \`${server}\`. Install \`perl\` or \`conntrack\` there, or pass \`--accept ${waiver}\``,
  beganTracking: (host: string, server: string, waiver: string): string =>
    `\`${host}\` has begun to track its connections, and does not know the idle ones, such as one to \`${server}\`. A stateful firewall stalls those. Install \`perl\` or \`conntrack\` there, or pass \`--accept ${waiver}\``,
  dnsSilent: (server: string, hosts: readonly string[]): string =>
    `The new DNS server \`${server}\` does not answer ${fewQuoted(hosts)}`,
} as const;
