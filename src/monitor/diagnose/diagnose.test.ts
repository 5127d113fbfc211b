import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { diagnosePaste } from "./diagnose.js";
import type { Diagnosis } from "./diagnosis.js";
import { RULES } from "./rules/all.js";

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");
const diagnose = (text: string): Diagnosis => diagnosePaste([{ file: "-", text, host: null }]);

const CASES = ["faults", "variants", "lookalikes"]
  .flatMap((name) => read(`fixtures/${name}.txt`).split(/^=== /m).slice(1))
  .map((text) => {
    const [head = "", ...lines] = text.split("\n");
    const [name = "", hosts = "", sure, facts = ""] = head.split(" | ");
    const [fault = "", healthy = ""] = ["$1", "$2"].map((side) =>
      lines.join("\n").replace(/\{\{(.*?)\|(.*?)\}\}/g, side),
    );
    return { name, hosts: hosts.split(" ").filter(Boolean), sure, facts: facts.split(" "), fault, healthy };
  });

describe.each(CASES)("The fault $name", ({ name, hosts, sure, facts, fault, healthy }) => {
  it("is the first cause, with its hosts, its facts and its lines", () => {
    const [first] = diagnose(fault).causes;
    expect(first).toMatchObject({ class: name, hosts, sure });
    expect(facts.filter((fact) => !first?.summary.includes(fact))).toEqual([]);
    expect(first?.decide.hosts?.length).toBeGreaterThan(0);
    expect(first?.evidence.length).toBeGreaterThan(0);
    for (const { line, text } of first?.evidence ?? [])
      expect(fault.split("\n")[line - 1]?.replace(/\s/g, "")).toContain(
        text.replace(/\s|secret-not-copied/g, ""),
      );
  });

  it("is not reported for the most similar healthy output", () => {
    expect(diagnose(healthy).causes.map((cause) => cause.class)).not.toContain(name);
  });
});

const HEALTHY = read("fixtures/healthy.txt")
  .split(/^=== /m)
  .slice(1)
  .map((text) => text.split(/\n(.*)/s, 2));

it.each(HEALTHY)("No cause is likely if %s", (_, text = "") => {
  expect(diagnose(text).causes.filter(({ sure }) => sure !== "possible")).toEqual([]);
});

describe("A diagnosis", () => {
  const caseOf = (name: string): string => CASES.find((each) => each.name === name)?.fault ?? "";

  it("has a case for each class", () => {
    const classes = RULES.map(([name]) => name);
    expect(new Set(CASES.map(({ name }) => name))).toEqual(new Set(classes));
  });

  it("asks for the confirming command, unless it is certain", () => {
    expect(diagnose("n1$ cat /etc/sysctl.conf\nnet.bridge.bridge-nf-call-iptables = 0").missing).toEqual([
      "the output of `sysctl net.bridge.bridge-nf-call-iptables` on `n1`",
    ]);
    expect(diagnose(caseOf("vtep-mac-mismatch")).missing).toEqual([]);
  });

  it("denies no default route that the paste shows, and does not ask for it", () => {
    const log = 'n1$ journalctl -u k3s\nlevel=fatal msg="unable to select an IP from default routes."\n';
    const routes = (host: string, own: string): string =>
      `${host}$ ip route\ndefault via ${own}.1 dev eth0\n${own}.0/24 dev eth0 proto kernel scope link src ${own}.2`;
    const said = (text: string): string => {
      const { causes, missing } = diagnose(text);
      return [...causes.map(({ summary }) => summary), ...missing].join("\n");
    };
    expect(said(log + routes("n1", "10.1.0"))).not.toMatch(/has no default route|ip route show/);
    expect(diagnose(log + routes("n1", "169.254.7")).causes.map((cause) => cause.class)).toEqual([
      "default-route-unusable-source",
    ]);
    expect(said(log + routes("n2", "10.1.0"))).toContain("`n1` has no default route");
  });

  it.each([
    ["service-cidr: [fd43::/112]", "`service-cidr`", "`node-ip`"],
    ["node-ip: [fd00::1]", "`node-ip`", "`service-cidr`"],
  ])("blames the setting that k3s names: %s", (setting, blamed, other) => {
    const { causes } = diagnose(
      `cluster-cidr: [10.42.0.0/16] and ${setting}, must share the same IP version`,
    );
    expect(causes.map(({ summary }) => [summary.includes(blamed), summary.includes(other)])).toEqual([
      [true, false],
    ]);
  });

  it.each([
    ["IPv6 was enabled but no IPv6 address was found on node", false],
    ["failed to get default v6 interface", false],
    ["failed to validate secondaryNodeIP", true],
  ])("blames `node-ip` only if a line names it: %s", (line, isBlamed) => {
    const [first] = diagnose(`n1$ journalctl -u k3s\nlevel=fatal msg="${line}"`).causes;
    expect([first?.class, first?.summary.includes("node-ip")]).toEqual(["dual-stack-node-ip", isBlamed]);
  });

  it("leaves out the addresses of a dropped packet if its log line is cut", () => {
    const { causes } = diagnose("n1$ dmesg\n[UFW BLOCK] IN=cni0 OUT=eth0");
    expect(causes.find((cause) => cause.class === "forward-drop")?.summary).toMatch(
      /drops packets that come in on `cni0`/,
    );
  });

  it("takes no address of a refused route for a destination", () => {
    const paste =
      "n1$ route add -net 10.9.0.0 gw 10.8.0.1 netmask 255.255.255.0\nSIOCADDRT: Network is unreachable";
    expect(diagnose(paste).causes.map((cause) => cause.class)).toEqual(["gateway-not-onlink"]);
  });

  it.each([
    [
      "device (eno2): state change: activated -> unavailable (reason 'carrier-changed')",
      "device (eno2): carrier: link connected",
    ],
    ["systemd-networkd[7]: eno2: Lost carrier", "systemd-networkd[7]: eno2: Gained carrier"],
    [
      "kernel: e1000e 0000:00:1f.6 eno2: NIC Link is Down",
      "kernel: e1000e 0000:00:1f.6 eno2: NIC Link is Up",
    ],
  ])("explains a missing default route by a carrier that was lost then: %s", (lost, back) => {
    const missed = 'k3s: level=fatal msg="no default routes found"';
    const commandFor = (...lines: string[]) =>
      diagnose(["n1$ journalctl", ...lines].join("\n")).causes.find(
        (cause) => cause.class === "no-default-route",
      )?.decide.command;
    expect(commandFor(lost, missed, back)).toContain("eno2");
    for (const other of [[lost, back], [lost.replace("eno2", "veth12ab")], [lost, "n2$ journalctl"]])
      expect(commandFor(...other, missed)).toBe("ip route show table all default");
  });

  it.each([
    ["10.43.0.1:443", "iptables-save -c; nft list ruleset"],
    ["10.96.0.1:443", "iptables-save -c; nft list ruleset"],
    ["10.1.0.2:6443", "ping -c 1 10.1.0.2; nc -vz 10.1.0.2 6443"],
  ])("probes a rejected %s from the node only if it is not a Service", (end, command) => {
    const paste = `n1$ kubectl logs coredns-1\ndial tcp ${end}: connect: no route to host\nn1$ iptables-save\n-A INPUT -j REJECT`;
    expect(diagnose(paste).causes[0]?.decide.command).toBe(command);
  });

  it("asks only for missing output if it finds no cause", () => {
    const { causes, missing } = diagnose("n1$ ip route\ndefault via 10.1.0.254 dev eth0\n");
    expect(causes).toEqual([]);
    expect(missing[0]).toBe(
      "the output of `ip address`, `ip rule` and `ip neigh` from both ends of the failing connection",
    );
  });

  it("does not ask for the confirming command again", () => {
    const paste = "n1$ ip addr\ninet 10.1.0.1/25 scope global eth0\n# told: the rack is 10.1.0.0/24";
    const { causes, missing } = diagnose(paste);
    expect(causes[0]?.decide.command).toBe("ip -br address");
    expect(missing.join()).not.toContain("address");
  });

  it.each(["sysctl net", "sysctl -a | grep bridge"])("finds the confirming setting in `%s`", (command) => {
    const { causes, missing } = diagnose(`n1$ ${command}\nnet.bridge.bridge-nf-call-iptables = 0`);
    expect(causes[0]?.decide.pasted).toEqual(["sysctl net.bridge.bridge-nf-call-iptables"]);
    expect(missing.join()).not.toContain("sysctl");
  });

  it("asks for the route to the very address that a route shadows", () => {
    const [paste = ""] = caseOf("route-shadows").split("n2$ ip route get");
    expect(diagnose(paste).missing).toEqual(["the output of `ip route get 10.1.0.140` on `n2`"]);
  });

  it("lists lost pings by the names of hosts, and asks for their routes and not for pings", () => {
    const { symptoms, missing } = diagnose(
      "n2$ ip -br a\neth0 UP 10.1.0.2/24\nn1$ ping 10.1.0.2\n2 packets transmitted, 0 received, 100% packet loss",
    );
    expect(symptoms).toMatchObject([{ from: "n1", to: "n2", address: "10.1.0.2", probe: "ping" }]);
    expect(missing).toContain("the output of `ip route get 10.1.0.2` on `n1`");
    expect(missing.join()).not.toContain("`ping`");
  });

  it("tells a host's own address from those that it answers for", () => {
    const paste = caseOf("host-answers-for-others");
    expect(diagnose(paste).causes[0]?.summary).toContain("`10.1.0.3`, of which one may be its own");
    expect(diagnose(`${paste}n3$ ip -br address\neth0 UP 10.1.0.3/24`).causes[0]?.summary).toContain(
      "for `10.1.0.2` besides its own `10.1.0.3`",
    );
  });

  it("blames the low-MTU end of a network once, and no host for a sentence above the prompts", () => {
    const link = (host: string, mtu: number, last: number): string =>
      `${host}$ ip a\n2: eth0: <UP> mtu ${mtu}\ninet 10.1.0.${last}/24 scope global eth0\n`;
    const prose = "small queries work, big ones hang since noon\n";
    const ping = (size: number, loss: number): string =>
      `db$ ping -s ${size} 10.2.0.7\n2 sent, ${loss}% packet loss\n`;
    const both = `${prose}${link("db", 1500, 2)}${link("gw", 1400, 1)}`;
    expect(diagnose(`${both}${ping(1472, 100)}${ping(56, 0)}`)).toMatchObject({
      causes: [{ class: "mtu-mismatch", hosts: ["gw"] }],
      missing: [],
    });
    expect(diagnose(both.replace("1400", "9000")).causes).toMatchObject([{ hosts: ["gw", "db"] }]);
  });

  it("asks for the route to the address that Docker's bridge holds, until it is pasted", () => {
    const paste = caseOf("docker-bridge-overlaps-route");
    expect(diagnose(paste).missing).toEqual(["the output of `ip route get 172.17.4.9` on `n1`"]);
    const answered = diagnose(`${paste}n1$ ip r get 172.17.4.9\n172.17.4.9 dev docker0 src 172.17.0.1 uid 0`);
    expect([answered.missing, answered.causes[0]?.rival.against]).toEqual([
      [],
      expect.stringContaining("docker0"),
    ]);
  });

  it("lists the addresses and interfaces of its evidence in fields", () => {
    expect(diagnose(caseOf("wrong-prefix-length")).causes[0]).toMatchObject({
      addresses: ["10.0.0.0/8", "10.1.0.3", "10.1.0.1/24", "10.1.0.2"],
      interfaces: ["eth0"],
    });
    expect(diagnose(caseOf("rp-filter-drop")).causes[0]?.interfaces).toEqual(["eth1"]);
  });

  it.each([
    "two switches with spanning tree, a bond and a bridge",
    "pods cannot start, the disk is full and images are not pulled",
    "all servers have no leader after their peers moved",
    "since a second cable joins the switches the whole network stops, and all lights blink",
  ])("guesses no cause from the words: %s", (told) => {
    expect(diagnose(`# n1, seen: ${told}`).causes).toEqual([]);
  });

  it("names JSON that it cannot read", () => {
    expect(diagnose('n1$ ip -j route\n[{"dst":"default","gatew').missing[0]).toContain("without `-j`");
  });

  it("is one level less certain of what the operator only stated", () => {
    expect(diagnose("# told: net.bridge.bridge-nf-call-iptables=0").causes).toMatchObject([
      { sure: "possible" },
    ]);
  });

  it("blames no host that was pasted for comparison", () => {
    expect(diagnose(caseOf("bridge-nf-call-off").replace("n1$", "n1 (good)$")).causes).toEqual([]);
  });

  it.each([
    "k3s server --token S3cr3t",
    "k3s agent -t S3cr3t",
    "curl -u admin:S3cr3t",
    "Authorization: Bearer S3cr3t",
    'addrs: 10.1.0.100 auth "S3cr3t"',
  ])("does not quote the secret of %s", (words) => {
    const printed = JSON.stringify(diagnose(`nf_conntrack: table full ${words}`));
    expect(printed).toContain("secret-not-copied");
    expect(printed).not.toContain("S3cr3t");
  });

  it("does not clear one host's FORWARD by another's rule, with counters or without", () => {
    const text =
      "n1$ iptables-save\n:FORWARD DROP [0:0]\nn2$ iptables-save -c\n[3:90] -A FLANNEL-FWD -s 10.42.0.0/16 -j ACCEPT";
    expect(diagnose(text).causes).toMatchObject([{ class: "forward-drop", hosts: ["n1"] }]);
  });
});

describe("In a chat about a host with too short a prefix", () => {
  const chat = `app$ ip -br a
eth0 UP 10.50.1.11/24
app$ ip r
default via 10.50.1.1 dev eth0
[16:43] Tom: the gateway pings, but not the db
db$ ip -br a
eth0 UP 10.50.2.21/16
db$ ip n
10.50.1.11 dev eth0 FAILED
10.50.1.1 dev eth0 lladdr 02:00:00:00:00:01 STALE
`;

  it("no fault of a cluster is guessed, and no message is a host's output", () => {
    const { causes } = diagnose(chat);
    expect(causes.map((cause) => cause.class)).toEqual(["wrong-prefix-length"]);
    expect(causes[0]?.summary).toContain("includes the subnet `10.50.1.0/24` on `app`");
    expect(causes[0]?.evidence.filter(({ host, text }) => host === "app" && text.includes("Tom"))).toEqual(
      [],
    );
  });

  it("a keyword adds no cause", () => {
    const { causes } = diagnose(`${chat}# told: they are nodes with host-gw`);
    expect(causes.map((cause) => cause.class)).toEqual(["wrong-prefix-length"]);
  });

  it("segments of different sizes count against the host together", () => {
    expect(diagnose(`${chat}nas$ ip -br a\neth0 UP 10.50.3.1/25`).causes).toMatchObject([
      { sure: "likely", hosts: ["db"] },
    ]);
  });

  it("the host is compared with the segment that has its address", () => {
    expect(diagnose(`${chat}gw$ ip -br a\neth0 UP 10.50.1.1/24\neth1 UP 10.50.2.1/24`).causes).toMatchObject([
      {
        sure: "likely",
        hosts: ["db"],
        summary: expect.stringContaining("same segment is `10.50.2.0/24` on `gw`"),
      },
    ]);
  });
});

it("The `arping` that shows two owners is not asked for again, whatever its options", () => {
  const replies = ["02:00:00:00:00:01", "02:00:00:00:77:01"].map(
    (mac) => `Unicast reply from 10.1.0.1 [${mac}] 0.5ms`,
  );
  const { causes, missing } = diagnose(`a$ arping -b -c2 -I eth0 10.1.0.1\n${replies.join("\n")}`);
  expect([causes[0]?.decide.pasted, missing]).toEqual([["arping -b -c2 -I eth0 10.1.0.1"], []]);
});

describe("Output of two hosts", () => {
  const routes = (link: string, last: number): string =>
    `default via 10.0.0.1 dev ${link}\n10.0.0.0/24 dev ${link} proto kernel src 10.0.0.${last}\n`;

  it.each(["", "❯ ip route\n", "λ ip route\n", "[root@localhost ~]# ip route\n"])(
    "is ambiguous after %j, and has no likely cause",
    (prompt) => {
      const found = diagnose(prompt + routes("eno1", 10) + prompt + routes("ens18", 11));
      expect(found.ambiguousHosts).toHaveLength(1);
      expect(found.missing[0]).toContain("=== node1 ===");
      expect(found.causes.filter(({ sure }) => sure !== "possible")).toEqual([]);
    },
  );

  it("keeps a cause that one listing shows", () => {
    const tie = `default via 10.9.0.1 dev eth9\n${routes("eno1", 10)}`;
    expect(diagnose(tie).ambiguousHosts).toBeUndefined();
    expect(diagnose(`$ ip r\n${tie}$ ip r\n${routes("eno1", 11)}`).causes[0]).toMatchObject({
      class: "default-route-metric-tie",
      sure: "likely",
    });
  });

  it("gets a command with the interface of the host that runs it", () => {
    expect(diagnose("n1: eno1 UP 10.0.0.5/24\nn2: ens18 UP 10.0.0.5/24").causes[0]?.decide).toMatchObject({
      command: "arping -D -c 2 -I eno1 10.0.0.5",
      hosts: ["n1"],
    });
  });

  it("has one cause if both have the same fault", () => {
    const text = ["n1", "n2"].map((host) => `${host}$ iptables-save\n:FORWARD DROP [0:0]\n`).join("");
    expect(diagnose(text).causes).toMatchObject([{ hosts: ["n1", "n2"], decide: { hosts: ["n1", "n2"] } }]);
  });
});

describe("Missing output is not a fault:", () => {
  const both = (one: string, other: string): string =>
    `n1$ ip a\n${one}\ninet 10.1.0.1/24 scope global eth0\nn2$ ip a\n${other}\ninet 10.1.0.2/24 scope global eth0\n`;
  const likely = (text: string): readonly string[] =>
    diagnose(text).causes.flatMap((cause) => (cause.sure === "possible" ? [] : cause.class));
  const withMac = "2: eth0: <UP>\nlink/ether 02:00:00:00:00:01";

  it.each([
    ["mtu-mismatch", "2: eth0: <UP> mtu 1400", "2: eth0: <UP> mtu 1500", "TLS handshake timeout"],
    ["duplicate-node-identity", withMac, withMac, ""],
    [
      "stale-neighbour-after-failover",
      "",
      withMac,
      "gw$ ip n\n10.1.0.2 dev lan lladdr 02:00:00:00:00:09 STALE",
    ],
  ])("%s needs the value of the second host", (name, one, other, rest) => {
    expect(likely(both(one, other) + rest)).toEqual([name]);
    expect(likely(both(one, "") + rest)).toEqual([]);
  });

  it("a route to another network says nothing of the prefix length of its `src`", () => {
    expect(likely(`${both("", "")}n3$ ip r\n10.1.0.0/16 dev eth0 src 10.1.0.3`)).toEqual([
      "wrong-prefix-length",
    ]);
    expect(likely(`${both("", "")}n3$ ip r\n10.1.0.0/16 dev eth0 src 10.2.0.3`)).toEqual([]);
  });
});
