import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { ipv4, UNSPECIFIED } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { everyWalk, linkOn, PAIR, ROUTED, statesOf, walkIn } from "../../../../test/builders/walk-builder.js";
import type { Carrying, Translation } from "../walk/asked.js";
import { ended, type PacketWay } from "../walk/packet.js";
import { domainOf, stateOf, type Walk } from "../walk/walk.js";
import { selectDefault } from "./default-route.js";
import { sendBroadcast, sendUnicast } from "./frame.js";
import { beginPacket, sayTooLong } from "./mtu.js";
import { redirect } from "./redirect.js";
import { undoMasquerade } from "./unread-filters.js";
import { walkPacket } from "./walk-packet.js";

/** 1 and 3 are on the left of the bridge 5, whose ports are 6 and 7. 2 is on its right. */
const SITE =
  "e0 on=left mac=1; b: e0 on=right mac=2; c: e0 on=left mac=3; s: br0 bridge mac=5; p0 on=left master=br0 mac=6; p1 on=right master=br0 mac=7; p2 master=br0 down";
const wrong = (words = "") => `fdb 2 dev=p0 master=br0 ${words}`;

/** Sends frames such as `a2`, or `a*` for a broadcast. Returns the hosts that take the last, and whether it has taught anything. */
function sent(text: string, frames: string): string {
  const site = fleet(SITE, text);
  const [walk, names] = [walkIn(site), [...site.hosts.keys()]];
  const domain = sure(domainOf(walk, 0, linkName("e0")));
  const results = frames.split(" ").map(([name, to]) => {
    const [{ version }, from] = [walk, sure(domain.legs.find(({ host }) => names[host] === name))];
    if (to === "*") sendBroadcast(walk, domain, from);
    const takers = to === "*" ? [] : sendUnicast(walk, domain, from, macOf(Number(to)));
    return `${
      takers
        .map(({ host }) => names[host])
        .sort()
        .join() || "none"
    } +${walk.version - version}`;
  });
  return sure(results.at(-1));
}

it.each([
  ["", "a*", "none +0"],
  ["", "a2 a2", "b +0"],
  ["a: e1 on=left mac=4", "a4", "a +0"],
  ["c: e0 mac=2", "b* c*", "none +1"],
  ["c: e0 mac=2", "b* a2", "b +0"],
  ["", "a6", "s +2"],
  ["", "a7", "none +2"],
  ["b: e0 mac=7", "s7", "b +1"],
  ["c: e0 mac=7", "s7", "none +1"],
  [wrong(), "b*", "none +3"],
  [wrong(), "b* b*", "none +0"],
  [wrong(), "b* a2", "b +3"],
  [wrong(), "b5", "s +2"],
  [wrong(), "a* b1", "a +3"],
  [wrong("static"), "b* a2", "b +3"],
  [wrong("sticky"), "b*", "none +2"],
  [wrong("sticky"), "b* a2", "none +2"],
  [wrong("permanent"), "b*", "none +2"],
  [wrong("permanent dev=p1"), "a2", "none +2"],
  [wrong("permanent dev=p1"), "s2", "b +1"],
  [wrong("permanent dev=p2"), "s2", "none +0"],
  [`${wrong()}; c: e0 mac=2`, "c* a2", "c +1"],
  [`${wrong()}; c: e0 mac=1`, "c* b1", "c +3"],
  [`${wrong()}; d: e0 on=right mac=4`, "d* b4", "d +1"],
  [`${wrong()}; b: e0 on= bond=802.3ad; p on=right master=e0`, "b*", "none +3"],
  [`${wrong()}; b: e0 on= bond=802.3ad; p on=right master=e0`, "b* a2", "b +3"],
])("With `%s`, the last frame of `%s` has these takers and lessons: %s", (text, frames, expected) => {
  expect(sent(text, frames)).toEqual(expected);
});

const AWARE = "br0 aware pvid=1; p0 pvid=1; p1 pvid=1; p2 pvid=1";

it.each([
  ["", "6,7"],
  ["p1 down", undefined],
  ["p1 mtu=100", undefined],
  [wrong(), "6,7,2"],
  [`${wrong("dev=p1")}; d: e0 on=right mac=2`, "6,7,2"],
  ["fdb 9 dev=p0 master=br0 permanent; fdb 5 dev=p0 master=br0 permanent", "6,7"],
  [`${AWARE}; ${wrong("vlan=1")}`, "6,7,2"],
  [`${AWARE}; ${wrong()}`, "6,7"],
  [`tap master=br0 mac=none; ${wrong("dev=tap")}`, "6,7"],
  [`tap master=br0 mac=none; ${wrong("dev=tap static")}`, "6,7,2"],
  [`${wrong()}; tap master=br0 mac=none; fdb 3 dev=tap master=br0`, "6,7,2"],
  [`${wrong()}; tap master=br0 mac=none; fdb 3 dev=tap master=br0; c: e0 on=`, "6,7"],
  [`${wrong()}; d: bond0 bond=active-backup; e0 on=left master=bond0; e1 on=right master=bond0`, "6,7"],
  [`${wrong()}; d: bond0 bond=balance-tlb; e0 on=left master=bond0 active; e1 on=far master=bond0`, "6,7"],
  [`${wrong()}; d: bond0 bond=active-backup; e0 on=left master=bond0; e1 on=left master=bond0`, "6,7,2"],
])("With `%s`, frames for these addresses may be misdirected: %s", (text, expected) => {
  const { wiring } = sure(domainOf(walkIn(fleet(SITE, text)), 0, linkName("e0")));
  expect(wiring === null ? undefined : [...wiring.strays].map((address) => address.at(-1)).join()).toEqual(
    expected,
  );
});

it("Every step between the segments of a star leads through its bridge", () => {
  const wiring = sure(domainOf(walkIn(fleet(SITE, "p3 on=third master=br0")), 0, linkName("e0"))?.wiring);
  const [bridge, segments] = [
    "bridge 3 br0 0",
    ["left", "right", "third"].map((name) => `segment ${name} 0`),
  ];
  expect([...wiring.places.values()].map(({ kind }) => kind)).toEqual([
    "segment",
    "bridge",
    "segment",
    "segment",
  ]);
  expect(segments.map((to) => wiring.stepTowards(bridge, to))).toEqual(segments);
  for (const from of segments)
    expect(segments.map((to) => wiring.stepTowards(from, to))).toEqual(
      segments.map((to) => (to === from ? null : bridge)),
    );
  expect([wiring.stepTowards("gone", bridge), wiring.stepTowards(bridge, "gone")]).toEqual([null, null]);
});

it.each([
  [[], ["000"]],
  [[3], ["000"]],
  [[2], ["010", "101", "010"]],
  [
    [2, 3],
    ["010", "101", "010"],
  ],
])("With the gateways %j in the cache, three packets take these default routes: %j", (known, expected) => {
  const site = fleet(
    PAIR,
    "route default via 10.0.0.2; route default via 10.0.0.3",
    ...known.map((last) => `neigh 10.0.0.${last} lladdr ${last} dev e0`),
  );
  const routes = sure(statesOf(site)[0]).host.routes.slice(-2);
  expect(
    everyWalk(site, (walk) =>
      [1, 2, 3].map(() => routes.indexOf(sure(selectDefault(walk, 0, routes)))).join(""),
    ),
  ).toEqual(expected);
  expect(selectDefault(walkIn(site), 0, routes.slice(1))).toBeNull();
});

it.each<[string, Partial<PacketWay>, string, number]>([
  ["a valid redirect", {}, "10.0.0.3", 1],
  ["one from another router", { source: ip("10.0.0.9") }, "10.0.0.3", 0],
  ["one that names its sender", {}, "10.0.0.2", 0],
  ["one that a pod gets", { pod: ip("10.42.0.5") }, "10.0.0.3", 0],
  ["one that never left the router", { isLocal: true }, "10.0.0.3", 0],
  ["one that is lost", { end: "lost" }, "10.0.0.3", 0],
])("After %s, the source asks for its new next hop only if it accepts it", (_, more, gateway, requests) => {
  const walk = walkIn(fleet(PAIR, "route default via 10.0.0.2"));
  redirect(
    walk,
    { host: 1, packet: { source: ip("10.0.0.1"), destination: ip("8.8.8.8") }, gateway: ip(gateway) },
    (_walk, sending) => {
      expect(sending).toMatchObject({
        host: 1,
        destination: ip("10.0.0.1"),
        isError: true,
        header: { type: "redirect" },
      });
      return {
        ...ended("lost"),
        end: "accepted",
        at: { host: 0, link: linkName("e0") },
        source: ip("10.0.0.2"),
        ...more,
      };
    },
  );
  expect(walk.announcements).toHaveLength(requests);
});

it.each<[Partial<Walk>, number, number | null, number | null]>([
  [{}, 0, 1500, null],
  [{}, 1, null, null],
  [{ mayFragment: true }, 1, null, 1500],
  [{ tunnels: [70] }, 1, null, 1500],
])(
  "In a walk with %j, a report that reaches host %i sets the request's MTU to %s, and another's to %s",
  (more, host, ...expected) => {
    const walk = {
      ...walkIn(fleet(PAIR)),
      mayFragment: false,
      measured: { sender: 0, bytes: 9000, replyBytes: 9000, mayFragment: false },
      ...more,
    };
    const egress = {
      host: 1,
      link: linkOn(stateOf(walk, 1)),
      nextHop: UNSPECIFIED,
      packetSource: UNSPECIFIED,
    };
    sayTooLong(walk, egress, { source: ipv4(1), destination: ipv4(2), isError: false }, (_, sending) => {
      expect(sending).toMatchObject({ destination: ipv4(1), isError: true });
      return { ...ended("lost"), end: "accepted", at: { host, link: linkName("e0") } };
    });
    expect([walk.pathMtu, walk.tooBig]).toEqual(expected);
  },
);

it.each([
  [false, 1400],
  [true, null],
])("A packet that is too long for a router (an error itself: %s) teaches the MTU %s", (isError, expected) => {
  const walk = {
    ...walkIn(fleet(ROUTED, "e1 mtu=1400")),
    measured: { sender: 0, bytes: 1500, replyBytes: 1500, mayFragment: false },
  };
  beginPacket(walk, "request");
  const { end, isLocal } = walkPacket(walk, { host: 0, source: null, destination: ip("10.0.2.2"), isError });
  expect([end, isLocal, walk.pathMtu]).toEqual(["lost", false, expected]);
});

it.each<[Partial<Translation>, Carrying, number]>([
  [{}, "reply", 1],
  [{}, "request", 2],
  [{ host: 1 }, "reply", 2],
  [{ masquerade: ipv4(9) }, "reply", 2],
  [{ destination: ipv4(9) }, "reply", 2],
])("After a masquerade of 1 as 2 with %j, a %s goes to %i", (more, carrying, expected) => {
  const translations = [{ host: 0, source: ipv4(1), masquerade: ipv4(2), destination: ipv4(3), ...more }];
  const packet = { source: ipv4(3), destination: ipv4(2), isError: false };
  expect(undoMasquerade({ ...walkIn(fleet(PAIR)), translations, carrying }, 0, packet).destination).toEqual(
    ipv4(expected),
  );
});
