import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { configurationFacts } from "#formats/editing/index.js";
import { destinationText, hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { edit } from "#workspace/index.js";
import { type Files, withFiles } from "../../../test/builders/plan-files.js";

/** A host in one style. The text between `4<` or `6<` and `>` belongs to that family. */
const STYLES = {
  netplan: [
    "netplan",
    "50.yaml",
    `network:\n  ethernets:\n    e0:\n      addresses:\n4<        - 10.0.0.21/24\n>6<        - FD00:1:0::21/64\n>      routes:\n4<        - to: default\n          via: 10.0.0.1\n>6<        - to: "::/0"\n          via: FD00:1::01\n>`,
  ],
  "netplan in one line": [
    "netplan",
    "50.yaml",
    `network:\n  ethernets:\n    e0: { 4<gateway4: 10.0.0.1, >6<gateway6: "FD00:1::01", >addresses: [4<10.0.0.21/24, >6<"FD00:1:0::21/64">] }\n`,
  ],
  "netplan for NetworkManager": [
    "netplan",
    "50.yaml",
    `network:\n  renderer: NetworkManager\n  ethernets:\n    e0:\n      addresses:\n4<        - 10.0.0.21/24\n>6<        - FD00:1:0::21/64\n      gateway6: FD00:1::01\n>4<      gateway4: 10.0.0.1\n>`,
  ],
  networkd: [
    "networkd",
    "e0.network",
    "[Match]\nName=e0\n\n[Network]\n4<Address=10.0.0.21/24\nGateway=10.0.0.1\n>6<Address=FD00:1:0::21/64\nGateway=FD00:1::01\n>",
  ],
  networkmanager: [
    "networkmanager",
    "e0.nmconnection",
    "[connection]\nid=e0\ntype=ethernet\ninterface-name=e0\n\n[ipv4]\nmethod=disabled\n4<method=manual\naddress1=10.0.0.21/24,10.0.0.1\n>\n[ipv6]\nmethod=disabled\n6<method=manual\naddress1=FD00:1:0::21/64,FD00:1::01\n>",
  ],
  ifupdown: [
    "ifupdown",
    "interfaces",
    "auto e0\n4<iface e0 inet static\n  address 10.0.0.21/24\n  gateway 10.0.0.1\n>6<iface e0 inet6 static\n  address FD00:1:0::21\n  netmask 64\n  gateway FD00:1::01\n>",
  ],
  ifupdown2: [
    "ifupdown",
    "interfaces",
    "auto e0\niface e0\n4<  address 10.0.0.21/24\n  gateway 10.0.0.1\n>6<  address FD00:1:0::21/64\n  gateway FD00:1::01\n>",
  ],
  uci: [
    "uci",
    "network",
    "config interface 'lan'\n\toption device 'e0'\n\toption proto 'static'\n4<\toption ipaddr '10.0.0.21/24'\n\toption gateway '10.0.0.1'\n>6<\toption ip6addr 'FD00:1:0::21/64'\n\toption ip6gw 'FD00:1::01'\n>",
  ],
  nixos: [
    "nixos",
    "host.nix",
    `{\n  networking.useDHCP = false;\n4<  networking.interfaces.e0.ipv4.addresses = [ { address = "10.0.0.21"; prefixLength = 24; } ];\n  networking.defaultGateway = "10.0.0.1";\n>6<  networking.interfaces.e0.ipv6.addresses = [ { address = "FD00:1:0::21"; prefixLength = 64; } ];\n  networking.defaultGateway6 = { address = "FD00:1::01"; interface = "e0"; };\n>}\n`,
  ],
  "nixos with units": [
    "nixos",
    "host.nix",
    `{\n  networking.useDHCP = false;\n  systemd.network.enable = true;\n  systemd.network.networks.lan = {\n    matchConfig.Name = "e0";\n    address = [ 4<"10.0.0.21/24" >6<"FD00:1:0::21/64" >];\n    routes = [ 4<{ Gateway = "10.0.0.1"; } >6<{ Gateway = "FD00:1::01"; } >];\n  };\n}\n`,
  ],
} as const;

function hostIn([dialect, name, text]: readonly [string, string, string], families: string): Files {
  const path = /^net/.test(dialect) ? "a" : `a/${name}`;
  return {
    "pointsman.yaml": `version: 1\nname: home\nsegments:\n  lan: { ports: [{ host: a, link: e0 }, { host: a, link: e1 }] }\nhosts:\n  a: { configuration: [{ ${dialect}: ${path} }] }\n`,
    [`a/${name}`]: text
      .replace(/([46])<([^>]*)>/g, (_, family, own) => (families.includes(family) ? own : ""))
      .replace(/method=disabled\n(?=method)/g, ""),
  };
}

/** The files after a change, and the addresses and routes that they give `a`, or why there are none. */
function run(files: Files, entry: string, rest = "") {
  const hosts = /^hosts|^cluster|^renumber: { a/.test(entry) ? "" : "hosts: all, ";
  return withFiles(
    { ...files, "c.yaml": `version: 1\nchanges:\n  - { ${hosts}${entry} }\n${rest}` },
    (folder) => {
      const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" } as const;
      const result = edit({ from, change: join(folder, "c.yaml") });
      if (!result.ok)
        return { files, facts: `${result.error.where?.split(":").at(-2)}: ${result.error.message}` };
      const { after, refusals, notes } = result.value;
      const configuration = after?.configurations.get(hostId("a"));
      if (configuration === undefined) return { files, facts: refusals[0]?.message };
      const { addresses, routes } = configurationFacts(configuration);
      const facts = [
        ...addresses.map(({ ip, length, link }) => `${formatIp(ip)}/${length} ${link}`).sort(),
        ...routes
          .flatMap(({ destination, gateway }) =>
            gateway === null ? [] : `${destinationText(destination)} ${formatIp(gateway)}`,
          )
          .sort(),
      ].join(", ");
      return {
        files: { ...files, ...Object.fromEntries(result.value.files.map((file) => [file.path, file.after])) },
        facts,
        notes,
        after,
      };
    },
  );
}

const IPV4_ONLY = "10.0.0.21/24 e0, default 10.0.0.1";
const IPV6_ONLY = "fd00:1::21/64 e0, default fd00:1::1";
const BOTH = "10.0.0.21/24 e0, fd00:1::21/64 e0, default 10.0.0.1, default fd00:1::1";
const RENUMBER = 'renumber: { from: "fd00:1::/64", to: "FD00:2::/64" }';

describe.each(Object.entries(STYLES))("IPv6 in %s", (_, style) => {
  it.each([
    ["46", `${RENUMBER}, gateway: "fd00:2::1"`, BOTH.replaceAll("fd00:1", "fd00:2")],
    ["46", 'renumber: { a: "fd00:1::7" }', BOTH.replace("::21", "::7")],
    ["46", "prefix: 56", BOTH.replace("/64", "/56")],
    ["46", "prefix: 16, gateway: 10.0.0.2", BOTH.replace("/24", "/16").replace("0.1,", "0.2,")],
    ["46", 'gateway: "fe80::1"', BOTH.replace("fd00:1::1", "fe80::1")],
    ["46", "gateway: none", BOTH.replace("default 10.0.0.1, ", "")],
    ["46", 'addresses: { remove: ["fd00:1::0021"] }, gateway6: none', IPV4_ONLY],
    ["46", 'network: "fd00:2::/64"', BOTH.replace("default", "fd00:2::21/64 e0, default")],
    ["46", "vlan: { id: 20, move: true }", BOTH.replaceAll("e0", "e0.20")],
    ["4", 'network: "fd00:1::/64", gateway: "fd00:1::1"', BOTH],
    ["4", 'addresses: { add: ["fd00:1::21/64"] }, gateway6: "fe80::1"', BOTH.replace("fd00:1::1", "fe80::1")],
    ["6", "addresses: { add: [10.0.0.21/24] }, gateway: 10.0.0.1", BOTH],
    ["6", "gateway: none", "fd00:1::21/64 e0"],
    ["6", 'mtu: 9000, dns: { servers: ["fd00:1::53"], search: [lan] }', IPV6_ONLY],
    ["6", "vlan: { id: 20, move: true }", IPV6_ONLY.replace("e0", "e0.20")],
    ["6", "bond: { name: bond0, ports: [e0, e1] }", IPV6_ONLY.replace("e0", "bond0")],
    ["6", "bridge: { name: br0, ports: [e0] }", IPV6_ONLY.replace("e0", "br0")],
  ])("with families %s takes `%s`", (families, entry, facts) => {
    expect(run(hostIn(style, families), entry).facts).toBe(facts);
  });

  it("adds a route once, and removes it", () => {
    const entry = 'routes: ["fd00:9::/48 via fe80::9"]';
    const added = run(hostIn(style, "46"), entry);
    expect(added.facts).toBe(`${BOTH}, fd00:9::/48 fe80::9`);
    expect(run(added.files, entry).files).toEqual(added.files);
    expect(run(added.files, 'routes: { remove: ["FD00:9:0::/48"] }').facts).toBe(BOTH);
  });
});

describe("IPv6 in a change file", () => {
  const dual = hostIn(STYLES.networkd, "46");
  const fleet = dual["pointsman.yaml"] ?? "";

  it("writes a second family in each format's own way", async () => {
    const entry = 'network: "fd00:1::/64", gateway: "fe80::1", routes: ["fd00:9::/48 via fd00:1::9"]';
    const texts = Object.entries(STYLES).map(
      ([name, style]) => `### ${name}\n${run(hostIn(style, "4"), entry).files[`a/${style[1]}`]}`,
    );
    await expect(texts.join("\n")).toMatchFileSnapshot("fixtures/second-family.txt");
  });

  it("renumbers k3s's flags and DNS servers in any spelling", () => {
    const k3s = (ip: string): string =>
      `node-ip: 10.0.0.21,${ip}\nserver: https://[${ip}]:6443\ntls-san: ["${ip}", "fd00:1::21:1"]\n`;
    const { files } = run(
      {
        "pointsman.yaml": fleet.replace("networkd: a }", "networkd: a }, { k3s: config.yaml }"),
        "a/e0.network": `${dual["a/e0.network"]}DNS=10.0.0.1 fd00:01::21\n`,
        "config.yaml": k3s("FD00:1::0:21"),
      },
      RENUMBER,
    );
    expect(files["config.yaml"]).toBe(k3s("fd00:2::21"));
    expect(files["a/e0.network"]).toContain("DNS=10.0.0.1 fd00:2::21\n");
  });

  it("renumbers a NixOS variable that an interface and k3s share", () => {
    const text = (ip: string): string =>
      `let ip = "${ip}"; in {\n  networking.interfaces.e0.ipv6.addresses = [ { address = ip; prefixLength = 64; } ];\n  services.k3s = { enable = true; extraFlags = "--node-ip=\${ip},10.0.0.21 --tls-san=${ip}"; };\n}\n`;
    expect(run(hostIn(["nixos", "host.nix", text("FD00:1::21")], ""), RENUMBER).files["a/host.nix"]).toBe(
      text("fd00:2::21"),
    );
  });

  it("moves a site's devices, next hops and routes to its subnets", () => {
    const { facts, notes } = run(
      {
        "pointsman.yaml": `${fleet}  gw: { device: { links: { lan: ["fd00:1::1/64"], dmz: ["fd00:1:0:5::1/64"] } } }\n`,
        "a/e0.network": `${dual["a/e0.network"]}[Route]\nDestination=fd00:1:0:5::/64\nGateway=fd00:1::1\n`,
      },
      'renumber: "fd00:1::/48 -> fd00:2::/48"',
    );
    expect(facts).toBe(`${BOTH.replaceAll("fd00:1", "fd00:2")}, fd00:2:0:5::/64 fd00:2::1`);
    expect(notes?.join()).toContain("fd00:2:0:5::1/64");
  });

  it("places a declared router at a link-local address", () => {
    const { after } = run(dual, 'gateway: "fe80::2"', 'routers: { "fe80::2": { forwards: default } }');
    expect(after?.fleet?.hosts.at(-1)?.device?.routes).toMatchObject([
      { destination: { address: "::", length: 0 } },
    ]);
  });

  it("names a prefix that a router still advertises", () => {
    const text = `${dual["a/e0.network"]}IPv6SendRA=yes\n[IPv6Prefix]\nPrefix=fd00:1::/64\n`;
    expect(run({ ...dual, "a/e0.network": text }, `${RENUMBER}, gateway: "fe80::1"`).notes?.join()).toContain(
      "remains in `a/e0.network:11`",
    );
  });

  it.each([
    ["ifupdown", "interfaces", "auto e0\niface e0 inet6 auto\n"],
    ["ifupdown", "interfaces", "auto e0\niface e0 inet dhcp\n"],
    ["netplan", "50.yaml", "network:\n  ethernets:\n    e0: { dhcp6: true }\n"],
    ["networkd", "e0.network", "[Match]\nName=e0\n[Network]\nIPv6AcceptRA=yes\n"],
    ["networkd", "e0.network", "[Match]\nName=e0\n[Network]\nDHCP=ipv4\n"],
    ["networkmanager", "e0.nmconnection", "[connection]\nid=e0\ntype=ethernet\ninterface-name=e0\n"],
    ["nixos", "host.nix", "{ networking.useDHCP = false; networking.interfaces.e0.useDHCP = true; }\n"],
  ] as const)("gives static IPv6 to a host with leases in %s (%#)", (...style) => {
    expect(run(hostIn(style, ""), 'addresses: { add: ["fd00:1::21/64"] }, gateway: "fd00:1::1"').facts).toBe(
      IPV6_ONLY,
    );
  });

  it("says why networkd would not use an MTU below 1280", () => {
    expect(run(dual, "mtu: 1200").facts).toContain("the least that IPv6 needs");
  });

  it("keeps the digits of a host number with two octets", () => {
    const wide = hostIn(
      ["networkd", "e0.network", "[Match]\nName=e0\n[Network]\nAddress=10.0.3.250/16\n"],
      "",
    );
    expect(run(wide, 'network: "fd00::/64"').facts).toContain("fd00::3:250/64");
  });

  it("refuses RouterOS by name", () => {
    const router = hostIn(
      ["routeros", "export.rsc", "/ip address\nadd address=10.0.0.1/24 interface=e0\n"],
      "",
    );
    expect(run(router, 'network: "fd00::/64"').facts).toContain("IPv6 is not supported on RouterOS");
  });

  it.each([
    ['renumber: { from: 10.0.0.0/24, to: "fd00::/64" }', "Cannot combine"],
    [`within: 10.0.0.0/24, ${RENUMBER}`, "Cannot combine"],
    ['routes: ["10.9.0.0/16 via fd00:1::9"]', "Cannot combine"],
    ['routes: ["::/0 via 10.0.0.1"]', "Cannot combine"],
    ["within: 10.0.0.0/24, prefix: 64", "too long"],
    ['gateway: "fe80::1%e0"', "zone"],
    ['gateway: "ff02::2"', "multicast"],
    ['gateway: "fd00:::1"', "one address"],
    ["gateway6: 10.0.0.1", "IPv6 address"],
    ['network: "fd00::1/64"', "host bits"],
    ['addresses: { add: ["fd00:1::21/56"] }', "only one prefix length"],
    ['renumber: { from: "fd00:7::/64", to: "fd00:8::/64" }', "no static address"],
    ["dhcp6: true", "DHCPv6"],
  ])("rejects `%s` with its line", (entry, words) => {
    expect(run(dual, entry).facts).toMatch(new RegExp(`^3: .*${words}`));
  });
});
