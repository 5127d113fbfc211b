import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { KubeadmSite } from "./cluster.js";
import type { KubeadmOptions } from "./design.js";

const ROLLED_BACK = 4;
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';
const CHANGE = `version: 1
changes:
  - { hosts: role=node, renumber: { from: "2001:db8:10::/64", to: "2001:db8:20::/64" }, gateway: "2001:db8:20::1" }
`;

const CASES: Readonly<Record<string, Omit<KubeadmOptions, "name">>> = {
  "IPv4 first": { families: [4, 6], servers: 1 },
  "IPv6 first, routes from a daemon": { families: [6, 4], servers: 1, podRoutes: "daemon" },
  "IPv6 only, three control planes": { families: [6], servers: 3 },
};

describe("A kubeadm cluster gets a new IPv6 prefix, and gives it back", () => {
  it.each(Object.entries(CASES))("%s", async (name, options) => {
    const log = join(mkdtempSync(join(tmpdir(), "kubeadm-ipv6-")), "commands.log");
    const site = new KubeadmSite({ ...options, name: "ks", log });
    console.log(name, log);
    try {
      await prepare(site);
      const before = await readState(site);
      site.write("change.yaml", CHANGE);
      expect(await site.sh("pointsman plan --change change.yaml -o plan.json")).not.toContain("# by hand");
      await expectNoOutage(site, options, `pointsman apply plan.json ${RUN} --log-watch 1`, 0);
      expect.soft(await readState(site)).toBe(before.replaceAll("2001:db8:10:", "2001:db8:20:"));
      await expectNoOutage(site, options, `pointsman rollback ${RUN}`, ROLLED_BACK);
      expect(await readState(site)).toBe(before);
    } finally {
      await site.remove();
    }
  });
});

/** The routers get the new prefix too. */
async function prepare(site: KubeadmSite): Promise<void> {
  await site.boot();
  for (const router of ["gw", "gw2"])
    await site.on(
      router,
      `sed -i -E 's,"2001:db8:10(::./64"),&\\, "2001:db8:20\\1,' /etc/netplan/*.yaml && netplan apply`,
    );
  await site.sh(`sed -i -E 's/2001:db8:10(::[12][1-9])/&,2001:db8:20\\1/' "$KNOWN_HOSTS"`);
  await site.init();
  await site.awaitHealthy();
}

/** Each place that has a node's address. A member ignores `--initial-cluster` once it has joined. */
async function readState(site: KubeadmSite): Promise<string> {
  const script = `ip -6 -o address show eth0 scope global | awk '{ print $4, /deprecated/ }'
    ip -6 route | awk '/2001:db8/ { print $1, $2, $3 }' | sort
    grep -rs 2001:db8 /etc/kubernetes /etc/netplan/*.yaml /var/lib/kubelet/kubeadm-flags.env | grep -v initial-cluster= | tr -d '"' | sort
    ss -Htnp state established dport 6443 | awk '/"kube(let|-proxy)"/ { sub(/,.*/, ""); print $4, $5 }' | sort -u`;
  const parts = await Promise.all([
    ...site.nodes.map((node) => site.on(node, script)),
    site.kubectl("get configmaps -A -o yaml | sed -n /2001:db8/p"),
    site.kubectl("get nodes -o 'jsonpath={..addresses}'"),
    site.kubectl("get endpointslice kubernetes -o 'jsonpath={..addresses}'"),
  ]);
  return parts.join("\n");
}

/** API servers restart only if IPv6 comes first. Each may then cost a client the request in flight, and a lone one is down meanwhile. */
async function expectNoOutage(
  site: KubeadmSite,
  { families, servers }: Omit<KubeadmOptions, "name">,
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
