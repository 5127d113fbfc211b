import { describe, expect, it } from "vitest";
import { type Firewall, linkName, type Snapshot } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import {
  changeFirewall,
  everyWalk,
  linkOn,
  PAIR,
  PAIR6,
  trace,
  walkIn,
  worldOf,
} from "../../../../test/builders/walk-builder.js";
import type { Held, Station } from "../walk/held.js";
import type { Packet } from "../walk/packet.js";
import { stateOf, type Walk } from "../walk/walk.js";
import { type BridgePort, passBridge } from "./bridge.js";
import { crossBridges, findPasses } from "./crossing.js";
import { buildDiscovery, passDiscovery } from "./discovery.js";
import { askAbout } from "./explain.js";
import { hold } from "./hold.js";
import { passHook } from "./hook.js";
import { passLink } from "./link-hooks.js";

const PING: Packet = { source: ip("10.0.0.5"), destination: ip("10.0.0.6"), isError: false };
const BRIDGE = "br0 bridge; e0 master=br0; e1 master=br0";
const HOOKS = ["prerouting", "input", "forward", "output", "postrouting"];
const ALL = [
  ...HOOKS.flatMap((hook) => [`ip ${hook}`, `bridge ${hook}`]),
  "netdev ingress dev=e0",
  "netdev egress dev=e1",
];
const UNKNOWN_RULES = ALL.map((where) => `chain ${where} unknown`).join(";");

/** The hooks at which the packet has met an unknown rule, with their links and `physdev` ports. */
function met({ questions }: Walk): string[] {
  return questions
    .filter(({ reason }) => !reason.includes("ARP"))
    .map(({ reason, incoming, outgoing, ports }) =>
      [reason.split(": ").at(-1), `${incoming?.name ?? ""}>${outgoing?.name ?? ""}`, ...ports].join(" "),
    );
}

/** The way is `IN>OUT`; a port with `+` has the frame tagged. */
function bridged(text: string, way: string, settings: Partial<Firewall> = {}, more: Partial<Held> = {}) {
  return everyWalk(changeFirewall(fleet(BRIDGE, text), "a", settings), (walk) => {
    const held = { ...sure(hold(walk, 0, PING)), ...more };
    const [incoming = null, outgoing = null] = way
      .split(">")
      .map((port) =>
        port === "" ? null : { link: linkOn(held.state, port.slice(0, 2)), isTagged: port.endsWith("+") },
      );
    return {
      result: passBridge(walk, held, { host: 0, bridge: linkOn(held.state, "br0"), incoming, outgoing }),
      walk,
      held,
    };
  });
}

describe("A frame in a bridge", () => {
  const entering = ["netdev ingress e0>", "bridge prerouting e0>", "ip prerouting br0> e0"];
  const leaving = [
    "bridge forward e0>e1",
    "ip forward br0>br0",
    "bridge postrouting >e1",
    "ip postrouting >br0",
    "netdev egress >e1",
  ].map((hook) => `${hook} e0 e1`);
  const diverted = { isDiverted: true, incomingPort: linkName("e0") };

  it.each<[string, Partial<Held>, string[]]>([
    ["e0>e1", {}, ["passed", ...entering, ...leaving]],
    ["e0>", {}, ["local", ...entering, "bridge input e0> e0"]],
    [
      ">e1",
      { incomingPort: linkName("e0") },
      ["passed", "bridge output >e1 e0", "bridge postrouting >e1 e0", "netdev egress >e1 e0"],
    ],
    [">e1", diverted, ["passed", ...leaving]],
  ])("on the way %s with %j meets the hooks in the kernel's order", (way, more, expected) => {
    expect(
      bridged(UNKNOWN_RULES, way, {}, more).flatMap(({ result, walk }) => [result, ...met(walk)]),
    ).toEqual(expected);
  });

  it.each(ALL)("is dropped at %s if its way leads there", (where) => {
    const isDropped = (way: string) => bridged(`chain ${where} drop`, way)[0]?.result === "dropped";
    expect([isDropped("e0>e1"), isDropped("e0>")]).toEqual([
      !/put/.test(where),
      /ingress|prerouting|bridge input/.test(where),
    ]);
  });

  it.each<[string, Partial<Firewall>, string]>([
    ["e0+>e1", {}, "passed"],
    ["e0>e1+", {}, "passed"],
    ["e0+>e1+", { seesTagged: true }, "dropped"],
    ["e0>e1", { seesBridged: false }, "passed"],
    ["e0>e1", { seesBridged: false, filteredBridges: [linkName("br0")] }, "dropped"],
    ["e0>e1", { seesBridged: null }, "passed in doubt,dropped in doubt"],
    ["e0>", { seesBridged: null }, "local"],
  ])("on the way %s with %j, if FORWARD drops it: %s", (way, settings, expected) => {
    const ends = bridged("chain ip forward drop", way, settings);
    expect(
      ends
        .map(({ result, held, walk }) =>
          held.isMacInDoubt && walk.questions.length > 0 ? `${result} in doubt` : result,
        )
        .join(),
    ).toEqual(expected);
  });

  it.each([
    ["e0", "passed", undefined],
    ["e1", "dropped", "hairpin off"],
  ])("that DNAT turns round at `e0`, with hairpin on `%s`, is %s", (port, ...expected) => {
    const [end] = bridged("chain ip input accept", ">e0", { hairpinPorts: [linkName(port)] }, diverted);
    expect([end?.result, end?.walk.hops?.[0]?.rule]).toEqual(expected);
  });
});

it("A path's ports become one pass for each bridge that has rules", () => {
  const text = `${BRIDGE}; br1 bridge; v vlan=5 lower=e2 master=br1; bond0 bond=802.3ad; e2 master=bond0; e3; b: ${BRIDGE}; a:`;
  const walk = walkIn(worldOf(fleet(text), fleet(text, "chain ip input accept")));
  const ports = [
    "1 e0 in",
    "0 e2 in",
    "0 e3 in",
    "0 e0 in tagged",
    "0 e1 out",
    "0 e1 in",
    "0 v out tagged",
  ].map((port) => {
    const [host, link = "", way, tag] = port.split(" ");
    return {
      host: Number(host),
      link: linkName(link),
      isIncoming: way === "in",
      isTagged: tag !== undefined,
      isIsolated: false,
    };
  });
  const named = (port: BridgePort | null) =>
    port === null ? "" : `${port.link.name}${port.isTagged ? "+" : ""}`;
  expect(
    findPasses(walk, ports).map(
      ({ bridge, incoming, outgoing }) => `${bridge.name} ${named(incoming)}>${named(outgoing)}`,
    ),
  ).toEqual(["br0 e0+>e1", "br0 e1>", "br1 >v"]);
});

it.each([
  [0, 7],
  [1, 0],
])("A frame that host 0 has marked crosses a bridge of host %i with the mark %i", (host, mark) => {
  const walk = walkIn(fleet(BRIDGE, "chain ip input accept; b: chain ip input accept", BRIDGE));
  const port = (name: string) => ({ link: linkOn(stateOf(walk, host), name), isTagged: false });
  const passes = [{ host, bridge: port("br0").link, incoming: port("e0"), outgoing: port("e1") }];
  const crossed = crossBridges(walk, {
    packet: PING,
    held: hold(walk, 0, PING, 7),
    sourceMac: macOf(1),
    passes,
  });
  expect(crossed).toMatchObject({ taken: null, marked: { host, mark, sourceMac: macOf(1) } });
});

describe("The hooks of a link", () => {
  const STACK =
    "v vlan=5 lower=bond0; bond0 bond=802.3ad; e0 master=bond0; e1 master=bond0; d dummy master=bond0; e2 master=br0; br0 bridge";
  const passed = (site: Snapshot, name: string) =>
    everyWalk(site, (walk) => {
      const isPassed = passLink(walk, sure(hold(walk, 0, PING)), linkOn(stateOf(walk, 0), name), "ingress");
      return [isPassed, ...new Set(walk.questions.map(({ incoming }) => incoming?.name))].join(" ");
    });

  it.each([
    ["netdev ingress drop dev=e1", "v", ["false"]],
    ["netdev ingress drop dev=d", "v", ["true"]],
    ["netdev ingress drop dev=e2", "v", ["true"]],
    ["netdev ingress drop dev=e2", "br0", ["true"]],
    ["netdev ingress drop", "e0", ["true e0", "false e0"]],
    ["netdev ingress mark", "e0", ["true e0", "true e0"]],
    ["netdev ingress accept", "e0", ["true"]],
    ["ip ingress drop dev=e0", "e0", ["false"]],
    ["arp input drop", "v", ["true v bond0"]],
    ["arp input drop", "lo", ["true"]],
    ["arp output drop", "v", ["true"]],
    ["arp input drop; e9 fd00::1/64", "v", ["true"]],
  ])("with `%s` pass a packet on `%s`, or doubt it: %j", (chain, name, expected) => {
    expect(passed(fleet(STACK, `chain ${chain}`), name)).toEqual(expected);
  });

  it("include the programs on its lower links", () => {
    expect(
      passed(
        changeFirewall(fleet(STACK, "-A INPUT -j DROP"), "a", { programmedLinks: [linkName("e1")] }),
        "v",
      ),
    ).toEqual(["true e1"]);
  });
});

it.each([
  ["cilium_host", "a 10.0.0.9 tcp", "unknown"],
  ["bpfin.cali", "a 10.0.0.9 udp", "unknown"],
  ["other", "a 10.0.0.9 tcp", "lost"],
  ["cilium_host", "a 10.0.0.9", "lost"],
  ["cilium_host", "a 10.0.0.2 tcp", "delivered"],
])("With a program on `%s`, the flow `%s` is %s", (link, flow, expected) => {
  expect(
    trace(
      changeFirewall(fleet(PAIR, "chain ip input accept"), "a", { programmedLinks: [linkName(link)] }),
      flow,
    ).verdict,
  ).toEqual(expected);
});

it.each<[string, Partial<Held>, string[]]>([
  ["e0", {}, ["prerouting", "forward"]],
  ["e0 fd00::1/64", {}, ["prerouting", "input", "forward"]],
  ["e0 fd00::1/64", { type: "neighbour-solicitation" }, []],
  ["-A INPUT -m conntrack --ctstate INVALID -j DROP", {}, []],
])("With `%s` and %j, fragments are unknown at %j", (text, more, expected) => {
  const hooks = (["prerouting", "input", "forward", "output"] as const).filter((hook) => {
    const walk = { ...walkIn(fleet(text, `chain ip ${hook} accept`)), isCut: true };
    passHook(
      walk,
      { ...sure(hold(walk, 0, PING)), ...more },
      { family: "ip", hook, incoming: null, outgoing: null },
    );
    return walk.questions.length > 0;
  });
  expect(hooks).toEqual(expected);
});

it.each<[Station["family"], string, string, Partial<Held>, string]>([
  ["ip", "in", "a quota", {}, "in"],
  ["ip", "out", "ether saddr", {}, "out with MAC"],
  ["ip", "in out", "a quota", { isMacInDoubt: true }, "forward with MAC"],
  ["netdev", "in", "a quota", {}, "bridge"],
])(
  "A question of family %s with the links `%s` about `%s` and %j is: %s",
  (family, links, what, ...[more, expected]) => {
    const walk = walkIn(fleet("e0; chain ip input accept"));
    const held = { ...sure(hold(walk, 0, PING)), sourceMac: macOf(1), ...more };
    const end = (side: string) => (links.includes(side) ? linkOn(held.state) : null);
    askAbout(
      { walk, held, station: { family, hook: "input", incoming: end("in"), outgoing: end("out") } },
      { rule: "r", what },
    );
    const question = sure(walk.questions[0]);
    expect(`${question.hook}${question.seen?.includes(macOf(1)) ? " with MAC" : ""}`).toEqual(expected);
    expect([question.isTranslated, "answer" in question, walk.hops?.[0]?.why]).toEqual([false, false, what]);
  },
);

describe("Neighbour discovery", () => {
  const MARK = "-t mangle -A OUTPUT -j MARK --set-mark 1; e1 fd01::1/64";
  const DETOUR = `${MARK}; rule 5 mark=1 table=7; route default table 7`;

  it.each([
    ["chain ip output drop", "dropped dropped"],
    ["chain ip postrouting drop", "dropped dropped"],
    ["chain netdev egress drop dev=e0", "dropped dropped"],
    ["b: chain ip prerouting drop", "dropped dropped"],
    ["b: -A INPUT -d ff02::1:ff00:2 -j DROP", "dropped passed"],
    [`b: -A INPUT -m mac --mac-source ${macOf(1)} -j DROP`, "dropped dropped"],
    [`${MARK}; b: -A INPUT -m mark --mark 1 -j DROP`, "passed passed"],
    [`${MARK}; rule 5 mark=1 blackhole`, "passed dropped"],
    [`${MARK}; rule 5 mark=1 unmodelled`, "passed unknown"],
    [`${MARK}; rule 5 oif=e0 blackhole`, "passed passed"],
    [`${DETOUR} dev e1`, "passed unknown"],
    [`${DETOUR} via fd00::9 dev e0`, "passed unknown"],
  ])("with `%s` has its solicitation and advertisement %s", (text, expected) => {
    const packets = [
      buildDiscovery(ip("fd00::1"), ip("fd00::2"))[0],
      buildDiscovery(ip("fd00::2"), ip("fd00::1"))[1],
    ];
    const ends = packets.map((packet) => {
      const walk = walkIn(fleet(PAIR6, text));
      const end = (host: number) => ({ host, link: linkOn(stateOf(walk, host)) });
      if (!passDiscovery(walk, packet, { from: end(0), passes: [], to: end(1) })) return "dropped";
      return walk.questions.length > 0 ? "unknown" : "passed";
    });
    expect(ends.join(" ")).toEqual(expected);
    expect(packets.map(({ isError }) => isError)).toEqual([false, false]);
  });
});

it("An advertisement to a link-local address stays on its link despite a mark", () => {
  const walk = walkIn(fleet(PAIR6, "-t mangle -A OUTPUT -j MARK --set-mark 1"));
  const way = { from: { host: 0, link: linkOn(stateOf(walk, 0)) }, passes: [], to: null };
  expect([passDiscovery(walk, buildDiscovery(ip("fe80::2"), ip("fd00::1"))[1], way), walk.questions]).toEqual(
    [true, []],
  );
});

it("A solicitation keeps its mark between two links of one host", () => {
  const walk = walkIn(fleet(PAIR6, "e1; chain ip output mark; -A INPUT -m mark --mark 1 -j DROP"));
  const end = (name: string) => ({ host: 0, link: linkOn(stateOf(walk, 0), name) });
  expect(
    passDiscovery(walk, buildDiscovery(ip("fd00::1"), ip("fd00::2"))[0], {
      from: end("e0"),
      passes: [],
      to: end("e1"),
    }),
  ).toBe(false);
});

it.each([
  ["netdev ingress unknown dev=e0", "ingress", true],
  ["netdev egress unknown dev=e0", "egress", true],
  ["netdev egress unknown dev=e1", "egress", false],
  ["ip ingress unknown dev=e0", "ingress", false],
  ["arp output drop", "egress", true],
  ["arp input drop", "egress", false],
] as const)("The chain `%s` may block ARP on %s: %s", (chain, hook, expected) => {
  const walk = walkIn(fleet("e0", `chain ${chain}`));
  passLink(walk, sure(hold(walk, 0, PING)), linkOn(stateOf(walk, 0)), hook);
  expect(walk.questions.some(({ reason }) => reason.includes("may block ARP"))).toBe(expected);
});

it.each([
  ["e0+>e1", {}],
  ["e0>e1", { seesBridged: false }],
] as const)("A frame on the way %s with %j skips PREROUTING", (way, settings) => {
  expect(bridged("chain ip prerouting drop", way, settings).map(({ result }) => result)).toEqual(["passed"]);
});

it("A frame whose destination a bridge has translated goes up to its host", () => {
  expect(bridged("-t nat -A PREROUTING -j DNAT --to-destination 10.0.0.9", "e0>e1")).toMatchObject([
    { result: "local", held: { isDiverted: true } },
  ]);
});

it("Socket programs leave a reply to a pod alone", () => {
  const site = fleet(
    PAIR,
    "route default via 10.0.0.2; chain ip input accept; b: cni0 bridge 10.42.0.1/24; sysctl ip_forward=1",
  );
  expect(
    trace(
      changeFirewall(site, "a", { programmedLinks: [linkName("cilium_host")] }),
      "10.42.0.5@b 10.0.0.1 udp",
    ).verdict,
  ).toBe("delivered");
});

it("A link's hook drops a packet before PREROUTING", () => {
  expect(
    trace(fleet(PAIR, "b: chain netdev ingress drop dev=e0"), "a 10.0.0.2").hops.at(-1)?.filter?.hook,
  ).toBe("ingress");
});
