import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import { changeBy, memberMove, onLan, runBy } from "../../../../test/run/run-parts.js";
import { movesOf, nodeAddressesAt, peersAt } from "./node-moves.js";

const A = { ...buildHost("a", onLan("10.0.0.1/24 fd00::1/64")), ...runBy("k3s") };
const MOVE = memberMove(A);

it("A node is known by its new address from its last restart on", () => {
  expect([3, 4].map((stage) => nodeAddressesAt(MOVE, stage))).toStrictEqual(
    ["10.0.0.1", "10.1.0.1"].map((address) => ({ address, announced: null })),
  );
  expect(movesOf(MOVE)).toEqual([{ oldIp: ip("10.0.0.1"), newIp: ip("10.1.0.1") }]);
  expect(movesOf({ ...MOVE, operations: [] })).toEqual([]);
});

it("A dual-stack node has both addresses, what flannel announces, and its backend", () => {
  const owners = runBy("k3s", {
    announced: { link: linkName("e0"), ip: ip("10.0.0.1") },
    ipv6: { podNetworks: [], announced: null },
    settings: { kind: "backend", backend: "vxlan", isAgent: false },
  });
  expect(nodeAddressesAt(changeBy({ ...A, ...owners }), 0)).toEqual({
    address: "10.0.0.1",
    announced: "10.0.0.1",
    backend: "vxlan",
    second: { address: "fd00::1", announced: null },
  });
});

it("A host without an address or a state is known by none", () => {
  for (const stages of [[], [buildHost("a", {})]])
    expect(nodeAddressesAt({ ...MOVE, stages }, 0)).toEqual({ address: "", announced: null });
});

it("A member has both peer URLs only while both are listed", () => {
  const [old, next] = ["10.0.0.1", "10.1.0.1"];
  expect([A, ...MOVE.stages].map(peersAt)).toEqual([
    [],
    [old],
    [old],
    [old],
    [old, next],
    [old, next],
    [next],
    [next],
  ]);
});
