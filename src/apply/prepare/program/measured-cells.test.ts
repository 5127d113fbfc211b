import { expect, it } from "vitest";
import { buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  asNames,
  cellNamed,
  changeBy,
  hostIn,
  lanOf,
  partOf,
  readyFrom,
} from "../../../../test/run/run-parts.js";
import { findKeptFlows, findTunnelledFlows, openMeasured } from "./measured-cells.js";

const LAN = lanOf({ a: "10.0.0.1/24 fd00::1/64", b: "10.0.0.2/24 fd00::2/64", c: "10.0.0.3/24" });
const READY = readyFrom(
  LAN,
  {
    measured: [
      { from: "a", to: "10.0.0.2", observed: "delivered" },
      { from: "a", to: "10.0.0.3", observed: "delivered" },
      { from: "b", to: "10.0.0.1", observed: "lost" },
      { from: "b", to: "10.0.0.2", observed: "delivered", size: "full" },
    ],
    measuredIpv6: [{ from: "a", to: "fd00::2", observed: "delivered" }],
  },
  [partOf(changeBy(hostIn(LAN, "a"), "route add 10.0.0.3/32 via 10.0.0.2 dev e0"))],
);

it("Nothing is predicted of a small ping that was measured to differ from the model", () => {
  const baseline = ["a 10.0.0.2", "b 10.0.0.1", "b 10.0.0.2", "c 10.0.0.1"].map((name) => cellNamed(name));
  expect(asNames(openMeasured(programWith({ baseline }), READY).baseline)).toEqual([
    "a 10.0.0.2 any",
    "b 10.0.0.1 any",
    "b 10.0.0.2",
    "c 10.0.0.1",
  ]);
});

it("It must keep working if it worked over IPv4 and the change leaves it alone", () => {
  expect([...findKeptFlows(READY)]).toEqual(["a 10.0.0.2"]);
});

it.each([
  ["link set e0 mtu 1400", ["a 100.64.0.2"]],
  ["route add 10.7.0.0/24 via 10.0.0.2 dev e0", []],
])("After `%s`, these pings through a tunnel must keep working: %j", (command, cells) => {
  const member = (last: number): HostSketch => ({
    links: {
      e0: { on: "lan", addresses: [`10.0.0.${last}/24`] },
      tun0: { type: { kind: "other", name: "tun" }, addresses: [`100.64.0.${last}/24`] },
    },
  });
  const site = buildSnapshot({ a: member(1), b: member(2) });
  const ready = readyFrom(site, {}, [partOf(changeBy(hostIn(site, "a"), command))]);
  const baseline = [{ ...cellNamed("a 100.64.0.2"), expected: "any" } as const];
  expect([...findTunnelledFlows(ready, programWith({ baseline }))]).toEqual(cells);
});
