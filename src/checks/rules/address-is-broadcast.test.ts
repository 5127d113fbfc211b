import { describe, expect, it } from "vitest";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { addressIsBroadcast } from "./address-is-broadcast.js";

function findingsOf(address: string): readonly string[] {
  const snapshot = { a: { links: { eth0: { on: "main", addresses: [address] } } } };
  return lines(runRule(addressIsBroadcast, { snapshot }));
}

describe("address-is-broadcast", () => {
  it("warns of the last address of a prefix", () => {
    expect(findingsOf("10.0.0.127/25")).toEqual([
      "warning a: `10.0.0.127/25` on `a` is the broadcast address of its subnet.",
    ]);
  });

  it.each(["10.0.0.126/25", "10.0.0.255/16", "10.0.0.255/31", "10.0.0.255/32"])(
    "says nothing of %s",
    (address) => {
      expect(findingsOf(address)).toEqual([]);
    },
  );
});
