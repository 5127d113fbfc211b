import { describe, expect, it } from "vitest";
import { at } from "../../../test/builders/fleet-builder.js";
import { configure, lines, refusal, routeStep, runRule } from "../../../test/builders/rule-case.js";
import { twoDefaultRoutes } from "./two-default-routes.js";

function host(...routes: readonly string[]) {
  return {
    a: { links: { eth0: { addresses: ["10.0.0.2/16"] }, eth1: { addresses: ["10.1.0.2/16"] } }, routes },
  };
}

describe("two-default-routes", () => {
  it("warns of a second one with the same metric after the first", () => {
    const [finding] = runRule(twoDefaultRoutes, {
      snapshot: host("default via 10.0.0.1", "default via 10.1.0.1"),
    });
    expect(finding?.message).toBe(
      "`a` has 2 default routes with metric 0. Only the first one added is used.",
    );
    expect(finding?.evidence).toEqual([
      "`0.0.0.0/0 via 10.0.0.1 dev eth0`",
      "`0.0.0.0/0 via 10.1.0.1 dev eth1`",
    ]);
  });

  it.each([
    { onRefusal: "continue", severity: "warning" },
    { onRefusal: "stop-unit", severity: "error" },
  ] as const)(
    "gives $severity for a second one that is refused at boot, if the script says $onRefusal",
    ({ onRefusal, severity }) => {
      const place = at("interfaces", 9);
      const findings = runRule(twoDefaultRoutes, {
        snapshot: host("default via 10.0.0.1"),
        configurations: configure({
          a: { steps: [{ ...routeStep("default via 10.1.0.1 dev eth1", place), onRefusal }] },
        }),
        issues: [refusal("route-exists", place, "File exists")],
      });
      expect(lines(findings)).toEqual([
        `${severity} a: The kernel on \`a\` rejects \`default via 10.1.0.1\`: a default route with metric 0 already exists.`,
      ]);
      expect(findings[0]?.source).toEqual(place);
      expect(findings[0]?.evidence).toEqual([
        "existing route: `0.0.0.0/0 via 10.0.0.1 dev eth0`",
        "File exists",
      ]);
    },
  );

  it("notes one in table `default`, which is consulted after table `main`", () => {
    const snapshot = host("default via 10.0.0.1", "default via 10.1.0.1 table default");
    expect(lines(runRule(twoDefaultRoutes, { snapshot }))).toEqual([
      "note a: On `a`, the default route in table `default` is unused because table `main` also has one.",
    ]);
  });

  it("ignores different metrics, a table selected by rules, and other networks", () => {
    const snapshot = host(
      "default via 10.0.0.1",
      "default via 10.1.0.1 metric 10",
      "default via 10.1.0.1 table 7",
    );
    expect(runRule(twoDefaultRoutes, { snapshot })).toEqual([]);
  });
});
