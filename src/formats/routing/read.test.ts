import { expect, it } from "vitest";
import { readRouting } from "./read.js";

function read(text: string | null): readonly string[] {
  const { issues } = readRouting({ read: () => text, list: () => [] }, "r.conf");
  return issues.map(({ code, source }) => `${code} ${source?.line}`);
}

it.each([
  "hostname r\nrouter ospf\n network 10.0.0.0/8 area 0\n",
  "\ufeffhostname r\r\nrouter rip\r\n",
  "!\nrouter bgp 65000",
  "vrf red\n ip route 10.5.0.0/16 10.0.0.1\n",
  "!\nipv6 route fd05::/64 fd00::1\n",
  "router id 10.0.0.2;\nprotocol bgp tor { local as 65000; }",
  "router id 10.0.0.2;\nprotocol static{ route 10.5.0.0/16 via 10.0.0.1; }",
  'router id 10.0.0.2;\ninclude "peers/*.conf";',
])("reports the line that sets routes in %j", (text) => {
  expect(read(text)).toEqual(["routing/run-time-routes 2"]);
});

it.each([
  "",
  "hostname r\n!router ospf\n# ip route 10.5.0.0/16 10.0.0.1\nip router-id 10.0.0.2\n",
  "router id 10.0.0.2;\nprotocol device { }\nprotocol kernel { }\n",
])("finds no routes in %j", (text) => {
  expect(read(text)).toEqual([]);
});

it("reports an address before any route", () => {
  expect(read("router ospf\ninterface lo\n ip address 10.0.0.9/32\n")).toEqual(["routing/addresses 3"]);
});

it("reports a missing file", () => {
  expect(read(null)).toEqual(["routing/missing-file 1"]);
});
