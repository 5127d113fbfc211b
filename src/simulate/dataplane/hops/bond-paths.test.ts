import { describe, expect, it } from "vitest";
import { hostId, linkName, type Snapshot } from "#model/index.js";
import { UNSPECIFIED } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { PAIR, trace, walkIn } from "../../../../test/builders/walk-builder.js";
import { doubtIsolation, findIsolation } from "../layer2/isolation.js";
import type { Domain } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import { doubtBonds, listPaths, type PortOnWay } from "../layer2/port-paths.js";
import type { SpreadFrame } from "../layer2/spread-frames.js";
import { askBonds } from "../walk/walk.js";
import { findEchoLoss } from "./echoed-broadcasts.js";
import { doubtFrame, sendUnicast } from "./frame.js";
import { dropsTooLong } from "./mtu.js";
import { walkPacket } from "./walk-packet.js";

const legOf = (host: number, link: string, last: number): Leg => ({
  host,
  link: linkName(link),
  mac: macOf(last),
  port: null,
});

/** Ports such as `1 e0 in isolated`, separated by commas. The one marked `forked` gets the forks. */
function pathOf(text: string, ...forks: readonly string[]): PortOnWay[] {
  return text
    .split(", ")
    .filter((port) => port !== "")
    .map((port) => {
      const [host, link = "", ...words] = port.split(" ");
      const frames = (["sent", "bridged", "echoed", "spread"] as const).find((word) => words.includes(word));
      return {
        host: Number(host),
        link: linkName(link),
        isTagged: false,
        isIncoming: words.includes("in"),
        isIsolated: words.includes("isolated"),
        isMain: words.includes("main"),
        ...(frames && { doubt: { frames, why: frames } }),
        ...(words.includes("forked") && { forks: forks.map((fork) => pathOf(fork)) }),
      };
    });
}

function along(ports: readonly PortOnWay[]): Domain {
  return {
    legs: [],
    byMac: new Map(),
    byHost: new Map(),
    unknown: null,
    fog: null,
    wiring: null,
    portsBetween: () => ports,
  };
}

const observed = (...texts: readonly string[]): Snapshot => ({
  ...fleet(...texts),
  bondPorts: new Map([[hostId("a"), ["e1", "e0", "e2"]]]),
});

it.each([
  ["0 e0 forked, 1 p0 in, 1 q", ["0e0> >1p0 1q>", "0e0> >1p1 1q>"]],
  ["0 e0 forked main, 1 p0 in, 1 q", ["0e0> >1p0 1q>", "0e0> >1p1 1q>"]],
  ["1 q in, 1 p0, 0 p1 in forked", [">1q 1p0> >0p1", ">1q 1p1> >0p1"]],
  ["1 q in, 1 p0, 0 e0 in forked main", [">1q 1p0> >0e0"]],
])("The path `%s` with a second cable to `p1` may be any of %j", (text, expected) => {
  const named = ({ host, link, isIncoming }: PortOnWay) =>
    isIncoming ? `>${host}${link}` : `${host}${link}>`;
  expect(listPaths(pathOf(text, "1 p0 in, 1 p1")).map((path) => path.map(named).join(" "))).toEqual(expected);
});

it.each([
  ["0 e0 sent", "sent", "sent"],
  ["0 e0 in sent", undefined, undefined],
  ["0 e0 spread", undefined, undefined],
  ["0 tap echoed", "echoed", undefined],
  ["0 tap in, 0 bond0, 0 e0 bridged", "bridged", undefined],
  ["0 bond0, 0 e0 bridged, 1 p in", undefined, undefined],
  ["0 e0 in bridged, 0 bond0 in, 0 tap", "bridged", undefined],
  ["1 p, 0 e0 in bridged, 0 bond0 in", undefined, undefined],
])("On the path `%s`, the doubt is %s, and %s if echoes are followed", (text, ...expected) => {
  expect([false, true].map((areFollowed) => doubtBonds(pathOf(text), areFollowed)?.why)).toEqual(expected);
});

it.each([
  ["1 p0 in isolated, 1 q isolated", "", "packets arp"],
  ["1 p0 in, 1 q isolated", "", ""],
  ["1 p0 in isolated, 1 q", "", ""],
  ["1 p0 isolated, 1 q isolated", "", ""],
  ["1 p0 in isolated, 1 q in isolated", "", ""],
  ["0 e0 forked, 1 p0 in isolated, 1 q isolated", "isolated", "packets arp"],
  ["0 e0 forked, 1 p0 in isolated, 1 q isolated", "", "doubt"],
  ["0 e0 forked main, 1 p0 in isolated, 1 q isolated", "", "arp doubt"],
  ["0 e0 forked, 1 p0 in, 1 q isolated", "isolated", "doubt"],
])("On the path `%s`, with a second port that is `%s`, isolation concerns: %s", (text, second, expected) => {
  const ends = [
    along(pathOf(text, `1 p0 in, 1 p1 ${second}`)),
    legOf(0, "e0", 1),
    legOf(2, "e0", 2),
  ] as const;
  const found = {
    packets: findIsolation(...ends),
    arp: findIsolation(...ends, true),
    doubt: doubtIsolation(...ends),
  };
  expect(
    Object.entries(found)
      .flatMap(([name, value]) => (value ? name : []))
      .join(" "),
  ).toEqual(expected);
});

it.each([
  ["", "forked", undefined],
  ["unread-filter bridged", "", undefined],
  [
    "unread-filter bridged",
    "forked",
    "the firewall of `s` may see the frame on `p0`, but a bond may send it another way",
  ],
  [
    "chain ip input accept",
    "forked",
    "the firewall of `s` may see the frame on `p0`, but a bond may send it another way",
  ],
  ["unread-filter; a: chain ip input accept", "forked", undefined],
  ["p1 mtu=1400", "forked", "the frame exceeds the MTU of `p1` on `s`, but a bond may send it another way"],
  ["p0 mtu=1400; p1 mtu=1400", "forked", undefined],
  ["p1 mtu=0", "forked", undefined],
  ["p1 mtu=1400", "", undefined],
  ["a: e1 mtu=1400", "", "the frame exceeds the MTU of `e1` on `a`, but a bond may send it another way"],
  ["a: e1 mtu=1400; p0 mtu=1400", "", undefined],
  ["a: e1 mtu=1400; b: e0 mtu=1400", "", undefined],
  ["", "sent", "sent"],
])(
  "With `%s`, a full-size frame from a `%s` bond is in doubt only if its ways differ",
  (text, words, expected) => {
    const site = fleet(
      "bond0 bond=balance-rr; p0 master=bond0; e1 master=bond0; s: br0 bridge; p0 master=br0; p1 master=br0; q master=br0; b: e0; s:",
      text,
    );
    const walk = {
      ...walkIn(site),
      packetBytes: 1500,
      measured: { sender: 0, bytes: 1500, replyBytes: 1500, mayFragment: false },
    };
    const doubt = doubtFrame(
      walk,
      along(pathOf(`0 p0 ${words}, 1 p0 in, 1 q`, "1 p0 in, 1 p1")),
      legOf(0, "bond0", 1),
      legOf(2, "e0", 2),
    );
    expect(doubt?.why).toEqual(expected);
    expect(walk.bondDoubt).toBe(doubt?.why);
  },
);

it.each([
  ["0 narrow", true],
  ["0 narrow in", true],
  ["0 wide in, 0 narrow in", false],
  ["0 wide in, 0 narrow", true],
  ["0 wide, 0 narrow in", true],
  ["0 wide in", false],
  ["0 wide", true],
])("On the path `%s` to a narrow link, a measured frame is too long: %s", (text, expected) => {
  const walk = { ...walkIn(fleet("wide; narrow mtu=1400")), packetBytes: 1500 };
  const ends = [
    along(pathOf(text)),
    legOf(0, "wide", 1),
    legOf(0, text.includes("narrow") ? "wide" : "narrow", 2),
  ] as const;
  const measured = { sender: 0, bytes: 1500, replyBytes: 1500, mayFragment: false };
  expect([dropsTooLong({ ...walk, measured }, ...ends), dropsTooLong(walk, ...ends)]).toEqual([
    expected,
    false,
  ]);
});

describe("A hashing bond whose first cable is ignored", () => {
  const XOR = "bond0 bond=balance-xor; e0 master=bond0 active; e1 master=bond0 active; b: e0; c: e0; a:";
  const balanced = (host: string, mode: string) => `${host}: e0 bond=balance-${mode}; p0 master=e0 mac=3`;

  it.each<[string, SpreadFrame["kind"], number, string | undefined]>([
    ["", "packet", 4, "lost"],
    ["", "packet", 5, undefined],
    ["", "packet", 0, "unknown"],
    ["", "arp-reply", 4, "lost"],
    ["", "arp-request", 4, undefined],
    ["", "broadcast", 4, undefined],
    ["e2 master=bond0 active", "packet", 4, "unknown"],
    ["e2 master=bond0 no-carrier", "packet", 4, "lost"],
    ["e1 backup", "packet", 4, "unknown"],
    ["e1 bond_slave.queue_id=1", "packet", 4, "unknown"],
    ["e0 master=", "packet", 4, "unknown"],
    [balanced("b", "tlb"), "packet", 4, "unknown"],
    [balanced("b", "alb"), "packet", 4, "unknown"],
    [`${balanced("b", "alb")} no-carrier`, "packet", 4, "lost"],
    [`${balanced("b", "alb")} mac=none`, "packet", 4, "unknown"],
    [balanced("b", "rr"), "packet", 4, "lost"],
    [balanced("b", "tlb"), "arp-reply", 4, "lost"],
    [balanced("b", "alb"), "arp-reply", 4, "unknown"],
    [balanced("c", "alb"), "packet", 4, "unknown"],
  ])("with `%s` treats a guest's %s from 2 to %i as: %s", (text, kind, to, expected) => {
    const frame = { kind, from: legOf(1, "e0", 2), to: legOf(2, "e0", to) };
    expect(askBonds(walkIn(observed(XOR, text)), along(pathOf("0 e0 spread")), frame)?.kind).toEqual(
      expected,
    );
  });

  it.each([
    ["0 e0 in spread", "", undefined],
    ["0 e0 sent", "", undefined],
    ["1 e0 spread, 0 e0 spread", "", "lost"],
    ["1 e0 forked", "0 e0 in spread", "unknown"],
    ["1 e0 forked, 0 e0 spread", "", "lost"],
  ])("on the path `%s` with the fork `%s` gives: %s", (text, fork, expected) => {
    const frame = { kind: "packet", from: legOf(1, "e0", 2), to: legOf(2, "e0", 4) } as const;
    expect(askBonds(walkIn(observed(XOR)), along(pathOf(text, fork)), frame)?.kind).toEqual(expected);
  });

  it.each([
    ["mac=2", "accepted"],
    ["mac=3", "lost"],
    ["mac=0", "unknown"],
  ])("with `%s` has a broadcast packet %s", (words, expected) => {
    const other =
      "b: bond0 bond=active-backup 10.0.0.2/24; e0 on=x master=bond0 active; e1 on=y master=bond0 backup";
    const site = observed(
      XOR,
      `e0 on=x; e1 on=y; bond0 10.0.0.1/24 ${words}; route 10.0.0.2 via 10.0.0.255`,
      other,
    );
    expect(walkPacket(walkIn(site), { host: 0, source: null, destination: ip("10.0.0.2") }).end).toEqual(
      expected,
    );
  });
});

describe("A frame for a guest whose broadcasts echo", () => {
  const HYPERVISOR = "br0 bridge; bond0 bond=balance-rr master=br0; e0 master=bond0; tap master=br0";
  const [SWITCH, UP] = ["1 q in, 1 p0", "0 e0 in bridged forked, 0 bond0 in, 0 tap echoed"];
  const [WAY, FORK] = [`${SWITCH}, ${UP}`, "1 p0 in, 1 p1"];
  const [from, to] = [legOf(8, "e0", 8), legOf(9, "e0", 9)];

  it.each<[string, string, string[], Partial<SpreadFrame>, string | undefined]>([
    ["", WAY, [FORK], {}, "lost"],
    ["", WAY, [FORK], { kind: "arp-request" }, undefined],
    ["", WAY, [FORK], { kind: "broadcast" }, undefined],
    ["", WAY, [FORK], { kind: "packet" }, "unknown"],
    ["", WAY, [FORK], { from: { ...from, host: 1 } }, "unknown"],
    ["", WAY, [FORK], { to: { ...to, host: 0 } }, "unknown"],
    ["", "0 tap echoed", [], { from: { ...from, host: 0 } }, undefined],
    ["", "0 tap echoed, 1 p in, 1 tap echoed", [], { from: { ...from, host: 0 } }, "unknown"],
    ["", "0 tap in echoed, 0 e0 bridged", [], {}, undefined],
    ["", UP, [FORK], {}, "unknown"],
    ["", WAY.replace("in bridged", "bridged"), [], {}, "unknown"],
    ["", WAY.replace("bridged", "spread"), [FORK], {}, "unknown"],
    ["", `${SWITCH} echoed, 0 e0 in bridged`, [], {}, "unknown"],
    ["", WAY, [FORK, ""], {}, "unknown"],
    ["", WAY, [`${FORK} spread`], {}, "unknown"],
    ["", WAY, [`${FORK} forked`], {}, "unknown"],
    ["", WAY, [`${FORK}, 2 p in, 2 q`], {}, "lost"],
    ["", WAY, [`${FORK}, 2 p in, 2 q, 3 p in, 3 q`], {}, "unknown"],
    ["e0 master=", WAY, [FORK], {}, "unknown"],
    ["bond0 master=", WAY, [FORK], {}, "unknown"],
    ["bond0 bond=802.3ad", WAY, [FORK], {}, "unknown"],
    ["br0 bridge.ageing_time=0", WAY, [FORK], {}, "unknown"],
    ["fdb 9 dev=tap master=br0 permanent", WAY, [FORK], {}, "unknown"],
  ])(
    "is lost only if the echo is sure to come first: `%s`, path `%s`, forks %j, %j",
    (text, way, forks, ...[more, expected]) => {
      const ends = [along(pathOf(way, ...forks)), { kind: "arp-reply", from, to, ...more }] as const;
      expect(findEchoLoss(walkIn(observed(HYPERVISOR, text)), ...ends)?.kind).toEqual(expected);
      expect(findEchoLoss(walkIn(fleet(HYPERVISOR, text)), ...ends)).toBeNull();
    },
  );

  it.each<[number, boolean, string[], boolean]>([
    [8, true, ["sender", "other"], true],
    [8, false, ["sender"], false],
    [8, true, ["other"], false],
    [8, true, ["sender", "guest"], false],
    [0, true, ["guest", "other again"], true],
    [0, true, ["guest", "guest again"], false],
  ])(
    "from host %i, if the guest has spoken (%s) and %j have asked, is sure to pass: %s",
    (host, hasSpoken, askers, expected) => {
      const [walk, domain] = [walkIn(observed(HYPERVISOR)), along(pathOf("0 tap echoed"))];
      const legs = new Map([
        ["sender", { ...from, host }],
        ["guest", to],
        ["other", legOf(7, "e0", 7)],
      ]);
      if (hasSpoken) sendUnicast(walk, domain, to, from.mac);
      for (const [name = "", again] of askers.map((asker) => asker.split(" ")))
        walk.announcements.push({
          domain,
          from: sure(legs.get(name)),
          ip: UNSPECIFIED,
          isRepeated: again !== undefined,
          withheldBy: [],
        });
      expect([
        findEchoLoss(walk, domain, { kind: "packet", from: sure(legs.get("sender")), to }) === null,
        walk.findings.has("echoed"),
      ]).toEqual([expected, expected]);
    },
  );
});

const SPLIT =
  "bond0 bond=active-backup 10.0.0.1/24; e0 on=x master=bond0; e1 on=y master=bond0; b: e0 on=x 10.0.0.2/24; c: e0 on=y 10.0.0.3/24";

it.each([
  ["", "b 10.0.0.1", "unknown"],
  ["", "b 10.0.0.3", "lost"],
  ["", "b 10.0.0.9", "lost"],
  ["lease e0 wired", "b 10.0.0.9", "lost"],
  ["lease e0 wired; a: lease bond0 wired", "b 10.0.0.9", "unknown"],
  ["d: e0 on=x 10.0.0.1/24", "b 10.0.0.1", "unknown"],
])("Around a bond on two segments, with `%s`, the flow `%s` is %s", (text, flow, expected) => {
  expect(trace(fleet(SPLIT, text), flow).verdicts).toEqual([expected]);
});

it.each([
  ["", "delivered"],
  ["t other=batadv master=e0", "unknown"],
])("Beside a mesh, a second owner of an address with `%s` leaves a flow %s", (text, expected) => {
  expect(
    trace(
      fleet(
        PAIR,
        "s: br0 bridge; p on=lan master=br0; t other=batadv master=br0; c: e0 bridge 10.0.0.2/24",
        text,
      ),
      "a 10.0.0.2",
    ).verdict,
  ).toEqual(expected);
});

it("Following the cables changes only the reason of the unknown hop", () => {
  const site = (text: string) => observed(SPLIT, "a: bond0 bond=balance-rr", text);
  expect(trace(site(""), "a 10.0.0.2").hops.map(({ why }) => why.includes("unreliable"))).toEqual([
    false,
    true,
  ]);
  expect(trace(site("b: issue script; sysctl ip_forward=0"), "a 10.0.0.2")).toMatchObject({
    verdicts: ["unknown"],
    reasons: [expect.stringContaining("lead to ports that differ")],
  });
  expect(trace(site("b: chain ip input drop"), "a 10.0.0.2").verdicts).toEqual(["lost"]);
});
