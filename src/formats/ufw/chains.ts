import {
  combine,
  ESTABLISHED,
  INVALID,
  icmpTests,
  openChain,
  type RuleDraft,
} from "#formats/netfilter/index.js";
import type { Source } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";

/** The built-in chains, as ufw spells them in the names of its own. */
export const DIRECTIONS = ["input", "output", "forward"] as const;

/** The value of a variable. */
export interface UfwSetting {
  readonly value: string;
  readonly source: Source;
}

/** Creates the chains that the rule files expect for one direction; `ufw_start` in ufw-init-functions, 0.36. */
export function addChains(
  draft: RuleDraft,
  ufw: string,
  direction: string,
  { value: policy, source }: UfwSetting,
): void {
  const open = (name: string) => openChain(draft, "filter", name, source);
  const builtIn = open(direction.toUpperCase());
  for (const stage of ["before-logging", "before", "after", "after-logging", "reject", "track"]) {
    open(`${ufw}-${stage}-${direction}`);
    builtIn.add(source, `-j ${ufw}-${stage}-${direction}`);
  }
  for (const name of [`user-${direction}`, `user-logging-${direction}`, ...SHARED_CHAINS])
    open(`${ufw}-${name}`);
  open(`${ufw}-skip-to-policy-${direction}`).add(source, `-j ${policy}`);
  if (policy === "REJECT") open(`${ufw}-reject-${direction}`).add(source, "-j REJECT");
  if (policy === "ACCEPT")
    open(`${ufw}-track-${direction}`).add(
      source,
      ...combine(["-p tcp", "-p udp"], "-m conntrack --ctstate NEW -j ACCEPT"),
    );
  builtIn.policy(source, policy === "ACCEPT" ? policy : "DROP");
}

const SHARED_CHAINS = ["logging-deny", "logging-allow", "user-limit", "user-limit-accept"];

const accept = (...tests: readonly string[]): readonly string[] => combine(tests, "-j ACCEPT");
const ICMP = icmpTests(IPV4, "3", "11", "12", "8");
const ICMPV6 = icmpTests(IPV6, "1", "2", "3", "4", "128");
const PONG = icmpTests(IPV6, "129");
const DISCOVERY = combine(icmpTests(IPV6, "133", "134", "135", "136"), "-m hl --hl-eq 255");

/**
 * The effect of the before.rules and before6.rules that ufw installs, without their logging and the ICMPv6 types that are not simulated.
 * Its after.rules only keep some packets out of the log, on their way to the policy.
 */
export const STOCK_RULES = {
  IPv4: {
    "ufw-not-local": [
      ...combine("-m addrtype --dst-type", ["LOCAL", "MULTICAST", "BROADCAST"], "-j RETURN"),
      "-j DROP",
    ],
    "ufw-before-input": [
      ...accept("-i lo", ESTABLISHED),
      `${INVALID} -j DROP`,
      ...accept(...ICMP, "-p udp --sport 67 --dport 68"),
      "-j ufw-not-local",
      ...accept("-d 224.0.0.251 -p udp --dport 5353", "-d 239.255.255.250 -p udp --dport 1900"),
    ],
    "ufw-before-output": accept("-o lo", ESTABLISHED),
    "ufw-before-forward": accept(ESTABLISHED, ...ICMP),
  },
  IPv6: {
    "ufw6-before-input": [
      ...accept("-i lo", ESTABLISHED, ...PONG),
      `${INVALID} -j DROP`,
      ...accept(...ICMPV6, ...DISCOVERY, "-s fe80::/10 -d fe80::/10 -p udp --sport 547 --dport 546"),
    ],
    "ufw6-before-output": accept("-o lo", ESTABLISHED, ...ICMPV6, ...PONG, ...DISCOVERY),
    "ufw6-before-forward": accept(ESTABLISHED, ...ICMPV6, ...PONG),
  },
} as const;

/** With `IPV6=no`, IPv6 works only within the host. */
export const WITHOUT_IPV6 = {
  INPUT: [...accept("-i lo"), "-j DROP"],
  FORWARD: ["-j DROP"],
  OUTPUT: [...accept("-o lo"), "-j DROP"],
};
