import { describe, expect, it } from "vitest";
import { at } from "../../../test/builders/fleet-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { duplicateAddress } from "./duplicate-address.js";

function fleet(second: string, segment = "main") {
  return {
    a: {
      links: { eth0: { on: "main", addresses: ["10.0.0.1/24"] }, docker0: { addresses: ["172.17.0.1/16"] } },
    },
    b: {
      file: "b.conf",
      links: { eth0: { on: segment, addresses: [second] }, docker0: { addresses: ["172.17.0.1/16"] } },
    },
    c: { links: { eth0: { on: "main", addresses: ["10.0.0.3/24"] }, eth1: { on: "other", addresses: [] } } },
  };
}

describe("duplicate-address", () => {
  it("is an error on one segment, with the location of the second owner", () => {
    const findings = runRule(duplicateAddress, { snapshot: fleet("10.0.0.1/24") });
    expect(lines(findings)).toEqual(["error b: `10.0.0.1` is assigned to `a` and `b` on the same segment."]);
    expect(findings[0]?.source).toEqual(at("b.conf", 2));
    expect(findings[0]?.evidence).toEqual([
      "`a`: `10.0.0.1/24` on `eth0`, 02:00:00:00:00:01",
      "`b`: `10.0.0.1/24` on `eth0`, 02:00:00:00:01:01",
    ]);
  });

  it("is a warning on different segments that have other hosts", () => {
    expect(lines(runRule(duplicateAddress, { snapshot: fleet("10.0.0.1/24", "other") }))).toEqual([
      "warning b: `10.0.0.1` is assigned to `a` and `b`, on different segments.",
    ]);
  });

  it.each(["10.0.0.1/32", "10.0.0.1/24"])(
    "finds an extra address that a host borrowed as %s, once the owner is back",
    (lent) => {
      const { a, c } = fleet("10.0.0.2/24");
      const b = { links: { eth0: { on: "main", addresses: ["10.0.0.2/24", lent] } } };
      expect(lines(runRule(duplicateAddress, { snapshot: { a, b, c } }))).toEqual([
        "error b: `10.0.0.1` is assigned to `a` and `b` on the same segment.",
      ]);
      expect(runRule(duplicateAddress, { snapshot: { b, c } })).toEqual([]);
    },
  );

  it("says nothing of container bridges that have the same address on every host", () => {
    expect(runRule(duplicateAddress, { snapshot: fleet("10.0.0.2/24") })).toEqual([]);
  });
});
