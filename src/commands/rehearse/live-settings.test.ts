import { describe, expect, it } from "vitest";
import type { LabHost } from "#hosts/lab/index.js";
import { hostId, mapHosts, type Snapshot } from "#model/index.js";
import { withChange } from "../../../test/builders/control-plane.js";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";
import { fleetNetworkOf } from "../lab/fleet-network.js";
import { findUncopiedAddresses, proxyModeOf, withLiveSettings } from "./live-settings.js";

const planned = planChangeFile(withChange("backend: host-gw", { servers: 1 }));
if (typeof planned === "string") throw new Error(planned);
const { fleet, network } = fleetNetworkOf(planned.change.before);

function stateWith(sysctls: Readonly<Record<string, number>>): Snapshot {
  return mapHosts(network.snapshot, (host) => ({ ...host, sysctls: new Map(Object.entries(sysctls)) }));
}

function replicaOf(host: LabHost, before: Snapshot, after = before): LabHost | undefined {
  return withLiveSettings({ name: "copy", hosts: [host], segments: [], operator: null }, before, after)
    .hosts[0];
}

describe("A booted replica", () => {
  const live = { "conf.all.route_localnet": 1, "conf.all.proxy_arp": 0 };

  it("keeps the sysctls that daemons have set, but not those that the plan changes", () => {
    const booted = { kind: "systemd", root: "", files: [], init: null, address: null, sshNames: [] } as const;
    const before = stateWith({ ...live, "conf.all.rp_filter": 1 });
    expect(replicaOf({ ...booted, id: hostId("s1"), links: [] }, before, stateWith(live))).toMatchObject({
      files: [{ text: "net.ipv4.conf.all.route_localnet = 1\n" }],
    });
  });

  it("gives a namespace without config files the network that the plan starts from", () => {
    expect(
      replicaOf({ kind: "netns", id: hostId("gw"), links: [], commands: [] }, network.snapshot),
    ).toMatchObject({
      commands: expect.arrayContaining([expect.arrayContaining(["10.0.0.1/24"])]),
    });
  });

  it("lacks the addresses of a CNI, unless the stand-in of k3s sets them", () => {
    const lab = { name: "copy", hosts: [], segments: [], operator: null };
    const clusters = fleet.clusters.map((each) => ({ ...each, distribution: "kubeadm" as const }));
    expect(findUncopiedAddresses({ ...fleet, clusters }, lab, network.snapshot)).toContain("10.42.0.0");
    expect(findUncopiedAddresses(fleet, lab, network.snapshot)).toEqual([]);
  });

  it("runs kube-proxy in the mode that fits `route_localnet`", () => {
    expect([live, {}].map((each) => proxyModeOf(fleet, stateWith(each)))).toEqual(["iptables", "nftables"]);
  });
});
