import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parseIpCommand, whyOfCommand } from "#formats/commands/index.js";
import {
  applyOperation,
  type Host,
  hostId,
  type Invariant,
  type Snapshot,
  writeOutSnapshot,
} from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import type { ArpAnswers, MeasuredPair } from "#model/probes/index.js";
import { expectPairs } from "#monitor/verify/index.js";
import { renderDiagnosisText } from "#output/results/index.js";
import type { PlanFile } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildSnapshotWorld, evaluateFlow } from "#simulate/dataplane/index.js";
import { openNetwork } from "#workspace/index.js";
import { filtersOf } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { renumberedCluster } from "../../../../test/builders/renumbered-cluster.js";
import type { Diagnosis } from "../diagnosis.js";
import { type Hypothesis, withHost } from "../hypotheses/hypothesis.js";
import { chooseArpQuestions } from "./arp-questions.js";
import { diagnoseNetwork } from "./diagnose-network.js";
import { findFix } from "./fix.js";
import { buildFixPlan } from "./fix-plan.js";

/** Here the model stands in for the kernel; `test/renumber-lab` makes faults on booted hosts. */
const FILES: Network = withFiles(renumberedCluster({ servers: 3, agents: 1, backend: "vxlan" }), (folder) => {
  const opened = openNetwork({
    kind: "fleet",
    file: join(folder, "pointsman.yaml"),
    tree: join(folder, "before"),
    nix: "never",
  });
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
});
const NODES = ["s1", "s2", "s3", "a1"].map(hostId);

type Fault = (snapshot: Snapshot) => Snapshot;

const on =
  (host: string, change: (host: Host) => Host): Fault =>
  (snapshot) =>
    withHost(snapshot, hostId(host), change);

const HEALTHY = NODES.reduce(
  (snapshot, id) =>
    on(id, (host) => ({
      ...host,
      listening: id === "a1" ? [10250] : [2379, 2380, 6443, 10250],
      ...(id === "a1" ? {} : { etcdHealth: { hasLeader: true, isLeader: id === "s1", activePeers: 2 } }),
    }))(snapshot),
  writeOutSnapshot(FILES.snapshot),
);

/** `ip` commands, and `KEY=VALUE` sysctls under `net.ipv4.`. */
function run(id: string, ...commands: readonly string[]): Fault {
  const operations = commands.flatMap((command) => {
    const [key = "", value] = command.split("=");
    const parsed = parseIpCommand(command.split(" "));
    if (value !== undefined) return [{ kind: "sysctl", key, value: Number(value) } as const];
    if (!parsed.ok) throw new Error(whyOfCommand(parsed.error));
    return parsed.value;
  });
  return on(id, (host) =>
    operations.reduce((state, operation) => {
      const done = applyOperation(state, operation);
      if (!done.ok) throw new Error(done.error.kernelMessage);
      return done.value;
    }, host),
  );
}

const rules = (id: string, ...lines: readonly string[]): Fault =>
  on(id, (host) => ({ ...host, ...filtersOf(host, lines) }));
const macOf = (id: string): string =>
  HEALTHY.hosts.get(hostId(id))?.links.find(({ name }) => name === "eth0")?.mac ?? "";

function measure(seen: Snapshot, truth: Snapshot): readonly MeasuredPair[] {
  const world = buildSnapshotWorld(truth);
  const pairs = expectPairs({
    ...{ snapshot: seen, clusters: FILES.fleet?.clusters ?? [], hasPorts: true, hasFullSize: true },
    ...{ senders: NODES, targets: [...seen.hosts.keys()] },
    nodeAddressOf: (id) =>
      [HEALTHY.hosts.get(id)].flatMap((host) => (host && nodeAddressOf(host)) ?? [])[0] ?? null,
  });
  return pairs.map(({ from, to, probe, owners }) => {
    const port = probe.kind === "tcp" ? { port: { protocol: "tcp", number: probe.port } as const } : {};
    const size = probe.kind === "full-size" ? { size: probe.bytes } : {};
    const { verdicts } = evaluateFlow(
      world,
      { host: world.indexOf.get(from) ?? 0, to, ...port, ...size },
      false,
    );
    const isOpen =
      probe.kind !== "tcp" || owners.some((id) => truth.hosts.get(id)?.listening?.includes(probe.port));
    return {
      from,
      to,
      probe,
      observed: isOpen && verdicts.includes("delivered") ? "delivered" : "lost",
      why: "",
    };
  });
}

interface Trial {
  /** What the hosts show. */
  readonly seen?: readonly Fault[];
  /** What they do not. */
  readonly hidden?: Fault;
  readonly answers?: ArpAnswers;
  /** What an invariant expects of the flows from `a1` to `s2`. */
  readonly stated?: Invariant["expect"];
}

function examine({ seen = [], hidden = (same) => same, answers, stated = "free" }: Trial) {
  const snapshot = seen.reduce((state, fault) => fault(state), HEALTHY);
  const measurement = { at: "2026-12-01T03:00:00Z", pairs: measure(snapshot, hidden(snapshot)) };
  const invariant: Invariant = {
    ...{ from: { kind: "host", host: hostId("a1") }, to: { kind: "host", host: hostId("s2") } },
    ...{ expect: stated, why: "", source: { file: "pointsman.yaml", line: 1, column: 1 } },
  };
  const fleet = FILES.fleet && { ...FILES.fleet, ...(stated === "free" ? {} : { invariants: [invariant] }) };
  const network = { ...FILES, fleet, snapshot, booted: FILES.snapshot, measurement };
  return { network, ...diagnoseNetwork({ network, answers, tryChange: () => false }) };
}

const diagnose = (trial: Trial): Diagnosis => examine(trial).diagnosis;

function planOf(trial: Trial): PlanFile {
  const { network, fixes } = examine(trial);
  const plan = buildFixPlan(network, fixes, { version: "0", from: ".", to: "." });
  if (!plan.ok) throw new Error(plan.error);
  return plan.value;
}

const heads = ({ causes }: Diagnosis): readonly string[] =>
  causes.map((cause) => `${cause.sure} ${cause.class} ${cause.hosts}`);

describe("On a fleet, `diagnose`", () => {
  it.each<[string, readonly Fault[]]>([
    ["nothing is wrong", []],
    ["a firewall drops echoes", [rules("s2", "-A INPUT -p icmp -j DROP")]],
    ["a host ignores echoes", [run("a1", "icmp_echo_ignore_all=1")]],
    [
      "a host has more than its files",
      [run("s1", "address add 10.0.0.77/32 dev eth0", "route add blackhole 192.0.2.0/24")],
    ],
    ["a proxy for ARP has nobody to answer for", [run("s1", "conf.all.proxy_arp=1")]],
  ])("reports no cause if %s", (_, seen) => {
    expect(diagnose({ seen })).toMatchObject({ causes: [], symptoms: [], missing: [] });
  });

  it.each<[string, Fault, string | null]>([
    [
      "certain wrong-prefix-length s2",
      run("s2", "address add 10.0.0.2/31 dev eth0", "address del 10.0.0.2/24 dev eth0", "route del default"),
      "ip addr add 10.0.0.2/24",
    ],
    [
      "certain foreign-neighbour s3",
      run("s3", "neigh replace 10.0.0.1 lladdr 02:00:00:00:99:01 dev eth0 nud permanent"),
      "ip neigh del 10.0.0.1",
    ],
    [
      "certain route-shadows a1",
      run("a1", "route add blackhole 10.0.0.2/32"),
      "ip route del blackhole 10.0.0.2",
    ],
    [
      "certain policy-rule-shadows-main a1",
      run("a1", "rule add to 10.0.0.2 prohibit pref 100"),
      "ip rule del",
    ],
    ["certain mtu-mismatch a1", run("a1", "link set eth0 mtu 1400"), "mtu 1500"],
    ["certain cni-routes-missing s1", run("s1", "route del 10.42.1.0/24"), null],
    [
      "certain vtep-mac-mismatch s2",
      on("s2", (host) => ({
        ...host,
        links: host.links.map((link) =>
          link.name === "flannel.1" ? { ...link, mac: parseMac("02:00:00:00:77:01") } : link,
        ),
      })),
      null,
    ],
    ["certain vxlan-port-blocked s3", rules("s3", "-A INPUT -p udp --dport 8472 -j DROP"), null],
    [
      "certain host-firewall-drops-cluster-ports s3",
      rules("s3", "-A INPUT -p tcp --dport 6443 -j DROP"),
      null,
    ],
    ["certain etcd-member-down s2", on("s2", ({ listening: _, etcdHealth: __, ...host }) => host), null],
    ["likely forward-drop s3", rules("s3", "-A FORWARD -j DROP"), null],
    ["certain wrong-gateway a1", run("a1", "route replace default via 10.0.0.77"), "default via 10.0.0.254"],
    ["certain arp-off s3", run("s3", "conf.eth0.arp_ignore=8"), "arp_ignore=0"],
    [
      "certain docker-bridge-overlaps-route a1",
      run(
        "a1",
        "link add docker0 type bridge",
        "link set docker0 up",
        "address add 10.0.0.14/28 dev docker0",
      ),
      null,
    ],
    ["certain service-down a1", on("a1", ({ listening: _, ...host }) => host), "systemctl start k3s-agent"],
    ["likely forward-drop s1", run("s1", "ip_forward=0"), "ip_forward=1"],
    ["likely forward-drop s2", run("s2", "conf.cni0.forwarding=0"), "conf.cni0.forwarding=1"],
    ["likely host-answers-for-others s1", run("s1", "conf.eth0.proxy_arp_pvlan=1"), "proxy_arp_pvlan=0"],
    [
      "certain duplicate-address a1,s3",
      run("a1", "address add 10.0.0.3/32 dev eth0"),
      "ip addr del 10.0.0.3/32",
    ],
    ["certain no-default-route a1", run("a1", "route del default"), "default via 10.0.0.254"],
  ])("names first: %s", (head, fault, command) => {
    const found = diagnose({ seen: [fault] });
    const [first] = found.causes;
    expect(heads(found)[0]).toBe(head);
    expect(first?.explains?.symptoms).toBe(found.symptoms?.length);
    const commands = first?.wayOut?.commands.map((each) => each.command).join("\n") ?? null;
    expect(commands).toEqual(command === null ? null : expect.stringContaining(command));
  });

  it.each<[string, Fault]>([
    ["likely vxlan-port-blocked s3", rules("s3", "-A INPUT -p udp --dport 8472 -j DROP")],
    ["likely host-firewall-drops-cluster-ports s2", rules("s2", "-A INPUT -p tcp --dport 10250 -j DROP")],
    ["likely mtu-mismatch a1", run("a1", "link set eth0 mtu 1400")],
    ["likely host-cut-off a1", run("a1", "link set eth0 down")],
  ])("finds a fault that no host shows by adding it to the state: %s", (head, hidden) => {
    expect(heads(diagnose({ hidden }))).toEqual([head]);
  });

  describe("if a rule drops the pings of one host,", () => {
    const seen = [rules("s2", "-A INPUT -s 10.0.0.4 -d 10.0.0.2 -p icmp --icmp-type 8 -j DROP")];

    it("lists them with the rule, and gives no all-clear", () => {
      const found = diagnose({ seen });
      expect(found).toMatchObject({ causes: [], intended: [{ from: "a1", to: "s2", rule: { host: "s2" } }] });
      expect(renderDiagnosisText(found)).toMatch(
        /^No known fault found, but rules block 1 flow\..*a1 cannot reach s2 .*DROP/s,
      );
    });

    it("names the rule as the cause if an invariant wants them delivered", () => {
      const found = diagnose({ seen, stated: "delivered" });
      expect(heads(found)).toEqual(["certain host-firewall-drops-cluster-ports s2"]);
      expect(found.causes[0]).toMatchObject({ wayOut: null, whyNoWayOut: expect.any(String) });
    });

    it("is silent if an invariant wants them lost", () => {
      expect(renderDiagnosisText(diagnose({ seen, stated: "lost" }))).toContain("No expected flow fails");
    });
  });

  it("flushes an intruder from neighbour caches once it has released the address", () => {
    const seen = [
      run("a1", "address add 10.0.0.3/32 dev eth0"),
      run("s1", `neigh replace 10.0.0.3 lladdr ${macOf("a1")} dev eth0 nud stale`),
    ];
    expect(diagnose({ seen }).causes[0]?.wayOut?.commands).toMatchObject([
      { host: "a1", command: "ip addr del 10.0.0.3/32 dev eth0" },
      { host: "s1", command: "ip neigh del 10.0.0.3 dev eth0" },
    ]);
  });

  it("reports one fault on two hosts once, with a fix for each", () => {
    const found = diagnose({ seen: ["s2", "a1"].map((host) => run(host, "route del default")) });
    expect(heads(found)).toEqual(["certain no-default-route s2,a1"]);
    expect(new Set(found.causes[0]?.wayOut?.commands.map(({ host }) => host))).toEqual(new Set(["s2", "a1"]));
  });

  it("fixes the same wrong MTU on two hosts, unless an invariant protects the traffic between them", () => {
    const seen = ["s2", "a1"].map((host) => run(host, "link set eth0 mtu 1400"));
    const fix = diagnose({ seen }).causes[0]?.wayOut;
    expect(fix?.commands.map(({ host }) => host).sort()).toEqual(["a1", "s2"]);
    expect(fix?.summary).toContain("interrupted");
    expect(diagnose({ seen, stated: "delivered" }).causes[0]?.wayOut).toBeNull();
  });

  it("does not blame the one node that still has the default MTU, and is not certain", () => {
    const seen = ["s1", "s2", "s3"].map((host) => run(host, "link set eth0 mtu 1400"));
    const [first, ...others] = diagnose({ seen }).causes;
    expect([first?.sure, first?.hosts.toSorted(), others]).toEqual(["likely", ["s1", "s2", "s3"], []]);
    expect(planOf({ seen }).fix?.restores).not.toEqual([]);
  });

  it("blames that node if the others' tunnels were sized for their MTU", () => {
    const seen = ["s1", "s2", "s3"].map((host) =>
      run(host, "link set eth0 mtu 1400", "link set flannel.1 mtu 1350"),
    );
    expect(heads(diagnose({ seen }))[0]).toBe("likely mtu-mismatch a1");
  });

  it("fixes one host if the fix for all of them is not proved", () => {
    const fault = (...hosts: readonly string[]): Hypothesis => ({
      class: "mtu-mismatch",
      standing: "oddity",
      summary: "",
      evidence: [],
      hosts: hosts.map(hostId),
      changes: [{ hosts, mtu: 1500 }],
    });
    const merged = { ...fault("s2", "a1"), parts: [fault("s2"), fault("a1")] };
    expect(findFix(FILES, merged, (text) => !text.includes("s2")).wayOut).toMatchObject({
      change: expect.stringContaining('["a1"]'),
      summary: expect.stringContaining("only `a1`"),
    });
  });

  it("tests a disconnected host from a neighbour", () => {
    expect(diagnose({ hidden: run("a1", "link set eth0 down") }).causes[0]?.decide).toMatchObject({
      command: "arping -c 3 -I eth0 10.0.0.4",
      hosts: ["s1"],
    });
  });

  it("gives an alternative cause with the flow that contradicts it", () => {
    const [first] = diagnose({ seen: [run("s1", "route del 10.42.1.0/24")] }).causes;
    expect(first?.rival).toEqual({
      summary: expect.stringContaining("UDP 8472"),
      against: expect.stringMatching(/ping from `\w+` to [\d.]+, which works\.$/),
    });
  });

  it("reports both faults if two break the same flows", () => {
    const seen = [run("s1", "route del 10.42.1.0/24"), rules("s2", "-A INPUT -p udp --dport 8472 -j DROP")];
    expect(diagnose({ seen }).causes.map((cause) => cause.class)).toEqual([
      "vxlan-port-blocked",
      "cni-routes-missing",
    ]);
  });

  it("gives each rule the flows that it drops, and none to a fault that has no part in them", () => {
    const shared = ["s1", "s2"].map((host) => run(host, "address add 192.168.9.1/24 dev eth0"));
    const drops = [10250, 6443].map((port) => `-A INPUT -p tcp --dport ${port} -j DROP`);
    const { causes } = diagnose({ seen: [...shared, rules("s2", ...drops)] });
    expect(
      causes.map(({ summary, explains }) => [/TCP \d+|192\S+/.exec(summary)?.[0], explains?.symptoms]),
    ).toEqual([
      ["TCP 6443", 3],
      ["TCP 10250", 3],
      ["192.168.9.1", 0],
    ]);
  });

  it("names the port that has left a hypervisor's bridge, and quotes its name", () => {
    const br0 = { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.1.0.1/24"] } as const;
    const cni0 = { type: br0.type };
    const snapshot = buildSnapshot({
      hv: { links: { br0, up: { on: "lan", master: "br0" }, "t;p": { on: "tap" } } },
      guest: { links: { e0: { on: "tap", addresses: ["10.1.0.2/24"] }, cni0 } },
      metal: { links: { e0: { on: "lan", addresses: ["10.1.0.3/24"] }, cni0 } },
    });
    const [first] = diagnoseNetwork({
      network: { ...FILES, fleet: null, snapshot },
      tryChange: () => false,
    }).diagnosis.causes;
    expect(first).toMatchObject({
      class: "port-left-bridge",
      hosts: ["hv"],
      decide: { command: "journalctl -k --grep 't;p'" },
    });
  });

  it("reports what is missing if no hypothesis fits", () => {
    const found = diagnose({ hidden: rules("s2", "-A INPUT -s 10.0.0.4 -p icmp -j DROP") });
    expect([found.causes, found.missing[0]]).toEqual([[], expect.stringContaining("tcpdump")]);
  });

  it.each([
    [macOf("a1"), "certain host-answers-for-others a1", "`speaker`"],
    ["02:00:00:00:55:01", "certain duplicate-address s1", "A machine outside the fleet"],
  ])("identifies the host that answers ARP besides the owner: %s", (other, head, words) => {
    const macs = [macOf("s1"), other].flatMap((mac) => parseMac(mac) ?? []);
    const found = diagnose({
      answers: {
        heard: [{ observer: hostId("s2"), ip: ip("10.0.0.1"), macs }],
        programs: [{ host: hostId("a1"), name: "speaker" }],
      },
    });
    expect([heads(found), found.causes[0]?.summary]).toEqual([[head], expect.stringContaining(words)]);
  });

  it("recognises a node without flannel links from the other nodes' entries, with no fleet file", () => {
    const bare = run("a1", "link del flannel.1", "link del cni0")(HEALTHY);
    const snapshot = on("a1", ({ listening: _, ...host }) => host)(bare);
    const found = diagnoseNetwork({
      network: { ...FILES, fleet: null, snapshot },
      tryChange: () => false,
    }).diagnosis;
    expect(heads(found)).toEqual(["likely cni-link-missing a1"]);
  });

  it("expects no flannel link on a router that duplicates a node's address", () => {
    const link = HEALTHY.hosts.get(hostId("gw"))?.links.find(({ name }) => name !== "lo")?.name;
    const { causes } = diagnose({ seen: [run("gw", `address add 10.0.0.2/24 dev ${link}`)] });
    expect(causes.map((cause) => cause.class)).toEqual(["duplicate-address"]);
  });

  it("treats a route that rejects a host beyond a router as a fault, unless files say otherwise", () => {
    const snapshot = buildSnapshot({
      a: {
        links: { e0: { on: "x", addresses: ["10.1.0.2/24"] } },
        routes: ["default via 10.1.0.1", "unreachable 10.2.0.0/24"],
      },
      r: {
        links: { e0: { on: "x", addresses: ["10.1.0.1/24"] }, e1: { on: "y", addresses: ["10.2.0.1/24"] } },
        sysctls: { ip_forward: 1 },
      },
      b: { links: { e0: { on: "y", addresses: ["10.2.0.2/24"] } }, routes: ["default via 10.2.0.1"] },
    });
    const found = diagnoseNetwork({
      network: { ...FILES, fleet: null, snapshot },
      tryChange: () => false,
    }).diagnosis;
    expect(heads(found)).toEqual(["likely route-shadows a"]);
  });

  it("gives the simulator's reason for a loss that fits no class", () => {
    const found = diagnose({ seen: [run("s2", "route del local 10.0.0.2 dev eth0 table local")] });
    expect(found.causes.filter((cause) => cause.class === "dropped-by-host")).toContainEqual(
      expect.objectContaining({
        hosts: ["s1"],
        summary: expect.stringContaining("no ARP reply for `10.0.0.2`"),
      }),
    );
  });

  it("has two other hosts probe ARP for each node", () => {
    const questions = chooseArpQuestions({ ...FILES, snapshot: HEALTHY });
    const askers = (address: string): readonly string[] =>
      questions.flatMap((each) => (each.ip === ip(address) ? each.observer : []));
    expect(["10.0.0.1", "10.0.0.3"].map((address) => askers(address).toSorted().join())).toEqual([
      "s2,s3",
      "a1,s1",
    ]);
  });
});

describe("The plan of a fix", () => {
  const blackhole = run("a1", "route add blackhole 10.0.0.2/32");

  it.each([
    [blackhole, { from: "a1", to: "10.0.0.2:6443" }],
    [run("a1", "address del 10.0.0.4/24 dev eth0"), { from: "a1", to: "10.0.0.1" }],
    [run("a1", "link set eth0 mtu 1400"), { from: "s1", to: "10.42.3.1 with 1450 bytes" }],
    [run("s3", "conf.eth0.arp_ignore=8"), { from: "s1", to: "10.0.0.3" }],
  ])("is proved, and promises what the fault broke: %#", (fault, cell) => {
    expect(planOf({ seen: [fault] })).toMatchObject({
      result: "proved",
      fix: { restores: expect.arrayContaining([cell]) },
    });
  });

  it("fixes two faults together, but leaves harmless drift alone", () => {
    const seen = [
      blackhole,
      run("s3", "conf.eth0.arp_ignore=8"),
      run("s1", "address add 10.0.0.1/23 dev eth0"),
    ];
    expect(
      planOf({ seen })
        .fix?.causes.flatMap(({ hosts }) => hosts)
        .sort(),
    ).toEqual(["a1", "s3"]);
  });

  it("is not made of harmless drift while the real fault has no fix", () => {
    const drift = run("s1", "address add 10.0.0.1/23 dev eth0");
    expect(examine({ seen: [drift] }).fixes).toHaveLength(1);
    const { diagnosis, fixes } = examine({
      seen: [drift, rules("s2", "-A INPUT -p tcp --dport 6443 -j DROP")],
    });
    expect([diagnosis.causes.map(({ wayOut }) => wayOut !== null), fixes]).toEqual([[false, true], []]);
    expect(renderDiagnosisText(diagnosis)).not.toContain("--fix-out");
  });

  it("promises a ping that a rule drops only because a wrong ARP entry leads to it", () => {
    const astray = run("s1", `neigh replace 10.0.0.2 lladdr ${macOf("a1")} dev eth0 nud stale`);
    const { fix } = planOf({ seen: [astray, rules("a1", "-A FORWARD -i eth0 -o eth0 -j DROP")] });
    expect(fix?.restores).toContainEqual({ from: "s1", to: "10.0.0.2" });
  });

  it("does not promise what a second fault still breaks", () => {
    const { fix } = planOf({ seen: [blackhole, rules("s2", "-A INPUT -p tcp --dport 6443 -j DROP")] });
    expect(fix?.restores).toContainEqual({ from: "a1", to: "10.0.0.2" });
    expect(fix?.restores).not.toContainEqual({ from: "a1", to: "10.0.0.2:6443" });
  });

  it("stops the unit that answers ARP, and has another host check that the replies end", () => {
    const unit = { name: "lb.service", startsAtBoot: true, dependents: [] };
    const macs = [macOf("s1"), macOf("a1")].flatMap((mac) => parseMac(mac) ?? []);
    const heard = [{ observer: hostId("s2"), ip: ip("10.0.0.1"), macs }];
    const plan = planOf({
      answers: { heard, programs: [{ host: hostId("a1"), name: "lb", socket: "arp", unit }] },
    });
    expect(plan.fix?.stops).toEqual([{ host: "a1", unit: "lb.service", startsAtBoot: true }]);
    expect(plan.guarded?.batches).toMatchObject([
      [
        { host: "a1", activations: [{ activate: "systemctl stop lb.service" }] },
        { host: "s2", checks: [expect.stringContaining(macOf("a1"))] },
      ],
    ]);
  });
});
