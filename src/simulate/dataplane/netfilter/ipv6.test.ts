import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { readSnapshot, renderSnapshot } from "#formats/iproute2/index.js";
import { mapHosts, snapshotIn, treeOf, viewOf, withView } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { ask, filtersOf, routedIpv6, saved, twoNodes } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { toIpv6 } from "../../../../test/netfilter/to-ipv6.js";
import { findRuleFacts } from "../classes/rule-facts.js";
import { buildSnapshotWorld, evaluateFlow } from "../index.js";

const HTTP = "a fd00:2::2 tcp 80";

it("names the rule that drops a solicitation, which a router sends from its link-local address", () => {
  const { verdict, hops } = ask(routedIpv6({ b: ["-A INPUT -s fe80::/10 -j DROP"] }), HTTP);
  expect(verdict).toBe("lost");
  expect(hops.at(-1)?.why).toContain("> ff02::1:ff00:2` is dropped (neighbour-solicitation)");
});

it.each([
  [2, "lost"],
  [3, "delivered"],
])("finds large packets, if ICMPv6 type %i is dropped before a narrow link, %s", (type, verdict) => {
  const narrow = mapHosts(
    routedIpv6({ a: [`-A INPUT -p ipv6-icmp --icmpv6-type ${type} -j DROP`] }),
    (host) => ({
      ...host,
      links: host.links.map((link) => (link.name === "e1" ? { ...link, mtu: 1400 } : link)),
    }),
  );
  const world = buildSnapshotWorld(snapshotIn(narrow, IPV6));
  expect(evaluateFlow(world, { host: 0, to: ip("fd00:2::2"), size: "full" }, false).verdict).toBe(verdict);
});

it("balances a service of IPVS", () => {
  const [service, server] = ["1", "2"].map((n) => `[fd00:000${n}:0000:0000:0000:0000:0000:000${n}]`);
  const r = {
    "ipvs.txt": `IP Virtual Server\nTCP  ${service}:0050 rr\n  -> ${server}:1F90      Masq    1 0 0\n`,
  };
  expect(ask(routedIpv6({ r }), "a fd00:1::1 tcp 80")).toMatchObject({
    verdict: "delivered",
    endpoints: ["[fd00:2::2]:8080"],
  });
});

it.each([
  ["fd00:1::2/127", "lost"],
  ["fd00:1::4/127", "delivered"],
])("looks at all bits of %s in a long set", (member, verdict) => {
  const members = [...Array.from({ length: 40 }, (_, n) => `fd01:${n}::/${40 + n}`), member];
  const b = {
    "ip6tables-nft.txt": saved(["-A INPUT -m set --match-set s src -j DROP"]),
    "ipset.txt": `create s hash:net family inet6\n${members.map((each) => `add s ${each}\n`).join("")}`,
  };
  expect(ask(routedIpv6({ b }), HTTP).verdict).toBe(verdict);
});

const CHAIN = {
  family: "ip6",
  table: "t",
  name: "c",
  type: "filter",
  hook: "input",
  prio: 0,
  policy: "drop",
};

it.each([
  ["unknown", { "ip6tables-nft.txt": null }],
  [
    "lost",
    { "nft.json": JSON.stringify({ nftables: [{ table: { family: "ip6", name: "t" } }, { chain: CHAIN }] }) },
  ],
  ["delivered", {}],
])("keeps an IPv6 flow %s in a written snapshot, and IPv4 open", (verdict, b) => {
  const read = readSnapshot(treeOf(renderSnapshot(routedIpv6({ b }))));
  expect(read.ok && [HTTP, "a 10.0.2.2"].map((flow) => ask(read.value.snapshot, flow).verdict)).toEqual([
    verdict,
    "delivered",
  ]);
});

it.each([
  ["ff02::1:ff00:2", false],
  ["fe80::1", false],
  ["ff02::/16", true],
  ["fe80::/10", true],
  ["fd00:2::2", true],
])("lets hosts share a class under a rule for %s: %s", (address, isShared) => {
  const { hosts } = snapshotIn(routedIpv6({ b: [`-A INPUT -d ${address} -j DROP`] }), IPV6);
  expect(findRuleFacts([...hosts.values()]) !== null).toBe(isShared);
});

it("follows a Service through the rules of k3s, translated to IPv6", () => {
  const rules = readFileSync(new URL("../../../../test/first-day/rules/k3s.txt", import.meta.url), "utf8")
    .split("\n")
    .filter((line) => !/127\.0\.0\.0|^-A KUBE-ROUTER/.test(line))
    .map((line) => toIpv6(line.replaceAll("192.0.2.", "10.0.0.").replace("224.0.0.0/4", "ff00::/8")));
  const n1 = [
    "addr fd00::1/64 dev e0",
    "addr fd00:0:42::1/64 dev cni0",
    "route default via fd00::fe",
    "sysctl conf.all.forwarding 1",
  ];
  const snapshot = mapHosts(withIpv6(buildSnapshot(twoNodes()), { n1 }), (host) =>
    withView(host, {
      ...viewOf(host, IPV6),
      ...filtersOf(host, { "ip6tables-nft.txt": rules.join("\n") }, IPV6),
    }),
  );
  expect(ask(snapshot, "fd00:0:42::99@n1 fd00:0:43::10 udp 53")).toMatchObject({
    verdict: "delivered",
    endpoints: ["[fd00:0:42::7]:53"],
  });
});
