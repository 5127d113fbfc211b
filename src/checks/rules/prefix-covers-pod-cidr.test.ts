import { describe, expect, it } from "vitest";
import { mapHosts } from "#model/index.js";
import { at, flannelType, net } from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { prefixCoversPodCidr } from "./prefix-covers-pod-cidr.js";

const NODES = ["nl-k8s-01", "nl-k8s-02", "nl-k8s-03", "nl-k8s-04"];

describe("prefix-covers-pod-cidr", () => {
  it("refuses /8 on each node of a cluster with VXLAN, word for word", () => {
    const findings = runRule(prefixCoversPodCidr, {
      snapshot: buildIncident({ length: 8 }),
      fleet: buildIncidentFleet("vxlan"),
    });
    expect(findings.map((finding) => finding.host).sort()).toEqual(NODES);
    expect(findings[0]).toMatchObject({
      rule: "prefix-covers-pod-cidr",
      severity: "error",
      message: "Subnet `10.0.0.0/8` on `nl-k8s-01` covers the pod CIDR `10.42.0.0/16`.",
      host: "nl-k8s-01",
      source: at("machines/nl-k8s-01/networking.nix", 2),
      evidence: [
        "`10.10.0.2/8` on `enp1s0`",
        "flannel backend `vxlan`, nodes on one segment",
        "addresses in the pod CIDR that have no specific route are resolved by ARP on `enp1s0` instead of following the default route",
      ],
      wayOut: "Use a prefix longer than /8 on all nodes. Preview the change with `pointsman plan`.",
      advice: [
        {
          words:
            "Change the prefix length to /11 on `nl-k8s-01`, `nl-k8s-04`, `nl-k8s-02`, `nl-k8s-03`, in one plan.",
          steps: expect.any(Array),
        },
      ],
    });
  });

  it("says nothing of /16 on the nodes", () => {
    const given = { snapshot: buildIncident(), fleet: buildIncidentFleet("vxlan") };
    expect(runRule(prefixCoversPodCidr, given)).toEqual([]);
  });

  it.each([
    { backend: "vxlan", on: "main", severity: "error" },
    { backend: "wireguard-native", on: "main", severity: "error" },
    { backend: "host-gw", on: "main", severity: "warning" },
    { backend: "host-gw", on: "other", severity: "error" },
    { backend: "none", on: "main", severity: "warning" },
  ] as const)("gives $severity for $backend with a node on segment `$on`", ({ backend, on, severity }) => {
    const moved = { links: { enp1s0: { on, addresses: ["10.10.0.5/8"] } } };
    const findings = runRule(prefixCoversPodCidr, {
      snapshot: buildIncident({ length: 8, hosts: { "nl-k8s-03": moved } }),
      fleet: buildIncidentFleet(backend),
    });
    expect(findings.map((finding) => finding.severity)).toEqual([severity, severity, severity, severity]);
  });

  it.each([
    ["Cilium", "10.0.0.0/8", 0],
    ["Cilium", "10.10.0.0/15", 4],
    ["Calico", "10.0.0.0/8", 4],
  ])("counts the nodes in the part that %s uses of the pool %s: %i", (name, pool, count) => {
    const podNetwork = { name, origin: "", modes: [] };
    const findings = runRule(prefixCoversPodCidr, {
      snapshot: mapHosts(buildIncident(), (host) => ({ ...host, podNetwork })),
      fleet: buildIncidentFleet("none"),
      configurations: configure({ "nl-k8s-01": { k3s: k3s({ podCidr: net(pool) }) } }),
    });
    expect(findings).toHaveLength(count);
  });

  it("prefers the servers' configuration to the fleet file", () => {
    const server = k3s({ podCidr: net("10.10.0.0/20"), flannelBackend: "host-gw" });
    const findings = runRule(prefixCoversPodCidr, {
      snapshot: buildIncident(),
      fleet: buildIncidentFleet("vxlan"),
      configurations: configure({ "nl-k8s-01": { k3s: server } }),
    });
    expect(lines(findings)).toContain(
      "warning nl-k8s-01: Subnet `10.10.0.0/16` on `nl-k8s-01` covers the pod CIDR `10.10.0.0/20`.",
    );
  });

  it("also sees a node's network inside the pod CIDR, and leaves out the links that the cluster makes", () => {
    const node = (second: string) => ({
      links: {
        eth0: { on: "main", addresses: [second] },
        cni0: { type: { kind: "bridge", isVlanAware: false } as const, addresses: ["10.42.0.1/24"] },
      },
    });
    const configurations = configure({ a: { k3s: k3s() }, b: { k3s: k3s() } });
    const snapshot = { a: node("10.0.0.1/24"), b: node("10.42.9.2/24") };
    const findings = runRule(prefixCoversPodCidr, { snapshot, configurations });
    expect(findings[0]?.wayOut).toContain("Use a subnet outside `10.42.0.0/16`");
    expect(lines(findings)).toEqual([
      "error b: Subnet `10.42.9.0/24` on `b` is inside the pod CIDR `10.42.0.0/16`.",
    ]);
  });

  it("detects a live cluster by its VXLAN links if nothing else defines it", () => {
    const node = (own: number) => ({
      links: {
        eth0: { on: "main", addresses: [`10.10.0.${own}/8`] },
        "flannel.1": { type: flannelType(`10.10.0.${own}`, "eth0"), addresses: [`10.42.${own}.0/32`] },
      },
      routes: [`10.42.${5 - own}.0/24 via 10.42.${5 - own}.0 dev flannel.1 onlink`],
    });
    expect(lines(runRule(prefixCoversPodCidr, { snapshot: { a: node(2), b: node(3) } }))).toEqual([
      "error a: Subnet `10.0.0.0/8` on `a` covers the pod CIDR `10.42.2.0/23`.",
      "error b: Subnet `10.0.0.0/8` on `b` covers the pod CIDR `10.42.2.0/23`.",
    ]);
  });
});
