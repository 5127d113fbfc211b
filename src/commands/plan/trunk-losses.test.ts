import { describe, expect, it } from "vitest";
import { planFiles } from "../../../test/plan-files.js";
import { uci } from "../../../test/rule-files/fleets.js";
import type { PlanResult } from "./plan-request.js";

/** `link` is what the segment lists for the host. */
function plan(entry: string, link: string, before: string, after: string): PlanResult {
  return planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { ${entry} }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: ${link} }, { host: gw, link: lan${link === "eth0" ? ", vlan: 99" : ""} }] }
`,
    "before/network": before,
    "after/network": after,
  });
}

const PROXMOX = "os: proxmox, configuration: [{ ifupdown: network }]";
const OPENWRT = "os: openwrt, configuration: [{ uci: network }]";

function trunk(vids: string, guestPort = "eth1"): string {
  return `auto br0 br0.99 br1
iface br0 inet manual
  bridge-ports eth0
  bridge-vlan-aware yes
  bridge-vids ${vids}
iface br0.99 inet static
  address 10.0.0.2/24
iface br1 inet manual
  bridge-ports ${guestPort}\n`;
}

function accessPoint(ofIot: string, ofOwn: string): string {
  const vlan = (id: number, ports: string): string =>
    `config bridge-vlan\n option device br0\n option vlan ${id}\n option ports '${ports}'\n`;
  return `${uci(
    "device type=bridge name=br0 ports=eth0",
    "interface own device=br0.99 proto=static ipaddr=10.0.0.2/24",
    "interface iot device=br0.10 proto=none",
  )}${vlan(10, ofIot)}${vlan(99, ofOwn)}`;
}

describe("If the fleet file lists a VLAN instead of its port", () => {
  const both = "eth0:t eth1:t";

  it.each([
    ["a trunk drops it", PROXMOX, [trunk("10 99"), trunk("10")], "unknown"],
    ["a trunk drops another", PROXMOX, [trunk("10 99"), trunk("99")], "proved"],
    ["one of two ports drops it", OPENWRT, [accessPoint(both, both), accessPoint(both, "eth1:t")], "unknown"],
    ["a port untags it", OPENWRT, [accessPoint(both, both), accessPoint(both, "eth0 eth1:t")], "unknown"],
    ["a port drops another", OPENWRT, [accessPoint(both, both), accessPoint("eth1:t", both)], "proved"],
  ] as const)("and %s, the plan has the right verdict", (_, entry, [before, after], kind) => {
    expect(plan(entry, "br0.99", before, after).outcome.kind).toBe(kind);
  });
});

it.each([
  ["a trunk that drops VLANs", trunk("10 99"), ["VLAN 11-20 will no longer pass `a:eth0`"]],
  ["a trunk that gains VLANs", trunk("10-30 99"), []],
  ["a bridge that loses its NIC", trunk("10-20 99", "none"), ["No NIC will be left in `a:br1`"]],
  ["a bridge that gets another NIC", trunk("10-20 99", "eth2"), []],
])("Unlisted guests have the right caveats with %s", (_, after, starts) => {
  const { outcome, caveats } = plan(PROXMOX, "eth0", trunk("10-20 99"), after);
  const outside = caveats.filter(({ kind }) => kind === "outside");
  expect([outcome.kind, outside.map(({ message }) => message.split(". ")[0])]).toEqual(["proved", starts]);
});
