import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { renderNoPlanText } from "#output/results/index.js";
import { listLostUses } from "#plan/file/index.js";
import { eth0, planSite, writeSite } from "../../../test/builders/loss-site.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { findDoubts } from "./find-doubts.js";
import { viewNoPlan } from "./view-no-plan.js";

const input = (rule: string): string => `chain in { type filter hook input priority 0; ${rule}; }`;
const spare = (address: string): string => `iface eth0 inet static;address ${address};`;

function lostOf({ file, outcome }: PlanResult): readonly string[] {
  if (file === null) throw new Error(`expected a plan: ${"why" in outcome && outcome.why}`);
  return (file.lostUses ?? []).map(({ what }) => what);
}

describe("An unknown verdict", () => {
  const textOf = (result: PlanResult): string =>
    renderNoPlanText(viewNoPlan({ fleet: "pointsman.yaml" }, result)).replace(/\n +/g, " ");

  it.each([
    ["10.0.0.62/24", /^Refused: .*\nNo longer reachable: 10.0.0.61 \(\S*before\/b\/etc\/fstab:1`?\)/],
    ["10.0.0.61/24", /^Unknown: /],
  ])("gives way to a known loss: if only %s stays, %s", (kept, verdict) => {
    const result = planSite(
      eth0(spare("10.0.0.61/24") + spare("10.0.0.62/24")),
      eth0(`up ethtool -K eth0 tso off;${spare(kept)}`),
      { files: [{ "b/etc/fstab": "10.0.0.61:/data /data nfs defaults 0 0\n" }], accepted: [] },
    );
    expect(textOf(result)).toMatch(verdict);
  });

  it("names an unused port that is closed in its second line", () => {
    const tuned = eth0("up ethtool -K eth0 tso off;");
    const result = planSite(eth0(), tuned, { rules: ["", input("tcp dport 81 drop")], guarded: false });
    expect(textOf(result)).toMatch(/^Unknown: .*\nNo longer reachable: tcp\/81 at 10.0.0.11 /);
  });
});

it.each([
  ["tcp dport 81 drop", "guarded"],
  ["ip saddr 10.0.0.61 drop", "refused"],
  ["tcp dport 81 limit rate over 5/second drop", "unknown"],
])("Without `--guarded`, the new rule `%s` is %s", (rule, kind) => {
  const files = [{ "a/etc/fstab": "10.0.0.61:/data /data nfs defaults 0 0\n" }] as const;
  const { outcome } = planSite(eth0(), eth0(), {
    rules: ["", input(rule)],
    files,
    guarded: false,
    accepted: [],
  });
  expect(outcome.kind).toBe(kind);
});

it.each([
  ["10.78.0.0/24", "", "proved"],
  ["10.78.0.0/24", "10.78.0.10:/a /a nfs\n", "refused"],
  ["10.20.0.0/16", "", "refused"],
  ["203.0.113.0/24", "", "refused"],
])(
  "Where another host routes %s, a new `unreachable` route for it, with the mounts %j, is %s",
  (range, mounts, kind) => {
    const files = writeSite(eth0(), eth0(`up ip route add unreachable ${range} metric 4000;`), {
      files: [{ "a/etc/fstab": mounts }],
    });
    const routed = `${files["after/b/etc/network/interfaces"]}up ip route add ${range} via 10.0.0.4\n`;
    const { outcome, objections } = planFiles({ ...files, "after/b/etc/network/interfaces": routed });
    expect(objections.length > 0 ? "refused" : outcome.kind).toBe(kind);
  },
);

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

const route = (text: string): string => `up ip route add ${text};`;
const MOUNT = "10.60.0.10:/a /a nfs\n";

describe("A virtual IP that a mount names", () => {
  const keepalived = (...addresses: string[]) => ({
    "b/etc/keepalived/keepalived.conf": `vrrp_instance one {\n interface eth0\n virtual_ipaddress {\n${addresses.join("\n")}\n }\n}\n`,
  });
  const pool = (...ranges: string[]) => ({
    "pool.yaml": `apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata:\n  name: p\n  namespace: metallb-system\nspec:\n  addresses: [${ranges}]\n`,
  });

  it.each([
    ["deleted", keepalived("10.0.0.70", "10.0.0.80"), keepalived("10.0.0.80"), ["10.0.0.70"]],
    ["kept", keepalived("10.0.0.70", "10.0.0.80"), keepalived("10.0.0.70"), []],
    ["replaced", keepalived("10.0.0.70"), keepalived("10.0.0.71"), []],
    ["deleted from a pool", pool("10.0.0.70-10.0.0.80"), pool("10.0.0.75-10.0.0.80"), ["10.0.0.70"]],
    ["kept in a pool", pool("10.0.0.70-10.0.0.80"), pool("10.0.0.70-10.0.0.75"), []],
    ["moved with its pool", pool("10.0.0.70-10.0.0.80"), pool("10.0.0.90-10.0.0.99"), []],
  ])("is %s", (_, now, then, lost) => {
    const files = [{ "a/etc/fstab": "10.0.0.70:/a /a nfs\n", ...now }, then] as const;
    const fleet = "clusters: { c: { servers: [b] } }";
    const result = planSite(eth0(), eth0(), { files, fleet });
    expect(listLostUses(result).map(({ what }) => what)).toEqual(lost);
  });
});

it.each([
  ["10.61.0.0/24", []],
  ["10.20.5.0/24", ["10.20.5.0/24"]],
])("If all of 10.0.0.0/8 is admitted, a black hole for %s cuts off %j", (network, lost) => {
  const files = [{ "a/etc/exports": "/srv 10.0.0.0/8(rw)\n" }] as const;
  expect(lostOf(planSite(eth0(), eth0(route(`blackhole ${network}`)), { files }))).toEqual(lost);
});

it.each([
  ["10.0.0.0/8", []],
  ["10.20.0.0/16", ["10.20.5.0/24"]],
])("If chrony allows %s, a black hole for a part of it cuts off %j", (network, lost) => {
  const files = [{ "a/etc/chrony.conf": `allow ${network}\n` }] as const;
  expect(lostOf(planSite(eth0(), eth0(route("blackhole 10.20.5.0/24")), { files }))).toEqual(lost);
});

it.each([
  [MOUNT, ["`10.60.0.10`, which will see a new source address"]],
  ["", []],
])("Beside a time server, a new source address with the mounts %j harms %j", (mounts, lost) => {
  const files = [{ "a/etc/chrony.conf": "server 10.60.0.5\n", "a/etc/fstab": mounts }] as const;
  const now = eth0(spare("10.0.0.61/24") + route("10.60.0.0/24 via 10.0.0.1"));
  const then = eth0(spare("10.0.0.61/24") + route("10.60.0.0/24 via 10.0.0.1 src 10.0.0.61"));
  expect(lostOf(planSite(now, then, { files }))).toEqual(lost);
});

it.each([
  [40, /8 more machines/],
  [31, /^(?!.*more machines)/],
])(
  "Of %i lost machines and a Ceph monitor, all are listed, the monitor first, and the text says %s",
  (count, words) => {
    const lines = Array.from({ length: count }, (_, at) => `10.60.0.${100 + at} m${at}\n`).join("");
    const files = [
      { "a/etc/hosts": lines + lines, "a/etc/pve/ceph.conf": "mon_host = 10.60.0.10\n" },
    ] as const;
    const result = planSite(eth0(), eth0(route("blackhole 10.60.0.0/24")), { files });
    expect([lostOf(result)[0], lostOf(result).length]).toEqual(["10.60.0.10", count + 1]);
    expect(result.caveats.map(({ message }) => message).join()).toMatch(words);
  },
);

describe("A line that the change", () => {
  const HOSTS = "10.60.0.10 nas\n";
  const hole = eth0(route("blackhole 10.60.0.10/32"));
  const EDITS = [
    ["comments out", `# ${HOSTS}`, []],
    ["replaces", "10.60.0.100 nas\n", []],
    ["moves", `10.61.0.1 other\n${HOSTS}`, ["10.60.0.10"]],
  ] as const;

  it.each(EDITS)("%s, as in %j, leaves %j to be cut off", (_, text, lost) => {
    const files = [{ "a/etc/hosts": HOSTS }, { "a/etc/hosts": text }] as const;
    expect(lostOf(planSite(eth0(), hole, { files }))).toEqual(lost);
  });

  it.each(EDITS)("%s on a scanned host, as in %j, leaves %j to be cut off", (_, text, lost) => {
    const files = [{ "a/etc/hosts": HOSTS }, { "a/etc/hosts": text }] as const;
    const scanned = [
      { place: "/etc/hosts", lines: [{ kind: "hosts" as const, line: 1, addresses: ["10.60.0.10"] }] },
    ];
    expect(lostOf(planSite(eth0(), hole, { files, scanned }))).toEqual(lost);
  });
});

describe("A network in a Compose file", () => {
  const compose = (subnet: string, parent = "") => ({
    "a/opt/shop/compose.yml": `networks:\n  shop:\n${parent && `    driver_opts:\n      parent: ${parent}\n`}    ipam:\n      config:\n        - subnet: ${subnet}\n`,
  });
  const side = "auto eth1;iface eth1 inet static;address 10.9.0.N/24";
  const inTable = route("blackhole 10.9.0.0/25 table 7");

  it.each([
    ["is the LAN", compose("10.0.0.0/24"), route("10.0.0.64/26 via 10.0.0.4"), []],
    ["is on the NIC that gets an address in it", compose("10.9.0.0/24", "eth1"), side, []],
    ["is not on that NIC", compose("10.9.0.0/24"), side, ["10.9.0.0/24"]],
    ["has a route in a table without a rule", compose("10.9.0.0/24"), inTable, []],
    [
      "has a route in a table with a rule",
      compose("10.9.0.0/24"),
      `${inTable}up ip rule add pref 9 table 7`,
      ["10.9.0.0/24"],
    ],
  ])("%s", (_, files, more, lost) => {
    expect(lostOf(planSite(eth0(), eth0(more), { files: [files] }))).toEqual(lost);
  });
});

it.each([
  ["a", []],
  ["a.lan www", []],
  ["b", ["10.0.0.61"]],
  ["nas # not a", ["10.0.0.61"]],
])("If /etc/hosts calls its new address `%s`, `a` takes over %j", (names, lost) => {
  const files = [{ "b/etc/hosts": `10.0.0.61 ${names}\n` }] as const;
  expect(lostOf(planSite(eth0(), eth0(spare("10.0.0.61/24")), { files }))).toEqual(lost);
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
