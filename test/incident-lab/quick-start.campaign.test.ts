import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { INCIDENT } from "../everyday/incident.js";
import { redeploy } from "../everyday/redeploy.js";
import { Site } from "../everyday/site.js";
import { buildPointsman } from "../repository/built.js";

const LOG = join(tmpdir(), "pointsman-quick-start.log");
const site = new Site(INCIDENT, LOG);

/** As in the README, but without a terminal to answer in, and without the two minutes of log watching. */
const APPLY = "pointsman apply --change change.yaml --yes --log-watch 0 2>&1";

beforeAll(async () => {
  buildPointsman();
  writeFileSync(LOG, "");
  await site.boot();
  await INCIDENT.discover(site);
});
afterAll(() => site.remove());

async function change(...entries: readonly string[]): Promise<void> {
  site.write("change.yaml", `version: 1\nchanges:\n${entries.map((entry) => `  - { ${entry} }\n`).join("")}`);
  expect(await site.sh(APPLY)).toMatch(/^Done: /m);
}

async function expectOnNodes(script: string, pattern: RegExp): Promise<void> {
  for (const node of site.nodes) expect(await site.on(node, script), node).toMatch(pattern);
}

describe("The quick start takes the incident's site, with a flake on each node,", () => {
  it("through `check` and `verify`", async () => {
    await expect(site.sh("pointsman check && pointsman verify")).resolves.not.toContain("ERROR");
  });

  it("through a route", async () => {
    await change("hosts: role=node, routes: { add: [10.50.0.0/16 via 10.10.0.1] }");
    await expectOnNodes("ip route show 10.50.0.0/16", /via 10\.10\.0\.1 /);
    await expectOnNodes("cat /etc/nixos/networking.nix", /10\.50\.0\.0/);
  });

  it("through a gateway", async () => {
    await change(
      "hosts: r5c, within: 10.10.0.0/16, addresses: { add: [10.10.0.254/16] }",
      "hosts: role=node, gateway: 10.10.0.254",
    );
    await expectOnNodes("ip route show default", /via 10\.10\.0\.254 /);
    await redeploy(site, site.nodes);
  });

  it("through a new subnet", async () => {
    const [server = ""] = site.nodes;
    await site.on(server, "/usr/local/lib/k3s-standin/k3s etcd-snapshot save");
    await change("hosts: all, renumber: { from: 10.10.0.0/16, to: 10.30.0.0/16 }");
    await expectOnNodes("ip -4 -br address", /^(?!.*10\.10\.0\.).*10\.30\.0\./s);
    await redeploy(site, site.nodes);
    await expectOnNodes("systemctl show -p ExecStart -p ActiveState k3s", /--node-ip=10\.30\.0\..*=active/s);
  });
});
