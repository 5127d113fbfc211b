import { describe, expect, it } from "vitest";
import { commands, missingLine } from "./console-blocks.js";

describe("The commands in the documentation", () => {
  it("are told apart from their output and their exit code", () => {
    const lines = ["$ cd examples", "$ pointsman check # exits 3", "line", "...", "last"];
    expect(commands({ page: "p", line: 1, language: "console", lines })).toEqual([
      { text: "cd examples", exitCode: 0, output: [] },
      { text: "pointsman check # exits 3", exitCode: 3, output: ["line", "last"] },
    ]);
  });

  it("are wrong if an output line is missing or out of order", () => {
    expect(missingLine("a\nb\nc\n", ["a", "c"])).toBeNull();
    expect(missingLine("run 7 done\n", ["run ...", "run ..."])).toBe("run ...");
    expect(missingLine("run 7 done\n", ["run ..."])).toBeNull();
    expect(missingLine("a\nb\nc\n", ["c", "a"])).toBe("a");
  });
});
