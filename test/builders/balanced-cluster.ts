import { findBalancers, readManifest } from "#formats/pins/index.js";
import { hostId, linkName, mapHosts } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildSnapshot } from "./fleet-builder.js";

/** The nodes `n1` and `n2` and the router `gw` in 10.0.0.0/24, with the objects that `n1` reports. `n1` also has `eth1`, a port of `br0`. */
export function balancedCluster(objects: string, held: Readonly<Record<string, string>> = {}): Network {
  const host = (name: string, own: string, more = {}) => ({
    links: { eth0: { on: "lan", addresses: [own, ...(held[name] ? [held[name]] : [])] }, ...more },
  });
  const built = buildSnapshot({
    n1: host("n1", "10.0.0.1/24", { eth1: {}, br0: {} }),
    n2: host("n2", "10.0.0.2/24"),
    gw: host("gw", "10.0.0.254/24"),
  });
  const snapshot = mapHosts(built, (each) => ({
    ...each,
    links: each.links.map((link) => (link.name === "eth1" ? { ...link, master: linkName("br0") } : link)),
    ...(each.id !== "gw" && { listening: [6443, 10250] }),
  }));
  return {
    ...{
      snapshot,
      fleet: null,
      tree: null,
      configurations: new Map(),
      issues: [],
      assumptions: [],
      damage: [],
    },
    balancers: findBalancers(readManifest(objects, "pools.yaml", hostId("n1"))),
    placeOf: (source) => source,
  };
}
