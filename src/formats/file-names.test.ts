import { describe, expect, it } from "vitest";
import { type HostConfiguration, treeOf } from "#model/index.js";
import { CONFIG_FORMATS } from "./index.js";

type Files = Readonly<Record<string, string>>;

function read(format: keyof typeof CONFIG_FORMATS, files: Files): HostConfiguration {
  const paths = Object.entries(files).map(([name, text]) => [`d/${name}`, text] as const);
  return CONFIG_FORMATS[format].read(treeOf(new Map(paths)), "d");
}

const codesOf = ({ issues }: HostConfiguration): readonly string[] => issues.map(({ code }) => code);
const countAddresses = ({ steps }: HostConfiguration): number =>
  steps.filter(({ operation }) => operation.kind === "address-add").length;

describe("a second file in a directory", () => {
  const netplan = (ip: string): string => `network: { ethernets: { e0: { addresses: [${ip}/24] } } }\n`;

  it.each([
    ["60.yaml", 2, []],
    [".60.yaml", 1, ["netplan/ignored-file"]],
    ["60.yml", 1, ["netplan/ignored-file"]],
    ["60.YAML", 1, ["netplan/ignored-file"]],
    ["._50.yaml", 1, []],
    ["50.yaml.bak", 1, []],
  ])("counts for netplan only as a visible `*.yaml`: %s", (name, count, codes) => {
    const found = read("netplan", { "50.yaml": netplan("10.0.0.1"), [name]: netplan("10.1.0.1") });
    expect([countAddresses(found), codesOf(found)]).toEqual([count, codes]);
  });

  it.each([
    ["a.conf", 2],
    [".a.conf", 1],
  ])("counts for networkd only as a visible drop-in: %s", (name, count) => {
    const found = read("networkd", {
      "e0.network": "[Match]\nName=e0\n[Network]\nAddress=10.0.0.1/24\n",
      [`e0.network.d/${name}`]: "[Network]\nAddress=10.1.0.1/24\n",
    });
    expect(countAddresses(found)).toBe(count);
  });

  const UNIT = "[Service]\nExecStart=/usr/local/bin/k3s agent";

  it.each([
    ["config.yaml", "eth1", []],
    ["config.yaml.d/a.YML", "eth1", []],
    ["config.yaml.d/.a.yaml", "eth1", []],
    ["config.yml", null, ["k3s/ignored-file"]],
    ["config.yml.d/a.yaml", null, ["k3s/ignored-file"]],
  ])("counts for k3s as `config.yaml` or any of its drop-ins: %s", (name, link, codes) => {
    const found = read("k3s", { "k3s.service": UNIT, [name]: "flannel-iface: eth1\n" });
    expect([found.k3s?.flannelLink, codesOf(found)]).toEqual([link, codes]);
  });

  it("counts for k3s under any name that the unit gives", () => {
    const unit = `${UNIT} --config /etc/rancher/k3s/config.yml`;
    const found = read("k3s", { "k3s.service": unit, "config.yml": "flannel-iface: eth1\n" });
    expect([found.k3s?.flannelLink, codesOf(found)]).toEqual(["eth1", []]);
  });

  it.each([
    ["a.conf", "eth1"],
    [".a.conf", null],
  ])("counts for a unit only as a visible drop-in: %s", (name, link) => {
    const dropIn = "[Service]\nExecStart=\nExecStart=/usr/local/bin/k3s agent --flannel-iface=eth1\n";
    expect(read("k3s", { "k3s.service": UNIT, [`k3s.service.d/${name}`]: dropIn }).k3s?.flannelLink).toBe(
      link,
    );
  });
});

it("has no settings of k3s in a directory with only `config.yml`", () => {
  const found = read("k3s", { "config.yml": "node-ip: 10.0.0.1\n" });
  expect([found.k3s, codesOf(found)]).toEqual([null, ["k3s/missing-file", "k3s/ignored-file"]]);
});
