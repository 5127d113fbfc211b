import { describe, expect, it } from "vitest";
import { type Host, hostId, linkName, type Recollection } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { buildWorld } from "#simulate/dataplane/index.js";
import { buildHost, type HostSketch, ip, net } from "../../../test/builders/fleet-builder.js";
import { buildStaged } from "../../../test/builders/random-network.js";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import { isAlwaysBad, type RawCounterexample, reduceCounterexample } from "./counterexample.js";

function plain(last: number): readonly HostSketch[] {
  return [{ links: { e0: { on: "lan", addresses: [`10.0.0.${last}/24`] } } }];
}

/** An entry on `h0` with a MAC address that no host has. */
function stale(address: string): Recollection {
  return {
    host: hostId("h0"),
    learntIn: { from: 0, to: 0 },
    until: 0,
    of: hostId("h1"),
    stage: 0,
    entry: { kind: "neighbour", link: linkName("e0"), ip: ip(address), mac: mac([2, 9, 9, 9, 9, 9]) },
  };
}

describe("reduceCounterexample", () => {
  it("keeps the memory that breaks the flow, and leaves out those before and after it", () => {
    const raw: RawCounterexample = {
      key: { host: 0, to: ip("10.0.0.2") },
      demand: "delivered",
      isBad: ({ verdict }) => verdict === "lost",
      verdict: "lost",
      stages: new Map(),
      memories: ["10.0.0.3", "10.0.0.2", "10.0.0.4"].map(stale),
    };
    const network = buildStaged([1, 2, 3, 4].map(plain));
    const { memories } = reduceCounterexample(
      { ...network, demandOf: () => "delivered", labels: new Map(), maxWalks: 1e5 },
      raw,
      (host) => [host],
    );
    expect(memories).toEqual([stale("10.0.0.2")]);
  });
});

const LOST: RawCounterexample = {
  key: A_TO_B,
  demand: "delivered",
  isBad: ({ verdict }) => verdict === "lost",
  verdict: "lost",
  stages: new Map(),
  memories: [],
};

describe("A reduced counterexample", () => {
  function reduce(text: string, more: Partial<RawCounterexample>) {
    const problem = { ...vary(text), demandOf: () => null, labels: new Map(), maxWalks: 0 };
    return reduceCounterexample(problem, { ...LOST, ...more }, (host) => [host, hostId("twin")]);
  }

  it("has the stages that matter, their equivalent hosts, and the explained walk of the state that was found", () => {
    const { hops, ...rest } = reduce("a: - | route B via 10.0.1.3; s: - | route blackhole B", {
      stages: new Map([
        [0, 1],
        [2, 1],
      ]),
    });
    expect(rest).toEqual({
      stages: [{ host: "s", stage: 1 }],
      memories: [],
      flow: { from: "a", to: A_TO_B.to },
      demand: "delivered",
      verdict: "lost",
      path: ["x", "r", "s"],
      back: [],
      alike: new Map([["s", ["s", "twin"]]]),
    });
    expect(hops).toContainEqual(expect.objectContaining({ host: "s", decision: "drop" }));
  });

  it("says that its packets are full-size", () => {
    expect(reduce("s: mtu e2 1400", { key: { ...A_TO_B, size: "full" } }).flow).toEqual({
      from: "a",
      to: A_TO_B.to,
      size: "full",
    });
  });

  it.each([
    ["the first bad walk", "r: - | route blackhole B | -", {}, "r"],
    ["the last walk if none is bad", "a: - | route B via 10.0.1.3", {}, "xrsb"],
    [
      "the stages that it is told to",
      "r: route blackhole B | -; s: route blackhole B",
      { shown: new Map([[1, 1]]) },
      "rs",
    ],
  ])("shows %s", (_, text, more, path) => {
    expect(reduce(text, more).path.join("")).toBe(path);
  });
});

describe("isAlwaysBad", () => {
  const TWIN = "x: addresses e1 10.0.1.2/24, addresses e9 B";

  it.each([
    ["", false],
    ["r: route blackhole B | ip_forward 0", true],
    ["r: route blackhole B | -", false],
    ["r: - | route blackhole B", false],
    [`${TWIN}; r: route blackhole B`, true],
    ["x: addresses e1 10.0.1.2/24, route blackhole B", true],
  ])("finds that each state of `%s` has a choice that loses the flow: %s", (text, expected) => {
    expect(isAlwaysBad(vary(text).world, LOST)).toBe(expected);
  });

  it.each([
    [4096, true],
    [4097, false],
  ])("decides %i bad states: %s", (count, expected) => {
    const host = buildHost("a", {});
    expect(isAlwaysBad(buildWorld([{ id: host.id, stages: new Array(count).fill(host) }], []), LOST)).toBe(
      expected,
    );
  });

  it.each([
    [1, LOST.isBad, true],
    [2, () => true, false],
  ])(
    "skips the states before an entry was learnt in stage %i, and needs one that remains",
    (from, isBad, expected) => {
      const { hosts, segments } = vary("a: - | -", { remembers: true });
      const entry = { ...stale("10.0.1.2").entry, link: linkName("e1") };
      const memory = {
        host: hostId("a"),
        of: hostId("r"),
        stage: 0,
        learntIn: { from, to: from },
        until: from,
        entry,
      };
      expect(isAlwaysBad(buildWorld(hosts, segments, [memory]), { ...LOST, isBad })).toBe(expected);
    },
  );
});

it("A counterexample keeps a node whose stage is bad only until its peers hear its new address", () => {
  const { hosts: plainHosts, segments } = vary("r: - | -", { remembers: true });
  const link = linkName("e1");
  const nodes = [{ host: hostId("r"), subnet: net("10.0.3.0/24"), mac: null, address: ip("10.0.1.9") }];
  const overlay = { table: { backend: "host-gw", nodes }, link, apart: [], source: null } as const;
  const announcing = (address: string): Partial<Host> => ({
    owners: { service: "k3s", podNetworks: [], virtualAddresses: [], announced: { link, ip: ip(address) } },
  });
  const parts = [[{ overlay }], ["10.0.1.9", "10.0.1.2"].map(announcing)];
  const hosts = plainHosts.map((host, at) => ({
    ...host,
    stages: host.stages.map((state, stage) => ({ ...state, ...parts[at]?.[stage] })),
  }));
  const problem = { hosts, segments, demandOf: () => null, labels: new Map(), maxWalks: 0 };
  expect(isAlwaysBad(buildWorld(hosts, segments), LOST)).toBe(true);
  expect(reduceCounterexample(problem, { ...LOST, stages: new Map([[1, 1]]) }, () => []).stages).toEqual([
    { host: "r", stage: 1 },
  ]);
});
