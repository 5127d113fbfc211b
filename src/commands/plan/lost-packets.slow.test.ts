import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { GUESSED_SEGMENTS } from "#formats/fleet/index.js";
import { hostId, need } from "#model/index.js";
import { renderPlanVerdict } from "#output/results/index.js";
import { comparePackets, findInterruptions } from "#plan/differential/index.js";
import { planIntent } from "#plan/planner/index.js";
import { listUses } from "#plan/uses/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { openNetwork } from "#workspace/index.js";
import { eth0, planSite, type Site, writeSite } from "../../../test/builders/loss-site.js";
import { type Files, planFiles, withFiles } from "../../../test/builders/plan-files.js";
import { findDoubts } from "./find-doubts.js";

function compareSite(files: Files) {
  return withFiles(files, (folder) => {
    const open = (tree: string) =>
      need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }));
    const ends = changeBetween(open("before"), open("after"));
    const intent = planIntent(ends);
    return { ...comparePackets(ends, intent, listUses(ends, intent)), intent };
  });
}

/** Each named loss as `effect sender > destination ports`. */
function listLosses({ outcome, caveats }: PlanResult): readonly string[] {
  expect(["proved", "guarded"]).toContain(outcome.kind);
  return caveats
    .flatMap(({ packets = [] }) => packets)
    .flatMap(({ effect, sender, hosts, sources = hosts, to, ports = [] }) =>
      sources.flatMap((from) =>
        to.map((each) => `${effect} ${sender === "pods" ? "pods@" : ""}${from} > ${each} ${ports}`.trim()),
      ),
    );
}

function listRefused({ outcome }: PlanResult): readonly string[] {
  return outcome.kind === "refused"
    ? outcome.broken.map(({ from, to, port }) => `${from} ${to} ${port?.number}`)
    : [];
}

const route = (text: string): string => eth0(`up ip route add ${text}`);
const SITE = route("10.50.0.0/16 via 10.0.0.2");
const WIDE = eth0("", "10.0.0.N/8");
const SECOND_FIRST = eth0("up ip addr add 10.0.0.N/24 dev eth0", "10.0.0.99/24");
const BRIDGED = "auto br0;iface br0 inet static;address 10.0.0.N/24;gateway 10.0.0.1;bridge_ports eth0";
const router = (more = "", on = 1): string =>
  eth0(
    `up sysctl -w net.ipv4.ip_forward=${on};auto eth1;iface eth1 inet static;address 192.168.5.1/24;${more}`,
  );
const ipv6 = (more: string): string =>
  eth0(`iface eth0 inet6 static;address fd00::N/64;gateway fd00::1;${more}`);
const input = (rule: string): string =>
  `chain input {\ntype filter hook input priority 0; policy drop;\nct state established,related accept\niifname "lo" accept\nip protocol icmp accept\ntcp dport 22 accept\n${rule}\n}`;
const NAT = 'chain post {\ntype nat hook postrouting priority 100;\noifname "eth0" masquerade\n}';
const uplink = (more: string): string =>
  eth0(
    `auto eth1;iface eth1 inet static;address 81.2.3.5/29;up ip route add default via 81.2.3.1 table 100;${more}`,
  );
const linkLocal = (link: string): string =>
  ipv6(
    `auto eth1;iface eth1 inet6 static;address fd00:1::N/64;up ip -6 route add fd00:50::/48 via fe80::1 dev ${link}`,
  );
const CLUSTER = "clusters: { c: { servers: [a], agents: [b] } }";

describe("A loss of unused packets is named", () => {
  it.each<[string, string, string, string, Site?]>([
    ["a removed route", SITE, eth0(), "unsure a > 10.50.0.0/16"],
    ["the replies over a removed route", SITE, eth0(), "unsure 10.50.0.0/16 > 10.0.0.11/32"],
    ["a removed host route", route("10.50.0.9/32 via 10.0.0.2"), eth0(), "unsure a > 10.50.0.9/32"],
    ["an unknown next hop", SITE, route("10.50.0.0/16 via 10.0.0.3"), "unsure a > 10.50.0.0/16"],
    ["a wider prefix", eth0(), WIDE, "lost a > 10.20.0.0/16"],
    ["a blackhole in a routed network", eth0(), route("blackhole 10.20.3.0/24"), "lost a > 10.20.3.0/24"],
    ["a policy rule", eth0(), eth0("up ip rule add to 10.20.7.0/24 prohibit"), "lost a > 10.20.7.0/24"],
    ["a new first address", eth0(), SECOND_FIRST, "new-source a > 10.0.0.0/24"],
    [
      "a removed IPv6 route",
      ipv6("up ip -6 route add fd00:50::/48 via fd00::2"),
      ipv6(""),
      "unsure a > fd00:50::/48",
    ],
    ["the end of forwarding", router(), router("", 0), "lost 192.168.5.0/24 > 0.0.0.0/0", { rules: [NAT] }],
    [
      "a rule for routed machines",
      router(),
      router("up ip rule add iif eth1 to 10.20.0.0/16 prohibit"),
      "lost 192.168.5.0/24 > 10.20.0.0/16",
      { rules: [NAT] },
    ],
    [
      "a rule for pods",
      eth0(),
      eth0("up ip rule add from 10.42.0.0/16 to 10.20.0.0/16 prohibit"),
      "lost pods@a > 10.20.0.0/16",
      { fleet: CLUSTER },
    ],
    [
      "a rule that matches only the old interface",
      eth0(),
      BRIDGED,
      "lost b > 10.0.0.11/32 udp/5000-5009",
      { rules: [input('iifname "eth*" udp dport 5000-5009 accept')] },
    ],
    [
      "such a rule for one machine",
      eth0(),
      BRIDGED,
      "lost 10.20.0.7/32 > 10.0.0.11/32 tcp/873",
      { rules: [input('iifname "eth*" ip saddr 10.20.0.7 tcp dport 873 accept')] },
    ],
    [
      "a rule that names the old address",
      eth0(),
      eth0("", "10.0.0.21/24"),
      "lost b > 10.0.0.11/32 tcp/80",
      { rules: [input("ip daddr 10.0.0.11 tcp dport 80 accept")] },
    ],
    [
      "a port that new rules close",
      eth0(),
      eth0(),
      "lost 0.0.0.0/0 > 10.0.0.11/32 tcp/443",
      { rules: [input("tcp dport { 80, 443 } accept"), input("tcp dport 80 accept")] },
    ],
    [
      "a prefix that takes in a part of the internet",
      router(),
      router().replace("5.1/24", "5.1/8"),
      "lost a > 192.0.0.0/8",
    ],
    [
      "a public address that loses its source rule",
      uplink("up ip rule add from 81.2.3.5 lookup 100"),
      uplink(""),
      "unsure 0.0.0.0/0 > 81.2.3.5/32",
    ],
    [
      "a link-local next hop on another wire",
      linkLocal("eth0"),
      linkLocal("eth1"),
      "unsure a > fd00:50::/48",
    ],
    [
      "a router that gets another address",
      router(),
      router().replace("5.1/", "5.254/"),
      "unsure 192.168.5.0/24 > 0.0.0.0/0",
      { rules: [NAT] },
    ],
    [
      "a router that does not masquerade, and gets another address on its uplink",
      router("up ip route add 10.60.0.0/16 via 10.0.0.9"),
      router("up ip route add 10.60.0.0/16 via 10.0.0.9").replace("10.0.0.N", "10.0.0.21"),
      "unsure 192.168.5.0/24 > 10.60.0.0/16",
    ],
    ["the last of many hosts", SITE, eth0(), "unsure n39 > 10.50.0.0/16", { more: 40 }],
  ])("for %s", (_, before, after, ...[loss, site]) => {
    const result = planSite(before, after, site);
    expect(listLosses(result)).toContain(loss);
    expect(result.file?.notCovered).toBeDefined();
    expect(findDoubts(result, true)).not.toEqual([]);
  });

  it("in the line after the verdict, and one host goes first", () => {
    const { file } = planSite(SITE, eth0(), { more: 2 });
    expect(file && renderPlanVerdict(file).split("\n")).toEqual([
      "Proved: 3 hosts change in 2 phases, with caveats.",
      "Not covered: traffic to `10.50.0.0/16`.",
      "All other traffic that works now keeps working in every intermediate state.",
    ]);
    expect(file?.phases.map(({ steps }) => steps.length)).toEqual([1, 2]);
  });
});

it.each<[string, string, string, Site?]>([
  ["a new route", eth0(), route("10.77.0.0/16 via 10.0.0.3")],
  ["a router that forwards the same", SITE, route("10.50.0.0/16 via 10.0.0.4")],
  [
    "another gateway to the internet",
    eth0("dns-nameservers 9.9.9.9"),
    eth0("dns-nameservers 9.9.9.9", undefined, "10.0.0.4"),
    { fleet: CLUSTER },
  ],
  ["a route that the default route replaces", route("10.20.0.0/16 via 10.0.0.1"), eth0()],
  ["a prefix that grows into unused addresses", eth0(), eth0("", "10.0.0.N/22")],
  [
    "a new subnet behind a firewall",
    eth0(),
    router("", 0),
    { rules: [input('iifname "eth0" tcp dport 80 accept')] },
  ],
  ["a second address", eth0(), eth0("up ip addr add 10.0.0.99/24 dev eth0")],
  ["a new address", eth0(), eth0("", "10.0.0.21/24"), { connections: ["10.0.0.11 10.20.0.5 2049"] }],
  ["a new subnet", eth0(), eth0("auto eth1;iface eth1 inet static;address 192.168.5.1/24")],
  ["a bridge under rules that name no interface", eth0(), BRIDGED, { rules: [input("tcp dport 80 accept")] }],
])("Nothing is said of %s", (_, before, after, site) => {
  expect(listLosses(planSite(before, after, site))).toEqual([]);
});

describe("A loss is refused", () => {
  const NAS = { connections: ["10.0.0.11 10.99.0.5 2049"] };
  const SOURCE_RULE = eth0(
    "up ip route add default via 10.0.0.1 table 100;up ip rule add from 10.0.0.N lookup 100",
  );

  it.each<[string, string, string, Site, string]>([
    ["for a machine that no file names", eth0(), WIDE, NAS, "a 10.99.0.5 2049"],
    [
      "if only the old gateway is known to reach it",
      eth0(),
      eth0("", undefined, "10.0.0.4"),
      NAS,
      "a 10.99.0.5 2049",
    ],
    ["if it gets another source", eth0(), SECOND_FIRST, NAS, "a 10.99.0.5 2049"],
    [
      "if a host takes its address",
      eth0(),
      eth0("up ip addr add 10.0.0.99/24 dev eth0"),
      { connections: ["10.0.0.11 10.0.0.99 2049"] },
      "a 10.0.0.99 2049",
    ],
    [
      "for a client outside",
      SITE,
      eth0(),
      { connections: ["10.50.1.1 10.0.0.11 22"] },
      "a 10.50.1.1 undefined",
    ],
    [
      "under new rules",
      eth0(),
      eth0(),
      { connections: ["10.0.0.12 10.0.0.11 80"], rules: [input("tcp dport 80 accept"), input("")] },
      "b 10.0.0.11 80",
    ],
    [
      "for a DNS server",
      eth0("dns-nameservers 10.99.0.53"),
      `${WIDE}dns-nameservers 10.99.0.53`,
      {},
      "a 10.99.0.53 53",
    ],
    ["for pods and the API on their node", eth0(), SOURCE_RULE, { fleet: CLUSTER }, "a 10.0.0.11 6443"],
  ])("%s", (_, before, after, ...[site, flow]) => {
    expect(listRefused(planSite(before, after, site))).toContain(flow);
  });

  it.each(["10.0.0.11 10.99.0.5 2049", "10.99.0.5 10.0.0.11 22"])(
    "for `%s`, until the printed invariant allows it",
    (connection) => {
      const site = { connections: [connection] };
      const { outcome } = planSite(eth0(), WIDE, site);
      const invariant = /`(\{.*\})`/.exec((outcome.kind === "refused" && outcome.broken[0]?.fix) || "")?.[1];
      const allowed = planSite(eth0(), WIDE, { ...site, fleet: `invariants: [${invariant}]` });
      expect(allowed.outcome.kind).toBe("proved");
      expect(allowed.caveats.map(({ kind }) => kind)).toContain("freed");
    },
  );
});

describe("Among hosts that change alike,", () => {
  it("one is refused for a DNS server that only it uses", () => {
    const files = Object.entries(writeSite(eth0(), WIDE, { more: 32 })).map(([path, text]) => [
      path,
      path.includes("/n7/") ? `${text}dns-nameservers 10.99.0.53\n` : text,
    ]);
    expect(listRefused(planFiles(Object.fromEntries(files)))).toEqual(["n7 10.99.0.53 53"]);
  });

  it("the states between are tried in both directions between the first and the last, and not for every pair", () => {
    const { watched, watchedApart } = compareSite(writeSite(SITE, BRIDGED, { more: 10 }));
    const pairs = [...watched, ...watchedApart(String)].map(({ host, owner }) => `${host} ${owner}`);
    expect(watchedApart(() => "all at once")).toEqual([]);
    expect(pairs).toEqual(expect.arrayContaining(["a n0", "n0 a", "n0 n9", "n9 n0"]));
    expect(pairs).not.toContain("n4 n5");
  });
});

it("Without work left for the states between, connections are still tried, and other classes are named", () => {
  const after = eth0("", "10.0.0.N/24", "10.0.0.4");
  const { outcome } = planSite(eth0(), after);
  const { watched, intent } = compareSite(writeSite(eth0(), after, {}));
  if (outcome.kind !== "proved") throw new Error(`expected a plan, found ${outcome.kind}`);
  const use = {
    kind: "flow",
    host: hostId("a"),
    from: { kind: "self" },
    to: { kind: "self" },
    evidence: { kind: "dns" },
  } as const;
  const harmsOf = (classes: typeof watched, maxHops?: number) =>
    new Set(findInterruptions(outcome, classes, intent, maxHops).map(({ harm }) => harm.kind));
  expect(harmsOf(watched)).toEqual(new Set());
  expect(harmsOf(watched, 0)).toEqual(new Set(["unmodelled"]));
  expect(
    harmsOf(
      watched.map((each) => ({ ...each, use })),
      0,
    ),
  ).toEqual(new Set());
});

it("An invariant for the whole network lets `--strict` pass", () => {
  const result = planSite(SITE, eth0(), {
    fleet: "invariants: [{ flow: { from: a, to: 10.50.0.0/16 }, expect: free, why: closed }]",
  });
  expect([result.outcome.kind, result.file?.notCovered, findDoubts(result)]).toEqual([
    "proved",
    undefined,
    [],
  ]);
});

it("The order of hosts keeps a class that only the comparison knows", () => {
  const forward = "up sysctl -w net.ipv4.ip_forward=1;up sysctl -w net.ipv4.conf.all.send_redirects=0";
  const ofB = (more: string): string =>
    `${eth0(`${forward};${more}`, "10.0.0.12/24").replaceAll(";", "\n")}\n`;
  const { outcome, caveats } = planFiles({
    ...writeSite(route("10.50.0.9/32 via 10.0.0.2"), route("10.50.0.9/32 via 10.0.0.12"), {}),
    "before/b/etc/network/interfaces": ofB(""),
    "after/b/etc/network/interfaces": ofB("up ip route add 10.50.0.9/32 via 10.0.0.2"),
  });
  expect(
    outcome.kind === "proved" && outcome.phases.map(({ steps }) => steps.map(({ host }) => host)),
  ).toEqual([["b"], ["a"]]);
  expect(caveats.flatMap(({ packets = [] }) => packets)).toEqual([]);
});

it("A temporary setting keeps a class that only the comparison knows", () => {
  const { outcome, file } = planFiles({
    "pointsman.yaml": `version: 1
name: alone
hosts: { a: { os: debian, configuration: [{ ifupdown: a }] } }
segments: { lan: { ports: [{ host: a, link: eth0 }] } }`,
    "before/a": "auto eth0\niface eth0 inet static\naddress 10.0.0.2/24\n",
    "after/a": "auto eth0\niface eth0 inet static\naddress 10.0.0.3/24\n",
  });
  expect(outcome).toMatchObject({ kind: "proved", helpers: [{ kind: "kept-secondaries" }] });
  expect(file?.notCovered).toBeUndefined();
});

describe("A VXLAN tunnel in a bridge", () => {
  const zone = (own: number, peer: number, id = 7): string =>
    eth0(
      `auto br7;iface br7;bridge_ports vx7;auto vx7;iface vx7;vxlan-id ${id};vxlan_remoteip 10.0.0.${peer};`,
      `10.0.0.${own}/24`,
    ).replaceAll(";", "\n");

  it.each([
    ["is unknown with a mistyped peer", zone(11, 21), zone(12, 11), "unknown"],
    ["is unknown with another VNI at one end", zone(11, 12, 8), zone(12, 11), "unknown"],
    ["is unknown if its peer moves away", zone(11, 12), zone(22, 11), "unknown"],
    ["is proved with one more peer", `${zone(11, 12)}vxlan_remoteip 10.0.0.13\n`, zone(12, 11), "proved"],
  ])("%s", (_, ofA, ofB, kind) => {
    const files = writeSite(zone(11, 12), ofA, {});
    const { outcome } = planFiles({
      ...files,
      "pointsman.yaml": files["pointsman.yaml"]?.replaceAll("debian", "proxmox") ?? "",
      "before/b/etc/network/interfaces": zone(12, 11),
      "after/b/etc/network/interfaces": ofB,
    });
    expect(outcome.kind).toBe(kind);
  });
});

it.each([
  [`assumptions: ["${GUESSED_SEGMENTS}"]`, ["the guessed segment of `a`"]],
  ["", undefined],
])("A host that stops using its gateway for neighbours, with `%s`, leaves out %j", (fleet, parts) => {
  expect(planSite(eth0("pointopoint 10.0.0.1", "10.0.0.N/32"), eth0(), { fleet }).file?.notCovered).toEqual(
    parts,
  );
});

it.each([
  ["", 1],
  ["accept: [Calico]", 1],
  ["accept: [pod-network]", 0],
])("k3s without flannel is proved in part, and with `%s` gives `--strict` %i doubts", (accept, count) => {
  const result = planSite(eth0(), SITE, {
    fleet: `clusters: { c: { servers: [a], backend: none } }\n${accept}`,
  });
  expect(result.file?.notCovered).toEqual(["the pod network"]);
  expect(findDoubts(result)).toHaveLength(count);
});

it("A bridge that keeps its uplink expects no answer on a further port", () => {
  expect(planSite(BRIDGED, `${BRIDGED} eth1`).outcome).toMatchObject({ kind: "proved", switchSteps: [] });
});

it("A port that an unchanged host forwards is lost if its server answers through another router", () => {
  const forward = `${NAT.replace("eth0", "eth1")}\nchain pre {\ntype nat hook prerouting priority -100;\niifname "eth1" tcp dport 443 dnat to 10.0.0.12\n}`;
  const server = (gateway: string): string => eth0("", "10.0.0.12/24", gateway).replaceAll(";", "\n");
  const result = planFiles({
    ...writeSite(router(), router(), {
      rules: [forward],
      fleet: "invariants: [{ flow: { from: b, to: 192.168.5.1/32 }, expect: free, why: x }]",
    }),
    "before/b/etc/network/interfaces": server("10.0.0.11"),
    "after/b/etc/network/interfaces": server("10.0.0.1"),
  });
  expect(listLosses(result)).toContain("lost 192.168.5.0/24 > 192.168.5.1/32 tcp/443");
});

describe("A router whose uplink gives up its address", () => {
  const uplink = (address: string): string =>
    `${eth0("post-up sysctl -w net.ipv4.ip_forward=1")};auto eth1;iface eth1 inet ${address};up ip route add 10.80.0.0/16 via 198.51.100.1 dev eth1 onlink`;
  const OLD = uplink("static;address 198.51.100.2/29");
  const CLIENT = { connections: ["10.80.0.5 10.0.0.11 5432 in"] };

  it("is refused if a client comes that way", () => {
    expect(listRefused(planSite(OLD, uplink("manual"), CLIENT))).toEqual(["a 10.80.0.5 undefined"]);
  });

  it("loses what lies beyond it otherwise", () => {
    expect(listLosses(planSite(OLD, uplink("manual")))).toContain("lost 10.0.0.0/24 > 10.80.0.0/16");
  });

  it("is only doubted if it gets another address", () => {
    const losses = listLosses(planSite(OLD, uplink("static;address 198.51.100.3/29"), CLIENT));
    expect(losses).toContain("unsure 10.0.0.0/24 > 10.80.0.0/16");
  });
});
