/** The config formats that an office node can have. `ifupdown` is the classic one. */
export const NODE_FORMATS = ["netplan", "networkd", "ifupdown", "networkmanager"] as const;
export type NodeFormat = (typeof NODE_FORMATS)[number];

/** Whose files are written. */
export interface OfficeNode {
  /** The last part of its addresses: 10.7.0.11, fd00:7::11 and 02:00:00:07:00:11. */
  readonly number: number;
  readonly isLeased: boolean;
  /** It has its file from cloud-init, and only that file has its MAC address. */
  readonly isGuest: boolean;
}

/** Texts by their path in the format's directory. */
type Texts = Readonly<Record<string, string>>;

/** How an operator writes the office's network in one format. Each edit takes the text of `file`, and returns the files that change. */
export interface FormatTexts {
  /** Below /etc. */
  readonly folder: string;
  /** The file of `eth0`. */
  readonly file: string;
  readonly lan: (node: OfficeNode) => string;
  /** Gives `eth1` an address in 10.8.0.0/24. */
  readonly storage: (text: string, number: number) => Texts;
  /** Moves the addresses to `br0`, with `eth0` as its port. */
  readonly bridge: (text: string, number: number) => Texts;
  /** Sends 10.30.0.0/16 and fd00:30::/64 to table 100, which has a route to each. */
  readonly rules: (text: string) => Texts;
}

const NETPLAN: FormatTexts = {
  folder: "netplan",
  file: "50-lan.yaml",
  lan: ({ number, isLeased, isGuest }) => {
    const leased = `dhcp4: true
      addresses: ["fd00:7::${number}/64"]
      routes:`;
    const fixed = `addresses: [10.7.0.${number}/24, "fd00:7::${number}/64"]
      nameservers: { addresses: [10.7.0.1], search: [lan] }
      routes:
        - { to: default, via: 10.7.0.1 }`;
    const match = `match: { macaddress: "02:00:00:07:00:${number}" }\n      set-name: eth0\n      `;
    return `network:
  version: 2
  ethernets:
    eth0:
      ${isGuest ? match : ""}accept-ra: false
      ${isLeased ? leased : fixed}
        - { to: "::/0", via: "fd00:7::1" }
`;
  },
  storage: (text, number) => ({
    "50-lan.yaml": `${text}    eth1:\n      addresses: [10.8.0.${number}/24]\n`,
  }),
  bridge: (text, number) => ({
    "50-lan.yaml": text.replace(
      "eth0:\n",
      `eth0: {}
  bridges:
    br0:
      interfaces: [eth0]
      macaddress: "02:00:00:07:00:${number}"
      parameters: { stp: false, forward-delay: 0 }
`,
    ),
  }),
  rules: (text) => ({
    "50-lan.yaml": `${text}        - { to: 10.30.0.0/16, via: 10.7.0.2, table: 100 }
        - { to: "fd00:30::/64", via: "fd00:7::1", table: 100 }
      routing-policy:
        - { to: 10.30.0.0/16, table: 100, priority: 500 }
        - { to: "fd00:30::/64", table: 100, priority: 500 }
`,
  }),
};

const NETWORKD: FormatTexts = {
  folder: "systemd/network",
  file: "10-lan.network",
  lan: ({ number, isLeased }) => `[Match]
Name=eth0

[Network]
${isLeased ? "DHCP=ipv4" : `Address=10.7.0.${number}/24\nGateway=10.7.0.1\nDNS=10.7.0.1\nDomains=lan`}
IPv6AcceptRA=no
Address=fd00:7::${number}/64
Gateway=fd00:7::1
`,
  storage: (_, number) => ({
    "20-storage.network": `[Match]\nName=eth1\n\n[Network]\nAddress=10.8.0.${number}/24\n`,
  }),
  bridge: (text, number) => ({
    "10-lan.network": text.replace("Name=eth0", "Name=br0"),
    "10-port.network": "[Match]\nName=eth0\n\n[Network]\nBridge=br0\n",
    "10-br0.netdev": `[NetDev]\nName=br0\nKind=bridge\nMACAddress=02:00:00:07:00:${number}\n`,
  }),
  rules: (text) => ({
    "10-lan.network": `${text}
[Route]\nDestination=10.30.0.0/16\nGateway=10.7.0.2\nTable=100

[Route]\nDestination=fd00:30::/64\nGateway=fd00:7::1\nTable=100

[RoutingPolicyRule]\nTo=10.30.0.0/16\nTable=100\nPriority=500

[RoutingPolicyRule]\nTo=fd00:30::/64\nTable=100\nPriority=500
`,
  }),
};

const IFUPDOWN: FormatTexts = {
  folder: "network",
  file: "interfaces",
  lan: ({ number, isLeased }) => `source /etc/network/interfaces.d/*

auto lo
iface lo inet loopback

allow-hotplug eth0
iface eth0 inet ${isLeased ? "dhcp" : `static\n  address 10.7.0.${number}/24\n  gateway 10.7.0.1`}

iface eth0 inet6 static
  address fd00:7::${number}/64
  gateway fd00:7::1
`,
  storage: (text, number) => ({
    interfaces: `${text}\nauto eth1\niface eth1 inet static\n  address 10.8.0.${number}/24\n`,
  }),
  bridge: (text, number) => ({
    interfaces: text
      .replace("allow-hotplug", "auto")
      .replaceAll("eth0", "br0")
      .replace(
        /iface br0 inet .*\n/,
        `$&  bridge_ports eth0\n  bridge_stp off\n  bridge_fd 0\n  bridge_hw 02:00:00:07:00:${number}\n`,
      ),
  }),
  rules: (text) => ({
    interfaces: `${text}  up ip route add 10.30.0.0/16 via 10.7.0.2 dev eth0 table 100
  up ip -6 route add fd00:30::/64 via fd00:7::1 dev eth0 table 100
  up ip rule add to 10.30.0.0/16 table 100 priority 500
  up ip -6 rule add to fd00:30::/64 table 100 priority 500
`,
  }),
};

function connection(name: string, type: string, serial: number): string {
  const uuid = `0b0b0b0b-1111-4222-8333-00000000000${serial}`;
  return `[connection]\nid=${name}\nuuid=${uuid}\ntype=${type}\ninterface-name=${name}\n`;
}

const NETWORKMANAGER: FormatTexts = {
  folder: "NetworkManager/system-connections",
  file: "eth0.nmconnection",
  lan: ({ number, isLeased }) => `${connection("eth0", "ethernet", 0)}
[ipv4]
${isLeased ? "method=auto" : `method=manual\naddress1=10.7.0.${number}/24\ngateway=10.7.0.1\ndns=10.7.0.1;\ndns-search=lan;`}

[ipv6]
method=manual
address1=fd00:7::${number}/64
gateway=fd00:7::1
`,
  storage: (_, number) => ({
    "eth1.nmconnection": `${connection("eth1", "ethernet", 1)}
[ipv4]\nmethod=manual\naddress1=10.8.0.${number}/24\nroute-metric=200

[ipv6]\nmethod=disabled
`,
  }),
  bridge: (text, number) => ({
    "eth0.nmconnection": `${connection("eth0", "ethernet", 0)}master=br0\nslave-type=bridge\n`,
    "br0.nmconnection": `${connection("br0", "bridge", 2)}
[bridge]\nstp=false\nmac-address=02:00:00:07:00:${number}

${text.slice(text.indexOf("[ipv4]"))}`,
  }),
  rules: (text) => {
    const lines = (to: string, via: string): string =>
      `$&route1=${to},${via}\nroute1_options=table=100\nrouting-rule1=priority 500 to ${to} table 100\n`;
    return {
      "eth0.nmconnection": text
        .replace("[ipv4]\n", lines("10.30.0.0/16", "10.7.0.2"))
        .replace("[ipv6]\n", lines("fd00:30::/64", "fd00:7::1")),
    };
  },
};

/** By format. */
export const FORMAT_TEXTS: Readonly<Record<NodeFormat, FormatTexts>> = {
  netplan: NETPLAN,
  networkd: NETWORKD,
  ifupdown: IFUPDOWN,
  networkmanager: NETWORKMANAGER,
};
