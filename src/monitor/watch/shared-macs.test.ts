import { describe, expect, it } from "vitest";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { buildBaseline } from "./baseline.js";
import { findSharedMacs } from "./shared-macs.js";
import { networkSightOf } from "./sight.js";

const host = (...addresses: readonly string[]): HostSketch => ({ links: { e0: { on: "lan", addresses } } });
const snapshot = buildSnapshot({
  a: host("10.0.0.1/24"),
  b: host("10.0.0.2/24", "10.0.0.22/24", "10.0.0.100/32"),
  c: host("10.0.0.3/24"),
  d: host("10.0.0.4/24"),
  router: { ...host("10.0.0.254/24"), sysctls: { "conf.e0.proxy_arp": 1 } },
});
const files = { fleet: null, configurations: new Map(), tree: null, issues: [], damage: [], assumptions: [] };
const wanted = buildBaseline({ ...files, snapshot, placeOf: (same) => same }, [...snapshot.hosts.keys()], 0);

/** The hosts of each alert, if `a` has `mac` for these host numbers. A host's MAC address is its name. */
function alerts(
  mac: string,
  numbers: readonly number[],
  { silent = "", ignored = "", segments = snapshot.segments } = {},
): readonly string[] {
  const seen = [...snapshot.hosts.values()]
    .filter(({ id }) => id !== silent)
    .map((each) => ({
      ...{ host: each.id, round: 0, bootId: "", etcd: null, connections: null },
      network: { ...networkSightOf(each, { plugged: [], uplinks: [], stated: [] }), macs: [each.id] },
      arp: new Map(each.id === "a" ? numbers.map((number) => [`10.0.0.${number}`, mac]) : []),
    }));
  return findSharedMacs(seen, { wanted, segments, ignored: [ignored] }).map(({ hosts }) => hosts.join());
}

describe("One MAC address", () => {
  it("for several hosts is an alert that names its holder first, even if a host is cut off", () => {
    expect(alerts("d", [2, 3, 4])).toEqual(["d,b,c"]);
    expect(alerts("d", [2], { silent: "b" })).toEqual(["d,b"]);
    expect(alerts("stranger", [2, 3])).toEqual(["b,c"]);
  });

  it.each<[string, ...Parameters<typeof alerts>]>([
    ["the addresses of one host", "b", [2, 22, 100]],
    ["the addresses of one silent host", "b", [2, 22, 100], { silent: "b" }],
    ["a virtual address that has moved", "c", [3, 100]],
    ["a load balancer's addresses", "c", [3, 200, 201]],
    ["a router whose proxy ARP is in the baseline", "router", [2, 3]],
    ["a device that joins segments", "stranger", [2, 3], { segments: [] }],
    ["an ignored machine", "stranger", [2, 3], { ignored: "stranger" }],
  ])("is no alert for %s", (_, ...asked) => {
    expect(alerts(...asked)).toEqual([]);
  });
});
