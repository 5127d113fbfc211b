import { describe, expect, it } from "vitest";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { buildSnapshotWorld } from "../walk/world.js";

describe("A host owns an address by a route", () => {
  it.each([
    ["of type local in table local", "local 10.7.0.0/32 dev e0 table local", true],
    ["not in a table that no rule asks", "local 10.7.0.0/32 dev e0 table 100", false],
    ["not of another type", "10.7.0.0/32 dev e0 table local", false],
    ["not to a whole network", "local 10.7.0.0/24 dev e0 table local", false],
  ])("%s", (_, route, isOwned) => {
    const a = { links: { e0: { addresses: ["10.0.0.1/24"] } }, routes: [route] };
    expect(buildSnapshotWorld(buildSnapshot({ a })).owners.has(ip("10.7.0.0"))).toBe(isOwned);
  });
});
