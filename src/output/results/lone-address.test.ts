import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { buildHost, ip } from "../../../test/builders/fleet-builder.js";
import { findLoneAddress } from "./lone-address.js";

function site(ofA: readonly string[], ofB: string) {
  const hosts = Object.entries({ a: ofA, b: [ofB] }).map(([id, addresses]) =>
    buildHost(id, { links: { e0: { on: "lan", addresses } } }),
  );
  return { hosts: new Map(hosts.map((host) => [host.id, host])), segments: [] };
}

it.each([
  ["leaves the subnet alone", ["10.0.9.11/24"], "10.0.0.12/24", "a"],
  ["stays in the subnet", ["10.0.0.21/24"], "10.0.0.12/24", undefined],
  ["moves with its neighbour", ["10.0.9.11/24"], "10.0.9.12/24", undefined],
  ["keeps its old address too", ["10.0.0.11/24", "10.0.9.11/24"], "10.0.0.12/24", undefined],
])("A host that %s is blamed from both ends of a flow, or from neither", (_, ofA, ofB, blamed) => {
  const ends = { before: site(["10.0.0.11/24"], "10.0.0.12/24"), after: site(ofA, ofB) };
  expect(findLoneAddress(ends, hostId("a"), ip("10.0.0.12"))?.host).toBe(blamed);
  expect(findLoneAddress(ends, hostId("b"), ip("10.0.9.11"))?.host).toBe(blamed);
});
