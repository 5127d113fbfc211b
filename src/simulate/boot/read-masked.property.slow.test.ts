import * as fc from "fast-check";
import { expect, it } from "vitest";
import { CONFIG_FORMATS } from "#formats/index.js";
import type { ConfigFormat, HostConfiguration } from "#model/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { treeOf } from "../../../test/contract/files.js";
import { readMasked } from "./read-masked.js";

const NETPLAN = "network:\n  version: 2\n";

/** In these files, NAME is a name of the operator's choice, and the other words in capitals are values of their kind. */
const FILES: readonly (readonly [format: ConfigFormat, path: string, text: string])[] = [
  ...["networkd", "NetworkManager"].flatMap((renderer) =>
    [
      "tunnels:\n    NAME:\n      mode: wireguard\n      key: WGKEY\n      addresses: [10.9.0.1/24]\n      peers:\n        - keys: { public: WGKEY, shared: WGKEY }\n          allowed-ips: [10.9.0.0/24]",
      "tunnels:\n    NAME: { mode: wireguard, keys: { private: 'WGKEY' }, peers: [{ keys: { public: 'WGKEY' }, allowed-ips: [10.9.0.0/24] }] }",
      "tunnels:\n    NAME: { mode: gre, local: 10.0.0.2, remote: 10.0.0.3, keys: { input: NUMBER, output: NUMBER } }",
      "tunnels:\n    NAME: { mode: gre, local: 10.0.0.2, remote: 10.0.0.3, key: NUMBER }",
      "wifis:\n    wl0:\n      dhcp4: true\n      access-points:\n        NAME: { password: 'PHRASE' }\n        b: { auth: { key-management: psk, password: 'HEX' } }",
      "ethernets:\n    NAME:\n      addresses: [10.0.0.2/24]\n      auth: { key-management: 802.1x, method: tls, client-key: /data/a.pem, client-key-password: 'PHRASE' }\n  vlans:\n    v5: { link: NAME, id: 5 }",
      "ethernets:\n    NAME: {}\n    uplink: {}\n  bridges:\n    br0:\n      interfaces: [NAME, uplink]\n      parameters: { path-cost: { NAME: 50 } }",
    ].map((body) => ["netplan", "a.yaml", `${NETPLAN}  renderer: ${renderer}\n  ${body}\n`] as const),
  ),
  [
    "netplan",
    "a.yaml",
    `${NETPLAN}  renderer: NetworkManager\n  modems:\n    NAME: { apn: a, pin: NUMBER, device-id: 'HEX' }\n`,
  ],
  [
    "netplan",
    "a.yaml",
    `${NETPLAN}  tunnels:\n    NAME: { mode: wireguard, key: /data/wg.key, peers: [{ keys: { public: WGKEY }, allowed-ips: [10.9.0.0/24] }] }\n`,
  ],
  [
    "networkd",
    "a.netdev",
    "[NetDev]\nName=NAME\nKind=wireguard\n[WireGuard]\nPrivateKey=WGKEY\n[WireGuardPeer]\nPublicKey=WGKEY\nPresharedKey=WGKEY\nAllowedIPs=10.9.0.0/24\n",
  ],
  ["networkd", "a.netdev", "[NetDev]\nName=NAME\nKind=gre\n[Tunnel]\nRemote=10.0.0.3\nInputKey=NUMBER\n"],
  [
    "networkd",
    "a.network",
    "[Match]\nName=NAME\n[Network]\nAddress=10.0.0.2/24\nIPv6StableSecretAddress=2001:db8::7\n[IPv6AcceptRA]\nToken=prefixstable\n",
  ],
  [
    "networkmanager",
    "a.nmconnection",
    "[connection]\nid=NAME\ntype=wireguard\ninterface-name=NAME\n[wireguard]\nprivate-key=WGKEY\n[wireguard-peer.WGKEY]\npreshared-key=WGKEY\nallowed-ips=10.9.0.0/24;\n[ipv4]\nmethod=manual\naddress1=10.9.0.1/24\n",
  ],
  [
    "networkmanager",
    "a.nmconnection",
    "[connection]\nid=NAME\ntype=wifi\ninterface-name=wl0\n[wifi]\nssid=NAME\n[wifi-security]\nkey-mgmt=wpa-psk\npsk=PHRASE\n[ipv4]\nmethod=auto\n",
  ],
  [
    "ifupdown",
    "interfaces",
    "auto NAME\niface NAME inet static\n  address 10.0.0.2/24\n  wpa-psk PHRASE\n  up ip route add 10.9.0.0/16 dev NAME metric 5\n  up sysctl -w net.ipv4.conf.NAME.rp_filter=2\n",
  ],
  [
    "ifupdown",
    "interfaces",
    "auto br0\niface br0 inet manual\n  bridge-ports NAME enx00e04c680001\n  up echo 1 > /proc/sys/net/ipv4/conf/NAME/proxy_arp\n",
  ],
  [
    "uci",
    "network",
    "config interface 'wg0'\n\toption proto 'wireguard'\n\toption private_key 'WGKEY'\n\tlist addresses '10.9.0.1/24'\nconfig wireguard_wg0\n\toption public_key 'WGKEY'\n\tlist allowed_ips '10.9.0.0/24'\nconfig interface 'wan'\n\toption device 'NAME'\n\toption proto 'pppoe'\n\toption password 'PHRASE'\n",
  ],
  [
    "nixos",
    "a.nix",
    '{ networking.useDHCP = false;\n  networking.interfaces.NAME.ipv4.addresses = [ { address = "10.0.0.2"; prefixLength = 24; } ];\n  networking.vlans.NAME = { id = 5; interface = "uplink"; };\n  networking.wireguard.interfaces.wg0 = { privateKey = "WGKEY"; ips = [ "10.9.0.1/24" ]; };\n}\n',
  ],
  [
    "k3s",
    "config.yaml",
    "token: 'PHRASE'\nagent-token: HEX\nflannel-iface: NAME\nnode-name: NAME\nnode-ip: 10.0.0.2\n",
  ],
  [
    "k3s",
    "k3s.service",
    "[Service]\nExecStart=/usr/local/bin/k3s server --token 'PHRASE' --flannel-iface NAME --node-ip 10.0.0.2\n",
  ],
  [
    "sysctl",
    "a.conf",
    "net.ipv4.conf.NAME.rp_filter = 2\nnet.ipv4.tcp_syncookies = 1\nkernel.keys.maxkeys = 2000\n",
  ],
  [
    "routeros",
    "a.rsc",
    '/interface wireguard\nadd name=NAME private-key="WGKEY"\n/ip address\nadd interface=NAME address=10.9.0.1/24\n',
  ],
];

const bytes = fc.uint8Array({ minLength: 32, maxLength: 32 }).map((each) => Buffer.from(each));
const values = fc.record({
  NAME: fc.constantFrom(
    "eth0",
    "uplink2",
    "key0",
    "pass",
    "token",
    "secret",
    "secrets",
    "credentials",
    "private",
    "shared",
    "wg-key",
    "community",
  ),
  WGKEY: bytes.map((each) => each.toString("base64")),
  HEX: bytes.map((each) => each.toString("hex")),
  PHRASE: fc.stringMatching(/^[a-zA-Z][\w !#&*+,./:;=?@-]{7,30}\w$/),
  NUMBER: fc.integer({ min: 1, max: 999_999 }).map(String),
});

/** Without what quotes the file. */
function factsOf(configuration: HostConfiguration): unknown {
  const quoting = ["column", "message", "comment", "otherSettings", "opaque"];
  return JSON.parse(
    JSON.stringify(configuration, (key, value) => (quoting.includes(key) ? undefined : value)),
  );
}

it.each(FILES)(
  "Masking changes nothing that the reader of %s finds in %s (%#)",
  async (dialect, path, template) => {
    await fc.assert(
      fc.property(values, (chosen: Readonly<Record<string, string>>) => {
        const tree = treeOf({
          [path]: template.replaceAll(/NAME|WGKEY|HEX|PHRASE|NUMBER/g, (word) => chosen[word] ?? ""),
        });
        const real = CONFIG_FORMATS[dialect].read(tree, path);
        expect(
          factsOf(readMasked(tree, { dialect, path, source: { file: "fleet", line: 1, column: 1 } })),
        ).toEqual(factsOf(real));
      }),
      { numRuns: runs(50) },
    );
  },
);
