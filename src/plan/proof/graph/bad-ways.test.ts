import { expect, it } from "vitest";
import { buildWorld, MAX_HOPS } from "#simulate/dataplane/index.js";
import { buildStaged } from "../../../../test/builders/random-network.js";
import { A_TO_B, namesOf, vary } from "../../../../test/builders/routed-variants.js";
import { findBadWays } from "./bad-ways.js";
import { Graphs } from "./graphs.js";
import { Trail } from "./trail.js";

it.each([
  ["", "arsbx", []],
  ["a: - | route B via 10.0.1.9", "a", ["a1-1"]],
  ["a: - | route B via 10.0.1.9", "rsbx", []],
  ["a: - | route blackhole A; r: route blackhole B", "r", ["a0-1 r0-0"]],
  ["r: route blackhole B | - | route blackhole B | route prohibit B", "r", ["a0-0 r0-0", "a0-0 r2-3"]],
  ["r: - | route blackhole B; s: ip_forward 0", "rs", ["a0-0 r1-1"]],
  ["r: - | route blackhole B; s: ip_forward 0", "s", ["a0-0 r0-0 s0-0"]],
  ["s: - | conf.e2.rp_filter 1, route A dev e3 | route A dev e3", "s", ["a0-0 r0-0 s1-1"]],
  ["r: route B via 10.0.1.1", "a", ["a0-0 r0-0"]],
  ["r: route B via 10.0.1.1", "rsbx", []],
  ["r: route B via 10.0.1.3", "", ["a0-0 r0-0 x0-0"]],
  ["r: - | mtu e2 1400; s: route blackhole B", "s", ["a0-0 r0-0 s0-0"]],
  ["s: conf.e2.arp_ignore 8, route blackhole B", "arsbx", []],
  ["x: mac e1 02:00:00:00:01:01", "arsbx", []],
  ["r: filter, ip_forward 0", "arsbx", []],
])("In `%s`, if a request must not end at `%s`, the shortest bad ways are %j", (text, bad, expected) => {
  const ways = findBadWays(new Trail(new Graphs(vary(text)), null), A_TO_B, (host) =>
    bad.includes(namesOf([host])),
  );
  expect(
    ways.map((way) => way.map(({ host, from, to }) => `${namesOf([host])}${from}-${to}`).join(" ")),
  ).toEqual(expected);
});

it("A sender that is not in the fleet has no ways", () => {
  expect(findBadWays(new Trail(new Graphs(vary("")), null), { ...A_TO_B, host: -1 }, () => true)).toEqual([]);
});

it.each([
  [MAX_HOPS - 1, 1],
  [MAX_HOPS, 0],
])("The search ends with the TTL: a dead end after %i hosts gives %i ways", (length, count) => {
  const { hosts, segments } = buildStaged(
    Array.from({ length }, (_, at) => [
      {
        links: { e0: { on: "lan", addresses: [`10.0.1.${at + 1}/24`] } },
        routes: [`default via 10.0.1.${at + 2}`],
        sysctls: { ip_forward: 1 },
      },
    ]),
  );
  const graphs = new Graphs({ hosts, world: buildWorld(hosts, segments) });
  expect(findBadWays(new Trail(graphs, null), A_TO_B, () => true)).toHaveLength(count);
});
