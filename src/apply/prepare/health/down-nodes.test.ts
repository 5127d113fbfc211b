import { describe, expect, it } from "vitest";
import type { Cluster } from "#model/index.js";
import { noteBaseline } from "./baseline.js";
import { discountNodes } from "./down-nodes.js";
import { evaluateKubernetes } from "./evaluate-kubernetes.js";
import { parseKubernetes } from "./kubernetes.js";

const DOWN = [{ host: "a2", addresses: ["10.0.0.4"] }];

function view(first: string, second: string, pod: string) {
  return parseKubernetes(
    [
      "seen",
      `node a1 ${first}\nat a1 10.0.0.3`,
      `node worker-2 ${second}\nat worker-2 10.0.0.4 fd00::4`,
      `pod web/shop-1/DaemonSet/shop//worker-2 Running ${pod}`,
    ].join("\n"),
  );
}

describe("A node whose host went down just before a run", () => {
  const views = new Map([["home", discountNodes(view("True", "True", "true"), DOWN, "unready")]]);
  const baseline = noteBaseline({ members: new Map(), units: new Map(), views });
  const evaluate = (now: ReturnType<typeof view>) =>
    evaluateKubernetes({ name: "home" } as Cluster, discountNodes(now, DOWN, "ready"), baseline);

  it("is not blamed on the change when Kubernetes notices, and neither are its pods", () => {
    expect(baseline.kubernetes["home"]?.nodes).toEqual(["worker-2"]);
    expect(evaluate(view("True", "Unknown", "false")).kind).toBe("healthy");
  });

  it("excuses no other node", () => {
    expect(evaluate(view("Unknown", "Unknown", "false"))).toEqual({
      kind: "unhealthy",
      what: [expect.stringContaining("a1")],
    });
  });
});
