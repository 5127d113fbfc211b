import { describe, expect, it } from "vitest";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { prefixCoversServiceCidr } from "./prefix-covers-service-cidr.js";

describe("prefix-covers-service-cidr", () => {
  it("refuses /8 on each node, word for word", () => {
    const findings = runRule(prefixCoversServiceCidr, {
      snapshot: buildIncident({ length: 8 }),
      fleet: buildIncidentFleet(),
    });
    expect(lines(findings)).toEqual([
      "error nl-k8s-01: Subnet `10.0.0.0/8` on `nl-k8s-01` covers the service CIDR `10.43.0.0/16`.",
      "error nl-k8s-04: Subnet `10.0.0.0/8` on `nl-k8s-04` covers the service CIDR `10.43.0.0/16`.",
      "error nl-k8s-02: Subnet `10.0.0.0/8` on `nl-k8s-02` covers the service CIDR `10.43.0.0/16`.",
      "error nl-k8s-03: Subnet `10.0.0.0/8` on `nl-k8s-03` covers the service CIDR `10.43.0.0/16`.",
    ]);
  });

  it("finds a live container network on the service network, and says where it is made", () => {
    const docker = { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.43.0.1/20"] } as const;
    const node = {
      links: { enp1s0: { on: "main", addresses: ["10.10.0.2/16"] }, "br-91df7d8e38eb": docker },
    };
    const snapshot = buildIncident({ hosts: { "nl-k8s-01": node } });
    const findings = runRule(prefixCoversServiceCidr, { snapshot, fleet: buildIncidentFleet("host-gw") });
    expect(lines(findings)).toEqual([
      "error nl-k8s-01: Subnet `10.43.0.0/20` on `nl-k8s-01` is inside the service CIDR `10.43.0.0/16`.",
    ]);
    expect(findings[0]?.wayOut).toBe(
      "Move the network on `br-91df7d8e38eb` out of `10.43.0.0/16`. For Docker, set `subnet` in the compose file or `default-address-pools` in `/etc/docker/daemon.json`.",
    );
  });

  it("reports nothing if only a host outside the cluster has the wide prefix", () => {
    const router = { links: { "br-lan": { on: "main", addresses: ["10.0.0.1/8"] } } };
    const snapshot = buildIncident({ routes: [], hosts: { r5c: router } });
    expect(runRule(prefixCoversServiceCidr, { snapshot, fleet: buildIncidentFleet() })).toEqual([]);
  });

  it("takes the defaults of k3s if the configuration names no networks", () => {
    const snapshot = { a: { links: { eth0: { on: "main", addresses: ["10.0.0.1/8"] } } } };
    const findings = runRule(prefixCoversServiceCidr, {
      snapshot,
      configurations: configure({ a: { k3s: k3s() } }),
    });
    expect(lines(findings)).toEqual([
      "error a: Subnet `10.0.0.0/8` on `a` covers the service CIDR `10.43.0.0/16`.",
    ]);
  });
});
