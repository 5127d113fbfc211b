import { expect, it } from "vitest";
import {
  addressText,
  EMPTY_IPV6,
  type Host,
  hostId,
  IPV6_NOT_READ,
  isIpv6Read,
  linkName,
  mapHosts,
  routeText,
  type Snapshot,
} from "#model/index.js";
import { buildSnapshot, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { carryOver, fillIpv6, isSet } from "./index.js";

const PLAIN = { links: { e0: { on: "lan", addresses: ["10.0.0.5/24"] } } };
const LEASED = ["addr 2001:db8::5/64 dev e0 dynamic", "route default via fe80::1 dev e0 proto ra"];
const OLD = "addr fd00::5/64 dev e0";
const NEW = "addr fd01::5/64 dev e0";

function fleet(lines: readonly string[], n: HostSketch = PLAIN): Snapshot {
  return withIpv6(buildSnapshot({ n }), { n: lines });
}

function carry(live: Snapshot, before: Snapshot, after: Snapshot) {
  const { hosts, conflicts, cutOff } = carryOver(live, { before, after, describe: ({ kind }) => kind });
  const host = hosts.get(hostId("n")) ?? expect.unreachable();
  return { host, facts: factsOf(host), reasons: [...conflicts, ...cutOff].flatMap(({ reasons }) => reasons) };
}

function factsOf({ ipv6 = EMPTY_IPV6 }: Host): readonly string[] {
  return [
    ...ipv6.addresses.filter(({ scope }) => scope === "global").map(addressText),
    ...ipv6.routes.filter(isSet).map(routeText),
  ].sort();
}

it("adds exactly the files' difference to the live IPv6", () => {
  const live = fleet([...LEASED, OLD, "addr fd09::5/64 dev e0"]);
  expect(carry(live, fleet([OLD]), fleet([NEW])).facts).toEqual([
    "2001:db8::5/64 dev e0",
    "default via fe80::1 dev e0 metric 1024",
    "fd01::5/64 dev e0",
    "fd09::5/64 dev e0",
  ]);
});

it("leaves IPv6 as it is in a change of IPv4", () => {
  const live = fleet([...LEASED, OLD]);
  const after = buildSnapshot({ n: { ...PLAIN, routes: ["default via 10.0.0.1"] } });
  expect(carry(live, buildSnapshot({ n: PLAIN }), after).host.ipv6).toBe(live.hosts.get(hostId("n"))?.ipv6);
});

it("reports drift in the address that changes", () => {
  expect(carry(fleet(["addr fd00::6/64 dev e0"]), fleet([OLD]), fleet([NEW])).reasons).toEqual([
    "its config files set `fd00::5/64 dev e0`, but it has `fd00::6/64 dev e0`",
  ]);
});

it("gives a recreated interface its IPv6 again, and names an unlisted address that has no place left", () => {
  const tagged = (id: number): HostSketch => ({
    links: { e1: { on: "lan" }, e0: { type: { kind: "vlan", id, lower: linkName("e1") } } },
  });
  const [live, before] = [fleet([...LEASED, OLD], tagged(5)), buildSnapshot({ n: tagged(5) })];
  expect(carry(live, before, buildSnapshot({ n: tagged(6) }))).toMatchObject({
    facts: carry(live, before, before).facts,
    reasons: [],
  });
  expect(carry(live, before, buildSnapshot({ n: { links: { e1: { on: "lan" } } } })).reasons).toEqual([
    "the change would remove `fd00::5/64` from `e0`, and no command restores it",
  ]);
});

it("drops the leases of an interface that no longer takes advertisements", () => {
  const lease = { link: linkName("e0"), kind: "wired", routes: [] } as const;
  const unmodelled = [{ ...IPV6_NOT_READ, code: "boot/dynamic-address", concerns: "lease", lease } as const];
  const before = mapHosts(fleet([OLD]), (host) => ({
    ...host,
    ipv6: { ...EMPTY_IPV6, ...host.ipv6, unmodelled },
  }));
  expect(carry(fleet([...LEASED, OLD]), before, fleet([OLD])).facts).toEqual(["fd00::5/64 dev e0"]);
});

it("carries a change over to a snapshot without IPv6, which stays unread", () => {
  const { host, facts } = carry(
    fillIpv6(buildSnapshot({ n: PLAIN }), fleet([OLD])),
    fleet([OLD]),
    fleet([NEW]),
  );
  expect([facts, isIpv6Read(host)]).toEqual([["fd01::5/64 dev e0"], false]);
});

it("does not call it drift if the new gateway is the advertised one", () => {
  const [before, after] = [fleet(LEASED), fleet([OLD, "route default via fe80::1 dev e0"])];
  expect(carryOver(before, { before, after, describe: String }).conflicts).toEqual([
    { host: "n", reasons: ["`default via fe80::1 dev e0 metric 1024`"], isAdvertised: true },
  ]);
});
