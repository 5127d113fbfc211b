import { describe, expect, it } from "vitest";
import { readIfupdown } from "#formats/ifupdown/index.js";
import type { Issue } from "#model/index.js";
import { at } from "../../../test/builders/fleet-builder.js";
import { configure, lines, refusal, routeStep, runRule } from "../../../test/builders/rule-case.js";
import { unreadableInput } from "./unreadable-input.js";

function issue(severity: Issue["severity"]): Issue {
  return {
    code: "uci/half-a-line",
    severity,
    message: "Half a line.",
    source: at("a/network", 3),
    hint: "Mend it.",
  };
}

describe("unreadable-input", () => {
  it("reports the readers' errors and warnings with their severity and, if unambiguous, their host", () => {
    const steps = [routeStep("default via 10.0.0.1", at("a/network", 1))];
    const findings = runRule(unreadableInput, {
      snapshot: { a: {} },
      configurations: configure({ a: { steps } }),
      issues: [issue("error"), issue("warning")],
    });
    expect(lines(findings)).toEqual(["error a: Half a line.", "warning a: Half a line."]);
    expect(findings[0]?.source).toEqual(at("a/network", 3));
  });

  it.each([
    ["/etc/network/interfaces.d/*", "note"],
    ["/etc/network/interfaces.d/eth0", "warning"],
    ["/etc/more/*", "warning"],
  ])("treats `source %s` without matching files as a %s", (pattern, severity) => {
    const tree = { read: (file: string) => (file === "a" ? `source ${pattern}\n` : null), list: () => [] };
    const { issues } = readIfupdown(tree, "a");
    expect(runRule(unreadableInput, { snapshot: { a: {} }, issues })).toMatchObject([{ severity }]);
  });

  it("leaves refusals at boot and what is not modelled to their rules", () => {
    const issues = [issue("unmodelled"), refusal("link-is-down", null)];
    expect(runRule(unreadableInput, { snapshot: { a: {} }, issues })).toEqual([]);
  });

  it("names no host if several share the file", () => {
    const steps = [routeStep("default via 10.0.0.1", at("a/network", 1))];
    const configurations = configure({ a: { steps }, b: { steps } });
    const findings = runRule(unreadableInput, {
      snapshot: { a: {}, b: {} },
      configurations,
      issues: [issue("error")],
    });
    expect(lines(findings)).toEqual(["error fleet: Half a line."]);
  });
});
