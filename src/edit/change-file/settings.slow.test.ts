import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { edit } from "#workspace/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { type Files, withFiles } from "../../../test/builders/plan-files.js";

const netplan = (body: string): string => `network:\n  version: 2\n  ethernets:\n    e0:${body}\n`;
const nixos = (body: string): string => `{ lib, ... }: {\n  ${body}\n}\n`;

/** A DHCP client in each style: its format, file name and text. */
const CLIENTS = {
  netplan: ["netplan", "50.yaml", netplan("\n      dhcp4: true # lease")],
  "netplan in one line": ["netplan", "50.yaml", netplan(" { dhcp4: yes, dhcp6: yes }")],
  "netplan for NetworkManager": [
    "netplan",
    "50.yaml",
    netplan("\n      renderer: NetworkManager\n      dhcp4: true\n      dhcp6: true"),
  ],
  networkd: ["networkd", "e0.network", "[Match]\nName=e0\n\n[Network]\nDHCP=yes\n"],
  networkmanager: [
    "networkmanager",
    "e0.nmconnection",
    "[connection]\nid=e0\ntype=ethernet\ninterface-name=e0\n\n[ipv4]\nmethod=auto\n",
  ],
  ifupdown: ["ifupdown", "interfaces", "auto e0\niface e0 inet dhcp\n"],
  uci: ["uci", "network", "config interface 'lan'\n\toption device 'e0'\n\toption proto 'dhcp'\n"],
  nixos: ["nixos", "host.nix", nixos("networking.interfaces.e0.useDHCP = lib.mkDefault true;")],
  "nixos by default": ["nixos", "host.nix", nixos('networking.hostName = "a";')],
  "nixos with units": [
    "nixos",
    "host.nix",
    nixos(
      'networking.useDHCP = false;\n  systemd.network.enable = true;\n  systemd.network.networks.lan = {\n    matchConfig.Name = "e0";\n    networkConfig.DHCP = "ipv4";\n  };',
    ),
  ],
} as const;

function fleetOf(entries: Readonly<Record<string, string>>): Files {
  const hosts = Object.entries(entries).map(([id, entry]) => `  ${id}: { configuration: [{ ${entry} }] }\n`);
  const ports = Object.keys(entries).map((id) => `{ host: ${id}, link: e0 }`);
  return {
    "pointsman.yaml": `version: 1\nname: home\nhosts:\n${hosts.join("")}segments:\n  lan: { ports: [${ports}] }\n`,
  };
}

const changeOf = (entry: string): Files => ({ "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n` });

const held = buildSnapshot({
  a: {
    links: { e0: { on: "lan", addresses: ["10.0.0.3/24"] } },
    routes: ["default via 10.0.0.1", "10.0.0.1/32", "10.8.0.0/16 via 10.0.0.8"].map(
      (way) => `${way} dev e0 proto dhcp metric 100`,
    ),
  },
});
const resolver = { isGenerated: true, text: "nameserver 10.0.0.1\nsearch lan\n" };
const live = { ...held, hosts: new Map([...held.hosts].map(([id, host]) => [id, { ...host, resolver }])) };

/** The changed files, or why there are none. */
function run(files: Files, entry: string, isLive = false): Files {
  return withFiles({ ...files, ...changeOf(entry) }, (folder) => {
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" } as const;
    const result = edit({ from, change: join(folder, "change.yaml"), ...(isLive && { live }) });
    if (!result.ok) return { error: result.error.message };
    const [refusal] = result.value.refusals;
    return refusal
      ? { refused: refusal.message }
      : Object.fromEntries(result.value.files.map(({ path, after }) => [path, after]));
  });
}

const DNS = 'dns: { servers: [10.0.0.53, "fd00::53"], search: [corp, lan] }';

it("writes DNS and DHCP settings in each format, and changes nothing the second time", async () => {
  const sections = Object.entries(CLIENTS).flatMap(([style, [format, name, text]]) => {
    const start = { ...fleetOf({ a: `${format}: a/${name}` }), [`a/${name}`]: text };
    const fixed = { ...start, ...run(start, "hosts: a, dhcp: false", true) };
    const jobs = [
      [start, DNS],
      [start, "dhcp: false"],
      [fixed, DNS],
      [fixed, "dhcp: true"],
    ] as const;
    return jobs.map(([files, keys]) => {
      const edited = run(files, `hosts: a, ${keys}`, true);
      if (!("refused" in edited))
        expect.soft(run({ ...files, ...edited }, `hosts: a, ${keys}`, true), style).toEqual({});
      return `=== ${style}, ${files === start ? "leased" : "static"}: ${keys}\n${Object.values(edited).join("")}`;
    });
  });
  await expect(sections.join("\n")).toMatchFileSnapshot("fixtures/settings.txt");
});

const A =
  "\n      addresses: [10.0.0.3/24]\n      nameservers:\n        addresses:\n          - 10.0.0.1 # router\n          - 10.0.0.10";
const SITE = {
  ...fleetOf({ a: "netplan: a/netplan", r: "ifupdown: r/interfaces" }),
  "a/netplan/50.yaml": netplan(A),
  "r/interfaces": "auto e0\niface e0 inet static\n  address 10.0.0.1/24\n",
  "r/etc/resolv.conf": "# ours\nnameserver 10.0.0.1\noptions rotate\n",
};

describe("dns", () => {
  it.each([
    "dns: 10.0.0.1 10.0.0.9",
    "nameservers: { addresses: [10.0.0.1, 10.0.0.9] }",
    "dns_servers: [10.0.0.1, 10.0.0.9]",
  ])("takes `%s`, and keeps the lines that stay", (keys) => {
    expect(run(SITE, `hosts: all, ${keys}`)).toEqual({
      "a/netplan/50.yaml": netplan(A.replace("0.10", "0.9")),
      "r/etc/resolv.conf": "# ours\nnameserver 10.0.0.1\nnameserver 10.0.0.9\noptions rotate\n",
    });
  });

  it("has the new server queried in a plan from live state", () => {
    expect(planLiveChange({ ...SITE, ...changeOf("hosts: a, dns: [10.0.0.1, 10.0.0.9]") })).toMatchObject({
      file: { guarded: { batches: [[{ newDnsServers: ["10.0.0.9"] }]] } },
    });
  });

  it("keeps a byte-order mark and CRLF", () => {
    const saved = (body: string): Files => ({
      "a/netplan/50.yaml": `\ufeff${netplan(body).replaceAll("\n", "\r\n")}`,
    });
    expect(run({ ...SITE, ...saved(A) }, "hosts: a, dns-search: lan")).toEqual(
      saved(`${A}\n        search: [lan]`),
    );
  });

  it("removes the servers that another netplan file would add", () => {
    const files = { ...SITE, "a/netplan/90.yaml": netplan(" { nameservers: { addresses: [9.9.9.9] } }") };
    expect(run(files, "hosts: a, dns: 10.0.0.9")).toEqual({
      "a/netplan/50.yaml": netplan("\n      addresses: [10.0.0.3/24]"),
      "a/netplan/90.yaml": netplan(" { nameservers: { addresses: [10.0.0.9] } }"),
    });
  });

  it("follows a renumbered server, also on hosts that are not selected", () => {
    expect(run(SITE, "renumber: { r: 10.0.0.2 }")).toMatchObject({
      "a/netplan/50.yaml": netplan(A.replace("0.1 #", "0.2 #")),
      "r/etc/resolv.conf": "# ours\nnameserver 10.0.0.2\noptions rotate\n",
    });
  });

  it("updates the clients of a renumbered server before its old address goes", () => {
    const between = ["a", "r"].map((host) => ({ host, pass: "dns-clients", newDnsServers: ["10.0.0.2"] }));
    expect(planChangeFile({ ...SITE, ...changeOf("renumber: { r: 10.0.0.2 }") })).toMatchObject({
      file: { guarded: { between }, gaps: [{ cause: "address-removed" }] },
    });
  });

  it("keeps the port, interface and name of a renumbered server", () => {
    const unit = (ip: string): string =>
      `[Match]\nName=e0\n[Network]\nAddress=10.0.0.3/24\nDNS=${ip}\nDNS=\nDNS=10.0.0.10 ${ip}:54%e0#dns.lan\n`;
    const texts = (ip: string): Files => ({
      "a/e0.network": unit(ip),
      "a/etc/systemd/resolved.conf": `[Resolve]\n#DNS=10.0.0.1\nDNS=10.0.0.10 \\\n  ${ip}:54\n`,
    });
    const fleet = fleetOf({ a: "networkd: a/e0.network", r: "ifupdown: r/interfaces" });
    expect(run({ ...SITE, ...fleet, ...texts("10.0.0.1") }, "renumber: { r: 10.0.0.2 }")).toMatchObject(
      texts("10.0.0.2"),
    );
  });

  it("refuses if the host would keep another server", () => {
    const files = { ...MODULES, "common.nix": nixos('services.resolved.extraConfig = "DNS=10.0.0.8:54";') };
    expect(run(files, "hosts: a, dns: 10.0.0.9")).toEqual({
      refused: expect.stringContaining("10.0.0.8:54"),
    });
  });

  it("refuses if a definition that may match another NIC would keep its server", () => {
    const other =
      "\n    z: { match: { macaddress: '02:00:00:00:00:01' }, nameservers: { addresses: [9.9.9.9] } }";
    expect(run({ ...SITE, "a/netplan/50.yaml": netplan(A + other) }, "hosts: a, dns: 10.0.0.9")).toEqual({
      refused: expect.stringContaining("9.9.9.9"),
    });
  });

  it("refuses different servers for two hosts that share their list", () => {
    expect(run(MODULES, "hosts: a, dns: 10.0.0.8 }\n  - { hosts: b, dns: 10.0.0.9")).toEqual({
      refused: expect.stringContaining("10.0.0.8"),
    });
  });

  it("edits a shared module only for all of its hosts", () => {
    expect(run(MODULES, "hosts: a, dns: 10.0.0.9")).toEqual({ refused: expect.stringContaining("`b`") });
    expect(run(MODULES, "hosts: all, dns: 10.0.0.9")).toEqual({ "common.nix": common("10.0.0.9") });
    expect(run(MODULES, "renumber: { a: 10.0.0.7 }")).toMatchObject({ "common.nix": common("10.0.0.7") });
  });
});

const common = (server: string): string => nixos(`networking.nameservers = [ "${server}" ];`);
const moduleAt = (ip: string): string =>
  nixos(
    `imports = [ ./common.nix ];\n  networking.interfaces.e0.ipv4.addresses = [ { address = "${ip}"; prefixLength = 24; } ];`,
  );
const MODULES = {
  ...fleetOf({ a: "nixos: a.nix", b: "nixos: b.nix" }),
  ...{ "a.nix": moduleAt("10.0.0.1"), "b.nix": moduleAt("10.0.0.2"), "common.nix": common("10.0.0.1") },
};

describe("a variable of Nix that also names the DNS server", () => {
  const moduleOf = (server: string, own = "10.0.0.3", gw = "10.0.0.1"): Files => ({
    "a.nix": `let own = "${own}"; gw = "${gw}"; in {
  networking.interfaces.e0.ipv4.addresses = [ { address = own; prefixLength = 24; } ];
  networking.defaultGateway = gw;
  networking.nameservers = [ ${server} ];
}\n`,
  });
  const runWith = (server: string, keys: string): Files =>
    run({ ...fleetOf({ a: "nixos: a.nix" }), ...moduleOf(server) }, keys);

  it("is not edited for a new gateway, unlike one that does not", () => {
    const change = "hosts: a, gateway: 10.0.0.254";
    expect(runWith("gw", change)).toEqual({ refused: expect.stringContaining("DNS server 10.0.0.1") });
    expect(runWith("own", change)).toEqual(moduleOf("own", "10.0.0.3", "10.0.0.254"));
  });

  it("is edited if the server itself is renumbered", () => {
    expect(runWith("own", "renumber: { a: 10.0.0.7 }")).toEqual(moduleOf("own", "10.0.0.7"));
  });
});

describe("sysctls", () => {
  const OWN = "a/etc/sysctl.d/zz-pointsman.conf";

  it("changes a key in a shared module only for all of its hosts, even one that the model does not follow", () => {
    const shared = (value: number): Files => ({
      "common.nix": nixos(`boot.kernel.sysctl."vm.a" = ${value};`),
    });
    const files = { ...MODULES, ...shared(1) };
    expect(run(files, "hosts: a, sysctl: vm.a=2")).toEqual({ refused: expect.stringContaining("`b`") });
    expect(run(files, "hosts: all, sysctl: vm.a=2")).toEqual(shared(2));
  });

  it("refuses a value that ufw would reset", () => {
    const files = { ...SITE, "a/etc/ufw/ufw.conf": "ENABLED=yes\n", "a/etc/ufw/sysctl.conf": "vm/a=1\n" };
    expect(run(files, "hosts: a, sysctl: vm.a=2")).toEqual({ refused: expect.stringContaining("ufw") });
  });

  it("refuses to stop a node's forwarding", () => {
    const fleet = `${fleetOf({ a: "netplan: a/netplan" })["pointsman.yaml"]}clusters:\n  k: { servers: [a] }\n`;
    const change = changeOf("hosts: a, sysctls: { net.ipv4.conf.e0.forwarding: 0 }");
    expect(planLiveChange({ ...SITE, ...change, "pointsman.yaml": fleet })).toMatchObject({
      outcome: { kind: "refused", why: expect.stringContaining("forwarding") },
    });
  });

  it("keeps earlier keys, and changes a line that would win at boot", () => {
    const files = {
      ...SITE,
      [OWN]: "vm.a = 1\nvm.b = 1",
      "a/etc/sysctl.d/k8s.conf": "vm.c=1\n",
      "a/etc/sysctl.d/zzz.conf": "-vm/d=1\n",
    };
    expect(
      run(files, "hosts: a, sysctl: [vm.b=2, vm.c=18446744073692774399, { name: vm.d, value: off }]"),
    ).toEqual({
      [OWN]: "vm.a = 1\nvm.b = 2\nvm.c = 18446744073692774399\n",
      "a/etc/sysctl.d/zzz.conf": "-vm/d=0\n",
    });
  });

  it.each([
    ["net.ipv4.conf.all.rp_filter: 2", "proved"],
    ["net.ipv4.conf.e0.arp_ignore: 1", "proved"],
    ["net.ipv4.conf.all.arp_ignore: 8", "refused"],
    ["net.ipv4.conf.all.rp_filter: 0", "guarded"],
    ["net.ipv4.tcp_keepalive_time: 60", "guarded"],
    ["vm.swappiness: 1, net.ipv4.conf.all.rp_filter: 2", "guarded"],
  ])("plans `%s` as %s", (setting, kind) => {
    const change = changeOf(`hosts: a, sysctls: { ${setting} }`);
    const plans = [SITE, MODULES].flatMap((files) =>
      [planChangeFile, planLiveChange].map((plan) => plan({ ...files, ...change })),
    );
    expect(plans.map((each) => (typeof each === "string" ? each : each.outcome.kind))).toEqual(
      Array(4).fill(kind),
    );
  });
});

describe("dhcp: false", () => {
  const LEASED = { ...SITE, "a/netplan/50.yaml": CLIENTS.netplan[2] };

  it("needs live state or a reservation", () => {
    expect(run(LEASED, "hosts: a, dhcp: false")).toEqual({ refused: expect.stringContaining("unknown") });
    const reserved = {
      ...fleetOf({ a: "netplan: a/netplan", r: "ifupdown: r/interfaces }, { dnsmasq: r/dnsmasq.conf" }),
      "r/dnsmasq.conf": "dhcp-range=10.0.0.100,10.0.0.200\ndhcp-host=a,10.0.0.150\n",
    };
    expect(planChangeFile({ ...LEASED, ...reserved, ...changeOf("hosts: a, dhcp: false") })).toMatchObject({
      outcome: { kind: "guarded" },
    });
  });

  it("comes before the other keys of its entry", () => {
    const edited = run(LEASED, "hosts: a, prefix: 16, gateway: 10.0.0.2, dns: 10.0.0.9, dhcp4: no", true);
    expect(edited["a/netplan/50.yaml"]).toMatch(/10.0.0.3\/16.*via: 10.0.0.2\n.*\[10.0.0.9\]/s);
  });
});

it.each([
  ["dns: dns.google", "dns.google"],
  ["dns: {}", "servers"],
  ["dns: { serverz: 10.0.0.1 }", "serverz"],
  ['dns: { search: ["$(id)"] }', "domain"],
  ["sysctls: { rp_filter: 2 }", "full name"],
  ["sysctls: { net.ipv4.conf.all.rp_filter: 3 }", "loose"],
  ["sysctls: { net.ipv4.conf.e9.rp_filter: 2 }", "e9"],
  ['sysctls: { vm.a: "1\\nvm.b = 2" }', "one line"],
  ["dhcp: maybe", "maybe"],
])("rejects `%s`", (keys, word) => {
  expect(run(SITE, `hosts: a, ${keys}`)).toEqual({ error: expect.stringContaining(word) });
});

it("turns DHCP on in an ifupdown stanza that is followed by one for IPv6", () => {
  const ipv6 = "\niface e0 inet6 static\n  address fd00::3/64\n";
  const site = {
    ...fleetOf({ a: "ifupdown: a/interfaces" }),
    "a/interfaces": `auto e0\niface e0 inet static\n  address 10.0.0.3/24\n  gateway 10.0.0.1\n${ipv6}`,
  };
  expect(run(site, "hosts: a, dhcp: true")).toEqual({
    "a/interfaces": `auto e0\niface e0 inet dhcp\n${ipv6}`,
  });
});
