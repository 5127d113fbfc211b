import { expect, it } from "vitest";
import { formatIp } from "#model/ip/index.js";
import { listAnswers } from "./dns.js";
import { parseUci } from "./parse.js";

it("A `dhcp` file's routers, DNS servers and records are answers, and its other options are not", () => {
  const text = `config dnsmasq
 list address '/wiki.lan/10.0.0.7'
config dhcp lan
 list dhcp_option '3,10.0.0.1'
 list dhcp_option 'option:dns-server,10.0.0.2,10.0.0.3'
 list dhcp_option '42,10.0.0.4'
config domain
 option name 'NAS'
 option ip '10.0.0.5'
`;
  expect(
    listAnswers(parseUci(text, "dhcp")).map(
      ({ kind, name, addresses, source }) => `${source.line} ${kind} ${name} ${addresses.map(formatIp)}`,
    ),
  ).toEqual([
    "2 record wiki.lan 10.0.0.7",
    "4 router  10.0.0.1",
    "5 dns  10.0.0.2,10.0.0.3",
    "9 record nas 10.0.0.5",
  ]);
});
