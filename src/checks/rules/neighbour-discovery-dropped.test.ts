import { expect, it } from "vitest";
import { routedIpv6 } from "../../../test/builders/firewall-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { neighbourDiscoveryDropped } from "./neighbour-discovery-dropped.js";

function found(host: string, rules: readonly string[]): readonly string[] {
  return lines(runRule(neighbourDiscoveryDropped, { snapshot: routedIpv6({ [host]: rules }) }));
}

it.each([
  ["-P INPUT DROP", "-A INPUT -m conntrack --ctstate NEW,RELATED,ESTABLISHED -j ACCEPT"],
  ["-P INPUT DROP", "-A INPUT -p icmp -j ACCEPT"],
  ["-P INPUT DROP", "-A INPUT -s fe80::/10 -p ipv6-icmp -j ACCEPT"],
  ["-P INPUT DROP", "-A INPUT -p ipv6-icmp --icmpv6-type 135 -j ACCEPT"],
  ["-P OUTPUT ACCEPT", "-A OUTPUT -d ff00::/8 -j DROP"],
])("warns of %s, %s", (...rules) => {
  expect(found("a", rules)).toEqual([
    "warning a: The firewall on `a` drops IPv6 neighbour discovery on `e0`.",
  ]);
});

it.each(["-p ipv6-icmp -m hl --hl-eq 255", "-m conntrack --ctstate UNTRACKED", "-m geoip"])(
  "is silent if a rule accepts %s",
  (match) => {
    expect(found("a", ["-P INPUT DROP", `-A INPUT ${match} -j ACCEPT`])).toEqual([]);
  },
);

it("ignores a host without a global IPv6 address", () => {
  expect(found("s", ["-P INPUT DROP"])).toEqual([]);
});
