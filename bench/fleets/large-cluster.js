import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addressOf, BEFORE, targetOptions, writeCluster } from "./cluster.js";
import { writeLinkChange } from "./link-changes.js";

/** @typedef {import("../growth.js").GrowthCase} GrowthCase */

/** The size of a cluster in which something else grows. */
export const NODES = 5;

export const PLAN = "plan --fleet pointsman.yaml --from before -o plan.json";
const PLAN_CHANGE = `${PLAN} --change change.yaml`;

/** @type {readonly GrowthCase[]} */
export const HOST_CASES = /** @type {const} */ (["gateway", "mtu", "subnet", "vlan"]).map((kind) => ({
  name: `hosts-${kind}`,
  usual: 100,
  write: (folder, nodes) =>
    kind === "vlan"
      ? writeLinkChange(folder, { nodes, backend: "vxlan", kind })
      : writeCluster(folder, { nodes, backend: "vxlan", kinds: [kind] }),
  command: `${PLAN} ${targetOptions(kind)}`,
}));

/** The next hop of each node's static routes, in the config directories before and after. */
const ROUTE_CHANGES = /** @type {const} */ ([
  { name: "added", kind: "gateway", before: null, after: "10.10.0.2" },
  { name: "next-hop", kind: "gateway", before: "10.10.0.1", after: "10.10.0.2" },
  { name: "gateway", kind: "gateway", before: "10.10.0.1", after: "10.10.0.1" },
  { name: "subnet", kind: "subnet", before: "10.10.0.1", after: "10.20.0.1" },
]);

/** @type {readonly GrowthCase[]} */
export const ROUTE_CASES = ROUTE_CHANGES.map(({ name, kind, before, after }) => ({
  name: `routes-${name}`,
  usual: 50,
  write(folder, count) {
    writeRoutedCluster(folder, [kind]);
    for (const file of times(NODES, (node) => `n${node + 1}.yaml`)) {
      if (before !== null) appendFileSync(join(folder, "before", file), routesText(count, before));
      appendFileSync(join(folder, kind, file), routesText(count, after));
    }
  },
  command: `${PLAN} --to ${kind}`,
}));

/** @type {readonly GrowthCase[]} */
export const ENTRY_CASES = [
  {
    name: "entries-routes",
    usual: 30,
    write(folder, count) {
      writeRoutedCluster(folder, []);
      writeChange(
        folder,
        count,
        (n) => `hosts: role=node, routes: { add: [${remote(n)}.0/24 via 10.10.0.2] }`,
      );
    },
    command: PLAN_CHANGE,
  },
  entryPerHost("gateways", (n) => `hosts: n${n + 1}, gateway: 10.10.0.2`),
  entryPerHost("addresses", (n) => `renumber: { n${n + 1}: ${addressOf(n + 2_000, BEFORE)} }`),
  entryPerHost("own-routes", (n) => `hosts: n${n + 1}, routes: { add: [${remote(n)}.0/24 via 10.10.0.2] }`),
];

/**
 * Writes a small cluster whose router has an uplink, so that other networks can be reached.
 *
 * @param {string} folder
 * @param {readonly import("./cluster.js").ChangeKind[]} kinds
 */
export function writeRoutedCluster(folder, kinds) {
  writeCluster(folder, { nodes: NODES, backend: "vxlan", kinds });
  const uplink =
    "    eth1:\n      addresses: [192.168.0.2/24]\n      routes: [{ to: default, via: 192.168.0.1 }]\n";
  for (const tree of ["before", ...kinds]) appendFileSync(join(folder, tree, "router.yaml"), uplink);
}

/** The first three octets of a network behind the router. No two of these networks are adjacent. */
export function remote(/** @type {number} */ index) {
  return `172.${16 + Math.floor(index / 128)}.${(index % 128) * 2}`;
}

/**
 * @template T
 * @param {number} count
 * @param {(index: number) => T} build
 */
export function times(count, build) {
  return Array.from({ length: count }, (_, index) => build(index));
}

/**
 * @param {number} count
 * @param {string} via
 */
function routesText(count, via) {
  return times(count, (n) => `        - to: ${remote(n)}.0/24\n          via: ${via}\n`).join("");
}

/**
 * @param {string} name
 * @param {(index: number) => string} entry
 * @returns {GrowthCase}
 */
function entryPerHost(name, entry) {
  return {
    name: `entries-${name}`,
    usual: 20,
    write(folder, nodes) {
      writeCluster(folder, { nodes, backend: "vxlan", kinds: [] });
      writeChange(folder, nodes, entry);
    },
    command: PLAN_CHANGE,
  };
}

/**
 * @param {string} folder
 * @param {number} count
 * @param {(index: number) => string} entry
 */
function writeChange(folder, count, entry) {
  const entries = times(count, (n) => `  - { ${entry(n)} }\n`);
  writeFileSync(join(folder, "change.yaml"), `version: 1\nchanges:\n${entries.join("")}`);
}
