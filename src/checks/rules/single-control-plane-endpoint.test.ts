import { describe, expect, it } from "vitest";
import { at, ip } from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { singleControlPlaneEndpoint } from "./single-control-plane-endpoint.js";

function joining(server: string, last = server) {
  return configure({
    "nl-k8s-01": { k3s: k3s({ isClusterInit: true }) },
    "nl-k8s-04": { k3s: k3s({ server }) },
    "nl-k8s-02": { k3s: k3s({ server }) },
    "nl-k8s-03": { k3s: k3s({ role: "agent", server: last }) },
  });
}

describe("single-control-plane-endpoint", () => {
  it.each([
    {
      server: "https://10.10.0.2:6443",
      message:
        "All other nodes in cluster `nl` join through `10.10.0.2` (`nl-k8s-01`), a single point of failure.",
    },
    {
      server: "https://nl-k8s-01.lan:6443",
      message:
        "All other nodes in cluster `nl` join through `nl-k8s-01.lan` (`nl-k8s-01`), a single point of failure.",
    },
  ])("warns if all members join through $server", ({ server, message }) => {
    const findings = runRule(singleControlPlaneEndpoint, {
      snapshot: buildIncident(),
      fleet: buildIncidentFleet(),
      configurations: joining(server),
    });
    expect(lines(findings)).toEqual([`warning nl-k8s-01: ${message}`]);
  });

  it("points at the line that names the server", () => {
    const line = at("etc/k3s.yaml", 7);
    const joined = k3s({ server: "https://10.10.0.2:6443", serverSource: line });
    const [finding] = runRule(singleControlPlaneEndpoint, {
      snapshot: buildIncident(),
      fleet: buildIncidentFleet(),
      configurations: configure({
        "nl-k8s-02": { k3s: joined },
        "nl-k8s-03": { k3s: joined },
        "nl-k8s-04": { k3s: joined },
      }),
    });
    expect(finding?.source).toEqual(line);
  });

  it("accepts a virtual address, an endpoint that no server owns, or two different endpoints", () => {
    const given = { snapshot: buildIncident(), fleet: buildIncidentFleet() };
    const [cluster] = given.fleet.clusters;
    const vip = {
      ...given.fleet,
      clusters: cluster === undefined ? [] : [{ ...cluster, vip: ip("10.10.0.100") }],
    };
    const configurations = joining("https://10.10.0.2:6443");
    expect(runRule(singleControlPlaneEndpoint, { ...given, fleet: vip, configurations })).toEqual([]);
    for (const other of [
      joining("https://10.10.0.100:6443"),
      joining("https://10.10.0.2:6443", "https://10.10.0.3:6443"),
    ]) {
      expect(runRule(singleControlPlaneEndpoint, { ...given, configurations: other })).toEqual([]);
    }
  });
});
