import { describe, expect, it } from "vitest";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { findUnheld } from "./find-unheld.js";

function unheld(live: HostSketch, files: HostSketch): readonly string[] {
  const booted = buildSnapshot({ n: { ...files, file: "n.yaml" } });
  return findUnheld(buildSnapshot({ n: live }), booted).flatMap(({ reasons }) => reasons);
}

function node(address: string, routes: readonly string[], mtu = 1500): HostSketch {
  return { links: { e0: { on: "lan", addresses: [address], mtu } }, routes };
}

const GATEWAY = "default via 10.0.0.1";

describe("findUnheld", () => {
  it("names an address, route and MTU that differ between the files and the host", () => {
    const files = node("10.0.0.5/20", ["default via 10.0.0.2"], 9000);
    expect(unheld(node("10.0.0.5/24", [GATEWAY]), files)).toEqual([
      "its config files set `10.0.0.5/20 dev e0`, but the interface has `10.0.0.5/24`",
      "its config files set `default via 10.0.0.2 dev e0`, but it has no such route",
      "its config files set MTU 9000 on `e0`, but the interface has 1500",
    ]);
  });

  it("names a default route that is in no file", () => {
    expect(unheld(node("10.0.0.5/24", [GATEWAY]), node("10.0.0.5/24", []))).toEqual([
      "it has `default via 10.0.0.1 dev e0`, but its config files have no default route",
    ]);
  });

  it("accepts the default route of a lease", () => {
    const leased = node("10.0.0.5/24", [`${GATEWAY} proto dhcp`]);
    expect(unheld(leased, leased)).toEqual([]);
  });

  it("reports nothing if only a metric differs, or the host has more than its files", () => {
    const live = node("10.0.0.5/24", [`${GATEWAY} metric 100`, "10.9.0.0/16 via 10.0.0.7"]);
    expect(unheld(live, node("10.0.0.5/24", [GATEWAY]))).toEqual([]);
  });
});
