import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, sure } from "../../../../test/builders/fleet-text.js";
import { everyWalk, linkOn, PAIR, statesOf } from "../../../../test/builders/walk-builder.js";
import { Cabling } from "../cables/cabling.js";
import { type ArpAnnouncement, domainOf, stateOf, type Walk } from "../walk/walk.js";
import { carryOnCables } from "./carry-on-cables.js";

const CACHED = "neigh 10.0.0.2 lladdr 2 dev e0";
const BRIDGED = "b: e0 on=far; s: br0 bridge; p0 on=lan master=br0; p1 on=far master=br0";
const PROXY = "e1; route default dev e1; sysctl ip_forward=1 conf.e0.proxy_arp=1";

/** Each way in which a packet from `a` ends, with the rules in its trace and the number of neighbours learnt. */
function carried(text: string, to = "10.0.0.2", prepare: (walk: Walk) => unknown = () => null): string {
  const site = fleet(PAIR, text);
  const ends = everyWalk(site, (walk) => {
    prepare(walk);
    const egress = { host: 0, link: linkOn(stateOf(walk, 0)), nextHop: ip(to), packetSource: ip("10.0.0.1") };
    const end = carryOnCables(walk, egress, new Cabling(statesOf(site), site));
    if (end.kind === "unknown") return end.kind;
    return `${end.kind === "arrived" ? `${end.host} ${end.link}` : end.kind} (${walk.hops?.map(({ rule }) => rule)}) ${walk.learnt.size}`;
  });
  return [...new Set(ends)].join("; ");
}

it.each([
  ["", "1 e0 (ARP) 2"],
  [CACHED, "1 e0 (neighbour cache) 0"],
  ["neigh 10.0.0.2 lladdr 9 dev e0", "lost (neighbour cache,no such MAC) 0"],
  ["neigh 10.0.0.2 lladdr 255 dev e0", "unknown"],
  ["e0 no-carrier", "unknown"],
  ["e0 noarp", "unknown"],
  ["e0 mac=none", "unknown"],
  [`${BRIDGED} mtu=100`, "unknown"],
  ["b: e0 mac=1", "unknown"],
  ["b: e0 mac=none", "lost (no neighbour) 0"],
  ["b: e0 mtu=84", "1 e0 (ARP) 2"],
  ["b: e0 mtu=83", "unknown"],
  ["b: issue script", "unknown"],
  ["c: e0 on=lan; issue nixos/missing-import", "1 e0 (ARP) 2"],
  ["b: sysctl conf.e0.arp_ignore=8; lease e0 wired", "lost (no neighbour) 0"],
  [`b: e0 on=; c: e0 on=lan; ${PROXY}`, "2 e0 (proxy ARP) 2"],
  ["b: e1 on=lan", "1 e0 (ARP) 3; 1 e0 (ARP) 2; 1 e1 (ARP) 3; 1 e1 (ARP) 2"],
  ["c: e0 on=lan 10.0.0.2/24", "1 e0 (ARP) 3; 1 e0 (ARP) 2; 2 e0 (ARP) 3; 2 e0 (ARP) 2"],
  ["e1 on=lan mac=1", "1 e0 (ARP) 2; lost (no neighbour) 1; lost (no neighbour) 0"],
  ["c: e0 on=lan mac=1", "1 e0 (ARP) 2; lost (no neighbour) 1; lost (no neighbour) 0"],
  [`${BRIDGED}; unread-filter bridged`, "1 e0 (ARP) 2"],
  [`${BRIDGED}; fdb 2 dev=p0 master=br0`, "1 e0 (ARP) 2"],
  [
    `${CACHED}; ${BRIDGED}; fdb 2 dev=p0 master=br0`,
    "1 e0 (neighbour cache) 0; lost (neighbour cache,no such MAC) 0",
  ],
  [`issue nixos/missing-import; ${PROXY}; ${BRIDGED}; p0 bridge_slave.hairpin=on`, "1 e0 (ARP) 2"],
])("Cable by cable, with `%s`, a packet ends as: %s", (text, expected) => {
  expect(carried(text)).toEqual(expected);
});

it("An address that no host owns may be leased", () => {
  expect([carried("", "10.0.0.9"), carried("b: lease e0 wired", "10.0.0.9")]).toEqual([
    "lost (no neighbour) 0",
    "unknown",
  ]);
});

it("At most four answers are followed", () => {
  const four = "b: e1 on=lan; e2 on=lan; e3 on=lan";
  expect([carried(four).includes("unknown"), carried(`${four}; e4 on=lan`)]).toEqual([false, "unknown"]);
});

it.each([
  [1498, "1 e0 (ARP) 2"],
  [1400, "lost (ARP,MTU) 2"],
  [0, "unknown"],
])("A full-size packet for a link with the MTU %i ends as: %s", (mtu, expected) => {
  const sized = {
    packetBytes: 1500,
    measured: { sender: 0, bytes: 1500, replyBytes: 1500, mayFragment: false },
  };
  expect(carried(`b: e0 mtu=${mtu}`, undefined, (walk) => Object.assign(walk, sized))).toEqual(expected);
});

it.each<[string, Partial<ArpAnnouncement>, number, boolean]>([
  ["", {}, 1, false],
  ["", {}, 0, true],
  ["", { isRepeated: true }, 1, true],
  ["", { isRepeated: true, ip: ip("10.0.0.3") }, 0, false],
  [CACHED, { isRepeated: true }, 0, false],
  ["neigh 10.0.0.2 lladdr 9 dev e0 nud permanent", {}, 1, true],
])(
  "With `%s`, a neighbour's request %j (concurrent from %i) leaves the packet unknown: %s",
  (text, more, concurrentFrom, expected) => {
    const end = carried(text, undefined, (walk) => {
      const domain = sure(domainOf(walk, 0, linkName("e0")));
      walk.announcements.push({
        domain,
        from: sure(domain.legs[1]),
        ip: ip("10.0.0.2"),
        isRepeated: false,
        withheldBy: [],
        ...more,
      });
      walk.concurrentFrom = concurrentFrom;
    });
    expect(end === "unknown").toBe(expected);
  },
);

it.each([
  ["10.0.0.2", false],
  ["10.0.0.9", true],
])("The request for %s is repeated: %s", (to, isRepeated) => {
  const walks: Walk[] = [];
  carried("", to, (walk) => walks.push(walk));
  expect(
    walks.map(({ announcements, bondDoubt }) => [announcements.map((said) => said.isRepeated), bondDoubt]),
  ).toEqual([[[isRepeated], undefined]]);
});
