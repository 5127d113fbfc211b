import { join } from "node:path";
import { expect, it } from "vitest";
import { runHere } from "../cli/in-process.js";
import { ROOT } from "../repository/root.js";
import { folderOf } from "../rule-files/fleets.js";

const ROUTE = "{ hosts: [role=node, pve1], routes: { add: [10.20.0.0/16 via 10.0.0.254] } }";

it.each([
  [
    "a route",
    "{ hosts: nas, link: eth0, sysctls: { net.ipv4.conf.all.rp_filter: 2 } }",
    /adds the route/,
    /^Other/,
  ],
  ["a gateway", "{ hosts: db, gateway: 10.0.0.254 }", /changes the default gateway/, /^Other changes: route/],
  [
    "an address",
    "{ renumber: { n2: 10.0.0.42 }, link: eth0 }",
    /changes the address/,
    /^Other changes: node IP/,
  ],
  [
    "a bond, and the step at the switch",
    "{ hosts: db, bond: { name: bond0, ports: [eth0, eth1], mode: 802.3ad } }",
    /adds the interface: `bond0/,
    /1 switch step\. Before phase 2, set up one LACP/,
  ],
  [
    "an address, and the step on a device",
    "{ hosts: all, renumber: { from: 10.0.0.1, to: 10.0.0.2 } }",
    /changes the address/,
    /manual step.*Phase \d: .*gw2/,
  ],
])("Beside a route on most hosts, the summary of a review leads with %s", async (_, entry, first, second) => {
  const folder = folderOf({ "change.yaml": `version: 1\nchanges:\n  - ${ROUTE}\n  - ${entry}\n` });
  const fleet = join(ROOT, "examples", "reference", "pointsman.yaml");
  const planned = await runHere(folder, [
    "plan",
    "--fleet",
    fleet,
    "--change",
    "change.yaml",
    "-o",
    "plan.json",
  ]);
  expect(planned.code, planned.stderr + planned.stdout).toBe(0);
  const { stdout } = await runHere(folder, ["report", "--plan", "plan.json"]);
  const lines = stdout.split("### What changes\n\n")[1]?.split("\n\n");
  expect(lines?.slice(0, 2)).toEqual([expect.stringMatching(first), expect.stringMatching(second)]);
});
