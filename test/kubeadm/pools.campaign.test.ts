import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { manifest, ofMetalLb, POOLS } from "../kubernetes/pool-manifests.js";
import { KubeadmSite } from "./cluster.js";
import { startBalancer } from "./start-balancer.js";

const [FOUND, ROLLED_BACK] = [3, 4];
const LIMIT_MS = 900_000;
const APPLY = "pointsman apply plan.json --yes --guarded --log-watch 0";

const log = join(mkdtempSync(join(tmpdir(), "pools-campaign-")), "commands.log");
const site = new KubeadmSite({ name: "pools", servers: 1, log });

const range = (first: number, last: number): string => `10.10.0.${first}-10.10.0.${last}`;
const L2 = ofMetalLb("L2Advertisement");
const OLD = POOLS.metallb(range(100, 109)) + POOLS.cilium(range(120, 129)) + POOLS.kubeVip(range(140, 149));
const NEW = POOLS.metallb(range(200, 219)) + POOLS.cilium(range(115, 129)) + POOLS.kubeVip(range(150, 159));

/** The host number of each Service at the start. */
const START = { "cilium-a": 121, "cilium-b": 120, "kube-vip": 140, "metallb-a": 100, "metallb-b": 105 };

function service([name, number]: readonly [string, number]): string {
  const ip = `10.10.0.${number}`;
  const annotation = name === "kube-vip" ? `  annotations: { kube-vip.io/loadbalancerIPs: ${ip} }\n` : "";
  const ports = "selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }]";
  return manifest(
    "v1 Service",
    name,
    `${annotation}spec: { type: LoadBalancer, loadBalancerIP: ${ip}, ${ports} }`,
  );
}

function deploy(text: string): Promise<string> {
  return site.kubectl(`apply -f - <<'END'\n${text}\nEND`);
}

/** The pools, and what the Services request. */
function readObjects(): Promise<string> {
  const kinds = "ipaddresspools,l2advertisements,ciliumloadbalancerippools,configmaps,services";
  return site.kubectl(
    `get ${kinds} -A -o 'jsonpath={..kind} {..addresses} {..blocks} {..range-global} {..loadBalancerIP}'`,
  );
}

/** The Services have these addresses, and answer there from behind the router. */
async function expectServices(numbers = START, subnet = "10.10.0"): Promise<void> {
  const addresses = Object.values(numbers)
    .map((number) => `${subnet}.${number}`)
    .join(" ");
  const read = () => site.kubectl("get services -o 'jsonpath={..ingress[*].ip}'");
  await vi.waitFor(async () => expect(await read()).toBe(addresses), { timeout: 60_000, interval: 1000 });
  await site.sh(
    `for ip in ${addresses}; do curl -fsS -m 2 --retry 3 --retry-all-errors http://$ip/ || exit; done`,
  );
}

async function planEdit(text: string): Promise<void> {
  site.write("pools.yaml", text);
  await site.sh("pointsman plan --guarded -o plan.json");
}

beforeAll(async () => {
  await site.boot();
  await startBalancer(site, OLD + L2 + Object.entries(START).map(service).join(""));
  for (const router of ["gw", "gw2"])
    await site.on(
      router,
      "sed -i -E 's,10.10(.0../24),&\\, 10.20\\1,' /etc/netplan/50-lan.yaml && netplan apply",
    );
  await site.sh(`sed -i -E 's/10.10(.0.[12]1)/&,10.20\\1/' "$KNOWN_HOSTS"`);
  await expectServices();
  await site.kubectl(
    `patch service cilium-a cilium-b metallb-a metallb-b -p '{"spec":{"loadBalancerIP":null}}'`,
  );
  await site.init();
  site.write("pools.yaml", OLD + L2);
  await site.sh("git add . && git -c user.name=ops -c user.email=ops@lan commit -qm pools");
}, LIMIT_MS);

afterEach(async () => {
  await site.attempt("cp1", "journalctl -n 40 -u balancer");
  site.write("pools.yaml", OLD + L2);
});

afterAll(async () => {
  process.stdout.write(`Details in ${log}\n`);
  await site.remove();
}, LIMIT_MS);

describe("The address pools of a real cluster", { timeout: LIMIT_MS }, () => {
  it("pass `check`, until one that only the cluster has covers the nodes", async () => {
    expect(await site.sh("pointsman check --json")).not.toContain('"rule": "pool-');
    await deploy(POOLS.metallb(range(10, 30), "wide"));
    await site.attempt("operator", "pointsman collect --out ../wide");
    await site.kubectl("delete ipaddresspool wide");
    const { findings } = JSON.parse(
      await site.sh("pointsman check --fleet pointsman.yaml --snapshot ../wide --json", FOUND),
    );
    expect(findings).toContainEqual(
      expect.objectContaining({ rule: "pool-covers-address", severity: "error" }),
    );
  });

  it("change by an edit, and `rollback` gives each Service its old address", async () => {
    const before = await readObjects();
    await planEdit(NEW + L2);
    await site.sh(APPLY);
    await expectServices({ ...START, ...(await readMoved()) });
    expect(await readObjects()).toContain(`${range(150, 159)} 10.10.0.140`);
    await site.sh("pointsman rollback --yes");
    await expectServices();
    expect(await readObjects()).toBe(before);
  });

  it("are rolled back by the server's timer if the controller is killed", async () => {
    const before = await readObjects();
    await planEdit(NEW + L2);
    const moved = "until curl -fs -m 1 http://10.10.0.201/; do sleep 0.2; done";
    await site.sh(`${APPLY} --deadline 80 & timeout 200 sh -c '${moved}'; kill -9 $!; wait $!`, 137);
    expect(await readObjects()).toContain(range(200, 219));
    await expect.poll(readObjects, { timeout: 180_000, interval: 3000 }).toBe(before);
    await expectServices();
    await site.sh("pointsman rollback --yes");
  });

  it("follow a renumbering and its rollback, and each Service keeps its host number", async () => {
    const before = await readObjects();
    const entry = "hosts: role=node, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.1";
    site.write("change.yaml", `version: 1\nchanges:\n  - { ${entry} }\n`);
    expect(await site.sh("pointsman plan --change change.yaml -o plan.json")).not.toContain("Manual steps");
    await site.sh(`${APPLY} --sync`);
    await expectServices(START, "10.20.0");
    expect(await readObjects()).toBe(before.replaceAll("10.10.", "10.20."));
    expect.soft(site.read("pools.yaml")).toBe((OLD + L2).replaceAll("10.10.", "10.20."));
    await site.sh("pointsman rollback --yes --sync");
    await expectServices();
    expect([await readObjects(), site.read("pools.yaml")]).toEqual([before, OLD + L2]);
  });

  it("are rolled back by the gate if the new addresses get no ARP reply", async () => {
    const before = await readObjects();
    await planEdit(OLD.replace(range(100, 109), range(230, 239)) + L2);
    const { code, stdout, stderr } = await site.attempt("operator", `${APPLY} --gate-timeout 20`);
    expect([code, stdout + stderr]).toEqual([ROLLED_BACK, expect.stringContaining("default/metallb-a")]);
    await expectServices();
    expect(await readObjects()).toBe(before);
  });
});

/** MetalLB may give its two Services the first addresses of the new pool in either order. */
async function readMoved(): Promise<Partial<typeof START>> {
  const isFirst = (await site.kubectl("get service metallb-a")).includes("10.10.0.200");
  return { "metallb-a": isFirst ? 200 : 201, "metallb-b": isFirst ? 201 : 200 };
}
