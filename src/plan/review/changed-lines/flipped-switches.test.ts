import { describe, expect, it } from "vitest";
import { type Files, planFiles } from "../../../../test/builders/plan-files.js";
import { describeLine } from "./changed-line.js";

function between(configFormat: string, before: Files, after: Files, os = "debian") {
  const side = (tree: string, files: Files) =>
    Object.entries(files).map(([path, text]) => [`${tree}/a/${path}`, text]);
  const { outcome, file, unmodelledLines } = planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  a:
    role: node
    os: ${os}
    macs: { eth0: "02:00:00:00:00:01", eth1: "02:00:00:00:00:02" }
    configuration: [{ ${configFormat}: ${configFormat === "ifupdown" ? "a/interfaces" : "a"} }]
segments: { lan: { ports: [{ host: a, link: eth0 }] }, side: { ports: [{ host: a, link: eth1 }] } }
`,
    ...Object.fromEntries([...side("before", before), ...side("after", after)]),
  });
  const steps = file?.phases.flatMap((phase) => phase.steps) ?? [];
  const [commands, revert] = [
    steps.flatMap(({ operations }) => operations.map(({ command }) => command)),
    steps.flatMap((step) => step.revert),
  ].map((lines) => lines.filter((line) => line.includes("ipv6")));
  return { kind: outcome.kind, commands, revert, lines: unmodelledLines.map(describeLine) };
}

function netplan(eth0: string, ...more: readonly string[]): Files {
  return { "10.yaml": ["network:", `  ethernets: { eth0: { ${eth0} } }`, ...more, ""].join("\n") };
}

function network(name: string, lines: string): Files {
  return { [`${name}.network`]: `[Match]\nName=${name}\n[Network]\nIPv6AcceptRA=no\n${lines}\n` };
}

const ADDRESS = "addresses: [10.0.0.1/24]";
const QUIET = netplan(`${ADDRESS}, accept-ra: false`);

describe("The IPv6 toggles of an added or removed interface", () => {
  const vlan = "  vlans: { eth0.5: { id: 5, link: eth0, accept-ra: false, link-local: [] } }";
  const withVlan = netplan(`${ADDRESS}, accept-ra: false`, vlan);
  const off = "sysctl -w net.ipv6.conf.eth0/5.accept_ra=0";

  it("are set when the plan creates it", () => {
    expect(between("netplan", QUIET, withVlan)).toEqual({
      ...{ kind: "proved", lines: [] },
      ...{ commands: [off], revert: [off.replace("=0", "=1")] },
    });
  });

  it("are set when the rollback creates it", () => {
    expect(between("netplan", withVlan, QUIET)).toMatchObject({
      kind: "proved",
      commands: [],
      revert: [off],
    });
  });

  it("need no command for a port", () => {
    const before = network("eth0", "Address=10.0.0.1/24");
    const after = {
      ...network("eth0", "Bridge=br0\nLinkLocalAddressing=no"),
      ...network("eth1", "Bridge=br0\nLinkLocalAddressing=no"),
      ...network("br0", "Address=10.0.0.1/24"),
      "br0.netdev": "[NetDev]\nName=br0\nKind=bridge\n",
    };
    expect(between("networkd", before, after)).toEqual({
      ...{ kind: "proved", lines: [] },
      ...{ commands: ["sysctl -w net.ipv6.conf.br0.accept_ra=0"], revert: [] },
    });
  });
});

describe("The IPv6 toggles of a spare NIC", () => {
  const bridged = {
    ...network("eth0", "Bridge=br0\nLinkLocalAddressing=no"),
    ...network("br0", "Address=10.0.0.1/24"),
    "br0.netdev": "[NetDev]\nName=br0\nKind=bridge\n",
  };
  const inside = { ...bridged, ...network("eth1", "Bridge=br0\nLinkLocalAddressing=no") };
  const outside = { ...bridged, ...network("eth1", "LinkLocalAddressing=no") };

  it("need not match those of the bridge that it joins or leaves, if they are off", () => {
    expect(between("networkd", inside, outside)).toMatchObject({ kind: "proved", lines: [] });
    expect(between("networkd", outside, inside)).toMatchObject({ kind: "proved", lines: [] });
  });

  it("stop the plan if it would begin to accept advertisements", () => {
    const listening = { ...bridged, "eth1.network": "[Match]\nName=eth1\n[Network]\nIPv6AcceptRA=yes\n" };
    expect(between("networkd", inside, listening).kind).toBe("unknown");
  });
});

describe("A new bridge of ifupdown2", () => {
  const eth0 = "auto eth0\niface eth0 inet static\n address 10.0.0.1/24\n";

  it.each([
    [
      "forwards IPv6 if it has an address",
      "static\n address 10.1.0.1/24",
      ["sysctl -w net.ipv6.conf.br1.forwarding=1"],
    ],
    ["does not without one", "manual", []],
  ])("%s, as after a boot", (_, method, commands) => {
    const after = { interfaces: `${eth0}auto br1\niface br1 inet ${method}\n bridge-ports eth1\n` };
    expect(between("ifupdown", { interfaces: eth0 }, after, "proxmox")).toMatchObject({
      kind: "proved",
      commands,
    });
  });
});

describe("The IPv6 toggles of an interface in use", () => {
  it.each([
    ["accept-ra: false", "accept-ra: true", "accept-ra (changed)"],
    ["", "accept-ra: true", "accept-ra (added)"],
    ["accept-ra: false", "", "accept-ra (removed)"],
    ["", "link-local: []", "link-local (added)"],
  ])("stop the plan from `%s` to `%s`", (old, now, line) => {
    expect(between("netplan", netplan(`${ADDRESS}, ${old}`), netplan(`${ADDRESS}, ${now}`))).toMatchObject({
      kind: "unknown",
      lines: [`a/10.yaml:2: network.ethernets.eth0.${line}`],
    });
  });

  it("block the plan if they differ on the bridge that takes over, although none of their lines changes", () => {
    const after = netplan("accept-ra: false", `  bridges: { br0: { interfaces: [eth0], ${ADDRESS} } }`);
    expect(between("netplan", QUIET, after).lines).toEqual([
      "a/10.yaml:2: network.ethernets.eth0.accept-ra (affected by the change)",
    ]);
  });
});
