import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { DISTRIBUTIONS } from "#model/index.js";
import type { Diagnosis } from "#monitor/diagnose/index.js";
import { KubeadmSite } from "./cluster.js";

/** A directory that gets the log and the snapshots. */
const KEPT = process.env["POINTSMAN_KEEP"];
const REACH = '--ssh-config "$SSH_CONFIG"';
const MANIFESTS = "/etc/kubernetes/manifests";

const site = new KubeadmSite({ name: "dg", servers: 3, ...(KEPT && { log: join(KEPT, "log") }) });

const NOT_ON_W1 = { nodeSelector: { "node-role.kubernetes.io/control-plane": "" } };
const listens = (port: number): string => `ss -Hltn sport = ${port} | grep -q .`;
const signal = (name: string, program: string): string => `kill -${name} $(pidof -s ${program})`;
/** Without the kill, a pod takes up to 30 seconds to stop. */
const moveAway = (name: string, to: string): string =>
  `mv ${MANIFESTS}/${name}.yaml ${to}; sleep 2; ${signal("KILL", name)}; true`;

interface Fault {
  readonly name: string;
  readonly class: string;
  readonly host: string;
  /** A script for that host, or for the one in `from`. */
  readonly cause: string;
  readonly from?: string;
  /** Exits 0 on the host unless it has the fault. */
  readonly works: string;
}

const FAULTS: readonly Fault[] = [
  {
    name: "kubelet",
    class: "service-down",
    host: "w1",
    cause: "systemctl stop kubelet",
    works: listens(10250),
  },
  {
    ...{ name: "10.244.21.0", class: "route-missing", host: "cp2" },
    cause: "ip route del 10.244.21.0/24",
    works: "ping -c 1 -W 1 10.244.21.1",
  },
  {
    ...{ name: "kube-proxy", class: "service-down", host: "w1", from: "cp1" },
    cause: `${DISTRIBUTIONS.kubeadm.kubectl} -n kube-system patch ds kube-proxy -p '${JSON.stringify({ spec: { updateStrategy: { type: "OnDelete" }, template: { spec: NOT_ON_W1 } } })}'`,
    works: "ls -d /var/lib/kubelet/pods/*/containers/kube-proxy",
  },
  {
    name: "kube-apiserver",
    class: "service-down",
    host: "cp2",
    cause: moveAway("kube-apiserver", "/root/"),
    works: listens(6443),
  },
  {
    name: "etcd",
    class: "etcd-member-down",
    host: "cp3",
    cause: moveAway("etcd", "/etc/kubernetes/etcd.off"),
    works: listens(2380),
  },
];

function until(host: string, test: string): Promise<string> {
  const evidence = "journalctl -n 40 -u kubelet; tail /var/log/pods/kube-system_*/*/*.log";
  return site.on(
    host,
    `timeout 240 sh <<'END' || { ${evidence}; exit 1; }\nuntil ${test}; do sleep 1; done\nEND`,
  );
}

async function diagnose(name: string, code: number): Promise<Diagnosis> {
  return JSON.parse(await site.sh(`pointsman diagnose ${REACH} --out seen/${name} --json`, code));
}

beforeAll(async () => {
  await site.boot();
  await site.init();
}, 900_000);

afterAll(async () => {
  if (KEPT) cpSync(site.desk, KEPT, { recursive: true });
  await site.remove();
}, 120_000);

describe("on a real kubeadm cluster", { timeout: 600_000 }, () => {
  it("verify and diagnose find nothing while it is healthy", async () => {
    const { components } = JSON.parse(await site.sh(`pointsman verify ${REACH} --json`));
    expect(components).toHaveLength(3 * 7 + 3);
    expect((await diagnose("healthy", 8)).causes).toEqual([]);
  });

  it.each(FAULTS)("diagnose names $name on $host, and its fix runs as printed", async (fault) => {
    const { name, host, works } = fault;
    await site.on(fault.from ?? host, fault.cause);
    await until(host, `! ${works}`);
    const [{ causes }, verified] = await Promise.all([
      diagnose(name, 0),
      site.attempt("operator", `pointsman verify ${REACH}`),
    ]);
    for (const step of causes[0]?.wayOut?.commands ?? []) await site.on(step.host, step.command);
    expect(causes[0]).toMatchObject({
      class: fault.class,
      hosts: [host],
      summary: expect.stringContaining(name),
    });
    await until(host, works);
    expect(verified.code).toBe(3);
  });

  it("watch alerts on a suspended API server, whose port is still open", async () => {
    await site.on("cp2", signal("STOP", "kube-apiserver"));
    const events = await site.sh(
      `timeout 40 pointsman watch ${REACH} --no-listen --interval 2s --json >events & until grep -q kube-apiserver events || ! kill -0 $!; do sleep 1; done; kill $!; wait; cat events`,
    );
    await site.on("cp2", signal("CONT", "kube-apiserver"));
    const alerts = events.split("\n").map((line) => JSON.parse(line));
    expect(alerts).toContainEqual(
      expect.objectContaining({
        kind: "component",
        hosts: ["cp2"],
        details: expect.arrayContaining([expect.stringContaining("kube-apiserver")]),
      }),
    );
  });
});
