import { describe, expect, it } from "vitest";
import { formatIp } from "#model/ip/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { findFarAddresses } from "./outside-addresses.js";

const ROUTER =
  "gw: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [198.51.100.2/30] }, routes: { default: 198.51.100.1 } } }";
const NAS = "gw: { device: { links: { lan: [10.0.0.9/24] }, routes: { default: 10.0.0.1 } } }";

function farOf(interfaces: string, device = ROUTER): readonly string[] {
  const fleet = `version: 1
name: far
hosts:
  h: { os: debian, configuration: [{ ifupdown: h }] }
  ${device}
segments:
  lan: { ports: [{ host: h, link: eth0 }, { host: gw, link: lan }] }
`;
  const { snapshot } = planFiles({
    "pointsman.yaml": fleet,
    "before/h": interfaces,
    "after/h": interfaces,
  }).change.before;
  return [...findFarAddresses([...snapshot.hosts.values()], snapshot.segments)].map(formatIp);
}

const manual = (name: string, option = ""): string =>
  `auto ${name}\niface ${name} inet manual\n  ${option}\n`;
const uplink = (name: string, network: string, option = ""): string =>
  `auto ${name}\niface ${name} inet static\n  address ${network}.5/24\n  gateway ${network}.1\n  ${option}\n`;
const [PORT, BOND] = [manual("eth0"), manual("eth0") + manual("bond0", "bond-slaves eth0")];

describe("The address on the link of a host's default route", () => {
  it.each([
    ["a port", uplink("eth0", "10.0.0")],
    ["a bridge", PORT + uplink("br0", "10.0.0", "bridge_ports eth0")],
    ["a bond", PORT + uplink("bond0", "10.0.0", "bond-slaves eth0")],
    ["a VLAN that it shares", PORT + uplink("eth0.7", "10.0.0")],
    [
      "a bridge on a VLAN on a bond",
      BOND + manual("bond0.7") + uplink("br0", "10.7.0", "bridge_ports bond0.7"),
    ],
  ])("is inside the fleet on %s of a segment", (_, interfaces) => {
    expect(farOf(interfaces)).toEqual(["198.51.100.2"]);
  });

  it.each([
    ["a port of no segment", PORT + uplink("eth1", "192.0.2")],
    ["a bridge on such a port", PORT + manual("eth1") + uplink("br0", "192.0.2", "bridge_ports eth1")],
    ["a VLAN in which no other host is", PORT + uplink("eth0.7", "192.0.2")],
  ])("is external on %s", (_, interfaces) => {
    expect(farOf(interfaces)).toEqual(["192.0.2.5", "198.51.100.2"]);
  });

  it("is not made external by a device that has a default route and forwards nothing", () => {
    expect(farOf(PORT + uplink("eth1", "192.0.2"), NAS)).toEqual([]);
  });
});
