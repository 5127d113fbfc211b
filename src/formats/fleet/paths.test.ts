import { expect, it } from "vitest";
import { parseFleet } from "./index.js";

it.each([
  ["./web/netplan", "web/netplan"],
  ["././web//./netplan/", "web/netplan/"],
  ["web/netplan/.", "web/netplan/"],
  ["./", "."],
  [".", "."],
  [".web/a./50.yaml", ".web/a./50.yaml"],
])("takes the path `%s` for `%s`", (written, path) => {
  const text = `version: 1\nname: home\nhosts:\n  web: { configuration: [{ netplan: "${written}" }] }\n`;
  expect(parseFleet(text, "pointsman.yaml")).toMatchObject({
    value: { fleet: { hosts: [{ configuration: [{ path }] }] } },
  });
});

it.each([
  ["{ dnsmasq: ./gw/dnsmasq.conf }", 1],
  ["{ dnsmasq: gw/dnsmasq.conf, at: /etc/dnsmasq.conf }", 1],
  ["{ dnsmasq: gw/dnsmasq.conf, at: /etc/dnsmasq.d/lan.conf }", 2],
  ["{ dnsmasq: gw/lan.conf }", 2],
])("keeps a second entry only for another file or place: %s", (second, count) => {
  const entries = `[{ dnsmasq: gw/dnsmasq.conf, at: /etc/dnsmasq.conf }, ${second}]`;
  const text = `version: 1\nname: home\nhosts:\n  gw: { configuration: ${entries} }\n`;
  expect(parseFleet(text, "pointsman.yaml")).toMatchObject({
    value: { fleet: { hosts: [{ configuration: { length: count } }] } },
  });
});
