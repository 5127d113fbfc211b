import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { platformFiles } from "#hosts/lab/index.js";
import { openWholeNetwork } from "#workspace/index.js";

const ROOT = join(import.meta.dirname, "../..");

/** The facts that a host's k3s stand-in reads, or null if it has none. */
function factsOf(
  id: string,
  fleetFile: string,
  treeFolder: string,
  file = "k3s-standin/cluster",
): string | null {
  const opened = openWholeNetwork({
    kind: "fleet",
    file: join(ROOT, fleetFile),
    tree: join(ROOT, treeFolder),
  });
  if (!opened.ok) throw new Error(opened.error.message);
  const { fleet, tree, configurations, snapshot } = opened.value;
  const host = fleet?.hosts.find((each) => each.id === id);
  const configuration = host === undefined ? undefined : configurations.get(host.id);
  if (fleet === null || tree === null || host === undefined || configuration === undefined)
    throw new Error(id);
  const files = platformFiles({ fleet, host, tree, configuration, snapshot });
  const found = files.find(({ path }) => path.endsWith(file));
  return found === undefined || "symlink" in found ? null : found.text;
}

describe("what the k3s stand-in is told", () => {
  it("includes the flags of a NixOS module in the unit", () => {
    expect(
      factsOf(
        "nl-k8s-02",
        "examples/inc-0004/pointsman-lab.yaml",
        "examples/inc-0004/before",
        "system/k3s.service",
      ),
    ).toContain(
      "k3s server --node-ip=10.10.0.4 --flannel-backend=vxlan --flannel-iface=ens18 --server=https://10.10.0.2:6443",
    );
  });

  it("is on NixOS the members of etcd, the ends of the tunnel and the own bridge, all as they were derived", () => {
    const text = factsOf("nl-k8s-02", "examples/inc-0004/pointsman-lab.yaml", "examples/inc-0004/before");
    expect(text?.replaceAll(/[0-9a-f]{2}(:[0-9a-f]{2}){5}/g, "MAC").split("\n")).toEqual([
      expect.stringMatching(/^name nl-k8s-02-[0-9a-f]{8}$/),
      expect.stringMatching(/^member nl-k8s-01-[0-9a-f]{8} 10.10.0.2$/),
      expect.stringMatching(/^member nl-k8s-02-[0-9a-f]{8} 10.10.0.4$/),
      expect.stringMatching(/^member nl-k8s-03-[0-9a-f]{8} 10.10.0.5$/),
      expect.stringMatching(/^member nl-k8s-04-[0-9a-f]{8} 10.10.0.3$/),
      "subnet 10.42.1.0/24",
      "vtep MAC",
      "bridge 10.42.1.1/24 MAC",
      "pod 10.42.1.2/24",
      "peer 10.42.0.0/24 10.10.0.2 MAC",
      "peer 10.42.2.0/24 10.10.0.5 MAC",
      "peer 10.42.3.0/24 10.10.0.3 MAC",
      "",
    ]);
  });

  it("is for host-gw the nodes as gateways; a single server keeps no etcd", () => {
    const text = factsOf("deb", "test/lab-platforms/fleet/pointsman.yaml", "test/lab-platforms/fleet/tree");
    expect(text?.replaceAll(/[0-9a-f]{2}(:[0-9a-f]{2}){5}/g, "MAC").split("\n")).toEqual([
      "server 10.9.0.1",
      "default-backend host-gw",
      "subnet 10.42.0.0/24",
      "bridge 10.42.0.1/24 MAC",
      "pod 10.42.0.2/24",
      "peer 10.42.1.0/24 10.9.0.2",
      "peer 10.42.2.0/24 10.9.0.3",
      "",
    ]);
  });

  it("is nothing for a host that is in no cluster", () => {
    expect(
      factsOf("nl-pve-01", "examples/inc-0004/pointsman-lab.yaml", "examples/inc-0004/before"),
    ).toBeNull();
  });
});
