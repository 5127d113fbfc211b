import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { manifest, ofMetalLb, POOLS } from "../kubernetes/pool-manifests.js";
import { KubeadmSite } from "./cluster.js";
import type { KubeadmOptions } from "./design.js";
import { startBalancer } from "./start-balancer.js";
import { useVip } from "./virtual-endpoint.js";

const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';
const PREFIX = {
  entry:
    'hosts: role=node, renumber: { from: "2001:db8:10::/64", to: "2001:db8:20::/64" }, gateway: "2001:db8:20::1"',
  from: "2001:db8:10:",
  to: "2001:db8:20:",
};
const VIP = {
  entry: 'cluster: kubeadm, vip: "2001:db8:10::101"',
  from: "2001:db8:10::100",
  to: "2001:db8:10::101",
};
const BALANCED = [
  POOLS.metallb("2001:db8:10::a:0-2001:db8:10::a:f"),
  ofMetalLb("L2Advertisement"),
  manifest(
    "v1 Service",
    "metallb",
    'spec: { type: LoadBalancer, loadBalancerIP: "2001:db8:10::a:5", selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }',
  ),
];

interface Ipv6Cluster extends Omit<KubeadmOptions, "name"> {
  /** It has a virtual IP, which also moves alone, and a pool. */
  readonly isExposed?: true;
}

const CASES: Readonly<Record<string, Ipv6Cluster>> = {
  "IPv4 first": { families: [4, 6], servers: 1 },
  "IPv6 first, with a virtual IP and a pool": { families: [6, 4], servers: 1, isExposed: true },
  "IPv6 only, three control planes, routes from a daemon": { families: [6], servers: 3, podRoutes: "daemon" },
};

describe("A kubeadm cluster gets a new IPv6 prefix, and gives it back", () => {
  it.each(Object.entries(CASES))("%s", async (name, options) => {
    const log = join(mkdtempSync(join(tmpdir(), "kubeadm-ipv6-")), "commands.log");
    const site = new KubeadmSite({ ...options, name: "ks", log });
    console.log(name, log);
    try {
      await prepare(site, options);
      const before = await readState(site);
      for (const { entry, from, to } of options.isExposed ? [PREFIX, VIP] : [PREFIX]) {
        await site.init();
        site.write("change.yaml", `version: 1\nchanges:\n  - { ${entry} }\n`);
        expect(
          await site.sh("pointsman plan --change change.yaml -o plan.json --state ../state"),
        ).not.toContain("Manual steps");
        await expectNoOutage(site, options, `pointsman apply plan.json --guarded ${RUN} --log-watch 0`, 0);
        expect.soft(await readState(site)).toBe(before.replaceAll(from, to));
        await expectNoOutage(site, options, `pointsman rollback ${RUN}`, 0);
        expect(await readState(site)).toBe(before);
      }
    } catch (error) {
      await site.dump();
      throw error;
    } finally {
      await site.remove();
    }
  });
});

/** The routers get the new prefix too. */
async function prepare(site: KubeadmSite, { isExposed }: Ipv6Cluster): Promise<void> {
  await site.boot();
  for (const router of ["gw", "gw2"])
    await site.on(
      router,
      `sed -i -E 's,"2001:db8:10(::./64"),&\\, "2001:db8:20\\1,' /etc/netplan/*.yaml && netplan apply`,
    );
  await site.sh(`sed -i -E 's/2001:db8:10(::[12][1-9])/&,2001:db8:20\\1/' "$KNOWN_HOSTS"`);
  if (isExposed) {
    await startBalancer(site, BALANCED.join(""));
    await useVip(site, VIP.from);
    await site.kubectl("wait service/metallb '--for=jsonpath={.status.loadBalancer.ingress}'");
    await site.kubectl(`patch service metallb -p '{"spec":{"loadBalancerIP":null}}'`);
  }
  await site.awaitHealthy();
}

/**
 * Each place that has a node's address. A member ignores `--initial-cluster` once it has joined. A kubelet that uses another endpoint
 * connects to its own API server only briefly, for health probes.
 */
async function readState(site: KubeadmSite): Promise<string> {
  const script = `ip -6 -o address show eth0 scope global | awk '{ print $4, /deprecated/ }' | sort
    ip -6 route | awk '/2001:db8/ { print $1, $2, $3 }' | sort
    grep -rs 2001:db8 /etc/kubernetes /etc/netplan/*.yaml /var/lib/kubelet/kubeadm-flags.env | grep -v initial-cluster= | tr -d '"' | sort
    probed=$(grep -hs advertise-address= /etc/kubernetes/manifests/kube-apiserver.yaml | sed 's/.*=\\(.*\\)/[\\1]:6443/')
    ! grep -qF "//$probed" /etc/kubernetes/kubelet.conf || probed=
    ss -Htnp state established dport 6443 | awk -v probed="$probed" '/"kube-proxy"/ || /"kubelet"/ && $4 != probed { sub(/,.*/, ""); print $4, $5 }' | sort -u`;
  const parts = await Promise.all([
    ...site.nodes.map((node) => site.on(node, script)),
    site.kubectl("get configmaps -A -o yaml | sed -n /2001:db8/p"),
    site.kubectl("get services -o 'jsonpath={..ingress[*].ip} {..loadBalancerIP}'"),
    site.kubectl("get nodes -o 'jsonpath={..addresses}'"),
    site.kubectl("get endpointslice kubernetes -o 'jsonpath={..addresses}'"),
  ]);
  return parts.join("\n");
}

/** API servers restart only if IPv6 comes first. Each may then cost a client the request in flight, and a lone one is down meanwhile. */
async function expectNoOutage(
  site: KubeadmSite,
  { families, servers }: Ipv6Cluster,
  command: string,
  code: number,
): Promise<void> {
  const start = Date.now();
  await site.sh(command, code);
  const { api, ...others } = await site.requests(start);
  console.log(command, `${Date.now() - start} ms`, JSON.stringify({ ...others, api }));
  expect.soft(Object.values(others).flatMap(({ failures }) => failures)).toEqual([]);
  const restarts = families?.[0] === 6 ? servers : 0;
  if (restarts !== 1) expect.soft(api.failed).toBeLessThanOrEqual(restarts * site.nodes.length);
  await site.awaitHealthy();
}
