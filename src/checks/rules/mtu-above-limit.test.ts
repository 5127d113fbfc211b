import { describe, expect, it } from "vitest";
import { mapHosts, type Snapshot } from "#model/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { mtuAboveLimit } from "./mtu-above-limit.js";

const site = (mtu: number): Snapshot => buildSnapshot({ a: { links: { e0: { mtu } } } });

function limited(mtu: number, maxMtu: number): Snapshot {
  return mapHosts(site(mtu), (host) => ({
    ...host,
    links: host.links.map((link) => (link.name === "e0" ? { ...link, maxMtu } : link)),
  }));
}

describe("mtu-above-limit", () => {
  it.each([
    ["a change", { snapshot: limited(9000, 1500) }],
    ["the config files", { snapshot: limited(1500, 1500), booted: site(9000) }],
  ])("names the NIC whose MTU comes from %s", (_, given) => {
    expect(lines(runRule(mtuAboveLimit, given))).toEqual([
      "error a: `e0` on `a` is given MTU 9000, but its driver accepts at most 1500.",
    ]);
  });

  it.each([
    ["the limit itself", limited(9000, 9000)],
    ["a NIC whose limit is unknown", site(9000)],
  ])("accepts %s", (_, snapshot) => {
    expect(runRule(mtuAboveLimit, { snapshot, booted: site(9000) })).toEqual([]);
  });
});
