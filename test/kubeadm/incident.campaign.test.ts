import { afterAll, beforeAll, expect, it } from "vitest";
import { KubeadmSite } from "./cluster.js";

const HOUR = 3_600_000;
const CHANGE = `version: 1
changes:
  - { hosts: all, within: 10.10.0.0/24, prefix: 20 }
  - { hosts: role=node, routes: { add: [10.10.9.0/24 via 10.10.0.1, 192.168.50.0/24 via 10.10.0.1] } }
`;

// The operator is in 10.10.9.0/24. A node that gets the wider prefix before its route can no longer answer.
const site = new KubeadmSite({
  name: "ki",
  servers: 1,
  workers: 5,
  networks: { lanLength: 24, office: "10.10.9", routers: ["gw"] },
  requestSeconds: 20,
});

beforeAll(async () => {
  await site.boot();
  await site.init();
}, HOUR);
afterAll(() => site.remove(), HOUR);

/** The prefix lengths and the new routes of all nodes, in their kernels and in their files. */
async function readNodes(): Promise<readonly string[]> {
  const script = String.raw`{ ip -4 address show eth0; ip route; cat /etc/netplan/*; } |
    grep -oE '10\.10\.0\.[12][1-9]/2[04]|10\.10\.9\.0/24|192\.168\.50\.0/24' | sed 's,10.10.0.../,/,' | LC_ALL=C sort | xargs`;
  const texts = await Promise.all(site.nodes.map((node) => site.on(node, script)));
  return [...new Set(texts.map((text) => text.trim()))];
}

it("Six nodes get a wider prefix and two static routes while the cluster runs, and go back", async () => {
  site.write("change.yaml", CHANGE);
  await site.sh("pointsman plan --change change.yaml -o plan.json");
  expect(JSON.parse(site.read("plan.json"))).toMatchObject({ result: "proved", strategy: "live" });
  const since = Date.now();
  expect(await site.sh("pointsman apply plan.json --yes")).toContain("Done");
  expect(await readNodes()).toEqual(["/20 /20 10.10.9.0/24 10.10.9.0/24 192.168.50.0/24 192.168.50.0/24"]);
  await site.sh("pointsman rollback --yes");
  expect(await readNodes()).toEqual(["/24 /24"]);
  const { api, ...others } = await site.requests(since);
  process.stdout.write(`${JSON.stringify({ api, ...others })}\n`);
  for (const [kind, { sent, failures }] of Object.entries(others)) {
    expect(sent, kind).toBeGreaterThan(0);
    expect(failures, kind).toEqual([]);
  }
  // The plan declares that masqueraded connections are reset, which may cost each client one request in each direction.
  expect(api.failed).toBeLessThanOrEqual(2 * site.nodes.length);
});
