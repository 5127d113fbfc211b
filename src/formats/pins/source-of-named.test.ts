import { expect, it } from "vitest";
import { kindOfKey } from "./files.js";
import type { PinKind } from "./look.js";
import { sourceOfNamed } from "./named-files.js";
import { scanText } from "./scan.js";

it.each<[string, string, PinKind, string]>([
  ["a reservation of `dhcp-hostsfile`", "52:54:00:00:00:01,10.0.0.11,nas", "dhcp", "dhcp-host"],
  ["an option of `dhcp-optsfile`", "option:router,10.0.0.11", "dhcp", "dhcp-option"],
  ["a zone's record that is named like a setting", "server IN A 10.0.0.11", "dns", ""],
  ["a setting of dhcpd that has no key", "server-identifier 10.0.0.11;", "dhcp", ""],
  ["a record of `addn-hosts`", "10.0.0.11 nas", "dns", ""],
  ["a reservation of `conf-file`", "dhcp-host=nas,10.0.0.11", "dhcp", "dhcp-host"],
  ["a server of `conf-file`", "server=10.0.0.11", "resolver", "server"],
])("A named file that is read again still has %s, unless that is commented out", (_, text, kind, key) => {
  const line = { kind, line: 1, addresses: ["10.0.0.11"], ...(key && { key }) };
  const source = sourceOfNamed({ place: "/srv/lan", lines: [line] }) ?? expect.unreachable();
  const found = scanText(`${text}\n`, source).map((each) => [kindOfKey(source, each.key), each.key]);
  expect(found).toEqual([[kind, key]]);
  expect(scanText(`# ${text}\n`, source)).toEqual([]);
});
