import { describe, expect, it } from "vitest";
import { buildRunbook } from "#commands/index.js";
import { hostId, mapHosts, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type PlanFile, parsePlanFile, type ReadPlan, renderPlanFile, replayPlan } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { buildSnapshotWorld, evaluateFlow, ownedAddresses } from "#simulate/dataplane/index.js";
import { on, planSite, type SwitchSite, stanza } from "../../../test/builders/switch-sites.js";
import { revertOperations } from "./undo-step.js";

const bridge = (ports: string): readonly string[] => [
  `bridge-ports ${ports}`,
  "bridge-stp off",
  "bridge-fd 0",
];
const AWARE = [...bridge("eth0"), "bridge-vlan-aware yes", "bridge-vids 10 20"];
const plain = (host: number): string => on("eth0", 1, host);
const moved = (network: number) => (host: number) => stanza("eth0") + on("eth0.20", network, host);
const storage = (link: string, host: number, ...options: readonly string[]): string =>
  stanza(link, `address 10.30.0.${host}/24`, ...options);
const withRouter = (router: string, others: (host: number) => string) => (host: number) =>
  host === 1 ? router : others(host);
const SERVING = plain(1) + on("eth0.20", 20, 1);
const BRIDGING = stanza("eth0") + stanza("eth0.20") + on("br0", 1, 1, ...bridge("eth0 eth0.20"));
const clusters = { c: { distribution: "k3s", servers: ["h2"], agents: ["h3"] } };
const SAME_SUBNET: SwitchSite = { hosts: [1, 2, 3], after: moved(1) };
const STORAGE: SwitchSite = { hosts: [2, 3], after: (host) => plain(host) + storage("eth0.30", host) };
const AGENTS = { hosts: [1, 2, 3], clusters: { c: { servers: ["h1"], agents: ["h2", "h3"] } } };
const RING = ["h1:eth0.20 h2 1500", "h2:eth0.20 h3 1500", "h3:eth0.20 h1 1500"];

const SITES: readonly (readonly [string, SwitchSite, readonly string[]])[] = [
  ["the router moves too, in the same subnet", SAME_SUBNET, RING],
  ["nodes with flannel do so", { ...SAME_SUBNET, clusters }, RING],
  ["their `rp_filter` is strict", { ...SAME_SUBNET, sysctls: { "net.ipv4.conf.all.rp_filter": 1 } }, RING],
  ["their `rp_filter` is loose", { ...SAME_SUBNET, sysctls: { "net.ipv4.conf.all.rp_filter": 2 } }, RING],
  [
    "the router serves the new subnet",
    { hosts: [1, 2], before: withRouter(SERVING, plain), after: withRouter(SERVING, moved(20)) },
    ["h2:eth0.20 h1 1500"],
  ],
  [
    "the router bridges the tag",
    { hosts: [1, 2], before: withRouter(BRIDGING, plain), after: withRouter(BRIDGING, moved(1)) },
    ["h2:eth0.20 h1 1500"],
  ],
  [
    "the only peer is a device",
    {
      hosts: [2],
      after: moved(20),
      device: {
        links: { lan: ["10.1.0.1/24"], servers: ["10.20.0.1/24"] },
        ports: [
          { host: "gw", link: "lan" },
          { host: "gw", link: "servers", vlan: 20 },
        ],
      },
    },
    ["h2:eth0.20 gw null"],
  ],
  ["the gateway is not in the fleet", { hosts: [2], after: moved(20) }, ["h2:eth0.20 10.20.0.1 null"]],
  [
    "a VLAN-aware bridge lacks the tag",
    {
      hosts: [2, 3],
      before: (host) => stanza("eth0") + on("vmbr0", 1, host, ...AWARE),
      after: (host) =>
        stanza("eth0") +
        on("vmbr0", 1, host, ...AWARE).replace("10 20", "10 20 30") +
        storage("vmbr0.30", host),
    },
    ["h2:vmbr0.30 h3 1500", "h3:vmbr0.30 h2 1500"],
  ],
  [
    "the VLAN needs a larger MTU than its NIC has yet",
    {
      hosts: [2, 3],
      after: (host) => on("eth0", 1, host, "mtu 9000") + storage("eth0.30", host, "mtu 9000"),
    },
    ["h2:trial0.30 h3 1500", "h3:trial0.30 h2 1500"],
  ],
  [
    "a second NIC gets jumbo frames",
    { hosts: [2, 3], second: "san", after: (host) => plain(host) + storage("eth1", host, "mtu 9000") },
    ["h2:eth1 h3 9000", "h3:eth1 h2 9000"],
  ],
  [
    "nodes stop in turn",
    { ...AGENTS, after: withRouter(plain(1), STORAGE.after), strategy: "rolling-stop" },
    ["h2:eth0.30 h3 1500", "h3:eth0.30 h2 1500"],
  ],
];

function read(plan: PlanFile): ReadPlan {
  const file = parsePlanFile(renderPlanFile(plan), "plan.json");
  if (!file.ok) throw new Error(JSON.stringify(file.error));
  return file.value;
}

function listWorking(state: Snapshot): readonly string[] {
  const world = buildSnapshotWorld(state);
  return [...state.hosts.keys()].flatMap((from, host) =>
    ownedAddresses([...state.hosts.values()]).flatMap((to) =>
      evaluateFlow(world, { host, to }, false).verdicts.join() === "delivered"
        ? `${from} ${formatIp(to)}`
        : [],
    ),
  );
}

/** The network after phase 1 if the switch is not ready: each new VLAN has a tag of its own, and `san` is unplugged. */
function withDeafSwitch(file: ReadPlan): Snapshot {
  const { changes, phases } = replayPlan(file);
  let id = 100;
  const { hosts, segments } = mapHosts(file.before, (start) => {
    const step = phases[0]?.steps.find(({ host }) => host === start.id);
    const host = changes.get(start.id)?.stages[step?.toStage ?? 0] ?? start;
    const links = host.links.map((link) =>
      link.type.kind === "vlan" && start.links.every(({ name }) => name !== link.name)
        ? { ...link, type: { ...link.type, id: id++ } }
        : link,
    );
    return { ...host, links };
  });
  return { hosts, segments: segments.filter((segment) => segment.id !== "san") };
}

describe("A plan that uses a new VLAN or segment", () => {
  it.each(SITES)("tests it first, at no risk, if %s", (_, site, probes) => {
    const file = read(planSite(site));
    const found = file.plan.switchSteps?.flatMap((step) => step.probes);
    expect(found?.map(({ host, link, peer, to, bytes }) => `${host}:${link} ${peer ?? to} ${bytes}`)).toEqual(
      probes,
    );
    expect(listWorking(withDeafSwitch(file))).toEqual(expect.arrayContaining([...listWorking(file.before)]));
    expect(reprovePlan(file)).toMatchObject({ kind: "proved" });
  });

  it("has a step without probes if no neighbour could answer", () => {
    const { switchSteps, phases, caveats } = planSite({ ...STORAGE, hosts: [2] });
    const ports = [{ host: "h2", link: "eth0", name: "Gi0/2" }];
    expect(switchSteps).toEqual([
      { need: "vlan", vlan: 30, segment: "lan", beforePhase: 1, ports, probes: [] },
    ]);
    expect(phases).toHaveLength(1);
    expect(caveats).toMatchObject([{ kind: "outside" }]);
  });

  it("needs nothing of the switch if the NIC already uses the tag", () => {
    expect(planSite({ hosts: [1, 2], before: moved(1), after: moved(20) }).switchSteps).toBeUndefined();
  });

  it("warns of unlisted neighbours, and of a CNI that it does not restart", () => {
    const plan = planSite({ ...SAME_SUBNET, clusters: { c: { ...clusters.c, distribution: "kubeadm" } } });
    expect(plan.caveats?.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["outside", "restart"]));
  });

  it("is refused if the router has another subnet there, even if it would answer ARP", () => {
    const ends = { before: withRouter(SERVING, plain), after: withRouter(SERVING, moved(1)) };
    expect(() => planSite({ hosts: [1, 2], ...ends })).toThrow(/^refused/);
  });

  it("is refuted if a probe would pass over the old interface", () => {
    const file = read(planSite(STORAGE));
    for (const probe of file.plan.switchSteps?.[0]?.probes ?? []) probe.link = "eth0";
    expect(reprovePlan(file).kind).toBe("refuted");
  });

  it("has the step, its test and its rollback in the runbook, in this order", () => {
    expect(JSON.stringify(buildRunbook(planSite(STORAGE), "pointsman.yaml"))).toMatch(
      /Allow tagged VLAN 30.*Gi0\/3.*-I eth0\.30 -s 1472 169\.254\.64\.2.*Phase 2 of 2.*Roll back phase 1.*Remove VLAN 30/,
    );
  });
});

describe("A node whose flannel follows the default route to a VLAN", () => {
  const outranked = (host: number): string => stanza("eth0") + on("eth0.20", 1, host, "metric 400");

  it.each<readonly [string, SwitchSite]>([
    ["in the same subnet", SAME_SUBNET],
    [
      "in a new subnet",
      { hosts: [1, 2, 3], before: withRouter(SERVING, plain), after: withRouter(SERVING, moved(20)) },
    ],
    ["with a higher metric", { ...SAME_SUBNET, after: withRouter(moved(1)(1), outranked) }],
  ])("%s restarts right after that route changes, in both directions", (_, site) => {
    const steps = planSite({ ...site, clusters }).phases.flatMap((phase) => phase.steps);
    const routed = steps.filter(({ revert }) => revert.some((line) => /default.* dev eth0( |$)/.test(line)));
    expect(routed.map(({ host }) => host)).toEqual(["h2", "h3"]);
    for (const lines of routed.flatMap((step) => [
      step.operations.map(({ command }) => command),
      step.revert,
    ]))
      expect(lines.findIndex((line) => line.startsWith("# k3s"))).toBeGreaterThan(
        lines.findLastIndex((line) => line.includes("default")),
      );
  });
});

describe("Nodes with `host-gw` that move to a routed VLAN", () => {
  const site: SwitchSite = {
    hosts: [1, 2, 3],
    before: withRouter(SERVING, plain),
    after: withRouter(SERVING, moved(20)),
    clusters: { c: { ...clusters.c, backend: "host-gw" } },
    strategy: "live",
  };

  it("keep both subnets on both interfaces until all have moved", () => {
    const plan = planSite(site);
    const kinds = plan.phases.map(({ steps }) =>
      steps
        .flatMap(({ operations }) =>
          operations.flatMap(({ command }) => /route (\w+) .* metric 65000/.exec(command)?.[1] ?? []),
        )
        .join(),
    );
    expect(kinds).toEqual(["", "add,add,add,add", "", "", "del,del,del,del"]);
    expect(plan.caveats?.filter(({ kind }) => /way-back|runbook-only/.test(kind))).toEqual([]);
    expect(reprovePlan(read(plan))).toMatchObject({ kind: "proved" });
  });
});

it("A new ID under the same name has no safe order, and the answer says what to do", () => {
  const san = (id: number) => (host: number) =>
    plain(host) + storage("san", host, "vlan-raw-device eth0", `vlan-id ${id}`);
  expect(() => planSite({ hosts: [1, 2], before: san(30), after: san(31) })).toThrow(
    /^impossible.*another name/,
  );
});

describe("A plan that changes the mode of bonds", () => {
  const bond = (mode: string) => (host: number) =>
    stanza("eth0") + stanza("eth1") + on("bond0", 1, host, "bond-slaves eth0 eth1", `bond-mode ${mode}`);

  it.each([
    ["active-backup", "802.3ad", "lacp", 1],
    ["802.3ad", "active-backup", "no-lacp", 0],
    ["active-backup", "balance-xor", "static-lag", 1],
  ])("from %s to %s has the step %s next to each host's turn", (from, to, need, later) => {
    const ends = { before: withRouter(plain(1), bond(from)), after: withRouter(plain(1), bond(to)) };
    const plan = planSite({ ...AGENTS, second: "lan", strategy: "rolling-stop", ...ends });
    const turns = plan.phases.flatMap(({ steps }, index) =>
      steps.map(({ host }) => ({ need, beforePhase: index + 1 + later, ports: [{ host }, { host }] })),
    );
    expect(plan.switchSteps).toMatchObject(turns);
    const gaps = plan.gaps?.filter(({ cause }) => cause === "switch-channel");
    expect(gaps?.map(({ phase }) => phase)).toEqual(turns.map(({ beforePhase }) => beforePhase));
    expect(reprovePlan(read(plan))).toMatchObject({ kind: "proved" });
  });
});

describe("A plan that changes the tag of the native VLAN", () => {
  const bridged = (port: string) => (host: number) => stanza(port) + on("br0", 1, host, ...bridge(port));
  const site = (before: SwitchSite["after"], after: SwitchSite["after"]): SwitchSite => ({
    hosts: [1, 2, 3],
    nativeVlan: 20,
    before: withRouter(plain(1), before),
    after: withRouter(plain(1), after),
  });

  it.each([
    ["on a NIC", site(plain, moved(1)), "tag-native"],
    ["under flannel", { ...site(plain, moved(1)), clusters }, "tag-native"],
    ["below a bridge", site(bridged("eth0"), bridged("eth0.20")), "tag-native"],
    ["back to untagged", site(moved(1), plain), "untag-native"],
  ])("%s changes each port in its host's turn, with a gap", (_, given, need) => {
    const plan = planSite(given);
    const turns = ["h2", "h3"].map((host, index) => ({ host, phase: index + 1 }));
    expect(plan.switchSteps).toMatchObject(
      turns.map(({ host, phase }) => ({ need, vlan: 20, beforePhase: phase, ports: [{ host }] })),
    );
    expect(plan.gaps?.filter(({ cause }) => cause === "switch-tag")).toMatchObject(
      turns.map(({ host, phase }) => ({ hosts: [host], phase, seconds: null })),
    );
    const file = read(plan);
    expect(reprovePlan(file)).toMatchObject({ kind: "proved" });
    const { stages = [] } = replayPlan(file).changes.get(hostId("h3")) ?? {};
    expect(revertOperations(stages)).toContainEqual({ kind: "cutover-begin" });
    file.plan.switchSteps?.pop();
    expect(reprovePlan(file).kind).toBe("refuted");
  });

  it("has the step after the host's commands in the runbook", () => {
    expect(JSON.stringify(buildRunbook(planSite(site(plain, moved(1))), "pointsman.yaml"))).toMatch(
      /Phase 1 of 2.*type vlan id 20.*to tagged.*Gi0\/2.*Phase 2 of 2.*Roll back phase 1.*to untagged/,
    );
  });

  it("warns of guests if a bridge stays untagged", () => {
    const above = (host: number): string =>
      stanza("eth0") + stanza("br0", ...bridge("eth0")) + on("br0.20", 1, host);
    expect(JSON.stringify(planSite(site(bridged("eth0"), above)).caveats)).toContain("`h2:br0`");
  });

  it("is refused if an address stays untagged", () => {
    expect(() => planSite(site(plain, (host) => plain(host) + storage("eth0.20", host)))).toThrow(/^refused/);
  });
});
