import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { addressOf, BEFORE, k3sText } from "./cluster.js";

/**
 * @typedef {object} Site Hosts on one segment with a router and the operator's machine, for `lab up --systemd`.
 * @property {string} folder
 * @property {readonly string[]} hosts Those that change.
 * @property {readonly string[]} servers Those of them that run k3s.
 */

/** @typedef {{ readonly gateway: number, readonly routes: number }} Routing The last byte of the gateway, and the number of other routes. */

/** Each host's file, below /etc and below its directory in a tree. */
export const NETPLAN = "netplan/60-lan.yaml";

/** @type {Record<string, (old: Routing) => Routing>} */
export const ROUTING_CHANGES = {
  route: (old) => ({ ...old, routes: old.routes + 1 }),
  gateway: (old) => ({ ...old, gateway: 3 - old.gateway }),
};

/**
 * The routes as `ip route` starts them.
 *
 * @param {Routing} routing
 */
export function routesOf({ gateway, routes }) {
  const others = Array.from({ length: routes }, (_, index) => `172.16.${index}.0/24 via 10.10.0.1`);
  return [`default via 10.10.0.${gateway}`, ...others];
}

/**
 * Writes the fleet file and the config files of all hosts to a directory of the site.
 *
 * @param {Site} site
 * @param {string} tree
 * @param {Routing} routing
 */
export function writeSite(site, tree, routing) {
  const write = (/** @type {string} */ file, /** @type {string} */ text) => {
    const path = join(site.folder, tree, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  };
  write("pointsman.yaml", fleetText(site));
  write(`router/${NETPLAN}`, netplanText("10.10.0.1/20, 10.10.0.2/20", []));
  write(`operator/${NETPLAN}`, netplanText("10.10.0.3/20", []));
  for (const [index, host] of site.hosts.entries()) {
    write(`${host}/${NETPLAN}`, netplanText(`${addressOf(index, BEFORE)}/20`, routesOf(routing)));
    if (site.servers.includes(host)) write(`${host}/config.yaml`, k3sText(index, BEFORE, "vxlan"));
  }
}

/**
 * @param {string} addresses
 * @param {readonly string[]} routes
 */
function netplanText(addresses, routes) {
  const entries = routes.map((route) => `{ to: ${route.replace(" via", ", via:")} }`);
  return `network:
  version: 2
  ethernets:
    eth0:
      addresses: [${addresses}]
      routes: [${entries.join(", ")}]
`;
}

/** @param {Site} site */
function fleetText({ hosts, servers }) {
  const all = ["operator", "router", ...hosts];
  const entries = all.map((host) => {
    const [role, k3s] = servers.includes(host)
      ? ["role: node, ", `, { k3s: ${host}/config.yaml }`]
      : ["", ""];
    const forwards = host === "router" ? "role: router, sysctls: { net.ipv4.ip_forward: 1 }, " : "";
    return `  ${host}: { ${role}${forwards}os: ubuntu, configuration: [{ netplan: ${host}/netplan }${k3s}] }\n`;
  });
  return `version: 1
name: site
operator: operator
hosts:
${entries.join("")}segments:
  main:
    ports: [${all.map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}]
${servers.length === 0 ? "" : `clusters: { main: { servers: [${servers.join(", ")}] } }\n`}`;
}
