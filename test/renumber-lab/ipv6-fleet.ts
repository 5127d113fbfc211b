import { fleetFiles, gatewayOf, type LabNode, nodesOf, type RenumberCase, USUAL } from "./fleet.js";

/** A cluster with IPv6. Without IPv4 among its families, no host has an IPv4 address. */
export interface Ipv6Case extends Partial<RenumberCase> {
  /** The primary one first. */
  readonly families: readonly (4 | 6)[];
}

/** The entry of a change file that gives the nodes and their router a new prefix. */
export const NEW_PREFIX = 'renumber: { from: "2001:db8:10::/64", to: "2001:db8:20::/64" }';

/** The IPv6 twin of an address: `2001:db8:10::1` for `10.10.0.1`, and `fd00:42:0:1::2` for the pod `10.42.1.2`. */
export function ipv6Of(address: string): string {
  const [, network, slice, host] = address.split(".");
  return network === "42"
    ? `fd00:42:0:${slice}::${host}`.replace(":0:0::", "::")
    : `2001:db8:${network}::${host}`;
}

/** The fleet file and the config directory `before`. */
export function ipv6Files(given: Ipv6Case): Readonly<Record<string, string>> {
  const whole = { ...USUAL, ...given };
  const both = (address: string): readonly string[] =>
    given.families.map((family) => (family === 4 ? address : ipv6Of(address)));
  const ordinary = fleetFiles(whole);
  const fleet = String(ordinary["pointsman.yaml"]).replace(
    "ip_forward: 1",
    "$&, net.ipv6.conf.all.forwarding: 1",
  );
  const nodeFiles = nodesOf(whole).flatMap((node) => {
    const path = Object.keys(ordinary).find((each) => each.startsWith(`before/${node.name}/`));
    return [
      [path, NETWORKS[node.dialect](both(node.before))],
      [`before/${node.name}/config.yaml`, configText(whole, node, both)],
    ];
  });
  return {
    "pointsman.yaml": fleet,
    "before/gw/interfaces":
      LOOPBACK + stanzas("lan", both("10.10.0.254")) + stanzas("desk", both("10.30.0.254")),
    "before/operator/interfaces": NETWORKS.ifupdown(both("10.30.0.90")),
    ...Object.fromEntries(nodeFiles),
  };
}

const LOOPBACK = "auto lo\niface lo inet loopback\n";

const NETWORKS: Readonly<Record<LabNode["dialect"], (addresses: readonly string[]) => string>> = {
  netplan: (all) =>
    `network:\n  version: 2\n  ethernets:\n    eth0:\n      accept-ra: false\n      addresses: ${JSON.stringify(all.map(withLength))}\n      routes:\n${all.map((ip) => `        - to: default\n          via: "${gatewayOf(ip)}"\n`).join("")}`,
  networkd: (all) =>
    `[Match]\nName=eth0\n\n[Network]\nIPv6AcceptRA=no\n${all.map((ip) => `Address=${withLength(ip)}\nGateway=${gatewayOf(ip)}\n`).join("")}`,
  ifupdown: (all) => LOOPBACK + stanzas("eth0", all),
};

function stanzas(link: string, addresses: readonly string[]): string {
  const each = addresses.map((ip) => {
    const gateway = ip === gatewayOf(ip) ? "" : `  gateway ${gatewayOf(ip)}\n`;
    return `iface ${link} ${ip.includes(":") ? "inet6" : "inet"} static\n  address ${withLength(ip)}\n${gateway}`;
  });
  return `\nauto ${link}\n${each.join("")}`;
}

function withLength(ip: string): string {
  return `${ip}/${ip.includes(":") ? 64 : 24}`;
}

function configText(
  { families, backend, isPinned }: Ipv6Case,
  node: LabNode,
  both: (address: string) => readonly string[],
): string {
  const networks = (ipv4: string, ipv6: string): string =>
    families.map((family) => (family === 4 ? ipv4 : ipv6)).join();
  const first = families[0] === 4 ? "10.10.0.1" : "[2001:db8:10::1]";
  const ofServer = [
    `flannel-backend: ${backend}`,
    `cluster-cidr: ${networks("10.42.0.0/16", "fd00:42::/56")}`,
    `service-cidr: ${networks("10.43.0.0/16", "fd00:43::/112")}`,
  ];
  return [
    "token: of-this-lab",
    node.name === "s1" ? "cluster-init: true" : `server: https://${first}:6443`,
    ...(isPinned ? [`node-ip: ${both(node.before).join()}`] : []),
    ...(node.isServer ? ofServer : []),
    "",
  ].join("\n");
}
