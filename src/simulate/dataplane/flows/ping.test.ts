import { describe, expect, it } from "vitest";
import { hostId, IPV6_NOT_READ } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { changeHost, fleet, sure } from "../../../../test/builders/fleet-text.js";
import {
  compiled,
  ending,
  linkOn,
  PAIR,
  ROUTED,
  ROUTED6,
  trace,
  walkIn,
  worldOf,
} from "../../../../test/builders/walk-builder.js";
import type { Question } from "../walk/asked.js";
import {
  evaluateExits,
  evaluateFlow,
  type FlowKey,
  type FlowResult,
  isFilteredOut,
  sortVerdicts,
  walkFlow,
} from "./flow.js";
import { walkToHost } from "./host-flow.js";
import { familiesWithFlows } from "./matrix.js";
import { walkPing } from "./ping.js";
import { dependsOnMark, describeQuestion } from "./question-facts.js";

/** `b` replies past the router that translated the request. */
const BYPASS = `${ROUTED}; b: e1 on=left; route 10.0.1.2 dev e1; sysctl conf.all.arp_ignore=1; r: -t nat -A PREROUTING`;
const ACK = "-p tcp -m tcp --tcp-flags SYN,ACK ACK";
const MAYBE = "-m time --timestart 10:00:00";
const CHANCE = "-m statistic --mode random --probability 0.5";

it.each([
  [`${BYPASS} -j DNAT --to-destination 10.0.2.2`, "10.0.1.1", "delivered"],
  [
    `${BYPASS} -j DNAT --to-destination 10.0.2.2`,
    "10.0.1.1 udp",
    "lost-reply at a e0: the reply from `10.0.2.2` does not match the request to `10.0.1.1`: NAT was not reversed",
  ],
  [
    `${BYPASS} -p udp -j DNAT --to-destination :81`,
    "10.0.2.2 udp",
    "lost-reply at a e0: the reply from `10.0.2.2` does not match the request to `10.0.2.2`: NAT was not reversed",
  ],
  [
    `${BYPASS} -j ACCEPT; -t nat -A POSTROUTING -p udp -j SNAT --to-source :81`,
    "10.0.2.2 udp",
    "lost-reply at a e0: the reply from `10.0.2.2` does not match the request to `10.0.2.2`: NAT was not reversed",
  ],
  [
    `${ROUTED}; -A FORWARD ${ACK} -j DROP`,
    "10.0.2.2 tcp",
    "lost at r e1: `tcp 10.0.1.2:45678 > 10.0.2.2:80` is dropped (ack)",
  ],
  [
    `${ROUTED}; -t mangle -A PREROUTING ${ACK} -j MARK --set-mark 1; rule 5 mark=1 unmodelled`,
    "10.0.2.2 tcp",
    "unknown at r e0: rule 5 is not modelled: `goto 9`",
  ],
  [
    `${ROUTED}; -t nat -A POSTROUTING -j MASQUERADE; -t raw -A PREROUTING ${ACK} -j NOTRACK`,
    "10.0.2.2 tcp",
    "lost at b e0: the addresses or ports of the handshake's ACK do not match its SYN",
  ],
  [
    `${ROUTED}; -t mangle -A PREROUTING ${ACK} -j MARK --set-mark 1; rule 5 mark=1 table=7; route local default dev lo table 7`,
    "10.0.2.2 tcp",
    "lost at r e0: the addresses or ports of the handshake's ACK do not match its SYN",
  ],
  [
    `${ROUTED}; route 10.0.1.2 via 10.0.2.3; s: e0 on=right 10.0.2.3/24; route default via 10.0.2.1; sysctl ip_forward=1`,
    "10.0.2.2",
    "loop",
  ],
  [`${ROUTED}; b: sysctl icmp_echo_ignore_all=1`, "10.0.2.2 tcp", "delivered"],
  [`${ROUTED}; cni0 bridge 10.42.0.1/24; sysctl icmp_echo_ignore_all=1`, "10.42.0.5", "delivered"],
  [ROUTED6, "fd01::", "delivered"],
  [ROUTED6, "fd01:: udp", "delivered"],
  [ROUTED6, "fd01:: tcp", "lost-reply at r: the anycast address of a subnet's routers accepts no TCP"],
  [`${ROUTED6}; a: chain ip input accept; rule 5 from=fd01::2/128 blackhole`, "fd02::2 tcp", "delivered"],
])("An exchange needs a matching reply, and TCP a matching ACK (%#)", (text, to, expected) => {
  expect(ending(trace(fleet(text), `a ${to}`))).toEqual(expected);
});

it("A ping that NAT redirects has its endpoint, and a finding if the reply is not translated", () => {
  const { endpoints, findings } = trace(fleet(`${BYPASS} -j DNAT --to-destination 10.0.2.2`), "a 10.0.1.1");
  expect([endpoints, findings]).toEqual([["10.0.2.2"], [expect.stringContaining("ping accepts this")]]);
});

it("A router pings its own anycast address, without a finding", () => {
  expect(trace(fleet(ROUTED6), "r fd01::")).toMatchObject({ verdicts: ["delivered"], findings: [] });
});

it("Each ping of a walk is a new connection", () => {
  const walk = walkIn(fleet(PAIR, "b: -A INPUT -m conntrack --ctstate ESTABLISHED -j DROP"));
  expect([1, 2].map(() => walkPing(walk, { host: 0, to: ip("10.0.0.2") }).verdict)).toEqual([
    "delivered",
    "delivered",
  ]);
});

it("An ACK is sent as a request, and left out of the trace if it arrives", () => {
  const hopsWith = (text: string) => trace(fleet(PAIR, text), "a 10.0.0.2 tcp").hops;
  expect(hopsWith("chain ip input accept")).toEqual(hopsWith(""));
  expect(hopsWith(`-A OUTPUT ${ACK} -j DROP`).at(-1)?.filter?.carrying).toBe("request");
});

it.each<[string, string, Partial<FlowKey>, Partial<FlowResult>]>([
  ["", "a 10.0.2.2", {}, {}],
  ["", "a 10.0.2.2 tcp", {}, { port: { protocol: "tcp", number: 80 } }],
  ["", "a 10.0.2.2", { size: 100 }, { size: 100, bytes: 100 }],
  [
    "-t nat -A PREROUTING -p udp -j DNAT --to-destination :81",
    "a 10.0.2.2 udp",
    {},
    { port: { protocol: "udp", number: 80 }, endpoints: ["10.0.2.2:81"] },
  ],
  ["cni0 bridge 10.42.0.1/24", "10.42.0.5@r 10.0.2.2", {}, { pod: "10.42.0.5" }],
  ["issue script", "a 10.0.2.2", {}, { reasons: ["r: script"] }],
  [
    "unread-filter",
    "a 10.0.2.2",
    {},
    { reasons: ["r: unread"], routing: "delivered", filters: [hostId("r")] },
  ],
])("With `%s`, the result of `%s` and %j has only the optional fields %j", (text, flow, more, expected) => {
  const always = ["from", "to", "verdict", "verdicts", "path", "back", "paths", "backs", "hops", "findings"];
  const fields = Object.entries(trace(fleet(ROUTED, text), flow, more)).filter(
    ([key]) => !always.includes(key),
  );
  expect(Object.fromEntries(fields)).toStrictEqual(expected);
});

it.each([
  ["", "delivered", "b", false],
  ["chain ip forward accept", "delivered", "b", false],
  ["e1 down", "lost", "r", false],
  ["a: e0 10.0.2.2/32", "delivered", "self", false],
  ["a: rule 5 blackhole", "lost", "self", false],
  ["-A FORWARD -j DROP", "lost", "self", true],
  ["-A FORWARD -i e1 -j DROP", "lost-reply", "b", false],
  [`-A FORWARD -i e0 ${CHANCE} -j DROP`, "delivered,lost", "b,self", true],
  [`-A FORWARD -i e0 ${MAYBE} -j DROP`, "unknown", "b", false],
  [`-A FORWARD ${MAYBE} -j DROP; b: -A INPUT -j DROP`, "lost", "self", true],
  [`-A FORWARD ${MAYBE} -j DROP; b: issue script`, "unknown", "r", false],
  [`-t mangle -A PREROUTING -i e0 ${MAYBE} -j MARK --set-mark 1`, "delivered", "b", false],
  [
    `-t mangle -A PREROUTING -i e0 ${MAYBE} -j MARK --set-mark 1; rule 5 mark=1 blackhole`,
    "unknown",
    "b,r",
    false,
  ],
])("With `%s`, a flow is %s, ends at %s, and is filtered out: %s", (text, ...expected) => {
  const [world, key] = [worldOf(fleet(ROUTED, text)), { host: 0, to: ip("10.0.2.2") }];
  expect([
    evaluateFlow(world, key, false).verdicts.join(),
    evaluateExits(world, key).join(),
    isFilteredOut(world, key),
  ]).toEqual(expected);
});

it("Of several unknown outcomes, the one whose routing is worst is shown", () => {
  const world = worldOf(
    fleet(ROUTED, "unread-filter"),
    fleet(ROUTED, "unread-filter; route blackhole 10.0.2.2"),
  );
  expect(trace(world, "a 10.0.2.2")).toMatchObject({
    verdicts: ["unknown"],
    routing: "lost",
    path: ["r"],
    paths: [["r", "b"], ["r"]],
  });
});

it.each([
  ["route default dev e0", "delivered"],
  ["", "lost at a: no route to the destination, so kube-proxy never sees a packet for `10.43.0.1`"],
  ["issue script", "unknown at a: script"],
])("A Service address needs only a route: `%s`", (text, expected) => {
  expect(ending(trace(fleet(PAIR, text), "a 10.43.0.1", { isService: true }))).toEqual(expected);
});

describe("A flow that follows a host", () => {
  const follows = { host: hostId("b"), addresses: ["10.0.0.6", "10.0.0.7", "10.0.0.8"].map(ip) };
  const BOTH = "b: e0 10.0.0.7/24 10.0.0.8/24; a:";

  it.each([
    ["", "lost 10.0.0.9"],
    ["c: e0 on=lan 10.0.0.9/24", "lost 10.0.0.9"],
    [BOTH, "delivered 10.0.0.7"],
    [`${BOTH} route blackhole 10.0.0.7`, "delivered 10.0.0.8"],
    [`${BOTH} rule 5 blackhole`, "lost 10.0.0.8"],
    [`${BOTH} rule 5 to=10.0.0.7/32 unmodelled`, "delivered 10.0.0.8"],
    [`${BOTH} rule 5 to=10.0.0.7/32 unmodelled; rule 6 blackhole`, "unknown 10.0.0.7"],
  ])("with `%s` is %s", (text, expected) => {
    const walk = walkIn(fleet(PAIR, text));
    const { verdict, to } = walkFlow(walk, { host: 0, to: ip("10.0.0.9"), follows });
    expect([`${verdict} ${formatIp(sure(to))}`, walk.isImpossible, walk.hops?.[0]?.host]).toEqual([
      expected,
      false,
      "a",
    ]);
  });

  it("is impossible if any attempt is, and stays untraced", () => {
    const walk = { ...walkIn(fleet(PAIR, BOTH)), hops: null };
    walkToHost(walk, { to: ip("10.0.0.9"), follows }, (attempt, address) => {
      attempt.isImpossible = address === ip("10.0.0.7");
      return { verdict: "lost", path: [] };
    });
    expect([walk.isImpossible, walk.hops]).toEqual([true, null]);
  });
});

it.each([
  ["fd00::1/64", [], 2],
  ["fe80::1/64", [], 1],
  ["fd00::1/64", [IPV6_NOT_READ], 1],
])("A host with %s and the issues %j gives flows in %i families", (address, unmodelled, count) => {
  const site = buildSnapshot({ a: { links: { e0: { ipv6: [address] } } }, b: {} });
  expect(
    familiesWithFlows(changeHost(site, "a", ({ ipv6 }) => ({ ipv6: { ...sure(ipv6), unmodelled } }))),
  ).toHaveLength(count);
});

describe("A question to a router's unread firewall", () => {
  function asked(text: string, more: Partial<Question> = {}): Question {
    const state = compiled("e0 10.0.1.1/24; e1 10.0.2.1/24; e2; route default dev e1", text);
    const packet = { source: ip("10.0.1.2"), destination: ip("10.9.0.255"), nextHop: ip("10.5.0.2") };
    const links = { incoming: linkOn(state), outgoing: linkOn(state, "e1"), ports: [] };
    return {
      host: 0,
      state,
      hook: "forward",
      carrying: "request",
      ...packet,
      ...links,
      offered: null,
      isTranslated: false,
      reason: "",
      ...more,
    };
  }

  it.each([
    ["", "route 10.9.0.0/16 via 10.0.2.9", true],
    ["", "e1 10.9.0.1/16,noprefixroute", true],
    ["", "e1 10.5.0.1/24", false],
    ["", "route 10.9.0.0/16 dev e2", false],
    ["", "route 10.9.0.0/16 dev e1 src 10.0.1.1", false],
    ["e2 10.7.0.1/24; route 10.9.0.0/16 dev e2", "e2 10.7.0.2/24; route 10.9.0.0/16 dev e2", false],
    ["", "rule 5 blackhole", false],
    ["rule -1 blackhole", "rule -1 blackhole; e2 10.9.0.255/32", false],
    ["rule -1 blackhole", "rule -1 blackhole; e2 10.9.0.1/24", false],
    ["rule -1 blackhole; e0 10.9.0.255/32", "rule -1 blackhole; e2 10.9.0.255/32", false],
  ])("is the same with `%s` and with `%s`: %s", (one, other, expected) => {
    expect(describeQuestion(asked(one)) === describeQuestion(asked(other))).toEqual(expected);
  });

  it.each<[string, Question["hook"], boolean]>([
    ["rule 5 mark=1 blackhole; rule 6 mark=2", "forward", true],
    ["rule 5 mark=1 table=7; route default dev e2 table 7", "forward", true],
    ["rule 5 mark=1", "forward", false],
    ["rule 5 mark=1 blackhole", "own", false],
    ["rule 5 mark=1 blackhole", "bridge", false],
  ])("with `%s` at %s depends on a mark: %s", (text, hook, expected) => {
    expect(dependsOnMark(asked(text, { hook }))).toEqual(expected);
  });
});

it("A socket refuses a reply to another address of its host, which ping accepts", () => {
  const site = fleet(
    `${BYPASS} -j ACCEPT; -t nat -A POSTROUTING -j SNAT --to-source 10.0.1.7; a: e0 10.0.1.7/24; b: route 10.0.1.7 dev e1`,
  );
  expect(trace(site, "a 10.0.2.2 udp").verdict).toBe("lost-reply");
  expect(trace(site, "a 10.0.2.2")).toMatchObject({ verdict: "delivered", findings: [] });
});

it.each(["10.0.1.2", "10.0.1.3"])("A pod's ping fails if its reply ends at the host with %s", (address) => {
  const site = fleet(
    `${BYPASS} -j ACCEPT; -t nat -A POSTROUTING -j SNAT --to-source ${address}`,
    "b: route 10.0.1.3 dev e1; c: e0 on=left 10.0.1.3/24; a: cni0 bridge 10.42.0.1/24; sysctl ip_forward=1",
  );
  expect(trace(site, "10.42.0.5@a 10.0.2.2")).toMatchObject({
    verdict: "lost-reply",
    back: [address.endsWith("2") ? "a" : "c"],
  });
});

it("Equal lists of verdicts are one value", () => {
  expect(sortVerdicts(["lost", "delivered", "lost"])).toBe(sortVerdicts(["delivered", "lost"]));
});
