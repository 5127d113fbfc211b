import { describe, expect, it } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import { type Fence, fences, pages } from "./markdown.js";

/** The blocks of the documentation that are whole fleet files. */
const FLEETS: readonly Fence[] = pages()
  .flatMap(fences)
  .filter((fence) => fence.language === "yaml" && fence.lines[0]?.startsWith("# yaml-language-server:"));

describe("The fleet files in the documentation", () => {
  it.each(FLEETS)("are read without a mistake or a warning: $page:$line", ({ lines }) => {
    const read = parseFleet(lines.join("\n"), "pointsman.yaml");
    expect(read.ok ? read.value.issues : read.error).toEqual([]);
  });
});
