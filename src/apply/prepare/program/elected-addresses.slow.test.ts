import { describe, expect, it } from "vitest";
import { hostId, mapHosts, need } from "#model/index.js";
import { viewPlan } from "#output/results/index.js";
import { listGivenUp, type RunStep } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { findStages } from "#plan/story/index.js";
import { controlPlane, onServers, storedPlan } from "../../../../test/builders/control-plane.js";
import { planLiveChange } from "../../../../test/builders/plan-change-file.js";
import type { Files } from "../../../../test/builders/plan-files.js";
import { runIpLines } from "../../../../test/builders/run-ip-lines.js";
import {
  assignedService,
  kubeVip,
  ofMetalLb,
  staticKubeVip,
} from "../../../../test/kubernetes/pool-manifests.js";
import { findMisfits } from "../live-fit.js";
import { electedIn } from "./build-run-program.js";
import { buildHostStep } from "./host-step.js";
import { type ReadyPlan, replayWhole } from "./ready-plan.js";

const [VIP, SHOP] = ["10.0.0.100", "10.0.0.200"];
const SERVERS = ["s1", "s2", "s3"];
const poolsOf = (...workloads: readonly string[]): Files => ({
  "state/hosts/s1/pools.yaml": workloads.join("") + assignedService("shop", SHOP),
});
const CLUSTER: Files = {
  ...controlPlane({ ofCluster: `vip: ${VIP}`, settings: onServers("disable: [servicelb]\n") }),
  ...poolsOf(...SERVERS.map((node) => staticKubeVip(VIP, node))),
};
/** Each host's network file is in a directory, which a new bridge needs. */
const KUBEADM: Files = {
  ...Object.fromEntries(
    Object.entries(CLUSTER).map(([path, text]) => [path.replace(/(\w+)\.network/, "$1/lan.network"), text]),
  ),
  "pointsman.yaml": (CLUSTER["pointsman.yaml"] ?? "")
    .replace(/\.network \}, \{ k3s: [^}]*/g, ", at: /etc/systemd/network ")
    .replace("vip:", "distribution: kubeadm, backend: none, vip:"),
};
const ROUTER = {
  "pointsman.yaml": `version: 1\nname: x\nhosts: { r1: { os: debian, configuration: [{ networkd: r1/etc/systemd/network }] } }
segments: { lan: { ports: [{ host: r1, link: eth0 }] } }\n`,
  "r1/etc/systemd/network/lan.network": "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.2/24\n",
  "r1/etc/keepalived/keepalived.conf": `vrrp_instance lan {\ninterface eth0\nvirtual_ipaddress {\n${VIP}/24\n}\n}\n`,
};
const PLACE = { persist: [], outlivesBoot: false, isTemporary: true, skipsSnapshot: false };

function plan(files: Files, entry: string, holder: string, ...addresses: readonly string[]): ReadyPlan {
  const change = { "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n` };
  const since = { [holder]: addresses.map((address) => `addr add ${address} dev eth0`) };
  const read = storedPlan(planLiveChange({ ...files, ...change }, [], since));
  expect(reprovePlan(read).kind).toBe("proved");
  return replayWhole(read, "");
}

/** All that a host is told, in both directions. */
function commandsOf(ready: ReadyPlan, host: string): string {
  const own = ready.steps.flat().filter((step) => step.host === host);
  const indexOf = (step: RunStep) => ready.steps.findIndex((steps) => steps.includes(step));
  const built = own.map((step) => need(buildHostStep(ready, { ...PLACE, step, index: indexOf(step) })));
  return built
    .flatMap(({ forward, revert }) => [...forward, ...revert].map((words) => words.join(" ")))
    .join("\n");
}

function gapsOf({ plan: { gaps = [] } }: ReadyPlan): readonly string[] {
  const timed = gaps.filter(({ seconds, addresses }) => seconds !== null && addresses.includes(VIP));
  return timed.map(({ cause, hosts, addresses }) => [cause, ...hosts, ...addresses].join(" "));
}

describe("A server that gets a new address", () => {
  it.each([
    ["s3", 32],
    ["s3", 24],
    ["s1", 32],
  ])("has the same protection, with the elected addresses on %s as /%i", (holder, length) => {
    const ready = plan(
      CLUSTER,
      "renumber: { s3: 10.0.0.33 }",
      holder,
      `${VIP}/${length}`,
      `${SHOP}/${length}`,
    );
    const commands = commandsOf(ready, "s3");
    expect(commands).toContain("own-address-first eth0");
    expect(commands).not.toMatch(/10\.0\.0\.[12]00\//);
    expect(gapsOf(ready)).toEqual(
      expect.arrayContaining([
        `virtual-address-removed s3 ${VIP} ${SHOP}`,
        `holder-restarts s3 ${VIP} ${SHOP}`,
      ]),
    );
  });
});

describe("A server of kubeadm with kube-vip", () => {
  const MOVE = "renumber: { s3: 10.0.0.33 }";

  it("hands over before its address is touched, in both directions, whoever is the holder now", () => {
    const ready = plan(KUBEADM, MOVE, "s1", `${VIP}/32`);
    const handOvers = commandsOf(ready, "s3").match(/^etcd-hand-over .*\nkubeadm-handover$/gm);
    expect(handOvers).toHaveLength(2);
    expect(gapsOf(ready)).toEqual([`holder-hands-over s3 ${VIP} ${SHOP}`]);
    expect(commandsOf(ready, "s1")).not.toContain("kubeadm-handover");
  });

  it("is expected to take longer for it", () => {
    const secondsOf = (files: Files): number => {
      const ready = plan(files, MOVE, "s1", `${VIP}/32`);
      const stages = findStages(viewPlan(ready.plan, ready));
      return stages.reduce((sum, { seconds }) => sum + seconds, 0);
    };
    const daemonSet = poolsOf(kubeVip("vip_arp", "svc_enable", `address=${VIP}`));
    expect(secondsOf(KUBEADM) - secondsOf({ ...KUBEADM, ...daemonSet })).toBeGreaterThan(47);
  });

  it("hands over before its interface goes into a bridge", () => {
    const ready = plan(KUBEADM, "hosts: s3, bridge: { name: br0, ports: [eth0] }", "s1", `${VIP}/32`);
    expect(commandsOf(ready, "s3")).toMatch(/kubeadm-handover\n(.*\n)*cutover-begin/);
    expect(gapsOf(ready)).toEqual([`holder-hands-over s3 ${VIP} ${SHOP}`]);
  });

  it("declares the failover of a DaemonSet instead", () => {
    const daemonSet = poolsOf(kubeVip("vip_arp", "svc_enable", `address=${VIP}`));
    const ready = plan({ ...KUBEADM, ...daemonSet }, MOVE, "s1", `${VIP}/32`);
    expect(commandsOf(ready, "s3")).not.toContain("kubeadm-handover");
    expect(gapsOf(ready)).toContain(`holder-restarts s3 ${VIP} ${SHOP}`);
  });

  it("promises no length if no other server runs kube-vip, and still needs the addresses", () => {
    const ready = plan({ ...KUBEADM, ...poolsOf(staticKubeVip(VIP, "s3")) }, MOVE, "s3", `${VIP}/32`);
    expect(commandsOf(ready, "s3")).not.toContain("kubeadm-handover");
    expect(ready.plan.gaps).toContainEqual(
      expect.objectContaining({ cause: "no-other-holder", addresses: [VIP, SHOP], seconds: null }),
    );
    expect([...listGivenUp(ready.plan)]).toEqual([]);
  });
});

describe("A node with MetalLB", () => {
  const pool = ofMetalLb("IPAddressPool", `addresses: [${SHOP}/32]`);
  const files = { ...KUBEADM, ...poolsOf(pool, ofMetalLb("L2Advertisement")) };

  it.each([
    ["hosts: a1, bridge: { name: br0, ports: [eth0] }", [12]],
    ["renumber: { a1: 10.0.0.34 }", [12]],
    ["hosts: a1, prefix: 23", []],
  ])("declares that its speaker must follow: %s", (entry, seconds) => {
    const gaps = plan(files, entry, "a1").plan.gaps?.filter(({ cause }) => cause === "speaker-moves") ?? [];
    expect(gaps.map((gap) => gap.seconds)).toEqual(seconds);
  });
});

describe("A guarded step", () => {
  const write = (host: string, path: string) => `hosts: ${host}, files: [{ from: new, to: ${path} }]`;

  it.each([
    ["s2", "/etc/rancher/k3s/config.yaml.d/a.yaml", [`holder-restarts s2 ${VIP} ${SHOP}`]],
    ["s2", "/etc/systemd/network/other.network", [`holder-reloads s2 ${VIP} ${SHOP}`]],
    ["s2", "/etc/sysctl.d/a.conf", []],
    ["a1", "/etc/rancher/k3s/config.yaml.d/a.yaml", []],
  ])("on %s for %s declares %j", (host, path, gaps) => {
    expect(gapsOf(plan({ ...CLUSTER, new: "# new\n" }, write(host, path), "s1", `${VIP}/32`))).toEqual(gaps);
  });
});

describe("A new prefix length", () => {
  it("keeps each candidate's own address first, and is not made stale by a failover", () => {
    const ready = plan(CLUSTER, "hosts: [s2, a1], prefix: 23", "s2", `${VIP}/32`, `${SHOP}/32`);
    expect(commandsOf(ready, "s2")).toContain("own-address-first eth0");
    expect(electedIn(ready)).toEqual({ elected: [{ hosts: ["s1", "s2", "s3"], addresses: [VIP, SHOP] }] });
    expect(commandsOf(ready, "a1")).not.toContain("own-address-first");
    expect(gapsOf(ready)).toEqual([`virtual-address-removed s2 ${VIP} ${SHOP}`]);
    expect(JSON.stringify(ready.plan.caveats ?? [])).not.toContain(VIP);

    const [start] = ready.states;
    const misfitsAfter = (lines: Readonly<Record<string, string>>): readonly string[] => {
      const live = mapHosts(start, ({ owners: _, elected: __, ...host }) => {
        const line = lines[host.id];
        return runIpLines(host, line === undefined ? [] : [line]).stages.at(-1) ?? host;
      });
      return findMisfits(live, start, new Set()).map(({ host }) => host);
    };
    expect(misfitsAfter({ s2: `addr del ${SHOP}/32 dev eth0`, s3: `addr add ${SHOP}/32 dev eth0` })).toEqual(
      [],
    );
    expect(misfitsAfter({ s3: "addr add 10.0.0.201/32 dev eth0" })).toEqual([hostId("s3")]);
  });
});

describe("A router with keepalived", () => {
  it.each(["renumber: { r1: 10.0.0.3 }", "hosts: r1, prefix: 23"])(
    "never adds its virtual IP: %s",
    (entry) => {
      const ready = plan(ROUTER, entry, "r1", `${VIP}/24`);
      expect(commandsOf(ready, "r1")).not.toContain(VIP);
      expect(gapsOf(ready)).toEqual([`virtual-address-removed r1 ${VIP}`]);
    },
  );

  it("keeps an address that its own files state", () => {
    const owner = {
      ...ROUTER,
      "r1/etc/systemd/network/lan.network": `[Match]\nName=eth0\n[Network]\nAddress=${VIP}/24\n`,
    };
    const ready = plan(owner, "hosts: r1, prefix: 23", "r1");
    expect(commandsOf(ready, "r1")).toContain(`ip addr add ${VIP}/24`);
    expect(electedIn(ready)).toEqual({});
  });

  it("has no such gap for a new route", () => {
    expect(
      gapsOf(plan(ROUTER, "hosts: r1, routes: { add: [10.9.0.0/24 via 10.0.0.9] }", "r1", `${VIP}/24`)),
    ).toEqual([]);
  });
});
