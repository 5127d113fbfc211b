import { describe, expect, it } from "vitest";
import { type Flow, hostId, type Requirement } from "#model/index.js";
import type { FlowKey } from "#simulate/dataplane/index.js";
import { type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { buildStaged } from "../../../test/builders/random-network.js";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import { foreseeHazards } from "./foresee.js";

/** For each host in a row and each of its stages, where it sends packets for the host beyond the row. */
type Row = readonly (readonly ("on" | "back" | "nowhere")[])[];

/** The predicted hazards of the first host's flow to the host beyond the row. */
function foresee(row: Row, requirement: Requirement): readonly string[] {
  const to = `10.0.${row.length}.2`;
  const sketch = (at: number, route: readonly string[]): HostSketch => ({
    links: {
      left: { on: `s${at}`, addresses: [`10.0.${at}.2/24`] },
      right: { on: `s${at + 1}`, addresses: [`10.0.${at + 1}.1/24`] },
    },
    routes: [`default via 10.0.${at}.1`, ...route],
    sysctls: { ip_forward: 1 },
  });
  const stagesOf = (ways: Row[number], at: number): readonly HostSketch[] => {
    const routes = { on: [`${to}/32 via 10.0.${at + 1}.2`], back: [], nowhere: [`blackhole ${to}/32`] };
    return ways.map((way) => sketch(at, routes[way]));
  };
  const network = buildStaged([...row.map(stagesOf), [sketch(row.length, [])]]);
  const kinds = [{ flow: { from: hostId("h0"), to: ip(to) }, key: { host: 0, to: ip(to) } }];
  return foreseeHazards({ ...network, kinds, demandOf: () => requirement }).map((ranges) =>
    ranges.map(({ host, from, to: last }) => `${host} ${from}-${last}`).join(", "),
  );
}

describe("foreseeHazards", () => {
  it("names the longest runs of stages that form a loop, and no host that may be in any stage", () => {
    const row: Row = [["on", "on"], ["on", "on", "nowhere"], ["on", "back", "back"], ["on"]];
    expect(foresee(row, "free")).toEqual(["h1 0-1, h2 1-2"]);
  });

  it("names a dead end for a required flow, and searches past it for a loop of an exempt flow", () => {
    const row: Row = [["on", "nowhere"], ["on", "nowhere"], ["on"], ["back", "on"], ["on"]];
    expect(foresee(row, "delivered")).toEqual(["h0 0-0, h1 1-1"]);
    expect(foresee(row, "free")).toEqual(["h0 0-0, h1 0-0, h3 0-0"]);
  });

  it("expands each run of stages once, however many paths lead to it", () => {
    const twice: Row[number] = ["on", "nowhere", "on"];
    const row: Row = [["on"], twice, twice, twice, twice, ["on", "back"], ["on"]];
    expect(foresee(row, "free")).toHaveLength(1);
  });
});

describe("Foreseen hazards", () => {
  const DEAD_END = "a: - | route B via 10.0.1.3; x: - | route blackhole B";
  const LOOP = "r: - | route blackhole B; s: - | route B via 10.0.2.1";

  function list(text: string, demand: Requirement | null, key: FlowKey = A_TO_B) {
    const kind = { flow: { from: hostId("a"), to: key.to }, key };
    return foreseeHazards({ ...vary(text), kinds: [kind, kind], demandOf: () => demand }).map((ranges) =>
      ranges.map(({ host, from, to }) => `${host}${from}-${to}`).join(" "),
    );
  }

  it.each<[string, Requirement | null, string[]]>([
    [DEAD_END, "delivered", ["a1-1 x1-1"]],
    [DEAD_END, "free", []],
    [DEAD_END, "lost", []],
    [DEAD_END, null, []],
    [DEAD_END, { exits: [hostId("b")] }, ["a1-1 x1-1"]],
    [DEAD_END, { exits: [hostId("b"), hostId("x")] }, []],
    [`${DEAD_END}; s: route blackhole B`, { exits: [hostId("s")] }, ["a1-1 x1-1"]],
    [`${DEAD_END}; b: filter`, "delivered", []],
    [`${DEAD_END}; b: conf.e3.proxy_arp 1, ip_forward 1`, "delivered", []],
    [LOOP, "free", ["r0-0 s1-1"]],
    [LOOP, { exits: [hostId("r")] }, ["r0-0 s1-1"]],
    [LOOP, "any", []],
    ["r: - | route blackhole B", "delivered", []],
    ["a: route B via 10.0.1.3; x: - | mtu e1 1400; r: - | route blackhole B", "delivered", ["r1-1 x0-0"]],
    // It is lost at `r` in every order.
    ["a: - | mtu e1 1400; r: route blackhole B | route blackhole B, mtu e2 1400", "delivered", []],
    // The walk shows that `r` refuses the returning packet.
    [
      "r: conf.e2.rp_filter 1 | route blackhole B; s: - | route B via 10.0.2.1 | route B via 10.0.2.1",
      { exits: [hostId("r")] },
      [],
    ],
  ])("of `%s` for a flow that must be %j are %j", (text, demand, expected) => {
    expect(list(text, demand)).toEqual(expected);
  });

  it("leave out full-size flows", () => {
    expect(list(DEAD_END, "delivered", { ...A_TO_B, size: "full" })).toEqual([]);
  });

  it("are searched without asking for the requirement of a flow with a single outcome", () => {
    const asked: Flow[] = [];
    const kinds = [ip("10.0.1.2"), A_TO_B.to].map((to) => ({
      flow: { from: hostId("a"), to },
      key: { host: 0, to },
    }));
    foreseeHazards({
      ...vary(DEAD_END),
      kinds,
      demandOf: (flow) => {
        asked.push(flow);
        return null;
      },
    });
    expect(asked).toEqual([kinds[1]?.flow]);
  });
});
