import { expect, it } from "vitest";
import { formatPrefix } from "#model/ip/index.js";
import { ip, net } from "../../../test/builders/fleet-builder.js";
import { findRanges } from "./find-ranges.js";
import { installerOf } from "./installers.js";

it.each([
  ["fd00:1:0:2::/64,10.42.2.0/24", [], "fd00:1::/56,10.42.0.0/16", "fd00:43::/112,10.43.0.0/16"],
  ["fd00:1:0:2::/64", ["10.0.0.0/8", "fd00:1::/48"], "fd00:1::/48", "fd00:43::/112"],
  ["10.42.2.0/24", ["fd00:1::/48"], "10.42.0.0/16", "10.43.0.0/16"],
])("takes the families and their order from a Node with %s", (slices, pools, ...expected) => {
  const node = { name: "a", addresses: [], version: "", flannelBackend: "", isServer: true, hasEtcd: true };
  const nodes = [{ ...node, podCidrs: slices.split(",").map(net) }];
  const surveys = [{ nodes, vips: [], podNetworks: pools.map(net), serviceNetworks: [], cni: null }];
  const { pods, services } = findRanges({ settings: [], surveys, nodes }, installerOf("k3s"));
  expect([pods, services].map(({ networks }) => networks.map(formatPrefix).join())).toEqual(expected);
});

it.each([
  ["10.0.0.0/8", "10.10.0.2", "10.0.0.0/16"],
  ["10.0.0.0/8", "192.168.0.2", "10.0.0.0/8"],
  ["172.20.0.0/16", "10.10.0.2", "172.20.0.0/16"],
])("takes of Cilium's pool %s, with a node at %s, the part %s", (pool, address, expected) => {
  const node = { name: "a", version: "", flannelBackend: "", isServer: true, hasEtcd: true };
  const nodes = [{ ...node, addresses: [ip(address)], podCidrs: [net("10.42.0.0/24")] }];
  const pools = [net(pool)];
  const surveys = [
    { nodes, vips: [], podNetworks: pools, ciliumPools: pools, serviceNetworks: [], cni: null },
  ];
  const { pods } = findRanges({ settings: [], surveys, nodes }, installerOf("k3s"));
  expect(pods.networks.map(formatPrefix)).toEqual([expected]);
});
