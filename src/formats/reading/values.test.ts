import { expect, it } from "vitest";
import { parseUnsigned } from "./values.js";

it.each([
  ["0", 0],
  ["10", 10],
  ["010", 8],
  ["0x10", 16],
  ["08", null],
  ["4294967296", null],
])("reads the number `%s` as `ip` does", (text, number) => {
  expect(parseUnsigned(text)).toBe(number);
});
