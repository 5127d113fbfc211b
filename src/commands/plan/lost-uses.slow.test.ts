import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { renderPlanVerdict } from "#output/results/index.js";
import { listLostUses } from "#plan/file/index.js";
import { eth0, planSite, type Site } from "../../../test/builders/loss-site.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { findDoubts } from "./find-doubts.js";

const bridge = (address: string, more = ""): string =>
  `auto br1;iface br1 inet static;address ${address};bridge-ports none;${more}`;
const route = (text: string): string => `up ip route add ${text};`;
const trunk = (vlans: string): string =>
  `iface eth0 inet manual;auto br0;iface br0 inet static;address 10.0.0.N/24;gateway 10.0.0.1;bridge-ports eth0;bridge-vlan-aware yes;bridge-vids ${vlans}`;
const vlan = (id: number): string => `auto lab;iface lab inet manual;vlan-raw-device eth0;vlan-id ${id};`;
const spare = (address: string): string => eth0(`iface eth0 inet static;address ${address}`);
const jumbo = (mtu: number): string =>
  `auto eth1;iface eth1 inet manual;mtu ${mtu};auto br1;iface br1 inet manual;bridge-ports eth1;mtu ${mtu}`;
const LEASED = "auto eth1;iface eth1 inet dhcp;metric 900";

function planWith(path: string, text: string, before: string, after: string): PlanResult {
  return planSite(before, after, { files: [{ [path]: text }] });
}

function verdictOf({ file }: PlanResult): readonly string[] {
  if (file === null) throw new Error("expected a plan");
  return renderPlanVerdict(file).split("\n");
}

interface Pair {
  readonly path: string;
  readonly text: string;
  readonly now?: string;
  readonly harmful: string;
  readonly harmless: string;
  /** The effect and the name of the use. */
  readonly lost: string;
}

const PAIRS: Readonly<Record<string, Pair>> = {
  "a bridge covers an NFS server": {
    path: "a/etc/fstab",
    text: "10.60.0.10:/data /data nfs defaults 0 0\n",
    harmful: eth0(bridge("10.60.0.1/24")),
    harmless: eth0(bridge("10.61.0.1/24")),
    lost: "cuts-off a-to-10.60.0.10",
  },
  "a route without a next hop covers a time server": {
    path: "a/etc/chrony.conf",
    text: "server 10.0.3.5\n",
    harmful: eth0(route("10.0.3.0/24 dev eth0")),
    harmless: eth0(route("10.0.2.0/24 dev eth0")),
    lost: "cuts-off a-to-10.0.3.5",
  },
  "a black hole covers the clients of an export": {
    path: "a/etc/exports",
    text: "/srv 10.70.0.0/24(rw)\n",
    harmful: eth0(route("blackhole 10.70.0.0/16")),
    harmless: eth0(route("blackhole 10.71.0.0/16")),
    lost: "cuts-off a-10.70.0.0/24",
  },
  "a black hole covers the first half of the clients of an export": {
    path: "a/etc/exports",
    text: "/srv 10.70.0.0/24(rw)\n",
    harmful: eth0(route("blackhole 10.70.0.0/25")),
    harmless: eth0(route("blackhole 10.70.1.0/25")),
    lost: "cuts-off a-10.70.0.0/25",
  },
  "a host with a lease on another link takes a server's address": {
    path: "b/etc/fstab",
    text: "10.0.0.61:/data /data nfs defaults 0 0\n",
    now: eth0(LEASED),
    harmful: `${spare("10.0.0.61/24")};${LEASED}`,
    harmless: `${spare("10.0.0.62/24")};${LEASED}`,
    lost: "takes-over 10.0.0.61",
  },
  "a host loses a machine that another host has a DNS record for": {
    path: "b/etc/pihole/custom.list",
    text: "10.80.0.7 wiki.lan\n",
    harmful: eth0(bridge("10.80.0.1/24")),
    harmless: eth0(bridge("10.81.0.1/24")),
    lost: "cuts-off any-to-10.80.0.7",
  },
  "a host takes the address of another's guest": {
    path: "b/etc/pve/lxc/101.conf",
    text: "net0: name=eth0,bridge=vmbr0,ip=10.0.0.61/24\n",
    harmful: spare("10.0.0.61/24"),
    harmless: spare("10.0.0.62/24"),
    lost: "takes-over 10.0.0.61",
  },
  "a route covers a part of Docker's network": {
    path: "a/etc/docker/daemon.json",
    text: '{ "bip": "10.50.0.1/20" }\n',
    harmful: eth0(route("10.50.1.0/24 via 10.0.0.2")),
    harmless: eth0(route("10.50.0.0/16 via 10.0.0.2")),
    lost: "cuts-off a-10.50.0.0/20",
  },
  "a route covers a part of a Compose network": {
    path: "a/opt/shop/compose.yml",
    text: "networks:\n  shop:\n    ipam:\n      config:\n        - subnet: 10.50.0.0/20\n",
    harmful: eth0(route("10.50.1.0/24 via 10.0.0.2")),
    harmless: eth0(route("10.50.16.0/24 via 10.0.0.2")),
    lost: "cuts-off a-10.50.0.0/20",
  },
  "a route pulls addresses out of a tunnel": {
    path: "a/etc/wireguard/wg0.conf",
    text: "[Interface]\nAddress = 10.8.0.2/24\n[Peer]\nAllowedIPs = 10.8.0.0/24, 10.70.0.0/16\n",
    harmful: eth0(route("10.70.5.0/24 via 10.0.0.1")),
    harmless: eth0(route("10.71.5.0/24 via 10.0.0.1")),
    lost: "cuts-off a-10.70.0.0/16",
  },
  "a host takes the address of a Service": {
    path: "b/var/lib/rancher/k3s/server/manifests/ingress.yaml",
    text: "kind: Service\nspec:\n  loadBalancerIP: 10.0.0.200\n",
    harmful: spare("10.0.0.200/24"),
    harmless: spare("10.0.0.201/24"),
    lost: "takes-over 10.0.0.200",
  },
  "a trunk loses the VLAN of a guest": {
    path: "a/etc/pve/qemu-server/101.conf",
    text: "net0: virtio=BC:24:11:00:01:01,bridge=br0,trunks=20;30\n",
    now: trunk("20 30"),
    harmful: trunk("20"),
    harmless: trunk("20 30 40"),
    lost: "cuts-off a-br0.30",
  },
  "a bridge's MTU falls below that of a guest": {
    path: "a/etc/pve/lxc/141.conf",
    text: "net0: name=eth0,bridge=br1,mtu=4000,type=veth\n",
    now: eth0(jumbo(9000)),
    harmful: eth0(jumbo(1500)),
    harmless: eth0(jumbo(4000)),
    lost: "cuts-off a-141-br1-mtu",
  },
  "the parent of macvlans is recreated": {
    path: "a/etc/libvirt/qemu/camera.xml",
    text: "<interface type='direct'><source dev='lab' mode='bridge'/></interface>\n",
    now: eth0(vlan(20)),
    harmful: eth0(vlan(200)),
    harmless: eth0(`${vlan(20)}auto eth0.30;iface eth0.30 inet manual`),
    lost: "cuts-off lab",
  },
  "an address that a mount names is removed": {
    path: "b/etc/fstab",
    text: "10.0.0.61:/data /data nfs defaults 0 0\n",
    now: eth0("iface eth0 inet static;address 10.0.0.61/24;iface eth0 inet static;address 10.0.0.62/24"),
    harmful: spare("10.0.0.62/24"),
    harmless: spare("10.0.0.61/24"),
    lost: "cuts-off 10.0.0.61",
  },
};

describe.each(Object.entries(PAIRS))("If %s,", (_, { path, text, now = eth0(), harmful, harmless, lost }) => {
  it("the change is refused by that name, and with the file", () => {
    const result = planSite(now, harmful, { files: [{ [path]: text }], accepted: [] });
    expect(listLostUses(result).map(({ effect, name }) => `${effect} ${name}`)).toEqual([lost]);
    expect(result).toMatchObject({
      file: null,
      objections: [{ name: lost.split(" ")[1], why: expect.stringContaining(`${path}:`), isWaivable: true }],
    });
  });

  it("`--strict` passes with the name that it printed, and the verdict says so", () => {
    const name = lost.split(" ")[1] ?? "";
    const result = planSite(now, harmful, { files: [{ [path]: text }], accepted: [name] });
    expect(findDoubts(result)).toEqual([]);
    expect(verdictOf(result)[1]).toMatch(/^Accepted: (?:cuts off|takes over) /);
    expect(result.file?.waived?.map((each) => each.name)).toEqual([name]);
  });

  it("a similar change that spares it passes", () => {
    const result = planWith(path, text, now, harmless);
    expect(result.file?.lostUses).toBeUndefined();
    expect(findDoubts(result)).toEqual([]);
  });
});

describe("An address in a file is not harmed", () => {
  it.each<[string, string, Site]>([
    [
      "if only another host needs it",
      eth0(bridge("10.60.0.1/24")),
      { files: [{ "b/etc/fstab": "10.60.0.10:/a /a nfs\n" }] },
    ],
    [
      "if the file keeps it out",
      eth0(bridge("10.60.0.1/24")),
      { files: [{ "a/etc/hosts.deny": "ALL: 10.60.0.10\n" }] },
    ],
    [
      "if an export is prepared for it",
      spare("10.0.0.61/24"),
      { files: [{ "b/etc/exports": "/a 10.0.0.61(rw)\n" }] },
    ],
    [
      "if the change deletes its line",
      eth0(bridge("10.60.0.1/24")),
      { files: [{ "a/etc/hosts": "10.60.0.10 nas\n" }, { "a/etc/hosts": "10.61.0.10 nas\n" }] },
    ],
    [
      "if an invariant frees it",
      eth0(bridge("10.60.0.1/24")),
      {
        files: [{ "a/etc/fstab": "10.60.0.10:/a /a nfs\n" }],
        fleet: "invariants: [{ flow: { from: a, to: 10.60.0.10/32 }, expect: free, why: gone }]",
      },
    ],
  ])("%s", (_, after, site) => {
    const { file } = planSite(eth0(), after, site);
    expect(file).not.toBeNull();
    expect(file?.lostUses).toBeUndefined();
  });
});

it.each([
  ["10.60.0.0/24", /^Not covered: `10.60.0.10` .*, which may be cut off/],
  ["10.61.0.0/24", /^(?!.*cut off)/],
])(
  "A route to %s through an unknown router, beside a mount, gives %s, and stops no run",
  (network, verdict) => {
    const result = planWith(
      "a/etc/fstab",
      "10.60.0.10:/a /a nfs\n",
      eth0(),
      eth0(route(`${network} via 10.0.0.9`)),
    );
    expect(verdictOf(result)[1]).toMatch(verdict);
    expect(result.file?.lostUses?.filter(({ test }) => test !== undefined) ?? []).toEqual([]);
  },
);

it.each([
  [8080, ["10.0.0.11"]],
  [9090, undefined],
])("Closing port %i of a proxy's backend cuts off %j", (port, lost) => {
  const rules = ["", `chain in { type filter hook input priority 0; tcp dport ${port} drop; }`] as const;
  const files = [{ "b/etc/haproxy/haproxy.cfg": "server web 10.0.0.11:8080 check\n" }] as const;
  const { file } = planSite(eth0(), eth0(), { rules, files });
  expect(file?.result).toBe("guarded");
  expect(file?.lostUses?.map(({ what }) => what)).toEqual(lost);
});

it.each([
  ["10.0.0.11(rw)", ["`a` from `b`, which admits its old source address `10.0.0.11`"]],
  ["10.0.0.11(rw) 10.0.0.61(rw)", undefined],
])("A new source address, beside an export to %s, cuts off %j", (clients, lost) => {
  const after = eth0("iface eth0 inet static;address 10.0.0.N/24", "10.0.0.61/24");
  const { file } = planWith("b/etc/exports", `/srv ${clients}\n`, eth0(), after);
  expect(file?.result).toBe("proved");
  expect(file?.lostUses?.map(({ what }) => what)).toEqual(lost);
});

it("A machine is harmed as a whole if its ports fare differently, but none is kept", () => {
  const rules = [
    'chain out { type filter hook output priority 0; oifname "eth1" udp dport 514 drop; }',
  ] as const;
  const side = "auto eth1;iface eth1 inet static;address 10.9.0.N/24;";
  const files = [{ "a/etc/fstab": "10.60.0.10:/a /a nfs\n" }] as const;
  const { file } = planSite(eth0(side), eth0(side + route("10.60.0.0/24 via 10.9.0.1")), { rules, files });
  expect(file?.lostUses).toMatchObject([{ name: "a-to-10.60.0.10", effect: "may-cut-off" }]);
});

it.each([
  ["eth0 eth1", "eth0", ["10.0.0.70"]],
  ["eth0", "eth0 eth1", undefined],
])("A bridge whose ports go from `%s` to `%s` may cut off %j", (now, then, lost) => {
  const ports = (names: string): string =>
    `iface eth0 inet manual;iface eth1 inet manual;auto br0;iface br0 inet static;address 10.0.0.N/24;gateway 10.0.0.1;hwaddress 52:54:00:00:00:N;bridge-ports ${names}`;
  const { file } = planWith("a/etc/fstab", "10.0.0.70:/a /a nfs\n", ports(now), ports(then));
  expect(file?.result).toBe("proved");
  expect(file?.lostUses?.map(({ what }) => what)).toEqual(lost);
});

it.each([
  ["20", [{ name: "a-br0.30", place: expect.stringContaining("101.conf") }]],
  ["30", []],
])("A trunk that keeps only VLAN %s of two names a guest with tag 30 only if it is lost", (kept, lost) => {
  const guest = "net0: virtio=BC:24:11:00:01:01,bridge=br0,tag=30\n";
  const { file } = planWith("a/etc/pve/qemu-server/101.conf", guest, trunk("20 30"), trunk(kept));
  expect(file?.result).toBe("proved");
  expect(file?.lostUses ?? []).toMatchObject(lost);
});

it.each([
  ["gets another id", vlan(200), [{ name: "lab", place: expect.stringContaining("multus.yaml") }]],
  ["stays beside a new one", `${vlan(20)}auto eth0.30;iface eth0.30 inet manual`, []],
])("A Multus network is cut off only if its VLAN is recreated: the VLAN %s", (_, after, lost) => {
  const text = `kind: NetworkAttachmentDefinition\nspec:\n  config: '{ "type": "macvlan", "master": "lab" }'\n`;
  const { file } = planSite(eth0(vlan(20)), eth0(after), {
    fleet: "clusters: { c: { servers: [a] } }",
    files: [{ "manifests/multus.yaml": text }],
  });
  expect(file?.result).toBe("proved");
  expect(file?.lostUses ?? []).toMatchObject(lost);
});

it("Of thousands of named machines, the one that is lost is found", () => {
  const lines = Array.from({ length: 5000 }, (_, at) => `10.${100 + (at >> 8)}.0.${at % 256} m${at}\n`);
  const { file } = planWith("a/etc/hosts", lines.join(""), eth0(), eth0(route("blackhole 10.110.0.77/32")));
  expect(file?.lostUses?.map(({ what }) => what)).toEqual(["10.110.0.77"]);
});

describe("A range that nothing is known to use", () => {
  it.each([
    ["public", eth0(), eth0(route("172.0.0.0/11 dev eth0")), "172.0.0.0/11"],
    ["public by a typo", eth0(), eth0(bridge("192.169.0.1/24")), "192.169.0.0/24"],
  ])("is named in the second line if it is %s", (_, before, after, range) => {
    const result = planSite(before, after);
    expect(verdictOf(result).slice(0, 2)).toEqual([
      expect.stringMatching(/^Proved: /),
      `No longer reachable: \`${range}\` from \`a\`.`,
    ]);
    expect(result.file?.notCovered).toEqual([`traffic to \`${range}\``]);
    expect(findDoubts(result)).toHaveLength(1);
  });

  it.each([
    ["private", eth0(bridge("192.168.7.1/24"))],
    ["a public subnet on the host's own wire", spare("93.184.216.10/28")],
  ])("is no loss if it is %s", (_, after) => {
    const result = planSite(eth0(), after);
    expect(verdictOf(result)[1]).toMatch(/^All traffic that works now/);
    expect(findDoubts(result)).toEqual([]);
  });
});

describe("A connection", () => {
  const refusalOf = ({ outcome }: PlanResult) =>
    outcome.kind === "refused" ? outcome.broken.map(({ to }) => to) : [];

  it("keeps the address that its client dials from being removed, but not from moving", () => {
    const site = { connections: ["10.20.0.5 10.0.0.61 445"] };
    expect(refusalOf(planSite(spare("10.0.0.61/24"), eth0(), site))).toEqual(["10.20.0.5"]);
    expect(planSite(spare("10.0.0.61/24"), spare("10.0.0.62/24"), site).outcome.kind).toBe("proved");
  });

  it("is protected although the model lacks the router's route for it", () => {
    const now = eth0(route("10.0.1.0/24 via 10.0.0.2"));
    const site = { connections: ["10.0.0.11 10.0.1.5 2049"] };
    expect(refusalOf(planSite(now, eth0("", "10.0.0.N/23"), site))).toEqual(["10.0.1.5"]);
    expect(planSite(now, `${now}${bridge("10.9.0.1/24")}`, site).outcome.kind).toBe("proved");
  });
});

it.each([
  ["", true],
  ["autoconf 1", false],
])("A static IPv6 address with `%s` ends advertised addresses: %s", (option, ends) => {
  const result = planSite(eth0(), eth0(`iface eth0 inet6 static;address fd12::N/64;${option}`));
  expect(findDoubts(result).length > 0).toBe(ends);
});

it.each([
  ["n1", ["n1.lan"]],
  ["n2", undefined],
])("If %s moves, the names by which nodes join that are cut off are %j", (moved, names) => {
  const side = (tree: string, last: (host: string) => string) =>
    ["n1", "n2"].flatMap((host) => [
      [
        `${tree}/${host}.network`,
        `[Match]\nName=eth0\n[Network]\nAddress=10.0.0.${last(host)}/24\nGateway=10.0.0.254\n`,
      ],
      [`${tree}/${host}.yaml`, host === "n1" ? "cluster-init: true\n" : "server: https://n1.lan:6443\n"],
    ]);
  const entry = (host: string): string =>
    `${host}: { role: node, os: debian, configuration: [{ networkd: ${host}.network }, { k3s: ${host}.yaml }] }`;
  const { file } = planFiles({
    "pointsman.yaml": `version: 1\nname: t\nhosts: { ${entry("n1")}, ${entry("n2")} }\nsegments: { lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }] } }\nclusters: { c: { servers: [n1], agents: [n2] } }\n`,
    ...Object.fromEntries([
      ...side("before", (host) => host.slice(1)),
      ...side("after", (host) => (host === moved ? "9" : host.slice(1))),
    ]),
  });
  expect(file).not.toBeNull();
  expect(file?.lostUses?.map(({ what }) => what)).toEqual(names);
});
