import { describe, expect, it } from "vitest";
import { type Cluster, hostId, type Snapshot } from "#model/index.js";
import { formatIp, parsePrefix, prefix } from "#model/ip/index.js";
import { at, buildSnapshot, ip } from "../../../test/builders/fleet-builder.js";
import { expectPairs } from "./expect-pairs.js";
import type { VerifyScope } from "./verify-scope.js";

function scope(snapshot: Snapshot, given: Partial<VerifyScope> = {}): VerifyScope {
  const hosts = [...snapshot.hosts.keys()];
  const nodeAddressOf: VerifyScope["nodeAddressOf"] = (host) =>
    snapshot.hosts.get(host)?.addresses.find(({ link }) => link === "e0")?.ip ?? null;
  return { snapshot, clusters: [], hasPorts: true, nodeAddressOf, senders: hosts, targets: hosts, ...given };
}

/** `a 10.0.0.1 echo delivered`. */
function lines(given: VerifyScope): readonly string[] {
  return expectPairs(given).map(({ from, to, probe, expected }) => {
    const way = { echo: "ping", "full-size": "", tcp: "tcp" }[probe.kind];
    const size = probe.kind === "full-size" ? probe.bytes : probe.kind === "tcp" ? ` ${probe.port}` : "";
    return `${from} ${formatIp(to)} ${way}${size} ${expected}`;
  });
}

function cluster(given: Partial<Cluster> = {}): Cluster {
  const member = (host: string) => ({ host: hostId(host), podCidr: null, source: at("f", 1) });
  const network = parsePrefix("10.42.0.0/16") ?? prefix(ip("0.0.0.0"), 0);
  return {
    name: "c",
    distribution: "k3s",
    servers: [member("a"), member("b")],
    agents: [member("c")],
    backend: "none",
    podCidr: network,
    serviceCidr: network,
    vip: null,
    source: at("f", 1),
    ...given,
  };
}

describe("The expectation for each pair", () => {
  it("is the simulator's result for every address, including losses, or none if unknown", () => {
    const snapshot = buildSnapshot({
      a: {
        links: {
          e0: { on: "s", addresses: ["10.0.0.1/24"] },
          e1: { on: "t", addresses: ["10.5.0.1/24"] },
        },
      },
      b: {
        links: { e0: { on: "s", addresses: ["10.0.0.2/24"] }, e1: { on: "far", addresses: ["10.9.0.2/24"] } },
      },
      c: {
        links: { e0: { on: "t", addresses: ["10.5.0.3/24"] } },
        unmodelled: [{ code: "x/y", severity: "unmodelled", message: "", source: null, hint: "" }],
      },
    });
    expect(lines(scope(snapshot, { senders: [hostId("a")] }))).toEqual([
      "a 10.0.0.1 ping delivered",
      "a 10.0.0.2 ping delivered",
      "a 10.5.0.1 ping delivered",
      "a 10.5.0.3 ping any",
      "a 10.9.0.2 ping lost",
    ]);
  });

  it("includes the largest packets that both ends send, if the network's MTUs differ", () => {
    const snapshot = buildSnapshot({
      a: { links: { e0: { on: "s", addresses: ["10.0.0.1/24"] } } },
      b: { links: { e0: { on: "s", addresses: ["10.0.0.2/24"], mtu: 1400 } } },
    });
    expect(lines(scope(snapshot, { senders: [hostId("a")] }))).toEqual([
      "a 10.0.0.1 ping delivered",
      "a 10.0.0.2 ping delivered",
      "a 10.0.0.2 1400 delivered",
    ]);
  });

  const NODES = buildSnapshot({
    a: { links: { e0: { on: "s", addresses: ["10.0.0.1/24"] } }, etcdPeer: "10.0.0.1" },
    b: { links: { e0: { on: "s", addresses: ["10.0.0.2/24", "10.0.0.22/24"] } }, etcdPeer: "10.0.0.22" },
    c: { links: { e0: { on: "s", addresses: ["10.0.0.3/24"] } } },
    nas: { links: { e0: { on: "s", addresses: ["10.0.0.4/24"] } } },
  });

  it("includes the TCP ports needed between cluster members, at the addresses that they connect to", () => {
    const tcp = lines(scope(NODES, { clusters: [cluster()] })).filter((line) => line.includes("tcp"));
    expect(tcp).toEqual([
      "a 10.0.0.2 tcp 6443 delivered",
      "a 10.0.0.2 tcp 10250 delivered",
      "a 10.0.0.3 tcp 10250 delivered",
      "a 10.0.0.22 tcp 2379 delivered",
      "a 10.0.0.22 tcp 2380 delivered",
      "b 10.0.0.1 tcp 6443 delivered",
      "b 10.0.0.1 tcp 10250 delivered",
      "b 10.0.0.3 tcp 10250 delivered",
      "b 10.0.0.1 tcp 2379 delivered",
      "b 10.0.0.1 tcp 2380 delivered",
      "c 10.0.0.1 tcp 6443 delivered",
      "c 10.0.0.2 tcp 6443 delivered",
      "c 10.0.0.1 tcp 10250 delivered",
      "c 10.0.0.2 tcp 10250 delivered",
    ]);
  });

  it("includes no ports if they are disabled", () => {
    const given = scope(NODES, { clusters: [cluster()], hasPorts: false });
    expect(lines(given).filter((line) => line.includes("tcp"))).toEqual([]);
  });

  it("promises no port of a distribution whose ports are not known", () => {
    const given = scope(NODES, { clusters: [cluster({ distribution: "other" })], senders: [hostId("c")] });
    expect(lines(given).filter((line) => line.includes("tcp"))).toEqual([
      "c 10.0.0.1 tcp 6443 any",
      "c 10.0.0.2 tcp 6443 any",
      "c 10.0.0.1 tcp 10250 any",
      "c 10.0.0.2 tcp 10250 any",
    ]);
  });

  it("includes a virtual address missing from the snapshot, with no expected result", () => {
    const given = scope(NODES, {
      clusters: [cluster({ vip: ip("10.0.0.100") })],
      senders: [hostId("c"), hostId("nas")],
      targets: [hostId("b")],
    });
    expect(lines(given)).toEqual([
      "c 10.0.0.2 ping delivered",
      "c 10.0.0.22 ping delivered",
      "c 10.0.0.100 ping any",
      "c 10.0.0.2 tcp 6443 delivered",
      "c 10.0.0.2 tcp 10250 delivered",
      "c 10.0.0.100 tcp 6443 any",
      "nas 10.0.0.2 ping delivered",
      "nas 10.0.0.22 ping delivered",
      "nas 10.0.0.100 ping any",
    ]);
  });
});
