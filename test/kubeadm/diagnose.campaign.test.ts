import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { askLogs } from "#apply/prepare/index.js";
import { DISTRIBUTIONS, hostId } from "#model/index.js";
import type { Diagnosis } from "#monitor/diagnose/index.js";
import { KubeadmSite } from "./cluster.js";
import { consoleSessions } from "./console-sessions.js";

/** A directory that gets the log and the snapshots. */
const KEPT = process.env["POINTSMAN_KEEP"];
const REACH = '--ssh-config "$SSH_CONFIG"';
const KUBECTL = `${DISTRIBUTIONS.kubeadm.kubectl} -n kube-system`;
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

const stopped = (name: string, host: string): Fault => ({
  ...{ name, host, class: "service-down" },
  cause: `systemctl stop ${name}`,
  works: name === "kubelet" ? listens(10250) : `pidof ${name}`,
});

/** The faults of one round are independent, and happen at once. */
const ROUNDS: Readonly<Record<string, readonly Fault[]>> = {
  "kube-proxy, CoreDNS and a missing pod route": [
    {
      ...{ name: "kube-proxy", class: "service-down", host: "w1", from: "cp1" },
      cause: `${KUBECTL} patch ds kube-proxy -p '${JSON.stringify({ spec: { updateStrategy: { type: "OnDelete" }, template: { spec: NOT_ON_W1 } } })}'`,
      works: "ls -d /var/lib/kubelet/pods/*/containers/kube-proxy",
    },
    {
      ...{ name: "coredns", class: "service-down", host: "cp1" },
      cause: `${KUBECTL} scale deployment coredns --replicas 0 && ${KUBECTL} delete pods -l k8s-app=kube-dns`,
      works: "iptables-save | grep -q 'kube-dns:dns ->'",
    },
    {
      ...{ name: "10.244.21.0", class: "route-missing", host: "cp2" },
      cause: "ip route del 10.244.21.0/24",
      works: "ping -c 1 -W 1 10.244.21.1",
    },
  ],
  "a kubelet, an etcd member and a wrong pod route": [
    {
      ...{ name: "etcd", class: "etcd-member-down", host: "cp3" },
      cause: moveAway("etcd", "/etc/kubernetes/etcd.off"),
      works: listens(2380),
    },
    stopped("kubelet", "w1"),
    {
      ...{ name: "10.244.12.0", class: "route-missing", host: "cp1" },
      cause: "ip route replace 10.244.12.0/24 via 10.10.0.2",
      works: "ping -c 1 -W 1 10.244.12.1",
    },
  ],
  "the API server at the cluster's endpoint, and containerd": [
    {
      ...{ name: "kube-apiserver", class: "service-down", host: "cp1" },
      cause: moveAway("kube-apiserver", "/root/"),
      works: listens(6443),
    },
    stopped("containerd", "w1"),
  ],
};

function until(host: string, test: string, seconds = 45): Promise<string> {
  return site.on(
    host,
    `timeout ${seconds} sh <<'END' || { journalctl -n 60 -u kubelet; exit 1; }\nuntil ${test}; do sleep 1; done\nEND`,
  );
}

/** The distress messages on `cp1` since that `Date.now()`. */
async function distress(sinceMs: number): Promise<readonly string[] | null> {
  const logs = await askLogs(consoleSessions(site), hostId("cp1"), Math.floor(sinceMs / 1000));
  return logs.kind === "read" ? [...logs.counts.keys()] : null;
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

  it.each(Object.entries(ROUNDS))("diagnose names %s, and its fixes run as printed", async (_, faults) => {
    const start = Date.now();
    await Promise.all(faults.map(({ from, host, cause }) => site.on(from ?? host, cause)));
    await Promise.all(faults.map(({ host, works }) => until(host, `! ${works}`)));
    const [{ causes }] = await Promise.all([
      diagnose(faults.map(({ name }) => name).join(), 0),
      site.sh(`pointsman verify ${REACH}`, 3),
    ]);
    for (const step of causes.flatMap(({ wayOut }) => wayOut?.commands ?? []))
      await site.on(step.host, step.command);
    expect.soft(causes).toHaveLength(faults.length);
    for (const fault of faults)
      expect.soft(causes.find(({ summary }) => summary.includes(fault.name))).toMatchObject({
        class: fault.class,
        hosts: [fault.host],
      });
    await Promise.all(faults.map(({ host, works }) => until(host, works)));
    await until("operator", `pointsman verify ${REACH}`, 120);
    // The log watch of `apply` reads this.
    expect((await distress(start))?.includes("lost TCP streaming connection with remote peer")).toBe(
      faults.some(({ name }) => name === "etcd"),
    );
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
