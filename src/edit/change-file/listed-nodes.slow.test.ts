import { rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { writeFlannelCluster } from "../../../test/builders/flannel-cluster.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";

const ROUTE = "routes: [10.9.0.0/16 via 10.0.0.254]";
const FIRST = { name: "n1.example", addresses: [] };
const SECOND = { name: "other-name", addresses: ["10.0.0.2"] };
const THIRD = { name: "n3", addresses: ["10.0.0.3"] };

/** A cluster of `n1` and `n2`, whose API lists these nodes. */
function writeCluster(hosts: string, nodes: readonly object[]): string {
  const folder = writeFlannelCluster({ change: `hosts: ${hosts}, ${ROUTE}` });
  writeFiles(folder, { "state/hosts/n1/nodes.json": JSON.stringify(nodes) });
  return folder;
}

function plan(folder: string, ...options: readonly string[]) {
  const inputs = ["--fleet", "pointsman.yaml", "--snapshot", "state", "--change", "change.yaml"];
  return runHere(folder, ["plan", ...inputs, ...options]);
}

describe("A node that has joined", () => {
  it.each(["cluster=c", "segment=back", "[n1, cluster=c]"])(
    "stops a change for %s, by a name",
    async (hosts) => {
      const folder = writeCluster(hosts, [FIRST, SECOND, THIRD]);
      const { code, stdout } = await plan(folder);
      expect([code, stdout]).toEqual([3, expect.stringContaining("--accept missed-node:n3")]);
      expect((await plan(folder, "--accept", "missed-node:n3")).code).toBe(0);
    },
  );

  it("is named by `edit` too, since no later plan of the written files knows the group", async () => {
    const words = ["edit", "--fleet", "pointsman.yaml", "--snapshot", "state", "--change", "change.yaml"];
    const warn = async (nodes: readonly object[]) =>
      (await runHere(writeCluster("cluster=c", nodes), words)).stderr;
    expect(await warn([FIRST, SECOND, THIRD])).toContain("miss `n3`");
    expect(await warn([FIRST, SECOND])).not.toContain("miss");
  });

  it("is told apart from one with another name, and does not stop a change for single hosts", async () => {
    expect((await plan(writeCluster("cluster=c", [FIRST, SECOND]))).code).toBe(0);
    expect((await plan(writeCluster("[n1, n2]", [FIRST, SECOND, THIRD]))).code).toBe(0);
  });
});

describe("A node that does not answer", () => {
  function planWithout(nodes: readonly object[]) {
    const folder = writeCluster("cluster=c", nodes);
    rmSync(join(folder, "state/hosts/n2"), { recursive: true });
    writeFiles(folder, {
      "state/hosts/n2/not-reached.txt": "timed out\n",
      "state/wiring.json": JSON.stringify({
        segments: {
          lan: [
            ["n1", "eth0"],
            ["gw", "lan"],
          ],
          back: [["n1", "eth1"]],
        },
      }),
    });
    return plan(folder);
  }

  it("is left out if its cluster no longer lists it", async () => {
    const { code, stdout, stderr } = await planWithout([FIRST]);
    expect(code, stdout + stderr).toBe(0);
    expect(stderr).toContain("pointsman init --remove n2");
  });

  it.each([[[FIRST, SECOND]], [[]]])(
    "is asked for if it is listed, or if there is no list",
    async (nodes) => {
      const { code, stdout } = await planWithout(nodes);
      expect([code, stdout]).toEqual([3, expect.stringContaining("--leave-out n2")]);
    },
  );
});

it.each([
  ["nodes", "role=node"],
  ["kube_node", "role=node"],
  ["'node-*'", "role=node"],
  ["prod", "cluster=prod"],
  ["node-3", "node-1"],
])("`hosts: %s` is led to `%s`", async (name, meant) => {
  const folder = writeCluster(name, []);
  const fleet = `version: 1\nname: site\nhosts:\n  node-1: { role: node, configuration: [{ ifupdown: n1 }] }\nclusters: { prod: { servers: [node-1] } }\n`;
  writeFiles(folder, { "pointsman.yaml": fleet });
  expect((await runHere(folder, ["edit", "--change", "change.yaml"])).stderr).toContain(
    `Did you mean \`${meant}\`?`,
  );
});
