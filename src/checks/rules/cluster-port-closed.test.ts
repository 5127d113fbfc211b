import { describe, expect, it } from "vitest";
import { findBalancers, readManifest } from "#formats/pins/index.js";
import { twoNodes, withRules } from "../../../test/builders/firewall-builder.js";
import { flannelType } from "../../../test/builders/fleet-builder.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { ofMetalLb, POOLS } from "../../../test/kubernetes/pool-manifests.js";
import { clusterPortClosed } from "./cluster-port-closed.js";

/** They route to each other's pods directly, so their tunnel is left over. */
const ROUTED = twoNodes((node) => ({ "flannel.1": { type: flannelType(`10.0.0.${node}`, "e0") } }));
const tunnelled = (peer: number): readonly string[] => [
  `10.42.${peer}.0/24 via 10.42.${peer}.0 dev flannel.1 onlink`,
  "default via 10.0.0.254",
];
const NODES = {
  n1: { ...ROUTED["n1"], routes: tunnelled(2) },
  n2: { ...ROUTED["n2"], routes: tunnelled(1) },
};

function closing(
  match: string,
  role: "server" | "agent" | null,
  listening?: readonly number[],
): readonly string[] {
  const { hosts, segments } = withRules(NODES, { n2: [`-A INPUT ${match} -j DROP`] });
  const snapshot = {
    segments,
    hosts: new Map(
      [...hosts].map(([id, host]) => [id, listening === undefined ? host : { ...host, listening }]),
    ),
  };
  const configurations = configure(role === null ? {} : { n1: { k3s: k3s() }, n2: { k3s: k3s({ role }) } });
  return lines(runRule(clusterPortClosed, { snapshot, configurations }));
}

describe("cluster-port-closed", () => {
  it("names a port of a server", () => {
    expect(closing("-p tcp --dport 2380", "server")).toEqual([
      "error n2: The firewall on `n2` blocks `n1` from reaching TCP port 2380 on `n2`. The port is needed for etcd peers.",
    ]);
  });

  it("names the port of the tunnel, which needs no answer", () => {
    expect(closing("-p udp --dport 8472", "agent")).toEqual([
      "error n2: The firewall on `n2` blocks `n1` from reaching UDP port 8472 on `n2`. The port is needed for the pod network `flannel.1`.",
    ]);
    expect(closing("-p udp --sport 8472", "agent")).toEqual([]);
  });

  it("says nothing of the port of a tunnel that is left over", () => {
    const snapshot = withRules(ROUTED, { n2: ["-A INPUT -p udp --dport 8472 -j DROP"] });
    expect(runRule(clusterPortClosed, { snapshot })).toEqual([]);
  });

  it.each(["tcp", "udp"])("names a %s port of a pod network, if both nodes run it", (protocol) => {
    const check = (...running: readonly number[]) => {
      const nodes = twoNodes((node) => (running.includes(node) ? { "antrea-gw0": {} } : {}));
      const snapshot = withRules(nodes, { n2: [`-A INPUT -p ${protocol} --dport 10351 -j DROP`] });
      return lines(runRule(clusterPortClosed, { snapshot }));
    };
    expect(check(1, 2)).toEqual([expect.stringContaining(`${protocol.toUpperCase()} port 10351`)]);
    expect(check(2)).toEqual([]);
  });

  it("names the port of MetalLB's speakers, unless a pool has no layer 2 or the nodes do not listen there", () => {
    const check = (announcement: string, listening?: number): readonly string[] => {
      const { hosts, segments } = withRules(NODES, { n2: ["-A INPUT -p udp --dport 7946 -j DROP"] });
      const port = { protocol: "tcp", number: listening ?? 0 } as const;
      const traffic = {
        connections: [],
        listeners: [{ address: null, port }],
        unlisted: { public: 0, overLimit: 0 },
      };
      const read = new Map([...hosts].map(([id, host]) => [id, listening ? { ...host, traffic } : host]));
      const manifests = POOLS.metallb("10.0.0.200-10.0.0.210") + ofMetalLb(announcement);
      const balancers = findBalancers(readManifest(manifests, "lb.yaml", null));
      return lines(runRule(clusterPortClosed, { snapshot: { hosts: read, segments }, balancers }));
    };
    expect(check("L2Advertisement", 7946)).toEqual([
      expect.stringMatching(/^error .*UDP port 7946.*speakers/),
    ]);
    expect(check("L2Advertisement")).toEqual([expect.stringMatching(/^warning /)]);
    expect([...check("L2Advertisement", 22), ...check("BGPAdvertisement", 7946)]).toEqual([]);
  });

  it("names an API that the nodes reach and their pods do not", () => {
    expect(closing("-i cni0", "server")).toEqual([
      "error n2: The firewall on `n2` blocks pods on `n2` from reaching TCP port 6443 on `n2`. The port is needed for the API server.",
    ]);
  });

  it("checks only the kubelet on an agent", () => {
    expect(closing("-p tcp --syn", "agent")).toEqual([expect.stringContaining("port 10250")]);
  });

  it("warns if the servers are not known", () => {
    expect(closing("-p tcp --dport 6443", null)).toEqual([
      expect.stringMatching(/^warning .* if that node is a server\.$/),
    ]);
  });

  it("checks RKE2's supervisor and etcd if they are listening", () => {
    const match = "-p tcp -m multiport --dports 9345,2379";
    expect(closing(match, null, [6443, 9345, 10250])).toEqual([expect.stringMatching(/^error .*port 9345/)]);
    expect(closing(match, "server")).toEqual([expect.stringContaining("port 2379")]);
  });
});
