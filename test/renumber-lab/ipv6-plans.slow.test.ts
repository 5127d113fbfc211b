import { describe, expect, it } from "vitest";
import { openNetwork, type PlanResult } from "#commands/index.js";
import { type Host, hostId, mapHosts } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { allGuardedStepsOf, guardedStepsOf, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { type Network, noteMoves } from "#simulate/boot/index.js";
import { storedPlan } from "../builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../builders/plan-change-file.js";
import { checkFiles, withFiles } from "../builders/plan-files.js";
import { POOLS } from "../kubernetes/pool-manifests.js";
import { type Ipv6Case, ipv6Files, NEW_PREFIX } from "./ipv6-fleet.js";

const PREFIX = `hosts: all, ${NEW_PREFIX}`;

const VIP = "  vip: 2001:db8:10::100";
const withVip = (text: string): string => text.replace("  backend: vxlan", VIP);

function filesOf(given: Ipv6Case, entry: string, alter = (text: string) => text): Record<string, string> {
  const files = Object.entries(ipv6Files({ agents: 0, ...given }));
  return {
    ...Object.fromEntries(files.map(([path, text]) => [path.replace("before/", ""), alter(text)])),
    "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n`,
  };
}

function ofKubeadm(given: Ipv6Case, entry: string, more = ""): Record<string, string> {
  const pods = given.families.map((family) => (family === 4 ? "10.42.0.0/16" : "fd00:42::/56"));
  const toKubeadm = (text: string): string =>
    text
      .replace(/, \{ k3s: .*? \}/g, "")
      .replace(/, podCidr: [\d./]+/g, "")
      .replace("  backend: vxlan", `  distribution: kubeadm\n    podCidr: ${pods}\n  ${more}`);
  return filesOf(given, entry, toKubeadm);
}

function whyOf(planned: PlanResult | string): string {
  return typeof planned === "string"
    ? planned
    : "why" in planned.outcome
      ? planned.outcome.why
      : planned.outcome.kind;
}

/** The commands of `s1` and their rollback, from a plan that is proved for IPv6 and again from its file. */
function commandsOf(planned: PlanResult | string): { readonly forward: string; readonly back: string } {
  if (typeof planned === "string" || planned.file === null) throw new Error(whyOf(planned));
  const { strategy, phases } = planned.file;
  const read = parsePlanFile(renderPlanFile(planned.file), "plan.json");
  expect(read.ok ? reprovePlan(read.value) : read).toMatchObject({ kind: "proved" });
  expect([strategy, phases[0]?.expectedIpv6 !== undefined]).toEqual(["live", true]);
  const steps = phases.flatMap((phase) => phase.steps).filter(({ host }) => host === "s1");
  return {
    forward: steps.flatMap(({ operations }) => operations.map(({ command }) => command)).join("\n"),
    back: steps
      .toReversed()
      .flatMap(({ revert }) => revert)
      .join("\n"),
  };
}

/** The target of a kubeadm server that has another address, and what runs on it now. */
function moveWithSecondAddress(
  families: Ipv6Case["families"],
  address: string,
  running: Partial<Host>,
): Host | undefined {
  const open = (prefix: string): Network => {
    const texts = Object.entries(ofKubeadm({ families, servers: 1 }, PREFIX)).map(([path, text]) => [
      path,
      text.replace('"2001:db8:10::1/64"', `$&,"${address}"`).replaceAll("2001:db8:10:", prefix),
    ]);
    const opened = withFiles(Object.fromEntries(texts), (tree) =>
      openNetwork({ kind: "fleet", file: `${tree}/pointsman.yaml`, tree }),
    );
    if (!opened.ok) throw new Error(opened.error.message);
    return opened.value;
  };
  const before = open("2001:db8:10:");
  const snapshot = mapHosts(before.snapshot, (host) => (host.id === "s1" ? { ...host, ...running } : host));
  const { after } = noteMoves({ before: { ...before, snapshot }, after: open("2001:db8:20:") });
  return after.snapshot.hosts.get(hostId("s1"));
}

describe("A new IPv6 prefix for a cluster", () => {
  it.each<Ipv6Case>([{ families: [6, 4], backend: "host-gw" }, { families: [6] }])(
    "moves etcd if it uses IPv6: %j",
    (given) => {
      const { forward, back } = commandsOf(planLiveChange(filesOf(given, PREFIX)));
      expect(forward).toMatch(
        /addr add 2001:db8:20::1.*https:\/\/\[2001:db8:20::1\]:2380.*restart.*addr change 2001:db8:10::1.*addr del 2001:db8:10::1/s,
      );
      expect(back).toMatch(
        /addr del 2001:db8:10::1.*addr add 2001:db8:10::1.*restart.*addr del 2001:db8:20::1/s,
      );
    },
  );

  it("restarts the nodes and leaves etcd alone if IPv4 comes first", () => {
    const { forward } = commandsOf(planChangeFile(filesOf({ families: [4, 6], isPinned: false }, PREFIX)));
    expect(forward).toMatch(/restart.*2001:db8:20::1/);
    expect(forward).not.toContain("2380");
  });

  it.each<Ipv6Case>([{ families: [4, 6] }, { families: [6, 4] }])(
    "restarts kubeadm's control plane only if IPv6 comes first: %j",
    (given) => {
      const { forward, back } = commandsOf(planLiveChange(ofKubeadm(given, PREFIX)));
      expect(forward).toMatch(/node IP 2001:db8:20::1\b.*addr del 2001:db8:10::1/s);
      expect(back).toMatch(/node IP 2001:db8:10::1\b.*addr del 2001:db8:20::1/s);
      for (const word of ["certificates", "2380", "control plane"])
        expect(forward.includes(word), word).toBe(given.families[0] === 6);
    },
  );

  it.each<[Ipv6Case, string]>([
    [{ families: [6] }, 'renumber: { s2: "2001:db8:10::9" }'],
    [{ families: [6, 4] }, "renumber: { s2: 10.10.0.9 }"],
    [{ families: [4, 6] }, `${PREFIX} }\n  - { renumber: { s2: 10.10.0.9 }`],
  ])("is the only move with IPv6 on kubeadm: %j", (given, entry) => {
    expect(whyOf(planChangeFile(ofKubeadm(given, entry)))).toContain("On kubeadm");
  });

  it.each([
    ["2001:db8:10::1", { oldIp: "2001:db8:10::1", newIp: "2001:db8:20::1" }],
    ["fd00:10::1", undefined],
  ])("moves a kubelet only if its own address is in the old one: %s", (nodeIpv6, second) => {
    const running = { components: [{ name: "kubelet", state: "running", nodeIpv6 }] } as const;
    const moved = moveWithSecondAddress([4, 6], "fd00:10::1/64", running);
    expect(moved?.owners?.moves?.second).toEqual(second);
  });

  it("moves an etcd member with its kubelet, although another address is listed first", () => {
    const nodeIpv6 = "2001:db8:10::1";
    const moved = moveWithSecondAddress([6], "2001:db8:10::99/64", {
      components: [{ name: "kubelet", state: "running", nodeIpv6 }],
      etcdPeer: parseIp(nodeIpv6) ?? expect.unreachable(),
    });
    expect([moved?.etcdPeer, moved?.owners?.moves?.own.newIp]).toEqual(["2001:db8:20::1", "2001:db8:20::1"]);
  });

  it("takes the virtual IP and the pools along", () => {
    const pool = POOLS.metallb("2001:DB8:10:0:1::/112");
    const planned = planChangeFile({
      ...ofKubeadm({ families: [6], servers: 1 }, PREFIX, VIP),
      "lb.yaml": pool,
    });
    expect(allGuardedStepsOf(storedPlan(planned).plan).slice(0, 2)).toMatchObject([
      { pass: "pools" },
      { movedVip: { to: "2001:db8:20::100", beside: "2001:db8:20::1" } },
    ]);
    const tree = typeof planned === "string" ? null : planned.change.after.tree;
    expect(tree?.readOriginal("lb.yaml")).toBe(POOLS.metallb("2001:db8:20:0:1::/112"));
  });
});

describe("The rollback of a change to etcd members that use IPv6", () => {
  it("has no temporary address to add again, which would become the source", () => {
    const entry = `hosts: role=node, ${NEW_PREFIX}, gateway: "2001:db8:20::254"`;
    const files = ofKubeadm({ families: [6] }, entry);
    files["gw/interfaces"] += "iface lan inet6 static\n  address 2001:db8:20::254/64\n";
    const { back } = commandsOf(planChangeFile(files));
    expect([...new Set(back.match(/addr add \S+/g))]).toEqual(["addr add 2001:db8:10::1/64"]);
  });

  const SPARE = '"2001:db8:10::99/64"';
  const removeSpare = (spare: string, names = "[]"): string => {
    const files = filesOf({ families: [6] }, `hosts: s1, addresses: { remove: [${SPARE}] }`, (text) =>
      text.replace('"2001:db8:10::1/64"', `${spare}, $&`),
    );
    files["s1/config.yaml"] += `tls-san: ${names}\n`;
    return whyOf(planLiveChange(files));
  };

  it("refuses the removal of an older address, which would come back as the source", () => {
    expect(removeSpare(SPARE)).toMatch(
      /^In a rollback, etcd on `s2` would reject `s1`.* from `2001:db8:10::99`/,
    );
  });

  it("allows that if the address is deprecated or in the certificates", () => {
    expect(removeSpare(`{ ${SPARE}: { lifetime: 0 } }`)).toBe("proved");
    expect(removeSpare(SPARE, '["2001:db8:10::99"]')).toBe("proved");
  });
});

describe("An IPv6 virtual IP", () => {
  const ENTRY = 'cluster: home, vip: "2001:db8:10::101"';

  it("replaces another on kubeadm", () => {
    const planned = planChangeFile(ofKubeadm({ families: [6], servers: 1 }, ENTRY, VIP));
    expect(guardedStepsOf(storedPlan(planned).plan)[0]?.movedVip?.to).toBe("2001:db8:10::101");
  });

  it("is left to the operator on k3s", () => {
    const plan = (entry: string) => planChangeFile(filesOf({ families: [6] }, entry, withVip));
    for (const entry of [ENTRY, PREFIX]) expect(whyOf(plan(entry))).toContain("vipHolder: other");
    const planned = plan(`${ENTRY}, vipHolder: other`);
    expect(whyOf(planned)).toBe("proved");
    const tree = typeof planned === "string" ? null : planned.change.after.tree;
    expect(tree?.read("s2/config.yaml")).toContain("https://[2001:db8:10::101]:6443");
  });

  it.each([ENTRY, PREFIX])("is refused if IPv4 comes first: %s", (entry) => {
    expect(whyOf(planChangeFile(filesOf({ families: [4, 6] }, entry, withVip)))).toContain("primary family");
  });
});

describe("A dual-stack cluster", () => {
  it("gets a new IPv4 subnet while etcd stays on IPv6", () => {
    const entry = "hosts: all, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }";
    const { forward } = commandsOf(planLiveChange(filesOf({ families: [6, 4] }, entry)));
    expect(forward).toContain("10.20.0.1 and 2001:db8:10::1");
    expect(forward).not.toContain("2380");
  });

  it("changes its flannel backend in both families", () => {
    const planned = planLiveChange(filesOf({ families: [4, 6] }, "cluster: home, flannelBackend: host-gw"));
    expect(commandsOf(planned).forward).toContain("host-gw");
  });

  it("gets no additional address from which etcd would connect without a certificate", () => {
    const entry = 'hosts: s1, addresses: { add: ["2001:db8:10::99/64"] }';
    expect(whyOf(planChangeFile(filesOf({ families: [6, 4] }, entry)))).toContain("not in its certificates");
  });
});

describe("The checks of a cluster with IPv6", () => {
  const errorsOf = (families: Ipv6Case["families"], at: RegExp, line: string): readonly string[] =>
    checkFiles(filesOf({ families }, PREFIX, (text) => text.replace(at, `$&${line}\n`))).findings.flatMap(
      ({ severity, rule }) => (severity === "error" ? rule : []),
    );

  it.each([
    [[6, 4], "ip6tables", "tcp --dport 2380", ["cluster-port-closed"]],
    [[6, 4], "iptables", "tcp --dport 6443", []],
    [[4, 6], "ip6tables", "tcp --dport 2380", []],
    [[4, 6], "ip6tables", "udp --dport 8472", ["cluster-port-closed"]],
  ] as const)(
    "need a port only in the family that uses it: %j, %s, %s",
    (families, tool, match, expected) => {
      expect(
        errorsOf(families, /address 10.10.0.3.24\n/, `  up ${tool} -A INPUT -p ${match} -j DROP`),
      ).toEqual(expected);
    },
  );

  it("find a virtual IP outside the servers' prefix", () => {
    expect(errorsOf([6], /home:\n/, "    vip: 2001:db8:10::100")).toEqual([]);
    expect(errorsOf([6], /home:\n/, "    vip: 2001:db8:11::100")).toEqual(["vip-outside-subnets"]);
  });
});
