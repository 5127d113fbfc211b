import { expect, it } from "vitest";
import { routedIpv6 } from "../../../test/builders/firewall-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { packetTooBigDropped } from "./packet-too-big-dropped.js";

function found(host: string, rules: readonly string[]): readonly string[] {
  return lines(runRule(packetTooBigDropped, { snapshot: routedIpv6({ [host]: rules }) }));
}

it.each([
  ["a", "INPUT", "its own connections through `e0`"],
  ["r", "FORWARD", "connections from `e0` to `e1`"],
  ["r", "OUTPUT", "connections from `e0` to `e1`"],
])("warns if %s accepts in %s neither the type nor related packets", (host, chain, whose) => {
  const rules = [
    `-P ${chain} DROP`,
    `-A ${chain} -m conntrack --ctstate NEW,ESTABLISHED -j ACCEPT`,
    "-t nat -A POSTROUTING -j MASQUERADE",
  ];
  expect(found(host, rules)).toEqual([
    `warning ${host}: The firewall on \`${host}\` drops ICMPv6 "packet too big" for ${whose}.`,
  ]);
  for (const match of ["-m conntrack --ctstate RELATED", "-p ipv6-icmp --icmpv6-type packet-too-big"])
    expect(found(host, [...rules, `-A ${chain} ${match} -j ACCEPT`])).toEqual([]);
});

it("ignores a router that forwards no connection", () => {
  expect(found("r", ["-P FORWARD DROP"])).toEqual([]);
});
