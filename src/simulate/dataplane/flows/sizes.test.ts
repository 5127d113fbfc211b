import { expect, it } from "vitest";
import type { Snapshot } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet } from "../../../../test/builders/fleet-text.js";
import {
  PAIR,
  PAIR6,
  ROUTED,
  ROUTED6,
  trace,
  walkIn,
  worldOf,
} from "../../../../test/builders/walk-builder.js";
import { aside, beginPacket } from "../hops/mtu.js";
import type { World } from "../walk/world.js";
import { evaluateFlow, type FlowKey } from "./flow.js";

/** A second router `s` behind `r`, with this MTU between them. */
const narrowed = (
  mtu: number,
) => `${ROUTED}; e1 on=middle mtu=${mtu} 10.0.3.1/24; route 10.0.2.2 via 10.0.3.2;
  s: e0 on=middle mtu=${mtu} 10.0.3.2/24; e1 on=right 10.0.2.1/24; route default via 10.0.3.1; sysctl ip_forward=1; r:`;
const NARROW6 = `${ROUTED6}; e1 on=middle mtu=1400 fd03::1/64; route fd02::2/128 via fd03::2 dev e1;
  s: e0 on=middle mtu=1400 fd03::2/64; e1 on=right fd02::1/64; route default via fd03::1 dev e0; sysctl conf.all.forwarding=1; r:`;

function sized(site: Snapshot | World, to: string, more: Partial<FlowKey> = {}): string {
  const { verdicts, bytes, hops } = trace(site, `a ${to}`, { size: "full", ...more });
  const cuts = hops
    .filter(({ rule }) => rule === "fragments" || rule === "MTU")
    .map(({ host, why }) => `${host} ${why.match(/\b\d+/g)?.join("/")}`);
  return [`${verdicts} ${bytes ?? "small"}`, ...cuts].join(", ");
}

it.each<[string, Partial<FlowKey>, string]>([
  ["b: e0 mtu=1400", {}, "delivered 1400"],
  ["e0 mtu=1400", {}, "delivered 1400"],
  ["e0 10.0.0.2/24", {}, "delivered small"],
  ["chain ip input drop", {}, "lost-reply small"],
  ["e0 mtu=0", { size: 1000 }, "unknown 1000"],
  ["", { size: 1501 }, "lost 1501, a 1501/1500"],
  ["b: e0 mtu=1400", { size: 1404 }, "delivered 1404, b 1404/1396/1400"],
  ["b: e0 mtu=1400", { size: 1405 }, "lost 1405, b 1405/1400"],
  ["b: e0 mtu=1400; a: chain ip prerouting accept", { size: 1404 }, "unknown 1404, b 1404/1396/1400"],
  ["", { keptMtus: { from: 1300, to: 1200 } }, "delivered 1200"],
  ["", { keptMtus: { from: 0, to: null } }, "unknown small"],
  ["e0 mtu=1400", { keptMtus: { from: 1500, to: 1500 } }, "lost-reply 1400, a 1500/1400"],
  ["sysctl conf.e0.mtu=1300", {}, "delivered 1500"],
  [
    "e0 native=5; b: e0 on= vlan=5 lower=p mtu=1400; p on=lan",
    { size: 1500 },
    "delivered 1500, b 1500/1396/1400",
  ],
  ["b: e0 bridge mtu=1400", { size: 1500 }, "delivered 1500, b 1500/1396/1400"],
])("Between neighbours with `%s` and %j, a sized flow is `%s`", (text, more, expected) => {
  expect(sized(fleet(PAIR, text), "10.0.0.2", more)).toEqual(expected);
});

it.each([
  [1400, "", "delivered 1400"],
  [552, "", "delivered 552"],
  [551, "", "delivered 552, r 552/548/551, s 552/548/551"],
  [1400, "chain ip output drop", "lost 1500, r 1500/1400"],
  [1400, "rule 5 iif=lo from=0.0.0.0/32 unmodelled", "unknown 1500, r 1500/1400"],
])("Behind an MTU of %i and a router with `%s`, a full-size flow is `%s`", (mtu, text, expected) => {
  expect(sized(fleet(narrowed(mtu), text), "10.0.2.2")).toEqual(expected);
});

it.each([
  ["", ""],
  ["chain ip output drop", ", but the ICMP message is lost"],
])("A router with `%s` has its report among the findings", (text, rest) => {
  expect(trace(fleet(narrowed(1400), text), "a 10.0.2.2", { size: "full" }).findings).toEqual([
    `\`r\` reports a path MTU of 1400 to \`10.0.1.2\`${rest}`,
  ]);
});

const dropFrom = (source: string) => `a: -A INPUT -s ${source} -p ipv6-icmp -m icmp6 --icmpv6-type 2 -j DROP`;

it.each([
  ["", "delivered 1400"],
  ["s: sysctl conf.e0.mtu=1300", "delivered 1400, b 1400/1296/1300"],
  [
    "s: sysctl conf.e0.mtu=1300; -A OUTPUT -p ipv6-icmp -m icmp6 --icmpv6-type 2 -j DROP",
    "lost-reply 1400, s 1400/1300",
  ],
  [dropFrom("fd01::1"), "lost 1500, r 1500/1400"],
  [`route fd01::2/128 dev e0 src fd03::1; ${dropFrom("fd01::1")}`, "delivered 1400"],
  [`e2 on=left fd05::1/64; route fd01::2/128 dev e2; ${dropFrom("fd01::1")}`, "lost 1500, r 1500/1400"],
])("In IPv6 with `%s`, a full-size flow is `%s`", (text, expected) => {
  expect(sized(fleet(NARROW6, text), "fd02::2")).toEqual(expected);
});

it("IPv6's own MTU holds until that of its link changes", () => {
  const site = (mtu: number) => fleet(PAIR6, `e0 mtu=${mtu}; sysctl conf.e0.mtu=1300`);
  expect([sized(site(1500), "fd00::2"), sized(worldOf(site(1500), site(9000)), "fd00::2")]).toEqual([
    "delivered 1300",
    "delivered 1500",
  ]);
});

it.each([
  [100, true, 128],
  [1500, true, 576],
  [100, false, 100],
])(
  "An error about %i bytes (measured: %s) has %i, and leaves the walk as it was",
  (bytes, isMeasured, packetBytes) => {
    const measured = isMeasured ? { sender: 0, bytes, replyBytes: bytes, mayFragment: false } : null;
    const outer = { packetBytes: bytes, mayFragment: false, isCut: true, hops: [], measured };
    const walk = { ...walkIn(fleet(PAIR)), ...outer };
    expect(aside(walk, () => ({ ...walk }))).toMatchObject({
      packetBytes,
      mayFragment: true,
      isCut: false,
      hops: null,
      carrying: "error",
    });
    expect(walk).toMatchObject({ ...outer, carrying: "request" });
  },
);

it("A small IPv6 ping starts whole, with 104 bytes", () => {
  const walk = { ...walkIn(fleet(PAIR6)), isCut: true, mayFragment: false };
  beginPacket(walk, "request");
  expect(walk).toMatchObject({ packetBytes: 104, isCut: false, mayFragment: true });
});

it.each([
  [`${NARROW6}; s: sysctl conf.e0.mtu=1300`, "fd02::2"],
  [`${narrowed(1400)} -t nat -A POSTROUTING -j MASQUERADE`, "10.0.2.2"],
  [`${PAIR} route 10.0.0.2 via 10.0.0.3; r: e0 on=lan 10.0.0.3/24; sysctl ip_forward=1`, "10.0.0.2"],
])("An untraced connection takes the same way, and records no hops or redirects (%#)", (text, to) => {
  const [world, key] = [
    worldOf(fleet(text)),
    { host: 0, to: ip(to), size: "full", port: { protocol: "tcp", number: 80 } },
  ] as const;
  const { redirects: _, ...traced } = evaluateFlow(world, key, true);
  expect(evaluateFlow(world, key, false)).toEqual({ ...traced, hops: [], findings: expect.any(Array) });
});
