import { expect, it } from "vitest";
import { hostId, linkName } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { compiled, linkOn, PAIR, statesOf } from "../../../../test/builders/walk-builder.js";
import { receiveOnBond, sendOnBond, sendToAliases } from "./bond-choices.js";
import { type CabledLink, Cabling, isScreened } from "./cabling.js";
import { eitherWay, everyWay, type FrameFate, NO_END } from "./fate.js";
import { followCables } from "./follow-cables.js";

const BOND = "bond0 mac=1; e0 master=bond0 mac=1 active; e1 master=bond0 mac=2 backup";
const OWN = ip("10.0.0.1");

function wired(...texts: readonly string[]) {
  const site = { ...fleet(...texts), bondPorts: new Map([[hostId("a"), ["e0", "e1"]]]) };
  const state = sure(statesOf(site)[0]);
  const linkAt = (name: string): CabledLink => ({
    index: 0,
    host: state.host,
    link: linkOn(state, name).link,
  });
  return { cabling: new Cabling(statesOf(site), site), linkAt };
}

const arrive = (name: string): FrameFate => ({
  ends: [{ host: 0, link: linkName(name), screens: [], taught: [] }],
  isSure: true,
  isOpaque: false,
});

function told({ ends, isSure, isOpaque }: FrameFate): string {
  if (isOpaque) return "opaque";
  return `${isSure ? "sure" : "maybe"} ${ends.map(({ link }) => link).join() || "nowhere"}`;
}

it.each([
  ["balance-tlb", null, "sure e0.9,e1.2"],
  ["balance-tlb; e1 mac=none", null, "sure e0.9,e1.9"],
  ["balance-tlb", 1, "sure e0.9"],
  ["balance-tlb; e0 backup", null, "opaque"],
  ["balance-rr", 1, "sure e0.9,e1.9"],
  ["balance-xor; e1 active", null, "sure e1.9"],
  ["balance-alb", 1, "sure e0.9,e1.2"],
  ["balance-alb", 9, "sure e0.9"],
  ["balance-alb 10.0.0.7/24; br0 bridge 10.0.0.1/24", 1, "sure e0.9"],
  ["balance-alb 10.0.0.1/24; br0 bridge 10.0.0.1/24", 1, "sure e0.9,e1.2"],
  ["balance-rr; e0 down; e1 down", null, "maybe nowhere"],
])(
  "A bond `%s` sends a frame from 9 (ARP for %s) on these ports, with these sources: %s",
  (text, sender, expected) => {
    const { cabling, linkAt } = wired(BOND, `bond0 bond=${text}`);
    const frame = {
      source: macOf(9),
      destination: macOf(8),
      tag: 0,
      ...(sender !== null && { arp: { ip: OWN, mac: macOf(sender) } }),
    };
    expect(
      told(
        sendOnBond(cabling, linkAt("bond0"), frame, ({ link }, { source }) =>
          arrive(`${link.name}.${source.at(-1)}`),
        ),
      ),
    ).toEqual(expected);
  },
);

it.each([
  ["broadcast", "e1", true, undefined],
  [
    "balance-rr",
    "e1",
    false,
    "`bond0` on `a` (balance-rr) loses the frames that it sends on cable `e0` instead of `e1`",
  ],
  ["balance-rr", "none", false, undefined],
])("A %s bond whose working cable is %s is sure to deliver: %s", (mode, good, ...expected) => {
  const { cabling, linkAt } = wired(BOND, `bond0 bond=${mode}`);
  const fate = sendOnBond(
    cabling,
    linkAt("bond0"),
    { source: macOf(1), destination: null, tag: 0 },
    ({ link }) => (link.name === good ? arrive(good) : NO_END),
  );
  expect([fate.isSure, fate.blame]).toEqual(expected);
});

it.each([
  ["active-backup", "e1", 1, "maybe nowhere"],
  ["active-backup", "e0", 1, "sure own.1"],
  ["active-backup; e0 backup", "e0", 1, "maybe own.1"],
  ["balance-rr", "e1", 2, "sure other.2"],
  ["balance-tlb", "e0", 1, "sure own.1"],
  ["balance-tlb", "e1", 2, "maybe nowhere"],
  ["balance-alb; e0 backup", "e0", 1, "opaque"],
  ["balance-alb", "e1", 255, "maybe nowhere"],
  ["balance-alb", "e1", 9, "maybe other.9"],
  ["balance-alb", "e1", 2, "sure own.2"],
  ["balance-alb master=v; v vrf=7", "e1", 2, "sure own.2"],
  ["balance-alb master=br0; br0 bridge", "e1", 2, "sure own.1"],
])("A bond `%s` takes a frame on `%s` for %i as: %s", (text, port, to, expected) => {
  const { linkAt } = wired(BOND, `bond0 bond=${text}`);
  const frame = { source: macOf(8), destination: macOf(to), tag: 0, isForHost: to === 2 };
  const fate = receiveOnBond(linkAt("bond0"), linkAt(port).link, frame, (_, { isForHost, destination }) =>
    arrive(`${isForHost ? "own" : "other"}.${destination?.at(-1)}`),
  );
  expect(told(fate)).toEqual(expected);
});

it.each([
  ["balance-tlb", "sure 1"],
  ["balance-alb", "sure 1,2"],
  ["balance-alb; e0 down", "sure 2,1"],
])("A neighbour of a bond `%s` sends to: %s", (text, expected) => {
  expect(
    told(
      sendToAliases(wired(BOND, `bond0 bond=${text}`).cabling, macOf(1), OWN, (to) => arrive(to.slice(-1))),
    ),
  ).toEqual(expected);
});

const OTHER_BOND = "b: bond0 bond=802.3ad; e0 master=bond0; e1 on=lan master=bond0";

it.each([
  ["", "1 e0 0"],
  ["e0 native=5", "1 e0 5"],
  ["b: e0 native=5", ""],
  ["e1 on=lan", "0 e1 0,1 e0 0"],
  [`${BOND} on=lan; bond0 bond=802.3ad; e2 on=lan`, "0 e2 0,1 e0 0"],
  [`${BOND} on=lan; bond0 bond=active-backup`, "0 e1 0,1 e0 0"],
  [`${BOND} on=lan; bond0 bond=802.3ad; ${OTHER_BOND}`, undefined],
  [`${BOND}; bond0 bond=802.3ad; ${OTHER_BOND} on=`, "1 e0 0"],
  [
    `${BOND}; bond0 bond=802.3ad; ${OTHER_BOND} on=; c: bond0 bond=802.3ad; e0 on=lan master=bond0`,
    "1 e0 0,2 e0 0",
  ],
])("With `%s`, a segment floods to these hosts, ports and tags: %s", (text, expected) => {
  const { cabling, linkAt } = wired(PAIR, text);
  expect(
    cabling
      .listPeers(linkAt("e0"), 0)
      ?.map(({ at, tag }) => `${at.index} ${at.link.name} ${tag}`)
      .join(),
  ).toEqual(expected);
});

it.each([
  ["e0 master=br0; chain ip input accept", true],
  ["e0 master=br0; unread-filter bridged", true],
  ["e0 master=br0; unread-filter", false],
  ["e0 master=bond0; unread-filter bridged", false],
  ["e0; unread-filter bridged", false],
])("With `%s`, a firewall sees what crosses `e0`: %s", (text, expected) => {
  const state = compiled("br0 bridge; bond0 bond=802.3ad", text);
  expect([isScreened(state.host, linkOn(state).link), isScreened(state.host, null)]).toEqual([
    expected,
    false,
  ]);
});

it.each([
  ["", "sure e0"],
  ["e0 bridge", "opaque"],
  ["b: e0 bridge", "opaque"],
  ["e0 on= vlan=5 lower=gone", "opaque"],
  ["h: br0 bridge; tap master=br0; fdb 2 dev=tap master=br0", "opaque"],
  ["c: e0 on=lan; d: e0 other=tun mac=2", "opaque"],
  ["d: e0 other=tun mac=2", "sure e0"],
  ["c: e0 on=lan; a: e0 mac=2", "maybe e0"],
])("With `%s`, a frame to a neighbour arrives: %s", (text, expected) => {
  const { cabling, linkAt } = wired(PAIR, text);
  const frame = { source: macOf(1), destination: macOf(2), tag: 0 };
  expect(told(followCables({ cabling, take: ({ link }) => arrive(link.name) }, linkAt("e0"), frame))).toEqual(
    expected,
  );
});

it("Only a frame that may be lost keeps its blame", () => {
  const fates = [arrive("e0"), { ...NO_END, blame: "bond0" }];
  expect([everyWay(fates).blame, eitherWay(fates).blame]).toEqual([undefined, "bond0"]);
});
