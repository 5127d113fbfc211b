import { expect, it } from "vitest";
import { maskSecrets } from "#formats/secrets/index.js";
import { treeOf } from "#model/index.js";
import { readUnsupported } from "./read.js";

const RED_HAT = "sysconfig/network-scripts";

function read(files: Readonly<Record<string, string>>): readonly string[] {
  const tree = treeOf(new Map(Object.entries(files).map(([path, text]) => [`etc/${path}`, text])));
  return readUnsupported(tree, "etc").map(({ source, about }) => `${source?.line} ${about}`.trim());
}

it.each([
  [
    "dhcpcd.conf",
    "interface wlan0\ninterface eth1\n static ip_address=10.0.0.2/24\ninterface eth2",
    "3 eth1",
  ],
  ["dhcpcd.conf", "static routers=10.0.0.1", "1"],
  ["dhcpcd.conf", "static ip6_address=fd00::2/64", "1"],
  ["dhcpcd.conf", "static classless_static_routes=10.8.0.0/16 10.0.0.1", "1"],
  ["dhcpcd.conf", "inform 10.0.0.2", "1"],
  [`${RED_HAT}/ifcfg-Wired_1`, 'IPADDR0="10.0.0.2"\nDEVICE="ens3"', "1 ens3"],
  [`${RED_HAT}/ifcfg-eth0`, "ONBOOT=yes\nBOOTPROTO=dhcp", "2 eth0"],
  [`${RED_HAT}/route-eth0`, "# storage\n10.8.0.0/16 via 10.0.0.1", "2 eth0"],
  ["sysconfig/network/ifcfg-eth0", "STARTMODE='auto'\nIPADDR_a='10.0.0.2/24'", "2 eth0"],
  ["sysconfig/network/routes", "default 10.0.0.1 - -", "1"],
])("finds the line and interface in %s with %j", (path, text, found) => {
  expect(read({ [path]: text })).toEqual([found]);
});

it.each<Record<string, string>>([
  { "dhcpcd.conf": "duid\noption classless_static_routes\nslaac private\n#static ip_address=10.0.0.2/24" },
  { "dhcpcd.conf": "static domain_name_servers=10.0.0.1\nstatic routers=" },
  { [`${RED_HAT}/ifcfg-lo`]: "IPADDR=127.0.0.1" },
  { [`${RED_HAT}/ifcfg-eth0.bak`]: "IPADDR=10.0.0.2" },
  { [`${RED_HAT}/ifcfg-eth0`]: "BOOTPROTO=none\nIPADDR=''" },
  { [`${RED_HAT}/ifcfg-eth0`]: "IPADDR=10.0.0.2\nONBOOT=no", [`${RED_HAT}/route-eth0`]: "default dev eth0" },
  { "sysconfig/network/ifcfg-eth0": "IPADDR=10.0.0.2\nSTARTMODE='off'" },
])("ignores %j", (files) => {
  expect(read(files)).toEqual([]);
});

it.each([
  ["/etc/dhcpcd.conf", 'authtoken 7 "realm" forever hunter2-hunter2'],
  ["/etc/sysconfig/network/ifcfg-wlan0", "WIRELESS_WPA_PSK='hunter2-hunter2'"],
  ["/etc/sysconfig/network/ifcfg-wlan0", "WIRELESS_KEY_0='hunter2-hunter2'"],
  [`/etc/${RED_HAT}/ifcfg-wlan0`, "KEY1=hunter2-hunter2"],
  [`/etc/${RED_HAT}/ifcfg-eth0`, "IEEE_8021X_PASSWORD=hunter2-hunter2"],
])("masks the secret in a copy of %s with %j", (path, line) => {
  expect(maskSecrets(path, `${line}\n`)).not.toContain("hunter2");
});
