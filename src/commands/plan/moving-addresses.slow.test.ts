import { describe, expect, it } from "vitest";
import { buildRunbookProgram, replayWhole } from "#apply/prepare/index.js";
import type { PlanResult } from "#commands/index.js";
import { renderScan, type ScannedPlace } from "#formats/pins/index.js";
import { checkGuarded, type ReadPlan } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { needsNoFiles } from "#plan/steps/index.js";
import { controlPlane, onServers, storedPlan } from "../../../test/builders/control-plane.js";
import { planLiveChange } from "../../../test/builders/plan-change-file.js";
import type { Files } from "../../../test/builders/plan-files.js";
import {
  assignedService,
  bgpPeer,
  kubeVip,
  ofMetalLb,
  POOLS,
} from "../../../test/kubernetes/pool-manifests.js";

const [VIP, SHOP] = ["10.0.0.100", "10.0.0.200"];
const POOL = POOLS.metallb("10.0.0.200-10.0.0.210") + assignedService("shop", SHOP);
const METALLB = POOL + ofMetalLb("L2Advertisement");
const KUBE_VIP =
  kubeVip(`address=${VIP}`, "vip_arp", "svc_enable") +
  assignedService("shop", SHOP).replace(
    "spec:",
    `  annotations: { kube-vip.io/loadbalancerIPs: ${SHOP} }\nspec:`,
  );
const OF_API = kubeVip(`address=${VIP}`, "vip_arp");
const HELD = { s2: [`addr add ${SHOP}/32 dev eth0`] };

interface Site {
  readonly accept?: string;
  /** What the cluster has reported; missing if it was not asked. */
  readonly pools?: string;
  readonly hasVip?: true;
  /** More keys of the cluster in the fleet file. */
  readonly ofCluster?: string;
  /** The arguments of each `ip` that ran on a host after its boot. */
  readonly since?: Readonly<Record<string, readonly string[]>>;
  readonly files?: Files;
}

/** For a cluster whose router has files too. No client is connected. */
function plan(entry: string, { pools, hasVip, ofCluster = "", since, files, accept = "" }: Site): PlanResult {
  const cluster = controlPlane({
    settings: onServers("disable: [servicelb]\n"),
    ofCluster: hasVip ? `vip: ${VIP}` : ofCluster,
  });
  const fleet = (cluster["pointsman.yaml"] ?? "")
    .replace(/k3s: \S+/g, "$&, at: /etc/rancher/k3s/config.yaml")
    .replace(
      /device: .*/,
      "os: debian, sysctls: { net.ipv4.ip_forward: 1 }, configuration: [{ networkd: gw.network }] }",
    )
    .replace("s3.network", "s3");
  const all = {
    ...cluster,
    ...files,
    "s3/eth0.network": cluster["./s3.network"] ?? "",
    "pointsman.yaml": `${fleet}\naccept: [${accept}]\n`,
    "gw.network": "[Match]\nName=lan\n[Network]\nAddress=10.0.0.1/24\n",
    "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n`,
    ...(pools !== undefined && { "state/hosts/s1/pools.yaml": pools }),
  };
  const result = planLiveChange(all, [], since);
  if (typeof result === "string") throw new Error(result);
  return result;
}

function scanOf(host: string, ...found: ScannedPlace[]): Files {
  return { [`state/hosts/${host}/pins.json`]: renderScan({ found, unread: [] }) };
}

function commandsOf(read: ReadPlan): string {
  const { phases } = buildRunbookProgram(replayWhole(read, ""), {});
  const steps = phases.flatMap((phase) => phase.steps);
  return steps
    .flatMap(({ forward, revert }) => [...forward, ...revert].map((words) => words.join(" ")))
    .join("\n");
}

function standingOf({ objections }: PlanResult): readonly string[] {
  return objections.map(({ name }) => name);
}

describe("A node's single address that no file states", () => {
  it.each([
    [
      "damaged, and that is accepted",
      { pools: "kind: IPAddressPool\nspec: [", accept: "not-read:pools:hosts/s1/pools.yaml" },
    ],
    ["missing", {}],
  ])("is never added if the pools are %s", (_, site) => {
    const commands = commandsOf(storedPlan(plan("renumber: { s2: 10.0.0.32 }", { ...site, since: HELD })));
    expect(commands).toContain("own-address-first eth0");
    expect(commands).not.toContain(`${SHOP}/32`);
  });

  it("is the node's own if the cluster has no such Service", () => {
    const read = storedPlan(plan("renumber: { s2: 10.0.0.32 }", { pools: "", since: HELD }));
    expect(commandsOf(read)).toContain(`addr add ${SHOP}/32`);
  });
});

describe("A new prefix length", () => {
  const TO_PODS = "route add 10.42.9.0/24 via 10.0.0.14 proto bird";

  it.each(["backend: none", "backend: host-gw", "backend: vxlan"])(
    "restarts the holder no more than any other host, with %s",
    (ofCluster) => {
      const countRestarts = (since: readonly string[]): number => {
        const site = { pools: KUBE_VIP, ofCluster, since: { s2: [TO_PODS, ...since] } };
        const { phases } = storedPlan(plan("hosts: role=node, prefix: 23", site)).plan;
        const operations = phases.flatMap(({ steps }) => steps).flatMap((step) => step.operations);
        return operations.filter(({ operation }) => operation.kind === "owner-acts").length;
      };
      expect(countRestarts(HELD.s2)).toBe(countRestarts([]));
    },
  );
});

describe("A new subnet", () => {
  const RENUMBER = "renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }";
  const findPhase = ({ plan: { phases } }: ReadPlan, host: string, kind: string): number =>
    phases.findIndex(({ steps }) =>
      steps.some(
        (step) => step.host === host && step.operations.some(({ operation }) => operation.kind === kind),
      ),
    ) + 1;

  it.each<readonly [string, Site]>([
    ["MetalLB", { pools: METALLB }],
    ["MetalLB beside kube-vip", { pools: METALLB + OF_API, hasVip: true }],
  ])("moves the Services of %s while the router has both subnets", (_, site) => {
    const read = storedPlan(plan(`hosts: all, ${RENUMBER}`, site));
    const leaves = findPhase(read, "gw", "address-delete");
    expect(read.plan.guarded?.between).toMatchObject([{ pass: "pools", inPhase: leaves - 1 }]);
    expect(findPhase(read, "gw", "address-add")).toBeLessThan(leaves - 1);
    const lasting = read.plan.gaps?.filter(
      ({ kind, seconds }) => kind === "interruption" && seconds === null,
    );
    expect(lasting?.map(({ addresses, phase }) => [...addresses, phase])).toEqual([
      [SHOP, leaves - 1],
      ...(site.hasVip ? [[VIP, leaves]] : []),
    ]);
    expect([reprovePlan(read).kind, checkGuarded(read)]).toEqual(["proved", null]);
    // Without the word, a reboot would not replay the steps before this one.
    expect(buildRunbookProgram(replayWhole(read, ""), {}).phases[leaves - 2]?.steps).toMatchObject([
      {
        host: "s1",
        forward: [["repeat-at-boot"]],
        guarded: { activations: [{ variant: "change-objects" }] },
      },
    ]);
  });

  it("is refused while kube-vip has a Service in the old subnet, but not once that is recreated", () => {
    const site = { hasVip: true, since: { gw: ["addr add 10.1.0.1/24 dev lan"] } } as const;
    const entry = `hosts: role=node, ${RENUMBER}, gateway: 10.1.0.1`;
    expect(standingOf(plan(entry, { ...site, pools: KUBE_VIP }))).toEqual(["stranded-service:default/shop"]);
    expect(standingOf(plan(entry, { ...site, pools: KUBE_VIP.replaceAll(SHOP, "10.1.0.200") }))).toEqual([]);
  });

  it("declares that the new virtual IP fails over too when a server restarts", () => {
    const { gaps = [] } = storedPlan(plan(`hosts: all, ${RENUMBER}`, { pools: OF_API, hasVip: true })).plan;
    expect(gaps.findLast(({ cause }) => cause === "holder-restarts")?.addresses).toContain("10.1.0.100");
  });

  it("is refuted if the pools share a phase with proved steps", () => {
    const read = storedPlan(plan(`hosts: all, ${RENUMBER}`, { pools: METALLB }));
    const between = (read.plan.guarded?.between ?? []).map((step) => ({ ...step, inPhase: 1 }));
    expect(checkGuarded({ ...read, plan: { ...read.plan, guarded: { batches: [], between } } })).toContain(
      "`s1`",
    );
  });

  it("moves the pools last if the router keeps the old subnet", () => {
    const site = { pools: METALLB, since: { gw: ["addr add 10.1.0.1/24 dev lan"] } };
    const { guarded } = storedPlan(plan(`hosts: role=node, ${RENUMBER}, gateway: 10.1.0.1`, site)).plan;
    expect([guarded?.between, guarded?.batches]).toMatchObject([undefined, [[{ pass: "pools" }]]]);
  });

  it("does not ask the operator to give a Service its new address", () => {
    const service = (name: string, key: string, ip: string): ScannedPlace => ({
      place: `Service default/${name}`,
      isOfCluster: true,
      lines: [{ kind: "service", key, addresses: [ip] }],
    });
    const files = scanOf("s1", service("shop", "ip", SHOP), service("other", "externalIPs", "10.0.0.12"));
    const { caveats } = plan(`hosts: all, ${RENUMBER}`, { pools: METALLB, files });
    expect(caveats.flatMap(({ pins }) => pins?.places ?? []).map(({ place }) => place)).toEqual([
      "Service default/other",
    ]);
  });
});

describe("A longer prefix on the router", () => {
  it.each<readonly [string, Site]>([
    ["pool-outside-subnets", { pools: METALLB }],
    ["vip-outside-subnets", { pools: KUBE_VIP }],
  ])("is refused by `%s` if it leaves a Service out", (rule, site) => {
    expect(plan("hosts: gw, prefix: 25", site).outcome).toMatchObject({
      kind: "refused",
      findings: [{ rule, message: expect.stringContaining("`gw`") }],
    });
    const pools = (site.pools ?? "").replaceAll(SHOP, "10.0.0.50").replace("10.0.0.210", "10.0.0.60");
    expect(plan("hosts: gw, prefix: 25", { pools }).outcome.kind).toBe("proved");
  });

  it("is refused if it leaves the virtual IP out, although no host has it now", () => {
    expect(standingOf(plan("hosts: gw, prefix: 26", { hasVip: true }))).toEqual(["vip-outside-subnets"]);
  });
});

describe("A node from which the router has learned a route by BGP", () => {
  const move = (...neighbours: readonly string[]): PlanResult =>
    plan("renumber: { a1: 10.0.0.34 }", {
      pools: POOL + ofMetalLb("BGPAdvertisement") + bgpPeer(),
      since: { gw: [`route add ${SHOP}/32 via 10.0.0.14 dev lan proto bird`] },
      files: scanOf("gw", {
        place: "/etc/bird/bird.conf",
        lines: neighbours.map((word, at) => ({
          kind: "bgp-peer",
          key: "neighbor",
          line: at + 1,
          addresses: [word],
        })),
      }),
    });

  it("keeps its address while the router knows only that one", () => {
    expect(move("10.0.0.14").objections).toMatchObject([
      { name: "bgp-neighbour:gw", isWaivable: true, why: expect.stringContaining("`10.0.0.34`") },
    ]);
  });

  it.each([[["10.0.0.14", "10.0.0.34"]], [["10.0.0.0/24"]]])(
    "moves with a gap if the neighbours are %j",
    (words) => {
      const read = storedPlan(move(...words));
      expect(reprovePlan(read).kind).toBe("proved");
      expect(read.plan.gaps?.filter(({ cause }) => cause === "bgp-session-moves")).toMatchObject([
        { kind: "interruption", hosts: ["a1"], addresses: [SHOP] },
      ]);
      expect(commandsOf(read)).not.toContain(SHOP);
      expect([...replayWhole(read, "").changes.values()].filter(needsNoFiles)).toMatchObject([
        { host: "gw" },
      ]);
      expect(JSON.stringify(read.plan.caveats)).not.toContain("bird.conf");
    },
  );
});

describe("A NIC that joins a bridge", () => {
  const files = scanOf("s1", {
    place: "DaemonSet kube-system/kube-vip-ds",
    isOfCluster: true,
    lines: [{ kind: "kube-vip", key: "vip_interface", addresses: [], links: ["eth0"] }],
  });
  const BRIDGE = "hosts: s3, bridge: { name: br0, ports: [eth0] }";

  it("is refused on each host that kube-vip may elect, if its DaemonSet names the NIC", () => {
    const site = { pools: KUBE_VIP, hasVip: true, since: HELD } as const;
    expect(standingOf(plan(BRIDGE, { ...site, files }))).toContain("harmed-programs:s3");
    expect(standingOf(plan(BRIDGE, site))).not.toContain("harmed-programs:s3");
  });

  it.each([
    ["is not the holder", []],
    ["is the holder", HELD.s2],
  ])("leaves it to BIRD to move the routes to pods, if the host %s", (_, held) => {
    const toPods = "route add 10.42.9.0/24 via 10.0.0.14 proto bird";
    const site = { pools: KUBE_VIP, ofCluster: "backend: none", since: { s3: [toPods, ...held] } };
    const read = storedPlan(plan(BRIDGE, site));
    const operations = read.plan.phases.flatMap(({ steps }) => steps).flatMap((step) => step.operations);
    expect(
      operations.map(({ operation }) => operation).filter(({ kind }) => kind === "owner-acts"),
    ).toMatchObject([{ isRestart: false }]);
    expect(commandsOf(read)).toContain("ip link del dev br0");
    expect(commandsOf(read)).not.toContain("10.42.9.0");
  });

  it("is refused if it would drop what kube-proxy sends on to other nodes", () => {
    const planWith = (chain: string, seesBridged: number, route: string) => () =>
      plan(BRIDGE, {
        ofCluster: "backend: none",
        since: { s3: [`route add ${route} via 10.0.0.14 proto bird`] },
        files: {
          "state/hosts/s3/iptables-nft.txt": `*nat\n:PREROUTING ACCEPT [0:0]\n:${chain} - [0:0]\n-A PREROUTING -p tcp --dport 30080 -j ${chain}\nCOMMIT\n`,
          "state/hosts/s3/bridge.txt": `net.bridge.bridge-nf-call-iptables = ${seesBridged}\n`,
        },
      });
    expect(planWith("KUBE-EXT-WEB", 1, "10.42.9.0/24")).toThrow("node ports");
    expect(planWith("KUBE-SVC-WEB", 1, "10.42.9.0/24")).not.toThrow();
    expect(planWith("KUBE-EXT-WEB", 0, "10.42.9.0/24")).not.toThrow();
    expect(planWith("KUBE-EXT-WEB", 1, "10.77.9.0/24")).not.toThrow();
  });

  it("is planned alike whether or not the host is the holder", () => {
    const site = { pools: KUBE_VIP, hasVip: true } as const;
    const ofHolder = plan(BRIDGE, { ...site, since: { s3: HELD.s2 } });
    expect(standingOf(ofHolder)).toEqual(standingOf(plan(BRIDGE, site)));
    expect(JSON.stringify(ofHolder.caveats)).not.toContain("set its interface");
    expect(() => plan(BRIDGE, { ...site, since: { s3: ["addr add 10.0.0.77/32 dev eth0"] } })).toThrow(
      "10.0.0.77",
    );
  });
});
