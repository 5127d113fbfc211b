import { describe, expect, it } from "vitest";
import { issuesOf } from "./issue-entries.js";

const source = { file: "network", line: 2, column: 3 };

describe("issuesOf", () => {
  const { error, warning } = issuesOf("uci", (value) => value.trim());
  const text = (name: string, count: number) => ({ message: ` ${name}:${count}`, hint: name });

  it("cleans the strings among the values, and not the text around them", () => {
    expect(error("name", text)(source, " a ", 2)).toEqual({
      code: "uci/name",
      severity: "error",
      message: " a:2",
      source,
      hint: "a",
    });
  });

  it("gives the same JSON if the text finds the source and the severity", () => {
    const located = warning.located("name", (name: string) => ({
      source,
      ...text(name, 2),
      severity: "error",
    }));
    expect(JSON.stringify(located(" a "))).toBe(JSON.stringify(error("name", text)(source, " a ", 2)));
  });
});
