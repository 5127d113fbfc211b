import { expect, it } from "vitest";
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
import { findKeptFlows, openMeasured } from "./measured-cells.js";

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
