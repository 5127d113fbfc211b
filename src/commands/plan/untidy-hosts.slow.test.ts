import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { hostId, mapHosts } from "#model/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive, openNetwork } from "#workspace/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { type Files, withFiles } from "../../../test/builders/plan-files.js";
import { need } from "../../../test/builders/saved-fleet.js";
import { uci } from "../../../test/rule-files/fleets.js";
import { plan } from "./plan.js";
import { planChange } from "./plan-change.js";

const ROUTER = "{ role: router, configuration: [{ ifupdown: gw }], sysctls: { net.ipv4.ip_forward: 1 } }";
const RENUMBER = "{ hosts: all, renumber: { from: 10.0.0.0/24, to: 10.7.0.0/24 } }";

function stateFiles(hosts: Parameters<typeof buildSnapshot>[0]): Files {
  const files = [...renderSnapshot(buildSnapshot(hosts))];
  return Object.fromEntries(files.map(([path, text]) => [`state/${path}`, text]));
}

function netplan(addresses: string): string {
  return `network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [${addresses}]\n      routes: [{ to: default, via: 10.0.0.1 }]\n`;
}

describe("A server with a second address in its subnet", () => {
  it.each([
    ["netplan", "a.yaml", netplan("10.0.0.21/24, 10.0.0.64/24")],
    [
      "networkmanager",
      "a.nmconnection",
      "[connection]\nid=a\ntype=ethernet\ninterface-name=e0\n[ipv4]\nmethod=manual\naddress1=10.0.0.21/24\naddress2=10.0.0.64/24\ngateway=10.0.0.1\n[ipv6]\nmethod=disabled\n",
    ],
  ])(
    "is renumbered under %s, with its node address as etcd's source and no command for table local",
    (format, path, text) => {
      const planned = planLiveChange({
        "pointsman.yaml": `version: 1
name: site
hosts:
  a: { role: node, configuration: [{ ${format}: ${path} }, { k3s: k3s/a.yaml }] }
  b: { role: node, configuration: [{ netplan: b.yaml }, { k3s: k3s/b.yaml }] }
  c: { role: node, configuration: [{ netplan: c.yaml }, { k3s: k3s/c.yaml }] }
  gw: ${ROUTER}
segments:
  lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }, { host: c, link: e0 }, { host: gw, link: lan }] }
clusters: { home: { servers: [a, b, c] } }
`,
        [path]: text,
        "b.yaml": netplan("10.0.0.22/24"),
        "c.yaml": netplan("10.0.0.23/24"),
        "k3s/a.yaml": "node-ip: 10.0.0.21\ncluster-init: true\n",
        "k3s/b.yaml": "node-ip: 10.0.0.22\nserver: https://10.0.0.21:6443\n",
        "k3s/c.yaml": "node-ip: 10.0.0.23\nserver: https://10.0.0.21:6443\n",
        gw: "auto lan\niface lan inet static\n  address 10.0.0.1/24\n",
        "change.yaml": `version: 1\nchanges: [${RENUMBER}]\n`,
      });
      if (typeof planned === "string") throw new Error(planned);
      expect(planned.outcome).toMatchObject({ kind: "proved" });
      const steps = planned.file?.phases.flatMap((phase) => phase.steps) ?? [];
      const commands = steps.flatMap(({ operations }) => operations.map(({ command }) => command)).join("\n");
      expect(commands).toContain("ip addr del 10.0.0.64/24 dev e0 && ip addr add 10.0.0.64/24");
      expect(commands).not.toMatch(/ip route \w+ (?:local|broadcast)/);
    },
  );
});

describe("A DHCP client under NetworkManager", () => {
  function outcomeOf(changes: string): unknown {
    const files = {
      "pointsman.yaml": `version: 1
name: site
hosts:
  a: { os: debian, configuration: [{ networkmanager: a.nmconnection }] }
  gw: ${ROUTER}
segments: { lan: { ports: [{ host: a, link: e0 }, { host: gw, link: lan }] } }
`,
      "a.nmconnection":
        "[connection]\nid=a\ntype=ethernet\ninterface-name=e0\n[ipv4]\nmethod=auto\n[ipv6]\nmethod=disabled\n",
      gw: "auto lan\niface lan inet static\n  address 10.0.0.1/24\n",
      "change.yaml": `version: 1\nchanges: [${changes}]\n`,
      ...stateFiles({
        a: {
          links: { e0: { on: "lan", addresses: ["10.0.0.24/24"] } },
          routes: ["default via 10.0.0.1 dev e0 proto dhcp src 10.0.0.24 metric 100"],
        },
        gw: { links: { lan: { on: "lan", addresses: ["10.0.0.1/24"] } }, sysctls: { ip_forward: 1 } },
      }),
    };
    return withFiles(files, (folder) => {
      const fleet = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null } as const;
      const planned = planChange({
        from: { kind: "live", directory: join(folder, "state"), fleet },
        change: join(folder, "change.yaml"),
        names: { from: ".", to: "change.yaml" },
        strategy: "auto",
        version: "0",
      });
      return need(planned).plan?.outcome;
    });
  }

  it("gets its lease as a static address, although the gateway keeps its metric", () => {
    expect(outcomeOf("{ hosts: a, dhcp: false }")).toMatchObject({ kind: "guarded" });
  });

  it("needs that as a run of its own before a renumbering, and the refusal gives the entry", () => {
    expect(outcomeOf(`{ hosts: a, dhcp: false }, ${RENUMBER}`)).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("`{ hosts: [a], dhcp: false }`"),
      broken: [],
    });
  });
});

it("a leased /32 is made static with the routes of its lease", () => {
  const planned = planLiveChange({
    "pointsman.yaml": `version: 1
name: site
hosts:
  a: { os: ubuntu, configuration: [{ netplan: a.yaml }] }
  gw: ${ROUTER}
segments: { lan: { ports: [{ host: a, link: e0 }, { host: gw, link: lan }] } }
`,
    "a.yaml": "network:\n  version: 2\n  ethernets:\n    e0:\n      dhcp4: true\n",
    gw: "auto lan\niface lan inet static\n  address 10.0.0.1/16\n",
    "change.yaml": "version: 1\nchanges: [{ hosts: a, dhcp: false }]\n",
    ...stateFiles({
      a: {
        links: { e0: { on: "lan", addresses: ["10.0.0.2/32"] } },
        routes: [
          "10.0.0.1/32 dev e0 proto dhcp scope link src 10.0.0.2 metric 100",
          "10.0.0.0/16 via 10.0.0.1 dev e0 proto dhcp src 10.0.0.2 metric 100",
        ],
      },
      gw: { links: { lan: { on: "lan", addresses: ["10.0.0.1/16"] } }, sysctls: { ip_forward: 1 } },
    }),
  });
  expect(planned).toMatchObject({ outcome: { kind: "guarded" } });
});

it("a new peer of a bridged VXLAN gets the entry that floods, not one for the bridge's address", () => {
  const interfaces = (peers: readonly string[]): string => `auto e0
iface e0 inet static
  address 10.0.0.11/24
auto vx
iface vx
  vxlan-id 7
${peers.map((peer) => `  vxlan_remoteip ${peer}\n`).join("")}auto zone
iface zone
  bridge_ports vx
`;
  const files = {
    "pointsman.yaml": `version: 1
name: site
hosts: { a: { os: proxmox, configuration: [{ ifupdown: interfaces }] } }
segments: { lan: { ports: [{ host: a, link: e0 }] } }
`,
    "was/interfaces": interfaces(["10.0.0.12"]),
    "is/interfaces": interfaces(["10.0.0.12", "10.0.0.13"]),
  };
  const open = (folder: string, tree: string) =>
    need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }));
  const booted = withFiles(files, (folder) => renderSnapshot(open(folder, "was").snapshot));
  // A real bridge has the random address of its tunnel.
  const state = [...booted].map(([path, text]) => [
    `state/${path}`,
    path.endsWith("addr.json") ? text.replaceAll("00:00:00:00:00:00", "aa:55:79:31:7e:7a") : text,
  ]);
  const { after } = withFiles({ ...files, ...Object.fromEntries(state) }, (folder) =>
    need(changeLive(join(folder, "state"), changeBetween(open(folder, "was"), open(folder, "is")))),
  );
  const host = after.snapshot.hosts.get(hostId("a"));
  expect(host?.links.find(({ name }) => name === "zone")?.mac).toBe("aa:55:79:31:7e:7a");
  expect(host?.fdb.map(({ mac }) => mac)).toEqual(["00:00:00:00:00:00", "00:00:00:00:00:00"]);
});

describe("A guest without stated routes", () => {
  function kindOf(entry: string, guest = "links: { lan: [10.0.0.101/24] }, forwards: false"): unknown {
    const planned = planChangeFile({
      "pointsman.yaml": `version: 1
name: site
hosts:
  pve: { os: proxmox, configuration: [{ ifupdown: pve }] }
  gw: ${ROUTER}
  desk: { configuration: [{ ifupdown: desk }] }
  guest: { device: { ${guest} } }
segments:
  lan: { ports: [{ host: pve, link: e0 }, { host: gw, link: lan }, { host: guest, link: lan }] }
  office: { ports: [{ host: gw, link: office }, { host: desk, link: e0 }] }
`,
      pve: "auto vmbr0\niface vmbr0 inet static\n  address 10.0.0.2/24\n  gateway 10.0.0.1\n  bridge-ports e0 e1\n",
      gw: "auto lan\niface lan inet static\n  address 10.0.0.1/24\nauto office\niface office inet static\n  address 10.1.0.1/24\n",
      desk: "auto e0\niface e0 inet static\n  address 10.1.0.2/24\n  gateway 10.1.0.1\n",
      "change.yaml": `version: 1\nchanges: [{ ${entry} }]\n`,
    });
    return typeof planned === "string" ? planned : planned.outcome.kind;
  }

  const VLAN_AWARE = "hosts: pve, bridge: { name: vmbr0, vlanAware: true }";

  it("does not keep a bridge from being changed in place", () => {
    expect(kindOf(VLAN_AWARE)).toBe("proved");
  });

  it("does not keep its possible gateway from getting a second address", () => {
    expect(kindOf("hosts: gw, link: lan, addresses: { add: [10.0.0.3/24] }")).toBe("proved");
  });

  it("leaves a change unproved that takes an address from its possible gateway", () => {
    const moved = "hosts: gw, link: lan, addresses: { add: [10.0.0.3/24], remove: [10.0.0.1/24] }";
    expect(kindOf(`${moved} }, { hosts: pve, gateway: 10.0.0.3`)).not.toBe("proved");
  });

  it("leaves it unproved if it has a second interface to answer by", () => {
    expect(kindOf(VLAN_AWARE, "links: { lan: [10.0.0.101/24], wan: [] }, forwards: false")).toBe("guarded");
  });
});

describe("A router with the `ip` of busybox", () => {
  const BRIDGE = "device type=bridge name=br-lan ports=lan1";
  const LAN = "interface lan device=br-lan proto=static ipaddr=10.0.0.1/24";

  function planTo(sections: readonly string[], guarded: boolean): PlanResult {
    const files = {
      "pointsman.yaml": `version: 1
name: site
hosts: { gw: { role: router, os: openwrt, configuration: [{ uci: gw/etc/config/network }] } }
segments: { lan: { ports: [{ host: gw, link: lan1 }] } }
`,
      "was/gw/etc/config/network": uci(BRIDGE, LAN),
      "is/gw/etc/config/network": uci(...sections),
    };
    return withFiles(files, (folder) => {
      const open = (tree: string) =>
        need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }));
      const withBusybox = (tree: string) => {
        const network = open(tree);
        const snapshot = mapHosts(network.snapshot, (host) => ({ ...host, hasGuessedProtocols: true }));
        return { kind: "open", network: { ...network, snapshot } } as const;
      };
      const choices = { strategy: "auto", guarded, version: "0" } as const;
      return need(
        plan({
          from: withBusybox("was"),
          to: withBusybox("is"),
          names: { from: "was", to: "is" },
          ...choices,
        }),
      );
    });
  }

  it.each([
    ["a bridge option", [`${BRIDGE} igmp_snooping=1`, LAN]],
    ["an inverted rule", [BRIDGE, LAN, "rule src=10.0.0.0/24 invert=1 lookup=7 priority=9"]],
  ])("is told to get iproute2 for %s, or is reloaded if guarding is allowed", (_, sections) => {
    const plain = planTo(sections, false);
    expect(plain.outcome.kind).toBe("proved");
    expect(plain.caveats.map(({ message }) => message).join()).toContain("ip-full");
    expect(planTo(sections, true).outcome.kind).toBe("guarded");
  });

  it("keeps its proof for a command that it can run", () => {
    const planned = planTo([BRIDGE, LAN, "route interface=lan target=10.9.0.0/16 gateway=10.0.0.9"], true);
    expect(planned.outcome.kind).toBe("proved");
    expect(planned.caveats.map(({ message }) => message).join()).not.toContain("ip-full");
  });
});
