import { rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { writeSite } from "../../../test/builders/written-site.js";
import { open as openFleet } from "../../../test/rule-files/fleets.js";

const interfaces = (address: string, more = ""): string =>
  `auto eth0\niface eth0 inet static\n  address 10.0.0.${address}/24\n${more}`;
const host = (address: string): string => interfaces(address, "  gateway 10.0.0.1\n");
const router = (...routes: readonly string[]): string =>
  `${interfaces("1", routes.map((each) => `  up ip route add ${each}\n`).join(""))}auto eth1\niface eth1 inet static\n  address 203.0.113.10/29\n  gateway 203.0.113.9\n`;
const tunnel = (allowed: string): string =>
  `[Interface]\nAddress = 10.8.0.1/24\n[Peer]\nAllowedIPs = 10.8.0.3/32${allowed}\n`;
const dnsmasq = (more = "", server = "1"): string =>
  `dhcp-range=10.0.0.100,10.0.0.150,12h\ndhcp-option=6,10.0.0.${server}\n${more}`;

const listening = (port: number): string =>
  tunnel(", 10.77.0.0/24").replace("[Peer]", `ListenPort = ${port}\n[Peer]`);
const forwarding = (port: number): string =>
  `table ip nat {\n chain pre {\n  type nat hook prerouting priority -100;\n  iifname eth1 udp dport 51820 dnat to 10.0.0.5:${port}\n }\n}\n`;
const dialling = (port: number): string =>
  `[Interface]\nAddress = 10.8.0.3/24\n[Peer]\nAllowedIPs = 10.8.0.1/32\nEndpoint = 10.0.0.5:${port}\n`;
const admitting = (ports: string): string =>
  `table inet filter {\n chain input {\n  type filter hook input priority 0;\n  udp dport != { ${ports} } ct state new drop\n }\n}\n`;

const [OFFSITE, UNUSED] = ["10.77.0.0/24 via 10.0.0.5", "10.78.0.0/24 via 10.0.0.5"];
const [GW, VPN, TUNNEL] = [
  "gw/etc/network/interfaces",
  "vpn/etc/network/interfaces",
  "vpn/etc/wireguard/wg0.conf",
];
const [DNSMASQ, EXPORTS] = ["gw/etc/dnsmasq.conf", "nas/etc/exports"];
const [NAT, FILTER, PEER] = ["gw/etc/nftables.conf", "vpn/etc/nftables.conf", "nas/etc/wireguard/wg0.conf"];

const NOW: Readonly<Record<string, string>> = {
  [GW]: router(OFFSITE),
  [DNSMASQ]: dnsmasq(),
  [NAT]: "",
  [FILTER]: "",
  "gw/etc/sysctl.d/50.conf": "net.ipv4.ip_forward=1\n",
  [VPN]: host("5"),
  [TUNNEL]: tunnel(", 10.77.0.0/24, 10.79.0.0/24"),
  "vpn/etc/sysctl.d/50.conf": "net.ipv4.ip_forward=1\n",
  "vpn/etc/fstab": "10.0.0.20:/tank/a /mnt nfs4 defaults 0 0\n",
  "nas/etc/network/interfaces": host("20"),
  "nas/etc/cron.d/offsite": "30 2 * * * root rsync -a /tank/ backup@10.77.0.10:/srv/\n",
  [EXPORTS]: "/tank/a 10.0.0.0/24(rw)\n/tank/b 10.0.0.0/25(ro)\n",
};

const FLEET = `version: 1
name: t
hosts:
  gw: { role: router, os: debian, configuration: [{ ifupdown: ${GW} }, { dnsmasq: ${DNSMASQ} }, { netfilter: ${NAT} }] }
  vpn: { os: debian, configuration: [{ ifupdown: ${VPN} }, { netfilter: ${FILTER} }] }
  nas: { os: debian, macs: { eth0: "52:54:00:00:00:20" }, configuration: [{ ifupdown: nas/etc/network/interfaces }] }
  isp: { role: router, device: { links: { lan: [203.0.113.9/29], up: [] }, routes: { default: up } } }
  box: { role: router, device: { links: { lan: [10.0.0.9/24], wan: [] }, routes: { 10.90.0.0/16: wan }, forwards: true } }
segments:
  lan: { ports: [{ host: box, link: lan }, { host: gw, link: eth0 }, { host: vpn, link: eth0 }, { host: nas, link: eth0 }] }
  wan: { ports: [{ host: gw, link: eth1 }, { host: isp, link: lan }] }
`;

/** The hosts as they boot from these files, with more files of a snapshot. */
function snapshotOf(files: typeof NOW, more: typeof NOW): typeof NOW {
  const { snapshot } = openFleet({ "pointsman.yaml": FLEET, ...files }).network;
  const state = [...renderSnapshot(snapshot)].filter(([path]) => /^hosts\/(?:gw|vpn|nas)\//.test(path));
  const all = [...state, ...Object.entries({ "wiring.json": '{"segments": {}}', ...more })];
  return Object.fromEntries(all.map(([path, text]) => [`live/${path}`, text]));
}

function open(edits: typeof NOW, start: typeof NOW = {}, live?: typeof NOW) {
  const under = (folder: string, files: typeof NOW) =>
    Object.entries({ ...NOW, ...start, ...files }).map(([path, text]) => [`${folder}/${path}`, text]);
  const { run, folder } = writeSite({
    "pointsman.yaml": FLEET,
    "copies.yaml": `version: 1\nchanges:\n  - { hosts: vpn, files: [{ from: next/${TUNNEL}, to: /etc/wireguard/wg0.conf }] }\n  - { hosts: gw, files: [{ from: next/${DNSMASQ}, to: /etc/dnsmasq.conf }], activate: systemctl restart dnsmasq }\n`,
    ...(live && snapshotOf({ ...NOW, ...start }, live)),
    "exports.yaml": `version: 1\nchanges:\n  - { hosts: nas, files: [{ from: next/${EXPORTS}, to: /etc/exports }], activate: exportfs -ra }\n`,
    ...Object.fromEntries([...under("now", {}), ...under("next", edits)]),
  });
  return {
    run,
    folder,
    plan: async (more = "", target = "--to next") => {
      const { code, stdout, stderr } = await run(
        `plan --fleet pointsman.yaml --from now ${target} ${more}`.trim(),
      );
      return { code, text: (stdout + stderr).replace(/\s+/g, " ") };
    },
    check: async (): Promise<readonly string[]> =>
      JSON.parse((await run("check --fleet pointsman.yaml --tree next --json")).stdout).findings.map(
        ({ severity, rule }: Record<string, string>) => `${severity} ${rule}`,
      ),
  };
}

describe("a harm that the fleet's own packets do not show", () => {
  it.each<[string, string, typeof NOW, typeof NOW]>([
    [
      "a lost route into a tunnel",
      "nas-to-10.77.0.10",
      { [GW]: router() },
      { "nas/etc/network/interfaces": `${host("20")}  up ip route add ${OFFSITE}\n` },
    ],
    [
      "a next hop that moves alone",
      "next-hop:10.0.0.5",
      { [VPN]: host("6") },
      { [VPN]: host("6"), [GW]: router("10.77.0.0/24 via 10.0.0.6") },
    ],
    [
      "a network that leaves `AllowedIPs`",
      "nas-to-10.77.0.10",
      { [TUNNEL]: tunnel(", 10.79.0.0/24") },
      { [TUNNEL]: tunnel(", 10.77.0.0/24") },
    ],
    [
      "a reservation of a host's address",
      "reservation-over-static:vpn",
      { [DNSMASQ]: dnsmasq("dhcp-host=a8:23:fe:01:02:03,tv,10.0.0.5\n") },
      { [DNSMASQ]: dnsmasq("dhcp-host=a8:23:fe:01:02:03,vpn,10.0.0.5\n") },
    ],
  ])("stops %s, but not its twin", async (_, name, harmful, harmless) => {
    expect(await open(harmful).plan("--guarded")).toEqual({
      code: 3,
      text: expect.stringContaining(`--accept ${name}`),
    });
    expect(await open(harmless).plan("--guarded")).toEqual({
      code: 0,
      text: expect.not.stringContaining("No longer reachable: 10.77"),
    });
  });

  it.each([
    ["/tank/a 10.3.0.0/24(rw)\n/tank/b 10.0.0.0/25(ro)\n", true],
    ["/tank/a 10.0.0.5(rw)\n", false],
    ["/tank *.example.org(rw)\n", false],
  ])("knows whether the exports %j drop a client: %s", async (exports, isDropped) => {
    const { code, text } = await open({ [EXPORTS]: exports }).plan("", "--change exports.yaml");
    expect([code, text.includes("--accept export:nas:/tank/a")]).toEqual([isDropped ? 3 : 0, isDropped]);
  });

  it.each([EXPORTS, "nas/etc/exports.d/tank.exports"])(
    "guards an edit of %s by hand, unless it drops a client",
    async (path) => {
      const start = { [EXPORTS]: "", [path]: "/tank/a 10.0.0.0/24(rw)\n" };
      const plan = (text: string, more = "") => open({ [path]: text }, start).plan(more);
      const guarded = { code: 0, text: expect.stringMatching(/^Guarded.*! run `?exportfs -ra/) };
      expect(await plan(`${start[path]}/tank/c 10.0.0.0/24(ro)\n`)).toEqual(guarded);
      const narrowed = "/tank/a 10.3.0.0/24(rw)\n";
      expect(await plan(narrowed)).toEqual({
        code: 3,
        text: expect.stringContaining("--accept export:nas:/tank/a"),
      });
      expect(await plan(narrowed, "--accept export:nas:/tank/a")).toEqual(guarded);
    },
  );

  it("lets a next hop go once that is accepted", async () => {
    const start = { [GW]: router(UNUSED) };
    const { plan } = open({ [VPN]: host("6") }, start);
    expect((await plan()).code).toBe(3);
    expect((await plan("--accept next-hop:10.0.0.5")).code).toBe(0);
  });

  it("does not call a name idle if another one covers the same loss", async () => {
    const both = (first: string, second: string): string =>
      `${host(first)}iface eth0 inet static\n  address 10.0.0.${second}/24\n`;
    const { plan } = open(
      { [VPN]: both("6", "5") },
      { [VPN]: both("5", "6"), [EXPORTS]: "/tank/a 10.0.0.5(rw)\n" },
    );
    const { code, text } = await plan("--accept 10.0.0.5 --accept vpn-to-10.0.0.20 --accept 10.0.0.9");
    expect([code, text.match(/--accept [\d.]+(?=`? has no effect)/g)]).toEqual([0, ["--accept 10.0.0.9"]]);
  });

  it("shows an accepted loss as such while another objection stands", async () => {
    const { code, text } = await open(
      { [EXPORTS]: "/tank/b 10.0.0.0/25(ro)\n", "nas/etc/own.conf": "b\n" },
      { "nas/etc/own.conf": "a\n" },
    ).plan("--accept export:nas:/tank/a");
    expect([code, text]).toEqual([3, expect.stringContaining("Accepted: cuts off the mounts")]);
    expect(text).not.toContain("No longer reachable");
  });
});

describe("a WireGuard port that moves", () => {
  it.each<[string, typeof NOW, typeof NOW]>([
    ["still forwards to that port", { [NAT]: forwarding(51820) }, { [NAT]: forwarding(51821) }],
    ["still names that port", { [PEER]: dialling(51820) }, { [PEER]: dialling(51821) }],
  ])("is refused while another host %s", async (words, start, along) => {
    const now = { [TUNNEL]: listening(51820), ...start };
    const alone = open({ [TUNNEL]: listening(51821) }, now);
    expect(await alone.plan()).toEqual({ code: 3, text: expect.stringContaining(words) });
    expect((await alone.plan("--accept moved-port:vpn:udp-51820")).code).toBe(0);
    expect(await open({ [TUNNEL]: listening(51821), ...along }, now).plan()).toEqual({
      code: 0,
      text: expect.not.stringContaining("the peers of"),
    });
  });

  it("is refused if the firewall admits only the old one", async () => {
    const edits = { [TUNNEL]: listening(51821), [PEER]: dialling(51821) };
    const plan = (ports: string) =>
      open(edits, { [TUNNEL]: listening(51820), [PEER]: dialling(51820), [FILTER]: admitting(ports) }).plan();
    expect(await plan("51820")).toEqual({
      code: 3,
      text: expect.stringContaining("moved-port:vpn:udp-51820"),
    });
    expect((await plan("51820, 51821")).code).toBe(0);
  });

  it.each([
    ["198.51.100.7:40000", 3],
    ["(none)", 0],
  ])("with a peer at %s in the snapshot exits %i", async (endpoint, code) => {
    const key = `${"A".repeat(43)}=`;
    const dump = `wg0\t(hidden)\t${key}\t51820\toff\nwg0\t${key}\t(none)\t${endpoint}\t10.8.0.3/32\t0\t0\t0\toff\n`;
    const start = { [TUNNEL]: listening(51820), [GW]: router() };
    const site = open({ [TUNNEL]: listening(51821) }, start, { "hosts/vpn/wireguard.txt": dump });
    const ended = await site.plan("--snapshot live");
    expect([ended.code, ended.text.includes("has dialled")], ended.text).toEqual([code, code === 3]);
  });

  it("is only a note if no client is known", async () => {
    expect(await open({ [TUNNEL]: listening(51821) }, { [TUNNEL]: listening(51820) }).plan()).toEqual({
      code: 0,
      text: expect.stringContaining("may still dial"),
    });
  });
});

it("Files that a change file copies are judged like edits", async () => {
  const plan = (port: number, server: string) =>
    open(
      { [TUNNEL]: `${listening(port)}PersistentKeepalive = 25\n`, [DNSMASQ]: dnsmasq("", server) },
      { [TUNNEL]: listening(51820), [NAT]: forwarding(51820) },
    ).plan("", "--change copies.yaml");
  const { text } = await plan(51821, "11");
  for (const name of ["moved-port:vpn:udp-51820", "dhcp-dns:10.0.0.11"])
    expect(text).toContain(`--accept ${name}`);
  expect(await plan(51820, "20")).toMatchObject({ code: 0 });
});

describe("a new route", () => {
  it("into a tunnel is proved again from its plan file", async () => {
    const site = open({ [GW]: router(OFFSITE) }, { [GW]: router() });
    expect((await site.plan("-o plan.json")).code).toBe(0);
    expect(await site.run("prove plan.json")).toMatchObject({ code: 0 });
  });

  it.each([
    ["10.79.0.0/24", NOW[TUNNEL], 0],
    ["10.8.0.0/24", NOW[TUNNEL], 0],
    ["10.78.0.0/24", tunnel(", 0.0.0.0/0"), 0],
    ["10.78.0.0/24", tunnel(", 10.78.0.0/24").replace("[Peer]", "Table = off\n[Peer]"), 0],
    ["10.78.0.0/24", NOW[TUNNEL], 3],
  ])("to %s through a host with the tunnel %j exits %i", async (network, text = "", code) => {
    const start = { [TUNNEL]: text, [GW]: router() };
    const ended = await open({ [GW]: router(`${network} via 10.0.0.5`) }, start).plan();
    expect([ended.code, ended.text.includes("loop")], ended.text).toEqual([code, code === 3]);
  });
});

describe("check", () => {
  it("finds a loop only for a network that no tunnel takes", async () => {
    expect(await open({}).check()).not.toContain("error loop");
    expect(await open({ [GW]: router(UNUSED) }).check()).toContain("error loop");
  });

  it.each([
    ["a8:23:fe:01:02:03,tv,10.0.0.20", ["error reservation-over-static"]],
    ["a8:23:fe:01:02:03,tv,10.0.0.5", ["warning reservation-over-static"]],
    ["52:54:00:00:00:20,storage,10.0.0.20", []],
    ["a8:23:fe:01:02:03,10.0.0.5", []],
  ])("rates the reservation %s", async (line, found) => {
    const findings = await open({ [DNSMASQ]: dnsmasq(`dhcp-host=${line}\n`) }).check();
    expect(findings.filter((each) => each.endsWith("over-static"))).toEqual(found);
  });
});

describe("an edit of dnsmasq alone", () => {
  it("is written in a guarded step, unless only a comment changes", async () => {
    expect((await open({ [DNSMASQ]: dnsmasq("# for the TV\n") }).plan()).text).toMatch(/^Nothing to do/);
    const { code, text } = await open({
      [DNSMASQ]: dnsmasq("dhcp-host=a8:23:fe:01:02:03,tv,10.0.0.41\n"),
    }).plan();
    expect([code, text]).toEqual([0, expect.stringMatching(/^Guarded.*\+dhcp-host=.*! restart dnsmasq/)]);
    expect(text).not.toContain("yourself");
  });

  it("needs `--guarded` for a line that is not modelled, and its plan can be checked again", async () => {
    const site = open({ [DNSMASQ]: dnsmasq("except-interface=eth1\n") });
    expect(await site.plan()).toEqual({ code: 3, text: expect.stringMatching(/Pass `?--guarded/) });
    expect((await site.plan("--guarded -o plan.json")).text).toMatch(/^Guarded.*! restart dnsmasq/);
    expect(await site.run("prove plan.json --fleet pointsman.yaml")).toMatchObject({ code: 0 });
  });

  const planFor = (text: string) =>
    open(
      { [DNSMASQ]: text },
      { [DNSMASQ]: dnsmasq(records("20", "20")), "nas/etc/hosts": "10.0.0.170 printer\n" },
    ).plan();
  const records = (nas: string, wiki: string): string =>
    `address=/nas.lan/10.0.0.${nas}\nhost-record=wiki.lan,10.0.0.${wiki}\n`;
  const SAME = dnsmasq(records("20", "20"));

  it.each([
    ["10.0.0.170", SAME.replace("150", "199"), SAME.replace("150", "169")],
    [
      "dhcp-dns:10.0.0.11",
      SAME.replace("6,10.0.0.1", "6,10.0.0.11"),
      SAME.replace("6,10.0.0.1", "6,10.0.0.20"),
    ],
    ["dhcp-router:10.0.0.11", `${SAME}dhcp-option=3,10.0.0.11\n`, `${SAME}dhcp-option=3,10.0.0.9\n`],
    [
      "dhcp-router:10.0.0.20",
      `${SAME}dhcp-option=option:router,10.0.0.20\n`,
      `${SAME}dhcp-option=3,10.0.0.5\n`,
    ],
    ["dhcp-router:10.0.0.140", `${SAME}dhcp-option=3,10.0.0.140\n`, `${SAME}dhcp-option=3,10.0.0.9\n`],
    ["dns-record:nas.lan", dnsmasq(records("21", "20")), dnsmasq(records("5", "20"))],
  ])("stops as `%s`, but its twin does not", async (name, harmful, harmless) => {
    expect(await planFor(harmful)).toEqual({ code: 3, text: expect.stringContaining(`--accept ${name}`) });
    const { code, text } = await planFor(harmless);
    expect([code, text]).toEqual([0, expect.stringContaining("! restart dnsmasq")]);
    expect(text).not.toContain("Not covered");
  });

  it.each([dnsmasq(records("20", "11")), SAME.replace("6,10.0.0.1", "6,10.0.0.11,10.0.0.1")])(
    "only names an unknown address that may be a new machine's, or that has a spare: %j",
    async (text) => {
      expect(await planFor(text)).toEqual({
        code: 0,
        text: expect.stringMatching(/Not covered: [^.]*10\.0\.0\.11/),
      });
    },
  );

  it.each([
    [53, 0],
    [123, 3],
  ])("to a DNS server whose host listens on udp/%i exits %i", async (number, code) => {
    const listeners = [{ address: null, port: { protocol: "udp", number } }];
    const traffic = JSON.stringify({ connections: [], listeners, unlisted: { public: 0, overLimit: 0 } });
    const site = open(
      { [DNSMASQ]: dnsmasq("", "20") },
      { [GW]: router() },
      { "hosts/nas/traffic.json": traffic },
    );
    const ended = await site.plan("--snapshot live");
    expect([ended.code, ended.text.includes("dhcp-dns:10.0.0.20")], ended.text).toEqual([code, code === 3]);
  });

  it("is unknown if a range leaves its server's subnet", async () => {
    expect((await planFor(SAME.replace("0.100,10.0.0.150", "1.100,10.0.1.150"))).code).toBe(3);
  });
});

/** What a host of a snapshot has open. */
function trafficOf(connections: readonly string[], listening: readonly number[] = [22]): string {
  const portOf = (number: number) => ({ protocol: number === 123 ? "udp" : "tcp", number });
  return JSON.stringify({
    connections: connections.map((each) => {
      const [direction, client, server, port] = each.split(" ");
      return { direction, client, server, port: portOf(Number(port)), count: 1 };
    }),
    listeners: listening.map((number) => ({ address: null, port: portOf(number) })),
    unlisted: { public: 0, overLimit: 0 },
  });
}

const stopsAs = (name: string) => ({ code: 3, text: expect.stringContaining(`--accept ${name}`) });
const passesWithout = (words: string) => ({ code: 0, text: expect.not.stringContaining(words) });
const NAS = "nas/etc/network/interfaces";

describe("a WireGuard peer", () => {
  const peers = (...allowed: readonly string[]): string =>
    `[Interface]\nAddress = 10.8.0.1/24\n${allowed.map((each) => `[Peer]\nAllowedIPs = ${each}\n`).join("")}`;
  const START = {
    [GW]: router("10.8.0.0/24 via 10.0.0.5"),
    [VPN]: `${host("5")}auto wg0\niface wg0 inet static\n  address 10.8.0.1/24\n`,
    [TUNNEL]: peers("10.8.0.2/31", "10.8.0.4/32"),
  };
  const plan = (text: string, port = 445, more = "") =>
    open({ [TUNNEL]: text }, START, {
      "hosts/nas/traffic.json": trafficOf([`in 10.8.0.3 10.0.0.20 ${port}`]),
    }).plan(`--snapshot live ${more}`);

  it("cannot go or be narrowed while it is connected, but an idle one can", async () => {
    expect(await plan(peers("10.8.0.4/32"))).toEqual(stopsAs("any-to-10.8.0.3"));
    expect(await plan(peers("10.8.0.2/32", "10.8.0.4/32"))).toEqual(stopsAs("any-to-10.8.0.3"));
    expect((await plan(peers("10.8.0.4/32"), 445, "--accept any-to-10.8.0.3")).code).toBe(0);
    expect(await plan(peers("10.8.0.2/31"))).toEqual(passesWithout("Restarts: wg-quick"));
  });

  it("is not excused by a new default route elsewhere", async () => {
    const uplink = {
      [GW]: router("10.8.0.0/24 via 10.0.0.5").replace("gateway 203.0.113.9", "gateway 203.0.113.11"),
    };
    const { plan: planBoth } = open({ ...uplink, [TUNNEL]: peers("10.8.0.4/32") }, START, {
      "hosts/nas/traffic.json": trafficOf(["in 10.8.0.3 10.0.0.20 445"]),
    });
    expect(await planBoth("--snapshot live")).toEqual(stopsAs("any-to-10.8.0.3"));
  });

  it("keeps its SSH session under any other name", async () => {
    const ended = await plan(peers("10.8.0.4/32"), 22, "--accept any-to-10.8.0.3");
    expect(ended).toEqual(stopsAs("nas-ssh-from-10.8.0.3"));
  });

  it("with a new network restarts the tunnel, which is a gap", async () => {
    expect(await plan(peers("10.8.0.2/31", "10.8.0.4/32, 10.60.0.0/24"))).toEqual({
      code: 0,
      text: expect.stringContaining("Interrupts: All traffic through wg0 on vpn stops"),
    });
  });

  it("is lost with the file of its tunnel", async () => {
    const { folder, plan } = open({});
    rmSync(join(folder, "next", TUNNEL));
    expect(await plan("--guarded")).toEqual(stopsAs("nas-to-10.77.0.10"));
  });
});

describe("a DHCP server", () => {
  const filter = (hook: string, rule: string): string =>
    `table inet filter {\n chain ${hook} {\n  type filter hook ${hook} priority 0;\n  ct state established accept\n  ${rule}\n }\n}\n`;
  const input = (...rules: readonly string[]) => ({ [NAT]: filter("input", rules.join("\n  ")) });

  it.each<[string, typeof NOW, typeof NOW]>([
    ["requests", input("udp dport 67 drop"), input("udp sport 68 udp dport 67 accept", "udp dport 67 drop")],
    [
      "the requests of new clients",
      input("ip saddr != 10.0.0.0/24 udp dport 67 drop"),
      input("ip daddr 255.255.255.255 accept", "udp dport 67 drop"),
    ],
    [
      "its answers",
      { [NAT]: filter("output", "udp dport 68 drop") },
      input("iifname eth1 udp dport 67 drop"),
    ],
  ])("is cut off by rules that drop %s", async (_, harmful, harmless) => {
    expect(await open(harmful).plan()).toEqual(stopsAs("dhcp-server:gw:eth0"));
    expect(await open(harmless).plan()).toEqual(passesWithout("DHCP"));
  });

  it.each([
    ["gw/etc/dnsmasq.d/lan.conf", "dhcp-range=10.0.0.100,10.0.0.150\n", 3],
    [
      "gw/etc/dhcp/dhcpd.conf",
      "subnet 10.0.0.0 netmask 255.255.255.0 {\n range 10.0.0.100 10.0.0.150;\n}\n",
      0,
    ],
  ])("that only the scan finds in %s counts unless it has a raw socket", async (path, text, code) => {
    const ended = await open(input("udp dport 67 drop"), { [DNSMASQ]: "", [path]: text }).plan();
    expect([ended.code, ended.text.includes("DHCP server on")], ended.text).toEqual([code, code === 3]);
  });

  it.each([
    ["", 3],
    ["dhcp-option=6,9.9.9.9\ndhcp-option=tag:lan,6,10.0.0.1\n", 3],
    ["dhcp-option=6,10.0.0.1\ndhcp-option=tag:lan,6,9.9.9.9\n", 0],
    ["port=0\n", 0],
  ])("with %j exits %i if rules close port 53", async (options, code) => {
    const start = { [DNSMASQ]: `dhcp-range=set:lan,10.0.0.100,10.0.0.150\n${options}` };
    const ended = await open(input("udp dport 53 drop"), start).plan();
    expect([ended.code, ended.text.includes("--accept dhcp-dns:10.0.0.1")], ended.text).toEqual([
      code,
      code === 3,
    ]);
  });

  it("names its clients if dnsmasq leaves their interface", async () => {
    const plan = async (line: string) => (await open({ [DNSMASQ]: dnsmasq(line) }).plan()).text;
    const text = await plan("interface=eth1\n");
    for (const words of ["DHCP server on gw:eth0", "no longer answers on eth0"])
      expect(text).toContain(words);
    expect(await plan("interface=eth*\n")).not.toContain("no longer");
  });

  it.each([
    ["output", "udp dport 67 drop", true],
    ["input", "udp dport 68 drop", false],
  ])("keeps a client whose %s chain has `%s`, whose renewals fail: %s", async (hook, rule, fails) => {
    const start = {
      [VPN]: "auto eth0\niface eth0 inet dhcp\n",
      [DNSMASQ]: dnsmasq("dhcp-host=vpn,10.0.0.5\n"),
    };
    const ended = await open({ [FILTER]: filter(hook, rule) }, start).plan();
    expect([ended.code, ended.text.includes("cannot renew")], ended.text).toEqual([0, fails]);
  });
});

describe("a port forward that goes", () => {
  const forward = (...rules: readonly string[]) => ({
    [NAT]: `table ip nat {\n chain pre {\n  type nat hook prerouting priority -100;\n${rules.map((each) => `  iifname eth1 tcp dport ${each}\n`).join("")} }\n}\n`,
  });
  const [SHOP, WEB, DEAD] = ["80 dnat to 10.0.0.200", "81 dnat to 10.0.0.20:8080", "82 dnat to 10.0.0.20"];
  const lines = [{ kind: "service", key: "ip", addresses: ["10.0.0.200"] }];
  const found = [{ place: "Service default/shop", isOfCluster: true, lines }];
  const plan = (...kept: readonly string[]) =>
    open(
      forward(...kept),
      { ...forward(SHOP, WEB, DEAD), [GW]: router() },
      Object.fromEntries(
        ["gw", "vpn", "nas"].flatMap((id) => [
          [`hosts/${id}/traffic.json`, trafficOf([], [8080])],
          [
            `hosts/${id}/pins.json`,
            JSON.stringify({ version: 1, found, foundIpv6: [], foundLinks: [], unread: [] }),
          ],
        ]),
      ),
    ).plan("--snapshot live");

  it("stops for a Service, names a listener, and says neither if nothing is behind it", async () => {
    const ended = await plan(WEB, DEAD);
    expect(ended).toEqual(stopsAs("forward:gw:tcp-80"));
    expect(ended.text).toContain("Service default/shop");
    expect(await plan(SHOP, DEAD)).toEqual({
      code: 0,
      text: expect.stringMatching(/the program on nas that listens at 10.0.0.20 .*may be cut off/),
    });
    expect(await plan(SHOP, WEB)).toEqual(passesWithout("no longer forwards"));
  });
});

describe("a smaller MTU", () => {
  const JUMBO = { [NAS]: `${host("20")}  mtu 9000\n`, [VPN]: `${host("5")}  mtu 9000\n` };

  it("at one end of a mount stops, unlike one at both ends or a larger one", async () => {
    expect(await open({ [NAS]: host("20") }, JUMBO).plan()).toEqual(stopsAs("lowered-mtu:nas"));
    expect(await open({ [VPN]: host("5") }, JUMBO).plan()).toEqual(stopsAs("lowered-mtu:vpn"));
    expect((await open({ [NAS]: host("20"), [VPN]: host("5") }, JUMBO).plan()).code).toBe(0);
    expect((await open({ [NAS]: JUMBO[NAS] }).plan()).code).toBe(0);
  });

  it.each([
    [5432, 3],
    [123, 0],
  ])("under a connection to port %i exits %i", async (port, code) => {
    const live = { "hosts/nas/traffic.json": trafficOf([`in 10.0.0.5 10.0.0.20 ${port}`]) };
    const start = { ...JUMBO, [GW]: router(), "vpn/etc/fstab": "" };
    const ended = await open({ [NAS]: host("20") }, start, live).plan("--snapshot live");
    expect([ended.code, ended.text.includes("lowered-mtu:nas")], ended.text).toEqual([code, code === 3]);
  });
});

describe("a name in /etc/hosts", () => {
  const HOSTS = "vpn/etc/hosts";
  const START = {
    [HOSTS]: "10.0.0.30 store\n10.0.0.31 tv\n",
    "vpn/etc/fstab": "store:/a /mnt nfs4 defaults 0 0\n",
  };

  it.each([
    ["10.0.0.39 store\n10.0.0.31 tv\n", 3, true],
    ["10.50.0.9 store\n10.0.0.31 tv\n", 0, true],
    ["10.0.0.31 tv\n", 0, true],
    ["10.0.0.20 store\n10.0.0.31 tv\n", 0, false],
    ["10.0.0.30 store\n10.0.0.39 tv\n10.0.0.40 new\n", 0, false],
  ])("of a mount, in %j, exits %i and is named: %s", async (text, code, isNamed) => {
    const ended = await open({ [HOSTS]: text }, START).plan();
    expect([ended.code, ended.text.includes("mounts from that name")], ended.text).toEqual([code, isNamed]);
  });

  it("stays with an address to which its host is connected", async () => {
    const live = { "hosts/vpn/traffic.json": trafficOf(["out 10.0.0.5 10.0.0.31 8080"]) };
    const site = open({ [HOSTS]: "10.0.0.30 store\n10.0.0.39 tv\n" }, { ...START, [GW]: router() }, live);
    expect(await site.plan("--snapshot live")).toEqual(stopsAs("dns-record:tv"));
  });
});

it("A subnet that is gone is lost for certain if its packets leave the site", async () => {
  const start = {
    [GW]: `${router(OFFSITE)}auto eth2\niface eth2 inet static\n  address 10.40.0.1/24\n`,
  };
  const { text } = await open({ [GW]: router(OFFSITE) }, start).plan();
  expect(text).toContain("to 10.40.0.0/24 will be lost: its subnet is gone");
});

it("An export that drops several clients names each", async () => {
  const start = { "gw/etc/fstab": NOW["vpn/etc/fstab"] ?? "" };
  const { text } = await open({ [EXPORTS]: "/tank/a 10.3.0.0/24(rw)\n" }, start).plan(
    "",
    "--change exports.yaml",
  );
  expect(text).toContain("The same goes for vpn");
});
