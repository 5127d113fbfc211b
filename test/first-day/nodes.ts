/** A cluster node, with the network file in its own config format. */
export interface Node {
  readonly os: string;
  readonly address: string;
  readonly dialect: "ifupdown" | "netplan" | "networkd";
  readonly file: string;
  readonly text: string;
  readonly isServer: boolean;
  /** Which set of firewall rules it has. */
  readonly rules: "k3s" | "nixos";
}

/** A line with secrets, next to those that change. */
export const HOOK = "post-up true -t S3cr3t -u me:S3cr3t S3cr3t";

/** A host's network configuration, in three config formats. */
export const FILES = {
  ifupdown: {
    os: "debian",
    file: "interfaces",
    textOf: (address: string) =>
      `auto lo\niface lo inet loopback\n\nauto eth0\niface eth0 inet static\n  address ${address}/24\n  gateway 10.7.0.1\n  ${HOOK}\n`,
  },
  netplan: {
    os: "ubuntu",
    file: "netplan/50.yaml",
    textOf: (address: string) =>
      `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [${address}/24]\n      routes:\n        - to: default\n          via: 10.7.0.1\n`,
  },
  networkd: {
    os: "debian",
    file: "network/10.network",
    textOf: (address: string) => `[Match]\nName=eth0\n\n[Network]\nAddress=${address}/24\nGateway=10.7.0.1\n`,
  },
} as const;

/** The storage subnet is behind a router of its own. */
export const STORAGE_ROUTE = {
  ifupdown: "  up ip route add 10.7.9.0/24 via 10.7.0.3\n",
  netplan: "        - to: 10.7.9.0/24\n          via: 10.7.0.3\n",
  networkd: "\n[Route]\nDestination=10.7.9.0/24\nGateway=10.7.0.3\n",
} as const;

/** Three servers, whose etcd is real, and two agents. */
export const NODES: Readonly<Record<string, Node>> = {
  "node-1": node(1, "ifupdown", { isServer: true, rules: "k3s" }),
  "node-2": node(2, "netplan", { isServer: true, rules: "nixos" }),
  "node-3": node(3, "networkd", { isServer: true, rules: "k3s" }),
  "node-4": node(4, "ifupdown", { isServer: false, rules: "nixos" }),
  "node-5": node(5, "networkd", { isServer: false, rules: "nixos" }),
};

function node(number: number, dialect: Node["dialect"], rest: Pick<Node, "isServer" | "rules">): Node {
  const address = `10.7.0.1${number}`;
  const { os, file, textOf } = FILES[dialect];
  return { os, address, dialect, file, text: textOf(address) + STORAGE_ROUTE[dialect], ...rest };
}
