/**
 * One machine in a rack.
 *
 * @typedef {object} Server
 * @property {string} name
 * @property {number} rack From 1.
 * @property {string} ip
 * @property {string | null} storageIp
 * @property {readonly [string, string]} nics
 * @property {"netplan" | "networkd" | "ifupdown"} format
 * @property {readonly string[]} networks Those that it has routes of its own to.
 * @property {readonly number[]} ports Those that its firewall opens besides the cluster's. Empty if it has no firewall.
 * @property {boolean} isNode
 */

/** @type {readonly Server["nics"][]} */
const NICS = [
  ["eth0", "eth1"],
  ["eno1", "eno2"],
  ["ens18", "ens19"],
  ["enp3s0", "enp4s0"],
  ["enp65s0f0", "enp65s0f1"],
];
/** @type {readonly Server["format"][]} */
const FORMATS = ["netplan", "netplan", "netplan", "networkd", "ifupdown"];
const PORTS = [80, 443, 2049, 3306, 5432, 6379, 8080, 9090, 9100, 9200];
const PER_RACK = 30;

/**
 * Draws the servers of a site. They have one of five NIC names and three formats. A third have a storage NIC, a fifth have routes of
 * their own, three in ten have a firewall, and nine in ten are nodes. Without a seed they are identical, and in one rack.
 *
 * @param {number} count
 * @param {number | null} seed
 * @returns {readonly Server[]}
 */
export function drawServers(count, seed) {
  const racks = seed === null || count < 10 ? 1 : Math.max(2, Math.round(count / PER_RACK));
  const below = seed === null ? () => 0 : buildRandom(seed);
  /** The fourth server always has routes and a firewall, so that each change file has an entry. */
  const has = (/** @type {number} */ percent, /** @type {boolean} */ isSure) =>
    seed !== null && (below(100) < percent || isSure);
  return Array.from({ length: count }, (_, n) => {
    const [rack, slot] = [1 + (n % racks), 10 + Math.floor(n / racks)];
    const routes = has(20, n === 3) ? 1 + below(3) : 0;
    const unused = has(30, n === 3) ? [...PORTS] : [];
    return {
      name: `r${rack}-h${slot}`,
      rack,
      ip: `10.${rack}.0.${slot}`,
      storageIp: seed !== null && n % 3 === 0 ? `172.20.${n >> 7}.${10 + (n % 128)}` : null,
      nics: NICS[below(NICS.length)] ?? ["eth0", "eth1"],
      format: FORMATS[below(FORMATS.length)] ?? "netplan",
      networks: Array.from({ length: routes }, (_, at) => `10.${200 + below(4)}.${8 * at + below(8)}.0/24`),
      ports: [0, 1, 2].flatMap(() => unused.splice(below(unused.length), 1)),
      isNode: n % 10 !== 4,
    };
  });
}

/**
 * Whole numbers below a limit, from a linear congruential generator.
 *
 * @param {number} seed
 */
function buildRandom(seed) {
  let state = Math.imul(seed, 2_654_435_761) >>> 0;
  return (/** @type {number} */ limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}

/**
 * The paths and texts of a server's network files.
 *
 * @param {Server} server
 * @returns {readonly string[][]}
 */
export function renderConfiguration({ name, rack, ip, storageIp, nics: [lan, storage], format, networks }) {
  const [gateway, other] = [`10.${rack}.0.1`, `10.${rack}.0.254`];
  const each = (/** @type {(network: string) => string} */ render) => networks.map(render).join("");
  if (format === "netplan") {
    const routes = each((to) => `        - to: ${to}\n          via: ${other}\n`);
    const first = `    ${lan}:\n      addresses: [${ip}/24]\n      routes:\n        - to: default\n          via: ${gateway}\n${routes}`;
    const second = storageIp ? `    ${storage}:\n      addresses: [${storageIp}/22]\n` : "";
    return [[`${name}/netplan/50-lan.yaml`, `network:\n  version: 2\n  ethernets:\n${first}${second}`]];
  }
  if (format === "ifupdown") {
    const routes = each((to) => `  up ip route add ${to} via ${other}\n`);
    const first = `auto ${lan}\niface ${lan} inet static\n  address ${ip}/24\n  gateway ${gateway}\n${routes}`;
    const second = storageIp
      ? `\nauto ${storage}\niface ${storage} inet static\n  address ${storageIp}/22\n`
      : "";
    return [[`${name}/interfaces`, first + second]];
  }
  const routes = each((to) => `\n[Route]\nDestination=${to}\nGateway=${other}\n`);
  return [
    [
      `${name}/networkd/10-lan.network`,
      `[Match]\nName=${lan}\n\n[Network]\nAddress=${ip}/24\nGateway=${gateway}\n${routes}`,
    ],
    ...(storageIp
      ? [
          [
            `${name}/networkd/20-storage.network`,
            `[Match]\nName=${storage}\n\n[Network]\nAddress=${storageIp}/22\n`,
          ],
        ]
      : []),
  ];
}

/**
 * An input chain that drops all but the cluster's traffic, these ports and what `more` matches.
 *
 * @param {readonly number[]} ports
 * @param {string} podNetwork
 * @param {readonly string[]} more
 */
export function renderFirewall(ports, podNetwork, more) {
  const matches = [
    "ct state established,related",
    "iif lo",
    "ip protocol icmp",
    "tcp dport { 22, 2379, 2380, 6443, 10250 }",
    "udp dport 8472",
    `ip saddr ${podNetwork}`,
    ...ports.map((port) => `ip saddr 10.0.0.0/8 tcp dport ${port}`),
    ...more,
  ];
  const rules = matches.map((match) => `    ${match} accept\n`).join("");
  return `table inet filter {\n  chain input {\n    type filter hook input priority 0; policy drop;\n${rules}  }\n}\n`;
}
