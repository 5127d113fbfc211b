import { expect, it } from "vitest";
import { hostId, type UsedConnection } from "#model/index.js";
import { clustersOf, invariantsOf } from "#plan/file/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { guardedStep, invariantOf, lanOf, onLan, planWith, quorumOf } from "../../../test/run/run-parts.js";
import { choosePeersInUse, type PeerScene } from "./choose-peers-in-use.js";

const SKETCH = {
  a: { links: { ...onLan("10.0.0.1/24").links, docker0: { addresses: ["172.17.0.1/16"] } } },
  b: "10.0.0.2/24",
};
const LAN = lanOf(SKETCH);
const clusters = clustersOf(
  planWith({
    clusters: [
      { name: "c", servers: ["b"], agents: ["a"], podCidrs: ["10.42.0.0/16"], serviceCidr: "10.43.0.0/16" },
    ],
  }),
);

function dialled(server: string, number = 2049): UsedConnection {
  return {
    direction: "out",
    client: ip("10.0.0.1"),
    server: ip(server),
    port: { protocol: "tcp", number },
    count: 1,
  };
}

function choose(connections: readonly UsedConnection[], more: Partial<PeerScene> = {}): readonly string[] {
  return choosePeersInUse({
    uses: connections.map(({ client, server, port, direction, count }) => ({
      kind: "flow",
      host: hostId("a"),
      from: { kind: "address", ip: client },
      to: { kind: "address", ip: server },
      port,
      evidence: { kind: "connection", direction, count },
    })),
    before: LAN,
    after: LAN,
    fleet: { clusters, invariants: [] },
    stopsNodes: false,
    guarded: [],
    gaps: [],
    down: [],
    start: {},
    ...more,
  }).map(({ host, address, port }) => `${host} ${address} ${port}`);
}

it.each<[string, UsedConnection]>([
  ["a pod's peer", { ...dialled("10.20.0.5"), direction: "through" }],
  ["a UDP port", { ...dialled("10.20.0.5"), port: { protocol: "udp", number: 123 } }],
  ["a public address", dialled("203.0.113.5")],
  ["SSH", dialled("10.20.0.5", 22)],
  ["MySQL", dialled("10.20.0.5", 3306)],
  ["BGP", dialled("10.20.0.5", 179)],
  ["a pod", dialled("10.42.1.7")],
  ["a Service", dialled("10.43.0.9")],
  ["a container", dialled("172.17.0.2")],
  ["a port of the cluster", dialled("10.0.0.2", 6443)],
])("The peers in use do not include %s", (_, connection) => {
  expect(choose([connection, dialled("fd00::5")])).toEqual(["a fd00::5 2049"]);
});

const moveTo = (added: string): Partial<PeerScene> => ({
  guarded: [guardedStep("b", { addresses: { removed: ["10.0.0.2/24"], added: [added] } })],
});
const invariants = invariantsOf(planWith({ invariants: [invariantOf("a", "b", "free")] }));

it.each<[string, Partial<PeerScene>]>([
  ["is renumbered", { after: lanOf({ ...SKETCH, b: "10.0.0.9/24" }) }],
  ["is renumbered by a guarded step", moveTo("10.0.0.9/24")],
  ["is freed by an invariant", { fleet: { clusters, invariants } }],
  ["is on a node that stops", { stopsNodes: true }],
  ["is in a quorum that moves", { quorums: [{ ...quorumOf({ b: "10.0.0.2" }), movesIn: 1 }] }],
  [
    "is in a declared gap",
    { gaps: [{ kind: "interruption", cause: "vip-moves", addresses: ["10.0.0.2"], seconds: null }] },
  ],
  ["is down", { down: [{ addresses: ["10.0.0.2"] }] }],
  [
    "is a load balancer",
    { start: { balancers: { pools: [{ ranges: [{ first: ip("10.0.0.2"), last: ip("10.0.0.3") }] }] } } },
  ],
])("A peer is left out if it %s", (_, more) => {
  expect(choose([dialled("10.0.0.2"), dialled("10.20.0.5")], more)).toEqual(["a 10.20.0.5 2049"]);
});

it("A peer stays if only its prefix length changes", () => {
  expect(choose([dialled("10.0.0.2")], moveTo("10.0.0.2/23"))).toEqual(["a 10.0.0.2 2049"]);
});

it("A host gets eight peers, and one machine's ports do not crowd out another machine", () => {
  const many = Array.from({ length: 20 }, (_, at) => dialled("10.20.0.5", 6800 + at));
  const chosen = choose([dialled("10.0.0.2"), ...many, dialled("10.20.0.6", 9000)]);
  expect(chosen).toHaveLength(8);
  expect(chosen.slice(0, 3)).toEqual(["a 10.20.0.5 6800", "a 10.20.0.6 9000", "a 10.0.0.2 2049"]);
});
