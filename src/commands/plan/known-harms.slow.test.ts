import { describe, expect, it } from "vitest";
import { renderNoPlanText } from "#output/results/index.js";
import { listLostUses } from "#plan/file/index.js";
import type { PlanResult } from "#verdict/index.js";
import { eth0, planSite, writeSite } from "../../../test/builders/loss-site.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { findDoubts } from "./find-doubts.js";
import { viewNoPlan } from "./view-no-plan.js";

const input = (rule: string): string => `chain in { type filter hook input priority 0; ${rule}; }`;
const spare = (address: string): string => `iface eth0 inet static;address ${address};`;

function lostOf({ file }: PlanResult): readonly string[] {
  if (file === null) throw new Error("expected a plan");
  return (file.lostUses ?? []).map(({ what }) => what);
}

describe("An unknown verdict", () => {
  const textOf = (result: PlanResult): string =>
    renderNoPlanText(viewNoPlan({ fleet: "pointsman.yaml" }, result)).replace(/\n +/g, " ");

  it.each([
    ["10.0.0.62/24", /^Unknown, but the change cuts off 10.0.0.61 \(\S*before\/b\/etc\/fstab:1`?\)\. /],
    ["10.0.0.61/24", /^Unknown: /],
  ])("starts with what is known to be lost: if only %s stays, %s", (kept, verdict) => {
    const result = planSite(
      eth0(spare("10.0.0.61/24") + spare("10.0.0.62/24")),
      eth0(`up ethtool -K eth0 tso off;${spare(kept)}`),
      { files: [{ "b/etc/fstab": "10.0.0.61:/data /data nfs defaults 0 0\n" }] },
    );
    expect(textOf(result)).toMatch(verdict);
  });

  it("names an unused port that is closed in its second line", () => {
    const result = planSite(eth0(), eth0(), { rules: ["", input("tcp dport 81 drop")], guarded: false });
    expect(textOf(result)).toMatch(/^Unknown: .*\nNo longer reachable: tcp\/81 at 10.0.0.11 /);
  });
});

it.each([
  ["tcp dport 8096 drop", ["the program that listens at `10.0.0.11`"]],
  ["tcp dport 8097 drop", []],
  ["udp dport 8096 drop", []],
  ["ip saddr != 10.0.0.12 tcp dport 8096 drop", []],
  ["ip saddr != 10.20.3.0/24 tcp dport 8096 drop", []],
])("Beside a listener on port 8096, the rule `%s` cuts off %j", (rule, lost) => {
  expect(lostOf(planSite(eth0(), eth0(), { rules: ["", input(rule)], listeners: [8096] }))).toEqual(lost);
});

it.each([
  ["10.0.0.220", "", ["10.0.0.210"]],
  ["10.0.0.205", "", []],
  ["10.0.0.220", "dhcp-host=52:54:00:00:00:01,10.0.0.210\n", []],
])("A DHCP range that grows to %s, with %j, takes over %j", (last, more, lost) => {
  const server = (end: string) => ({
    "b/etc/dnsmasq.conf": `dhcp-range=10.0.0.100,${end},255.255.255.0\n${more}`,
  });
  const mount = { "a/etc/fstab": "10.0.0.210:/a /a nfs\n" };
  const files = writeSite(eth0(), eth0(), { files: [{ ...mount, ...server("10.0.0.199") }, server(last)] });
  const fleet = files["pointsman.yaml"]?.replace(
    "b/etc/network/interfaces }",
    "$&, { dnsmasq: b/etc/dnsmasq.conf }",
  );
  const result = planFiles({ ...files, "pointsman.yaml": fleet ?? "" });
  expect(listLostUses(result).map(({ what }) => what)).toEqual(lost);
});

describe("A guest behind NAT", () => {
  const bridge = (length = 24): string =>
    eth0(
      `up sysctl -w net.ipv4.ip_forward=1;auto br1;iface br1 inet static;address 10.5.0.1/${length};bridge-ports none`,
    );
  const nat = (network: string): string =>
    `chain out { type nat hook postrouting priority 100; ip saddr ${network} masquerade; }`;
  const guest = (address: string) =>
    [{ "a/etc/pve/lxc/201.conf": `net0: name=eth0,bridge=br1,gw=10.5.0.1,ip=${address}\n` }] as const;
  const rules = [nat("10.5.0.0/24"), nat("10.5.0.0/25")] as const;

  it.each([
    ["10.5.0.201/24", ["10.5.0.201"]],
    ["10.5.0.20/24", []],
    ["dhcp", ["10.5.0.0/24"]],
  ])("counts by its own address: with %s, a narrower rule cuts off %j", (address, lost) => {
    expect(lostOf(planSite(bridge(), bridge(), { rules, files: guest(address) }))).toEqual(lost);
  });

  it.each([
    ["10.5.0.201/24", ["10.5.0.201"]],
    ["10.5.0.20/24", []],
  ])("with %s, a narrower bridge cuts off %j", (address, lost) => {
    const site = { rules: [rules[0]], files: guest(address) } as const;
    expect(lostOf(planSite(bridge(), bridge(25), site))).toEqual(lost);
  });

  it("loses only the half that changes, which the name of the network accepts", () => {
    const site = { rules, files: guest("10.5.0.201/24"), accepted: ["a-10.5.0.0/24"] };
    const result = planSite(bridge(), bridge(), site);
    const packets = result.caveats.flatMap((each) => each.packets ?? []);
    expect(new Set(packets.flatMap(({ sources = [] }) => sources))).toEqual(new Set(["10.5.0.128/25"]));
    expect(findDoubts(result, true)).toEqual([]);
  });
});
