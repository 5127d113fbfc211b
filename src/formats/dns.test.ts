import { expect, it } from "vitest";
import { formatDnsServer } from "#model/dns/index.js";
import { type DnsConfiguration, treeOf } from "#model/index.js";
import { readDnsmasq } from "./dnsmasq/index.js";
import { readIfupdown } from "./ifupdown/index.js";
import { readNetplan } from "./netplan/index.js";
import { readNetworkd } from "./networkd/index.js";
import { readNetworkManager } from "./networkmanager/index.js";
import { readNixos } from "./nixos/index.js";
import { readRouteros } from "./routeros/index.js";
import { readUci } from "./uci/index.js";

function summarize({ role, link, servers, unread, search, usesLease }: DnsConfiguration): string {
  const words = [...servers.map(formatDnsServer), ...unread.map(({ value }) => `?${value}`), ...search];
  return `${role} ${link}: ${words.join(" ")}${usesLease ? "" : ", no lease"}`;
}

const OWN = "client e0: 10.0.0.1 lan, no lease";
const PROFILE =
  "[ipv4]\nmethod=auto\ndns=10.0.0.1;\ndns-search=lan;\nignore-auto-dns=true\n[connection]\ntype=ethernet\ninterface-name=e0\n";

it.each([
  [
    "a.network",
    readNetworkd,
    "[Match]\nName=e0\n[Network]\nDNS=10.0.0.1\nDomains=lan\n[DHCP]\nUseDNS=no\n[DHCPServer]\nDNS=_server_address 10.0.0.2\n",
    [OWN, "announced e0: 10.0.0.2"],
  ],
  ["a.nmconnection", readNetworkManager, PROFILE, [OWN]],
  [
    "spare.nmconnection",
    readNetworkManager,
    `${PROFILE}autoconnect=false\n`,
    ["inactive null: 10.0.0.1 lan, no lease"],
  ],
  [
    "a.yaml",
    readNetplan,
    "network: { ethernets: { e0: { nameservers: { addresses: [10.0.0.1], search: [lan] }, dhcp4-overrides: { use-dns: no } } } }",
    [OWN],
  ],
  [
    "interfaces",
    readIfupdown,
    "auto e0\niface e0 inet dhcp\n dns-nameservers 10.0.0.1 x\n dns-search lan\niface e1 inet dhcp\n dns-nameserver 10.0.0.2\n",
    ["client e0: 10.0.0.1 ?x lan", "inactive null: 10.0.0.2"],
  ],
  [
    "network",
    readUci,
    "config interface wan\n option device e0\n option proto dhcp\n list dns 10.0.0.1\n list dns_search lan\n option peerdns 0\n",
    [OWN],
  ],
  [
    "dhcp",
    readUci,
    "config dnsmasq\n list server '10.0.0.1#54'\nconfig dhcp\n list dhcp_option '6,10.0.0.2,10.0.0.3'\n list dhcp_option '3,10.0.0.4'\n",
    ["upstream null: 10.0.0.1:54", "announced null: 10.0.0.2 10.0.0.3"],
  ],
  [
    "a.nix",
    readNixos,
    '{ x, ... }: { networking = { nameservers = [ "10.0.0.1" x ]; search = [ "lan" ]; dhcpcd.extraConfig = "nohook resolv.conf"; }; }',
    ["client null: 10.0.0.1 ?networking.nameservers lan, no lease"],
  ],
  [
    "dnsmasq.conf",
    readDnsmasq,
    "server=/corp/10.0.0.1#54\nlocal=/lan/\nrev-server=10.1.0.0/16,10.0.0.2\n",
    ["upstream null: 10.0.0.1:54", "upstream null: 10.0.0.2"],
  ],
  ["a.rsc", readRouteros, "/ip dns\nset servers=10.0.0.1,fd00::1\n", ["upstream null: 10.0.0.1 fd00::1"]],
])("The reader of %s keeps its DNS settings", (path, read, text, expected) => {
  expect(read(treeOf(new Map([[path, text]])), path).dns?.map(summarize)).toEqual(expected);
});
