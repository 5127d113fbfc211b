import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { type Host, hostId, linkName, linkOf, mapHosts, operation } from "#model/index.js";
import { formatIp, ipv4, parseMac } from "#model/ip/index.js";
import { carryOver } from "#simulate/live/index.js";
import { edit, openNetwork } from "#workspace/index.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { type Files, withFiles } from "../../../test/builders/plan-files.js";

const STYLES: Readonly<Record<string, { os: string; text: string; jobs: readonly string[] }>> = parse(
  readFileSync(new URL("fixtures/link-jobs.yaml", import.meta.url), "utf8"),
);
const FILE = "a/etc/network/interfaces";
const MOVE = "vlan: { id: 20, move: true }";
const BOND = "bond: { name: bond0, ports: [eno1, eno2] }";

function site(style: string, entries = (id: string) => `{ ifupdown: ${id}/etc/network/interfaces }`): Files {
  const { os, text = "" } = STYLES[style] ?? {};
  const hosts = ["a", "b"].map((id) => `${id}: { os: ${os}, configuration: [${entries(id)}] }`);
  const ports = (link: string) => ["a", "b"].map((id) => `{ host: ${id}, link: ${link} }`);
  return {
    "pointsman.yaml": `version: 1\nname: home\nhosts: { ${hosts} }\nsegments:\n  lan: { ports: [${ports("eno1")}, ${ports("eno2")}] }\n  san: { ports: [${ports("eno3")}] }\n`,
    [FILE]: text.replace(/\bN\b/g, "11"),
    "b/etc/network/interfaces": text.replace(/\bN\b/g, "12"),
  };
}

const [PLAIN, BONDED, DEBIAN] = [site("Proxmox with one NIC"), site("Proxmox with a bond"), site("Debian")];

function withChange(files: Files, entries: readonly string[]): Files {
  const lines = entries.map(
    (entry) => `  - { ${entry.startsWith("hosts") ? "" : "hosts: all, "}${entry} }\n`,
  );
  return { ...files, "change.yaml": `version: 1\nchanges:\n${lines.join("")}` };
}

/** `toLive` makes live hosts out of the booted ones. */
function run(files: Files, entries: readonly string[], toLive?: (host: Host) => Host) {
  return withFiles(withChange(files, entries), (folder) => {
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" } as const;
    const booted = toLive && openNetwork(from);
    const live = toLive && booted?.ok && { live: mapHosts(booted.value.snapshot, toLive) };
    const result = edit({ from, change: join(folder, "change.yaml"), ...live });
    const edited = result.ok ? result.value : null;
    const texts: Files = Object.fromEntries(edited?.files.map(({ path, after }) => [path, after]) ?? []);
    return { edited, texts, why: (result.ok ? result.value.refusals[0] : result.error)?.message };
  });
}

function withLinks(host: Host, masters: Readonly<Record<string, string | null>>, more = {}): Host {
  const links = Object.entries(masters).map(([name, master]) =>
    operation.link({
      name: linkName(name),
      ...(master === null
        ? { type: { kind: "bridge", isVlanAware: false } }
        : { type: { kind: "ethernet" }, master: linkName(master) }),
      ...more,
    }),
  );
  return { ...host, links: [...host.links, ...links] };
}

describe("VLANs, bonds and bridges in a change file", () => {
  it("are written once, also into files with CRLF", async () => {
    const results = Object.entries(STYLES).flatMap(([style, { jobs }]) =>
      jobs.map((job) => {
        const files = site(style);
        const { texts, why } = run(files, [job]);
        expect(why, job).toBeUndefined();
        expect(run({ ...files, ...texts }, [job]).edited?.hosts, job).toEqual([]);
        const saved = run({ ...files, [FILE]: files[FILE]?.replaceAll("\n", "\r\n") ?? "" }, [job]);
        expect(saved.texts[FILE] ?? saved.why, job).toBe(texts[FILE]?.replaceAll("\n", "\r\n"));
        return `=== ${style}: ${job}\n${texts[FILE]}`;
      }),
    );
    await expect(results.join("\n")).toMatchFileSnapshot("fixtures/link-jobs.txt");
  });

  it.each([
    ["link: eno1, prefix: 16, within: 10.0.0.0/24", MOVE],
    ["link: eno1, gateway: 10.0.0.2, routes: { remove: [10.8.0.0/16] }", BOND],
    ["link: eno1, dns: [10.0.0.53]", MOVE],
    ["link: eno1, mtu: 9000", BOND],
    ["link: eno3, mtu: 9000", "bridge: { name: br0, ports: [eno3, eno2] }"],
    ["link: eno1.30, prefix: 25", "remove: eno1.30"],
    ["link: eno3, network: 10.40.0.0/24", "bridge: { name: br1, ports: [eno3] }"],
    [BOND, "link: bond0.30, mtu: 9000"],
    ["vlan: 40, mtu: 9000", "remove: eno1.30"],
    ["vlan: 40, mtu: 9000", BOND],
    ["vlan: 40, mtu: 9000", "vlan: 50"],
    ["vlan: 40, mtu: 9000", `link: eno1.30, ${MOVE}`],
    [BOND, "remove: bond0, moveTo: eno1"],
    [MOVE, "remove: eno1.20, moveTo: eno1"],
  ])("give the same host for `%s` and `%s` in one change as in two", (first, second) => {
    const stateOf = ({ edited, why }: ReturnType<typeof run>) => {
      expect(why).toBeUndefined();
      const {
        links = [],
        addresses = [],
        routes = [],
      } = edited?.after?.snapshot.hosts.get(hostId("a")) ?? {};
      return [...links, ...addresses, ...routes]
        .map((each) => JSON.stringify({ ...each, source: null }))
        .sort();
    };
    expect(stateOf(run(DEBIAN, [first, second]))).toEqual(
      stateOf(run({ ...DEBIAN, ...run(DEBIAN, [first]).texts }, [second])),
    );
  });

  it.each(["network: 10.20.0.0/24", "renumber: 10.0.0.0/24 -> 10.20.0.0/24"])(
    "take k3s and sysctls along with `%s`",
    (subnet) => {
      const files = {
        ...site(
          "Proxmox with one NIC",
          (id) => `{ ifupdown: ${id}/etc/network/interfaces }, { k3s: ${id}/config.yaml }`,
        ),
        "a/config.yaml": "node-ip: 10.0.0.11\nflannel-iface: vmbr0\n",
        "b/config.yaml": "server: https://10.0.0.11:6443\n",
        "a/etc/sysctl.d/ra.conf": "net.ipv6.conf.vmbr0.accept_ra = 2\n",
      };
      expect(run(files, [`${MOVE}, ${subnet}, gateway: 10.20.0.1`]).texts).toMatchObject({
        [FILE]: expect.stringContaining(
          "iface vmbr0.20 inet static\n  address 10.20.0.11/24\n  gateway 10.20.0.1\n",
        ),
        "a/config.yaml": "node-ip: 10.20.0.11\nflannel-iface: vmbr0.20\n",
        "b/config.yaml": "server: https://10.20.0.11:6443\n",
        "a/etc/sysctl.d/zz-pointsman.conf": "net.ipv6.conf.vmbr0/20.accept_ra = 2\n",
      });
    },
  );

  it("use the live host's NICs and MAC address", () => {
    const mac = parseMac("52:54:00:00:00:01");
    const nic = operation.link({ name: linkName("enx525400aabbcc"), type: { kind: "ethernet" } });
    const toLive = (host: Host) => ({
      ...host,
      links: [...host.links.map((link) => (link.name === "eno1" ? { ...link, mac } : link)), nic],
    });
    const text = run(PLAIN, [BOND, `link: ${nic.name}, vlan: 30`], toLive).texts[FILE];
    expect(text).toContain(`hwaddress ${mac}`);
    expect(text).toContain(`iface vlan30 inet manual\n  vlan-raw-device ${nic.name}`);
  });

  it.each([
    ["Proxmox with one NIC", ["eno1", "eno2"]],
    ["Debian", []],
  ])("bring up the ports that ifupdown2 takes down to set a bond's MAC address: %s", (name, ports) => {
    const mac = parseMac("52:54:00:00:00:01");
    const toLive = (host: Host) => ({ ...host, links: host.links.map((link) => ({ ...link, mac })) });
    const files = site(name, (id) => `{ ifupdown: ${id}/etc/network/interfaces }`);
    const text = run(files, [BOND], toLive).texts[FILE] ?? "";
    expect(text).toContain(`hwaddress ${mac}`);
    expect(text.match(/(?<=post-up ip link set dev )\w+(?= up)/g) ?? []).toEqual(ports);
    const left = run({ ...files, [FILE]: text }, ["bond: { name: bond0, ports: [eno1] }"]).texts[FILE];
    expect(left).not.toContain("dev eno2 up");
  });

  it("use the MAC address that netplan matches", () => {
    const mac = 'macaddress: "bc:24:11:00:00:01"';
    const files = {
      ...site("Debian", (id) =>
        id === "a" ? "{ netplan: a/net }" : "{ ifupdown: b/etc/network/interfaces }",
      ),
      "a/net/50.yaml": `network:\n  ethernets:\n    eno1: { match: { ${mac} }, set-name: eno1, dhcp4: true }\n`,
    };
    const { texts, why } = run(files, [BOND]);
    expect(why ?? texts["a/net/50.yaml"]?.split("bond0:")[1]).toContain(mac);
  });

  it("keep the hooks and comments of a renamed VLAN, and leave a NIC its own", () => {
    const ofNic = "  up ifconfig eno1 txqueuelen 5000\n  up ethtool\t-K eno1 gro off\n";
    const ofVlan = (link: string) => `  # for backups\n  up tc qdisc add dev ${link} root fq\n#Ceph\n`;
    const text = DEBIAN[FILE]?.replace("  pre-up", `${ofNic}$&`) + ofVlan("eno1.30");
    const { texts, why } = run({ ...DEBIAN, [FILE]: text }, [BOND]);
    expect(why ?? texts[FILE]).toContain(`iface eno1 inet manual\n${ofNic}`);
    expect(texts[FILE]).toContain(`address 10.30.0.11/24\n${ofVlan("bond0.30")}`);
  });

  it("say that a bond cannot keep an unknown MAC address", () => {
    expect(run(DEBIAN, [BOND]).edited?.notes.join()).toContain("MAC address of `eno1` is unknown");
  });

  it("set the MTU of a DHCP stanza with a command, and change it again", () => {
    const files = { ...DEBIAN, [FILE]: "auto eno1\niface eno1 inet dhcp\n" };
    const first = run(files, ["hosts: a, link: eno1, mtu: 9000"]);
    const { texts, why } = run({ ...files, ...first.texts }, ["hosts: a, link: eno1, mtu: 1400"]);
    expect(first.why ?? why ?? texts[FILE]).toBe(`${files[FILE]}\tpre-up ip link set dev eno1 mtu 1400\n`);
  });

  it("do not make an old error new by renaming its interface", () => {
    const fleet = PLAIN["pointsman.yaml"]?.replace(
      "hosts: { ",
      "$&nas: { device: { links: { lan: [10.0.0.9/24] } } }, ",
    );
    const files = { ...PLAIN, "pointsman.yaml": `${fleet}  far: { ports: [{ host: nas, link: lan }] }\n` };
    const old = expect.objectContaining({ rule: "black-hole", severity: "error", host: "a" });
    expect(planChangeFile(withChange(files, [`hosts: [a, b], ${MOVE}`]))).toMatchObject({
      checked: { findings: expect.arrayContaining([old]), newErrors: [] },
    });
  });

  it("move a router's LAN side with its hosts", () => {
    const gw =
      "gw: { device: { links: { lan: [10.0.0.1/24], wan: [192.0.2.2/24] }, routes: { default: 192.0.2.1 } } }";
    const fleet = (PLAIN["pointsman.yaml"] ?? "")
      .replace("hosts: { ", `$&${gw}, `)
      .replace("ports: [", "$&{ host: gw, link: lan }, ");
    const linksAfter = (entry: string) => {
      const { edited, why } = run({ ...PLAIN, "pointsman.yaml": fleet }, [entry]);
      return (
        why ??
        edited?.after?.fleet?.hosts[0]?.device?.links.map(({ name, addresses }) =>
          [name, ...addresses.map(({ ip }) => formatIp(ip))].join(" "),
        )
      );
    };
    expect(linksAfter(`${MOVE}, network: 10.20.0.0/24`)).toEqual([
      "lan",
      "wan 192.0.2.2",
      "lan.20 10.20.0.1",
    ]);
    expect(linksAfter("vlan: 30, network: 10.30.0.0/24")).toEqual(["lan 10.0.0.1", "wan 192.0.2.2"]);
  });

  it("change a shared file only for all its hosts", () => {
    const files = site("Debian with DHCP", () => `{ ifupdown: ${FILE} }`);
    expect(Object.keys(run(files, [BOND]).texts)).toEqual([FILE]);
    expect(run(files, [`hosts: a, ${BOND}`]).edited).toMatchObject({ files: [], refusals: [{ host: "a" }] });
    expect(run(files, ["hosts: a, vlan: 20", "hosts: b, vlan: 30"]).edited?.files).toEqual([]);
  });

  it("state the MTU of a new VLAN, which ifupdown2 does not always pass up", () => {
    const jumbo = { ...PLAIN, ...run(PLAIN, ["mtu: 9000"]).texts };
    expect(run(jumbo, [MOVE]).texts[FILE]).toMatch(/iface vmbr0\.20 .*\n(\s+\w.*\n)*?\s+mtu 9000/);
  });

  it("raise the ports of guests with their bridge", () => {
    const { before, after } = run(PLAIN, ["mtu: 9000"]).edited ?? {};
    if (!before || !after) throw new Error("expected an edit");
    const guests = {
      tap100i0: "vmbr0",
      fwpr101p0: "vmbr0",
      fwbr101i0: null,
      fwln101i0: "fwbr101i0",
      veth101i0: "fwbr101i0",
    };
    const live = mapHosts(before.snapshot, (host) =>
      withLinks(withLinks(host, guests), { tap102i0: "vmbr0" }, { mtu: 1400 }),
    );
    const host = carryOver(live, {
      before: before.snapshot,
      after: after.snapshot,
      describe: String,
    }).hosts.get(hostId("a"));
    const mtus = [...Object.keys(guests), "vmbr0", "tap102i0"].map(
      (name) => host && linkOf(host, linkName(name))?.mtu,
    );
    expect(mtus).toEqual([9000, 9000, 9000, 9000, 9000, 9000, 1400]);
  });

  it("are proved with the restarts for a new `flannel-iface`", () => {
    const files = site(
      "Proxmox with one NIC",
      (id) => `{ ifupdown: ${id}/etc/network/interfaces }, { k3s: ${id}/config.yaml }`,
    );
    const cluster =
      "clusters:\n  home: { backend: vxlan, podCidr: 10.42.0.0/16, servers: [a], agents: [b] }\n";
    const plan = planChangeFile({
      ...withChange(files, [MOVE]),
      "pointsman.yaml": files["pointsman.yaml"] + cluster,
      "a/config.yaml": "flannel-iface: vmbr0\n",
      "b/config.yaml": "flannel-iface: vmbr0\nserver: https://10.0.0.11:6443\n",
    });
    expect(typeof plan === "string" ? plan : [plan.outcome.kind, plan.file?.guarded]).toEqual([
      "proved",
      undefined,
    ]);
  });

  it("are proved from files and from live hosts", () => {
    const files = withChange(PLAIN, [
      "bridge: { name: vmbr0, vlanAware: true }",
      "link: eno3, vlan: 30, network: 10.30.0.0/24",
    ]);
    for (const plan of [planChangeFile, planLiveChange])
      expect(plan(files)).toMatchObject({ outcome: { kind: "proved" } });
  });
});

describe("a second NIC", () => {
  const BRIDGE = "name: vmbr0, ports: [eno1, eno2]";
  const fleet = PLAIN["pointsman.yaml"]?.replace(/, ?\{ host: \w, link: eno2 \}/g, "") ?? "";
  const UNLISTED = { ...PLAIN, "pointsman.yaml": fleet };
  const saying = (text: string) =>
    expect.arrayContaining([expect.objectContaining({ message: expect.stringContaining(text) })]);

  it.each([BOND, "link: eno2, network: 10.60.0.0/24"])("in no segment gets a guessed cable: %s", (entry) => {
    expect(planChangeFile(withChange(UNLISTED, [entry]))).toMatchObject({
      outcome: { kind: "proved" },
      caveats: saying("cabling of `a:eno2`"),
      checked: { newFindings: [] },
    });
  });

  it("may not close a loop, even if its cabling is unknown", () => {
    const entries = [`hosts: a, bridge: { ${BRIDGE} }`];
    expect(planChangeFile(withChange(PLAIN, entries))).toMatchObject({
      outcome: { kind: "refused", findings: [{ rule: "bridge-loop" }] },
    });
    expect(planChangeFile(withChange(UNLISTED, entries))).toMatchObject({
      checked: { newFindings: saying("broadcasts will loop"), newErrors: [{ rule: "bridge-loop" }] },
    });
  });

  it("in a bridge with STP is guarded, and the plan says why", () => {
    expect(planChangeFile(withChange(PLAIN, [`hosts: a, bridge: { ${BRIDGE}, stp: true }`]))).toMatchObject({
      outcome: { kind: "guarded" },
      caveats: saying("spanning tree is not modelled"),
    });
  });
});

describe("a request that cannot be met", () => {
  it.each([
    ["vlan: 4095", "4094"],
    ["vlan: { id: 5, name: a-very-long-name }", "at most 15"],
    ["vlan: { id: 5, name: vmbr0.6 }", "mistaken"],
    ["vlan: { id: 5, name: bond0 }", "already has a different"],
    ["vlan: { id: 30, name: ceph }", "as `vmbr0.30`"],
    ["vlan: { id: 30, move: true }", "both have IP settings"],
    ["link: eno1, vlan: 5", "port of `bond0`"],
    [`link: eno3, ${MOVE}`, "no address to move"],
    ["bond: { name: bond1 }", "no bond `bond1`"],
    ["bond: { name: bond1, ports: [eno9] }", "no interface `eno9`"],
    ["bond: { name: bond1, ports: [eno1] }", "port of `bond0`"],
    ["bond: { name: bond1, ports: eno3 eno3 }", "twice"],
    ["bond: { name: bond0, lacpRate: fast }", "has no `lacp_rate`"],
    ["bond: { name: bond0, primary: eno3 }", "not a port"],
    ["bridge: { name: vmbr0, ports: [vmbr0.30] }", "cannot be a port"],
    ["bridge: { name: vmbr0, vlans: [30-20] }", "`30-20`"],
    ["bridge: { name: vmbr0, vlanAware: no, vlans: 5 }", "Only a VLAN-aware"],
    ["bond: { name: bond0, miimon: 0, upDelay: 200 }", "not a multiple"],
    ["bond: { name: bond0, downDelay: 250 }", "not a multiple"],
    ["vlan: { id: 5, name: default }", "reserved"],
    ["remove: eno3", "not a VLAN"],
    ["remove: vmbr0", "also delete"],
    ["moveTo: eno3", "has no `remove`"],
    ["network: 10.9.0.0/24", "ambiguous"],
    ["link: bond0, network: 10.9.0.0/24", "port of `vmbr0`"],
    ["link: eno3, network: 10.9.0.0/30", "not a host address"],
    ["link: eno3, network: 10.30.0.0/24", "already has `10.30.0.11`"],
    ["bridge: { name: br1 }", "It has `vmbr0`"],
    ["bridge: { name: cni0, ports: [eno3] }", "reserved"],
    ["vlan: { id: 31, name: vmbr0.30 }", "need different names"],
  ])("is explained: %s", (entry, words) => {
    expect(run(BONDED, [entry]).why).toContain(words);
  });

  it("names the line that ties a firewall or keepalived to the interface", () => {
    const rule = (link: string) => `  up iptables -A INPUT -i ${link} -p tcp --dport 111 -j DROP\n`;
    const placeOf = (files: Files) =>
      run({ ...PLAIN, ...files }, [MOVE]).edited?.refusals.map(({ source }) => source?.line);
    expect(placeOf({ [FILE]: PLAIN[FILE] + rule("vmbr0") })).toEqual([19]);
    expect(placeOf({ [FILE]: PLAIN[FILE] + rule("vmbr0") + rule("vmbr0.20") })).toEqual([]);
    expect(
      placeOf({ "a/etc/keepalived/keepalived.conf": "vrrp_instance a {\n  interface vmbr0\n}\n" }),
    ).toEqual([2]);
  });

  it("names a tunnel that carries no frames", () => {
    const tunnel = "auto wg0\niface wg0 inet manual\n  pre-up ip link add wg0 type wireguard\n";
    const files = { ...DEBIAN, [FILE]: DEBIAN[FILE] + tunnel };
    expect(run(files, ["hosts: a, link: wg0, vlan: 5"]).why).toContain("cannot carry");
    expect(run(files, ["hosts: a, bridge: { name: br0, ports: [wg0] }"]).why).toContain("cannot be a port");
  });

  it("names what only the live host has", () => {
    const vip = operation.address({ link: linkName("vmbr0"), ip: ipv4(0x0a000064), length: 32 });
    expect(run(PLAIN, [MOVE], (host) => ({ ...host, addresses: [...host.addresses, vip] })).why).toContain(
      "`10.0.0.100`",
    );
    const tagged = (host: Host) =>
      withLinks(host, { tap100i0: "vmbr0" }, { bridgeVlans: { pvid: 30, untagged: [30], tagged: [] } });
    expect(run(BONDED, ["bridge: { name: vmbr0, vlanAware: false }"], tagged).why).toContain("`tap100i0`");
  });
});

describe.each([
  ["ifupdown", "interfaces", "auto eno1\niface eno1 inet static\n  address 10.0.0.11/24\n"],
  ["ifupdown", "interfaces2", "auto eno1\niface eno1\n  address 10.0.0.11/24\n"],
  [
    "netplan",
    "net/50.yaml",
    "network:\n  version: 2\n  ethernets:\n    eno1:\n      addresses: [10.0.0.11/24]\n",
  ],
  ["networkd", "net/eno1.network", "[Match]\nName=eno1\n\n[Network]\nAddress=10.0.0.11/24\n"],
  [
    "networkmanager",
    "net/eno1.nmconnection",
    "[connection]\nid=eno1\ntype=ethernet\ninterface-name=eno1\n\n[ipv4]\nmethod=manual\naddress1=10.0.0.11/24\n",
  ],
  [
    "nixos",
    "host.nix",
    '{\n  networking.useDHCP = false;\n  networking.interfaces.eno1.ipv4.addresses = [{ address = "10.0.0.11"; prefixLength = 24; }];\n}\n',
  ],
  [
    "uci",
    "network",
    "config interface 'lan'\n\toption device 'eno1'\n\toption proto 'static'\n\toption ipaddr '10.0.0.11/24'\n",
  ],
])("an MTU under %s in %s", (format, path, text) => {
  const bridge = (port: string) => `bridge: { name: br0, ports: [${port}] }`;
  it.each([
    ["eno1", "link: eno1"],
    ["br0", bridge("eno1")],
    ["br0", `${BOND}, ${bridge("bond0")}`],
  ])("rises and falls through the stack below %s, after `%s`", (top, stack) => {
    let files: Files = {
      "pointsman.yaml": `version: 1\nname: home\nhosts: { a: { configuration: [{ ${format}: a/${path.split("/")[0]} }] } }\nsegments: { lan: { ports: [{ host: a, link: eno1 }, { host: a, link: eno2 }] } }\n`,
      [`a/${path}`]: text,
    };
    const mtusAfter = (...entries: readonly string[]) => {
      const { edited, texts, why } = run(files, entries);
      files = { ...files, ...texts };
      const links = edited?.after?.snapshot.hosts.get(hostId("a"))?.links;
      return (
        why ??
        ["eno1", top, `${top}.30`, `${top}.40`]
          .map((each) => links?.find(({ name }) => name === each)?.mtu)
          .join(" ")
      );
    };
    const start = files;
    for (const entries of [
      [`${stack}, vlan: 30, mtu: 9000`, "vlan: 40, mtu: 1500"],
      [`${stack}, vlan: 40`, "mtu: 9000", "vlan: 30", `link: ${top}.40, mtu: 1500`],
    ]) {
      expect(mtusAfter(...entries), entries.join("; ")).toBe("9000 9000 9000 1500");
      files = start;
    }
    expect(mtusAfter(`${stack}, vlan: 40`, "vlan: 30, network: 10.30.0.0/24, mtu: 9000")).toBe(
      "9000 9000 9000 1500",
    );
    expect(mtusAfter("segment: lan, mtu: 1400")).toBe("1400 1400 1400 1400");
    expect(mtusAfter(`link: ${top}.40, mtu: 1500`)).toBe("1500 1500 1400 1500");
  });
});
