import { describe, expect, it } from "vitest";
import { checkFiles, planFiles } from "../../../test/plan-files.js";
import { uci } from "../../../test/rule-files/fleets.js";

type Files = Readonly<Record<string, string>>;

/** What lies below the macvlan `mv0`: a VLAN on a bridge. */
interface Below {
  readonly vlan: number;
  readonly ports: readonly string[];
}

const USUAL: Below = { vlan: 99, ports: ["eth0"] };

const TRUNK =
  "  trunk: { ports: [{ host: a, link: eth0 }] }\n  spare: { ports: [{ host: a, link: eth1 }] }\n";

const FORMATS: Readonly<Record<string, { entry: string; files: (below: Below) => Files }>> = {
  networkd: {
    entry: "os: debian, configuration: [{ networkd: a }]",
    files: ({ vlan, ports }) => ({
      "a/b.netdev": "[NetDev]\nName=br0\nKind=bridge\n",
      "a/v.netdev": `[NetDev]\nName=v\nKind=vlan\n[VLAN]\nId=${vlan}\n`,
      "a/m.netdev": "[NetDev]\nName=mv0\nKind=macvlan\n[MACVLAN]\nMode=bridge\n",
      "a/e.network": `[Match]\nName=${ports.join(" ")}\n[Network]\nBridge=br0\n`,
      "a/b.network": "[Match]\nName=br0\n[Network]\nVLAN=v\n",
      "a/v.network": "[Match]\nName=v\n[Network]\nMACVLAN=mv0\n",
      "a/m.network": "[Match]\nName=mv0\n[Network]\nAddress=10.0.0.2/24\n",
    }),
  },
  NixOS: {
    entry: "os: nixos, configuration: [{ nixos: a.nix }]",
    files: ({ vlan, ports }) => ({
      "a.nix": `{ networking = {
        useDHCP = false;
        bridges.br0.interfaces = [ ${ports.map((port) => `"${port}"`).join(" ")} ];
        vlans.v = { id = ${vlan}; interface = "br0"; };
        macvlans.mv0 = { interface = "v"; mode = "bridge"; };
        interfaces.mv0.ipv4.addresses = [ { address = "10.0.0.2"; prefixLength = 24; } ];
      }; }`,
    }),
  },
  UCI: {
    entry: "os: openwrt, configuration: [{ uci: network }]",
    files: ({ vlan, ports }) => ({
      network: uci(
        `device type=bridge name=br0 ports=${ports}`,
        `device type=8021q name=v ifname=br0 vid=${vlan}`,
        "device type=macvlan name=mv0 ifname=v",
        "interface own device=mv0 proto=static ipaddr=10.0.0.2/24",
      ),
    }),
  },
};

describe.each(Object.entries(FORMATS))("A listed macvlan in %s", (_, { entry, files }) => {
  const fleetWith = (trunk = ""): Files => ({
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { ${entry} }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: mv0 }, { host: gw, link: lan }] }
${trunk}`,
  });
  const inTree = (tree: string, texts: Files): Files =>
    Object.fromEntries(Object.entries(texts).map(([path, text]) => [`${tree}/${path}`, text]));
  const plan = (after: Files, trunk?: string) =>
    planFiles({ ...fleetWith(trunk), ...inTree("before", files(USUAL)), ...inTree("after", after) }).outcome;

  it("reaches its segment", () => {
    expect(checkFiles({ ...fleetWith(), ...files(USUAL) }).findings.map(({ rule }) => rule)).toEqual([]);
  });

  it.each([
    ["its VLAN is replaced", { vlan: 98 }, TRUNK, "`v` would be deleted, and with it `mv0`"],
    ["a listed NIC below it is replaced", { ports: ["eth1"] }, TRUNK, "what that does to `mv0`"],
    ["an unlisted NIC below it is replaced", { ports: ["eth1"] }, "", "the ports under `mv0`"],
  ])("gets no proved plan if %s", (_, change, trunk, why) => {
    expect(plan(files({ ...USUAL, ...change }), trunk)).toMatchObject({
      kind: "unknown",
      why: expect.stringContaining(why),
    });
  });

  it("can get a new address", () => {
    const moved = Object.entries(files(USUAL)).map(([path, text]) => [path, text.replace(".0.2", ".0.3")]);
    expect(plan(Object.fromEntries(moved)).kind).toBe("proved");
  });
});
