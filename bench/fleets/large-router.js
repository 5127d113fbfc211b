/**
 * The files, in each config format, of a router with `eth0` at 192.0.2.1/24, VLANs with one address each, and static routes. After
 * 4,094 VLANs the next port is used.
 *
 * @typedef {{ readonly name: string, readonly port: string, readonly id: number, readonly ip: string }} Vlan
 * @typedef {{ readonly vlans: readonly Vlan[], readonly ports: readonly string[], readonly networks: readonly string[] }} Router
 * @typedef {Readonly<Record<string, string>>} Files
 */

/** The next hop of all routes. */
export const GATEWAY = "192.0.2.2";

/** The first address of the nth destination /24. */
export function networkOf(/** @type {number} */ n) {
  return `${11 + (n >> 16)}.${(n >> 8) & 255}.${n & 255}.0`;
}

/**
 * @template T
 * @param {number} length
 * @param {(n: number) => T} make
 */
export function times(length, make) {
  return Array.from({ length }, (_, n) => make(n));
}

/**
 * @param {{ readonly vlans?: number, readonly routes?: number }} size
 * @returns {Router}
 */
export function routerOf({ vlans = 0, routes = 0 }) {
  return {
    vlans: times(vlans, (n) => ({
      name: `v${n}`,
      port: `eth${Math.floor(n / VLANS_OF_PORT)}`,
      id: (n % VLANS_OF_PORT) + 1,
      ip: `10.${n >> 8}.${n & 255}.1`,
    })),
    ports: times(Math.max(1, Math.ceil(vlans / VLANS_OF_PORT)), (n) => `eth${n}`),
    networks: times(routes, networkOf),
  };
}

const VLANS_OF_PORT = 4094;

/** @type {Readonly<Record<string, { readonly path: string, readonly write: (router: Router) => Files }>>} */
export const ROUTER_FILES = {
  netplan: { path: "a.yaml", write: netplan },
  networkd: { path: "network", write: networkd },
  networkmanager: { path: "connections", write: networkmanager },
  ifupdown: { path: "interfaces", write: ifupdown },
  uci: { path: "network", write: uci },
  nixos: { path: "a.nix", write: nixos },
};

function netplan(/** @type {Router} */ { vlans, ports, networks }) {
  const lines = [
    "network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [192.0.2.1/24]",
    ...(networks.length > 0 ? ["      routes:"] : []),
    ...networks.map((network) => `        - to: ${network}/24\n          via: ${GATEWAY}`),
    ...ports.slice(1).map((port) => `    ${port}: { dhcp4: false }`),
    ...(vlans.length > 0 ? ["  vlans:"] : []),
    ...vlans.map(
      ({ name, id, port, ip }) =>
        `    ${name}:\n      id: ${id}\n      link: ${port}\n      addresses: [${ip}/24]`,
    ),
  ];
  return { "a.yaml": `${lines.join("\n")}\n` };
}

function networkd(/** @type {Router} */ { vlans, ports, networks }) {
  const routes = networks.map((network) => `\n[Route]\nDestination=${network}/24\nGateway=${GATEWAY}\n`);
  const ofPorts = ports.map((port) => {
    const uppers = vlans.filter((vlan) => vlan.port === port).map(({ name }) => `VLAN=${name}\n`);
    const own = port === "eth0" ? `Address=192.0.2.1/24\n${routes.join("")}` : "";
    return [`network/10-${port}.network`, `[Match]\nName=${port}\n\n[Network]\n${uppers.join("")}${own}`];
  });
  const ofVlans = vlans.flatMap(({ name, id, ip }) => [
    [`network/20-${name}.netdev`, `[NetDev]\nName=${name}\nKind=vlan\n\n[VLAN]\nId=${id}\n`],
    [`network/20-${name}.network`, `[Match]\nName=${name}\n\n[Network]\nAddress=${ip}/24\n`],
  ]);
  return Object.fromEntries([...ofPorts, ...ofVlans]);
}

function networkmanager(/** @type {Router} */ { vlans, ports, networks }) {
  const profile = (/** @type {string} */ name, /** @type {string} */ type, /** @type {string} */ rest) => [
    `connections/${name}.nmconnection`,
    `[connection]\nid=${name}\ntype=${type}\ninterface-name=${name}\n\n${rest}\n[ipv6]\nmethod=ignore\n`,
  ];
  const manual = (/** @type {string} */ ip) => `[ipv4]\nmethod=manual\naddress1=${ip}/24\n`;
  const routes = networks.map((network, n) => `route${n + 1}=${network}/24,${GATEWAY}\n`);
  return Object.fromEntries([
    profile("eth0", "ethernet", manual("192.0.2.1") + routes.join("")),
    ...ports.slice(1).map((port) => profile(port, "ethernet", "[ipv4]\nmethod=disabled\n")),
    ...vlans.map(({ name, id, port, ip }) =>
      profile(name, "vlan", `[vlan]\nid=${id}\nparent=${port}\n\n${manual(ip)}`),
    ),
  ]);
}

function ifupdown(/** @type {Router} */ { vlans, ports, networks }) {
  const lines = [
    "auto eth0\niface eth0 inet static\n\taddress 192.0.2.1/24",
    ...networks.map((network) => `\tup ip route add ${network}/24 via ${GATEWAY} dev eth0`),
    ...ports.slice(1).map((port) => `\nauto ${port}\niface ${port} inet manual`),
    ...vlans.map(
      ({ id, port, ip }) => `\nauto ${port}.${id}\niface ${port}.${id} inet static\n\taddress ${ip}/24`,
    ),
  ];
  return { interfaces: `${lines.join("\n")}\n` };
}

function uci(/** @type {Router} */ { vlans, networks }) {
  const section = (/** @type {string} */ head, /** @type {Files} */ options) =>
    `config ${head}\n${Object.entries(options)
      .map(([key, value]) => `\toption ${key} '${value}'\n`)
      .join("")}`;
  const addressed = { proto: "static", netmask: "255.255.255.0" };
  const sections = [
    section("interface 'wan'", { device: "eth0", ...addressed, ipaddr: "192.0.2.1" }),
    ...vlans.flatMap(({ name, id, port, ip }) => [
      section("device", { type: "8021q", name, ifname: port, vid: String(id) }),
      section(`interface '${name}'`, { device: name, ...addressed, ipaddr: ip }),
    ]),
    ...networks.map((network) =>
      section("route", { interface: "wan", target: `${network}/24`, gateway: GATEWAY }),
    ),
  ];
  return { network: sections.join("\n") };
}

function nixos(/** @type {Router} */ { vlans, ports, networks }) {
  const addresses = (/** @type {string} */ ip) =>
    `ipv4.addresses = [ { address = "${ip}"; prefixLength = 24; } ];`;
  const lines = [
    "{\n  networking = {\n    useDHCP = false;\n    firewall.enable = false;",
    `    interfaces.eth0.${addresses("192.0.2.1")}`,
    "    interfaces.eth0.ipv4.routes = [",
    ...networks.map((network) => `      { address = "${network}"; prefixLength = 24; via = "${GATEWAY}"; }`),
    "    ];",
    ...ports.slice(1).map((port) => `    interfaces.${port}.useDHCP = false;`),
    ...vlans.flatMap(({ name, id, port, ip }) => [
      `    vlans.${name} = { id = ${id}; interface = "${port}"; };`,
      `    interfaces.${name}.${addresses(ip)}`,
    ]),
  ];
  return { "a.nix": `${lines.join("\n")}\n  };\n}\n` };
}
