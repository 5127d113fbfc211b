import { describe, expect, it } from "vitest";
import type { Caveat, LostUse } from "#plan/file/index.js";
import { caveatLines } from "./caveat-text.js";
import { verdictLines, wordVerdict } from "./plan-headline.js";
import type { PlanView } from "./plan-view.js";

function loss(what: string, effect: LostUse["effect"], more: Partial<LostUse> = {}): Caveat {
  const use = { name: `a-to-${what}`, effect, what, place: "/etc/fstab", line: 3, hosts: ["a"], ...more };
  return { kind: "loss", message: "x", notCovered: what, uses: [use] };
}

function linesOf(given: Partial<PlanView>): readonly string[] {
  const phases = [{ steps: [{ host: "a" }] }];
  const plan = { result: "proved", strategy: "live", clusters: [], caveats: [], files: [], phases, ...given };
  return verdictLines(wordVerdict(plan as unknown as PlanView));
}

describe("A verdict", () => {
  it("is `Proved safe` only if there is nothing else to read", () => {
    expect(linesOf({})).toEqual(["Proved safe: 1 host changes in 1 phase, without downtime."]);
    expect(linesOf({ caveats: [{ kind: "by-hand", message: "x", notCovered: "the router" }] })).toEqual([
      "Proved: 1 host changes in 1 phase, with caveats.",
      "Not covered: the router.",
    ]);
  });

  it("has the rest on labelled lines, the worst first", () => {
    const caveats: Caveat[] = [
      { kind: "api-away", message: "The API is down." },
      loss("10.0.0.8", "may-cut-off"),
      { kind: "loss", message: "x", notCovered: "y", unreachable: "`10.9.0.0/24` from `a`" },
      loss("10.0.0.9", "cuts-off", { isAccepted: true }),
    ];
    expect(linesOf({ caveats })).toEqual([
      "Proved: 1 host changes in 1 phase, with losses.",
      "Accepted: cuts off `10.0.0.9` (`/etc/fstab:3` on `a`).",
      "No longer reachable: `10.9.0.0/24` from `a`.",
      "Not covered: `10.0.0.8` (`/etc/fstab:3` on `a`), which may be cut off.",
      "Interrupts: The API is down.",
    ]);
    expect(caveatLines({ caveats })).not.toContain("The API is down.");
  });

  it("names first a loss that an older plan has without consent", () => {
    const caveats = [loss("10.0.0.9", "cuts-off", { isAccepted: true }), loss("10.0.0.7", "takes-over")];
    expect(linesOf({ caveats }).slice(1)).toEqual([
      "No longer reachable: `10.0.0.7` (`/etc/fstab:3` on `a`), which the change takes over.",
      "Accepted: cuts off `10.0.0.9` (`/etc/fstab:3` on `a`).",
    ]);
  });

  it.each([
    ["refused", "Refused"],
    ["impossible", "Refused"],
    ["unknown", "Unknown"],
    ["gave-up", "Unknown"],
  ] as const)("with the result `%s` is `%s`", (result, headline) => {
    expect(verdictLines(wordVerdict({ result, why: "Why." }))).toEqual([`${headline}: Why.`]);
  });
});
