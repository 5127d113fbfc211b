import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { findBeyondBusybox } from "./busybox.js";

it("A cutover needs iproute2 only if it announces a new MAC address", () => {
  const [host = expect.unreachable()] = fleet("a: e0 on=lan 10.0.0.1/24").hosts.values();
  const findFor = (...links: readonly string[]): string | null =>
    findBeyondBusybox(host, [{ kind: "cutover-end", links: links.map(linkName), awaitsOwner: false }]);
  expect([findFor("e0"), findFor()]).toEqual(["ip link set dev e0 broadcast ff:ff:ff:ff:ff:ff", null]);
});
