import type { FormatSamples } from "../format-contract.js";

const SAMPLE = `config device
	option name 'br-lan'
	option type 'bridge'
	list ports 'eth0.1'
config interface 'lan'
	option device 'br-lan'
	option proto 'static'
	list ipaddr '10.0.0.1/24'
	option gateway "10.0.0.254"
	option metric '10'
config interface 'w'
	option device '@lan'
	option proto 'dhcp'
config route
	option interface 'lan'
	option target '10.0.0.0/8'
	option gateway '10.0.0.2'
config rule
	option priority '5'
	option mark '0x1/0xff'
config dhcp 'lan'
	option interface 'lan'
	option start '10'
`;

const ROUTER = `config interface 'loopback'
	option device 'lo'
	option proto 'static'
	option ipaddr '127.0.0.1'
	option netmask '255.0.0.0'

config device
	option name 'br-lan'
	option type 'bridge'
	list ports 'eth1'
	list ports 'eth2' # the cluster

config interface 'lan'
	option device 'br-lan'
	option proto 'static'
	option ipaddr '10.0.0.1'
	option netmask '255.255.255.0'
	option gateway '10.0.0.254'

config interface 'guest'
	option device "eth1.7"
	option proto "static"
	list ipaddr "10.7.0.1/24"
	list ipaddr "10.8.0.1/255.255.0.0"
	option metric "20"

config interface 'wan'
	option device 'eth0'
	option proto 'dhcp'

config route 'office'
	option interface 'lan'
	option target '172.16.0.0'
	option netmask '255.240.0.0'
	option gateway '10.0.0.2'
	option metric '7'

# nothing but a route
config route
	option interface 'guest'
	option target '192.168.0.0/16'
	option gateway '10.7.0.9'
	option onlink '1'

config bridge-vlan
	option device 'br-lan'
	option vlan '1'
	list ports 'eth1'
`;

const OLD = `config interface lan
  option type bridge
  option ifname "eth0 eth1"
  option proto static
  option ipaddr "192.168.1.1 192.168.2.1/24"
  option netmask 255.255.255.0
  option mtu 1400

config interface dmz
  option ifname eth2; option proto static
  option ipaddr 192.168.3.1/25
config interface more
  option ifname @dmz
  option proto static
  option ipaddr 192.168.4.1
  option broadcast 192.168.4.255
  option netmask 24`;

export const UCI: FormatSamples = {
  reader: {
    paths: ["network", "dhcp", "x"],
    samples: [SAMPLE],
    heavy: [
      ["one long value", () => `config x\noption a '${"#".repeat(10_000_000)}'`],
      ["an unclosed quote", () => `config x\noption a "${"\\a".repeat(5_000_000)}`],
      ["many words", () => `config x ${"a ".repeat(5_000_000)}`],
      ["many commands in a line", () => "a;".repeat(2_500_000)],
      ["many joined lines", () => "\\\n".repeat(3_000_000)],
      ["white space in a value", () => `config interface lan\noption ipaddr '${" ".repeat(5_000_000)}x'`],
      ["many sections", () => "config interface\n".repeat(100_000)],
      [
        "a long list",
        () =>
          `config interface l\noption proto static\noption device eth0\n${"list ipaddr 10.0.0.1\n".repeat(100_000)}`,
      ],
      ["a chain of devices", chainOfDevices],
    ],
  },
  editor: {
    leastMade: 75,
    samples: [
      { name: "a router of today", path: "r/etc/config/network", files: { "r/etc/config/network": ROUTER } },
      { name: "a file of older days", path: "network", files: { network: OLD } },
    ],
  },
};

function chainOfDevices(): string {
  const device = (_: unknown, i: number): string =>
    `config device\noption name d${i}\noption type 8021q\noption vid 1\noption ifname d${i + 1}\n`;
  const devices = Array.from({ length: 20_000 }, device).join("");
  return `${devices}config interface x\noption proto none\noption device d0\n`;
}
