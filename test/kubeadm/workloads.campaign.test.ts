import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildMeasure } from "#apply/prepare/index.js";
import { type Cell, type CellReading, readWorkloadTarget } from "#model/probes/index.js";
import { HAS_NARROW_RULE } from "../builders/lab-login.js";
import { KubeadmSite } from "./cluster.js";
import { consoleSessions } from "./console-sessions.js";

const site = new KubeadmSite({ name: "wl", servers: 1 });
const APPLY = "pointsman apply plan.json --yes --guarded --state ../state";
const ALL = [
  "api",
  "cluster-dns",
  "load-balancer",
  "node-port",
  "service",
  "to-pod",
  "to-pod-full",
  "to-pod-port",
];

const NO_POD_SENDS = "a run under the narrow sudo rule has no cells that pods send";

/** The cells of workloads, from the journal of the proved run. */
let cells: readonly Cell[] = [];

function measure(some = cells, prefix = ""): Promise<readonly CellReading[]> {
  return buildMeasure(consoleSessions(site, prefix))(some);
}

function kindsThatAre(wanted: CellReading["observed"] | "gone", readings: readonly CellReading[]) {
  const found = readings.filter(({ observed, isGone }) => (isGone ? "gone" : observed) === wanted);
  return [...new Set(found.map(({ cell }) => readWorkloadTarget(cell.to)?.kind))].sort();
}

async function measureDropping(match: string): Promise<readonly CellReading[]> {
  await site.on("w1", `iptables -t raw -A PREROUTING ${match} -j DROP`);
  const readings = await measure();
  await site.on("w1", "iptables -t raw -F PREROUTING");
  return readings;
}

async function plan(change: object): Promise<void> {
  site.write("change.yaml", JSON.stringify({ version: 1, changes: [change] }));
  await site.sh("pointsman plan --change change.yaml -o plan.json --state ../state");
}

/** Does the work of a load balancer's controller. */
async function announce(ip: string): Promise<void> {
  const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip }] } } });
  await site.kubectl(`patch service web --subresource status --type merge -p '${status}'`);
  await site.on("w1", `ip address add ${ip}/32 dev eth0`);
}

beforeAll(async () => {
  await site.boot();
  await site.kubectl(`patch service web -p '{"spec": {"type": "LoadBalancer"}}'`);
  await announce("10.10.0.200");
  await site.init();
}, 600_000);

afterAll(() => site.remove(), 120_000);

describe("On a real cluster, the gates", () => {
  it("roll back a guarded change that only pods notice", async () => {
    site.write("rule", "PREROUTING -i cni0 -d 10.96.0.0/12 -j DROP\n");
    await plan({
      hosts: "w1",
      files: [{ from: "rule", to: "/etc/rule" }],
      activate: "xargs iptables -t raw -A </etc/rule",
      undo: "iptables -t raw -F PREROUTING",
    });
    // Under the narrow sudo rule, gates send no probes from inside pods.
    const report = await site.withFullSudo(() => site.sh(`${APPLY}-guarded --gate-timeout 10 2>&1`, 4));
    expect(report).toMatch(/Service\s+.?default\/web.?\s+from\s+a\s+pod/);
  });

  it("roll back a gateway that makes a pod unready half a minute later", { timeout: 400_000 }, async () => {
    // 10.10.0.1, as the kernel prints it.
    const readinessProbe = {
      exec: { command: ["grep", "01000A0A", "/proc/net/route"] },
      failureThreshold: 4,
    };
    const image = "localhost/lab/busybox:1";
    const containers = [{ name: "late", image, command: ["sleep", "1000"], readinessProbe }];
    const spec = { nodeName: "w1", hostNetwork: true, terminationGracePeriodSeconds: 1, containers };
    await site.kubectl(`run late --image ${image} --overrides '${JSON.stringify({ spec })}'`);
    await site.kubectl("wait --for condition=Ready pod/late --timeout 60s");
    await plan({ hosts: "role=node", gateway: "10.10.0.2" });
    const said = await site.sh(`${APPLY}-late --health-timeout 30 2>&1`, 4);
    expect(said).toContain("default/late");
    await site.kubectl("delete pod late");
  });

  it("measure each kind of workload traffic in a proved run", async () => {
    await plan({ hosts: "role=node", gateway: "10.10.0.2" });
    await site.sh(APPLY);
    const start = JSON.parse(await site.sh("head -n 1 $(find ../state -name 'journal*')"));
    cells = start.program.phases[0].expected.filter(({ to }: Cell) => readWorkloadTarget(to) !== null);
    expect(kindsThatAre("delivered", await measure())).toEqual(ALL);
  });

  it.for([
    ["to-pod-full", "-p icmp -d 10.244.0.0/16 -m length --length 1500"],
    ["to-pod-port", "-p tcp -d 10.244.0.0/16 --dport 9"],
    ["service", "-i cni0 -d 10.96.0.80"],
    ["cluster-dns", "-i cni0 -p udp --dport 53"],
    ["api", "-i cni0 -d 10.96.0.1"],
    ["node-port", "-p tcp --dport 30080"],
    ["load-balancer", "-d 10.10.0.200"],
  ] as const)("lose only %s if a node drops %s", async ([kind, match], { skip }) => {
    skip(HAS_NARROW_RULE && match.startsWith("-i cni0"), NO_POD_SENDS);
    expect(kindsThatAre("lost", await measureDropping(match))).toEqual([kind]);
  });

  it("find pods without root", async () => {
    const ofNodes = cells.flatMap(({ path: _, ...cell }) => (/^the ports.*1$/.test(cell.to) ? cell : []));
    const readings = await measure(ofNodes, "setpriv --reuid 65534 ");
    expect(readings.map(({ observed }) => observed)).toEqual(["delivered", "delivered"]);
  });

  it("follow replaced pods and a new LoadBalancer address", async () => {
    await announce("10.10.0.201");
    await site.kubectl("delete pods -A -l 'k8s-app!=kube-proxy' --field-selector spec.nodeName=w1");
    await site.awaitHealthy(40);
    expect((await measure()).filter(({ observed }) => observed !== "delivered")).toEqual([]);
  });

  it("excuse those new pods only if there are policies", async ({ skip }) => {
    skip(HAS_NARROW_RULE, NO_POD_SENDS);
    expect(kindsThatAre("lost", await measureDropping("-i cni0 -d 10.96.0.1"))).toEqual(["api"]);
    const policy = {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "deny" },
      spec: {},
    };
    await site.kubectl(`create -f - <<'END'\n${JSON.stringify(policy)}\nEND`);
    expect(kindsThatAre("gone", await measureDropping("-i cni0 -d 10.96.0.1"))).toEqual(["api"]);
  });

  it("let a rollback pass after the Service and its pods are deleted", async () => {
    await site.on("w1", "ip address delete 10.10.0.201/32 dev eth0");
    await site.kubectl("delete -f /usr/local/lib/workload.yaml --cascade=foreground");
    const readings = await measure();
    expect(kindsThatAre("lost", readings)).toEqual([]);
    expect(kindsThatAre("gone", readings)).toEqual(
      expect.arrayContaining(["load-balancer", "node-port", "service"]),
    );
    await site.sh("pointsman rollback --yes --state ../state");
  });
});
