import { describe, expect, it } from "vitest";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";
import { type FleetNetwork, fleetNetworkOf } from "./fleet-network.js";
import { specifyCluster, withClusters } from "./specify-clusters.js";

/** A server that routes 10.244.7.0/24 to 10.0.0.21, and a worker with these lines. */
function networkWith(worker: string): FleetNetwork {
  const start = "[Match]\nName=eth0\n[Network]\n";
  const planned = planChangeFile({
    "pointsman.yaml": `version: 1
name: home
hosts:
  cp: { os: debian, configuration: [{ networkd: cp.network }] }
  w: { os: debian, configuration: [{ networkd: w.network }] }
segments: { lan: { ports: [{ host: cp, link: eth0 }, { host: w, link: eth0 }] } }
clusters: { k: { distribution: kubeadm, servers: [cp], agents: [w], podCidr: 10.244.0.0/16 } }
`,
    "cp.network": `${start}Address=10.0.0.11/24\nGateway=10.0.0.1\n[Route]\nDestination=10.244.7.0/24\nGateway=10.0.0.21\n`,
    "w.network": `${start}${worker}\n`,
    "change.yaml": "version: 1\nchanges:\n  - { hosts: cp, gateway: 10.0.0.2 }\n",
  });
  if (typeof planned === "string") throw new Error(planned);
  return fleetNetworkOf(planned.change.before);
}

describe("A kubeadm cluster in a lab", () => {
  it("takes addresses, MTUs and pod subnets from the hosts' files, and routes only what they do not", () => {
    const { fleet, network } = networkWith("Address=10.0.0.21/24\n[Link]\nMTUBytes=1400");
    const nodes = [
      { isServer: true, address: "10.0.0.11", hasDefaultRoute: true, podCidr: "10.244.0.0/24", unrouted: [] },
      {
        isServer: false,
        mtu: 1400,
        hasDefaultRoute: false,
        podCidr: "10.244.7.0/24",
        unrouted: ["10.244.0.0/24"],
      },
    ];
    expect(fleet.clusters.map((each) => specifyCluster(each, network.snapshot, "iptables"))).toMatchObject([
      { value: { nodes } },
    ]);
  });

  it.each([
    ["DHCP=yes", "`w` has no static address"],
    ["Address=10.0.0.21/24", "`cp` is only a namespace"],
  ])("is left out with a warning if a node cannot run (%s)", async (worker, cause) => {
    const lab = { name: "home", hosts: [], segments: [], operator: null };
    const warnings: string[] = [];
    expect(await withClusters(lab, networkWith(worker), "iptables", (text) => warnings.push(text))).toBe(lab);
    expect(warnings).toEqual([expect.stringContaining(cause)]);
  });
});
