import { join } from "node:path";
import { writeFiles } from "../cli/snapshot-files.js";
import type { SiteDesign } from "../everyday/site.js";
import { keptIn } from "./desk.js";

/** In the network file of `db`, for an interface that it lacks. */
export const PASSWORD = "hT7xq2Lm9Rw4";

/** Of the `printer`, which is in no file of the operator. */
export const STRANGER = "02:00:00:00:66:66";

const ports = (text: string): string =>
  `{ ports: [${text.replaceAll(/(\w+):(\w+)/g, "{ host: $1, link: $2 }")}] }`;

const stanza = (address: string, gateway: string): string =>
  `auto eth0\niface eth0 inet static\n  address ${address}/24\n  gateway ${gateway}\n`;

const server = (number: number, joins: string): Readonly<Record<string, string>> => ({
  [`s${number}/network/10-lan.network`]: `[Match]\nName=eth0\n\n[Network]\nAddress=10.7.0.1${number}/24\nGateway=10.7.0.1\n`,
  [`s${number}/config.yaml`]: `token: S3cr3t\n${joins}\nnode-ip: 10.7.0.1${number}\n`,
});

const LOOPBACK = "auto lo\niface lo inet loopback\n";

const FILES = {
  "lab.yaml": `version: 1
name: stops
operator: desk
hosts:
  s1: { role: node, os: debian, configuration: [{ networkd: s1/network }, { k3s: s1/config.yaml }] }
  s2: { role: node, os: debian, configuration: [{ networkd: s2/network }, { k3s: s2/config.yaml }] }
  s3: { role: node, os: debian, configuration: [{ networkd: s3/network }, { k3s: s3/config.yaml }] }
  db: { os: debian, versions: { ifupdown: 0.8.41 }, configuration: [{ ifupdown: db/interfaces }] }
  nm: { os: debian, configuration: [{ networkmanager: nm }] }
  nix: { os: nixos, configuration: [{ nixos: nix/configuration.nix }] }
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24], desks: [10.9.0.1/24] } } }
  printer: { device: { links: { lan: [10.7.0.60/24], san: [10.30.0.60/24] } } }
segments:
  lan: ${ports("gw:lan, s1:eth0, s2:eth0, s3:eth0, db:eth0, nm:eth0, nix:eth0, printer:lan")}
  san: ${ports("db:eth1, db:eth2, printer:san")}
  desks: ${ports("gw:desks, desk:eth0")}
clusters:
  home: { servers: [s1, s2, s3] }
`,
  ...server(1, "cluster-init: true"),
  ...server(2, "server: https://10.7.0.11:6443"),
  ...server(3, "server: https://10.7.0.11:6443"),
  "db/interfaces": `${LOOPBACK}${stanza("10.7.0.21", "10.7.0.1")}iface wlan0 inet dhcp\n  wpa-psk ${PASSWORD}\n`,
  "nm/eth0.nmconnection": `[connection]
id=eth0
uuid=0b0b0b0b-1111-4222-8333-000000000000
type=ethernet
interface-name=eth0

[ipv4]
method=manual
address1=10.7.0.22/24
gateway=10.7.0.1

[ipv6]
method=manual
address1=fd00:7::22/64
`,
  "nix/configuration.nix": `{
  networking.useDHCP = false;
  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.7.0.23"; prefixLength = 24; } ];
  networking.defaultGateway = "10.7.0.1";
}
`,
  "desk/interfaces": LOOPBACK + stanza("10.9.0.90", "10.9.0.1"),
};

/** Those with a login. */
export const HOSTS = ["s1", "s2", "s3", "db", "nm", "nix"];

/** The site of this directory's README. */
export const MIXED: SiteDesign = {
  name: "stops",
  keptIn: keptIn("stops"),
  source: (tree) => {
    writeFiles(tree, FILES);
    return { file: join(tree, "lab.yaml"), tree };
  },
  filesOf: () => [],
  units: { s1: "k3s", s2: "k3s", s3: "k3s" },
  install: async (site) => {
    await site.on(
      "printer",
      `sysctl -w net.ipv4.icmp_echo_ignore_all=1; ip link set lan address ${STRANGER}`,
    );
    // Without it, the firewall of `nix` is unknown, and so is every change of its neighbours' addresses.
    await site.on("nix", "ln -s /usr/local/lib/nixos-standin/bin/nft /usr/sbin");
  },
  discover: (site) => site.sh(`pointsman init ${HOSTS.join(" ")} --ssh-config "$SSH_CONFIG"`),
};
