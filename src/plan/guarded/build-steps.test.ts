import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { guardedStepsOf } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { lanOf, onLan } from "../../../test/run/run-parts.js";
import { findIntendedChanges } from "./addresses.js";

const KEYFILE =
  "[connection]\nid=a\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=10.0.0.2/24\ndns=10.0.0.1;@;\n";
const UCI =
  "config interface 'lan'\n option device 'eth0'\n option proto 'static'\n option ipaddr '10.0.0.2/24'\n list dns '10.0.0.1'\n list dns '@'\n";

describe("A new DNS server", () => {
  it.each([
    [
      "networkd",
      "networkd",
      "debian",
      "a.network",
      "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.2/24\nDNS=10.0.0.1 @\n",
    ],
    ["networkmanager", "networkmanager", "other", "a.nmconnection", KEYFILE],
    [
      "ifupdown",
      "ifupdown2",
      "debian",
      "interfaces",
      "auto eth0\niface eth0 inet static\n address 10.0.0.2/24\n dns-nameservers 10.0.0.1 @\n",
    ],
    ["uci", "uci", "openwrt", "network", UCI],
    [
      "nixos",
      "nixos",
      "nixos",
      "a.nix",
      '{ networking.useDHCP = false; networking.nameservers = [ "10.0.0.1" "@" ]; }\n',
    ],
  ])(
    "in %s is activated by %s, and is the only one to be queried first",
    (...[format, tool, os, name, text]) => {
      const { file } = planFiles({
        "pointsman.yaml": `version: 1\nname: x\nhosts: { a: { os: ${os}, configuration: [{ ${format}: ${name} }] } }\nsegments: { lan: { ports: [{ host: a, link: eth0 }] } }\n`,
        [`before/${name}`]: text.replace("@", "10.0.0.52"),
        [`after/${name}`]: text.replace("@", "10.0.0.53"),
      });
      expect(guardedStepsOf(file ?? {})).toMatchObject([
        { activations: [{ tool }], newDnsServers: ["10.0.0.53"] },
      ]);
    },
  );
});

it.each([
  ["10.0.0.9", [{ old: "10.0.0.1", next: "10.0.0.9" }]],
  ["10.0.0.1", undefined],
])("A step whose files have the gateway %s states it if it is new", (gateway, expected) => {
  const via = (next: string) =>
    ({ snapshot: lanOf({ a: onLan("10.0.0.2/24", `default via ${next}`) }) }) as Network;
  expect(findIntendedChanges(hostId("a"), via("10.0.0.1"), via(gateway)).gateways).toEqual(expected);
});
