import { expect, it } from "vitest";
import { formatDnsServer } from "#model/dns/index.js";
import { parseResolvConf } from "./resolv-conf.js";

it.each([
  ["nameserver 10.0.0.1 # not 10.0.0.2\nnameserver\tfe80::1%eth0", ["10.0.0.1", "fe80::1%eth0"], []],
  ["; nameserver 10.0.0.1\n nameserver 10.0.0.2\nnameserver 10.0.0.3\r\nnameserver dead", [], []],
  ["domain old\nsearch lan. . $(id) -x a.example", [], ["lan", "a.example"]],
])("parseResolvConf reads %j", (text, servers, search) => {
  const read = parseResolvConf(text);
  expect(read.servers.map(formatDnsServer)).toEqual(servers);
  expect(read.search).toEqual(search);
});
