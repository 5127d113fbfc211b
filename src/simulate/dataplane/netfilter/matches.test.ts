import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import {
  ask,
  filtersOf,
  type RulesSketch,
  routedIpv6,
  saved,
  twoRouters,
  withRules,
} from "../../../../test/builders/firewall-builder.js";
import { buildHost, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { findCandidates } from "./candidates.js";

const VERDICTS: Readonly<Record<string, string>> = {
  delivered: "-",
  lost: "request",
  "lost-reply": "reply",
  unknown: "?",
};

/** What `r` drops of a ping, of TCP to port 80 and of UDP to port 53, from `a` to `b`. */
function dropped(r: RulesSketch, isIpv6 = false): string {
  const snapshot = isIpv6 ? routedIpv6({ r }) : withRules(twoRouters(), { r });
  return ["", " tcp 80", " udp 53"]
    .map((port) =>
      ask(snapshot, `a ${isIpv6 ? "fd00:2::2" : "10.0.2.2"}${port}`).verdicts.map((each) => VERDICTS[each]),
    )
    .join(" ");
}
const [NONE, REQUESTS, REPLIES] = ["- - -", "request request request", "reply reply reply"];

function nft(
  chain: { readonly family: string; readonly hook: string; readonly dev?: string },
  ...expr: readonly unknown[]
): RulesSketch {
  const { family } = chain;
  const nftables = [
    { table: { family, name: "t" } },
    { chain: { ...chain, table: "t", name: "c", type: "filter", prio: 0, policy: "accept" } },
    { rule: { family, table: "t", chain: "c", handle: 2, expr: [...expr, { drop: null }] } },
  ];
  return { "nft.json": JSON.stringify({ nftables }) };
}
const is = (left: unknown, right: unknown, op = "==") => ({ match: { op, left, right } });
const meta = (key: string) => ({ meta: { key } });
const field = (protocol: string, name: string) => ({ payload: { protocol, field: name } });

describe.each([false, true])("With IPv6 %s, a router", (isIpv6) => {
  const [a, b] = isIpv6 ? ["fd00:1::2", "fd00:2::2"] : ["10.0.1.2", "10.0.2.2"];
  const icmp = isIpv6 ? "-p ipv6-icmp -m icmp6 --icmpv6-type" : "-p icmp -m icmp --icmp-type";

  it.each([
    [`-s ${a}`, REQUESTS],
    [`! -d ${b}`, REPLIES],
    ["-o e0", REPLIES],
    ["-p udp --sport 53", "- - reply"],
    ["-p tcp -m multiport --ports 80,443", "- request -"],
    ["-p tcp -m multiport ! --dports 80,443", "- reply -"],
    ["-p tcp --tcp-flags SYN,ACK SYN,ACK", "- reply -"],
    [`${icmp} ${isIpv6 ? 128 : 8}/0`, "request - -"],
    [`${icmp} ${isIpv6 ? 129 : 0}`, "reply - -"],
    ["-m conntrack --ctstate NEW -i e1", NONE],
    ["-m conntrack --ctstate ESTABLISHED", REPLIES],
    ["-m conntrack --ctstate RELATED,UNTRACKED,SNAT,DNAT", NONE],
    ["-m conntrack --ctdir REPLY", REPLIES],
    ["-m conntrack --ctstatus SEEN_REPLY", REPLIES],
    ["-m conntrack --ctstatus ASSURED", "- request -"],
    [`-i e1 -m conntrack --ctorigsrc ${a} --ctorigdst ${b} --ctreplsrc ${b} --ctrepldst ${a}`, REPLIES],
    ["-m pkttype --pkt-type multicast", NONE],
    ["-m mac --mac-source 02:00:00:00:01:01", REPLIES],
    ["-m addrtype --dst-type LOCAL", NONE],
    ["-m addrtype --src-type UNICAST", REQUESTS],
  ])("that drops `%s` loses: %s", (match, expected) => {
    expect(dropped([`-A FORWARD ${match} -j DROP`], isIpv6)).toBe(expected);
  });

  it.each([
    ["-t raw -A PREROUTING -p udp -j CT --notrack", "-m conntrack --ctstate UNTRACKED", "- - request"],
    ["-t mangle -A PREROUTING -i e0 -j MARK --set-mark 5", "-i e1 -m mark --mark 5", NONE],
    ["-t mangle -A PREROUTING -i e0 -j CONNMARK --set-mark 5", "-i e1 -m connmark --mark 4/4", REPLIES],
    ["-t nat -A POSTROUTING -j MASQUERADE", `-d ${a} -m conntrack --ctstate SNAT`, REPLIES],
    [
      "-t nat -A POSTROUTING -p udp -j MASQUERADE --to-ports 100-200",
      "-m conntrack --ctrepldstport 100",
      "- - reply",
    ],
    [
      "-t nat -A POSTROUTING -p udp -j MASQUERADE --to-ports 100-45678",
      "-m conntrack --ctrepldstport 100",
      NONE,
    ],
    [`-t nat -A PREROUTING -j DNAT --to-destination ${b}`, "-m conntrack --ctstate DNAT", NONE],
    [
      "-t nat -A PREROUTING -p tcp -j DNAT --to-destination :81-82",
      "-p tcp --dport 82 -m conntrack --ctstate DNAT",
      "- -,request -",
    ],
    ["-t nat -A PREROUTING -p tcp -j DNAT --to-destination :80-82", "-p tcp --dport 82", NONE],
    ["-t nat -A PREROUTING -p tcp -j REDIRECT", "-i e0", "request - request"],
    ["-t mangle -A PREROUTING -m rpfilter -j MARK --set-mark 1", "-m mark ! --mark 1", NONE],
  ])("with `%s` that drops `%s` loses: %s", (rule, match, expected) => {
    expect(dropped([rule, `-A FORWARD ${match} -j DROP`], isIpv6)).toBe(expected);
  });

  const fib = (result: string, ...flags: readonly string[]) => ({ fib: { result, flags } });
  const [port, length] = [field("tcp", "dport"), meta("length")];
  const mark = (value: unknown) => ({ mangle: { key: meta("mark"), value } });

  it.each<[string, readonly unknown[], string]>([
    ["the way back", [is(fib("oifname", "saddr"), "e0")], REQUESTS],
    ["the way on", [is(fib("oifname", "daddr"), "e0")], REPLIES],
    ["a way on by the incoming link", [is(fib("oif", "daddr", "iif"), true)], NONE],
    ["no way back by the incoming link", [is(fib("oif", "saddr", "iif"), false)], NONE],
    ["the type of an address", [is(fib("type", "daddr", "iif"), "unicast")], REQUESTS],
    ["a port that is not in a set", [is(port, { set: [22, 80] }, "!=")], "- reply -"],
    ["a pair", [is({ concat: [meta("iifname"), port] }, { set: [{ concat: ["e0", 80] }] })], "- request -"],
    [
      "a pair with an unknown part",
      [is({ concat: [length, port] }, { set: [{ concat: [60, 80] }] })],
      "- ? -",
    ],
    ["an unknown that a later test makes irrelevant", [is(length, 1), is(port, 22)], NONE],
    [
      "a mapped mark",
      [mark({ map: { key: port, data: { set: [[80, 7]] } } }), is(meta("mark"), 7)],
      "- request -",
    ],
    ["a mark that no map has", [mark({ map: { key: port, data: { set: [[22, 7]] } } })], NONE],
    ["a shifted mark", [mark(6), is({ "<<": [{ ">>": [meta("mark"), 2] }, 1] }, 2)], REQUESTS],
    [
      "a random number",
      [is({ numgen: { mode: "random", mod: 2, offset: 5 } }, 6), is(field("udp", "dport"), 53)],
      "- - -,request",
    ],
  ])("whose nft rule drops %s", (_, expr, expected) => {
    expect(dropped(nft({ family: "inet", hook: "forward" }, ...expr), isIpv6)).toBe(expected);
  });
});

it.each([
  ["hash:ip", "10.0.1.2", "dst", REPLIES],
  ["hash:net", "10.0.0.0/8\nadd s 10.0.1.0/24 nomatch", "src", REPLIES],
  ["hash:ip,port", "10.0.2.2,udp:53", "dst,dst", "- - request"],
  ["hash:ip,port", "10.0.2.2,udp:53", "src", NONE],
  ["hash:ip,port", "10.0.2.2,icmp:8/0", "dst,dst", "request - -"],
  ["hash:net,iface", "10.0.0.0/8,e0", "src,src", REQUESTS],
  ["hash:net,iface", "10.0.0.0/8,e0", "src,dst", REPLIES],
  ["bitmap:port range 0-100", "80", "src", "- reply -"],
  ["list:set", "empty\nadd s full", "src", REPLIES],
  ["hash:ip,mark", "10.0.1.2,1", "src,src", "? ? ?"],
])("An ipset `%s` with %j, matched by `%s`, drops: %s", (type, entry, sides, expected) => {
  const sets = `create empty hash:ip\ncreate full hash:ip\nadd full 10.0.2.2\ncreate s ${type}\nadd s ${entry}\n`;
  expect(
    dropped({
      "ipset.txt": sets,
      "iptables-nft.txt": saved([`-A FORWARD -m set --match-set s ${sides} -j DROP`]),
    }),
  ).toBe(expected);
});

describe("A hook that sees frames", () => {
  const end = (on: string, last: number): HostSketch => ({
    links: { e0: { on, addresses: [`10.0.0.${last}/24`] } },
  });
  const br0 = { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.0.0.3/24"] } as const;
  const bridged = {
    a: end("left", 1),
    b: end("right", 2),
    r: { links: { br0, e0: { on: "left", master: "br0" }, e1: { on: "right", master: "br0" } } },
  };
  const ofIp = is(field("ip", "protocol"), "icmp");
  const through = (r: RulesSketch): string =>
    ["a 10.0.0.2", "a 10.0.0.3"]
      .map((flow) => VERDICTS[ask(withRules(bridged, { r }), flow).verdict])
      .join(" ");

  it.each([
    ["bridge", "prerouting", "iifname", "request request"],
    ["bridge", "input", "iifname", "- request"],
    ["bridge", "forward", "iifname", "request -"],
    ["bridge", "forward", "oifname", "reply -"],
    ["bridge", "output", "oifname", "- reply"],
    ["bridge", "postrouting", "oifname", "reply reply"],
    ["netdev", "ingress", "iifname", "request request"],
    ["netdev", "egress", "oifname", "reply reply"],
  ])("at %s %s, with %s e0, drops of pings through and to the bridge: %s", (family, hook, key, expected) => {
    const chain = { family, hook, ...(family === "netdev" && { dev: "e0" }) };
    expect(through(nft(chain, is(meta(key), "e0"), ofIp))).toBe(expected);
    expect(through(nft(chain, is(meta(key), "e0"), is(field("ether", "type"), "arp")))).toBe(
      expected.replace(/\w+/g, "?"),
    );
  });

  it.each([
    ["PREROUTING -i br0", 1, "request request"],
    ["PREROUTING -i br0", 0, "- request"],
    ["PREROUTING -i br0", null, "? request"],
    ["FORWARD -i br0 -o br0", 1, "request -"],
    ["POSTROUTING -m physdev --physdev-out e0", 1, "reply -"],
    ["POSTROUTING -o br0", 0, "- reply"],
    ["INPUT -m physdev --physdev-in e0", 1, "- request"],
  ])("at `%s`, with bridge-nf-call %s, drops: %s", (rule, calls, expected) => {
    const sysctl = calls === null ? null : `net.bridge.bridge-nf-call-iptables = ${calls}\n`;
    expect(
      through({ "iptables-nft.txt": saved([`-t mangle -A ${rule} -j DROP`]), "bridge.txt": sysctl }),
    ).toBe(expected);
  });

  it.each([
    ["v", "lost"],
    ["e0", "lost"],
    ["e1", "delivered"],
  ])("on `%s` leaves a ping to a VLAN of `e0` %s", (dev, verdict) => {
    const host = (last: number): HostSketch => ({
      links: {
        e0: { on: "lan" },
        e1: {},
        v: { type: { kind: "vlan", id: 5, lower: linkName("e0") }, addresses: [`10.0.0.${last}/24`] },
      },
    });
    const b = nft({ family: "netdev", hook: "ingress", dev }, ofIp);
    expect(ask(withRules({ a: host(1), b: host(2) }, { b }), "a 10.0.0.2").verdict).toBe(verdict);
  });
});

it.each([
  [
    "-t mangle -A FORWARD -j CONNMARK --set-mark 1",
    "-t mangle -A FORWARD -m connmark ! --mark 1 -j DROP",
    "delivered,lost",
  ],
  [
    "-t raw -A PREROUTING -j CT --notrack",
    "-t raw -A PREROUTING -m conntrack --ctstate UNTRACKED -j DROP",
    "delivered,lost",
  ],
  [
    "-t nat -A PREROUTING -j DNAT --to-destination 10.0.2.2",
    "-t nat -A PREROUTING -j DNAT --to-destination 10.0.2.9",
    "delivered,lost",
  ],
  [
    "-A FORWARD -i e1 -j SET --add-set s src",
    "-A FORWARD -i e1 -m set --match-set s src -j DROP",
    "delivered,unknown",
  ],
])("Two backends with `%s` and `%s` run in either order", (one, other, verdicts) => {
  for (const [first = "", second = ""] of [
    [one, other],
    [other, one],
  ]) {
    const r = {
      "iptables-nft.txt": saved([first]),
      "iptables-legacy.txt": saved([second]),
      "ipset.txt": "create s hash:ip\n",
    };
    expect(ask(withRules(twoRouters(), { r }), "a 10.0.2.2").verdicts.join()).toBe(verdicts);
  }
});

it.each([
  ["-A FORWARD -j a; -A FORWARD -j DROP; -A a -j RETURN; -A a -j ACCEPT", REQUESTS],
  ["-A FORWARD -g a; -A FORWARD -j DROP; -A a -p udp -j DROP", "- - request"],
  ["-A FORWARD -j a; -A FORWARD -p udp -j DROP; -A a -g b; -A a -j DROP; -A b -j RETURN", "- - request"],
  ["-A FORWARD -m conntrack --ctstatus CONFIRMED -j DROP", REPLIES],
  ["-A FORWARD -m time --weekdays Mon -j REJECT; -A FORWARD -p udp -j DROP", "? ? request"],
  [
    "-A FORWARD -m time --weekdays Mon -j MARK --set-mark 1; -A FORWARD -p udp -m mark --mark 1 -j DROP",
    "- - ?",
  ],
])("The chains `%s` drop: %s", (rules, expected) => expect(dropped(rules.split("; "))).toBe(expected));

it("A long chain is searched without the rules for other addresses, in its order", () => {
  const matches = [
    "-s 10.0.0.1",
    "-d 10.0.0.9",
    "! -d 10.0.0.9",
    "-d 10.9.0.0/16",
    "-i e0 -s 10.0.0.9",
    "-p tcp",
    "-d 10.0.0.2",
  ];
  const { firewall } = filtersOf(
    buildHost("a", {}),
    matches.map((match) => `-A INPUT ${match} -j DROP`),
  );
  const find = (from: string, to: string) =>
    findCandidates(firewall?.tables[0]?.chain("INPUT")?.rules ?? [], {
      protocol: 6,
      source: ip(from),
      destination: ip(to),
      sourcePort: 1,
      destinationPort: 1,
    }).join("");
  expect([find("10.0.0.1", "10.0.0.2"), find("10.0.0.1", "10.0.0.1"), find("10.0.0.3", "10.0.0.4")]).toEqual([
    "0256",
    "025",
    "25",
  ]);
});
