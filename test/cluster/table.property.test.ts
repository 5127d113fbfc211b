import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { describeDifference } from "#model/difference/index.js";
import { foldOverlays, type Host, hostId, linkName, type Snapshot, writeOutSnapshot } from "#model/index.js";
import { ipv4, offsetIp } from "#model/ip/index.js";
import { classifyHosts, evaluateMatrix } from "#simulate/dataplane/index.js";
import { runs } from "../builders/property-runs.js";
import { renumberedCluster } from "../builders/renumbered-cluster.js";
import { collected, mapHosts } from "./networks.js";

const NODES = ["s1", "s2", "s3", "a1", "a2"];
const LIVE = {
  vxlan: collected(renumberedCluster({ servers: 3, agents: 2, backend: "vxlan" })),
  "host-gw": collected(renumberedCluster({ servers: 3, agents: 2, backend: "host-gw" })),
};

const podsOf = (node: number) => ipv4(0x0a2a0000 + node * 256);
const addressOf = (node: number) => ipv4(0x0a000001 + node);

/** Ways in which a real node's entries for one peer go wrong; `other` is the node whose values replace the peer's. */
const DAMAGES: Readonly<Record<string, (host: Host, peer: number, other: number) => Partial<Host>>> = {
  "no route": ({ routes }, peer) => ({
    routes: routes.filter(
      ({ destination, gateway }) => gateway === null || destination.address !== podsOf(peer),
    ),
  }),
  "no neighbour": ({ neighbours }, peer) => ({
    neighbours: neighbours.filter(({ ip }) => ip !== podsOf(peer)),
  }),
  "no forwarding entry": ({ fdb }, peer) => ({ fdb: fdb.filter(({ remote }) => remote !== addressOf(peer)) }),
  "another tunnel end": ({ fdb }, peer, other) => ({
    fdb: fdb.map((entry) =>
      entry.remote === addressOf(peer) ? { ...entry, remote: addressOf(other) } : entry,
    ),
  }),
  "another MAC": ({ neighbours }, peer, other) => ({
    neighbours: neighbours.map((entry) =>
      entry.ip === podsOf(peer)
        ? { ...entry, mac: neighbours.find(({ ip }) => ip === podsOf(other))?.mac ?? null }
        : entry,
    ),
  }),
  "another gateway": ({ routes }, peer, other) => ({
    routes: routes.map((route) =>
      route.gateway !== null && route.destination.address === podsOf(peer)
        ? { ...route, gateway: route.isOnlink ? podsOf(other) : addressOf(other) }
        : route,
    ),
  }),
  "links down": ({ links }) => ({
    links: links.map((link) => (link.name === "flannel.1" ? { ...link, isUp: false } : link)),
  }),
};

const node = fc.nat(NODES.length - 1);
const damaged = fc
  .tuple(
    fc.constantFrom(...Object.values(LIVE)),
    fc.array(fc.tuple(fc.constantFrom(...Object.keys(DAMAGES)), node, node, node), { maxLength: 4 }),
  )
  .map(([live, damages]) => damages.reduce(damage, live));

function damage(
  live: Snapshot,
  [kind, at, peer, other]: readonly [string, number, number, number],
): Snapshot {
  return mapHosts(live, (host) =>
    host.id === NODES[at] ? { ...host, ...DAMAGES[kind]?.(host, peer, other) } : host,
  );
}

function classCount(snapshot: Snapshot): number {
  const staged = [...foldOverlays(snapshot).hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
  return new Set(classifyHosts(staged, snapshot.segments).names).size;
}

describe("flannel's table in place of the entries of live hosts", () => {
  it("gives every flow the same verdict and hops as the entries, also to nonexistent pods", async () => {
    const extra = [...NODES.keys(), 9].map((each) => offsetIp(podsOf(each), 77));
    await fc.assert(
      fc.property(damaged, (live) => {
        expect(evaluateMatrix(foldOverlays(live), { extra })).toEqual(evaluateMatrix(live, { extra }));
      }),
      { numRuns: runs(200) },
    );
  });

  it("reproduces the entries when expanded", async () => {
    await fc.assert(
      fc.property(damaged, (live) => {
        for (const host of writeOutSnapshot(foldOverlays(live)).hosts.values())
          expect(describeDifference(host, live.hosts.get(host.id) ?? host)).toEqual([]);
      }),
      { numRuns: runs(200) },
    );
  });

  it.each(Object.entries(LIVE))(
    "is one value for all nodes under %s, and leaves them no entry",
    (backend, live) => {
      const nodes = NODES.flatMap((name) => foldOverlays(live).hosts.get(hostId(name)) ?? []);
      const [table, ...others] = new Set(nodes.map(({ overlay }) => overlay?.table));
      expect(others).toEqual([]);
      expect(table?.backend).toBe(backend);
      expect(table?.nodes.map(({ host }) => host)).toEqual(NODES);
      const left = nodes.flatMap(({ routes, neighbours, fdb }) => [
        ...routes.filter(({ gateway, destination }) => gateway !== null && destination.length > 0),
        ...neighbours,
        ...fdb,
      ]);
      expect(left).toEqual([]);
    },
  );

  it("keeps a wrong entry as a fact of its host, which makes that host and the two it names unique", () => {
    const live = damage(LIVE.vxlan, ["another tunnel end", 3, 0, 1]);
    const host = foldOverlays(live).hosts.get(hostId("a1"));
    expect(host?.overlay?.apart).toEqual(["s1"]);
    expect(host?.fdb.map(({ remote }) => remote)).toEqual([addressOf(1)]);
    expect(classCount(live)).toBe(classCount(LIVE.vxlan) + 3);
  });

  it("is not given to a link that only has flannel's name, nor to the tunnels of other software", () => {
    const learning = mapHosts(LIVE.vxlan, (host) => ({
      ...host,
      links: host.links.map((link) =>
        link.type.kind === "vxlan" ? { ...link, type: { ...link.type, isLearning: true } } : link,
      ),
    }));
    const rename = <T extends { readonly link: string | null }>(fact: T): T =>
      fact.link === "flannel.1" ? { ...fact, link: linkName("vxlan.calico") } : fact;
    const calico = mapHosts(LIVE.vxlan, (host) => ({
      ...host,
      links: host.links.map((link) =>
        link.type.kind === "vxlan" ? { ...link, name: linkName("vxlan.calico") } : link,
      ),
      addresses: host.addresses.map(rename),
      routes: host.routes.map(rename),
      neighbours: host.neighbours.map(rename),
      fdb: host.fdb.map(rename),
    }));
    expect(foldOverlays(learning)).toBe(learning);
    expect(foldOverlays(calico)).toBe(calico);
  });
});
