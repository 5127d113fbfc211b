import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { evaluateMatrix, evaluateOne, ownedAddresses } from "./matrix.js";

const SNAPSHOT = buildSnapshot({
  a: { links: { e0: { on: "s", addresses: ["10.0.0.1/24"] } } },
  b: { links: { e0: { on: "s", addresses: ["10.0.0.2/24"] } } },
});

describe("evaluateMatrix", () => {
  it("checks every host against every owned address, including its own, and each extra one once", () => {
    const flows = evaluateMatrix(SNAPSHOT, { extra: [ip("10.0.0.9"), ip("10.0.0.1")] });
    expect(flows.map(({ from, to, verdict }) => `${from} ${to} ${verdict}`)).toEqual([
      "a 10.0.0.1 delivered",
      "a 10.0.0.2 delivered",
      "a 10.0.0.9 lost",
      "b 10.0.0.1 delivered",
      "b 10.0.0.2 delivered",
      "b 10.0.0.9 lost",
    ]);
  });

  it("explains hops unless it is told not to", () => {
    expect(evaluateMatrix(SNAPSHOT)[1]?.hops.length).toBeGreaterThan(2);
    expect(evaluateMatrix(SNAPSHOT, { isTraced: false })[1]?.hops).toEqual([]);
  });
});

describe("evaluateOne", () => {
  it("evaluates one flow", () => {
    expect(evaluateOne(SNAPSHOT, hostId("b"), ip("10.0.0.1"))).toMatchObject({
      verdict: "delivered",
      path: ["a"],
      back: ["b"],
    });
  });

  it("throws for a host that is not in the snapshot", () => {
    expect(() => evaluateOne(SNAPSHOT, hostId("z"), ip("10.0.0.1"))).toThrow("no host `z` in the snapshot");
  });
});

describe("ownedAddresses", () => {
  it("lists each address once, in order, without 127.0.0.0/8", () => {
    const hosts = buildSnapshot({
      a: { links: { e0: { addresses: ["10.0.0.9/24", "10.0.0.1/24"] } } },
      b: { links: { e0: { addresses: ["10.0.0.1/24"] } } },
    }).hosts;
    expect(ownedAddresses(hosts.values()).map(formatIp)).toEqual(["10.0.0.1", "10.0.0.9"]);
  });
});
