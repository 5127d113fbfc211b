import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { buildWorld, MAX_HOPS } from "#simulate/dataplane/index.js";
import { type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { buildStaged } from "../../../../test/builders/random-network.js";
import { A_TO_B, namesOf, present, vary } from "../../../../test/builders/routed-variants.js";
import { Graphs } from "./graphs.js";
import { type Sent, spread } from "./spread.js";
import { Trail } from "./trail.js";

function send(view: ConstructorParameters<typeof Graphs>[0], more: Partial<Sent> = {}) {
  const trail = new Trail(new Graphs(view), null);
  const from = present(trail.graphs.routers[0]);
  const sent = { from, to: A_TO_B.to, source: ip("10.0.1.1"), isChosen: true, bytes: 0, mayFragment: false };
  return { trail, ends: spread(trail, { ...sent, ...more }) };
}

function summary({ trail, ends }: ReturnType<typeof send>): string {
  const list = (name: string, all: readonly { readonly host: number }[]) =>
    all.length > 0 && `${name} ${namesOf(all.map(({ host }) => host))}`;
  const read = `read ${namesOf(trail.readings.flatMap(({ hosts }) => hosts))}`;
  if (trail.isOdd) return `odd, ${read}`;
  return [
    list("accepted", ends.accepted),
    list("lost", ends.lost),
    list(
      "too long",
      ends.tooLong.map(({ router }) => router),
    ),
    list(
      "unsteady",
      trail.unsteady.map(({ handing }) => handing),
    ),
    ends.mayLoop && "loop",
    trail.isHandedBack && "handed back",
    ends.outs.length === 0 && "stays",
    read,
  ]
    .filter(Boolean)
    .join(", ");
}

const BRIDGED = "r: bridge br0, master e1 br0, addresses e1, addresses br0 10.0.1.2/24, mtu e1";
const STRICT = "conf.e2.rp_filter 1, route A dev e3";

it.each<[string, Partial<Sent>, string]>([
  ["", {}, "accepted b, read arsb"],
  ["a: route blackhole B | addresses e9 B", {}, "accepted a, lost a, stays, read a"],
  ["a: addresses e1 10.0.1.7/24 A", {}, "stays, read a"],
  ["a: addresses e1 10.0.1.7/24 A", { isChosen: false }, "accepted b, read arsb"],
  [`s: ${STRICT}`, {}, "lost s, read ars"],
  [`s: - | ${STRICT}`, {}, "accepted b, lost s, read arsb"],
  ["r: ip_forward 0", {}, "lost r, read ar"],
  ["r: - | ip_forward 0", {}, "accepted b, lost r, read arsb"],
  ["r: route blackhole B | route B via 10.0.2.9", {}, "lost r, read ar"],
  ["s: conf.e2.arp_ignore 8", {}, "accepted b, lost r, unsteady r, read arsb"],
  ["a: - | route B via 10.0.1.3", {}, "accepted b, handed back, read arsbx"],
  ["s: route B via 10.0.2.1", {}, "lost s, loop, handed back, read ars"],
  ["r: - | route B via 10.0.1.3", {}, "accepted b, lost r, loop, handed back, read arsbx"],
  ["r: - | filter", {}, "odd, read ar"],
  ["x: mac e1 02:00:00:00:01:01", {}, "odd, read a"],
  ["a: mtu e1 575", {}, "odd, read a"],
  ["a: mtu e1 575; r: mtu e1 576", {}, "odd, read a"],
  ["r: mtu e1 575", {}, "odd, read ar"],
  ["a: mtu e1 576; r: mtu e1 576", {}, "accepted b, read arsb"],
  [`${BRIDGED} 575`, {}, "odd, read a"],
  [`${BRIDGED} 576`, {}, "accepted b, read arsb"],
  [`${BRIDGED} 1400`, { bytes: 1400 }, "accepted b, read arsb"],
  [`${BRIDGED} 1400`, { bytes: 1401 }, "odd, read ar"],
  ["r: mtu e1 1400", { bytes: 1404 }, "accepted b, read arsb"],
  ["r: mtu e1 1400", { bytes: 1405 }, "lost a, read ar"],
  ["", { bytes: 1501 }, "stays, read a"],
  ["", { bytes: 1500 }, "accepted b, read arsb"],
  ["r: - | mtu e2 1400; s: mtu e2 1400", { bytes: 1500 }, "lost r, too long r, read ars"],
  ["r: mtu e2 1400", { bytes: 1401 }, "too long r, read ar"],
  ["r: mtu e2 1400", { bytes: 1401, mayFragment: true }, "accepted b, read arsb"],
])("In `%s`, a packet with %j ends: %s", (text, more, expected) => {
  expect(summary(send(vary(text), more))).toBe(expected);
});

it.each([
  ["a: mtu e1 1400", 1400, [1400, 1400]],
  ["a: mtu e1 1400", 1401, [1396, 1396]],
  ["a: mtu e1 1404", 1500, [1404, 1404]],
  ["a: mtu e1 1403", 1500, [1396, 1396]],
  ["a: - | mtu e1 1000", 1200, [996, 1200]],
  ["a: - | mtu e1 1000; r: mtu e2 1400", 1500, [996, 1400]],
  ["r: mtu e2 1000 | mtu e2 1400", 1500, [996, 1396]],
])("In `%s`, the longest fragment of %i bytes arrives with a length in %j", (text, bytes, expected) => {
  const { last } = present(
    send(vary(text), { bytes, mayFragment: true }).ends.accepted[0]?.ports.get(linkName("e3")),
  );
  expect([last?.leastBytes, last?.mostBytes]).toEqual(expected);
});

it.each([
  [1000, 1500],
  [1500, 1000],
])("Packets that meet again after links of %i and %i bytes go on as one range", (...mtus) => {
  const links = Object.fromEntries(
    mtus.map((mtu, at) => [`e${at}`, { on: "lan", addresses: [`10.0.1.${at + 1}/24`], mtu }]),
  );
  const { hosts, segments } = buildStaged([
    [0, 1].map((at) => ({ links, routes: [`default dev e${at}`] })),
    [{ links: { e0: { on: "lan", addresses: ["10.0.3.2/16"] } } }],
  ]);
  const { ends } = send(
    { hosts, world: buildWorld(hosts, segments) },
    { bytes: 1500, mayFragment: true, isChosen: false },
  );
  const { last } = present(ends.accepted[0]?.ports.get(linkName("e0")));
  expect([last?.hops, last?.leastBytes, last?.mostBytes]).toEqual([1, 996, 1500]);
});

it.each([
  ["r: route B via 10.0.1.3 | -", true],
  [
    "a: route B via 10.0.1.3, ip_forward 1, conf.all.accept_redirects 0; r: route B via 10.0.1.1 | -; x: conf.all.accept_redirects 1",
    true,
  ],
  ["r: - | -", false],
])("In `%s`, the sender or a router may follow an old redirect: %s", (text, expected) => {
  expect(send(vary(text, { remembers: true })).trail.isRecalled).toBe(expected);
});

it.each([
  [[2], false, [MAX_HOPS]],
  [[2, 3], true, [MAX_HOPS + 1, MAX_HOPS]],
])("If the TTL expires after the first hops %j, a loop cannot be ruled out: %s", (firsts, mayLoop, lost) => {
  const router = (own: number, next = own + 1): HostSketch => ({
    links: { e0: { on: "lan", addresses: [`10.0.1.${own}/24`] } },
    routes: [`default via 10.0.1.${next}`],
    sysctls: { ip_forward: 1 },
  });
  const { hosts, segments } = buildStaged([
    firsts.map((next) => router(1, next)),
    ...Array.from({ length: MAX_HOPS + 2 }, (_, at) => [router(at + 2)]),
  ]);
  const { ends } = send({ hosts, world: buildWorld(hosts, segments) });
  expect([ends.mayLoop, new Set(ends.lost.map(({ host }) => host))]).toEqual([mayLoop, new Set(lost)]);
});
