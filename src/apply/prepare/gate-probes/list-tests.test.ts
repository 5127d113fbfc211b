import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { findNodes } from "#model/nodes/index.js";
import { nameTarget, readNamedTarget } from "#model/probes/index.js";
import { fleetCluster, guardedStep, hostIn, lanOf, onLan } from "../../../../test/run/run-parts.js";
import type { Endpoint, HostEndpoints } from "./endpoints.js";
import { type GateScene, listHostTests, listPairTests, type UseTest } from "./list-tests.js";

const [A, B] = [hostId("a"), hostId("b")];

/** An address in a /24 or a /64, and the one that it replaces. */
function end(address: string, old: string | null = address, mtu = 1500): Endpoint {
  const isIpv6 = address.includes(":");
  return {
    address,
    isIpv6,
    mtu,
    network: address.replace(/\d+$/, isIpv6 ? "/64" : "0/24"),
    isOfPods: address.startsWith("10.42."),
    origin: old === null ? null : { address: old, mtu },
  };
}

const kept = (...own: Endpoint[]): HostEndpoints => ({ waiting: own, changed: own });
const [A4, B4, A6, B6] = [end("10.0.0.1"), end("10.0.0.2"), end("fd00::1"), end("fd00::2")];
const LAN = lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24" });
const NODES = findNodes(LAN.hosts, [fleetCluster([], ["a", "b"])]);
const SCENE: GateScene = {
  state: LAN,
  survey: new Map(),
  nodes: new Map(),
  partners: new Map([[A, [B]]]),
  quorumPorts: new Map(),
  endpoints: new Map([[A, kept(A4, A6, end("10.42.0.1"))]]),
  virtualAddresses: [],
  named: [],
  movesIpv6: false,
  findStated: () => undefined,
  dnsGap: new Set(),
  done: new Map([A, B].map((host) => [host, guardedStep(host)])),
};
const texts = (tests: readonly UseTest[]) =>
  tests.map(({ to, before }) => (to === before ? to : `${to} if ${before}`));
const both = (address: string, bytes = 1500) => [address, `${address} with ${bytes} bytes`];

it.each<[string, HostEndpoints, HostEndpoints, string[]]>([
  [
    "at the MTU of the network that they share",
    kept(end("10.1.0.1", "10.1.0.1", 1300), A4),
    kept(end("10.0.0.2", "10.0.0.2", 9000)),
    both("10.0.0.2"),
  ],
  [
    "through a router at the MTU of its own address of that kind",
    kept(A6, end("10.42.0.1"), end("10.1.0.1", "10.1.0.1", 1300)),
    kept(B4),
    both("10.0.0.2", 1300),
  ],
  ["only by a small ping without such an address", kept(A4), kept(B6), ["fd00::2"]],
  [
    "at an added address of its network, if a known one worked",
    kept(A4),
    kept(end("10.0.0.9", null), end("10.42.1.1"), B4),
    ["10.0.0.9 if 10.0.0.2", "10.42.1.1", ...both("10.0.0.2")],
  ],
  ["not at an added address elsewhere", kept(A4), kept(end("10.1.0.9", null), B4), both("10.0.0.2")],
  ["not if it had no address", kept(A4), kept(end("10.0.0.9", null)), []],
  [
    "in a network that it joins, if a known address worked",
    kept(A4, end("10.1.0.1", null), end("fd00::1", null)),
    kept(B4, end("10.1.0.2"), B6),
    [...both("10.0.0.2"), "10.1.0.2 if 10.0.0.2", "fd00::2 if 10.0.0.2"],
  ],
  [
    "not in a network that it leaves",
    { waiting: [A4, A6, end("10.1.0.1")], changed: [A6] },
    kept(B4, B6),
    both("fd00::2"),
  ],
  [
    "in the IPv4 network that it moves from",
    { waiting: [A4, A6], changed: [A6, { ...end("10.1.0.1"), origin: A4.origin }] },
    kept(B4),
    both("10.0.0.2"),
  ],
  [
    "not in the IPv6 network that it moves from",
    { waiting: [A4, A6], changed: [A4, { ...end("fd01::1"), origin: A6.origin }] },
    kept(B4, B6),
    both("10.0.0.2"),
  ],
])("A host tests another %s", (_, own, other, expected) => {
  expect(
    texts(
      listPairTests(
        {
          ...SCENE,
          endpoints: new Map([
            [A, own],
            [B, other],
          ]),
        },
        A,
        B,
      ),
    ),
  ).toEqual(expected);
});

it.each([
  ["10.0.0.2", true],
  ["10.0.0.9", false],
])("Cilium's health port is tested only at an address that stays: %s", (address, isTested) => {
  const podNetwork = { name: "Cilium", origin: "", modes: ["health checks"] };
  const nodes = new Map(
    [...NODES].map(([id, node]) => [id, { ...node, host: { ...node.host, podNetwork } }]),
  );
  const scene = { ...SCENE, nodes, endpoints: new Map([[B, kept(end(address, "10.0.0.2"))]]) };
  expect(listPairTests(scene, A, B).some(({ to }) => to === `${address}:4240`)).toBe(isTested);
});

it("A node's ports are tested at its node address, and a host only pings itself", () => {
  const scene = { ...SCENE, nodes: NODES, endpoints: new Map([[B, kept(end("10.0.0.9", "10.0.0.2"), B6)]]) };
  expect(texts(listPairTests(scene, A, B))).toEqual([
    "10.0.0.9 if 10.0.0.2",
    "10.0.0.9:10250 if 10.0.0.2:10250",
    "fd00::2",
  ]);
  expect(texts(listPairTests(scene, B, B))).toEqual(["10.0.0.9 if 10.0.0.2", "fd00::2"]);
});

const [V4, V6] = [nameTarget("gateway", "IPv4"), nameTarget("gateway", "IPv6")];
const freeing = (...all: string[]): Partial<GateScene> => ({
  findStated: (_, address) => (all.includes(address) ? "free" : undefined),
});
const ROUTED = lanOf({
  a: onLan(
    "10.0.0.1/24 10.42.0.1/24",
    "10.8.0.0/16 via 10.0.0.8",
    "default via 10.0.0.9",
    "10.7.0.0/16 via 10.42.0.7",
  ),
});

it.each<[string, Partial<GateScene>, string[]]>([
  ["both default gateways", {}, [V4, V6]],
  ["no IPv6 gateway while IPv6 moves", { movesIpv6: true }, [V4]],
  ["no IPv6 gateway that is exempt", freeing("::"), [V4]],
  ["no default gateway if the outside is exempt", freeing("0.0.0.0"), []],
  [
    "its next hops, the widest route first",
    { state: ROUTED, ...freeing("10.0.0.8") },
    [V4, V6, "10.0.0.9", "10.0.0.8"],
  ],
  [
    "no default gateway if the first next hop is exempt",
    { state: ROUTED, ...freeing("10.0.0.9") },
    ["10.0.0.9", "10.0.0.8"],
  ],
  [
    "its live next hops if the plan has none",
    {
      survey: new Map([[A, { state: hostIn(ROUTED, "a"), resolver: null }]]),
      endpoints: new Map([[A, kept(A4, end("10.1.0.1"))]]),
    },
    [V4, "10.0.0.9", "10.0.0.8"],
  ],
  ["a virtual address", { virtualAddresses: [["10.0.0.7", "10.0.0.6"]] }, [V4, V6, "10.0.0.7 if 10.0.0.6"]],
  [
    "the API at that address, as a node",
    { nodes: NODES, virtualAddresses: [["fd00::7", "fd00::7"]] },
    [V4, V6, "fd00::7", "[fd00::7]:6443"],
  ],
  [
    "the addresses that it must reach",
    { named: ["10.5.0.1", "10.5.0.2"], findStated: (_, to) => (to === "10.5.0.1" ? "delivered" : undefined) },
    [V4, V6, "10.5.0.1"],
  ],
])("Besides its peers, a host tests %s", (_, scene, expected) => {
  expect(texts(listHostTests({ ...SCENE, ...scene }, A))).toEqual(expected);
});

it.each([
  [["kept"], [], "any all lan example.com"],
  [[], [], "any all lan example.com"],
  [["kept", "free"], [], "any lan example.com"],
  [["free"], [], ""],
  [["free"], ["kept"], "any all lan example.com"],
  [["kept"], ["free"], ""],
])("With the DNS servers %j and the new ones %j, it tests `%s`", (servers, newDnsServers, expected) => {
  const survey = new Map([
    [A, { state: hostIn(LAN, "a"), resolver: { servers, search: ["lan"], asked: ["127.0.0.53"] } }],
  ]);
  const scene = {
    ...SCENE,
    ...freeing("free", "0.0.0.0"),
    survey,
    done: new Map([[A, guardedStep(A, { newDnsServers })]]),
  };
  expect(
    listHostTests(scene, A)
      .map(({ to }) => readNamedTarget(to)?.subject)
      .join(" "),
  ).toBe(expected);
});
