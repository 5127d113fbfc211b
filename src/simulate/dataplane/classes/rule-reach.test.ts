import { expect, it } from "vitest";
import { valueOfIp } from "#model/filter/index.js";
import { filtersOf } from "../../../../test/builders/firewall-builder.js";
import { buildHost, flannelType, ip, net } from "../../../../test/builders/fleet-builder.js";
import { networkName } from "./names.js";
import { buildReach, canAct, namesIn, splitsDiscovery } from "./rule-reach.js";

const HOST = buildHost("a", {
  links: { e0: { addresses: ["10.0.0.1/24"] }, vx: { type: flannelType("10.0.0.2", "e0") } },
  routes: ["local 10.0.0.3/32 dev lo", "10.0.0.4/32 dev e0"],
});
const range = (from: string, to: string) => ({ from: valueOfIp(ip(from)), to: valueOfIp(ip(to)) });

it.each([
  ["-s 10.0.0.1", true],
  ["-s 10.0.0.2", true],
  ["-d 10.0.0.3", true],
  ["-d 10.0.0.4", false],
  ["-s 10.0.0.4", false],
  ["! -s 10.0.0.4", true],
  ["-s 10.9.0.0/16", true],
  ["-p udp --dport 8472", true],
  ["-p tcp --dport 45681", true],
  ["-p tcp --dport 81", false],
  ["-p tcp --sport 81", true],
  ["-p tcp -m multiport --dports 81,99", true],
  ["-m mark --mark 7 -i e7", true],
])("A packet between hosts can match `%s`: %s", (match, expected) => {
  const rule = filtersOf(HOST, [`-A INPUT ${match} -j DROP`]).firewall?.tables[0]?.chain("INPUT")?.rules[0];
  expect(rule && canAct(rule.statements, buildReach([HOST], [99]))).toBe(expected);
});

it.each([
  ["fe80::", "fe80::ffff:ffff:ffff:ffff", false],
  ["fe00::", "fe80::", true],
  ["fe80::ffff:ffff:ffff:ffff", "fe90::", true],
  ["ff02::1:ff00:1", "ff02::1:ff00:1", true],
  ["fd00::1", "fd00::2", false],
  ["ff05::1", "ff05::2", false],
])("The range from %s to %s splits neighbour discovery: %s", (from, to, expected) => {
  expect(splitsDiscovery(range(from, to))).toBe(expected);
});

it.each([
  ["10.0.0.1", "10.0.0.6", "10.0.0.1/32 10.0.0.2/31 10.0.0.4/31 10.0.0.6/32"],
  ["0.0.0.0", "255.255.255.255", "0.0.0.0/0"],
  ["fd00::", "fd00::4", "fd00::/126 fd00::4/128"],
])("The range from %s to %s names %s", (from, to, networks) => {
  expect(namesIn(range(from, to), "address")).toEqual(
    networks.split(" ").map((text) => networkName(net(text))),
  );
  expect(namesIn(range(from, to), "port")).toEqual([]);
});
