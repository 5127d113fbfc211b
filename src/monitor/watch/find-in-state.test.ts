import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { findInState } from "./find-in-state.js";
import type { NetworkSight, Sight } from "./sight.js";

type Said = Partial<NetworkSight> & Partial<Pick<Sight, "connections" | "components">>;

function textsOf(hosts: Readonly<Record<string, Said>>, open: readonly string[] = []): readonly string[] {
  const heard = Object.entries(hosts).map(([host, { connections = null, components = [], ...part }]) => {
    const network = {
      facts: {},
      macs: [],
      addresses: new Map(),
      tunnelEnds: new Map(),
      tunnelPeers: new Map(),
      ...part,
    };
    return [
      hostId(host),
      {
        kind: "seen",
        round: 0,
        sight: { network, arp: new Map(), bootId: "", etcd: null, connections, components },
      },
    ] as const;
  });
  const wanted = { sinceMs: 0, hosts: [], pairs: [] };
  return findInState({
    wanted,
    clusters: buildIncidentFleet().clusters.map((cluster) => ({ ...cluster, distribution: "kubeadm" })),
    segments: [],
    heard: new Map(heard),
    ignored: [],
    open: new Set(open),
  }).map(({ text }) => text);
}

describe("Hosts are compared with each other:", () => {
  it("a VTEP must have the MAC address that its peers hold", () => {
    const at = (mac: string) => new Map([["10.42.0.0", mac]]);

    expect(
      textsOf({ a: { tunnelEnds: at("aa") }, b: { tunnelPeers: at("aa") }, c: { tunnelPeers: at("cc") } }),
    ).toEqual(["`c` has cc for the VTEP 10.42.0.0 of `a`, which has aa"]);
  });

  it.each([
    ["steady", ["The address 10.0.0.7 is on 2 hosts: `a`, `b`"]],
    ["loopback", []],
  ] as const)("a moving address of one that is a %s address of another", (place, texts) => {
    const a = { addresses: new Map([["10.0.0.7", "moving" as const]]) };

    expect(textsOf({ a, b: { addresses: new Map([["10.0.0.7", place]]) } })).toEqual(texts);
  });
});

describe("A stopped kubelet", () => {
  it("alerts only on a member of the cluster", () => {
    const host = { components: [{ name: "kubelet", state: "stopped" }] } as const;

    expect(textsOf({ "nl-k8s-01": host, other: host })).toEqual([
      expect.stringMatching(/kubelet.*nl-k8s-01/),
    ]);
  });
});

describe("A conntrack table", () => {
  it("alerts from 80 %, and until it is below 70 %", () => {
    const count = (used: number, open: readonly string[]) =>
      textsOf({ a: { connections: { count: used, limit: 100 } } }, open).length;

    expect([count(79, []), count(80, []), count(70, ["conntrack:a"]), count(69, ["conntrack:a"])]).toEqual([
      0, 1, 1, 0,
    ]);
  });
});
