import { describe, expect, it } from "vitest";
import { cached, type Host, isRestart } from "#model/index.js";
import { findPlan, type PlanOutcome } from "#plan/planner/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import type { Strategy } from "#plan/search/index.js";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";
import { renumberedCluster } from "../../../test/builders/renumbered-cluster.js";
import { clustersOf, parsePlanFile, type ReadPlan } from "./read.js";
import { renderPlanFile } from "./render.js";

function cluster(servers: number, agents = 0): Files {
  return renumberedCluster({ servers, agents, backend: "vxlan" });
}

function edit(files: Files, paths: RegExp, change: (text: string, path: string) => string): Files {
  return Object.fromEntries(
    Object.entries(files).map(([path, text]) => [path, paths.test(path) ? change(text, path) : text]),
  );
}

function withSetting(files: Files, hosts: string, line: string): Files {
  return edit(files, new RegExp(`/${hosts}\\.yaml$`), (text) => `${text}${line}\n`);
}

/** The same addresses after the change, on a bridge. */
function bridged(servers: number, agents = 0): Files {
  const same = renumberedCluster({ servers, agents, backend: "vxlan", after: (node) => `10.0.0.${node}` });
  const netplan = edit(same, /\.network$/, (text, path) => {
    const facts = `addresses: [${/Address=(.*)/.exec(text)?.[1]}], routes: [{ to: default, via: 10.0.0.254 }]`;
    return path.startsWith("before")
      ? `network: { version: 2, ethernets: { eth0: { ${facts} } } }\n`
      : `network: { version: 2, ethernets: { eth0: {} }, bridges: { br0: { interfaces: [eth0], parameters: { stp: false }, ${facts} } } }\n`;
  });
  return edit(netplan, /^pointsman/, (text) => text.replaceAll("networkd:", "netplan:"));
}

/** The two networks are two segments, and the switch ports of the servers go from one to the other. */
function overRouter(): Files {
  const files = cluster(3);
  const ports = "{ host: s1, link: eth0 }, { host: s2, link: eth0 }, { host: s3, link: eth0 }, ";
  const fleet = (lan: string, dmz: string): string =>
    (files["pointsman.yaml"] ?? "")
      .replace("10.0.0.254/24, 10.1", "10.0.0.254/24], dmz: [10.1")
      .replace(
        /segments: .*/,
        `segments: { lan: { ports: [${lan}{ host: gw, link: lan }] }, dmz: { ports: [${dmz}{ host: gw, link: dmz }] } }`,
      );
  return { ...files, "pointsman.yaml": fleet(ports, ""), "after.yaml": fleet("", ports) };
}

const plans = new Map<string, ReadPlan>();

function planOf(files: Files, strategy: Strategy = "live"): ReadPlan {
  return cached(plans, JSON.stringify([files, strategy]), () => makePlan(files, strategy));
}

function makePlan(files: Files, strategy: Strategy): ReadPlan {
  const { file, outcome } = planFiles(files, strategy);
  const read = file === null ? null : parsePlanFile(renderPlanFile(file), "plan.json");
  if (read?.ok !== true) throw new Error(`expected a plan, found ${whyOf(outcome)}`);
  return read.value;
}

function whyOf(outcome: PlanOutcome): string {
  return "why" in outcome ? outcome.why : outcome.kind;
}

/** The members that may be down in each phase; in its worst state, all are down at once. */
function awayOf({ plan }: ReadPlan): readonly (readonly string[])[] {
  return plan.phases.map(({ steps }) => {
    const away = steps.filter(
      ({ operations }) =>
        plan.strategy === "rolling-stop" ||
        operations.some(({ operation }) => operation.kind === "second-restart" || isRestart(operation)),
    );
    return [...new Set(away.flatMap(({ host }) => /\b[sa]\d+\b/.exec(host)?.[0] ?? []))];
  });
}

function batchesOf(read: ReadPlan): string {
  return awayOf(read)
    .flatMap((hosts) => (hosts.length === 0 ? [] : [hosts.join("+")]))
    .join(" ");
}

function kindsOf({ plan }: ReadPlan): string {
  const kinds = plan.caveats?.map(({ kind }) => kind) ?? [];
  return kinds
    .filter(
      (kind) => !["pins", "pod-gap", "policy-gap", "by-hand", "outside", "loss", "way-back"].includes(kind),
    )
    .join(" ");
}

const EXTERNAL = "datastore-endpoint: postgres://db/k3s";

describe("The restart batches of a cluster", () => {
  it.each<[string, Files, Strategy, number, string, string]>([
    ["three servers", cluster(3, 1), "live", 3, "s1 s2 s3 s1 s2 s3 a1", "unsupported no-spare"],
    ["five servers", cluster(5), "live", 5, "s1 s2 s3 s4 s5 s1 s2 s3 s4 s5", "unsupported"],
    [
      "five servers, two of them without etcd",
      withSetting(cluster(5), "s[45]", "disable-etcd: true"),
      "live",
      3,
      "s1 s2 s3 s1 s2 s3 s4 s5",
      "unsupported no-spare",
    ],
    [
      "an external datastore",
      withSetting(cluster(2, 2), "s.", EXTERNAL),
      "live",
      0,
      "s1 s2 a1 a2",
      "datastore",
    ],
    ["one server with SQLite", cluster(1, 2), "live", 0, "s1 a1 a2", "api-away"],
    [
      "one server with etcd",
      withSetting(cluster(1, 1), "s1", "cluster-init: true"),
      "live",
      1,
      "s1 s1 a1",
      "unsupported api-away",
    ],
    ["twelve agents", cluster(1, 12), "live", 0, "s1 a1+a2+a3 a4+a5+a6 a7+a8+a9 a10+a11 a12", "api-away"],
    ["links that go below a bridge", bridged(3, 1), "rolling-stop", 3, "s1 s2 s3 a1", "request no-spare"],
    [
      "servers that move over a router",
      overRouter(),
      "rolling-stop",
      3,
      "s1 s2 s3 s1 s1 s1 s2 s2 s2 s3 s3 s3",
      "unsupported no-spare failed-starts runbook-only",
    ],
  ])(
    "keep the quorum with %s, as the file alone proves",
    (_, files, strategy, ...[count, restartBatches, kinds]) => {
      const read = planOf(files, strategy);
      const members = read.plan.clusters[0]?.etcd?.map(({ host }) => host) ?? [];
      expect([members.length, batchesOf(read), kindsOf(read)]).toEqual([count, restartBatches, kinds]);
      for (const away of count > 1 ? awayOf(read) : [])
        expect(members.filter((member) => !away.includes(member)).length).toBeGreaterThan(count / 2);
      expect(reprovePlan(read).kind).toBe("proved");
    },
  );

  it("are the turns of nodes that are cut off, in a live plan that the file alone proves", () => {
    const read = planOf(bridged(3, 1), "live");
    expect(read.plan.phases.map(({ steps }) => steps.length)).toEqual([1, 1, 1, 1]);
    expect(reprovePlan(read).kind).toBe("proved");
  });

  it("are refused if two of three servers have etcd", () => {
    const { outcome } = planFiles(withSetting(cluster(3), "s3", "disable-etcd: true"));
    expect(whyOf(outcome)).toContain("new peer address (1 left, 2 needed)");
  });

  it("start a stopped server when it has the network of the target, at its new address", () => {
    const { plan } = planOf(overRouter(), "rolling-stop");
    const restartBatch = plan.phases[4]?.steps.find(({ host }) => host === "s1")?.operations ?? [];
    expect(restartBatch.map(({ operation }) => operation.kind).slice(-3)).toEqual([
      "address-delete",
      "owner-acts",
      "second-restart",
    ]);
    expect(restartBatch.at(-2)?.command).toContain("node IP 10.1.0.1");
  });

  it("leave nothing unknown about a `server` that follows the addresses", () => {
    const joining = edit(
      cluster(1, 1),
      /a1\.yaml$/,
      (text, path) => `${text}server: https://10.${Number(path.startsWith("after"))}.0.1:6443\n`,
    );
    expect(kindsOf(planOf(joining))).toBe("api-away");
    const astray = edit(joining, /after.a1\.yaml$/, (text) => text.replace("0.1:", "0.254:"));
    expect(kindsOf(planOf(astray))).toBe("setting api-away");
  });
});

describe("An unchanged server with an interface in the subnet that another one moves to", () => {
  const after = (node: number): string => `10.${Number(node === 1)}.0.${node}`;
  const moved = renumberedCluster({ servers: 3, agents: 0, backend: "none", after });
  const legged = edit(moved, /s3\.network$/, (text) => `${text}Address=10.1.0.3/24\n`);

  it("must first list that interface's address in its certificates", () => {
    expect(whyOf(planFiles(legged, "live").outcome)).toBe(
      "etcd on `s1` would reject `s3`, which connects to `10.1.0.1` from `10.1.0.3`. That address is not in its certificates. Add `10.1.0.3` to `tls-san` on `s3` and restart it first.",
    );
  });

  it("is no obstacle then, and the plan file is refuted without that name", () => {
    const read = planOf(withSetting(legged, "s3", "tls-san: [10.1.0.3]"));
    expect([batchesOf(read), reprovePlan(read).kind]).toEqual(["s1 s1", "proved"]);
    const clusters = read.plan.clusters.map(({ etcd: _, ...rest }) => rest);
    expect(reprovePlan({ ...read, plan: { ...read.plan, clusters } })).toMatchObject({
      problem: expect.stringContaining("would reject `s3`"),
    });
  });
});

describe("The etcd state in a snapshot", () => {
  const read = planOf(cluster(3));
  const WELL = { hasLeader: true, isLeader: false, activePeers: 2 };

  function planSeen(seen: (id: string) => Partial<Host>): PlanOutcome {
    const hosts = new Map([...read.before.hosts].map(([id, host]) => [id, { ...host, ...seen(id) }]));
    const clusters = clustersOf(read.plan);
    return findPlan({
      ...read,
      before: { ...read.before, hosts },
      clusters,
      invariants: [],
      strategies: ["live"],
    });
  }

  it.each([
    ["s1", "s2 s3 s1 s1 s1 s2 s2 s3 s3"],
    ["s3", "s1 s2 s3 s1 s1 s3 s3 s2 s2"],
  ])(
    "puts the leader %s last for the certificates, and another server last for the move",
    (leader, restartBatches) => {
      const outcome = planSeen((id) => ({ etcdHealth: { ...WELL, isLeader: id === leader } }));
      const alone = outcome.kind === "proved" ? outcome.phases.filter(({ steps }) => steps.length === 1) : [];
      expect(alone.map(({ steps }) => steps[0]?.host).join(" ")).toBe(restartBatches);
    },
  );

  it("refuses a cluster without quorum, and points to further reading", () => {
    const outcome = planSeen(() => ({ etcdHealth: { ...WELL, hasLeader: false } }));
    expect(whyOf(outcome)).toMatch(/has no quorum.*pointsman docs lost-quorum/);
  });

  it("refuses a cluster in which two members are not connected to each other", () => {
    const outcome = planSeen((id) => ({ etcdHealth: { ...WELL, activePeers: id === "s1" ? 2 : 1 } }));
    expect(whyOf(outcome)).toContain("`s2` is connected to only 1 of its 2 peers");
  });
});

it("Three servers that move over a router stop one at a time if no strategy is asked for", () => {
  expect(planFiles(overRouter()).outcome).toMatchObject({ kind: "proved", strategy: "rolling-stop" });
});
