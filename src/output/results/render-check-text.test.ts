import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { summarise } from "./render-check-text.js";

describe("The last line of a check", () => {
  it.each([
    ["unmodelled", "live/no-state", " No all-clear: nothing is known of `a`."],
    ["unmodelled", "iproute2/missing-file", " No all-clear: what is `unmodelled` was not checked."],
    ["other", "fact", ""],
  ])("admits what was not read: %s, %s", (rule, code, gap) => {
    const host = hostId("a");
    const words = { message: "", evidence: [`\`${code}\``], wayOut: "" };
    const findings = [{ rule, severity: "note", host, source: null, ...words } as const];
    expect(summarise({ hosts: [host], findings, assumptions: [] })).toBe(
      `1 host: 0 errors, 0 warnings, 1 note.${gap}`,
    );
  });
});
