import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { parseIPv6 } from "#model/ip/index.js";
import type { Baseline, BaselinePair } from "./baseline.js";
import { withKnownIpv6 } from "./revise-baseline.js";

function baselineOf(expected: BaselinePair["expected"]): Baseline {
  const to = parseIPv6("fd00::2") ?? expect.unreachable();
  const probe = { kind: "echo" } as const;
  const pair = { from: hostId("a"), to, target: "b", probe, expected, isOwned: false };
  return { sinceMs: 0, hosts: [], pairs: [pair] };
}

it.each([
  ["delivered", "open", [], "delivered"],
  ["delivered", "open", ["a"], "open"],
  ["delivered", "open", ["b"], "open"],
  ["delivered", "lost", [], "delivered"],
  ["delivered", "lost", ["router"], "lost"],
  ["lost", "delivered", ["router"], "delivered"],
  ["open", "delivered", ["a"], "open"],
] as const)(
  "An IPv6 ping that was %s and is now %s, after a run on %j, expects %s",
  (old, now, run, kept) => {
    expect(withKnownIpv6(baselineOf(now), baselineOf(old), run).pairs[0]?.expected).toBe(kept);
  },
);
