import { expect, it } from "vitest";
import { formatIp } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { compiled, linkOn } from "../../../../test/builders/walk-builder.js";
import { compileHost } from "./compiled-host.js";
import { compileLink } from "./compiled-link.js";
import { anycastRoutesOf } from "./ipv6-anycast.js";
import { selectIpv6Source } from "./ipv6-source.js";
import { findAnycast, indexOwners, isFlowTarget } from "./owners.js";

const TRAITS = [
  "needsFullSourceCheck",
  "ignoresEcho",
  "isUncertain",
  "doubt",
  "isPartlyRead",
  "hasUnknownSysctls",
  "mayAnswerForOthers",
] as const;

it.each([
  ["", ""],
  ["e0 fd00::1/64", ""],
  ["v vrf=7", "needsFullSourceCheck"],
  ["rule 5 table=7", "needsFullSourceCheck"],
  ["rule 5 unmodelled", "needsFullSourceCheck"],
  ["rule 0 unmodelled", "needsFullSourceCheck mayAnswerForOthers"],
  ["e0 fd00::1/64; route default from fd00::/64 dev e0", "needsFullSourceCheck"],
  ["route default dev e0", ""],
  ["route local 10.9.0.1 dev e0", "needsFullSourceCheck"],
  ["route local 10.9.0.1 dev e0 table 7", "needsFullSourceCheck mayAnswerForOthers"],
  ["route local 10.9.0.0/24 dev e0", "needsFullSourceCheck mayAnswerForOthers"],
  ["neigh 10.0.0.8 dev e0; neigh proxy 10.0.0.9 dev e0", "mayAnswerForOthers"],
  ["sysctl conf.e0.proxy_arp_pvlan=1", "mayAnswerForOthers"],
  ["sysctl icmp_echo_ignore_all=1", "ignoresEcho"],
  ["lease e0 wired", ""],
  ["lease e0 wired; issue script", "isUncertain doubt hasUnknownSysctls mayAnswerForOthers"],
  ["issue script; sysctl ip_forward=0", "isUncertain doubt"],
  ["lease e0 wired; issue nixos/missing-import", "isUncertain doubt isPartlyRead"],
])("A host with `%s` has the traits `%s`", (text, expected) => {
  const host = compiled("e0 10.0.0.1/24", text);
  expect(TRAITS.filter((trait) => host[trait]).join(" ")).toEqual(expected);
});

it.each(["not", "from=10.0.0.0/8", "to=10.0.0.0/8", "iif=e0", "oif=e0", "mark=1", "blackhole", "suppress=0"])(
  "A rule with `%s` in place of a default one needs the full source check",
  (words) => {
    const { host } = compiled(`rule 5 ${words}`);
    expect(compileHost({ ...host, rules: host.rules.slice(1) }).needsFullSourceCheck).toBe(true);
  },
);

it("A host's rules are ordered by priority", () => {
  expect(compiled("rule 9; rule 5").rules.map(({ priority }) => priority)).toEqual([0, 5, 9, 32766, 32767]);
});

it("Proxy entries and entries without a MAC address resolve nothing", () => {
  expect(
    compiled("neigh proxy 10.0.0.8 lladdr 8 dev e0; neigh 10.0.0.9 dev e0 nud stale").neighbours.size,
  ).toBe(0);
});

it("A tentative address is not yet the host's own", () => {
  const { ownAddresses } = compiled("e0 fd00::1/64 fd00::2/64,tentative");
  expect([ownAddresses.has(ip("fd00::1")), ownAddresses.has(ip("fd00::2"))]).toEqual([true, false]);
});

it.each([
  [0, false],
  [1279, true],
  [1280, false],
])("An MTU of %i disables IPv6 alone: %s", (mtu, expected) => {
  const isDisabled = (text: string) => {
    const host = compiled(text);
    expect(linkOn(host).isDisabled).toBe(false);
    return compileLink(host.host, { ...linkOn(host).link, mtu }).isDisabled;
  };
  expect([isDisabled("e0 fd00::1/64"), isDisabled("e0 10.0.0.1/24")]).toEqual([expected, false]);
});

it.each([
  ["e0 fd00::1/64; sysctl conf.e0.accept_redirects=0", false],
  ["e0 fd00::1/64; sysctl conf.all.accept_redirects=0", true],
  ["e0 fd00::1/64; sysctl conf.e0.forwarding=1", false],
  ["e0; sysctl ip_forward=1 conf.all.accept_redirects=0", false],
  ["e0; sysctl ip_forward=1", true],
])("With `%s`, redirects are accepted: %s", (text, expected) => {
  expect(linkOn(compiled(text)).acceptsRedirects).toEqual(expected);
});

it.each([
  ["fd00::5/126", ["fd00::4"]],
  ["fd00::5/127", []],
  ["fd00::5/64,tentative", []],
  ["::5:0:5/64", []],
  ["10.0.0.1/24", []],
])("A router with %s has the anycast addresses %j", (address, expected) => {
  const state = compiled(`e0 mac=none ${address}; sysctl conf.e0.forwarding=1`);
  expect(anycastRoutesOf(state.host).map(({ destination }) => formatIp(destination.address))).toEqual(
    expected,
  );
  expect(findAnycast([[], [state, state]])(ip("fd00::4"))).toEqual(expected.map(() => 1));
});

it("A host owns what any stage has as an address or as a local route", () => {
  const stages = ["e0 fd00::1/64", "e0 fd00::2/64,tentative; route fd00::3/128 dev e0 local table 255"].map(
    (text) => compiled(text),
  );
  expect(
    ["fd00::1", "fd00::2", "fd00::3"].map((address) => indexOwners([stages, stages]).get(ip(address))),
  ).toEqual([
    [0, 1],
    [0, 1],
    [0, 1],
  ]);
});

it.each([
  ["169.254.0.1", true],
  ["fe80::1", false],
  ["::1", false],
  ["fd00::1", true],
])("Flows go to %s: %s", (address, expected) => {
  expect([isFlowTarget({ ip: ip(address) }), isFlowTarget({ ip: ip(address), origin: "temporary" })]).toEqual(
    [expected, false],
  );
});

it.each([
  ["::5:5", "::1:0:0:5"],
  ["::ffff:5:5", "::fffe:0:5"],
  ["2001::5", "2001:1::5"],
  ["2001:10::5", "2001:20::5"],
  ["2002::5", "2003::5"],
  ["3ffe::5", "3fff::5"],
  ["fc00::5", "fb00::5"],
])("The source %s has a label of its own, so it loses for the nearby %s", (labelled, to) => {
  const host = compiled(`e0 ${labelled}/128 4000::1/128`);
  expect(selectIpv6Source(host, linkOn(host), ip(to))).toEqual(ip("4000::1"));
});
