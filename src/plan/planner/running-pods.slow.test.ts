import { describe, expect, it } from "vitest";
import { linkName, mapHosts, type Snapshot, tellOwners } from "#model/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { notePodMtus, withoutPods } from "#simulate/live/index.js";
import { controlPlane, onServers, storedPlan } from "../../../test/builders/control-plane.js";
import type { HostSketch } from "../../../test/builders/fleet-builder.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { KUBEADM, node, planCluster, site } from "../../../test/builders/pod-cluster.js";
import { noteResizedPods } from "./note-pod-mtus.js";
import type { PlanOutcome } from "./plan-outcome.js";

type Cni = (number: number, podMtu: number) => HostSketch;

const toPeer = (number: number, rest = ""): readonly string[] => [
  "default via 10.0.0.1",
  `10.244.${3 - number}.0/24 via 10.0.0.1${3 - number}${rest}`,
];

const BRIDGE: Cni = (number, mtu) => ({
  links: {
    cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: [`10.244.${number}.1/24`], mtu },
    veth1234567: { master: "cni0", mtu },
  },
  routes: toPeer(number),
});

const CNIS: Readonly<Record<string, Cni>> = {
  "a bridge and routes": BRIDGE,
  "Calico without a tunnel": (number, mtu) => ({
    links: { cali0123456789a: { mtu } },
    routes: [...toPeer(number), `10.244.${number}.5/32 dev cali0123456789a`],
  }),
  "Calico with IP in IP": (number, mtu) => ({
    links: {
      cali0123456789a: { mtu: mtu - 20 },
      tunl0: {
        type: { kind: "other", name: "ipip" },
        mac: null,
        addresses: [`10.244.${number}.1/32`],
        mtu: mtu - 20,
      },
    },
    routes: toPeer(number, " dev tunl0 onlink"),
  }),
};

/** As `plan --snapshot` sees it: without the links of individual pods. */
function collected(cni: Cni, podMtu: number, [one, two, router]: readonly number[]): Snapshot {
  const whole = site(node(1, cni(1, podMtu), one), node(2, cni(2, podMtu), two), router);
  const bare = withoutPods(whole);
  return notePodMtus(bare, whole, tellOwners(bare, [KUBEADM]));
}

function podFlows(outcome: PlanOutcome): readonly string[] {
  const flows = outcome.kind === "refused" ? outcome.broken : [];
  return [...new Set(flows.flatMap(({ from, keptMtus }) => (keptMtus ? from : [])))];
}

describe.each(Object.entries(CNIS))("Running pods behind %s", (_, cni) => {
  it("refuse a smaller MTU on one node", () => {
    const outcome = planCluster(collected(cni, 1500, []), collected(cni, 1500, [1500, 1400]));
    expect(podFlows(outcome)).toEqual(["n1", "n2"]);
  });

  it("refuse it on all nodes while the router keeps its own, also with a full stop", () => {
    const strategies = ["live", "full-stop"] as const;
    const outcome = planCluster(collected(cni, 1500, []), collected(cni, 1500, [1400, 1400]), { strategies });
    expect(podFlows(outcome)).not.toEqual([]);
  });

  it("allow no live order in which all hosts shrink", () => {
    const outcome = planCluster(collected(cni, 1500, []), collected(cni, 1500, [1400, 1400, 1400]));
    expect(outcome.kind).toMatch(/^(?:impossible|gave-up)$/);
  });

  it("allow it once they have been recreated with a smaller MTU", () => {
    expect(planCluster(collected(cni, 1400, []), collected(cni, 1400, [1500, 1400])).kind).toBe("proved");
  });

  it("allow a larger MTU", () => {
    expect(planCluster(collected(cni, 1500, []), collected(cni, 1500, [9000, 9000])).kind).toBe("proved");
  });
});

describe("Pods on a plain bridge whose config was read", () => {
  /** The kinds of operation in each phase, without repetitions. */
  function orderOf(podMtu: number, mtus: readonly number[]): readonly string[] {
    const read = (each: readonly number[]): Snapshot =>
      mapHosts(collected(BRIDGE, podMtu, each), (host) => ({ ...host, cni: { bridge: linkName("cni0") } }));
    const ends = { before: read([]), after: read(mtus) };
    const { before, after } = noteResizedPods(ends, [KUBEADM]) ?? ends;
    const outcome = planCluster(before, after);
    if (outcome.kind !== "proved") return [outcome.kind];
    const kinds = new Map(
      outcome.change.changes.map(({ host, operations }) => [host, operations.map(({ kind }) => kind)]),
    );
    return outcome.phases.map(({ steps }) =>
      [
        ...new Set(
          steps.flatMap(({ host, fromStage, toStage }) => kinds.get(host)?.slice(fromStage, toStage)),
        ),
      ].join(),
    );
  }

  it.each([
    ["shrink before any link", 1500, [1400, 1400, 1400], ["owner-acts", "link-mtu"]],
    ["shrink on one node", 1500, [1500, 1400], ["owner-acts", "link-mtu"]],
    ["grow after all links", 1500, [9000, 9000, 9000], ["link-mtu", "owner-acts"]],
    ["keep a smaller MTU of their own", 1300, [1400, 1400, 1400], ["link-mtu"]],
  ])("%s", (_, podMtu, mtus, order) => {
    expect(orderOf(podMtu, mtus)).toEqual(order);
  });

  it.each([
    [1500, 9000, 9000],
    [1400, 9000, undefined],
    [1400, 1450, 1400],
    [1400, 1300, 1300],
  ])("with %i in it, on a node that goes from 1500 to %i, are set to %s", (mtu, next, expected) => {
    const read = (each: readonly number[]): Snapshot =>
      mapHosts(collected(BRIDGE, 1500, each), (host) => ({
        ...host,
        cni: { bridge: linkName("cni0"), mtu },
      }));
    const noted = noteResizedPods({ before: read([]), after: read([next, next, next]) }, [KUBEADM]);
    const [settings] = [...(noted?.after.hosts.values() ?? [])].flatMap(
      ({ owners }) => owners?.settings ?? [],
    );
    expect(settings).toEqual(expected && { kind: "pod-mtu", bridge: "cni0", mtu: expected });
  });
});

describe("Pods that the model does not show", () => {
  const withStorage = (number: number, mtu: number): HostSketch =>
    node(number, { links: { eth1: { on: "storage", addresses: [`10.1.0.${number}/24`], mtu } } });

  it("are assumed to use the full MTU of their node's interface", () => {
    expect(podFlows(planCluster(site(node(1), node(2)), site(node(1), node(2, {}, 1400))))).toEqual([
      "n1",
      "n2",
    ]);
  });

  it("are unaffected by a storage NIC whose MTU stays as large as theirs", () => {
    const [before, after] = [9000, 1500].map((mtu) => site(withStorage(1, mtu), withStorage(2, mtu)));
    expect(before && after && planCluster(before, after).kind).toBe("proved");
  });
});

describe.each(["host-gw", "vxlan"])("A smaller MTU under k3s with %s", (backend) => {
  const lowered = (hosts: RegExp): Record<string, string> => {
    const given = { servers: 1, agents: 2, settings: onServers(`flannel-backend: ${backend}\n`) };
    const after = Object.entries(controlPlane(given, "after")).map(([path, text]) => [
      path,
      hosts.test(path) && path.endsWith(".network") ? `${text}[Link]\nMTUBytes=1400\n` : text,
    ]);
    return { ...controlPlane(given, "before"), ...Object.fromEntries(after) };
  };

  it("is refused on one node, for its pods", () => {
    const { outcome } = planFiles(lowered(/a1/));
    expect(outcome).toMatchObject({ kind: "refused", why: expect.stringContaining("pods") });
  });

  it("is refused on all nodes until a full stop is asked for", () => {
    const { outcome } = planFiles(lowered(/./));
    expect(outcome).toMatchObject({ kind: "refused", why: expect.stringContaining("--strategy full-stop") });
  });

  it("then stops the cluster, and declares that the pods have to be recreated", () => {
    const read = storedPlan(planFiles(lowered(/./), "full-stop"));
    expect(read.plan.strategy).toBe("full-stop");
    expect(read.plan.gaps).toContainEqual(
      expect.objectContaining({ cause: "pods-keep-mtu", hosts: ["s1", "a1", "a2"] }),
    );
    expect(reprovePlan(read).kind).toBe("proved");
    expect(reprovePlan({ ...read, plan: { ...read.plan, strategy: "live" } }).kind).toBe("refuted");
  });

  it("names `full-stop` in a refusal only if that gives a plan", () => {
    const { outcome } = planFiles(lowered(/a1/));
    const isNamed = outcome.kind === "refused" && outcome.why.includes("--strategy full-stop");
    expect([isNamed, planFiles(lowered(/a1/), "full-stop").file !== null]).toEqual([
      backend === "host-gw",
      backend === "host-gw",
    ]);
  });
});
