import { describe, expect, it } from "vitest";
import { ip } from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { joinAddressUnowned } from "./join-address-unowned.js";

function joining(address: string): readonly string[] {
  const fleet = buildIncidentFleet();
  const findings = runRule(joinAddressUnowned, {
    snapshot: buildIncident(),
    fleet: { ...fleet, clusters: fleet.clusters.map((cluster) => ({ ...cluster, vip: ip("10.10.0.100") })) },
    configurations: configure({ "nl-k8s-02": { k3s: k3s({ server: `https://${address}:6443` }) } }),
  });
  return lines(findings);
}

describe("join-address-unowned", () => {
  it("warns of an unowned address in the member's subnet", () => {
    expect(joining("10.10.0.22")).toEqual([
      "warning nl-k8s-02: `nl-k8s-02` joins cluster `nl` through `10.10.0.22`, but no known host has that address.",
    ]);
  });

  it.each([
    ["a server", "10.10.0.2"],
    ["the virtual address", "10.10.0.100"],
    ["an address elsewhere", "192.0.2.1"],
    ["a name", "api.example.org"],
  ])("says nothing of %s", (_, address) => {
    expect(joining(address)).toEqual([]);
  });
});
