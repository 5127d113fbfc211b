import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { hostId, mapHosts, type Snapshot, withAttributes } from "#model/index.js";
import { parentOf } from "#model/stack/index.js";
import { fillAttributes } from "#simulate/live/index.js";
import { openNetwork } from "#workspace/index.js";
import { checkFiles, planFiles, withFiles } from "../../../test/builders/plan-files.js";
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

const FORMATS = {
  networkd: {
    entry: "os: debian, configuration: [{ networkd: a }]",
    files: ({ vlan, ports }): Files => ({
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
    files: ({ vlan, ports }): Files => ({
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
    files: ({ vlan, ports }): Files => ({
      network: uci(
        `device type=bridge name=br0 ports=${ports}`,
        `device type=8021q name=v ifname=br0 vid=${vlan}`,
        "device type=macvlan name=mv0 ifname=v",
        "interface own device=mv0 proto=static ipaddr=10.0.0.2/24",
      ),
    }),
  },
} satisfies Record<string, { entry: string; files: (below: Below) => Files }>;

function fleetOf(entry: string, trunk = ""): Files {
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { ${entry} }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: mv0 }, { host: gw, link: lan }] }
${trunk}`,
  };
}

function plan(fleet: Files, before: Files, after: Files): PlanResult {
  const inTree = (tree: string, texts: Files): Files =>
    Object.fromEntries(Object.entries(texts).map(([path, text]) => [`${tree}/${path}`, text]));
  return planFiles({ ...fleet, ...inTree("before", before), ...inTree("after", after) });
}

const unknown = (why: string): object => ({ kind: "unknown", why: expect.stringContaining(why) });

describe.each(Object.entries(FORMATS))("A listed macvlan in %s", (_, { entry, files }) => {
  const before = files(USUAL);

  it("reaches its segment", () => {
    expect(checkFiles({ ...fleetOf(entry), ...before }).findings.map(({ rule }) => rule)).toEqual([]);
  });

  it.each([
    ["its VLAN is replaced", { vlan: 98 }, TRUNK, "`v` would be deleted, and with it `mv0`"],
    ["a listed NIC below it is replaced", { ports: ["eth1"] }, TRUNK, "what that does to `mv0`"],
    ["an unlisted NIC below it is replaced", { ports: ["eth1"] }, "", "the ports under `mv0`"],
  ])("gets no proved plan if %s", (_, change, trunk, why) => {
    const { outcome } = plan(fleetOf(entry, trunk), before, files({ ...USUAL, ...change }));
    expect(outcome).toMatchObject(unknown(why));
  });

  it("can get a new address", () => {
    const moved = Object.entries(before).map(([path, text]) => [path, text.replace(".0.2", ".0.3")]);
    expect(plan(fleetOf(entry), before, Object.fromEntries(moved)).outcome.kind).toBe("proved");
  });
});

describe("The MTU of a macvlan", () => {
  const onVlan = (mtu: number): Files => ({
    network: uci(
      `device name=eth0 mtu=${mtu}`,
      "device type=macvlan name=mv0 ifname=eth0.99",
      "interface own device=mv0 proto=static ipaddr=10.0.0.2/24",
    ),
  });

  it.each([
    [1400, 1500, ["eth0", "eth0.99", "mv0"]],
    [1500, 1400, ["mv0", "eth0.99", "eth0"]],
  ])("never exceeds its parent's on the way from %i to %i", (from, to, order) => {
    const { file } = plan(fleetOf(FORMATS.UCI.entry), onVlan(from), onVlan(to));
    const commands = file?.phases.flatMap(({ steps }) => steps.flatMap(({ operations }) => operations));
    expect(commands?.flatMap(({ command }) => /dev (\S+) mtu/.exec(command)?.[1] ?? [])).toEqual(order);
  });

  it("is not left to shrink with its parent's", () => {
    const { entry, files } = FORMATS.networkd;
    const before = files(USUAL);
    const after = { ...before, "a/v.network": `${before["a/v.network"]}[Link]\nMTUBytes=1400\n` };
    expect(plan(fleetOf(entry), before, after).outcome).toMatchObject(unknown("`mv0` would shrink"));
  });
});

it("A macvlan of ifupdown, whose parent is not read, gives no proved plan", () => {
  const onVlan = (id: number): Files => ({
    interfaces: `auto eth0.${id} mv0\niface eth0.${id} inet manual\niface mv0 inet static\n link-type macvlan\n address 10.0.0.2/24\n`,
  });
  const fleet = fleetOf("os: proxmox, configuration: [{ ifupdown: interfaces }]", TRUNK);
  expect(plan(fleet, onVlan(99), onVlan(98)).outcome.kind).toBe("unknown");
});

it("A snapshot without the parent of a macvlan, as from busybox, takes it from the files", () => {
  const { entry, files } = FORMATS.UCI;
  const opened = withFiles({ ...fleetOf(entry), ...files(USUAL) }, (tree) =>
    openNetwork({ kind: "fleet", file: `${tree}/pointsman.yaml`, tree }),
  );
  const booted = opened.ok ? opened.value.snapshot : expect.unreachable(opened.error.message);
  const live = mapHosts(booted, (host) => ({
    ...host,
    links: host.links.map((link) => withAttributes(link, {})),
  }));
  const parentIn = ({ hosts }: Snapshot) =>
    hosts.get(hostId("a"))?.links.flatMap((link) => parentOf(link) ?? []);
  expect([live, fillAttributes(live, booted)].map(parentIn)).toEqual([[], ["v"]]);
});
