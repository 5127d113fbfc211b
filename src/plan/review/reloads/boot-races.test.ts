import { expect, it } from "vitest";
import { planFiles } from "../../../../test/builders/plan-files.js";
import { smallSite } from "../../../../test/builders/small-site.js";

const LAN = "[Match]\nName=e0\n[Network]\nAddress=10.0.0.5/24\nAddress=fd00::5/64\nGateway=10.0.0.1\n";
const route = (keys: string): string => `[Route]\n${keys.replaceAll(" ", "\n")}\n`;
const rule = (keys: string): string => `[RoutingPolicyRule]\n${keys.replaceAll(" ", "\n")}\n`;
const TABLES = route("Gateway=10.0.0.1 Table=1") + route("Gateway=10.0.0.2 Table=2");
const rules = (one: string, other: string): string =>
  TABLES + rule(`${one} Table=1`) + rule(`${other} Table=2`);
const SITE = "Destination=10.9.0.0/16";

it.each([
  ["a second gateway", route("Gateway=10.0.0.2"), "unknown"],
  ["a second gateway with its own metric", route("Gateway=10.0.0.2 Metric=9"), "proved"],
  [
    "two gateways to a site",
    route(`${SITE} Gateway=10.0.0.2`) + route(`${SITE} Gateway=10.0.0.1`),
    "unknown",
  ],
  ["two IPv6 gateways", route("Gateway=fd00::1") + route("Gateway=fd00::2"), "proved"],
  ["overlapping rules without priorities", rules("To=10.9.0.0/16", "To=10.9.1.0/24"), "unknown"],
  [
    "overlapping rules with one priority",
    rules("To=10.9.0.0/16 Priority=5", "From=10.8.0.0/24 Priority=5"),
    "unknown",
  ],
  [
    "overlapping rules with two priorities",
    rules("To=10.9.0.0/16 Priority=6", "To=10.9.1.0/24 Priority=5"),
    "proved",
  ],
  [
    "overlapping IPv6 rules",
    rules("To=fd09::/32", "To=fd09::/48").replaceAll("10.0.0.", "fd00::"),
    "unknown",
  ],
  ["rules for separate networks", rules("To=10.9.0.0/16", "To=10.8.0.0/16"), "proved"],
  [
    "rules that find one gateway",
    rules("To=10.9.0.0/16", "To=10.9.1.0/24").replace("0.0.2", "0.0.1"),
    "proved",
  ],
])(
  "Under networkd, the order at boot decides the verdict on %s, also if guarding is allowed",
  (_, added, kind) => {
    expect(planFiles(smallSite("networkd", LAN, LAN + added), "auto", true).outcome.kind).toBe(kind);
  },
);

it("A race that the host has already does not block another change", () => {
  const before = LAN + route("Gateway=10.0.0.2");
  const after = before + route(`${SITE} Gateway=10.0.0.1`);
  expect(planFiles(smallSite("networkd", before, after)).outcome.kind).toBe("proved");
});

it("The routes of two netplan files compete too", () => {
  const via = (gateway: string): string =>
    `network: { version: 2, ethernets: { e0: { addresses: [10.0.0.5/24], routes: [{ to: default, via: ${gateway} }] } } }\n`;
  const files = smallSite("netplan", via("10.0.0.1"), via("10.0.0.1"));
  const { outcome, caveats } = planFiles({ ...files, "after/h/etc/netplan/90.yaml": via("10.0.0.2") });
  expect([outcome.kind, caveats]).toEqual(["unknown", []]);
});
