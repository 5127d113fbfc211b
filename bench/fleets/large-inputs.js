import { GATEWAY, networkOf, ROUTER_FILES, routerOf, times } from "./large-router.js";

/**
 * An input that grows in one dimension, and the commands to run in its directory.
 *
 * @typedef {import("./large-router.js").Files} Files
 * @typedef {object} LargeInput
 * @property {string} name
 * @property {readonly number[]} sizes The smallest first.
 * @property {(size: number) => Files} write
 * @property {readonly string[]} commands
 */

const FORWARDS = "sysctls: { net.ipv4.ip_forward: 1 }";
const NO_FILTERS = ["iptables-nft.txt", "iptables-legacy.txt", "nft.json", "ipset.txt"];
const LOOPBACK = {
  ...linkOf(-1, "lo", null),
  flags: ["LOOPBACK", "UP", "LOWER_UP"],
  mtu: 65536,
  link_type: "loopback",
};
const FLEET = "--fleet pointsman.yaml";
const CHANGE = `${FLEET} --from . --change change.yaml`;
const ON_FILES = [`trace a ${GATEWAY} ${FLEET}`, `check ${FLEET}`, `matrix ${FLEET}`, `plan ${CHANGE}`];
const ON_SNAPSHOT = [
  `trace a ${GATEWAY} --snapshot now`,
  "check --snapshot now",
  "matrix --snapshot now",
  "plan --snapshot now --to-snapshot wanted",
];

/** @type {readonly LargeInput[]} */
export const LARGE_INPUTS = [
  ...Object.keys(ROUTER_FILES).flatMap((configFormat) => [
    {
      name: `vlans-${configFormat}`,
      sizes: [1000, 4094, 10_000],
      write: (/** @type {number} */ vlans) => routerFleet(configFormat, { vlans }, 1),
      commands: ON_FILES,
    },
    {
      name: `static-routes-${configFormat}`,
      sizes: [1000, 10_000],
      write: (/** @type {number} */ routes) => routerFleet(configFormat, { routes }, 1),
      commands: ON_FILES,
    },
  ]),
  {
    name: "snapshot-routes",
    sizes: [10_000, 100_000, 250_000],
    write: (routes) => snapshots({ routes }),
    commands: ON_SNAPSHOT,
  },
  {
    name: "snapshot-vlans",
    sizes: [1000, 4094],
    write: (vlans) => snapshots({ vlans }),
    commands: ON_SNAPSHOT,
  },
  {
    name: "snapshot-ports",
    sizes: [1000, 9999],
    write: (ports) => snapshots({ ports }),
    commands: ON_SNAPSHOT,
  },
  {
    name: "nixos-updates",
    sizes: [1000, 3000, 10_000],
    write: updatedSet,
    commands: [`check ${FLEET} --no-nix`],
  },
  {
    name: "fleet",
    sizes: [200, 1000, 2000],
    write: netplanFleet,
    commands: [`check ${FLEET}`, `edit ${CHANGE}`, `plan ${CHANGE}`],
  },
];

/**
 * A router, its neighbour, and a change file that adds routes to the router.
 *
 * @param {string} configFormat
 * @param {Parameters<typeof routerOf>[0]} size
 * @param {number} added
 * @returns {Files}
 */
function routerFleet(configFormat, size, added) {
  const { path = "", write } = ROUTER_FILES[configFormat] ?? {};
  const routes = times(added, (n) => `        - ${networkOf(2 ** 20 + n)}/24 via ${GATEWAY}\n`);
  return {
    ...write?.(routerOf(size)),
    "b.yaml": `network: { version: 2, ethernets: { eth0: { addresses: [${GATEWAY}/24] } } }\n`,
    "change.yaml": `version: 1\nchanges:\n  - hosts: a\n    link: eth0\n    routes:\n      add:\n${routes.join("")}`,
    "pointsman.yaml": fleetFile([
      `a: { configuration: [{ ${configFormat}: ${path} }] }`,
      `b: { ${FORWARDS}, configuration: [{ netplan: b.yaml }] }`,
    ]),
  };
}

function fleetFile(/** @type {readonly string[]} */ hosts) {
  const ports = hosts.map((host) => `      - { host: ${host.split(":")[0]}, link: eth0 }\n`);
  const listed = hosts.map((host) => `  ${host}\n`);
  return `version: 1\nname: large\nhosts:\n${listed.join("")}segments:\n  main:\n    ports:\n${ports.join("")}`;
}

/** VLANs of a NixOS host, folded into one set by `//`. */
function updatedSet(/** @type {number} */ size) {
  const module = `{ lib, ... }:
let
  vlan = n: { "v\${toString n}" = { id = n - n / 4094 * 4094 + 1; interface = "eth\${toString (n / 4094)}"; }; };
in {
  networking.useDHCP = false;
  networking.firewall.enable = false;
  networking.interfaces.eth0.ipv4.addresses = [ { address = "192.0.2.1"; prefixLength = 24; } ];
  networking.vlans = builtins.foldl' (all: n: all // vlan n) { } (lib.range 0 ${size - 1});
}
`;
  return { ...routerFleet("nixos", {}, 1), "a.nix": module };
}

/** Hosts of one segment, and a change file that gives each a route. */
function netplanFleet(/** @type {number} */ size) {
  const file = (/** @type {number} */ n) => `network:
  version: 2
  ethernets:
    eth0:
      addresses:
        - 10.0.${1 + (n >> 7)}.${1 + (n & 127)}/16
      routes:
        - to: default
          via: 10.0.1.1
      nameservers:
        addresses: [10.0.0.53]
`;
  return {
    ...Object.fromEntries(times(size, (n) => [`hosts/n${n}.yaml`, file(n)])),
    "change.yaml": "version: 1\nchanges:\n  - { hosts: all, routes: { add: [10.9.0.0/16 via 10.0.1.1] } }\n",
    "pointsman.yaml": fleetFile(
      times(size, (n) => `n${n}: { ${FORWARDS}, configuration: [{ netplan: hosts/n${n}.yaml }] }`),
    ),
  };
}

/** A host with a daemon's routes, VLANs or bridge ports, and its neighbour: as they are, and with one more route. */
function snapshots({ routes = 0, vlans = 0, ports = 0 }) {
  const links = [
    LOOPBACK,
    linkOf(0, "eth0", "192.0.2.1"),
    ...routerOf({ vlans }).vlans.map(({ name, id, ip }, n) => ({
      ...linkOf(n + 2, name, ip),
      link: "eth0",
      linkinfo: { info_kind: "vlan", info_data: { protocol: "802.1Q", id } },
    })),
    ...(ports > 0 ? [{ ...linkOf(2, "cni0", "10.42.0.1"), linkinfo: { info_kind: "bridge" } }] : []),
    ...times(ports, (n) => ({
      ...linkOf(n + 3, `veth${n}`, null),
      master: "cni0",
      linkinfo: { info_kind: "veth" },
    })),
  ];
  const via = { gateway: GATEWAY, dev: "eth0", flags: [] };
  const learnt = times(routes, (n) => ({ dst: `${networkOf(n)}/24`, ...via, protocol: "bird", metric: 32 }));
  const snapshot = (/** @type {string} */ name, /** @type {readonly object[]} */ more) => ({
    ...hostFiles(`${name}/hosts/a`, links, more),
    ...hostFiles(`${name}/hosts/b`, [LOOPBACK, linkOf(1, "eth0", GATEWAY)], []),
    [`${name}/wiring.json`]: '{"segments":{"main":[["a","eth0"],["b","eth0"]]}}',
  });
  return {
    ...snapshot("now", learnt),
    ...snapshot("wanted", [...learnt, { dst: "198.51.100.0/24", ...via }]),
  };
}

/**
 * @param {number} n
 * @param {string} ifname
 * @param {string | null} ip
 */
function linkOf(n, ifname, ip) {
  return {
    ifindex: n + 2,
    ifname,
    flags: ["BROADCAST", "MULTICAST", "UP", "LOWER_UP"],
    mtu: 1500,
    operstate: "UP",
    link_type: "ether",
    address: `52:54:00:00${(n + 1).toString(16).padStart(4, "0").replace(/../g, ":$&")}`,
    addr_info: ip === null ? [] : [{ family: "inet", local: ip, prefixlen: 24, scope: "global" }],
  };
}

/**
 * @param {string} folder
 * @param {readonly ReturnType<typeof linkOf>[]} links
 * @param {readonly object[]} routes
 */
function hostFiles(folder, links, routes) {
  const own = links.flatMap(({ ifname: dev, addr_info: addresses }) =>
    addresses.flatMap(({ local }) => {
      const made = { dev, protocol: "kernel", prefsrc: local, flags: [] };
      return [
        { dst: local.replace(/\d+$/, "0/24"), scope: "link", ...made },
        { type: "local", dst: local, table: "local", scope: "host", ...made },
      ];
    }),
  );
  return {
    [`${folder}/addr.json`]: JSON.stringify(links),
    [`${folder}/route.json`]: JSON.stringify([...own, ...routes]),
    [`${folder}/rule.json`]:
      '[{"priority":0,"src":"all","table":"local"},{"priority":32766,"src":"all","table":"main"}]',
    ...Object.fromEntries(NO_FILTERS.map((file) => [`${folder}/${file}`, ""])),
    [`${folder}/neigh.json`]: "[]",
    [`${folder}/fdb.json`]: "[]",
    [`${folder}/sysctl.txt`]: "net.ipv4.ip_forward = 1\n",
  };
}
