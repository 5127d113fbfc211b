import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** A node's settings before any change. The router has all of these gateway addresses. */
export const BEFORE = {
  network: 10,
  length: 20,
  gateway: 1,
  mtu: 1500,
  hasOtherBackend: false,
  isBridged: false,
};

/** The settings after each kind of change. */
const CHANGES = {
  gateway: { ...BEFORE, gateway: 2 },
  prefix: { ...BEFORE, length: 18 },
  mtu: { ...BEFORE, mtu: 1400 },
  subnet: { ...BEFORE, network: 20 },
  backend: { ...BEFORE, hasOtherBackend: true },
  bridge: { ...BEFORE, isBridged: true },
};

/** @typedef {keyof typeof CHANGES} ChangeKind */

/** @type {readonly ChangeKind[]} */
export const CHANGE_KINDS = ["gateway", "prefix", "mtu", "subnet", "backend", "bridge"];

/**
 * The options of `plan` for one of them. A smaller MTU has no plan that keeps k3s running.
 *
 * @param {string} kind
 */
export function targetOptions(kind) {
  return kind === "mtu" ? "--to mtu --strategy full-stop" : `--to ${kind}`;
}

const SERVERS = 3;

/**
 * Writes a flat k3s cluster with three servers and one router to a directory: `pointsman.yaml`, the config directory `before`, and one
 * config directory per kind of change. Supports up to 4,000 nodes.
 *
 * @param {string} folder
 * @param {{ readonly nodes: number, readonly backend: string, readonly kinds?: readonly ChangeKind[] }} cluster
 */
export function writeCluster(folder, { nodes, backend, kinds = CHANGE_KINDS }) {
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const trees = [["before", BEFORE], ...kinds.map((kind) => /** @type {const} */ ([kind, CHANGES[kind]]))];
  for (const [tree, facts] of /** @type {[string, typeof BEFORE][]} */ (trees)) {
    mkdirSync(join(folder, tree), { recursive: true });
    const write = (/** @type {string} */ file, /** @type {string} */ text) =>
      writeFileSync(join(folder, tree, file), text);
    write("router.yaml", routerText(facts));
    names.forEach((name, index) => {
      write(`${name}.yaml`, nodeText(index, facts));
      write(`${name}-k3s.yaml`, k3sText(index, facts, backend));
    });
  }
  writeFileSync(join(folder, "pointsman.yaml"), fleetText(names, backend));
}

/** @param {typeof BEFORE} facts */
function routerText({ mtu }) {
  const addresses = ["10.10.0.1/18", "10.10.0.2/18", "10.20.0.1/18"];
  return `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [${addresses.join(", ")}]\n      mtu: ${mtu}\n`;
}

/**
 * @param {number} index
 * @param {typeof BEFORE} facts
 */
export function addressOf(index, { network }) {
  const place = index + 10;
  return `10.${network}.${Math.floor(place / 250)}.${(place % 250) + 1}`;
}

/**
 * @param {number} index
 * @param {typeof BEFORE} facts
 */
function nodeText(index, facts) {
  const link = facts.isBridged
    ? "eth0: {}\n  bridges:\n    br0:\n      interfaces: [eth0]\n      parameters: { stp: false }"
    : "eth0:";
  return `network:
  version: 2
  ethernets:
    ${link}
      addresses: [${addressOf(index, facts)}/${facts.length}]
      mtu: ${facts.mtu}
      routes:
        - to: default
          via: 10.${facts.network}.0.${facts.gateway}
`;
}

/**
 * @param {number} index
 * @param {typeof BEFORE} facts
 * @param {string} backend
 */
export function k3sText(index, facts, backend) {
  const joins = index === 0 ? "cluster-init: true" : `server: https://${addressOf(0, facts)}:6443`;
  const other = backend === "vxlan" ? "host-gw" : "vxlan";
  const ofServer = index < SERVERS ? `flannel-backend: ${facts.hasOtherBackend ? other : backend}\n` : "";
  return `${joins}\nnode-ip: ${addressOf(index, facts)}\n${ofServer}`;
}

/**
 * @param {readonly string[]} names
 * @param {string} backend
 */
export function fleetText(names, backend) {
  const hosts = names.map(
    (name) =>
      `  ${name}:\n    role: node\n    os: ubuntu\n    configuration:\n      - netplan: ${name}.yaml\n      - k3s: ${name}-k3s.yaml\n`,
  );
  return `version: 1
name: cluster
hosts:
  router:
    role: router
    os: ubuntu
    configuration:
      - netplan: router.yaml
    sysctls: { net.ipv4.ip_forward: 1 }
${hosts.join("")}segments:
  main:
    ports:
${["router", ...names].map((name) => `      - { host: ${name}, link: eth0 }\n`).join("")}clusters:
  main:
    servers: [${names.slice(0, SERVERS).join(", ")}]
    agents: [${names.slice(SERVERS).join(", ")}]
    backend: ${backend}
    podCidr: 10.128.0.0/12
`;
}
