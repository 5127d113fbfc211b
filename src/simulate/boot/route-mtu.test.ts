import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { matrix } from "#commands/index.js";
import { planFiles, withFiles } from "../../../test/builders/plan-files.js";

const FLEET = (configFormat: string): string => `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ${configFormat}: a }] }
  b: { os: debian, configuration: [{ netplan: b.yaml }] }
segments: { lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }] } }
`;
const B = "network: { version: 2, ethernets: { eth0: { addresses: [10.0.0.2/24] } } }";
const netplan = (mtu: string): string =>
  `network: { version: 2, ethernets: { eth0: { addresses: [10.0.0.1/24], routes: [{ to: default, via: 10.0.0.2${mtu} }] } } }`;
const networkd = (mtu: string): string =>
  `[Match]\nName=eth0\n[Network]\nAddress=10.0.0.1/24\n[Route]\nGateway=10.0.0.2\n${mtu}`;
const uci = (mtu: string): string =>
  `config interface 'lan'\n option device 'eth0'\n option proto 'static'\n option ipaddr '10.0.0.1/24'\nconfig route\n option interface 'lan'\n option target '0.0.0.0/0'\n option gateway '10.0.0.2'\n${mtu}`;

describe("the MTU of a route", () => {
  it.each([
    ["netplan", netplan(", mtu: 1500"), netplan("")],
    ["networkd", networkd("MTUBytes=1500\n"), networkd("")],
    ["uci", uci(" option mtu '1500'\n"), uci("")],
  ])("makes no flow unknown in %s, and is reported if it differs", (configFormat, text, plain) => {
    const name = configFormat === "netplan" ? "a.yaml" : configFormat === "networkd" ? "a.network" : "a";
    const fleet = FLEET(configFormat).replace(": a }]", `: ${name} }]`);
    const verdicts = withFiles({ "pointsman.yaml": fleet, [name]: text, "b.yaml": B }, (folder) => {
      const source = {
        kind: "fleet",
        file: join(folder, "pointsman.yaml"),
        tree: null,
        nix: "never",
      } as const;
      const result = matrix({ source, to: [], size: null });
      return result.ok ? [...result.value.flows].map(({ verdict }) => verdict) : [];
    });
    expect(new Set(verdicts)).toEqual(new Set(["delivered"]));
    const { outcome, unmodelledLines } = planFiles({
      "pointsman.yaml": fleet,
      [`before/${name}`]: plain,
      [`after/${name}`]: text,
      "before/b.yaml": B,
      "after/b.yaml": B,
    });
    expect(outcome.kind).toBe("unknown");
    expect(unmodelledLines).toMatchObject([{ file: name, key: expect.stringMatching(/mtu/i) }]);
  });
});
