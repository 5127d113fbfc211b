import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { drawServers, renderConfiguration, renderFirewall } from "./rack-servers.js";

/** @typedef {import("../growth.js").GrowthCase} GrowthCase */
/** @typedef {import("./rack-servers.js").Server} Server */

const SEED = Number(process.env["SEED"] ?? 1);
const POD_NETWORK = "10.128.0.0/14";

/** The entries of each change file. @type {Record<string, (servers: readonly Server[]) => readonly string[]>} */
const CHANGES = {
  "one-route": (servers) => servers.slice(-1).map(({ name, rack }) => `hosts: ${name}, ${newRoute(rack)}`),
  route: (servers) => forEachRack(servers, newRoute),
  gateway: (servers) => forEachRack(servers, (rack) => `gateway: 10.${rack}.0.254`),
  firewall: (servers) =>
    servers
      .filter(({ ports }) => ports.length > 0)
      .map(({ name }) => `hosts: ${name}, files: [{ from: rules/${name}.nft, to: /etc/nftables.conf }]`),
  mtu: () => ["hosts: segment=storage, segment: storage, mtu: 9000"],
  prefix: (servers) => listRacks(servers).map((rack) => `hosts: all, within: 10.${rack}.0.0/24, prefix: 22`),
  subnet: (servers) => [
    `hosts: all, renumber: { from: 10.${listRacks(servers).length}.0.0/24, to: 10.77.0.0/24 }`,
  ],
};

/** @param {string} name */
const plan = (name) => `plan --change changes/${name}.yaml`;

/** @type {GrowthCase["write"]} */
const write = (folder, count) => writeRacks(folder, drawServers(count, SEED));

/** Racks of hosts that differ a little. @type {readonly GrowthCase[]} */
export const RACK_CASES = [
  { name: "racks-check", usual: 30, write, command: "check", verdict: null },
  ...Object.keys(CHANGES).map((name) => ({
    name: `racks-${name}`,
    usual: 30,
    write,
    command: plan(name),
    ...(name === "firewall" && { verdict: "Guarded" }),
  })),
  {
    name: "racks-against-edit",
    usual: 100,
    write,
    command: plan("one-route"),
    against: { write, command: "edit --change changes/one-route.yaml", maxRatio: 3 },
  },
  {
    name: "racks-against-identical",
    usual: 100,
    write,
    command: plan("gateway"),
    against: {
      write: (folder, count) => writeRacks(folder, drawServers(count, null)),
      command: plan("gateway"),
      maxRatio: 4,
    },
  },
];

/**
 * Writes a k3s cluster in racks behind one router, with the operator in an office, and all change files.
 *
 * @param {string} folder
 * @param {readonly Server[]} servers
 */
function writeRacks(folder, servers) {
  const nodes = servers.filter(({ isNode }) => isNode);
  const racks = listRacks(servers);
  const files = [
    ["pointsman.yaml", renderFleet(servers, nodes)],
    ["core/interfaces", [renderStanza("office", "192.168.9.1"), ...racks.map(renderRackLink)].join("\n")],
    ["desk/interfaces", `${renderStanza("eth0", "192.168.9.10")}  gateway 192.168.9.1\n`],
    ...servers.flatMap(renderConfiguration),
    ...nodes.map((node, at) => [`${node.name}/k3s/config.yaml`, renderK3s(node, at, nodes[0])]),
    ...servers
      .filter(({ ports }) => ports.length > 0)
      .flatMap(({ name, ports }) => [
        [`${name}/nftables.conf`, renderFirewall(ports, POD_NETWORK, [])],
        [
          `changes/rules/${name}.nft`,
          renderFirewall(ports, POD_NETWORK, ["ip saddr 192.168.9.0/24 tcp dport 9443"]),
        ],
      ]),
    ...Object.entries(CHANGES).map(([name, list]) => [
      `changes/${name}.yaml`,
      `version: 1\nchanges:\n${list(servers)
        .map((entry) => `  - { ${entry} }\n`)
        .join("")}`,
    ]),
  ];
  for (const [path = "", text = ""] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/**
 * @param {readonly Server[]} servers
 * @param {readonly Server[]} nodes
 */
function renderFleet(servers, nodes) {
  const names = nodes.map(({ name }) => name);
  const segments = [
    ...listRacks(servers).map((rack) => [
      `rack${rack}`,
      renderPort("core", `rack${rack}`),
      ...servers.filter((each) => each.rack === rack).map(({ name, nics }) => renderPort(name, nics[0])),
    ]),
    [
      "storage",
      ...servers.filter(({ storageIp }) => storageIp).map(({ name, nics }) => renderPort(name, nics[1])),
    ],
    ["office", renderPort("core", "office"), renderPort("desk", "eth0")],
  ].filter(({ length }) => length > 1);
  return `version: 1
name: racks
operator: desk
hosts:
${servers.map(renderEntry).join("\n")}
  core: { role: router, os: debian, configuration: [{ ifupdown: core/interfaces }], sysctls: { net.ipv4.ip_forward: 1 } }
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
segments:
${segments.map(([name, ...ports]) => `  ${name}: { ports: [${ports.join(", ")}] }`).join("\n")}
clusters:
  main: { podCidr: ${POD_NETWORK}, servers: [${names.slice(0, 3).join(", ")}], agents: [${names.slice(3).join(", ")}] }
`;
}

/** @param {Server} server */
function renderEntry({ name, format, isNode, ports }) {
  const sources = [
    `{ ${format}: ${name}/${format === "ifupdown" ? "interfaces" : format} }`,
    ...(isNode ? [`{ k3s: ${name}/k3s }`] : []),
    ...(ports.length > 0 ? [`{ netfilter: ${name}/nftables.conf, at: /etc/nftables.conf }`] : []),
  ];
  const os = format === "netplan" ? "ubuntu" : "debian";
  return `  ${name}: { role: ${isNode ? "node" : "other"}, os: ${os}, configuration: [${sources.join(", ")}] }`;
}

/**
 * @param {Server} node
 * @param {number} at The first three nodes are the servers.
 * @param {Server | undefined} first
 */
function renderK3s({ ip }, at, first) {
  const join = at === 0 ? "cluster-init: true" : `server: https://${first?.ip}:6443`;
  return `node-ip: ${ip}\n${join}\n${at < 3 ? `cluster-cidr: ${POD_NETWORK}\n` : ""}`;
}

/** @type {(host: string, link: string) => string} */
const renderPort = (host, link) => `{ host: ${host}, link: ${link} }`;

/** @type {(link: string, ip: string) => string} */
const renderStanza = (link, ip) => `auto ${link}\niface ${link} inet static\n  address ${ip}/24\n`;

/** The router has both the old gateway's address and the new one's. @param {number} rack */
function renderRackLink(rack) {
  return `${renderStanza(`rack${rack}`, `10.${rack}.0.1`)}\niface rack${rack} inet static\n  address 10.${rack}.0.254/24\n`;
}

/** @param {readonly Server[]} servers */
function listRacks(servers) {
  return [...new Set(servers.map(({ rack }) => rack))];
}

/**
 * @param {readonly Server[]} servers
 * @param {(rack: number) => string} keys
 */
function forEachRack(servers, keys) {
  return listRacks(servers).map((rack) => {
    const names = servers.filter((each) => each.rack === rack).map(({ name }) => name);
    return `hosts: [${names.join(", ")}], ${keys(rack)}`;
  });
}

/** @param {number} rack */
function newRoute(rack) {
  return `routes: { add: [10.250.0.0/16 via 10.${rack}.0.254] }`;
}
