import { describe, expect, it } from "vitest";
import type { Caveat } from "#plan/file/index.js";
import { caveatLines, describeStrategy } from "./plan-headline.js";
import type { PlanView } from "./plan-view.js";

const CLUSTER = { name: "c", servers: ["a"], agents: [] };

function headline(kind: Caveat["kind"] | null, strategy: PlanView["strategy"] = "live"): string {
  const caveats = kind === null ? [] : [{ kind, message: "x" }];
  return describeStrategy({ strategy, clusters: [CLUSTER], caveats });
}

describe("describeStrategy", () => {
  it("promises the cluster only where nothing about it was left open", () => {
    expect(headline(null)).toBe(
      "the cluster keeps running; every flow that works now keeps working in every state on the way.",
    );
    expect(headline("by-hand")).toContain("the cluster keeps running");
  });

  it.each(["distribution", "restart", "setting", "quorum"] as const)(
    "says it is unknown with a caveat of %s",
    (kind) => {
      expect(headline(kind)).toBe(
        "every flow that works now keeps working in every state on the way. What becomes of the cluster is unknown.",
      );
      expect(headline(kind, "rolling-stop")).toMatch(
        /in every state\. What becomes of the cluster is unknown\.$/,
      );
      expect(headline(kind, "full-stop")).toMatch(
        /in every state\. What becomes of the cluster is unknown\.$/,
      );
    },
  );

  it("takes the moment of a restart out of the promise where pod traffic may stop", () => {
    expect(headline("pod-gap")).toBe(
      "the cluster keeps running; every flow that works now keeps working in every state on the way, apart from a moment at each restart.",
    );
  });

  it.each([
    ["unsupported", "one server is away at a time, and etcd keeps its quorum; every flow"],
    ["api-away", "the pods keep running, and the API is away while its server restarts; every flow"],
  ] as const)("says no more of the cluster than a caveat of %s leaves", (kind, words) => {
    expect(headline(kind).slice(0, words.length)).toBe(words);
  });

  it("takes flows out of the promise that an invariant frees", () => {
    expect(headline("freed")).toBe(
      "the members of the cluster keep reaching each other; every flow that works now and that no invariant frees keeps working in every state on the way.",
    );
  });

  it("speaks of flows alone where there is no cluster", () => {
    expect(describeStrategy({ strategy: "live", clusters: [], caveats: [] })).toBe(
      "every flow that works now keeps working in every state on the way.",
    );
  });
});

describe("caveatLines", () => {
  it("says of a plan file from before there were caveats that no packet filter was looked at", () => {
    expect(caveatLines({})).toEqual([expect.stringContaining("No packet filter was looked at")]);
    expect(caveatLines({ caveats: [] })).toEqual([]);
  });
});
