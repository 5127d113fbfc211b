import { describe, expect, it } from "vitest";
import type { Actor, AuditGoal, HostStep } from "#apply/engine/index.js";
import { type Host, hostId, sha256Of } from "#model/index.js";
import { parseIpPrefix } from "#model/ip/index.js";
import { buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { findRuntimeFacts } from "./at-boot.js";
import { extendHistory, startHistory } from "./history.js";
import { judgeHost } from "./judge-host.js";
import { parseReading } from "./parse-reading.js";
import { findPlannedChanges } from "./planned-changes.js";

const FILE = "/etc/netplan/50.yaml";
const ROUTE = "10.80.0.0/24 via 10.7.0.1 dev eth0 ";
const SOCKET = (address: string, pid = 71): string =>
  `tcp   LISTEN 0      128    ${address}   0.0.0.0:*    users:(("db",pid=${pid},fd=3))`;

/** The parts of an answer, in the words of the real tools. */
const HOST = {
  boot: "b1",
  link: "2: eth0@if9: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP mode DEFAULT group default qlen 1000\\    link/ether 52:54:00:00:00:01 brd ff:ff:ff:ff:ff:ff link-netnsid 0",
  option: "./br0/bridge/stp_state:0",
  address:
    "2: eth0    inet 10.7.0.12/24 brd 10.7.0.255 scope global eth0\\       valid_lft forever preferred_lft forever",
  "route 4": "default via 10.7.0.1 dev eth0 proto static ",
  "route 6": "fe80::/64 dev eth0 proto kernel metric 256 pref medium",
  "rule 4": "32766:\tfrom all lookup main",
  neighbour: "",
  sysctl: "net/ipv6/conf/eth0/disable_ipv6:1\nnet/core/somaxconn:4096",
  resolved:
    "Link 2 (eth0)\n    Current Scopes: DNS\nCurrent DNS Server: 10.7.0.1\n       DNS Servers: 10.7.0.1\n                    fd00::1\n        DNS Domain: site.test",
  firewall: "iptables-nft\tfilter\tINPUT\t:INPUT ACCEPT",
  ports: "32768\t60999",
  listener: SOCKET("0.0.0.0:5432"),
  cgroup: "/proc/71/cgroup:0::/system.slice/db.service\n/proc/99/cgroup:0::/kubepods/besteffort/pod1/c",
  file: `${sha256Of("old")}  ${FILE}`,
};

type Parts = Readonly<Record<string, string>>;

const plus = (part: keyof typeof HOST, line: string): Parts => ({ [part]: `${HOST[part]}\n${line}` });
const swap = (part: keyof typeof HOST, from: string, to: string): Parts => ({
  [part]: HOST[part].replace(from, to),
});
const answer = (parts: Parts): string =>
  Object.entries({ ...parts, end: "" })
    .map(([heading, text]) => `\u0001${heading}\n${text}\n`)
    .join("");

const ROUTED = plus("route 4", ROUTE);
const DONE = { ...ROUTED, file: `${sha256Of("new")}  ${FILE}` };

const STEP: HostStep = {
  host: hostId("n2"),
  forward: [["ip", "route", "add", "10.80.0.0/24", "via", "10.7.0.1", "dev", "eth0"]],
  revert: [["ip", "route", "del", "10.80.0.0/24", "via", "10.7.0.1", "dev", "eth0"]],
  persist: [{ kind: "file", path: FILE, before: sha256Of("old"), text: "new" }],
};

/** Each entry says who was at work, and how the host then differs from `HOST`; null if it did not answer. */
type Story = readonly (readonly [Actor, Parts | null])[];

async function audit(story: Story, goal: AuditGoal = "done", accepts = false, after?: Host) {
  const moving = {
    addresses: new Set(["10.7.0.99"]),
    networks: [parseIpPrefix("10.42.0.0/16") ?? []].flat(),
  };
  const read = (parts: Parts | null) => parts && parseReading(answer({ ...HOST, ...parts }), moving);
  const first = startHistory(read({}) ?? expect.unreachable(), story[0]?.[0] ?? "others", true);
  const history = story.reduce(
    (old, [, parts], index) => extendHistory(old, read(parts), story[index + 1]?.[0] ?? "others"),
    first,
  );
  const planned = findPlannedChanges([STEP], { before: undefined, after }, true);
  const { faults, remarks } = await judgeHost(
    { host: STEP.host, history, planned, sources: undefined, mayLoseAtBoot: () => accepts },
    goal,
  );
  return { faults: faults.join(". "), remarks: remarks.join(". ") };
}

const QUIET = { faults: "", remarks: "" };

const HARMS: readonly (readonly [string, Parts])[] = [
  ["the sysctl `net.ipv6.conf.eth0.disable_ipv6` is `0` instead of `1`", swap("sysctl", "ipv6:1", "ipv6:0")],
  [
    "the resolver's `DNS Domain` on `eth0` (`site.test`) is gone",
    swap("resolved", "DNS Domain: site.test", ""),
  ],
  ["is `10.7.0.1` instead of `10.7.0.1 fd00::1`", swap("resolved", "fd00::1", "")],
  ["`qlen` of `eth0` is `10` instead of `1000`", swap("link", "qlen 1000", "qlen 10")],
  ["`stp_state` of `br0` is `1` instead of `0`", swap("option", ":0", ":1")],
  ["the address 10.7.0.12/24 on `eth0` is gone", { address: "" }],
  [
    "the route `fd00:9::/64 via fd00::1 metric 1024` on `eth0` is new",
    plus("route 6", "fd00:9::/64 via fd00::1 dev eth0 metric 1024 pref medium"),
  ],
  [
    "the rule `100 from 10.7.0.12 lookup 7` is new",
    plus("rule 4", "100:\tfrom 10.7.0.12 lookup 7 proto static"),
  ],
  [
    "the neighbour entry 10.7.0.5 on `eth0` is new",
    { neighbour: "10.7.0.5 dev eth0 lladdr 52:54:00:00:00:05 PERMANENT" },
  ],
  ["the firewall's `iptables -t filter :INPUT DROP` is new", swap("firewall", "ACCEPT", "DROP")],
  ["the listener on TCP port 5432 is gone", { listener: "" }],
  ["`networkd setup` of `eth0` (`failed`) is new", { failed: "eth0" }],
];

describe.each(HARMS)("That %s", (clause, harm) => {
  it("fails a run whose proved step has caused it", async () => {
    const { faults } = await audit([
      ["proved", { ...ROUTED, ...harm }],
      ["others", { ...DONE, ...harm }],
    ]);
    expect(faults).toMatch(/^A step has changed more on `n2` than the plan says: /);
    expect(faults).toContain(clause);
  });

  it("is nothing if it has passed by the end, or if a guarded step has caused it", async () => {
    expect(
      await audit([
        ["proved", { ...ROUTED, ...harm }],
        ["others", DONE],
      ]),
    ).toEqual(QUIET);
    expect(
      await audit([
        ["guarded", { ...ROUTED, ...harm }],
        ["others", { ...DONE, ...harm }],
      ]),
    ).toEqual(QUIET);
  });

  it("is named and kept if someone else has caused it", async () => {
    const found = await audit([
      ["proved", ROUTED],
      ["others", { ...DONE, ...harm }],
    ]);
    expect(found).toEqual({ faults: "", remarks: expect.stringContaining(clause) });
  });

  it("rules out the previous state if a guarded step has left it behind, but not if someone else has", async () => {
    const left = await audit(
      [
        ["guarded", harm],
        ["others", harm],
        ["guarded", harm],
      ],
      "rolled-back",
    );
    expect(left.faults).toContain(clause);
    const kept = await audit(
      [
        ["guarded", ROUTED],
        ["others", { ...ROUTED, ...harm }],
        ["guarded", harm],
      ],
      "rolled-back",
    );
    expect(kept).toEqual({ faults: "", remarks: expect.stringContaining(clause) });
  });
});

it.each<readonly [string, Parts]>([
  [
    "a lost carrier",
    swap("link", ",LOWER_UP> mtu 1500 qdisc noqueue state UP", "> mtu 1500 qdisc noqueue state DOWN"),
  ],
  ["a pod's interface", plus("link", "7: veth1a2b3c4d@if2: <BROADCAST,UP> mtu 1450 master cni0")],
  ["a virtual address", plus("address", "2: eth0    inet 10.7.0.99/32 scope global eth0")],
  ["a route to pods", { "route 4": `${ROUTED["route 4"]}\n10.42.3.0/24 via 10.7.0.13 dev eth0 ` }],
  ["a route of BGP", { "route 4": `${ROUTED["route 4"]}\n10.9.0.0/24 via 10.7.0.13 dev eth0 proto bird ` }],
  [
    "an advertised router",
    plus("route 6", "default via fe80::1 dev eth0 proto ra metric 1024 expires 1790sec pref medium"),
  ],
  ["a daemon's copy of a route", { "route 4": `${ROUTED["route 4"]}\n${ROUTE}proto static onlink ` }],
  ["another current DNS server", swap("resolved", "Server: 10.7.0.1", "Server: fd00::1")],
  ["the sysctls of a new module", plus("sysctl", "net/netfilter/nf_conntrack_max:65536")],
  ["a pod's port", plus("listener", SOCKET("0.0.0.0:9100", 99))],
  ["a port that the kernel has chosen", plus("listener", SOCKET("127.0.0.1:41234"))],
])("%s has an owner, and is left out", async (_, parts) => {
  const noise = { ...DONE, ...parts };
  expect(
    await audit([
      ["proved", noise],
      ["others", noise],
    ]),
  ).toEqual(QUIET);
  expect(
    await audit([
      ["proved", ROUTED],
      ["others", noise],
    ]),
  ).toEqual(QUIET);
});

describe("Someone else rules out Done by", () => {
  it.each<readonly [string, Parts]>([
    ["the route `10.80.0.0/24 via 10.7.0.1` on `eth0` is gone", { "route 4": HOST["route 4"] }],
    [
      "the route `10.80.0.0/24 via 10.7.0.2` on `eth0` is new",
      { "route 4": `${ROUTED["route 4"]}\n10.80.0.0/24 via 10.7.0.2 dev eth0 ` },
    ],
    [`the file \`${FILE}\` has other content`, { file: HOST.file }],
  ])("making it so that %s", async (clause, parts) => {
    const { faults } = await audit([
      ["proved", ROUTED],
      ["others", { ...DONE, ...parts }],
    ]);
    expect(faults).toBe(`Something else has undone or overridden the change on \`n2\`: ${clause}`);
  });

  it("undoing what a guarded step had at its gate, and not by what settles before that", async () => {
    const raised = { ...DONE, ...swap("sysctl", "4096", "9000") };
    expect(
      (
        await audit([
          ["guarded", raised],
          ["others", raised],
          ["others", DONE],
        ])
      ).faults,
    ).toContain("somaxconn");
    expect(
      await audit([
        ["guarded", raised],
        ["others", DONE],
        ["others", DONE],
      ]),
    ).toEqual(QUIET);
  });

  it("a guarded setting that is taken back after its daemon has finished, but not one that stays", async () => {
    const settling: Story = [
      ["guarded", { ...DONE, ...swap("sysctl", "4096", "1") }],
      ["others", { ...DONE, ...swap("sysctl", "4096", "8192") }],
    ];
    expect((await audit([...settling, ["others", DONE]])).faults).toContain("somaxconn");
    expect(await audit(settling)).toEqual(QUIET);
  });

  it("no spare route with a higher metric", async () => {
    const spare = { "route 4": `${ROUTED["route 4"]}\n10.80.0.0/24 via 10.7.0.2 dev eth0 metric 50 ` };
    expect(
      (
        await audit([
          ["proved", ROUTED],
          ["others", { ...DONE, ...spare }],
        ])
      ).faults,
    ).toBe("");
  });
});

it("A spare NIC that was up for a while counts as restored, although it keeps its queue", async () => {
  const nic = (flags: string, queue: string): Parts =>
    plus("link", `3: eth1: <${flags}> mtu 1500 qdisc ${queue}`);
  const story: Story = [
    ["others", nic("BROADCAST", "noop")],
    ["proved", nic("BROADCAST,UP", "fq_codel")],
    ["proved", nic("BROADCAST", "fq_codel")],
  ];
  expect((await audit(story, "rolled-back")).faults).toBe("");
});

it("A step is blamed for all that changes until its host is read again", async () => {
  const { faults } = await audit([
    ["proved", null],
    ["others", { ...DONE, listener: "" }],
  ]);
  expect(faults).toContain("TCP port 5432 is gone");
});

it("A planned route that is not there at the end rules out Done, also if no reading has seen it", async () => {
  const after = buildSnapshot({
    n2: {
      links: { eth0: { on: "lan", addresses: ["10.7.0.12/24"] } },
      routes: ["10.80.0.0/24 via 10.7.0.1"],
    },
  }).hosts.get(STEP.host);
  const story = (parts: Parts): Story => [
    ["proved", null],
    ["others", { ...DONE, ...parts }],
  ];
  expect((await audit(story({ "route 4": HOST["route 4"] }), "done", false, after)).faults).toContain(
    "`10.80.0.0/24 via 10.7.0.1` on `eth0` is gone",
  );
  expect(await audit(story({}), "done", false, after)).toEqual(QUIET);
});

it("A route that busybox shows without its owner is only named", async () => {
  const flapped = {
    ...DONE,
    busybox: "",
    "route 4": `${ROUTED["route 4"]}\n10.9.0.0/24 via 10.7.0.13 dev eth0 `,
  };
  expect(
    await audit([
      ["proved", flapped],
      ["others", flapped],
    ]),
  ).toEqual({ faults: "", remarks: expect.stringContaining("10.9.0.0/24") });
});

it("A file with secrets is expected as the host completes it", () => {
  const persist = [
    {
      kind: "file",
      path: FILE,
      before: null,
      text: "key: secret-not-copied:5:3:",
      written: sha256Of("key: abc"),
    },
  ] as const;
  const { files } = findPlannedChanges([{ ...STEP, persist }], { before: undefined, after: undefined }, true);
  expect(files.get(FILE)).toBe(sha256Of("key: abc"));
});

it("A rollback that removes what someone else has added says so", async () => {
  const added = plus("rule 4", "100:\tfrom 10.7.0.12 lookup 7");
  const found = await audit(
    [
      ["guarded", {}],
      ["others", added],
      ["guarded", {}],
    ],
    "rolled-back",
  );
  expect(found).toEqual({ faults: "", remarks: expect.stringMatching(/also undone.*lookup 7/) });
});

it("What a trial boot loses fails the run unless it was accepted, and always rules out the previous state", async () => {
  const booted = { boot: "b2", listener: "" };
  const story: Story = [
    ["proved", ROUTED],
    ["others", DONE],
    ["boot", { ...DONE, ...booted }],
  ];
  expect((await audit(story)).faults).toContain("only at run time: the listener on TCP port 5432 is gone");
  expect(await audit(story, "done", true)).toEqual({ faults: "", remarks: expect.stringContaining("5432") });
  expect((await audit([...story, ["proved", booted]], "rolled-back", true)).faults).toContain("5432");
});

it("A part that the host cannot print is not taken for empty, and an answer that is cut short is none", async () => {
  const unread = { ...DONE, listener: "", "unread listener": "" };
  expect(
    await audit([
      ["proved", unread],
      ["others", DONE],
    ]),
  ).toEqual(QUIET);
  expect(parseReading(answer(HOST).slice(0, -6), { addresses: new Set(), networks: [] })).toBeNull();
});

it("No secret in a rule, and no digest, is shown", async () => {
  const parts = {
    ...DONE,
    ...plus(
      "firewall",
      'iptables-nft\tfilter\tINPUT\t-A INPUT -m comment --comment "password=hunter2hunter2" -j DROP',
    ),
    file: `${DONE.file}\n${sha256Of("key")}  /etc/wireguard/key`,
  };
  const { remarks } = await audit([
    ["proved", ROUTED],
    ["others", parts],
  ]);
  expect(remarks).toMatch(/-A INPUT.*`\/etc\/wireguard\/key` is new/);
  expect(remarks).not.toMatch(/hunter2|[0-9a-f]{32}/);
});

it.each([
  ["lan0", 0],
  ["lan1", 2],
])("A boot that names a NIC `lan0`, where the plan says `%s`, gives %i remarks", async (to, count) => {
  const read = (name: string) =>
    parseReading(answer(HOST).replaceAll("eth0", name), { addresses: new Set(), networks: [] }) ??
    expect.unreachable();
  const history = extendHistory(startHistory(read("eth0"), "boot", true), read("lan0"), "others");
  const planned = findPlannedChanges([], { before: undefined, after: undefined }, true);
  const renames = [{ from: to === "lan0" ? "eth0" : "eth1", to }];
  const audited = {
    host: STEP.host,
    history,
    planned,
    sources: undefined,
    mayLoseAtBoot: () => true,
    renames,
  };
  expect((await judgeHost(audited, "done")).remarks).toHaveLength(count);
});

describe("Before a reboot, the same reading names", () => {
  const AT_BOOT = { unit: "db.service", sysctl: HOST.sysctl, firewall: "" };
  const rule = "nft\tinet hand\tin\ttcp dport 23 drop";

  it.each<readonly [string, Parts, Parts, readonly string[]]>([
    ["nothing on a host that has only what its files say", {}, {}, []],
    ["a server that no unit starts", {}, { unit: "" }, ["TCP port 5432"]],
    ["a rule that no file has", { firewall: rule }, {}, ["nft inet hand in: tcp dport 23 drop"]],
    ["no rule that a file has", { firewall: rule }, { firewall: rule }, []],
    [
      "no rule of ufw",
      { firewall: "iptables-nft\tfilter\tINPUT\t-A INPUT -j ufw-before-input" },
      { ufw: "" },
      [],
    ],
    ["a sysctl that no file has", swap("sysctl", "4096", "9000"), {}, ["net.core.somaxconn"]],
    [
      "DNS settings that a program has set",
      {},
      { "runtime-dns": "eth0\tnetworkd\truntime\tyes" },
      ["DNS Servers", "DNS Domain"],
    ],
  ])("%s", (_, now, atBoot, names) => {
    const answers = { now: answer({ ...HOST, ...now }), atBoot: answer({ ...AT_BOOT, ...atBoot }) };
    expect(findRuntimeFacts(answers, undefined)?.map(({ name }) => name)).toEqual(names);
  });
});

it("A rollback after a takeover may remove the files in `/run` that its first reading has, and no others", async () => {
  const read = (parts: Parts) =>
    parseReading(answer({ ...HOST, ...parts }), { addresses: new Set(), networks: [] }) ??
    expect.unreachable();
  const faultsWithout = async (path: string, isFromStart: boolean) => {
    const first = startHistory(read(plus("file", `${sha256Of("new")}  ${path}`)), "proved", isFromStart);
    const history = extendHistory(first, read({}), "others");
    const planned = findPlannedChanges([STEP], { before: undefined, after: undefined }, true);
    const audited = { host: STEP.host, history, planned, sources: undefined, mayLoseAtBoot: () => false };
    return (await judgeHost(audited, "rolled-back")).faults;
  };
  expect(await faultsWithout("/run/netplan/50.yaml", false)).toEqual([]);
  expect(await faultsWithout("/run/netplan/50.yaml", true)).toHaveLength(1);
  expect(await faultsWithout("/etc/netplan/60.yaml", false)).toHaveLength(1);
});
