import { readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { writeSnapshot } from "./fleets/busy-cluster.js";
import { writeCluster } from "./fleets/cluster.js";
import { inScratchFolder, timeMedian } from "./parts/command.js";

/** The whole command `diagnose --snapshot` on a VXLAN cluster in which one node has lost its routes to the pods of all others. */
const SIZES = process.env["BENCH_SMOKE"] === undefined ? [30, 200] : [4];

const results = SIZES.map((nodes) =>
  inScratchFolder((folder) => {
    writeCluster(folder, { nodes, backend: "vxlan", kinds: [] });
    writeSnapshot(folder);
    const routes = join(folder, "state/hosts/n2/route.json");
    writeFileSync(routes, withoutTunnel(readFileSync(routes, "utf8")));
    return {
      nodes,
      ...timeMedian("diagnose --fleet pointsman.yaml --tree before --snapshot state", folder, 3),
    };
  }),
);
const machine = { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version };
process.stdout.write(`${JSON.stringify({ bench: "diagnose", machine, results }, null, 2)}\n`);

/** @param {string} text */
function withoutTunnel(text) {
  /** @type {readonly { readonly dev?: string, readonly gateway?: string }[]} */
  const routes = JSON.parse(text);
  return JSON.stringify(routes.filter(({ dev, gateway }) => dev !== "flannel.1" || gateway === undefined));
}
