import { describe, expect, it } from "vitest";
import { planChangeFile, planLiveChange } from "../builders/plan-change-file.js";
import type { Files } from "../builders/plan-files.js";

type Routes = readonly (readonly [to: string, via: string])[];

const FORMATS = {
  netplan: {
    at: "/etc/netplan/50-lan.yaml",
    render: (address: string, routes: Routes) =>
      `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [${address}]\n      routes:\n${routes.map(([to, via]) => `        - { to: ${to}, via: ${via} }\n`).join("")}`,
  },
  networkd: {
    at: "/etc/systemd/network/lan.network",
    render: (address: string, routes: Routes) =>
      `[Match]\nName=eth0\n[Network]\nAddress=${address}\n${routes.map(([to, via]) => `[Route]\nDestination=${to}\nGateway=${via}\n`).join("")}`,
  },
  ifupdown: {
    at: "/etc/network/interfaces",
    render: (address: string, routes: Routes) =>
      `auto eth0\niface eth0 inet static\n  address ${address}\n${routes.map(([to, via]) => `  up ip route add ${to} via ${via} dev eth0\n`).join("")}`,
  },
  networkmanager: {
    at: "/etc/NetworkManager/system-connections/lan.nmconnection",
    render: (address: string, routes: Routes) =>
      `[connection]\nid=lan\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=${address}\n${routes.map(([to, via], index) => `route${index + 1}=${to},${via}\n`).join("")}`,
  },
};

const NODES = [1, 2, 3];
const TO_PODS: Routes = NODES.map((node) => [`10.244.${node}.0/24`, `10.10.0.1${node}`]);

/** Three nodes and their router, each with a static route to the pods of every other node. */
function cluster(
  change: string,
  format: keyof typeof FORMATS = "netplan",
  kind = "distribution: kubeadm",
): Files {
  const { at, render } = FORMATS[format];
  const routesOf = (node: number): Routes => [["0.0.0.0/0", "10.10.0.1"], ...TO_PODS.toSpliced(node - 1, 1)];
  return {
    "pointsman.yaml": `version: 1
name: routed
hosts:
${NODES.map((node) => `  n${node}: { role: node, os: debian, configuration: [{ ${format}: n${node}${at}, at: ${at} }] }`).join("\n")}
  gw: { role: router, os: debian, configuration: [{ netplan: gw.yaml, at: /etc/netplan/gw.yaml }], sysctls: { net.ipv4.ip_forward: 1 } }
segments:
  lan: { ports: [${["n1", "n2", "n3", "gw"].map((host) => `{ host: ${host}, link: eth0 }`)}] }
clusters:
  k: { ${kind}, servers: [n1], agents: [n2, n3], podCidr: 10.244.0.0/16 }
`,
    "gw.yaml": FORMATS.netplan.render("10.10.0.1/24, 10.20.0.1/24", TO_PODS),
    "change.yaml": `version: 1\nchanges:\n  - ${change}\n`,
    ...Object.fromEntries(
      NODES.map((node) => [`n${node}${at}`, render(`10.10.0.1${node}/24`, routesOf(node))]),
    ),
  };
}

type Planned = ReturnType<typeof planChangeFile>;

function commandsOf(planned: Planned): readonly { phase: number; host: string; command: string }[] {
  if (typeof planned === "string") throw new Error(planned);
  const { outcome, file } = planned;
  expect(outcome.kind, "why" in outcome ? outcome.why : "").toBe("proved");
  return (file?.phases ?? []).flatMap(({ steps }, phase) =>
    steps.flatMap(({ host, operations }) => operations.map(({ command }) => ({ phase, host, command }))),
  );
}

/** The hosts that move their route to a node's pods while that node has both addresses. */
function findFollowers(planned: Planned, node: number, address: string): readonly string[] {
  const commands = commandsOf(planned);
  const added = commands.find(({ command }) => command.startsWith(`ip addr add ${address}/`));
  const removed = commands.findLast(({ command }) => command.startsWith(`ip addr del 10.10.0.1${node}/`));
  return commands
    .filter(({ command }) => command.includes(`10.244.${node}.0/24 via ${address} `))
    .filter(({ phase }) => added && removed && added.phase < phase && phase < removed.phase)
    .map(({ host }) => host)
    .sort();
}

const SUBNET = "{ hosts: role=node, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.1 }";

describe.each([
  ["files", planChangeFile],
  ["live state", planLiveChange],
])("Static routes to pods, planned from %s,", (_, plan) => {
  it.each(["netplan", "networkd", "ifupdown", "networkmanager"] as const)(
    "move with the subnet in %s",
    (format) => {
      const planned = plan(cluster(SUBNET, format));
      expect(findFollowers(planned, 1, "10.20.0.11")).toEqual(["gw", "n2", "n3"]);
      expect(findFollowers(planned, 3, "10.20.0.13")).toEqual(["gw", "n1", "n2"]);
    },
  );

  it.each([
    [1, "distribution: kubeadm"],
    [2, "distribution: kubeadm"],
    [2, "distribution: k3s, backend: none"],
  ])("follow node %i alone with %s", (node, kind) => {
    const planned = plan(cluster(`renumber: { n${node}: 10.10.0.50 }`, "netplan", kind));
    expect(findFollowers(planned, node, "10.10.0.50")).toEqual(["gw", `n${3 - node}`, "n3"]);
  });

  it("cannot be removed while pods need them", () => {
    const change = "{ hosts: n1, routes: { remove: [{ to: 10.244.2.0/24 }] } }";
    const router = FORMATS.netplan.render("10.10.0.1/24", TO_PODS.slice(0, 1));
    expect(plan({ ...cluster(change), "gw.yaml": router })).toMatchObject({ outcome: { kind: "refused" } });
  });

  it("are added by a command, without a restart", () => {
    const planned = plan(cluster("{ hosts: n1, routes: { add: [{ to: 10.244.9.0/24, via: 10.10.0.12 }] } }"));
    expect(commandsOf(planned).map(({ command }) => command)).toEqual([
      "ip route add 10.244.9.0/24 via 10.10.0.12 dev eth0 proto static",
    ]);
  });
});
