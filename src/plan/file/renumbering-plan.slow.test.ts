import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { applyOperation, hostId, linkName } from "#model/index.js";
import { renderPlanText } from "#output/results/index.js";
import { findPlan } from "#plan/planner/index.js";
import { reprovePlan, reproveRollback } from "#plan/safety/index.js";
import { manualLine } from "#plan/steps/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { planFiles, runbookOf } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";
import { type RenumberedCluster, renumberedCluster } from "../../../test/builders/renumbered-cluster.js";
import { ROOT } from "../../../test/repository/root.js";
import { clustersOf, parsePlanFile, type ReadPlan } from "./read.js";
import { renderPlanFile } from "./render.js";
import type { PlanFile } from "./schema.js";

function read(text: string): ReadPlan {
  const parsed = parsePlanFile(text, "plan.json");
  if (!parsed.ok) throw new Error(parsed.error.message);
  return parsed.value;
}

function planOf(cluster: RenumberedCluster): ReadPlan {
  const { file, outcome } = planFiles(renumberedCluster(cluster));
  if (file === null) throw new Error(`expected a plan, found ${outcome.kind}`);
  return read(renderPlanFile(file));
}

/** For each phase: its hosts, and the operations of the first one. */
function outline({ plan }: ReadPlan): readonly string[] {
  return plan.phases.map(
    ({ steps }) =>
      `${steps.map(({ host }) => host).join(" ")}: ${steps[0]?.operations.map(({ operation }) => operation.kind).join(" ")}`,
  );
}

const FLANNEL = planOf({ servers: 3, agents: 2, backend: "vxlan" });
const BARE = planOf({ servers: 3, agents: 1, backend: "none" });
const DROP_IN = "/etc/rancher/k3s/config.yaml.d/zz-pointsman.yaml";
const RESTART = "transfer etcd leadership if this server is the leader, and run `systemctl restart k3s`";
const HEALTHY = "every etcd member has a leader and sees all others";
const URLS = "without a restart (etcdctl member update); check the member list";

describe("The plan for renumbering k3s servers", () => {
  it("has the certificates first, then servers, then agents, and the old addresses go last", () => {
    expect(outline(FLANNEL)).toEqual([
      "s1: etcd-certificates",
      "s2: etcd-certificates",
      "s3: etcd-certificates",
      "s1 s2 s3 a1 a2: address-add route-replace",
      "s1: etcd-urls address-last owner-acts second-restart",
      "s1: etcd-urls",
      "s2: etcd-urls address-last owner-acts second-restart",
      "s2: etcd-urls",
      "s3: etcd-urls address-last owner-acts second-restart",
      "a1: address-last owner-acts second-restart",
      "a2: address-last owner-acts second-restart",
      "s3: etcd-urls",
      "s1 s2 s3 a1 a2: address-delete",
    ]);
    expect(reprovePlan(FLANNEL).kind).toBe("proved");
    expect(reproveRollback(FLANNEL)).toEqual([]);
  });

  it("keeps both peer URLs of kubeadm's servers until all have moved, for the sake of its kubeconfigs", () => {
    const kubeadm = planOf({ servers: 3, agents: 1, backend: "none", distribution: "kubeadm" });
    expect(outline(kubeadm).slice(-3, -1)).toEqual(["a1: address-last owner-acts", "s1 s2 s3: etcd-urls"]);
  });

  it("is the first proposal", () => {
    let proofs = 0;
    const task = { ...FLANNEL, clusters: clustersOf(FLANNEL.plan), invariants: [] };
    findPlan({ ...task, strategies: ["live"], observe: () => proofs++ });
    expect(proofs).toBe(FLANNEL.plan.phases.length + 1);
  });

  it("restarts servers and agents even without flannel, with the new address first", () => {
    expect(outline(BARE).slice(8, 10)).toEqual([
      "s3: etcd-urls address-last etcd-restart second-restart",
      "a1: address-last owner-acts second-restart",
    ]);
    expect(reprovePlan(BARE).kind).toBe("proved");
    expect(reproveRollback(BARE)).toEqual([]);
  });

  it("summarises each step of `apply` in one line, and has no manual steps", () => {
    const steps = FLANNEL.plan.phases.flatMap((phase) => phase.steps);
    const linesOf = (name: string): readonly string[] =>
      steps
        .flatMap(({ host, operations }) => (host === name ? operations.map(({ command }) => command) : []))
        .filter((line) => line.startsWith("#"));
    expect([...linesOf("s1"), ...linesOf("a1")]).toEqual([
      `# k3s: restart with 10.0.0.1 and 10.1.0.1 in the certificates (${DROP_IN}); wait until they list both and every etcd member sees all others`,
      "# k3s: set the etcd peer URLs to https://10.0.0.1:2380 and https://10.1.0.1:2380; check the member list",
      "# k3s: update the config and restart with node IP 10.1.0.1; wait until every etcd member sees all others and the node is Ready and flannel announces 10.1.0.1",
      "# k3s: restart again once the Node shows 10.1.0.1, to enforce network policies",
      "# k3s: set the etcd peer URL to https://10.1.0.1:2380 only; check the member list",
      "# k3s-agent: update the config and restart; wait until the node is Ready and flannel announces 10.1.0.4",
      "# k3s-agent: restart again once the Node shows 10.1.0.4, to enforce network policies",
    ]);
    expect(FLANNEL.plan.caveats?.map(({ kind }) => kind)).not.toContain("by-hand");
  });

  it("tells the operator what to do, what to check and how to roll back for each step", () => {
    const [certificates, , restartBatch, close] = viewOf(FLANNEL.plan).phases.flatMap(({ steps }) =>
      steps.filter(({ host }) => host === "s1"),
    );
    const words = (step: typeof restartBatch) => [
      ...(step?.forward.map(manualLine) ?? []),
      ...(step?.rollback.map(manualLine) ?? []),
    ];
    const both = `# by hand: set this server's etcd peer URLs to https://10.0.0.1:2380 and https://10.1.0.1:2380, ${URLS}`;
    const move = (address: string) =>
      `# by hand: install the config files for this step, set \`node-ip: ${address}\` in ${DROP_IN}, ${RESTART}; check that ${HEALTHY}, and that the node is Ready with InternalIP ${address} and flannel's public-ip ${address}`;
    expect(words(certificates)).toEqual([
      `# by hand: write \`node-ip: 10.0.0.1\` and \`tls-san+: [10.0.0.1, 10.1.0.1]\` to ${DROP_IN}, ${RESTART}; check that /var/lib/rancher/k3s/server/tls/etcd/peer-server-client.crt lists both addresses, and that ${HEALTHY}`,
      `# by hand: remove ${DROP_IN}, ${RESTART}; check that ${HEALTHY}`,
    ]);
    expect(words(restartBatch)).toEqual([
      both,
      "ip addr del 10.0.0.1/24 dev eth0 && ip addr add 10.0.0.1/24 brd + dev eth0",
      move("10.1.0.1"),
      expect.stringContaining("shows 10.1.0.1, then run `systemctl restart k3s` again"),
      "ip addr del 10.1.0.1/24 dev eth0 && ip addr add 10.1.0.1/24 brd + dev eth0",
      move("10.0.0.1"),
      `# by hand: set this server's etcd peer URL to https://10.0.0.1:2380 only, ${URLS}`,
      expect.stringContaining("shows 10.0.0.1, then run `systemctl restart k3s` again"),
    ]);
    expect(words(close)).toEqual([
      `# by hand: set this server's etcd peer URL to https://10.1.0.1:2380 only, ${URLS}`,
      both,
    ]);
  });

  it("has the certificates first under `rolling-stop` too, and then one member after the other", () => {
    const five = planOf({ servers: 5, agents: 0, backend: "none" });
    const outcome = findPlan({
      ...five,
      clusters: clustersOf(five.plan),
      invariants: [],
      strategies: ["rolling-stop"],
    });
    const hosts =
      outcome.kind === "proved"
        ? outcome.phases.map(({ steps }) => steps.map(({ host }) => host).join("+"))
        : [];
    expect(hosts.join(" ")).toBe("s1 s2 s3 s4 s5 s1 s1 s1 s2 s2 s2 s3 s3 s3 s4 s4 s4 s5 s5 s5");
  });

  it("lets the router give up its old address in the last phase only", () => {
    const router = BARE.after.hosts.get(hostId("gw"));
    const deletion = {
      kind: "address-delete",
      link: linkName("lan"),
      ip: ip("10.0.0.254"),
      length: 24,
      peer: null,
    } as const;
    const left = router === undefined ? null : applyOperation(router, deletion);
    if (left?.ok !== true) throw new Error("expected a router with that address");
    const after = { ...BARE.after, hosts: new Map([...BARE.after.hosts, [left.value.id, left.value]]) };
    const outcome = findPlan({
      before: BARE.before,
      after,
      clusters: clustersOf(BARE.plan),
      invariants: [],
      strategies: ["live"],
    });
    const phases = outcome.kind === "proved" ? outcome.phases : [];
    expect(phases.findIndex(({ steps }) => steps.some(({ host }) => host === "gw"))).toBe(11);
  });

  it("is refused if a member gets the old address of another", () => {
    const after = (node: number) => `10.0.0.${node + 1}`;
    const { outcome } = planFiles(renumberedCluster({ servers: 3, agents: 0, backend: "none", after }));
    expect(outcome.kind === "refused" && outcome.why).toContain(
      "cluster `c`: `s1` gets `10.0.0.2`, which `s2` must keep until all nodes have restarted. Use two plans, with an unused address in between",
    );
  });
});

/** The result of `prove` for the plan with its phases (1-based) reordered; phases in the same list are merged. */
function problemOf(order: readonly (readonly number[])[], more: Partial<PlanFile> = {}): string {
  const phases = order.flatMap((numbers) => {
    const joined = numbers.flatMap((number) => FLANNEL.plan.phases[number - 1] ?? []);
    return joined.slice(0, 1).map((phase) => ({ ...phase, steps: joined.flatMap(({ steps }) => steps) }));
  });
  const reproof = reprovePlan({ ...FLANNEL, plan: { ...FLANNEL.plan, phases, ...more } });
  return reproof.kind === "refuted" ? reproof.problem : reproof.kind;
}

const apart = (...numbers: readonly number[]) => numbers.map((number) => [number]);
const from = (first: number, last = 13) =>
  Array.from({ length: last - first + 1 }, (_, index) => [first + index]);

describe("An edited plan for renumbering k3s servers", () => {
  it("is refuted if two servers restart in one phase", () => {
    expect(problemOf([[1, 2], ...from(3)])).toBe(
      "Phase 1 restarts the servers `s1` and `s2`, but only one may be down at a time.",
    );
    expect(problemOf([...from(1, 6), [7, 9], [8], ...from(10)])).toMatch(/^Phase 7 restarts the servers/);
  });

  it("is refuted if more than a few agents restart in one phase", () => {
    expect(problemOf([...from(1, 9), [10, 11], ...from(12)])).toBe(
      "Phase 10 restarts 2 of the 2 agents of cluster `c`, but only 1 may be down at a time.",
    );
  });

  it("is refuted if a host goes on after its restart without a gate", () => {
    expect(problemOf([...from(1, 10), [11, 12, 13]])).toBe(
      "In phase 11, `a2` runs more commands after its restart, with no gate in between.",
    );
  });

  it("is refuted if an agent restarts before the last server", () => {
    expect(problemOf([...from(1, 8), ...apart(10, 9), ...from(11)])).toBe(
      "The agent `a1` restarts in phase 9, but the server `s3` does not move until phase 10.",
    );
  });

  it("is refuted if a server moves before all certificates name both addresses", () => {
    const [first, second, third, add, ...rest] = FLANNEL.plan.phases;
    if (!(first && second && third && add)) throw new Error("expected thirteen phases");
    const early = { ...add, steps: add.steps.filter(({ host }) => host !== "s3") };
    const late = { ...add, steps: add.steps.filter(({ host }) => host === "s3") };
    const phases = [first, second, early, ...rest.slice(0, 1), third, late, ...rest.slice(1)];
    expect(problemOf([], { phases })).toBe(
      "`s1` starts to move in phase 4, but the certificates of `s3` contain both of its addresses only after phase 5.",
    );
  });

  it("is refuted if an old address goes before an agent has restarted", () => {
    const { phases } = FLANNEL.plan;
    const [agents, close, release] = phases.slice(10);
    if (!(agents && close && release)) throw new Error("expected thirteen phases");
    const of = (letter: string) => ({
      ...release,
      steps: release.steps.filter(({ host }) => host.startsWith(letter)),
    });
    expect(problemOf([], { phases: [...phases.slice(0, 10), close, of("s"), agents, of("a")] })).toBe(
      "`s1` removes its old address in phase 12, but `a2` may use that address until it restarts in phase 13.",
    );
  });

  it.each([
    ["the certificates", from(2), "its etcd certificates do not include both addresses"],
    ["the last peer URLs", [...from(1, 11), [13]], "missing etcd member update"],
  ])("is refuted without %s of a server", (_, order, words) => {
    expect(problemOf(order)).toContain(words);
  });

  it("is refuted if an old address goes while it is a peer URL", () => {
    expect(problemOf([...from(1, 11), ...apart(13, 12)])).toBe(
      "`s3` removes its old address while it is still one of its peer URLs.",
    );
  });

  it("is refuted as a `full-stop`, in which etcd cannot be updated", () => {
    expect(problemOf(from(1), { strategy: "full-stop" })).toContain("etcd must run");
  });
});

describe("A plan with `etcd-peer` that version 0.1.0 has stored", () => {
  it("is proved as it was then", () => {
    const stored = read(
      readFileSync(join(ROOT, "src/plan/file/fixtures/version-0.1.0-renumber.json"), "utf8"),
    );
    expect(outline(stored).join()).toContain("etcd-peer");
    expect(stored.isIntact).toBe(true);
    expect(reprovePlan(stored).kind).toBe("proved");
  });
});

describe("A stored plan that leaves the k3s steps to the operator", () => {
  const text = readFileSync(join(ROOT, "src/plan/file/fixtures/by-hand-renumber.json"), "utf8");

  it("is proved with its original wording", () => {
    expect(text).toContain("# by hand: write `node-ip: 10.10.0.1`");
    expect(reprovePlan(read(text)).kind).toBe("proved");
  });

  it("is proved regardless of its wording, and shown with text generated from its operations", () => {
    const edited = read(text.replaceAll(/"# by hand: [^"]*"/g, '"# wipe the disk"'));
    expect(reprovePlan(edited).kind).not.toBe("proved");
    expect(reprovePlan({ ...edited, isIntact: true }).kind).toBe("proved");
    const view = viewOf(edited.plan);
    expect(runbookOf(edited.plan)).toContain("node-settings k3s 10.10.0.1");
    expect(runbookOf(edited.plan) + renderPlanText(view)).not.toContain("the disk");
  });

  it.each(["reboot #", "#\\nreboot #"])("is refuted if a comment becomes the command %s", (command) => {
    const edited = read(text.replace('"command":"# by hand:', `"command":"${command}`));
    expect(reprovePlan({ ...edited, isIntact: true })).toMatchObject({
      problem: expect.stringContaining("does not match"),
    });
  });
});
