import { expect, it } from "vitest";
import { overlayTree } from "./configuration-tree.js";

it.each([
  ["a", ["a/1", "a/b/2"]],
  ["./a/b/", ["a/b/2"]],
  ["a-b", ["a-b/3"]],
  ["z", ["z/5"]],
  ["b", []],
  ["zz", []],
  [".", ["a-b/3", "a/1", "a/b/2", "ab/4", "z/5"]],
])(
  "An overlay lists its new files below `%s`, and none of a directory with a similar name",
  (folder, expected) => {
    const created = ["z/5", "a/b/2", "ab/4", "a/1", "a-b/3"].map((path) => [path, ""] as const);
    const tree = overlayTree({ read: () => null, list: () => [] }, new Map([...created, ["a/gone", null]]));
    expect(tree.list(folder)).toEqual(expected);
  },
);
