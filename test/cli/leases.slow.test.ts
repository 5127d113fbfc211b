import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { wrapped } from "../builders/wrapped.js";
import { type Answer, runHere } from "./in-process.js";

const root = mkdtempSync(join(tmpdir(), "pointsman-leases-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

type Files = Readonly<Record<string, string>>;

function save(files: Files): string {
  const folder = mkdtempSync(join(root, "case-"));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const run = (folder: string, line: string): Promise<Answer> =>
  runHere(folder, [...line.split(" "), "--fleet", "pointsman.yaml"]);

async function verdicts(folder: string, ...flows: readonly string[]): Promise<readonly string[]> {
  const all: string[] = [];
  for (const flow of flows) {
    const { stdout, stderr } = await run(folder, `trace ${flow} --json`);
    all.push(/"verdict": ?"([\w-]+)"/.exec(stdout)?.[1] ?? stderr);
  }
  return all;
}

const stanza = (link: string, method: string, ...lines: readonly string[]): string =>
  `auto ${link}\niface ${link} inet ${method}\n${lines.map((line) => `  ${line}\n`).join("")}`;

/** `r` has the LAN of `b` on `eth0`, and asks for an address on `eth1`. */
function home(entry: string, files: Files, more = ""): Files {
  return {
    "pointsman.yaml": `version: 1
name: home
hosts:
  r: { role: router, configuration: [{ ${entry} }], sysctls: { net.ipv4.ip_forward: 1, net.ipv4.conf.all.rp_filter: 2 } }
  b: { role: node, configuration: [{ ifupdown: b }] }
  c: { role: other, configuration: [{ ifupdown: c }] }
segments:
  lan: { ports: [{ host: r, link: eth0 }, { host: b, link: eth0 }] }
${more}`,
    b: stanza("eth0", "static", "address 10.0.0.2/24", "gateway 10.0.0.1"),
    c: stanza("eth0", "static", "address 10.9.0.3/24"),
    ...files,
  };
}

const LAN = stanza("eth0", "static", "address 10.0.0.1/24");
const UCI_LAN =
  "config interface lan\n option device eth0\n option proto static\n option ipaddr 10.0.0.1/24\n";
const UPLINKS: readonly (readonly [string, string, Files])[] = [
  ["ifupdown", "ifupdown: r", { r: LAN + stanza("eth1", "dhcp") }],
  [
    "UCI",
    "uci: r/network",
    { "r/network": `${UCI_LAN}config interface wan\n option device eth1\n option proto dhcp\n` },
  ],
  [
    "UCI with PPPoE",
    "uci: r/network",
    { "r/network": `${UCI_LAN}config interface wan\n option device eth1\n option proto pppoe\n` },
  ],
  [
    "netplan",
    "netplan: r.yaml",
    {
      "r.yaml":
        "network: { version: 2, ethernets: { eth0: { addresses: [10.0.0.1/24] }, eth1: { dhcp4: true } } }\n",
    },
  ],
  [
    "networkd",
    "networkd: r",
    {
      "r/lan.network": "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.1/24\n",
      "r/wan.network": "[Match]\nName=eth1\n[Network]\nDHCP=yes\n",
    },
  ],
  [
    "NixOS",
    "nixos: r.nix",
    {
      "r.nix": `{ networking.useDHCP = false; networking.firewall.enable = false; networking.interfaces.eth1.useDHCP = true;
        networking.interfaces.eth0.ipv4.addresses = [{ address = "10.0.0.1"; prefixLength = 24; }]; }`,
    },
  ],
];

describe("An uplink beside a LAN", () => {
  it.each(UPLINKS)("leaves the LAN known in %s", async (_, entry, files) => {
    expect(
      await verdicts(save(home(entry, files)), "b 10.0.0.1", "r 10.0.0.2", "b 192.0.2.1", "r 10.0.0.9"),
    ).toEqual(["delivered", "delivered", "unknown", "lost"]);
  });

  it.each([
    ["pppoe", "eth1"],
    ["pppoe", "eth1.7"],
    ["dhcp", "eth1.7"],
  ])("needs no wiring of the port below %s on %s", async (protocol, device) => {
    const wan = `config interface wan\n option device ${device}\n option proto ${protocol}\n`;
    const lab =
      "config interface lab\n option device eth2\n option proto static\n option ipaddr 10.2.0.1/24\n";
    const { stdout } = await run(save(home("uci: r/network", { "r/network": UCI_LAN + wan + lab })), "check");
    expect(stdout.match(/eth[12] is not a known NIC/g)).toEqual(["eth2 is not a known NIC"]);
  });

  it("needs no wiring, unless no port of the files has any", async () => {
    const checked = async (r: string): Promise<string> =>
      (await run(save(home("ifupdown: r", { r })), "check")).stdout;
    expect(await checked(LAN + stanza("eth1", "dhcp"))).not.toContain("eth1 is not a known NIC");
    expect(await checked(stanza("eth1", "dhcp"))).toContain("eth1 is not a known NIC");
  });

  it("takes precedence over a wider route only for the networks on its wire, in which it may have any free address", async () => {
    const r = `${LAN}  up ip route add blackhole 10.0.0.0/8\n${stanza("eth1", "dhcp")}`;
    const wire = "  wan: { ports: [{ host: r, link: eth1 }, { host: c, link: eth0 }] }\n";
    const folder = save(home("ifupdown: r", { r }, wire));
    expect(await verdicts(folder, "r 10.9.0.3", "r 10.8.0.1", "c 10.9.0.77")).toEqual([
      "unknown",
      "lost",
      "unknown",
    ]);
  });

  it("makes a route via a gateway in its network unknown, not an error", async () => {
    const r = `${LAN}  up ip route add blackhole 10.0.0.0/8\n${stanza("eth1", "dhcp", "up ip route add 10.7.0.0/16 via 192.0.2.1")}`;
    const folder = save(home("ifupdown: r", { r }));
    expect(await verdicts(folder, "r 10.7.0.1")).toEqual(["unknown"]);
    expect((await run(folder, "check --json")).stdout).not.toContain("The kernel will reject");
  });

  it.each([
    [50, "lost"],
    [200, "unknown"],
  ])("is compared with a default route of metric %i by its own metric", async (metric, verdict) => {
    const yaml = `network: { version: 2, ethernets: { eth1: { dhcp4: true, dhcp4-overrides: { route-metric: 100 } },
      eth0: { addresses: [10.0.0.1/24], routes: [{ to: default, via: 10.0.0.9, metric: ${metric} }] } } }\n`;
    expect(await verdicts(save(home("netplan: r.yaml", { "r.yaml": yaml })), "r 192.0.2.1")).toEqual([
      verdict,
    ]);
  });
});

/** Plans the change from `files` to the same files overlaid with `changed`. */
async function plan(files: Files, changed: Files): Promise<readonly [Answer, Answer]> {
  const to = Object.entries({ ...files, ...changed }).map(([path, text]) => [`to/${path}`, text]);
  const folder = save({ ...files, ...Object.fromEntries(to) });
  return [
    await run(folder, "plan --from . --to to -o plan.json"),
    await runHere(folder, ["prove", "plan.json"]),
  ];
}

describe("A segment that names a link which the files make", () => {
  const address = "address 10.0.0.1/24";
  const wired = (link: string, r: string): Files => {
    const files = home("ifupdown: r", { r });
    const fleet = (files["pointsman.yaml"] ?? "").replace("host: r, link: eth0", `host: r, link: ${link}`);
    return { ...files, "pointsman.yaml": fleet };
  };

  it.each([
    ["br0", stanza("br0", "static", address, "bridge_ports eth0 eth1")],
    ["br0", stanza("br0", "static", address, "bridge_ports none")],
    ["bond0", stanza("bond0", "static", address, "bond-slaves eth0 eth1")],
    ["eth0.5", stanza("eth0.5", "static", address)],
  ])("carries traffic to and from %s", async (link, r) => {
    const folder = save(wired(link, r));
    expect(await verdicts(folder, "b 10.0.0.1", "r 10.0.0.2")).toEqual(["delivered", "delivered"]);
    expect((await run(folder, "check --verbose")).stdout).not.toContain(" at r:");
  });

  it("is proved for a new address, but not for a new port", async () => {
    const files = wired("br0", stanza("br0", "static", address, "bridge_ports eth0 eth1"));
    const said = async (...lines: readonly string[]): Promise<string> => {
      const [planned, proved] = await plan(files, { r: stanza("br0", "static", ...lines) });
      return `${proved.code} ${planned.stdout}${planned.stderr}`;
    };
    expect(await said("address 10.0.0.1/23", "bridge_ports eth0 eth1")).toMatch(/^0 .*Proved/s);
    expect(await said(address, "bridge_ports eth0")).toMatch(wrapped("which of them has the cable"));
  });
});

describe("A plan beside an uplink", () => {
  const files = home("ifupdown: r", { r: LAN + stanza("eth1", "dhcp") });

  it("is proved, and proved again from its file", async () => {
    const [planned, proved] = await plan(files, {
      b: stanza("eth0", "static", "address 10.0.0.2/25", "gateway 10.0.0.1"),
    });
    expect(planned.stdout + planned.stderr).toContain("Proved");
    expect([planned.code, proved.code]).toEqual([0, 0]);
  });

  it("is refused if a host loses its path to it", async () => {
    const [planned] = await plan(files, { b: stanza("eth0", "static", "address 10.0.0.2/24") });
    expect(planned.stdout + planned.stderr).toContain("loses the route");
    expect(planned.code).not.toBe(0);
  });
});

describe("A plan beside a laptop without a reservation", () => {
  const WAN = stanza("eth1", "dhcp");
  const node = (address: string, gateway = "10.0.0.1", ...more: readonly string[]): string =>
    stanza("eth0", "static", `address ${address}`, `gateway ${gateway}`, ...more);
  const bare = home("ifupdown: r", { r: LAN + WAN, c: stanza("eth0", "dhcp") });
  const fleet = (bare["pointsman.yaml"] ?? "").replace("ports: [", "ports: [{ host: c, link: eth0 }, ");
  const files = { ...bare, "pointsman.yaml": fleet };

  it.each([
    ["another network on the router", { r: `${LAN}  up ip addr add 10.5.0.1/24 dev eth0\n${WAN}` }],
    ["a gateway that is no host of the fleet", { b: node("10.0.0.2/24", "10.0.0.254") }],
    ["a shorter prefix", { b: node("10.0.0.2/23") }],
    ["another address on the laptop", { c: stanza("eth0", "dhcp", "up ip addr add 10.5.0.3/24 dev eth0") }],
  ])("proves %s, and says what it left out", async (_, changed) => {
    const [planned, proved] = await plan(files, changed);
    expect(planned.stdout + planned.stderr).toMatch(/Proved.*DHCP lease of `?c\b/s);
    expect([planned.code, proved.code]).toEqual([0, 0]);
  });

  it.each([
    [
      "its router moves",
      { r: stanza("eth0", "static", "address 10.0.0.9/24") + WAN, b: node("10.0.0.2/24", "10.0.0.9") },
      /If c has leased 10.0.0.\d+\/24 with the gateway 10.0.0.1/,
    ],
    [
      "a few addresses of the LAN are cut off",
      { b: node("10.0.0.2/24", "10.0.0.1", "up ip route add blackhole 10.0.0.64/30") },
      /If c has leased 10.0.0.6[4-7]\/24/,
    ],
  ])("is unknown if %s", async (_, changed, said) => {
    const [planned] = await plan(files, changed);
    expect(planned.stdout + planned.stderr).toMatch(said);
    expect(planned.stdout + planned.stderr).not.toContain("Proved");
  });

  it("moves its router once an invariant exempts it", async () => {
    const free = "invariants: [{ flow: { from: c, to: any }, expect: free, why: it renews }]\n";
    const [planned] = await plan(
      { ...files, "pointsman.yaml": fleet + free },
      { r: stanza("eth0", "static", "address 10.0.0.9/24") + WAN, b: node("10.0.0.2/24", "10.0.0.9") },
    );
    expect(planned.stdout + planned.stderr).toContain("Proved");
  });

  it.each([
    ["up ip route add blackhole 10.0.0.64/30", /Unknown: Some traffic/],
    ["up ip route add 10.7.0.0/24 via 10.0.0.1", /^Proved/m],
  ])("is unknown only where it may reach a leased address that flannel uses: `%s`", async (line, said) => {
    const clusters = "clusters: { main: { distribution: k3s, servers: [b], agents: [c] } }\n";
    const [planned] = await plan(
      { ...files, "pointsman.yaml": fleet.replace("role: other", "role: node") + clusters },
      { b: node("10.0.0.2/24", "10.0.0.1", line) },
    );
    expect(planned.stdout + planned.stderr).toMatch(said);
  });
});

describe("A plan for a router with a firewall", () => {
  const zone = (name: string): string =>
    `config zone\n option name ${name}\n list network ${name}\n option input ACCEPT\n option output ACCEPT\n`;
  const zones = `config defaults\n option forward REJECT\n${zone("lan")}${zone("wan")} option masq 1\n`;
  const network = (protocol: string, device = "eth1"): string =>
    `${UCI_LAN}config interface wan\n option device ${device}\n option proto ${protocol}\n`;
  const router = (protocol: string): Files =>
    home("uci: r/network }, { uci: r/firewall", {
      "r/network": network(protocol),
      "r/firewall": `${zones}config rule\n option src lan\n option dest wan\n option src_ip 10.0.0.2\n option proto all\n option target ACCEPT\n`,
    });
  const moved = { b: stanza("eth0", "static", "address 10.0.0.3/24", "gateway 10.0.0.1") };
  const ALTERS = "DHCP lease or its interface on r";
  const GUESTS =
    "config interface guests\n option device eth0.5\n option proto static\n option ipaddr 10.5.0.1/24\n";

  it.each([
    ["lets no other address take the uplink", "dhcp", moved, "The firewall on r drops"],
    ["lets no other address take the dialled line", "pppoe", moved, "The firewall on r drops"],
    [
      "gives the lease another metric",
      "dhcp",
      { "r/network": `${network("dhcp")} option metric 5\n` },
      ALTERS,
    ],
    ["dials on another link", "pppoe", { "r/network": network("pppoe", "eth1.7") }, ALTERS],
    ["gets a VLAN beside the dialled line", "pppoe", { "r/network": network("pppoe") + GUESTS }, "Proved"],
  ])("reports that it %s", async (_, protocol, changed, said) => {
    const [planned] = await plan(router(protocol), changed);
    expect(planned.stdout + planned.stderr).toContain(said);
  });
});

describe("The pods of a node whose address is leased", () => {
  const files = (n: string): Files => ({
    "pointsman.yaml": `version: 1
name: home
hosts:
  b: { role: node, configuration: [{ ifupdown: b }] }
  n: { role: node, configuration: [{ ifupdown: n }] }
segments:
  lan: { ports: [{ host: b, link: eth0 }, { host: n, link: eth0 }] }
clusters:
  main: { distribution: k3s, servers: [b], agents: [n] }
`,
    b: stanza(
      "eth0",
      "static",
      "address 10.0.0.2/24",
      "gateway 10.0.0.1",
      "up ip route add blackhole 10.0.0.0/8",
    ),
    n,
  });

  it("are not known to the other nodes either", async () => {
    expect(await verdicts(save(files(stanza("eth0", "dhcp"))), "b 10.42.1.1")).toEqual(["unknown"]);
  });

  it("are not an error if the link also has a static address", async () => {
    const folder = save(files(stanza("eth0", "dhcp", "up ip addr add 10.0.0.3/24 dev eth0")));
    expect((await run(folder, "check --json")).stdout).not.toContain("has no default route");
  });
});

describe("A reservation", () => {
  const host = (ip: string): string => `config host\n option mac 52:54:00:00:00:02\n option ip ${ip}\n`;
  const POOL = "config dhcp lan\n option interface lan\n option start 50\n option limit 100\n";
  const reserved = (segment: string): Files => ({
    "pointsman.yaml": `version: 1
name: home
hosts:
  r: { role: router, os: openwrt, configuration: [{ uci: r/network }, { uci: r/dhcp }] }
  n: { role: node, configuration: [{ ifupdown: n }], macs: { eth0: "52:54:00:00:00:02" } }
segments:
  lan: { ports: [{ host: r, link: eth0 }${segment}] }
clusters:
  main: { distribution: k3s, servers: [n] }
`,
    "r/network": UCI_LAN,
    "r/dhcp": POOL + host("10.0.0.60"),
    n: stanza("eth0", "dhcp"),
  });
  const files = reserved(", { host: n, link: eth0 }");

  it("gives the address, the mask and the router, also inside the pool", async () => {
    const folder = save(files);
    expect(await verdicts(folder, "r 10.0.0.60", "n 10.0.0.1")).toEqual(["delivered", "delivered"]);
    const { code, stdout } = await run(folder, "check");
    expect([code, stdout.includes("unmodelled")]).toEqual([0, false]);
  });

  it("gives nothing to a host that cannot reach the server, whose pod network is then unknown", async () => {
    const folder = save(reserved(""));
    expect(await verdicts(folder, "n 10.0.0.1")).toEqual(["unknown"]);
    const { code, stdout } = await run(folder, "check");
    expect(stdout).toContain("is unknown: flannel uses");
    expect(code).toBe(0);
  });

  it("is never changed by commands on its host", async () => {
    const [planned] = await plan(files, { "r/dhcp": POOL + host("10.0.0.61") });
    expect(planned.stdout + planned.stderr).toContain("DHCP lease or its interface on n");
    expect(planned.code).not.toBe(0);
  });

  it("protects its routes from commands too", async () => {
    const [planned] = await plan(files, { n: stanza("eth0", "dhcp", "metric 50") });
    expect(planned.stdout + planned.stderr).toContain("DHCP lease or its interface on n");
  });

  it("lets its host have an additional address", async () => {
    const [planned, proved] = await plan(files, {
      n: stanza("eth0", "dhcp", "up ip addr add 10.5.0.1/24 dev eth0"),
    });
    expect([planned.code, proved.code]).toEqual([0, 0]);
  });

  it("gives nothing if the server has two for the NIC", async () => {
    const folder = save({ ...files, "r/dhcp": POOL + host("10.0.0.60") + host("10.0.0.61") });
    expect(await verdicts(folder, "n 10.0.0.1")).toEqual(["unknown"]);
  });
});
