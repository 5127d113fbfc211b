import { describe, expect, it } from "vitest";
import { formatPrefix } from "#model/ip/index.js";
import { flannelType } from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { seedFleet } from "./seed-fleet.js";

describe("seedFleet", () => {
  it("gives each member the pod network on its links, and leaves the others unset", () => {
    const uplink = { on: "main", addresses: ["10.10.0.2/16"] };
    const tunnel = { type: flannelType("10.10.0.2", "enp1s0"), addresses: ["10.42.7.0/32"] };
    const bridge = { type: { kind: "bridge", isVlanAware: false } as const, addresses: ["10.42.9.1/25"] };
    const live = buildIncident({
      hosts: {
        "nl-k8s-01": { links: { enp1s0: uplink, "flannel.1": tunnel } },
        "nl-k8s-02": { links: { enp1s0: uplink, cni0: bridge } },
      },
    });
    const [cluster] = seedFleet(buildIncidentFleet(), live).clusters;
    const networks = [...(cluster?.servers ?? []), ...(cluster?.agents ?? [])].map(({ host, podCidr }) => [
      host,
      podCidr === null ? null : formatPrefix(podCidr),
    ]);
    expect(networks).toEqual([
      ["nl-k8s-01", "10.42.7.0/24"],
      ["nl-k8s-04", null],
      ["nl-k8s-02", "10.42.9.0/25"],
      ["nl-k8s-03", null],
    ]);
  });
});
