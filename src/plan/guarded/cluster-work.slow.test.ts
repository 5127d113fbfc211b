import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { renderScan } from "#formats/pins/index.js";
import { allGuardedStepsOf, guardedStepsOf } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import {
  type ControlPlane,
  controlPlane,
  onServers,
  outline,
  storedPlan,
  withChange,
} from "../../../test/builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";
import { planGuarded, withManifests } from "../../../test/kubernetes/plan-guarded.js";
import { balancedService, kubeVip, ofMetalLb, POOLS } from "../../../test/kubernetes/pool-manifests.js";

const [FROM, TO] = ["10.0.0.240-10.0.0.250", "10.0.0.200-10.0.0.220"];
const [OLD, NEW] = [POOLS.metallb(FROM), POOLS.metallb(TO)];
const SHOP = `${balancedService("shop")}status: { loadBalancer: { ingress: [{ ip: 10.0.0.241 }] } }\n`;
const pinned = (ip: string): string => balancedService("shop", `loadBalancerIP: ${ip}`);

function passesOf(result: PlanResult | string): readonly string[] {
  return allGuardedStepsOf(storedPlan(result).plan).map(({ pass, host }) => `${pass} ${host}`);
}

function activateOf(result: PlanResult): string {
  return allGuardedStepsOf(storedPlan(result).plan)[0]?.activations[0]?.activate ?? "";
}

function changing(entry: string, given: ControlPlane = {}, tree = "before"): Files {
  const files = controlPlane(given, tree);
  const fleet = files["pointsman.yaml"]?.replace(/k3s: \S+/g, "$&, at: /etc/rancher/k3s/config.yaml") ?? "";
  return { ...files, "pointsman.yaml": fleet, "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n` };
}

it.each([
  ["flannel-iface: wg0", "refused"],
  ["flannel-iface: eth0", "guarded"],
  ["flannel-iface: wg0\nflannel-backend: host-gw", "guarded"],
])("From files alone, a restart of wg-quick with %j is %s", (settings, kind) => {
  const entry = "hosts: s1, files: [{ from: wg.conf, to: /etc/wireguard/wg0.conf }]";
  const files = changing(entry, { servers: 1, agents: 0, settings: () => `${settings}\n` }, ".");
  const result = planChangeFile({ ...files, "wg.conf": "[Interface]\nMTU = 1420\n" });
  expect(result).toMatchObject({ outcome: { kind } });
});

describe("A change to an address pool", () => {
  it.each(Object.entries(POOLS))("of %s is one guarded step on a server, without an option", (_, pool) => {
    const result = planFiles(withManifests(pool(FROM), pool(TO)));
    expect([passesOf(result), result.file?.unreadFiles]).toEqual([["pools s1"], undefined]);
  });

  it("declares a gap for the Services that lose their addresses, and none if the pool only grows", () => {
    expect(planGuarded(withManifests(OLD, NEW), OLD + SHOP).file?.gaps).toMatchObject([
      { cause: "pool-changes", phase: 1, hosts: ["s2"], addresses: ["10.0.0.241"] },
    ]);
    expect(
      storedPlan(planGuarded(withManifests(OLD, POOLS.metallb("10.0.0.224/27")))).plan.gaps,
    ).toBeUndefined();
  });

  it("lists the addresses to probe: those that Services get, and the first that the pool gains", () => {
    const listed = (from: string, to: string, live = "") =>
      allGuardedStepsOf(storedPlan(planGuarded(withManifests(from, to), from + live)).plan)[0]
        ?.serviceAddresses;
    expect(listed(OLD, POOLS.metallb("10.0.0.238-10.0.0.250"), SHOP)).toEqual({
      removed: [],
      added: ["10.0.0.238", "10.0.0.239"],
    });
    expect(listed(OLD, POOLS.metallb("10.0.0.241-10.0.0.250"), SHOP)).toBeUndefined();
    expect(listed(OLD, POOLS.metallb("10.0.0.100-10.0.0.200"), SHOP)).toMatchObject({
      removed: ["10.0.0.241"],
      added: { length: 64, 0: "10.0.0.100" },
    });
    const [old, next] = [OLD + pinned("10.0.0.241"), OLD + pinned("10.0.0.242")];
    expect(listed(old, next)).toEqual({ removed: ["10.0.0.241"], added: ["10.0.0.242"] });
  });

  it("declares a gap if a block of Cilium's grows, or an IPv6 range goes", () => {
    const [small, large] = [POOLS.cilium(FROM), POOLS.cilium("10.0.0.230-10.0.0.250")];
    expect(planGuarded(withManifests(small, large), small + SHOP).file?.gaps).toMatchObject([
      { addresses: ["10.0.0.241"] },
    ]);
    expect(
      planGuarded(withManifests(POOLS.metallb("fd00::/120"), POOLS.metallb("fd01::/120"))).file?.gaps,
    ).toHaveLength(1);
  });

  it("is refused if a Service names the pool that goes", () => {
    const named = SHOP.replace("spec:", "  annotations: { metallb.io/address-pool: lan }\nspec:");
    expect(planGuarded(withManifests(OLD, POOLS.metallb(TO, "next")), OLD + named).outcome.kind).toBe(
      "refused",
    );
  });

  it("updates kube-vip's copy of a Service's request", () => {
    const [old, next] = [pinned("10.0.0.241"), pinned("10.0.0.242")];
    const held = old.replace("spec:", "  annotations: { kube-vip.io/loadbalancerIPs: 10.0.0.241 }\nspec:");
    expect(activateOf(planGuarded(withManifests(old, next), held))).toContain(
      'loadbalancerIPs":"10.0.0.242"',
    );
  });

  it("is checked if a change file copies its manifest", () => {
    const entry =
      "hosts: s1, files: [{ from: lb.yaml, to: /etc/lb.yaml }], activate: kubectl apply -f /etc/lb.yaml, undo: true";
    const copy = (text: string) => planChangeFile({ ...changing(entry, {}, "."), "lb.yaml": text });
    expect([NEW, POOLS.metallb("10.0.0.8/29")].map(copy)).toMatchObject([
      { outcome: { kind: "guarded" } },
      { outcome: { kind: "refused" } },
    ]);
  });

  it("is named in a caveat if both sides have it, but the cluster does not", () => {
    expect(planGuarded(withManifests(NEW, NEW), OLD).caveats).toMatchObject([
      { message: expect.stringContaining(TO) },
    ]);
  });

  it("is nothing to do if only its spelling changes, or if the cluster has it already", () => {
    expect(planGuarded(withManifests(OLD, `# LAN\n${OLD.replaceAll('"', "")}`)).outcome.kind).toBe(
      "nothing-to-do",
    );
    expect(planGuarded(withManifests(OLD, NEW), NEW).outcome.kind).toBe("nothing-to-do");
  });

  it("is refused if it covers a node, and allowed if it ends that", () => {
    const harmful = POOLS.metallb("10.0.0.8/29");
    expect(planGuarded(withManifests(OLD, harmful)).outcome).toMatchObject({
      kind: "refused",
      findings: [{ rule: "pool-covers-address" }],
    });
    expect(storedPlan(planGuarded(withManifests(harmful, OLD), harmful)).plan.unmended).toBeUndefined();
  });

  it("is not read into a namespace that is spelt out, nor into a copy that has only the hosts' files", () => {
    const bare = OLD.replace("  namespace: default\n", "");
    expect(planGuarded(withManifests(bare, OLD), OLD).outcome.kind).toBe("nothing-to-do");
    const copy = { ...withManifests(OLD, ""), "after/a1.yaml": "server: https://10.0.0.12:6443\n" };
    expect(planGuarded(copy).file).toMatchObject({ result: "proved", unreadFiles: { paths: ["lb.yaml"] } });
  });

  it("is not a new workload, whose file is listed as not read", () => {
    expect(planGuarded(withManifests(OLD, OLD + kubeVip("vip_arp"))).file?.unreadFiles?.paths).toEqual([
      "lb.yaml",
    ]);
  });

  it("must leave an address for each Service", () => {
    expect(
      planGuarded(
        withManifests(OLD, ""),
        OLD + SHOP + ofMetalLb("IPAddressPool", `addresses: [${TO}], autoAssign: false`, "reserved"),
      ).outcome.kind,
    ).toBe("refused");
  });

  it("must take along a Service that requests its address", () => {
    const now = OLD + pinned("10.0.0.241");
    expect(planGuarded(withManifests(OLD, NEW), now).outcome.kind).toBe("refused");
    expect(activateOf(planGuarded(withManifests(now, NEW + pinned("10.0.0.201")), now))).toContain(
      '"loadBalancerIP":"10.0.0.201"',
    );
  });

  it("leaves the cluster's defaults alone, and takes a missing namespace from there", () => {
    const [before = "", after = ""] = [OLD, NEW].map((text) => text.replace("  namespace: default\n", ""));
    const held = ofMetalLb("IPAddressPool", `addresses: [${FROM}], autoAssign: true`);
    expect(activateOf(planGuarded(withManifests(before, after), held))).toContain(
      `-n default --type merge -p '{"spec":{"addresses":["${TO}"]}}'`,
    );
  });

  it("is refused if it becomes a template", () => {
    const { outcome } = planGuarded(withManifests(OLD, POOLS.metallb("$RANGE")));
    expect(outcome).toMatchObject({ kind: "refused", name: "not-read" });
  });

  it.each([
    { name: "a renamed pool", after: POOLS.metallb(FROM, "other") },
    { name: "two versions", after: OLD + NEW },
    { name: "a pool that the cluster lacks", after: NEW, collected: "" },
  ])("cannot be guarded for $name", ({ after, collected }) => {
    expect(planGuarded(withManifests(OLD, after), collected)).toMatchObject({
      outcome: { kind: "unknown" },
      isGuardable: false,
    });
  });
});

const WITH_VIP = {
  ofCluster: "vip: 10.0.0.10",
  joinBy: "10.0.0.10",
  settings: onServers("tls-san: [10.0.0.10]\n"),
};
const RENUMBER = "hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }";
const OLD_VIP = ["old-vip s1", "old-vip s2", "old-vip s3"];

describe("A new value for the virtual IP", () => {
  it("comes up beside the old one, which keepalived gives up once the members have moved", () => {
    const result = planChangeFile(withChange("vip: 10.0.0.20", WITH_VIP));
    const read = storedPlan(result);
    expect([...outline(read), ...passesOf(result)]).toEqual([
      "s1 s2 s3",
      "s1!",
      "s2!",
      "s3!",
      "s2!",
      "s3!",
      "a1!",
      ...OLD_VIP,
    ]);
    expect(read.plan.gaps).toMatchObject([{ cause: "vip-moves", addresses: ["10.0.0.10"], phase: 8 }]);
  });

  it.each(["cluster: c, vip: 10.0.0.20", RENUMBER])(
    "gets a copy of a kube-vip that uses ARP: %s",
    (entry) => {
      const result = planGuarded(changing(entry, WITH_VIP), kubeVip("address=10.0.0.10", "vip_arp"));
      expect(guardedStepsOf(storedPlan(result).plan)).toMatchObject([
        { host: "s1", movedVip: { start: { tool: "kubectl" } } },
      ]);
    },
  );

  it("is left to the operator if kube-vip uses BGP, and then stops a renumbering", () => {
    const kindOf = (entry: string) =>
      planGuarded(changing(entry, WITH_VIP), kubeVip("address=10.0.0.10", "bgp_enable")).outcome.kind;
    expect(["cluster: c, vip: 10.0.0.20", RENUMBER].map(kindOf)).toEqual(["proved", "unknown"]);
  });

  it("gets a second kube-vip, and leaves an unknown first one to the operator", () => {
    const { plan } = storedPlan(planChangeFile(withChange("vip: 10.0.0.20, vipHolder: kube-vip", WITH_VIP)));
    expect([plan.result, plan.caveats?.[0]?.kind]).toEqual(["proved", "request"]);
  });
});

describe("A renumbering", () => {
  it("takes the virtual IP and the pools of manifests along, without an option", () => {
    const result = planChangeFile({ ...changing(RENUMBER, WITH_VIP, "."), "lb.yaml": POOLS.legacy(FROM) });
    expect(passesOf(result)).toEqual(["pools s1", ...OLD_VIP]);
    expect(guardedStepsOf(storedPlan(result).plan)[1]?.movedVip).toMatchObject({
      to: "10.1.0.10",
      beside: "10.1.0.12",
    });
    const tree = typeof result === "string" ? null : result.change.after.tree;
    expect(tree?.readOriginal("lb.yaml")).toBe(POOLS.legacy("10.1.0.240-10.1.0.250"));
    expect(tree?.read("s2.yaml")).toBe("server: https://10.1.0.10:6443\ntls-san: [10.1.0.10]\n");
  });

  it("leaves no advice on a kube-vip that it moves", () => {
    const files = {
      ...changing(RENUMBER, WITH_VIP, "."),
      "kube-vip.yaml": kubeVip("address=10.0.0.10", "vip_arp"),
    };
    const advice = (given: Files) =>
      storedPlan(planChangeFile(given)).plan.caveats?.filter(({ kind }) => kind === "pins");
    expect(advice(files)).toEqual(advice(changing(RENUMBER, WITH_VIP, ".")));
  });

  it("leaves no advice on the instance of keepalived that it moves, but on any other", () => {
    const advice = (...others: readonly string[]) => {
      const lines = [
        ...["10.0.0.10/24", ...others].map((address) => ({ key: "virtual_ipaddress", addresses: [address] })),
        { key: "unicast_peer", addresses: ["10.0.0.12"] },
      ].map((line) => ({ kind: "keepalived" as const, ...line }));
      const scan = renderScan({ found: [{ place: "/etc/keepalived/keepalived.conf", lines }], unread: [] });
      const result = planLiveChange({
        ...changing(RENUMBER, WITH_VIP, "."),
        "state/hosts/s1/pins.json": scan,
      });
      const places = storedPlan(result).plan.caveats?.flatMap(({ pins }) => pins?.places ?? []);
      return places?.flatMap(({ names }) => names.map(({ old }) => old));
    };
    expect(advice()).toEqual([]);
    expect(advice("10.0.0.99/24")).toEqual(["10.0.0.99/24", "10.0.0.12"]);
  });

  it.each([
    ["kubevip", 0],
    ["other", 1],
  ])("moves kube-vip's pool, so its range in the ConfigMap %s leaves %i stale places", (name, count) => {
    const lines = [{ kind: "kube-vip" as const, addresses: [FROM] }];
    const found = [{ place: `ConfigMap kube-system/${name}`, isOfCluster: true as const, lines }];
    const result = planLiveChange({
      ...changing(RENUMBER, { servers: 1, agents: 0 }, "."),
      "state/hosts/s1/pools.yaml": POOLS.kubeVip(FROM),
      "state/hosts/s1/pins.json": renderScan({ found, unread: [] }),
    });
    const places = storedPlan(result).plan.caveats?.flatMap(({ pins }) => pins?.places ?? []);
    expect(places).toHaveLength(count);
  });

  it("does not take a virtual IP in a snapshot for an address of its holder", () => {
    const live = controlPlane(WITH_VIP, "live");
    const holder = { "live/s2.network": `${live["live/s2.network"]}Address=10.0.0.10/32\n` };
    expect(passesOf(planGuarded({ ...live, ...holder, ...changing(RENUMBER, WITH_VIP) }, ""))).toEqual(
      OLD_VIP,
    );
  });

  it("moves the pools and requested addresses that only the cluster has", () => {
    const activate = activateOf(
      planGuarded(changing(RENUMBER, { servers: 3, agents: 0 }), OLD + pinned("10.0.0.241")),
    );
    expect(activate).toMatch(/10\.1\.0\.240-10\.1\.0\.250.*"loadBalancerIP":"10\.1\.0\.241"/);
  });
});

describe("VXLAN to WireGuard", () => {
  const ENTRY = "cluster: c, flannelBackend: wireguard-native";

  it.each([undefined, ""])(
    "restarts agents after servers in both directions, and removes `flannel.1` last (%#)",
    (collected) => {
      const onAll = (pass: string) => ["a1", "s1", "s2", "s3"].map((host) => `${pass} ${host}`);
      expect(passesOf(planGuarded(changing(ENTRY), collected))).toEqual([
        ...["prepare a1", "servers s1", "servers s2", "servers s3", "agents a1"],
        ...["new-tunnel", "old-tunnel"].flatMap(onAll),
      ]);
    },
  );

  it("is refuted if a pass begins early", () => {
    const read = storedPlan(planGuarded(changing(ENTRY, { servers: 1 })));
    const [first = [], ...rest] = read.plan.guarded?.batches ?? [];
    expect(reprovePlan(read).kind).not.toBe("refuted");
    expect(
      reprovePlan({ ...read, plan: { ...read.plan, guarded: { batches: [...rest, first] } } }).kind,
    ).toBe("refuted");
  });

  it.each([
    changing(ENTRY, { ofHosts: "sysctls: { net.ipv4.conf.all.rp_filter: 1 }" }),
    changing(`${ENTRY} }\n  - { hosts: all, mtu: 1400`),
  ])("has no plan with a strict `rp_filter`, or together with another change (%#)", (files) => {
    expect(planGuarded(files)).toMatchObject({ outcome: { kind: "unknown" }, isGuardable: false });
  });
});
