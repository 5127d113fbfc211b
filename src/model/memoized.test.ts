import { expect, it } from "vitest";
import { memoized, memoizedSlot, withoutCaches } from "./memoized.js";

const wrap = memoized((key: object | string) => ({ key }));

it.each([{}, () => null, "eth0"])("A result for %s is computed once, but each time without caches", (key) => {
  const first = wrap(key);
  expect(withoutCaches(() => wrap(key))).not.toBe(first);
  expect(wrap(key)).toBe(first);
});

it("Equal objects do not share a result", () => {
  expect(wrap({})).not.toBe(wrap({}));
});

it("Texts are forgotten once there are very many", () => {
  const first = wrap("veth");
  for (let number = 0; number < 60_000; number += 1) wrap(`veth${number}`);
  expect(wrap("veth")).not.toBe(first);
});

it("A slot is empty without caches, and caches return after an exception", () => {
  const slotOf = memoizedSlot<object, number>();
  const key = {};
  slotOf(key).value = 1;
  expect(withoutCaches(() => slotOf(key).value)).toBeUndefined();
  expect(() => withoutCaches(() => JSON.parse("{"))).toThrow(SyntaxError);
  expect(slotOf(key).value).toBe(1);
});
