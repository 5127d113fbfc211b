import { expect, it } from "vitest";
import { buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { type FlowSet, MEASURED, type ShownFlow } from "./flow-set.js";
import { PacketPaths } from "./packet-paths.js";

const stateWith = (address: string) =>
  buildSnapshot({
    a: { links: { e0: { on: "main", addresses: ["10.0.0.1/24"] } } },
    b: { links: { e0: { on: "main", addresses: [address] } } },
  });
const [WORKING, BROKEN] = [stateWith("10.0.0.2/24"), stateWith("10.0.0.3/24")];
const SET: FlowSet = { title: "", label: MEASURED, basis: "", flows: [] };
const FLOW: ShownFlow = {
  ...{ from: "a", to: "b", address: "10.0.0.2", probe: "ping", count: 1 },
  ...{ fates: ["delivered", "lost"], tone: "bad" },
};

it("Paths beyond the limit share one notice, and earlier ones keep their number", () => {
  const paths = new PacketPaths(WORKING);
  const add = (last: number) => paths.add({ ...FLOW, address: `10.9.0.${last}` }, SET);
  expect(Math.max(...Array.from({ length: 200 }, (_, at) => add(at + 1)))).toBe(145);
  expect(add(7)).toBe(7);
  expect(JSON.stringify(paths.list())).toContain("at most 144");
});

it("A planned flow is traced in the state in which it fails", () => {
  const follow = (...snapshots: (typeof WORKING)[]) =>
    new PacketPaths(null).follow(FLOW, { ...SET, snapshots, isPlanned: true });
  expect(follow(WORKING, BROKEN).failsAt).toEqual(["a"]);
  expect(follow(WORKING, WORKING)).toMatchObject({
    failsAt: [],
    text: expect.stringContaining("while the hosts change"),
  });
});

it("A flow that works unexpectedly is not reported as lost", () => {
  expect(new PacketPaths(BROKEN).follow({ ...FLOW, fates: ["lost", "delivered"] }, SET).failsAt).toEqual([]);
});
