import { expect, it } from "vitest";
import { treeOf } from "#model/index.js";
import { readUci } from "./index.js";

const LAN = "config interface lan\noption device e0\noption proto static\noption ipaddr 10.0.0.1/24\n";

function hintsFor(file: string, type: string, option: string): readonly string[] {
  const files = new Map([["network", LAN]]);
  files.set(file, `${files.get(file) ?? ""}config ${type}\noption ${option} 1\n`);
  const { issues } = readUci(treeOf(files), file);
  return issues.filter(({ code }) => code === "uci/unknown-option").map(({ hint }) => hint);
}

it.each([
  ["network", "route", "gatway", "gateway"],
  ["network", "route6", "metrik", "metric"],
  ["network", "rule", "lokup", "lookup"],
  ["network", "bridge-vlan", "port", "ports"],
  ["firewall", "rule", "dst_port", "dest_port"],
  ["firewall", "zone", "networks", "network"],
  ["dhcp", "dhcp", "limt", "limit"],
  ["dhcp", "dnsmasq", "servers", "server"],
])("names a misspelt option in %s, section %s: %s", (file, type, wrong, right) => {
  expect(hintsFor(file, type, wrong)).toEqual([`Did you mean \`${right}\`?`]);
  expect(hintsFor(file, type, right)).toEqual([]);
});

it("names the word of another tool", () => {
  expect(hintsFor("network", "route", "via")).toEqual(["Check the spelling."]);
});

it.each([
  ["network", "route", "comment"],
  ["firewall", "rule", "_name"],
  ["dhcp", "dhcp", "ra_flags"],
  ["dhcp", "dhcp", "dhcpv6_raw"],
  ["dhcp", "dnsmasq", "localservice"],
])(
  "says nothing of a note, or of an option that is not read, in %s, section %s: %s",
  (file, type, option) => {
    expect(hintsFor(file, type, option)).toEqual([]);
  },
);
