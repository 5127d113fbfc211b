import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { uci } from "../../../test/rule-files/fleets.js";

/** `links` are what the segment lists for the host. */
function plan(entry: string, links: string, before: string, after: string): PlanResult {
  const ports = links.split(" ").map((link) => `{ host: a, link: ${link} }`);
  return planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { ${entry} }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [${ports.join(", ")}, { host: gw, link: lan${links === "eth0" ? ", vlan: 99" : ""} }] }
`,
    "before/network": before,
    "after/network": after,
  });
}

const PROXMOX = "os: proxmox, configuration: [{ ifupdown: network }]";
const OPENWRT = "os: openwrt, configuration: [{ uci: network }]";

const SWITCH = uci("switch name=switch0", "switch_vlan device=switch0 vlan=1 ports=0");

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
    [
      "a port drops it beside swconfig",
      OPENWRT,
      [SWITCH + accessPoint(both, both), SWITCH + accessPoint(both, "eth1:t")],
      "unknown",
    ],
    ["another port gains it", OPENWRT, [accessPoint(both, "eth0:t"), accessPoint(both, both)], "proved"],
    ["a port drops another", OPENWRT, [accessPoint(both, both), accessPoint("eth1:t", both)], "proved"],
  ] as const)("and %s, the plan has the right verdict", (_, entry, [before, after], kind) => {
    expect(plan(entry, "br0.99", before, after).outcome.kind).toBe(kind);
  });
});

it("A listed port that does not carry a listed VLAN does not show where that VLAN's cable is", () => {
  const [before, after] = [accessPoint("eth1", "eth0:t"), accessPoint("eth1", "eth1:t")];
  expect(plan(OPENWRT, "br0.99 eth1", before, after).outcome.kind).toBe("unknown");
});

it("A second bridge that names the port of a listed one gets no proved plan", () => {
  const own = uci(
    "device type=bridge name=br0 ports=eth0",
    "interface own device=br0 proto=static ipaddr=10.0.0.2/24",
  );
  const other = uci("device type=bridge name=br1 ports=eth0", "interface other device=br1 proto=none");
  expect(plan(OPENWRT, "br0", own, own + other).outcome.kind).toBe("unknown");
});

it.each([
  ["a trunk that drops VLANs", trunk("10 99"), [{ bridge: "br0", ports: ["eth0"], vlans: "11-20" }]],
  [
    "a bridge that starts to filter",
    trunk("10-20 99", "eth1\n  bridge-vlan-aware yes\n  bridge-vids 2-30"),
    [{ bridge: "br1", ports: ["eth1"], vlans: "31-4094" }],
  ],
  [
    "a bridge that stops filtering",
    trunk("10").replace(/.*aware.*\n.*\n/, ""),
    [{ bridge: "br0", ports: ["eth0"], vlans: "10-20 99" }],
  ],
  ["a trunk that gains VLANs", trunk("10-30 99"), []],
  ["a bridge that gains a port", trunk("10-20 99", "eth1 eth2"), []],
  ["a bridge that loses its NIC", trunk("10-20 99", "none"), [{ bridge: "br1", ports: ["eth1"] }]],
  [
    "a bridge that gets a NIC on no known segment instead",
    trunk("10-20 99", "eth2"),
    [{ bridge: "br1", ports: ["eth1"] }],
  ],
])("Unlisted guests have the right caveats with %s", (_, after, losses) => {
  const { outcome, caveats } = plan(PROXMOX, "eth0", trunk("10-20 99"), after);
  expect(outcome.kind).toBe("proved");
  expect(caveats.flatMap(({ frames = [] }) => frames)).toEqual(
    losses.map((loss) => ({ host: "a", ...loss })),
  );
});

it.each([
  ["leaves", "eth0 eth1", "eth0", [{ host: "a", bridge: "br0", ports: ["eth1"] }]],
  ["joins", "eth0", "eth0 eth1", []],
])(
  "A port to a segment without listed hosts that %s a bridge has the right caveats",
  (_, old, next, losses) => {
    const bridge = (ports: string): string =>
      `auto br0\niface br0 inet static\n  address 10.0.0.2/24\n  bridge-ports ${ports}\n`;
    const { outcome, caveats } = planFiles({
      "pointsman.yaml": `version: 1
name: t
hosts:
  a: { ${PROXMOX} }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: gw, link: lan }] }
  workshop: { ports: [{ host: a, link: eth1 }] }
`,
      "before/network": bridge(old),
      "after/network": bridge(next),
    });
    expect(outcome.kind).toBe("proved");
    expect(caveats.flatMap(({ frames = [] }) => frames)).toEqual(losses);
  },
);
