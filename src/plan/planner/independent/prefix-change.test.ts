import { expect, it } from "vitest";
import { hostPrefix } from "#model/ip/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { runIpLines } from "../../../../test/builders/run-ip-lines.js";
import { concerns, findPrefixChange } from "./prefix-change.js";

/** What the last of these commands is on a host at 10.0.0.1/24. */
function lastOf(lines: readonly string[]): ReturnType<typeof findPrefixChange> {
  const { hosts } = buildSnapshot({ a: { links: { e0: { on: "lan", addresses: ["10.0.0.1/24"] } } } });
  const stages = [...hosts.values()].flatMap((host) => runIpLines(host, lines).stages);
  const [before, after] = stages.slice(-2);
  if (before === undefined || after === undefined || stages.length <= lines.length)
    throw new RangeError("A command failed.");
  return findPrefixChange(before, after);
}

const WIDEN = ["addr add 10.0.0.1/22 dev e0", "addr del 10.0.0.1/24 dev e0"];

it.each([
  ["the wider address", true, WIDEN.slice(0, 1)],
  ["the removal of the narrower one", true, WIDEN],
  ["that removal, beside a route elsewhere", true, ["route add 10.9.0.0/23 via 10.0.0.9", ...WIDEN]],
  ["that removal, if a route in between takes over", false, ["route add 10.0.0.0/23 via 10.0.0.9", ...WIDEN]],
  ["another address", false, ["addr add 10.0.0.2/22 dev e0"]],
  [
    "a secondary address that becomes a source",
    false,
    ["addr add 10.0.0.2/24 dev e0", "addr add 10.0.0.2/22 dev e0 noprefixroute"],
  ],
  ["a route", false, ["route add 10.0.0.0/22 dev e0"]],
])("counts %s as a change of prefix length: %s", (_, isOne, lines) => {
  expect(lastOf(lines) !== null).toBe(isOne);
});

it.each([
  ["10.0.0.9", false],
  ["10.0.4.9", false],
  ["10.0.1.9", true],
  ["10.0.0.255", true],
])("a change from /24 to /22 concerns %s: %s", (address, isConcerned) => {
  const change = lastOf(WIDEN);
  expect(change && concerns(change, hostPrefix(ip(address)))).toBe(isConcerned);
});
