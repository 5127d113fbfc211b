import { expect, it } from "vitest";
import { nearest } from "./nearest.js";

it.each([
  ["mut", "mtu"],
  ["Gatewya", "gateway"],
  ["gatway", "gateway"],
  ["mac", null],
  ["", null],
])("The name that `%s` probably means is %s", (found, meant) => {
  expect(nearest(found, ["mtu", "gateway"])).toBe(meant);
});
