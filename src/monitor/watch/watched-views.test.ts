import { expect, it } from "vitest";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../test/builders/ipv6-builder.js";
import { factsOf } from "./facts.js";
import { isOfIpv6 } from "./watched-views.js";

const HOST = buildHost("a", { links: { e0: {}, wan: {} } });
const LENS = { plugged: [], uplinks: ["wan"], stated: ["fd00::53"] };

it("keeps of IPv6 what the operator has set, and whether a router is advertised", () => {
  const host = runIpv6(
    HOST,
    ...["fd00::1/64", "fd00::53/128", "fd00::100/128"].map((address) => `addr ${address} dev e0`),
    "addr 2001:db8::1/64 dev wan dynamic",
    "route default via fe80::1 dev e0 proto ra",
    "route fd11::/64 via fe80::2 dev e0 proto ra",
    "route default via fe80::3 dev wan proto static",
    "route fd00::/64 dev e0 proto static",
    "route fd22::/48 unreachable metric 2147483647 proto static",
    "route fd07::/48 via fd00::7",
  );
  const facts = Object.entries(factsOf(host, LENS)).filter(([subject]) => isOfIpv6(subject));
  expect(Object.fromEntries(facts.filter(([subject]) => !subject.startsWith("setting")))).toEqual({
    "address fd00::1 dev e0": "fd00::1/64",
    "address fd00::53 dev e0": "fd00::53/128",
    "route ::/0": "default dev e0",
    "route fd07::/48": "fd07::/48 via fd00::7 dev e0 metric 1024",
  });
  expect(facts).toContainEqual(["setting net.ipv6.conf.all.forwarding", "0"]);
});

it("has no further facts for a host with only the kernel's own IPv6", () => {
  expect(factsOf(runIpv6(HOST), LENS)).toEqual(factsOf(HOST, LENS));
});
